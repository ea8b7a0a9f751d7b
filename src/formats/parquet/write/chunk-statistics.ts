/**
 * Finds the least and the greatest value of a chunk, by which readers skip row groups. The values
 * have the layout of `cells.ts`.
 */

import { compareBytes } from "../../../base/bytes/bytes.ts";
import { CELL_BYTES, LENGTH_BYTES } from "./cells.ts";

/** Undefined if the chunk states none. */
export type Bounds<T> = readonly [least: T, greatest: T] | undefined;

/** Longer bounds would make the footer large. */
const BOUND_BYTES_MAX = 4096;

export function wholeBounds({ buffer, byteOffset, length }: Buffer): Bounds<bigint> {
  if (length === 0) return undefined;
  const halves = new Int32Array(buffer, byteOffset, length / 4);
  const isLess = (a: number, b: number): boolean =>
    halves[a + 1] === halves[b + 1]
      ? halves[a]! >>> 0 < halves[b]! >>> 0
      : halves[a + 1]! < halves[b + 1]!;
  let least = 0;
  let greatest = 0;
  for (let at = 2; at < halves.length; at += 2) {
    if (isLess(at, least)) least = at;
    if (isLess(greatest, at)) greatest = at;
  }
  const wholes = new BigInt64Array(buffer, byteOffset, length / CELL_BYTES);
  return [wholes[least / 2]!, wholes[greatest / 2]!];
}

export function floatBounds({ buffer, byteOffset, length }: Buffer): Bounds<number> {
  if (length === 0) return undefined;
  const numbers = new Float64Array(buffer, byteOffset, length / CELL_BYTES);
  let least = Number.POSITIVE_INFINITY;
  let greatest = Number.NEGATIVE_INFINITY;
  for (let i = 0; i < numbers.length; i++) {
    const number = numbers[i]!;
    // Readers take NaN for the greatest number, and would skip it.
    if (Number.isNaN(number)) return undefined;
    if (number < least) least = number;
    if (number > greatest) greatest = number;
  }
  // The format asks for these signs.
  return [least === 0 ? -0 : least, greatest === 0 ? 0 : greatest];
}

export function textBounds(texts: Buffer): Bounds<Uint8Array> {
  if (texts.length === 0) return undefined;
  const view = new DataView(texts.buffer, texts.byteOffset, texts.length);
  let least = LENGTH_BYTES;
  let leastEnd = least + view.getInt32(0, true);
  let greatest = least;
  let greatestEnd = leastEnd;
  for (let end = leastEnd; end < texts.length; ) {
    const start = end + LENGTH_BYTES;
    end = start + view.getInt32(end, true);
    if (compareBytes(texts, start, end, texts, least, leastEnd) < 0) {
      least = start;
      leastEnd = end;
    } else if (compareBytes(texts, start, end, texts, greatest, greatestEnd) > 0) {
      greatest = start;
      greatestEnd = end;
    }
  }
  if (Math.max(leastEnd - least, greatestEnd - greatest) > BOUND_BYTES_MAX) return undefined;
  const copy = (start: number, end: number) => new Uint8Array(texts.subarray(start, end));
  return [copy(least, leastEnd), copy(greatest, greatestEnd)];
}
