/**
 * Joins the parts of an output into one file, in the order of their partitions. The text around the
 * records, such as the header of a CSV, is written once. Compressed parts are joined as they are.
 */

import { open } from "node:fs/promises";
import { crc32 } from "node:zlib";
import type { FileFrame } from "../../../api/output.ts";
import type { Part } from "../../../api/results/report.ts";
import { crc32Text } from "../../../base/bytes/checksum.ts";
import { INPUT_BLOCK_BYTES } from "../../../base/limits.ts";
import { isRemoteUrl } from "../../stores/remote-url.ts";
import { outputError } from "../output-error.ts";
import { openOwnObject } from "../own-object.ts";
import { frameBytes, storedMember } from "../part/file-frame.ts";

/** A part, and where it is: the path of a file, or a URL on S3 or HDFS. */
export interface StoredPart extends Part {
  readonly path: string;
}

/**
 * Returns the bytes of the joined file, block by block. The next block may overwrite the previous
 * block.
 */
export type JoinParts = (parts: readonly StoredPart[]) => AsyncIterable<Uint8Array>;

/**
 * Concatenates the records of all parts. Each part has the same head and tail (`frame`), and the
 * joined file gets them only once.
 */
export function joinFramed(frame: FileFrame | undefined, compression: "none" | "gzip"): JoinParts {
  const [head, between, tail] = [frame?.head, frame?.between, frame?.tail].map((text) =>
    frameBytes(text, compression),
  ) as [Buffer, Buffer, Buffer];
  return async function* (parts) {
    yield head;
    const filled = parts.filter(({ records }) => records > 0);
    for (const [index, part] of filled.entries()) {
      if (index > 0) yield between;
      yield* readPart(part.path, head.length, part.bytes - tail.length);
    }
    yield tail;
    // An empty file is not a valid gzip file.
    const isEmpty = filled.length + head.length + tail.length === 0;
    if (isEmpty && compression === "gzip") yield storedMember(Buffer.alloc(0));
  };
}

/** Reads the bytes [start, end) of a file or an object. Throws if it ends before `end`. */
export async function* readPart(
  path: string,
  start: number,
  end: number,
): AsyncGenerator<Uint8Array> {
  const block = Buffer.allocUnsafeSlow(Math.max(1, Math.min(INPUT_BLOCK_BYTES, end - start)));
  const source = await openPart(path, start, end);
  try {
    for (let at = start; at < end; ) {
      const count = await source.read(block, at, Math.min(block.length, end - at));
      if (count === 0) throw new Error(`it ends at byte ${at}, and ${end} were written`);
      at += count;
      yield block.subarray(0, count);
    }
  } catch (error) {
    throw outputError("read", path, error);
  } finally {
    await source.close();
  }
}

/** Whether the first `file.bytes` bytes at `path` have the checksum `file.crc32`. */
export async function hasChecksum(path: string, file: Omit<Part, "records">): Promise<boolean> {
  let crc = 0;
  for await (const block of readPart(path, 0, file.bytes)) crc = crc32(block, crc);
  return crc32Text(crc) === file.crc32;
}

interface PartSource {
  read(block: Buffer, at: number, count: number): Promise<number>;
  close(): Promise<void>;
}

async function openPart(path: string, start: number, end: number): Promise<PartSource> {
  if (isRemoteUrl(path)) {
    const source = openOwnObject(path, start, end);
    return {
      read: async (block, _at, count) => await source.read(block, 0, count),
      close: async () => source.close(),
    };
  }
  const file = await open(path);
  return {
    read: async (block, at, count) => (await file.read(block, 0, count, at)).bytesRead,
    close: () => file.close(),
  };
}
