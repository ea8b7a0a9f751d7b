/**
 * Tells with two patterns that the rows of a head show nothing that its first rows do not. To parse
 * and judge all of them would take half of the time of reading a small file.
 *
 * What always holds: if the rows are usual, the layout of the first ones is that of the whole head.
 * A new rule of detection that looks at all rows needs its exception here.
 */

import { isDateKind, isNumberKind, type Spelling } from "../cells/cell-values.ts";
import { COMMA, type CsvGrammar, DOUBLE_QUOTE, LF, PIPE, SEMICOLON, TAB } from "../csv-grammar.ts";
import { LABEL_PART } from "../lines/line-forms.ts";
import type { CsvHead } from "./csv-head.ts";
import { CLEAR_POINT, hasBareText, WHOLE } from "./detect-spelling.ts";
import type { FoundColumn } from "./find-columns.ts";
import type { HeadRow } from "./head-rows.ts";

/** More than any rule looks at, once the header is known. */
const FIRST_LINES = 32;
/** The pattern of a row grows with its columns. */
const WIDTH_MAX = 200;

/** What the first rows of a head have shown. Its header is in line 1, and has the job's names. */
export interface FirstRows {
  readonly grammar: CsvGrammar;
  readonly names: readonly string[];
  readonly columns: readonly FoundColumn[];
  readonly spelling: Spelling;
  readonly firstRow: HeadRow | undefined;
}

/** The first lines of a head, if they are a small part of it. */
export function firstLines(head: CsvHead): CsvHead | undefined {
  const { bytes } = head;
  let end = 0;
  for (let line = 0; line < FIRST_LINES && end < bytes.length; line++)
    end = bytes.indexOf(LF, end) + 1 || bytes.length;
  if (3 * end > bytes.length) return undefined;
  return { ...head, bytes: bytes.subarray(0, end), isWhole: false };
}

/** `text` is the head below its header, up to a line end. */
export function areUsualRows(text: string, first: FirstRows): boolean {
  const { grammar, names, columns, spelling, firstRow } = first;
  const { separator, quote, escaping, lineEnd } = grammar;
  const isUsual =
    [COMMA, SEMICOLON, PIPE, TAB].includes(separator) &&
    quote === DOUBLE_QUOTE &&
    escaping === -1 &&
    lineEnd === LF;
  if (!isUsual || firstRow === undefined || names.length > WIDTH_MAX) return false;
  const sign = separator === PIPE ? "\\|" : String.fromCharCode(separator);
  const bare = `[^${sign}"\\r\\n]*`;
  // Quotes show something in a TSV file, and in one that may quote all its texts.
  const mayQuote = separator !== TAB && hasBareText([firstRow], spelling);
  const number = spelling.decimal === "." ? CLEAR_POINT : WHOLE;
  const cells = names.map((_, field) => {
    const kinds = columns.filter((column) => column.field === field).map(({ kind }) => kind);
    const [isNumber, isDate] = [kinds.some(isNumberKind), kinds.some(isDateKind)];
    if (isNumber) return isDate ? "" : number;
    if (isDate) return `(?:\\d{4}-${bare})?`;
    return mayQuote ? `(?:"[^"]*(?:""[^"]*)*"|${bare})` : bare;
  });
  const rows = new RegExp(`(?:(?=\\w)${cells.join(sign)}\\r?\\n)*[\\r\\n]*`, "y");
  rows.test(text);
  // Escapes, single quotes, padding and totals.
  const telling = new RegExp(`\\\\|(?<![a-z])'| [${sign}"\\r\\n]|${LABEL_PART}`, "i");
  return rows.lastIndex === text.length && !telling.test(text);
}
