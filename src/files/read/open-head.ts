/**
 * Reads the beginning of an input file outside of a split, whatever its packing: for planning, and
 * for a reader that compares its file with another one.
 */

import type { InputFile } from "../../api/input.ts";
import { HEAD_BYTES, readHeadOf } from "./file-head.ts";
import { openContents } from "./open-contents.ts";
import { openStored } from "./open-source.ts";

/** An input file, or the first file in an archive, and its first bytes after decompression. */
export interface OpenedHead {
  readonly file: InputFile;
  readonly head: Buffer;
}

/**
 * Opens a file, or the first one in an archive, and reads at least its first `bytes`, if it has so
 * many. Throws for a file that cannot be read.
 */
export async function openHead(file: InputFile, bytes = HEAD_BYTES): Promise<OpenedHead> {
  const stored = openStored(file, 0, Math.min(bytes, file.sizeBytes));
  try {
    for await (const { file: found, source } of openContents(file, stored)) {
      const pieces = [await readHeadOf(source)];
      while (pieces.at(-1)!.length === HEAD_BYTES && pieces.length * HEAD_BYTES < bytes) {
        pieces.push(await readHeadOf(source));
      }
      return { file: found, head: Buffer.concat(pieces) };
    }
    return { file, head: Buffer.alloc(0) };
  } finally {
    stored.close();
  }
}
