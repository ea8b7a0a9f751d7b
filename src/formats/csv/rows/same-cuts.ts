/**
 * Whether the splits of a file that has grown begin at the same rows as before. The search for a
 * split's first row may have come to the end of the file, and would now read on.
 */

import type { InputFile } from "../../../api/input.ts";
import type { OpenSource } from "../../../files/read/byte-source.ts";
import { HEAD_BYTES } from "../../../files/read/file-head.ts";
import { READING } from "../../../files/read/open-source.ts";
import type { CsvSettings } from "../layout/csv-layout.ts";
import { readFirst } from "../layout/first-file.ts";
import { findRowStart } from "./find-row-start.ts";
import { searchEncoding } from "./late-encoding.ts";

export async function hasSameCuts(
  file: InputFile,
  { oldBytes, cuts }: { readonly oldBytes: number; readonly cuts: readonly number[] },
  settings: CsvSettings,
): Promise<boolean> {
  const { grammar, encoding } = (await readFirst(file, settings))?.layout ?? {};
  // The guesses about a file read up to one row's length of it.
  if (grammar === undefined || oldBytes < grammar.rowBytesMax) return false;
  const open: OpenSource = (...range) => {
    const source = READING.open(...range);
    let leftBytes = oldBytes - range[1];
    return {
      position: 0,
      async read(target, start, end) {
        const wanted = Math.min(end - start, leftBytes);
        const count = wanted === 0 ? 0 : await source.read(target, start, start + wanted);
        leftBytes -= count;
        return count;
      },
      verify: () => source.verify(),
      close: () => source.close(),
    };
  };
  for (const cut of cuts) {
    const before = await findRowStart(file, cut, grammar, { ...READING, open });
    if (before !== (await findRowStart(file, cut, grammar, READING))) return false;
  }
  // The sample that showed the encoding may have come to the end of the file, too.
  if (!encoding?.isAssumed || cuts.every((cut) => cut + HEAD_BYTES < oldBytes)) return true;
  const before = await searchEncoding(file, { ...READING, open });
  return before === undefined || before.name === (await searchEncoding(file, READING))?.name;
}
