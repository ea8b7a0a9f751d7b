/**
 * Compresses a page with Snappy. The kernel and JavaScript take the same steps, so that an output
 * has the same bytes with and without WebAssembly. `kernels/assembly/parquet/snappy.ts` shows the
 * format.
 */

import { kernelOf, type Room } from "../../../kernels/page-memory.ts";

/** A block is compressed alone, so that each distance fits into two bytes. */
const BLOCK_BYTES = 64 * 1024;
const HASH_BITS = 14;
const TABLE_BYTES = 2 << HASH_BITS;
const END_BYTES = 16;
const COPY_BYTES_MAX = 64;
const SHORT_LITERAL_MAX = 60;

/** Compresses the pieces as one page. The result is in `room`. */
export function compressPage(pieces: readonly Buffer[], room: Room): Buffer {
  const size = pieces.reduce((sum, { length }) => sum + length, 0);
  // At worst, a literal of 61 bytes and a copy of 4 take 67 bytes.
  const all = room.bytes(TABLE_BYTES + size + (size >>> 4) + 64 * pieces.length);
  const table = new Uint16Array(all.buffer, all.byteOffset, TABLE_BYTES / 2);
  let to = writeVarint(all, TABLE_BYTES, size);
  for (const piece of pieces) {
    const kernel = kernelOf(piece, all);
    for (let start = 0; start < piece.length; start += BLOCK_BYTES) {
      const block = piece.subarray(start, start + BLOCK_BYTES);
      const base = all.byteOffset;
      to = kernel
        ? kernel.compress(block.byteOffset, block.length, base + to, base) - base
        : compressBlock(block, all, to, table);
    }
  }
  return all.subarray(TABLE_BYTES, to);
}

/** Returns the end of the number. */
export function writeVarint(bytes: Uint8Array, start: number, number: number): number {
  let at = start;
  let rest = number;
  for (; rest >= 0x80; rest >>>= 7) bytes[at++] = rest | 0x80;
  bytes[at] = rest;
  return at + 1;
}

function compressBlock(block: Buffer, output: Buffer, start: number, table: Uint16Array): number {
  const view = new DataView(block.buffer, block.byteOffset, block.length);
  table.fill(0);
  let to = start;
  let pending = 0;
  for (let at = 1, misses = 32; at + END_BYTES < block.length;) {
    const word = view.getInt32(at, true);
    const slot = Math.imul(word, 0x1e35a7bd) >>> (32 - HASH_BITS);
    const seen = table[slot]!;
    table[slot] = at;
    if (view.getInt32(seen, true) !== word) {
      at += misses++ >> 5;
      continue;
    }
    to = writeLiteral(block, pending, at, output, to);
    const lengthMax = Math.min(COPY_BYTES_MAX, block.length - at);
    let length = 4;
    while (length < lengthMax && block[seen + length] === block[at + length]) length++;
    const distance = at - seen;
    const isNear = length < 12 && distance < 2048;
    output[to++] = isNear
      ? 1 | ((length - 4) << 2) | ((distance >> 8) << 5)
      : 2 | ((length - 1) << 2);
    output[to++] = distance;
    if (!isNear) output[to++] = distance >> 8;
    at += length;
    pending = at;
    misses = 32;
  }
  return writeLiteral(block, pending, block.length, output, to);
}

function writeLiteral(block: Buffer, from: number, end: number, output: Buffer, start: number) {
  const length = end - from;
  if (length === 0) return start;
  const isShort = length <= SHORT_LITERAL_MAX;
  output[start] = (isShort ? length - 1 : 61) << 2;
  let to = isShort ? start + 1 : output.writeUInt16LE(length - 1, start + 1);
  for (let at = from; at < end; at++) output[to++] = block[at]!;
  return to;
}
