/** Reads options such as `-k1,1 -k2,2nr`, which name the ranges of a key as for `sort`. */

import { usage } from "../../base/error.ts";
import type { KeyRange } from "../../engine/stream/stream-job.ts";

const RANGE = /^-k([1-9]\d*)(?:\.([1-9]\d*))?([nr]*)(?:,([1-9]\d*)(?:\.(\d+))?([nr]*))?$/;

/** `-n` and `-r` hold for each range without letters of its own. Throws `USAGE`. */
export function readKeyRanges(option: string, text: string): KeyRange[] {
  const words = text.replace(/-k\s+/g, "-k").split(/\s+/).filter(Boolean);
  const isLetters = (word: string) => /^-[nr]+$/.test(word);
  const ranges = words.filter((word) => !isLetters(word));
  if (ranges.length === 0 && words.length > 0) ranges.push("-k1");
  return ranges.map((word) => {
    const found = RANGE.exec(word);
    if (found === null) {
      throw usage(
        `${option} takes -n, -r and -kFIELD[.CHAR][,FIELD[.CHAR]][n][r], such as ` +
          `"-k1,1 -k2,2nr", not "${word}".`,
      );
    }
    const [, firstField, firstChar = 1, before, lastField = 0, lastChar = 0, after = ""] = found;
    const letters = `${before}${after}` || words.filter(isLetters).join();
    return {
      firstField: Number(firstField),
      firstChar: Number(firstChar),
      lastField: Number(lastField),
      lastChar: Number(lastChar),
      isNumeric: letters.includes("n"),
      isReverse: letters.includes("r"),
    };
  });
}
