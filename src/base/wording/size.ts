/**
 * Parses sizes in flags, and formats sizes for messages. A unit is a power of 1024, as in `sort -S`
 * and Hadoop: `64MB`, `64M` and `64MiB` are all 67,108,864 bytes.
 */

import { withCommas } from "./numbers.ts";

const UNITS = ["bytes", "KB", "MB", "GB", "TB"] as const;
const SIZE = /^(\d+(?:\.\d+)?|\.\d+)\s*(?:([kmgt])(?:i?b)?|b|bytes?)?$/i;

/** Advice for messages, after "is not a size". */
export const SIZE_HINT =
  "write a number and a unit, such as 64MB (B, KB, MB, GB or TB; 1KB is 1024B)";

/**
 * Parses a size: a number, perhaps with a fraction, and a unit in upper or lower case. Without a
 * unit, the number is in bytes. Undefined if it is not a size, or too large for an exact number. A
 * fraction of a byte is dropped.
 */
export function parseSizeBytes(words: string): number | undefined {
  const match = SIZE.exec(words.trim());
  if (match === null) return undefined;
  const power = match[2] === undefined ? 0 : " kmgt".indexOf(match[2].toLowerCase());
  const bytes = Math.floor(Number(match[1]) * 1024 ** power);
  return Number.isSafeInteger(bytes) ? bytes : undefined;
}

/** A size for people, with at most three digits: `0 bytes`, `1.5 KB`, `64 MB`, `1023 GB`. */
export function sizeInWords(bytes: number): string {
  let amount = bytes;
  let unit = 0;
  // The bound is below 1024, so that 1023.9 KB is shown as 1 MB and never as 1024 KB.
  while (amount >= 1023.5 && unit < UNITS.length - 1) {
    amount /= 1024;
    unit++;
  }
  if (unit === 0) {
    // A rate may have a fraction.
    const whole = Math.round(bytes);
    return `${whole} ${whole === 1 ? "byte" : "bytes"}`;
  }
  const digits = amount < 9.95 ? 1 : 0;
  return `${amount.toFixed(digits).replace(/\.0$/, "")} ${UNITS[unit]!}`;
}

/**
 * A size for people, with the exact number of bytes, for limits and comparisons: `16 MB` if that is
 * exact, else `1.4 MB (1,500,000 bytes)`.
 */
export function exactSizeInWords(bytes: number): string {
  const words = sizeInWords(bytes);
  return parseSizeBytes(words) === bytes ? words : `${words} (${withCommas(bytes)} bytes)`;
}
