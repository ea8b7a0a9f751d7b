/**
 * Reads the values of flags: numbers, sizes and durations. The error for a wrong value names the
 * flag and its valid values. A flag that was not given is undefined.
 */

import { usage } from "../../base/error.ts";
import { DURATION_HINT, durationInWords, parseDurationMs } from "../../base/wording/duration.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import { parseSizeBytes, SIZE_HINT, sizeInWords } from "../../base/wording/size.ts";

/** A whole number. Throws `USAGE`. */
export function readCount(
  flag: string,
  words: string | undefined,
  least: number,
  most: number,
): number | undefined {
  if (words === undefined) return undefined;
  const count = /^-?\d+$/.test(words) ? Number(words) : Number.NaN;
  if (count >= least && count <= most) return count;
  const range =
    most === Number.MAX_SAFE_INTEGER
      ? `of ${least} or more`
      : `from ${least} to ${withCommas(most)}`;
  throw usage(`${flag} takes an integer ${range}, not "${words}".`);
}

/** A size in bytes. Throws `USAGE`. */
export function readSize(
  flag: string,
  words: string | undefined,
  least: number,
  most = Number.MAX_SAFE_INTEGER,
): number | undefined {
  if (words === undefined) return undefined;
  const bytes = parseSizeBytes(words);
  if (bytes === undefined) throw usage(`${flag} takes a size, not "${words}": ${SIZE_HINT}.`);
  if (bytes >= least && bytes <= most) return bytes;
  const range =
    most === Number.MAX_SAFE_INTEGER
      ? `of ${sizeInWords(least)} or more`
      : `from ${sizeInWords(least)} to ${sizeInWords(most)}`;
  throw usage(`${flag} takes a size ${range}, not "${words}".`);
}

/** A duration in milliseconds. Throws `USAGE`. */
export function readDuration(
  flag: string,
  words: string | undefined,
  leastMs: number,
  mostMs: number,
): number | undefined {
  if (words === undefined) return undefined;
  const ms = parseDurationMs(words);
  if (ms === undefined) throw usage(`${flag} takes a duration, not "${words}": ${DURATION_HINT}.`);
  if (ms >= leastMs && ms <= mostMs) return ms;
  const range = `from ${durationInWords(leastMs)} to ${durationInWords(mostMs)}`;
  throw usage(`${flag} takes a duration ${range}, not "${words}".`);
}
