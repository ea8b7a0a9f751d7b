/**
 * The loops that copy the values of some rows; most set `to[row]` to `from[indices[row]]`. Each
 * takes one type of array, and all operators share it, since V8 compiles a loop anew in each
 * thread.
 */

import type { TextColumn } from "../../../../api/batch.ts";
import { viewOf } from "../../../../base/bytes/byte-views.ts";
import { bytesOf, copyBytes } from "../../../../base/bytes/copy-bytes.ts";
import { ownCopy } from "../../../../base/compiled.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { Staging, spanOf } from "../../../../kernels/staging.ts";

/** Kernels and `copyTexts` read and write so many bytes at a time, also beyond their data. */
export const SPARE_BYTES = 16;
/** Node copies a longer text faster than a loop does. */
const SHORT_BYTES_MAX = 128;

type Gather<From, To> = (from: From, indices: Int32Array, rows: Int32Array, to: To) => void;

export const gatherInts: Gather<Int32Array, Int32Array> = staged(ownCopy("ints", gather), 4, 4);
export const gatherDoubles: Gather<Float64Array, Float64Array> = staged(
  ownCopy("doubles", gather),
  8,
  8,
);
/** For the places of texts. */
export const gatherPlaces: Gather<Int32Array, Int32Array> = staged(gatherPairs, 8, 8);
/** These two read the narrowed columns of large tables, which must never change. */
export const gatherShorts: Gather<Uint16Array, Int32Array> = staged(
  ownCopy("shorts", gather),
  2,
  4,
);
export const gatherWidened: Gather<Int32Array, Float64Array> = staged(
  ownCopy("widened", gather),
  4,
  8,
);

/** Lets a kernel take the place of `loop` where that pays. The sizes are those of one value. */
function staged<From extends ArrayBufferView, To extends ArrayBufferView>(
  loop: NoInfer<Gather<From, To>>,
  fromBytes: number,
  toBytes: number,
): Gather<From, To> {
  const isNarrowed = fromBytes < toBytes;
  return (from, indices, rows, to) => {
    const [staging, count] = [Staging.ofRows(rows), rows.length];
    const table = isNarrowed ? staging?.putTable(from, count) : staging?.putIfSmall(from, count);
    if (staging === undefined || table === undefined) return loop(from, indices, rows, to);
    const [first, end] = [rows[0]!, rows[count - 1]! + 1];
    const results = bytesOf(to).subarray(toBytes * first, toBytes * end);
    const resultsAt = staging.reserveSpan(results, rows);
    const isDone = staging.kernel.gather(
      staging.put(rows),
      count,
      table,
      from.byteLength / fromBytes,
      staging.put(spanOf(indices, rows)) - 4 * first,
      resultsAt - toBytes * first,
      fromBytes,
      toBytes,
    );
    if (!isDone) return loop(from, indices, rows, to);
    staging.get(resultsAt, results);
    noteFastPath("staged gather", count);
  };
}

/** With four rows in a turn, more cache misses overlap, which halves the time. */
function gather(
  from: ArrayLike<number>,
  indices: Int32Array,
  rows: Int32Array,
  to: Int32Array | Float64Array,
): void {
  const last = rows.length - 1;
  for (let i = 0; i <= last; i += 4) {
    const a = rows[i]!;
    const b = rows[Math.min(i + 1, last)]!;
    const c = rows[Math.min(i + 2, last)]!;
    const d = rows[Math.min(i + 3, last)]!;
    const ofA = from[indices[a]!]!;
    const ofB = from[indices[b]!]!;
    const ofC = from[indices[c]!]!;
    to[d] = from[indices[d]!]!;
    to[a] = ofA;
    to[b] = ofB;
    to[c] = ofC;
  }
}

function gatherPairs(
  from: Int32Array,
  indices: Int32Array,
  rows: Int32Array,
  to: Int32Array,
): void {
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    to[2 * row] = from[2 * indices[row]!]!;
    to[2 * row + 1] = from[2 * indices[row]! + 1]!;
  }
}

const longestEntries = new WeakMap<Int32Array, number>();

/** The length of the longest text of the dictionary with these places. */
export function longestEntry(places: Int32Array): number {
  if (!longestEntries.has(places)) longestEntries.set(places, longestOf(places));
  return longestEntries.get(places)!;
}

function longestOf(places: Int32Array): number {
  let longest = 0;
  for (let at = 1; at < places.length; at += 2) longest = Math.max(longest, places[at]!);
  return longest;
}

export type Texts = Pick<TextColumn, "bytes" | "places" | "codes">;

/** Where the next text goes. */
const copied = { end: 0 };

/** Copies the texts of these rows one after the other, from `start` on. */
export function copyTexts(texts: Texts, rows: Int32Array, to: Uint8Array, start: number): void {
  const { bytes, places, codes } = texts;
  const [source, target] = [viewOf(bytes), viewOf(to)];
  copied.end = start;
  for (let i = 0; i < rows.length; i++) {
    i = copyShort(source, places, codes, rows, i, target);
    if (i === rows.length) break;
    const at = 2 * (codes === undefined ? rows[i]! : codes[rows[i]!]!);
    copied.end = copyBytes(bytes, places[at]!, places[at]! + places[at + 1]!, to, copied.end);
  }
}

/**
 * Returns the index of the first text from `first` on that it leaves to the caller. Doubles take
 * half the time of integers, but the bits of a NaN might change.
 */
function copyShort(
  source: DataView,
  places: Int32Array,
  codes: Int32Array | undefined,
  rows: Int32Array,
  first: number,
  target: DataView,
): number {
  const limit = source.byteLength - SPARE_BYTES;
  let i = first;
  for (; i < rows.length; i++) {
    const at = 2 * (codes === undefined ? rows[i]! : codes[rows[i]!]!);
    const from = places[at]!;
    const length = places[at + 1]!;
    if (length <= 0) continue;
    if (length > SHORT_BYTES_MAX || from + length > limit) break;
    const to = copied.end;
    for (let done = 0; done < length; done += 16) {
      const low = source.getFloat64(from + done, true);
      const high = source.getFloat64(from + done + 8, true);
      if (Number.isNaN(low) || Number.isNaN(high)) return i;
      target.setFloat64(to + done, low, true);
      target.setFloat64(to + done + 8, high, true);
    }
    copied.end = to + length;
  }
  return i;
}
