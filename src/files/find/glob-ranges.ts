/** Ranges of numbers in globs, as a shell has them: `{1..12}`, `{01..12}` and `{0..60..15}`. */

import { usage } from "../../base/error.ts";
import { withCommas } from "../../base/wording/numbers.ts";

const RANGE = /(?<!\\)\{(\d+)\.\.(\d+)(?:\.\.([1-9]\d*))?\}/g;
const NUMBERS_MAX = 10_000;

/** Writes each range as a list of alternatives. @throws SheafError `USAGE` for a long one. */
export function withoutRanges(glob: string): string {
  return glob.replace(RANGE, (range, from: string, to: string, step = "1") => {
    const [first, distance, by] = [Number(from), Number(to) - Number(from), Number(step)];
    const length = Math.floor(Math.abs(distance) / by) + 1;
    if (!(length <= NUMBERS_MAX))
      throw usage(`The range ${range} has more than ${withCommas(NUMBERS_MAX)} numbers. Use *.`);
    const width = [from, to].some((it) => /^0\d/.test(it)) ? Math.max(from.length, to.length) : 0;
    const numbers = Array.from({ length }, (_, at) =>
      String(first + Math.sign(distance) * by * at).padStart(width, "0"),
    );
    return length === 1 ? numbers[0]! : `{${numbers}}`;
  });
}
