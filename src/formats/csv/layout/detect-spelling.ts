/**
 * Finds out from the cells of the job's columns how a file writes numbers and dates. If a value has
 * two meanings, and no other value in the head shows which is right, the run fails. The message
 * then names the option to set.
 */

import { show } from "../../../base/wording/show.ts";
import {
  BadCell,
  cellValue,
  isDateKind,
  isEmptyCell,
  isEmptyWord,
  isNumberKind,
  isNumberOrDate,
  likelySign,
  type Spelling,
} from "../cells/cell-values.ts";
import { currenciesIn, withoutCurrency } from "../cells/currencies.ts";
import { type DateOrder, dateOrderIn, dottedOrderIn } from "../cells/date-cells.ts";
import { type DecimalSign, decimalSignIn } from "../cells/number-cells.ts";
import { COMMA, type CsvGrammar, HIVE_SEPARATOR, isBackslashed } from "../csv-grammar.ts";
import { type TableFile, termsOf, unreadableCsv } from "../unreadable-csv.ts";
import { quotedPattern } from "../write/csv-cell.ts";
import type { FoundColumn } from "./find-columns.ts";
import type { HeadRow } from "./head-rows.ts";

type SpeltRow = Pick<HeadRow, "line" | "cells" | "quoted">;

/** The pattern of an empty cell or a whole number. */
export const WHOLE = "-?\\d*";
/** That of an empty cell, a whole number, or a fraction whose point cannot group thousands. */
export const CLEAR_POINT = "(?:-?\\d+(?:\\.(?:\\d{4,}|\\d\\d?))?)?";

/** Detects how a file spells its values. The job's options take precedence. */
export function detectSpelling(
  file: TableFile,
  rows: readonly SpeltRow[],
  columns: readonly FoundColumn[],
  options: Spelling,
  grammar: CsvGrammar,
  header?: SpeltRow,
): Spelling {
  // Whole numbers and dates of ISO 8601 show nothing.
  const isAll = ({ field }: FoundColumn, pattern: string): boolean => {
    const usual = new RegExp(`^${pattern}$`, "s");
    return rows.every(({ cells }) => usual.test(cells[field] ?? ""));
  };
  const spelled = columns.filter((each) => isNumberKind(each.kind) && !isAll(each, WHOLE));
  const inNumbers = spelled.filter((each) => options.empty || !isAll(each, CLEAR_POINT));
  const inDates = columns.filter((each) => isDateKind(each.kind) && !isAll(each, "(?:\\d{4}-.*)?"));
  const currencies = currenciesIn(rows, inNumbers);
  // Programs that write these grammars do not group digits with points. Spreadsheets do that in
  // amounts, such as `1.799 €`.
  const prefersPoint =
    options.prefersPoint !== false &&
    ([COMMA, HIVE_SEPARATOR].includes(grammar.separator) || isBackslashed(grammar)) &&
    [...currencies.values()].every((currency) => currency === "$" || currency === "£");
  const known = { ...options, currencies, prefersPoint };
  const numbers = options.decimal ? [] : cellsOf(rows, inNumbers, known);
  const dates = options.dates ? [] : cellsOf(rows, inDates, options);
  const signs = answersOf(numbers, decimalSignIn);
  const orders = answersOf(dates, dateOrderIn);
  const hasPoints = inNumbers.length < spelled.length && !options.decimal;
  const shown = hasPoints ? [...new Set([...signs.shown, "." as const])] : signs.shown;
  const likely = shown.length > 0 ? shown : likelySigns(signs.unclear, numbers, known);
  if (likely.length === 0) refuseUnclear(file, signs.unclear, known);
  if (orders.shown.length === 0) refuseUnclear(file, orders.unclear, known);
  return {
    ...known,
    prefersPoint: prefersPoint && likely.length < 2,
    decimal: options.decimal ?? (likely.length === 1 ? likely[0] : undefined),
    ...(shown.length === 0 && likely.length > 0 && { isSignGuessed: true }),
    ...(!options.dates && commonOrder(orders.shown, dates)),
    // Only numbers, dates, booleans and empty cells have no quotes.
    quotesTexts:
      rows.some(({ quoted }) => quoted.includes(true)) &&
      !hasBareText(rows, options) &&
      [header, ...rows].some((it) => it && hasNeedlessQuotes(it, grammar)),
  };
}

