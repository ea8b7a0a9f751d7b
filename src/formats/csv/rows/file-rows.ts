/**
 * Converts the rows of one file to values, according to its layout. Kernels read the usual rows as
 * columns. Any other row is examined, since it may be no data or bad, and is decoded cell by cell.
 */

import type { LineCounts } from "../../../api/results/counters.ts";
import { BatchRows } from "../../rows/batch-rows.ts";
import { CellTexts } from "../cells/cell-text.ts";
import { isNumberKind } from "../cells/cell-values.ts";
import { CsvColumns } from "../columns/csv-columns.ts";
import { BACKSLASH, textEnd } from "../csv-grammar.ts";
import type { CsvLayout, CsvSettings } from "../layout/csv-layout.ts";
import type { FoundColumn, TextColumn } from "../layout/find-columns.ts";
import { lineCells } from "../layout/head-rows.ts";
import { readColumns } from "../layout/read-columns.ts";
import type { LineFilter } from "../lines/line-filter.ts";
import { hasEscapes, isFull } from "../lines/line-forms.ts";
import { BROKEN, FIELD_ENDS, FIELDS, NEXT } from "./find-rows.ts";
import { RowDecoder } from "./row-decoder.ts";
import {
  brokenQuote,
  OTHER_HEADER,
  type RowFault,
  swallowedRows,
  withWayToSkip,
  wrongWidth,
} from "./row-fault.ts";
import type { RowFinder } from "./row-finder.ts";
import { fitsWidth } from "./row-width.ts";
import type { RowSchema } from "./schema-rows.ts";

/** The length of a byte order mark, which stands before a row where files were joined. */
const MARK_BYTES = 3;

export class FileRows {
  value: unknown;
  /** What is wrong with the last row; undefined if nothing is. */
  fault: RowFault | undefined;
  readonly layout: CsvLayout;
  /** How many fields of a row `findRows` must locate: up to the last column that the job reads. */
  readonly columns: number;
  /** The rows of the piece as columns, if kernels can read them. */
  #piece: CsvColumns | undefined;
  #batched: CsvColumns | undefined;
  readonly #rows: BatchRows;
  /** Whether `#rows` has the piece. */
  #hasRows = false;
  readonly #read: readonly (FoundColumn | TextColumn)[];
  /** The fields of numbers in which a code such as 01067 is a bad cell. */
  readonly #withoutCodes: readonly number[];
  readonly #width: number;
  readonly #readsEmptyRows: boolean;
  readonly #filter: LineFilter;
  readonly #counts: LineCounts;
  readonly #texts: CellTexts;
  /** Decodes whole lines, even with invalid bytes. */
  readonly #lineTexts: CellTexts;
  readonly #decoder: RowDecoder;
  readonly #check: RowSchema["check"] | undefined;
  /** Whether the batch has line ends or backslashes in its rows that the grammar may misread. */
  #isInDoubt = false;
  #hasBackslashes = false;

  constructor(layout: CsvLayout, settings: CsvSettings, counts: LineCounts) {
    const { encoding, names } = layout;
    const read = readColumns(layout, settings);
    this.layout = layout;
    this.columns = read.reduce((last, { field }) => Math.max(last, field), 0) + 1;
    this.#read = read;
    const numbers = read.filter(({ kind, field }) => isNumberKind(kind) && field !== -1);
    this.#withoutCodes = layout.spelling.refusesCodes ? numbers.map(({ field }) => field) : [];
    this.#width = names.length;
    this.#readsEmptyRows =
      settings.skip === false && layout.columns.every((it) => it.isOptional || it.folder);
    this.#filter = layout.otherLines.filter;
    this.#counts = counts;
    this.#texts = new CellTexts(layout, encoding.decode);
    this.#lineTexts = new CellTexts({ ...layout, isPadded: false }, encoding.decodeAny);
    this.#decoder = new RowDecoder(read, this.#texts, layout);
    this.#rows = new BatchRows(read);
    this.#check = settings.schema?.check;
  }

  get hasColumns(): boolean {
    return this.#piece !== undefined;
  }

  /** The columns of the piece, unless each of its rows has to be checked. */
  get piece(): CsvColumns | undefined {
    return this.#isInDoubt || this.#check !== undefined ? undefined : this.#piece;
  }

