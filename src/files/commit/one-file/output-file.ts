/**
 * An output that is one file. The committer commits the parts to a folder beside the file. When all
 * parts are there, they are joined into the file. The folder then keeps only the manifest, the bad
 * records and the logs.
 *
 *     report.csv
 *     .report.csv.sheaf/_SUCCESS, _bad/, _logs/
 *
 * What always holds: the complete file appears in one step, and an older file stays until then. The
 * manifest is written first, under a temporary name, and has the file's size and checksum. So after
 * a crash, the next process can tell whether the file is in place, and can complete the
 * publication.
 */

import { type FileHandle, open } from "node:fs/promises";
import { crc32 } from "node:zlib";
import type { JoinedFile } from "../../../api/results/manifest.ts";
import type { Part } from "../../../api/results/report.ts";
import { crc32Text } from "../../../base/bytes/checksum.ts";
import type { SheafError } from "../../../base/error.ts";
import { outputError, outputExists } from "../output-error.ts";
import type { SizeAndChecksum } from "../part/part-writer.ts";

/** A part, and where it is: the path of a file, or a URL. */
export interface StoredPart extends Part {
  readonly path: string;
}

/**
 * Returns the bytes of the joined file, block by block. The next block may overwrite the previous
 * block.
 */
export interface JoinParts {
  (parts: readonly StoredPart[]): AsyncIterable<Uint8Array>;
  /** Whether the joined file differs also from an only part. */
  readonly rewrites?: boolean;
}

export interface OutputFileOptions {
  readonly overwrite: boolean;
  readonly join: JoinParts;
}

export interface OutputFile {
  /** The file as results and messages show it: its real path, or its URL. */
  readonly output: string;
  /**
   * Refuses a file that must not be replaced. `inputs` are the files that the job reads, and `code`
   * returns its source files.
   *
   * @throws SheafError `USAGE` or `OUTPUT_EXISTS`.
   */
  check(inputs: readonly string[], code: () => Iterable<string>): void | Promise<void>;
  /**
   * Joins the parts into a temporary file in `folder`.
   *
   * @throws SheafError `OUTPUT_FAILED` or `NO_SPACE`.
   */
  join(parts: readonly StoredPart[], folder: string): Promise<JoinedFile>;
  /**
   * Puts the joined file in place. It also succeeds if a file with the same bytes is already there.
   *
   * @throws SheafError `OUTPUT_EXISTS` or `OUTPUT_FAILED`. Then the old file is unchanged.
   */
  place(file: JoinedFile, folder: string): void | Promise<void>;
  /** Whether a file with these bytes is in place. */
  isPlaced(file: JoinedFile): boolean | Promise<boolean>;
}

/** The name of the joined file until it is put in place. */
export const PRIVATE_NAME = "joined";

/** Writes the joined parts to a file on this machine. */
export async function writeJoined(
  path: string,
  join: JoinParts,
  parts: readonly StoredPart[],
): Promise<SizeAndChecksum> {
  let bytes = 0;
  let crc = 0;
  let file: FileHandle | undefined;
  try {
    file = await open(path, "w");
    for await (const block of join(parts)) {
      // The thread pool writes the block while this thread takes its checksum.
      const writing = file.write(block);
      crc = crc32(block, crc);
      for (let at = (await writing).bytesWritten; at < block.length;)
        at += (await file.write(block, at)).bytesWritten;
      bytes += block.length;
    }
    return { bytes, crc32: crc32Text(crc) };
  } catch (error) {
    throw outputError("write", path, error);
  } finally {
    await file?.close();
  }
}

export function fileExists(shown: string): SheafError {
  return outputExists(
    `The output file ${shown} exists. Choose another, or pass --overwrite to replace it when the ` +
      "job succeeds.",
    shown,
  );
}

export function fileAppeared(shown: string): SheafError {
  return outputExists(
    `Cannot commit the output: ${shown} has appeared while the job ran. ` +
      "Run the job again with another output.",
    shown,
  );
}
