/**
 * Finds out whether a file does without quotes: dumps of databases escape with backslashes, and
 * many TSV files have quotes only as text. It also finds stray quotes below the head.
 */

import { BACKSLASH, type CsvGrammar, HIVE_SEPARATOR, TAB } from "../csv-grammar.ts";
import { hasOnlyEscapes } from "../lines/line-forms.ts";
import {
  type GrammarOptions,
  type HeadRow,
  hasValuesIn,
  type ParsedHead,
  usualWidth,
  valueColumns,
} from "./head-rows.ts";

/** Returns the head as it is read without quotes, if it shows that this is right. */
export function orUnquoted(
  parsed: ParsedHead,
  options: GrammarOptions,
  read: (grammar: CsvGrammar) => ParsedHead,
): ParsedHead {
  const { grammar, rows, head } = parsed;
  if (options.quote !== undefined && options.quote !== -1) return parsed;
  const isTabbed = grammar.separator === TAB;
  if (!isTabbed && grammar.separator !== HIVE_SEPARATOR && !head.bytes.includes(BACKSLASH))
    return parsed;
  const quoted = rows.filter((row) => row.quoted.includes(true) || row.isBroken);
  if (options.escaping !== -1 && head.bytes.includes(BACKSLASH) && !grammar.isAligned) {
    const escaped = read({ ...grammar, quote: -1, escaping: BACKSLASH });
    const hasNulls = isTabbed && escaped.rows.some(({ text }) => /(?:^|\t)\\N(?:\t|$)/.test(text));
    const [now, then] = [misfits(rows), misfits(escaped.rows)];
    // Without a null, a file needs an escape that is not part of a path, as `\t` is in `C:\temp`.
    const telling = [BACKSLASH, grammar.separator, grammar.lineEnd];
    const isShown = hasNulls
      ? then <= now
      : then < now && telling.some((byte) => head.bytes.includes(Buffer.of(BACKSLASH, byte)));
    const isDump =
      (options.escaping ?? BACKSLASH) === BACKSLASH &&
      (quoted.length === 0 || (quoted.length * 2 < rows.length && (isTabbed || then === 0))) &&
      isShown &&
      escaped.rows.every(({ text }) => hasOnlyEscapes(text));
    if (isDump) return escaped;
  }
  if (grammar.separator === HIVE_SEPARATOR && quoted.length * 2 <= rows.length) {
    return read({ ...grammar, quote: -1, escaping: options.escaping ?? -1 });
  }
  if (!isTabbed || quoted.length === 0 || quoted.length * 2 > rows.length) return parsed;
  const swallowsRows = swallowedRowsTest(grammar, rows);
  if (misfits(rows) === 0 && !quoted.some(({ text }) => swallowsRows(text))) return parsed;
  const bare = read({ ...grammar, quote: -1, escaping: -1 });
  const isStray = quoted.some(({ text, isBroken }) => isBroken || swallowsRows(text));
  return isStray && misfits(bare.rows) === 0 ? bare : parsed;
}

/** How many rows are broken, or do not have the usual number of fields. */
function misfits(rows: readonly HeadRow[]): number {
  const width = usualWidth(rows);
  return rows.filter(({ cells, isBroken }) => isBroken || cells.length !== width).length;
}

/**
 * Returns a test for a row with line ends in quotes: whether each of its lines would be a row of
 * the table. Texts have commas, so with other separators than tabs the lines also need the numbers
 * or dates of a row.
 */
export function swallowedRowsTest(
  { separator, lineEnd }: CsvGrammar,
  rows: readonly HeadRow[],
): (text: string) => boolean {
  const width = usualWidth(rows);
  const [sign, end] = [String.fromCharCode(separator), String.fromCharCode(lineEnd)];
  let columns: boolean[] | undefined;
  const isRow = (line: string): boolean => {
    const cells = line.split(sign);
    if (cells.length !== width) return false;
    columns ??= valueColumns(rows.slice(1));
    return separator === TAB || hasValuesIn(cells, columns);
  };
  return (text) =>
    width > 1 &&
    text.includes(end) &&
    isRow(text.slice(text.lastIndexOf(end) + 1)) &&
    text.split(end).every(isRow);
}
