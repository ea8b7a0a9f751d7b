/** Compares how a file spells its numbers with how the first file of its input does. */

import type { Spelling } from "../cells/cell-values.ts";
import type { CsvGrammar } from "../csv-grammar.ts";
import type { TableFile } from "../unreadable-csv.ts";

export interface TableSpelling {
  readonly spelling: Spelling;
  readonly warning?: string | undefined;
}

/** `detect` gives the file's spelling for some options. The first file is read only if needed. */
export async function spellingInTable(
  file: TableFile,
  options: Spelling,
  { separator }: CsvGrammar,
  detect: (options: Spelling) => Spelling,
  firstLayout: () => Promise<{ spelling: Spelling; grammar: CsvGrammar } | undefined>,
): Promise<TableSpelling> {
  let spelling = detect(options);
  const own = [...(spelling.currencies ?? [])];
  const first = spelling.isSignGuessed || own.length > 0 ? await firstLayout() : undefined;
  if (first === undefined) return { spelling };
  // Beside a file of the same dialect with decimal commas, 1.500 need not be a fraction.
  const isAlike = first.grammar.separator === separator;
  if (spelling.isSignGuessed && isAlike && first.spelling.decimal === ",")
    spelling = detect({ ...options, prefersPoint: false });
  for (const [name, currency] of own) {
    const other = first.spelling.currencies?.get(name) ?? currency;
    if (other === currency) continue;
    const found = `the column "${name}" is in ${currency}, but in ${other} in the first file`;
    return { spelling, warning: `${file.name}: ${found}; its numbers are not converted` };
  }
  return { spelling };
}
