/**
 * Reads a CSV file to find the first row of a split. The previous split ends at the same offset.
 */

import type { InputFile } from "../../../input.ts";
import type { Reading } from "../../../read/byte-source.ts";
import type { CsvGrammar } from "../csv-grammar.ts";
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
  const search = new RowStartSearch(grammar, cut);
  const source = open(file, cut, Math.min(cut + FIRST_BYTES, file.sizeBytes));
  try {
    for (let block = Buffer.allocUnsafe(FIRST_BYTES); ; block = Buffer.allocUnsafe(MORE_BYTES)) {
      const count = await source.read(block, 0, block.length);
      const found = count === 0 ? search.finish() : search.advance(block.subarray(0, count));
      if (found !== undefined) return found;
    }
  } finally {
    source.close();
  }
}
