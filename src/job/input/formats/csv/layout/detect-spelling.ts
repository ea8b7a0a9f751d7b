/**
 * Finds out from the cells of the job's columns how a file writes numbers and dates. If a value has
 * two meanings, and no other value in the head shows which is right, the run fails. The message
 * then names the option to set.
 */

import type { InputFile } from "../../../input.ts";
import {
  BadCell,
  cellValue,
  isEmptyCell,
  isEmptyWord,
  isNumberKind,
  isNumberOrDate,
  type Spelling,
} from "../cells/cell-values.ts";
import { currenciesIn, withoutCurrency } from "../cells/currencies.ts";
import { dateOrderIn } from "../cells/date-cells.ts";
import { decimalSignIn } from "../cells/number-cells.ts";
import { unreadableCsv } from "../unreadable-csv.ts";
import type { FoundColumn } from "./find-columns.ts";
import type { HeadRow } from "./head-rows.ts";

/** Detects how a file spells its values. The job's options take precedence. */
export function detectSpelling(
  file: InputFile,
  rows: readonly HeadRow[],
  columns: readonly FoundColumn[],
  options: Spelling,
): Spelling {
  const inNumbers = columns.filter(({ kind }) => isNumberKind(kind));
  const inDates = columns.filter(({ kind }) => kind === "date");
  const currencies = currenciesIn(rows, inNumbers);
  return {
    ...options,
    currencies,
    decimal:
      options.decimal ?? detect(file, rows, inNumbers, { ...options, currencies }, decimalSignIn),
    dates: options.dates ?? detect(file, rows, inDates, options, dateOrderIn),
    quotesTexts: quotesTexts(rows, options),
  };
}

/**
 * Applies `look` to each cell of the columns, and returns the answer on which they agree. Returns
 * undefined if no cell gives an answer, or if the answers differ.
 */
function detect<T extends string>(
  file: InputFile,
  rows: readonly HeadRow[],
  columns: readonly FoundColumn[],
  options: Spelling,
  look: (text: string) => T | "either" | undefined,
): T | undefined {
  const answers = new Set<T>();
  let unclear:
    | { readonly line: number; readonly column: FoundColumn; readonly cell: string }
    | undefined;
  for (const { line, cells, quoted } of rows) {
    for (const column of columns) {
      const cell = withoutCurrency(cells[column.field] ?? "", options.currencies?.get(column.name));
      if (isEmptyCell(cell, quoted[column.field] === true, column.kind, options)) continue;
      const answer = look(cell);
      if (answer === "either") unclear ??= { line, column, cell };
      else if (answer !== undefined) answers.add(answer);
    }
  }
  const [answer, other] = answers;
  if (other !== undefined) return undefined;
  if (answer !== undefined || unclear === undefined) return answer;
  const { line, column, cell } = unclear;
  const bad = cellValue(cell, column.kind, options);
  if (!(bad instanceof BadCell)) return undefined;
  throw unreadableCsv(file, `in line ${line}, the column "${column.name}" ${bad.why}`, bad.advice);
}

/**
 * Whether the file quotes all texts: only numbers, dates, booleans and empty cells have no quotes.
 */
function quotesTexts(rows: readonly HeadRow[], { yes, no }: Spelling): boolean {
  const isOther = (cell: string): boolean => {
    const word = cell.trim().toLowerCase();
    return isEmptyWord(word) || yes.has(word) || no.has(word) || isNumberOrDate(word);
  };
  return (
    rows.some(({ quoted }) => quoted.includes(true)) &&
    rows.every(({ cells, quoted }) => cells.every((cell, at) => quoted[at] || isOther(cell)))
  );
}
