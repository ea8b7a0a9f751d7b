/**
 * Reads and writes 64-bit integers as their two halves, so that no bigint is made. They are
 * bigints, or the nanoseconds since 1970 of dates before 2109, whose `timeValue` has microseconds.
 */

import { FineDate, FRACTIONS_END_MS, microsOf } from "./fine-date.ts";

/** Stands for a missing value. */
export const NO_LONG: bigint = -(2n ** 63n);
export const NO_HIGH: number = -(2 ** 31);
const WORD = 2 ** 32;
/** The upper half of the nanoseconds at `FRACTIONS_END_MS`. */
const END_HIGH = (FRACTIONS_END_MS / WORD) * 1_000_000;

/** The two halves of each value, the lower one first. */
export function wordsOf({ buffer, byteOffset, byteLength }: ArrayBufferView): Int32Array {
  return new Int32Array(buffer, byteOffset, byteLength >>> 2);
}

export function lacksLong(words: Int32Array, row: number): boolean {
  return words[2 * row + 1] === NO_HIGH && words[2 * row] === 0;
}

export function clearLong(words: Int32Array, row: number): void {
  words[2 * row] = 0;
  words[2 * row + 1] = NO_HIGH;
}

/** The double that is nearest to an integer. */
export function nearestLong(words: Int32Array, row: number): number {
  return words[2 * row + 1]! * WORD + (words[2 * row]! >>> 0);
}

/** Whether the first `count` values can be the nanoseconds of dates. */
export function areNanos(words: Int32Array, count: number): boolean {
  for (let row = 0; row < count; row++) if (words[2 * row + 1]! >>> 0 >= END_HIGH) return false;
  return true;
}

/** 2^32 is 4,294,967 thousands and 296. */
function microsAt(words: Int32Array, row: number): number {
  const high = words[2 * row + 1]!;
  return high * 4_294_967 + Math.floor((high * 296 + (words[2 * row]! >>> 0)) / 1000);
}

/** The `timeValue` of a date; NaN if it is missing. */
export function timeOfNanos(words: Int32Array, row: number): number {
  return words[2 * row + 1]! < 0 ? Number.NaN : microsAt(words, row) / 1000;
}

export function dateOfNanos(words: Int32Array, row: number): Date | undefined {
  if (words[2 * row + 1]! < 0) return undefined;
  const ms = Math.floor(microsAt(words, row) / 1000);
  const nanos = (words[2 * row]! - Math.imul(ms, 1_000_000)) | 0;
  return nanos === 0 ? new Date(ms) : new FineDate(ms, nanos);
}

/** Stores a millisecond and the nanoseconds after it. False if the date is out of range. */
export function setNanos(words: Int32Array, row: number, ms: number, nanos: number): boolean {
  const low = (Math.imul(ms, 1_000_000) + nanos) >>> 0;
  words[2 * row] = low;
  words[2 * row + 1] = Math.round((ms * 1_000_000 + nanos - low) / WORD);
  return ms >= 0 && ms < FRACTIONS_END_MS;
}

/** As `setNanos`, for a `timeValue`. NaN is a missing date. */
export function setTime(words: Int32Array, row: number, time: number): boolean {
  if (Number.isNaN(time)) clearLong(words, row);
  const ms = Math.floor(time);
  return Number.isNaN(time) || setNanos(words, row, ms, microsOf(time) * 1000);
}
