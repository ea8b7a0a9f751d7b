/**
 * Parses the head of a file (its first bytes) into rows of strings, for layout detection.
 */

import { CellTexts, type DecodeCell } from "../cells/cell-text.ts";
import { type CsvGrammar, isQuoted } from "../csv-grammar.ts";
import { BROKEN, FIELD_ENDS, FIELDS, findRows, LINE, NEXT } from "../rows/find-rows.ts";

/** The maximum number of columns in a spreadsheet. Further fields of a row are ignored here. */
export const COLUMNS_MAX = 16_384;

/** The header is looked for in this many rows. */
export const HEADER_ROWS_MAX = 100;

export interface HeadRow {
  /** The number of its first line, from 1, as an editor shows it. */
  readonly line: number;
  /** Where the next row begins. */
  readonly next: number;
  /** How many lines end before the next row. */
  readonly linesAfter: number;
  readonly cells: readonly string[];
  /** Which of the cells have quotes. */
  readonly quoted: readonly boolean[];
  /** Whether the row breaks a rule of the grammar. */
  readonly isBroken: boolean;
}

/** The head of a file. Its rows are read from `start` on, which is after a byte order mark. */
export interface Head {
  readonly bytes: Buffer;
  readonly start: number;
  /** How many lines end before `start`. */
  readonly lines: number;
  /** Whether the file has no more bytes. */
  readonly isWhole: boolean;
}

/**
 * The table of `findRows`, with room for one row. It is reused, because a head is read several
 * times.
 */
const table = new Int32Array(FIELD_ENDS + COLUMNS_MAX);

/** Returns the non-empty rows of a head, without an incomplete last row. */
export function headRows(head: Head, grammar: CsvGrammar, decode: DecodeCell): HeadRow[] {
  const { isWhole } = head;
  const lacksEnd = isWhole && head.bytes.at(-1) !== grammar.lineEnd;
  const bytes = lacksEnd ? Buffer.concat([head.bytes, Buffer.from([grammar.lineEnd])]) : head.bytes;
  const texts = new CellTexts({ grammar, isPadded: false }, decode);
  const rows: HeadRow[] = [];
  let start = head.start;
  let lines = head.lines;
  texts.enter(bytes, start, bytes.length);
  while (start < head.bytes.length) {
    const { length } = bytes;
    const found = { count: 0, lines: 0 };
    findRows(bytes, start, length, length, grammar, COLUMNS_MAX, table, found);
    if (found.count === 0) {
      // A quote that is not closed, or a row that the end of the head cuts.
      const lineEnd = bytes.indexOf(grammar.lineEnd, start);
      if (lineEnd === -1 || (!isWhole && rows.length > 0)) break;
      start = lineEnd + 1;
      lines++;
      rows.push({
        line: lines,
        next: start,
        linesAfter: lines,
        cells: [],
        quoted: [],
        isBroken: true,
      });
      continue;
    }
    const fields = table[FIELDS]!;
    const line = lines + table[LINE]! + 1;
    lines += found.lines;
    const next = Math.min(table[NEXT]!, head.bytes.length);
    const count = Math.min(fields & ~BROKEN, COLUMNS_MAX);
    const cells: string[] = [];
    const quoted: boolean[] = [];
    let from = start;
    for (let field = 0; field < count; field++) {
      const end = table[FIELD_ENDS + field]!;
      const hasQuotes = isQuoted(bytes, from, end, grammar);
      quoted.push(hasQuotes);
      cells.push(hasQuotes ? texts.quoted(from, end) : texts.plain(from, end));
      from = end + 1;
    }
    if (count > 0) {
      const isBroken = (fields & BROKEN) !== 0;
      rows.push({ line, next, linesAfter: lines, cells, quoted, isBroken });
    }
    start = next;
  }
  return rows;
}

/** The number of fields that most rows have. */
export function usualWidth(rows: readonly HeadRow[]): number {
  return mostFrequent(rows.map(({ cells }) => cells.length));
}

/** The most frequent number, or the largest of several that are equally frequent; 0 for none. */
export function mostFrequent(numbers: readonly number[]): number {
  const counts = new Map<number, number>();
  for (const number of numbers) counts.set(number, (counts.get(number) ?? 0) + 1);
  const sorted = [...counts].sort((a, b) => b[1] - a[1] || b[0] - a[0]);
  return sorted[0]?.[0] ?? 0;
}
