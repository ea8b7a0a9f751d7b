/**
 * Reads a CSV file to find the first row of a split. The previous split ends at the same offset.
 */

import type { InputFile } from "../../../api/input.ts";
import type { Reading } from "../../../files/read/byte-source.ts";
import { type CsvGrammar, isBackslashed } from "../csv-grammar.ts";
import { RowStartSearch } from "./row-start-search.ts";

/** The size of the first read, which is enough for most files. */
const FIRST_BYTES = 16 * 1024;
/** The size of each further read. */
const MORE_BYTES = 256 * 1024;

/** The offset of the first row that surely begins after a cut; see `RowStartSearch`. */
export async function findRowStart(
  file: InputFile,
  cut: number,
  grammar: CsvGrammar,
  { open }: Reading,
): Promise<number> {
  if (cut >= file.sizeBytes) return file.sizeBytes;
  // No row of an aligned file has a line end, so its quotes do not matter here.
  const rules = grammar.isAligned ? { ...grammar, quote: -1, escaping: -1 } : grammar;
  const search = isBackslashed(rules) ? lineEndSearch(rules, cut) : new RowStartSearch(rules, cut);
  const source = open(file, cut, Math.min(cut + FIRST_BYTES, file.sizeBytes));
  try {
    for (let block = Buffer.allocUnsafe(FIRST_BYTES); ;) {
      const count = await source.read(block, 0, block.length);
      const found = count === 0 ? search.finish() : search.advance(block.subarray(0, count));
      if (found !== undefined) return found;
      if (block.length < MORE_BYTES) block = Buffer.allocUnsafe(MORE_BYTES);
    }
  } finally {
    source.close();
  }
}

/** The search in a file with escapes and no quotes: a row ends where no escape comes before. */
function lineEndSearch(
  { escaping, lineEnd }: CsvGrammar,
  cut: number,
): Pick<RowStartSearch, "advance" | "finish"> {
  let offset = cut;
  // The byte before the cut is not known.
  let before = escaping;
  return {
    advance(bytes) {
      for (const byte of bytes) {
        offset++;
        if (byte === lineEnd && before !== escaping) return offset;
        before = byte;
      }
      return undefined;
    },
    finish: () => offset,
  };
}
