/**
 * Counts the lines before a place in a file, for messages: people look for line 8, not for byte
 * 147.
 */

import { contentKey, type InputFile, isRemote } from "../../../api/input.ts";
import type { Reading } from "../../../files/read/byte-source.ts";

const BLOCK_BYTES = 1024 * 1024;
/** Reading more would delay the message for too long. */
const LOCAL_BYTES_MAX = 16 * 1024 ** 3;
const REMOTE_BYTES_MAX = 256 * 1024 ** 2;

/**
 * Caches the last result. A thread reads the splits of a file in order, so the next count continues
 * from there.
 */
let last = { key: "", offset: 0, lines: 0 };

/**
 * Counts the `lineEnd` bytes before `offset` in an uncompressed file. Returns undefined if that
 * would take too long.
 */
export async function countLines(
  file: InputFile,
  offset: number,
  lineEnd: number,
  { open }: Reading,
): Promise<number | undefined> {
  const key = `${contentKey(file)} ${lineEnd}`;
  const known = last.key === key && last.offset <= offset ? last : { offset: 0, lines: 0 };
  if (offset - known.offset > (isRemote(file) ? REMOTE_BYTES_MAX : LOCAL_BYTES_MAX)) return;
  const source = open(file, known.offset, offset);
  const block = Buffer.allocUnsafe(BLOCK_BYTES);
  let { lines } = known;
  try {
    for (let at = known.offset; at < offset;) {
      const count = await source.read(block, 0, Math.min(block.length, offset - at));
      if (count === 0) break;
      for (let index = 0; index < count; index++) if (block[index] === lineEnd) lines++;
      at += count;
    }
  } finally {
    source.close();
  }
  last = { key, offset, lines };
  return lines;
}
