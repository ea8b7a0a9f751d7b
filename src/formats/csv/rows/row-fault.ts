/**
 * The reason and the advice for the error message about a bad row. The advice names the option that
 * reads the row, if its text shows one.
 */

import { counted } from "../../../base/wording/numbers.ts";
import { BLANK, COMMA, type CsvGrammar, TAB } from "../csv-grammar.ts";
import type { HeadRow } from "../layout/head-rows.ts";
import { hasEscapes, isFull, isTotalLabel, isUnit } from "../lines/line-forms.ts";

export interface RowFault {
  readonly why: string;
  /** What to do about it. */
  readonly advice: string;
}

/** What the advice needs of a `CsvLayout`. */
interface Table {
  readonly grammar: CsvGrammar;
  readonly names: readonly string[];
  readonly headerLine: number | undefined;
  readonly firstRow: HeadRow | undefined;
}

const NO_QUOTES = "If quotes are text in this file, use csv({ quote: false }).";

export const OTHER_HEADER: RowFault = {
  why: "it is a header, and its columns are not those of the file's first header",
  advice:
    "If files were joined, give them to the job one by one. " +
    "If the line is a row, use csv({ skip: false }).",
};

/** The advice for a row whose quotes do not pair; undefined if it has no escaped quote. */
export function escapeAdvice(text: string, { quote, escaping }: CsvGrammar): string | undefined {
  if (escaping !== -1 || !text.includes(`\\${String.fromCharCode(quote)}`)) return undefined;
  return 'If a backslash escapes quotes in this file, use csv({ escape: "\\\\" }).';
}

export function brokenQuote(text: string, grammar: CsvGrammar): RowFault {
  return {
    why: "text follows the closing quote of a field",
    advice: escapeAdvice(text, grammar) ?? `A quote inside quotes must be doubled. ${NO_QUOTES}`,
  };
}

/** For a quoted field whose lines all look like rows. */
export function swallowedRows(text: string, { quote }: CsvGrammar): RowFault {
  const sign = String.fromCharCode(quote);
  return {
    why: `its quotes make one row of ${text.split(/\r?\n|\r/).length} lines that look like rows`,
    advice: `${NO_QUOTES} If the row is right: csv({ quote: '${sign === "'" ? "\\'" : sign}' }).`,
  };
}

export function wrongWidth(
  text: string,
  cells: readonly string[],
  { names: { length: width }, grammar, firstRow, headerLine }: Table,
): RowFault {
  const why = `it has ${counted(cells.length, "field")}, and the file has ${counted(width, "column")}`;
  const escaped = escapeAdvice(text, grammar);
  if (escaped !== undefined) return { why, advice: escaped };
  const { separator } = grammar;
  const sign = { [TAB]: "a tab", [BLANK]: "a blank" }[separator];
  const ways = [
    `Correct it. A field with ${sign ?? JSON.stringify(String.fromCharCode(separator))}, ` +
      "or a line break, has to be in quotes.",
  ];
  // The rest of a row whose last cell has a line break shows no backslash.
  const mayBeEscaped =
    hasEscapes(text) || (separator === TAB && headerLine === undefined && cells.length === 1);
  if (mayBeEscaped && grammar.escaping === -1) {
    ways.push('If a backslash escapes them: csv({ quote: false, escape: "\\\\" }).');
  }
  if (width === 1 && separator !== COMMA) ways.push('If it is text: csv({ separator: "," }).');
  if (cells.length === width + 1 && firstRow?.cells.length === width + 1) {
    ways.push("If the header does not name the first column: csv({ rowNames: true }).");
  }
  ways.push(
    cells.length < width
      ? "If rows may lack their last cells: csv({ ragged: true })."
      : "If the last fields may be left out: csv({ ragged: true }).",
  );
  return { why, advice: ways.join(" ") };
}

/** Adds the option that passes over a bad row, if the row looks like something else than data. */
export function withWayToSkip(fault: RowFault, text: string, cells: readonly string[]): RowFault {
  const way = wayToSkip(text, cells);
  return way === undefined ? fault : { ...fault, advice: `${fault.advice} ${way}` };
}

function wayToSkip(text: string, cells: readonly string[]): string | undefined {
  const mark = /^(?:#|\/\/|--|[%!*])/.exec(text)?.[0];
  if (mark !== undefined) return `If the line is a comment: csv({ comment: "${mark}" }).`;
  if (cells.some(isTotalLabel) && /\d/.test(text)) {
    return 'If it is a row of totals: csv({ totals: "skip" }).';
  }
  const isText = cells.slice(1).every((cell) => !isFull(cell) || cell.startsWith(" "));
  const hasUnits = cells.some(isUnit) && !/\d/.test(text);
  if (!/\p{L}/u.test(text) || !(isText || hasUnits)) return undefined;
  const start = /^.{0,20}/u.exec(isText ? text.replace(/(?<=\D{3})\d.*/s, "") : text)![0];
  const pattern = start.replace(/[$(-+./?[-^{-}]/g, "\\$&").replaceAll("\t", "\\t");
  return `If the line is not data, such as units or a footer: csv({ skip: /^${pattern}/ }).`;
}
