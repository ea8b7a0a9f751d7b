/**
 * Parses the head of a file (its first bytes) into rows of strings, for layout detection.
 */

import { CellTexts, type DecodeCell } from "../cells/cell-text.ts";
import { isEmptyWord, isNumberOrDate } from "../cells/cell-values.ts";
import { type CsvGrammar, isQuoted, LF, textEnd } from "../csv-grammar.ts";
import { isFull } from "../lines/line-forms.ts";
import { BROKEN, FIELD_ENDS, FIELDS, findRows, LINE, NEXT } from "../rows/find-rows.ts";

export const COLUMNS_MAX = 100_000;
/** One more field is read, to show that a row has too many. */
const FIELDS_READ = COLUMNS_MAX + 1;

/** The header is looked for in this many rows. */
export const HEADER_ROWS_MAX = 100;

/** A column holds numbers or dates if more than this share of its cells are numbers or dates. */
export const VALUES_SHARE_MIN = 0.8;
/** How many rows show which columns these are. */
const SAMPLE_ROWS = 20;

export interface LineCells {
  /** The row as it is written, without its line end. */
  readonly text: string;
  readonly cells: readonly string[];
  /** Which of the cells have quotes. */
  readonly quoted: readonly boolean[];
}

export interface HeadRow extends LineCells {
  /** The number of its first line, from 1, as an editor shows it. */
  readonly line: number;
  readonly start: number;
  /** Where the next row begins. */
  readonly next: number;
  /** How many lines end before the next row. */
  readonly linesAfter: number;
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

/** The job's options for the grammar. Those that are undefined are detected from the head. */
export interface GrammarOptions {
  readonly separator: number | undefined;
  readonly isAligned: boolean;
  /** -1 for a file without quotes. */
  readonly quote: number | undefined;
  readonly escaping: number | undefined;
  readonly rowBytesMax: number;
}

/** A grammar, and the head's rows as parsed with it. */
export interface ParsedHead {
  readonly grammar: CsvGrammar;
  readonly head: Head;
  readonly all: readonly HeadRow[];
  /** The rows without those that look like comments or footers, which show nothing of a grammar. */
  readonly rows: readonly HeadRow[];
}

/**
 * The table of `findRows`, with room for one row. It is reused, because a head is read several
 * times.
 */
const table = new Int32Array(FIELD_ENDS + FIELDS_READ);

/** The thread that plans a run reads the same head several times, with other options. */
let last: { bytes: Buffer; decode: DecodeCell; rows: Map<string, readonly HeadRow[]> } | undefined;
const KEPT_BYTES_MAX = 128 * 1024;
const KEPT_GRAMMARS_MAX = 4;

/** Returns the non-empty rows of a head, without an incomplete last row. */
export function headRows(head: Head, grammar: CsvGrammar, decode: DecodeCell): readonly HeadRow[] {
  const { bytes, start, lines, isWhole } = head;
  if (bytes.length > KEPT_BYTES_MAX) return parseRows(head, grammar, decode);
  if (last?.decode !== decode || !last.bytes.equals(bytes))
    last = { bytes: Buffer.from(bytes), decode, rows: new Map() };
  const how = JSON.stringify([start, lines, isWhole, grammar]);
  const rows = last.rows.get(how) ?? parseRows(head, grammar, decode);
  if (last.rows.size < KEPT_GRAMMARS_MAX) last.rows.set(how, rows);
  return rows;
}

/** A line of ASCII that is not empty, and has no quote and no carriage return. */
const PLAIN_LINE = /^[^"\r\x80-\xff]+$/;

function parseRows(head: Head, grammar: CsvGrammar, decode: DecodeCell): HeadRow[] {
  const { isWhole } = head;
  const lacksEnd = isWhole && head.bytes.at(-1) !== grammar.lineEnd;
  const bytes = lacksEnd ? Buffer.concat([head.bytes, Buffer.from([grammar.lineEnd])]) : head.bytes;
  const texts = new CellTexts({ grammar, isPadded: false }, decode);
  const rows: HeadRow[] = [];
  let { start, lines } = head;
  texts.enter(bytes, start, bytes.length);
  const { separator, quote, escaping, lineEnd, isAligned, rowBytesMax } = grammar;
  const isSimple = separator !== -1 && escaping === -1 && lineEnd === LF && isAligned !== true;
  const whole = isSimple && bytes.length <= rowBytesMax ? bytes.toString("latin1") : "";
  const [sign, quoteSign] = [String.fromCharCode(separator), String.fromCharCode(quote)];
  while (start < head.bytes.length) {
    // This code is not optimised yet, so V8's own `split` is several times as fast as `findRows`.
    const end = whole.indexOf("\n", start);
    const plain = end > start ? whole.slice(start, whole[end - 1] === "\r" ? end - 1 : end) : "";
    if (PLAIN_LINE.test(plain) && !plain.includes(quoteSign)) {
      const cells = plain.split(sign, FIELDS_READ);
      const quoted = new Array<boolean>(cells.length).fill(false);
      const [line, next] = [++lines, Math.min(end + 1, head.bytes.length)];
      rows.push({
        text: plain,
        cells,
        quoted,
        line,
        start,
        next,
        linesAfter: line,
        isBroken: false,
      });
      start = next;
      continue;
    }
    const { length } = bytes;
    const found = { count: 0, lines: 0 };
    findRows(bytes, start, length, length, grammar, FIELDS_READ, table, found);
    if (found.count === 0) {
      // A quote that is not closed, or a row that the end of the head cuts.
      const next = bytes.indexOf(grammar.lineEnd, start) + 1;
      if (next === 0 || (!isWhole && rows.length > 0)) break;
      lines++;
      const text = texts.raw(start, next).trimEnd();
      const place = { line: lines, start, next, linesAfter: lines };
      rows.push({ text, cells: [], quoted: [], ...place, isBroken: true });
      start = next;
      continue;
    }
    const isBroken = (table[FIELDS]! & BROKEN) !== 0;
    const line = lines + table[LINE]! + 1;
    lines += found.lines;
    const next = Math.min(table[NEXT]!, head.bytes.length);
    const { text, cells, quoted } = foundCells(bytes, start, grammar, texts);
    if (cells.length > 0) {
      rows.push({ text, cells, quoted, line, start, next, linesAfter: lines, isBroken });
    }
    start = next;
  }
  return rows;
}

/** The cells of the row in bytes[start, end), which may lack its line end. */
export function lineCells(
  bytes: Buffer,
  start: number,
  end: number,
  grammar: CsvGrammar,
  texts: CellTexts,
): LineCells {
  const row = Buffer.allocUnsafe(end - start + 1);
  row[bytes.copy(row, 0, start, end)] = grammar.lineEnd;
  const found = { count: 0, lines: 0 };
  findRows(row, 0, 1, row.length, grammar, FIELDS_READ, table, found);
  texts.enter(row, 0, row.length);
  if (found.count === 1) return foundCells(row, 0, grammar, texts);
  const text = texts.raw(0, row.length).trimEnd();
  return { text, cells: [text], quoted: [false] };
}

/** The cells of the row in the table. */
function foundCells(
  bytes: Buffer,
  start: number,
  grammar: CsvGrammar,
  texts: CellTexts,
): LineCells {
  const count = Math.min(table[FIELDS]! & ~BROKEN, FIELDS_READ);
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
  return { text: texts.raw(start, textEnd(bytes, start, table[NEXT]!)), cells, quoted };
}

/** For each column of the first rows, whether it holds numbers or dates. */
export function valueColumns(rows: readonly HeadRow[]): boolean[] {
  const sample = rows.slice(0, SAMPLE_ROWS);
  return Array.from({ length: usualWidth(sample) }, (_, field) => {
    const full = sample.map(({ cells }) => cells[field] ?? "").filter((cell) => !isEmptyWord(cell));
    return full.filter(isNumberOrDate).length > full.length * VALUES_SHARE_MIN;
  });
}

/** Whether a row has numbers or dates in such columns, and no text. */
export function hasValuesIn(cells: readonly string[], columns: readonly boolean[]): boolean {
  const full = cells.filter((cell, field) => columns[field] === true && !isEmptyWord(cell));
  return full.length > 0 && full.every(isNumberOrDate);
}

/** The number of fields that most rows have. */
export function usualWidth(rows: readonly HeadRow[]): number {
  const first = rows[0]?.cells.length ?? 0;
  const isEven = rows.every((row) => row.cells.length === first);
  return isEven ? first : mostFrequent(rows.map(({ cells }) => cells.length));
}

/** The number of fields up to the last one that has a text in a row of the usual width. */
export function usedWidth(rows: readonly HeadRow[]): number {
  const width = usualWidth(rows);
  let used = 0;
  for (const { cells } of rows) {
    if (cells.length === width) used = Math.max(used, 1 + cells.findLastIndex(isFull));
    if (used === width) break;
  }
  return used;
}

/** The most frequent number, or the largest of several that are equally frequent; 0 for none. */
export function mostFrequent(numbers: readonly number[]): number {
  const counts = new Map<number, number>();
  for (const number of numbers) counts.set(number, (counts.get(number) ?? 0) + 1);
  const sorted = [...counts].sort((a, b) => b[1] - a[1] || b[0] - a[0]);
  return sorted[0]?.[0] ?? 0;
}
