/**
 * Decodes the most common PLAIN-encoded Parquet values. Unlike hyparquet, it allocates no object
 * per value: https://parquet.apache.org/docs/file-format/data-pages/encodings/
 */

import { isAscii } from "node:buffer";

/**
 * Converts 64-bit integers to numbers; undefined if one is not a safe integer. If all fit into 32
 * bits, they are written to `room`, which must have the same length. V8 needs no heap object for
 * such numbers.
 */
export function safeIntegers(
  values: BigInt64Array,
  room: Int32Array,
): Int32Array | Float64Array | undefined {
  const halves = new Int32Array(values.buffer, values.byteOffset, values.length * 2);
  if (narrow(halves, room)) return room;
  const numbers = new Float64Array(values.length);
  let areSafe = true;
  for (let i = 0; i < numbers.length; i++) {
    const number = halves[2 * i + 1]! * 2 ** 32 + (halves[2 * i]! >>> 0);
    if (!Number.isSafeInteger(number)) areSafe = false;
    numbers[i] = number;
  }
  return areSafe ? numbers : undefined;
}

/** Copies the low 32 bits of each integer; false if one does not fit into 32 bits. */
function narrow(halves: Int32Array, lows: Int32Array): boolean {
  for (let i = 0; i < lows.length; i++) {
    const low = halves[2 * i]!;
    if (halves[2 * i + 1] !== low >> 31) return false;
    lows[i] = low;
  }
  return true;
}

/**
 * Reads `count` texts from a page, in which each text follows its length. Returns undefined if the
 * page is not all ASCII, or has fewer texts.
 */
export function asciiTexts(page: Uint8Array, count: number): string[] | undefined {
  if (!isAscii(page)) return undefined;
  const view = new DataView(page.buffer, page.byteOffset, page.length);
  const all = Buffer.from(page.buffer, page.byteOffset, page.length).toString("latin1");
  const texts: string[] = [];
  for (let at = 0; texts.length < count; ) {
    if (at + 4 > all.length) return undefined;
    const start = at + 4;
    at = start + view.getInt32(at, true);
    if (at > all.length) return undefined;
    texts.push(all.slice(start, at));
  }
  return texts;
}