/** A column of 12/31/2024 does not show that 01.02.2024 in another one is in January. */
function commonOrder(
  [order, other]: readonly DateOrder[],
  cells: readonly Cell[],
): Pick<Spelling, "dates" | "doubtfulDate"> {
  if (other) return { dates: undefined };
  if (order !== "mdy") return { dates: order };
  const { shown, unclear } = answersOf(cells, dottedOrderIn);
  if (shown.length > 0) return { dates: shown.includes("mdy") ? "mdy" : "m/d/y" };
  return { dates: "mdy", ...(unclear[0] && { doubtfulDate: unclear[0].text }) };
}

export function dateWarning({ name }: TableFile, { doubtfulDate }: Spelling): string | undefined {
  return (
    doubtfulDate &&
    `${name}: ${show(doubtfulDate)} is read with the month first, as the dates without points are; ` +
      'if that is right, set dates: "mm/dd/yyyy", and otherwise read its column as "string"'
  );
}

/** Quotes that every writer would set do not show that this one quotes all texts. */
function hasNeedlessQuotes({ cells, quoted }: SpeltRow, { separator }: CsvGrammar): boolean {
  const needsQuotes = quotedPattern(separator < 0 ? "," : String.fromCharCode(separator));
  return cells.some((cell, at) => quoted[at] && !needsQuotes.test(cell));
}

interface Cell {
  readonly line: number;
  readonly column: FoundColumn;
  /** Without the currency. */
  readonly text: string;
}

/** The cells of the columns that are not empty. */
function cellsOf(
  rows: readonly SpeltRow[],
  columns: readonly FoundColumn[],
  options: Spelling,
): Cell[] {
  if (columns.length === 0) return [];
  const found: Cell[] = [];
  for (const { line, cells, quoted } of rows) {
    for (const column of columns) {
      const text = withoutCurrency(cells[column.field] ?? "", options.currencies?.get(column.name));
      if (isEmptyCell(text, quoted[column.field] === true, column.kind, options)) continue;
      found.push({ line, column, text });
    }
  }
  return found;
}

/** The different answers that `look` gives for the cells, and the cells that allow two. */
function answersOf<T extends string>(
  cells: readonly Cell[],
  look: (text: string) => T | "either" | undefined,
): { readonly shown: T[]; readonly unclear: Cell[] } {
  const shown = new Set<T>();
  const unclear: Cell[] = [];
  for (const cell of cells) {
    const answer = look(cell.text);
    if (answer === "either") unclear.push(cell);
    else if (answer !== undefined) shown.add(answer);
  }
  return { shown: [...shown], unclear };
}

/** The decimal signs that the grammar and the types suggest for numbers that show none. */
function likelySigns(
  unclear: readonly Cell[],
  all: readonly Cell[],
  spelling: Spelling,
): DecimalSign[] {
  if (unclear.length === 0) return [];
  // A column that has 800 does not write three zeros after its whole numbers: 1,000 is a thousand.
  const bare = new Set(all.filter(({ text }) => /^\d+$/.test(text)).map(({ column }) => column));
  const signs = unclear.flatMap(({ text, column }) => {
    const telling = bare.has(column) ? text.replaceAll("000", "111") : text;
    return likelySign(telling, column.kind, spelling) ?? [];
  });
  return [...new Set(signs)];
}

function refuseUnclear(file: TableFile, [first]: readonly Cell[], spelling: Spelling): void {
  if (first === undefined) return;
  const { line, column, text } = first;
  const bad = cellValue(text, column.kind, spelling);
  if (!(bad instanceof BadCell)) return;
  const why = `in ${termsOf(file).line} ${line}, the column "${column.name}" ${bad.why}`;
  throw unreadableCsv(file, why, bad.advice);
}

/** Whether a cell without quotes is no number, date or boolean, and is not empty. */
export function hasBareText(rows: readonly SpeltRow[], { yes, no }: Spelling): boolean {
  const isOther = (cell: string): boolean => {
    const word = cell.trim().toLowerCase();
    return isEmptyWord(word) || yes.has(word) || no.has(word) || isNumberOrDate(word);
  };
  return rows.some(({ cells, quoted }) => cells.some((cell, at) => !quoted[at] && !isOther(cell)));
}
