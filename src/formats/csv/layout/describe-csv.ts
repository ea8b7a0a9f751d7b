/**
 * Describes the layout of a file in one line when a job is planned. If the file does not have a
 * column that the job needs, the run fails here, before its first task.
 */

import type { InputFile } from "../../../api/input.ts";
import { DATE_ORDER_NAMES, isEmptyWord, isNumberOrDate } from "../cells/cell-values.ts";
import { type CsvGrammar, isBackslashed, SINGLE_QUOTE, TAB } from "../csv-grammar.ts";
import { type ReadStart, unconvertedHead } from "./csv-head.ts";
import { type CsvLayout, type CsvSettings, detectLayout } from "./csv-layout.ts";
import { noSuchColumn } from "./find-columns.ts";
import type { HeadRow } from "./head-rows.ts";

/** `sales.csv: ";" between fields, header in line 3, windows-1252, decimal comma`. */
export async function describeCsv(
  file: InputFile,
  read: ReadStart,
  settings: CsvSettings,
): Promise<string> {
  const layout = await detectLayout(file, await unconvertedHead(read, settings), settings);
  const { names, firstRow } = layout;
  if (settings.schema !== undefined && firstRow !== undefined) {
    const row = Object.fromEntries(names.map((name, index) => [name, firstRow.cells[index] ?? ""]));
    for (const { name, folder } of layout.folderColumns) row[name] = String(folder?.value);
    const missing = settings.schema.missingIn(row);
    if (missing !== undefined) throw noSuchColumn(file, missing, names);
  }
  const facts = factsOf(layout).join(", ");
  return `${file.name}: ${facts}${settings.header === undefined ? doubtOf(layout) : ""}`;
}

/** Says how to correct the header, if another reading is possible. */
function doubtOf(layout: CsvLayout): string {
  const { isHeaderDoubtful, headerLine, firstRow } = layout;
  if (headerLine !== undefined && firstRow !== undefined && mayBeHeader(firstRow, layout)) {
    return `; line ${firstRow.line} has no numbers: see csv({ header }) and csv({ skip })`;
  }
  return isHeaderDoubtful ? `; if line ${headerLine} is data, use csv({ header: false })` : "";
}

/** Whether a row has only texts, and some of them above numbers or dates. */
function mayBeHeader({ text, cells }: HeadRow, { otherLines, valueColumns }: CsvLayout): boolean {
  if (cells.some(isNumberOrDate) || otherLines.kindOf(text, cells) !== undefined) return false;
  return valueColumns().some((has, field) => has && !isEmptyWord(cells[field] ?? ""));
}

function factsOf(layout: CsvLayout): string[] {
  const { grammar, headerLine, encoding, spelling, columns } = layout;
  const missing = columns.filter(({ field, folder }) => field === -1 && folder === undefined);
  return [
    ...factsOfGrammar(grammar),
    headerLine === undefined ? "no header" : `header in line ${headerLine}`,
    ...(layout.hasRowNames ? ["names of rows in column 1"] : []),
    ...(encoding.name === "utf-8" ? [] : [encoding.name]),
    ...(encoding.other === undefined ? [] : [`although it looks like ${encoding.other}`]),
    ...(spelling.decimal === "," ? ["decimal comma"] : []),
    ...Array.from(spelling.currencies ?? [], ([name, currency]) => `"${name}" in ${currency}`),
    ...(spelling.dates === undefined ? [] : [`dates as ${DATE_ORDER_NAMES[spelling.dates]}`]),
    ...missing.map(({ column }) => `no column "${column}"`),
  ];
}

function factsOfGrammar(grammar: CsvGrammar): string[] {
  const { separator, quote, escaping, isAligned } = grammar;
  const character = separator === TAB ? "tab" : JSON.stringify(String.fromCharCode(separator));
  const sign = isAligned ? "blanks" : character;
  const facts = [separator === -1 ? "one column" : `${sign} between fields`];
  if (quote === SINGLE_QUOTE) facts.push("single quotes");
  if (quote === -1) facts.push("quotes are text");
  if (isBackslashed(grammar)) facts.push(`escapes such as ${String.fromCharCode(escaping)}n`);
  else if (escaping !== -1) facts.push(`${String.fromCharCode(escaping, quote)} for a quote`);
  return facts;
}
