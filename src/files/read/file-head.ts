/**
 * Reads the *head* of a file: its first 64 KiB. From the head, a format detects the encoding, the
 * line endings and the columns of a table.
 *
 * What always holds: the detection depends only on the head. So all splits of a file are read in
 * the same way, on any machine, and nothing has to be sent between them.
 */

import { contentKey, type InputFile } from "../../api/input.ts";
import type { ByteSource, Reading } from "./byte-source.ts";

/** How many bytes a head has, unless the file is shorter. */
export const HEAD_BYTES = 64 * 1024;

/** A thread reads many splits of a few files, so the heads of the last files are kept. */
const HEADS_MAX = 8;
const heads = new WeakMap<Reading, Map<string, Buffer | Promise<Buffer>>>();

/**
 * Reads the first `HEAD_BYTES` of a file, decompressed. The caller must not change them. It returns
 * a promise only if the file is compressed or remote.
 *
 * It is for segments that begin inside their file, and for planning. A reader that is at the start
 * of a file has the head in its buffer.
 */
export function readHead(file: InputFile, reading: Reading): Buffer | Promise<Buffer> {
  const key = contentKey(file);
  const kept = heads.get(reading) ?? new Map<string, Buffer | Promise<Buffer>>();
  heads.set(reading, kept);
  const known = kept.get(key);
  if (known !== undefined) return known;
  const head = read(file, reading);
  kept.set(key, head);
  if (kept.size > HEADS_MAX) kept.delete(kept.keys().next().value!);
  if (head instanceof Promise) head.catch(() => kept.delete(key));
  return head;
}

function read(file: InputFile, { open }: Reading): Buffer | Promise<Buffer> {
  const source = open(file, 0, Math.min(HEAD_BYTES, file.sizeBytes));
  let head: Buffer | Promise<Buffer>;
  try {
    head = readHeadOf(source);
  } catch (error) {
    source.close();
    throw error;
  }
  if (head instanceof Promise) return head.finally(() => source.close());
  source.close();
  return head;
}

/** The first `HEAD_BYTES` of a source that was just opened. */
export function readHeadOf(source: ByteSource): Buffer | Promise<Buffer> {
  const head = Buffer.alloc(HEAD_BYTES);
  const filled = fill(head, 0, source);
  if (typeof filled === "number") return head.subarray(0, filled);
  return filled.then((end) => head.subarray(0, end));
}

/** Reads into a buffer from `start` on, until it is full or the source ends; returns the end. */
function fill(head: Buffer, start: number, source: ByteSource): number | Promise<number> {
  let end = start;
  while (end < head.length) {
    const count = source.read(head, end, head.length);
    if (typeof count !== "number") {
      const at = end;
      return count.then((awaited) => (awaited === 0 ? at : fill(head, at + awaited, source)));
    }
    if (count === 0) break;
    end += count;
  }
  return end;
}
