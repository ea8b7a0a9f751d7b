/**
 * Streams the rows of a sheet. The merged ranges come after the cells, so a first pass searches the
 * sheet for them. That pass also verifies the checksum before any row is read.
 */

import { withCommas } from "../../base/wording/numbers.ts";
import { type Cell, numberCell } from "./sheet-cells.ts";
import type { Sheet, Workbook } from "./workbook.ts";
import {
  columnIndex,
  SHEET_COLUMNS_MAX,
  SHEET_ROWS_MAX,
  unreadableWorkbook,
} from "./xlsx-settings.ts";
import { type Attributes, readXml, unescaped, type XmlHandler } from "./xml-part.ts";

export interface SheetRow {
  /** From 1. */
  readonly number: number;
  /** By column. An empty cell is a hole, and some cell is not. */
  readonly cells: (Cell | undefined)[];
  /** Whether a formula in it adds up the cells above itself. */
  readonly isSum: boolean;
  /** The merged ranges that begin in it. */
  readonly merged: readonly MergedRange[];
}

export interface MergedRange {
  readonly name: string;
  readonly left: number;
  readonly right: number;
  readonly bottom: number;
}

/** By the row in which they begin. */
type MergedRanges = ReadonlyMap<number, readonly MergedRange[]>;

const SEARCH_BYTES = 1024 * 1024;
/** A tag that straddles two blocks is shorter than this. */
const OVERLAP_BYTES = 256;
const MERGED = /<(?:\w+:)?mergeCell\s+ref\s*=\s*["'](([A-Z]+)(\d+):([A-Z]+)(\d+))["']/g;
/** A total of one column, such as `SUM(C2:C9)`. */
const SUM = /^(?:SUM\(|SUBTOTAL\(\d+,\s*)\$?([A-Z]+)\$?\d+:\$?\1\$?(\d+)\)$/i;
/** The formula that Excel puts in the total row of a table. */
const TABLE_TOTAL = /^SUBTOTAL\(1\d\d,\s*[\w.]*\[[^@#]+\]\)$/i;
/** A cell as spreadsheets write it, without a formula, an entity or formatted text. */
const PLAIN_CELL =
  /<c r="([A-Z]+)\d+"(?: s="(\d+)")?(?: t="(\w+)")?(?: ?\/>|>(?:<v>([^<&]*)<\/v>|<is><t(?: xml:space="preserve")?>([^<&]*)<\/t><\/is>)<\/c>)/y;
const PLAIN_ROW = /<row r="(\d+)"(?: [\w:]+="[^"<>]*")*>/y;
const DAYS_KEPT_MAX = 50_000;
const ROW_END = "</row>";
const NONE: readonly MergedRange[] = [];

const searched = new WeakMap<Sheet, MergedRanges>();

/** Yields the rows that have a value, some at a time, with the offset in the stored file. */
export async function* sheetRows(
  book: Workbook,
  sheet: Sheet,
): AsyncGenerator<{ readonly rows: SheetRow[]; readonly offset: number }, void> {
  const merged = searched.get(sheet) ?? (await mergedRanges(book, sheet));
  searched.set(sheet, merged);
  const handler = new RowsHandler(book, sheet, merged);
  for await (const offset of readXml(book.file, book.openPart(sheet.part), handler))
    yield { rows: handler.rows.splice(0), offset };
}

async function mergedRanges(book: Workbook, sheet: Sheet): Promise<MergedRanges> {
  const found = new Map<number, MergedRange[]>();
  const source = book.openPart(sheet.part);
  const block = Buffer.allocUnsafe(SEARCH_BYTES);
  let ranges = 0;
  try {
    for (let kept = 0; ;) {
      const count = await source.read(block, kept, block.length);
      if (count === 0) return found;
      const bytes = block.subarray(0, kept + count);
      const text = bytes.includes("mergeCell") ? bytes.toString("latin1") : "";
      for (const match of text.matchAll(MERGED)) {
        if (match.index + match[0].length <= kept) continue;
        if (++ranges > SHEET_ROWS_MAX) throw beyond(book, sheet, SHEET_ROWS_MAX, "merged ranges");
        const [, name = "", left = "", top, right = "", bottom] = match;
        const row = found.get(Number(top)) ?? [];
        row.push({
          name,
          left: columnIndex(left),
          right: columnIndex(right),
          bottom: Number(bottom),
        });
        found.set(Number(top), row);
      }
      kept = bytes.copy(block, 0, Math.max(0, bytes.length - OVERLAP_BYTES));
    }
  } finally {
    source.close();
  }
}

function beyond({ file }: Workbook, { name }: Sheet, most: number, what: string): Error {
  const why = `the sheet "${name}" has more than ${withCommas(most)} ${what}`;
  return unreadableWorkbook(file, why, "Write it as CSV or Parquet.");
}

class RowsHandler implements XmlHandler {
  readonly rows: SheetRow[] = [];
  readonly #book: Workbook;
  readonly #sheet: Sheet;
  readonly #merged: MergedRanges;
  /** The values of the merged ranges that reach into later rows, by column. */
  readonly #carried = new Map<number, { readonly bottom: number; readonly cell: Cell }>();
  /** Days repeat, and formatting one is slow. */
  readonly #days = new Map<number, Cell>();
  #isInData = false;
  #number = 0;
  #cells: (Cell | undefined)[] = [];
  #isSum = false;
  #column = -1;
  #attributes: Attributes = {};
  #stored: string | undefined;
  #hasFormula = false;
  #isPhonetic = false;

  constructor(book: Workbook, sheet: Sheet, merged: MergedRanges) {
    this.#book = book;
    this.#sheet = sheet;
    this.#merged = merged;
  }

  readonly shortcut = {
    after: ROW_END,
    read: (text: string, start: number): number => {
      for (let at = start; ;) {
        const end = this.#isInData ? this.#readPlainRow(text, at) : at;
        if (end === at) return at;
        at = end;
      }
    },
  };

  /** Returns the end of the row, or `start` if it is not plain or not complete. */
  #readPlainRow(text: string, start: number): number {
    PLAIN_ROW.lastIndex = start;
    const row = PLAIN_ROW.exec(text);
    if (row === null) return start;
    const cells: RegExpExecArray[] = [];
    let end = PLAIN_ROW.lastIndex;
    PLAIN_CELL.lastIndex = end;
    for (let cell = PLAIN_CELL.exec(text); cell !== null; cell = PLAIN_CELL.exec(text)) {
      cells.push(cell);
      end = PLAIN_CELL.lastIndex;
    }
    if (!text.startsWith(ROW_END, end)) return start;
    this.open("row", { r: row[1] });
    for (const cell of cells) {
      this.open("c", { r: cell[1], s: cell[2], t: cell[3] });
      this.#stored = cell[4] ?? cell[5];
      this.close("c", "");
    }
    this.#endRow();
    return end + ROW_END.length;
  }

  /** A row or a cell without a reference follows the one before. */
  open(tag: string, attributes: Attributes): void {
    if (tag === "c") {
      this.#column = attributes.r === undefined ? this.#column + 1 : columnIndex(attributes.r);
      if (this.#column >= SHEET_COLUMNS_MAX)
        throw beyond(this.#book, this.#sheet, SHEET_COLUMNS_MAX, "columns");
      this.#attributes = attributes;
      this.#stored = undefined;
      this.#hasFormula = false;
    } else if (tag === "row" && this.#isInData) {
      this.#number = attributes.r === undefined ? this.#number + 1 : Number(attributes.r);
      if (!(this.#number <= SHEET_ROWS_MAX))
        throw beyond(this.#book, this.#sheet, SHEET_ROWS_MAX, "rows");
      this.#column = -1;
    } else if (tag === "rPh") this.#isPhonetic = true;
    else if (tag === "sheetData") this.#isInData = true;
  }

  close(tag: string, content: string): void {
    if (!this.#isInData) return;
    if (tag === "v") this.#stored = content;
    else if (tag === "c") {
      const cell = this.#cell();
      if (cell !== undefined) this.#cells[this.#column] = cell;
    } else if (tag === "t" && !this.#isPhonetic) this.#stored = (this.#stored ?? "") + content;
    else if (tag === "row") this.#endRow();
    else if (tag === "f") this.#noteFormula(content);
    else if (tag === "rPh") this.#isPhonetic = false;
    else if (tag === "sheetData") this.#isInData = false;
  }

  #noteFormula(formula: string): void {
    this.#hasFormula = true;
    const [, letters = "", last] = SUM.exec(formula) ?? [];
    const addsAbove = columnIndex(letters) === this.#column && Number(last) < this.#number;
    this.#isSum ||= addsAbove || TABLE_TOTAL.test(formula);
  }

  #cell(): Cell | undefined {
    const { strings, styles, is1904, isUncomputed } = this.#book;
    const [{ t: type = "n", s: style = "0" }, stored] = [this.#attributes, this.#stored];
    const isBare =
      type === "n" ? !stored || (isUncomputed && stored === "0") : stored === undefined;
    if (this.#hasFormula && isBare) return { type: "uncomputed", text: "=" };
    if (!stored) return undefined;
    if (type === "n") {
      const number = Number(stored);
      if (!Number.isFinite(number)) return { type: "error", text: stored };
      const format = styles[Number(style)] ?? "number";
      if (format !== "date" || !Number.isInteger(number)) return numberCell(number, format, is1904);
      if (this.#days.size === DAYS_KEPT_MAX) this.#days.clear();
      if (!this.#days.has(number)) this.#days.set(number, numberCell(number, format, is1904));
      return this.#days.get(number);
    }
    if (type === "b") return { type: "boolean", text: String(/^(1|true)$/.test(stored)) };
    if (type === "e") return { type: "error", text: stored };
    if (type === "d") return { type: /^\d{4}-/.test(stored) ? "date" : "time", text: stored };
    const text = type === "s" ? strings[Number(stored)] : unescaped(stored);
    if (text === undefined) return { type: "error", text: "a string that the workbook lacks" };
    return text === "" ? undefined : { type: "text", text };
  }

  #endRow(): void {
    const [number, cells, isSum] = [this.#number, this.#cells, this.#isSum];
    this.#cells = [];
    this.#isSum = false;
    if (cells.length === 0) return;
    const merged = this.#merged.get(number) ?? NONE;
    for (const [column, { bottom, cell }] of this.#carried) {
      if (bottom < number) this.#carried.delete(column);
      else cells[column] = cell;
    }
    for (const { name, left, bottom } of merged) {
      const cell = cells[left];
      if (cell && bottom > number)
        this.#carried.set(left, { bottom, cell: { ...cell, mergedIn: name } });
    }
    this.rows.push({ number, cells, isSum, merged });
  }
}