  /** Starts on a piece: the rows that `found` has located in these bytes. */
  enter(bytes: Buffer, found: RowFinder): void {
    const { start, end } = found;
    const { mayHaveEscapes, grammar } = this.layout;
    this.#texts.enter(bytes, start, end);
    this.#hasBackslashes = mayHaveEscapes && bytes.subarray(start, end).includes(BACKSLASH);
    this.#isInDoubt = this.#hasBackslashes || this.#maySwallowRows(bytes, found);
    this.#piece = undefined;
    this.#hasRows = false;
    const { kernel } = found;
    if (kernel === undefined) return;
    // The kernels would read a code as a number, so its piece is decoded cell by cell.
    if (this.#withoutCodes.some((at) => kernel.hasLeadingZero(found, at, grammar.quote))) return;
    this.#batched ??= new CsvColumns(this.#read, this.layout, this.#decoder);
    if (this.#batched.read(found, end)) this.#piece = this.#batched;
  }

  /**
   * Reads the row with this index, which is in bytes[start, end). Returns false if the row gives no
   * value, because it is passed over or bad.
   */
  read(bytes: Buffer, start: number, end: number, found: RowFinder, index: number): boolean {
    if (this.#isInDoubt && !this.#checkGrammar(bytes, start, end, found, index)) return false;
    if (this.#piece?.has(index) !== true) return this.#readLeft(bytes, start, end, found, index);
    if (!this.#hasRows) this.#rows.enter(this.#piece.columns);
    this.#hasRows = true;
    return this.#accept(this.#rows.at(index), undefined) || this.#explain(bytes, start, end);
  }

  #readLeft(bytes: Buffer, start: number, end: number, found: RowFinder, index: number): boolean {
    const fields = found.table[index * found.stride + FIELDS]!;
    const fits = fields === this.#width || fitsWidth(bytes, start, end, fields, this.layout);
    if (!fits || this.#filter.passes(bytes, start, end))
      return this.#examine(bytes, start, end, found, index);
    return this.#decode(bytes, start, end, found, index);
  }

  #accept(row: unknown, fault: RowFault | undefined): boolean {
    this.fault = fault;
    if (fault !== undefined) return false;
    if (this.#check === undefined) {
      this.value = row;
      return true;
    }
    const checked = this.#check(row);
    if ("why" in checked) {
      this.fault = checked;
      return false;
    }
    this.value = checked.value;
    return true;
  }

  /** Decodes a row of any width. */
  #decode(bytes: Buffer, start: number, end: number, found: RowFinder, index: number): boolean {
    const { table, stride } = found;
    const ends = index * stride + FIELD_ENDS;
    const last = ends + table[index * stride + FIELDS]! - 1;
    // The columns that the row lacks get empty fields.
    for (let at = last + 1; at < ends + this.columns; at++) table[at] = table[last]!;
    const row = this.#decoder.decode(bytes, start, found, index);
    return this.#accept(row, this.#decoder.fault) || this.#explain(bytes, start, end);
  }

  /** Reads a row that may be no data. */
  #examine(bytes: Buffer, from: number, end: number, found: RowFinder, index: number): boolean {
    const { grammar, otherLines, fieldsMin, isRagged } = this.layout;
    const fields = found.table[index * found.stride + FIELDS]!;
    this.fault = undefined;
    if (fields === 0) return false;
    const hasMark = bytes[from] === 0xef && bytes[from + 1] === 0xbb && bytes[from + 2] === 0xbf;
    const start = hasMark ? from + MARK_BYTES : from;
    const { text, cells, quoted } = lineCells(bytes, start, end, grammar, this.#lineTexts);
    // Spreadsheets write empty rows as separators, and a record of nulls looks the same.
    if (!cells.some(isFull) && !quoted.includes(true)) {
      if (fields < 2) return false;
      const isRecord = this.#readsEmptyRows && fields === this.#width;
      if (isRecord && this.#decode(bytes, start, end, found, index)) return true;
      this.fault = undefined;
      this.#counts.CSV_OTHER_LINES++;
      return false;
    }
    const kind = otherLines.kindOf(text, cells);
    if (kind === "other header") return this.#fail(OTHER_HEADER);
    // A quote in a comment must not take the rows below with it.
    const isData = kind === "CSV_COMMENT_LINES" ? /[\r\n]/.test(text) : !kind?.endsWith("_LINES");
    if (!isData) {
      this.#counts[kind!]++;
      return false;
    }
    if (kind === "CSV_COMMENT_LINES") return this.#fail(swallowedRows(text, grammar));
    if ((fields & BROKEN) !== 0) return this.#fail(brokenQuote(text, grammar));
    const fits = fields >= fieldsMin && !cells.slice(this.#width).some(isFull);
    if (!fits && !isRagged) {
      return this.#fail(withWayToSkip(wrongWidth(text, cells, this.layout), text, cells));
    }
    if (!this.#decode(bytes, start, end, found, index)) return false;
    if (kind !== undefined) this.#counts[kind]++;
    return true;
  }

  /** Whether a row with line ends in its quotes may be several rows, with stray quotes. */
  #maySwallowRows(bytes: Buffer, found: RowFinder): boolean {
    const { swallowsRows } = this.layout;
    if (swallowsRows === undefined || found.lines === found.count) return false;
    for (let row = 0, start = found.start; row < found.count; row++) {
      const end = found.table[row * found.stride + NEXT]!;
      if (found.linesOf(row) > 1 && swallowsRows(rowText(bytes, start, end))) return true;
      start = end;
    }
    return false;
  }

  /** Looks for what the head did not show: stray quotes, and escapes. False for a bad row. */
  #checkGrammar(bytes: Buffer, start: number, end: number, found: RowFinder, row: number): boolean {
    const { grammar, swallowsRows } = this.layout;
    const hasLines = found.linesOf(row) > 1;
    if (!hasLines && !this.#hasBackslashes) return true;
    const text = rowText(bytes, start, end);
    if (hasLines && swallowsRows?.(text)) return this.#fail(swallowedRows(text, grammar));
    if (this.#hasBackslashes && hasEscapes(text)) this.#counts.CSV_BACKSLASH_ROWS++;
    return true;
  }

  /** Adds to the advice for a row whose cells are bad. */
  #explain(bytes: Buffer, start: number, end: number): false {
    const { text, cells } = lineCells(bytes, start, end, this.layout.grammar, this.#lineTexts);
    return this.#fail(withWayToSkip(this.fault!, text, cells));
  }

  #fail(fault: RowFault): false {
    this.fault = fault;
    return false;
  }
}

/** A character for each byte, without the line end. */
function rowText(bytes: Buffer, start: number, end: number): string {
  return bytes.toString("latin1", start, textEnd(bytes, start, end));
}
