/**
 * Reads properties of NDJSON lines as batches, with a WebAssembly kernel and without `JSON.parse`.
 * A line must still be parsed if the kernel cannot validate it, or if a value has another type.
 */

import { isUtf8 } from "node:buffer";
import {
  type Batch,
  type Column,
  type JsonValues,
  type LookedAt,
  rowRange,
  valueAt,
} from "../../api/batch.ts";
import { noteFastPath } from "../../base/fast-paths.ts";
import { copyDate } from "../../base/fine-date.ts";
import { zoneNamed } from "../../types/time-zones.ts";
import { isInstant, type TypeName, typeNamed } from "../../types/type-names.ts";
import { BatchRows } from "../rows/batch-rows.ts";
import { type CellRange, cellsAt } from "./cell-range.ts";
import {
  ABSENT,
  CELL_BYTES,
  ESCAPED,
  encodedNames,
  FALSE,
  JsonCells,
  NULL,
  NUMBER,
  OBJECT,
  OTHER,
  TEXT,
  TRUE,
  UNSURE,
  WORD,
} from "./json-cells.ts";
import {
  dropsNaN,
  type InFolder,
  type JsonColumns,
  PropertyFault,
  parsedValue,
  QUOTED,
  type WantedProperty,
} from "./json-columns.ts";
import { LineColumns } from "./line-columns.ts";
import { placeLocalTimes } from "./local-times.ts";
import { NestedValues } from "./nested-values.ts";
import { nullifyNaNs, unwrapCells } from "./wrapped-cells.ts";

/** The types whose values are those of their cells. */
const CELLS_OF: Partial<Record<TypeName, readonly number[]>> = {
  ...{
    int: [NUMBER],
    number: [NUMBER, WORD],
    float: [NUMBER, WORD],
    bigint: [NUMBER, OTHER],
    int64: [NUMBER, OTHER],
    boolean: [FALSE, TRUE],
  },
  ...{ string: [TEXT, ESCAPED], json: [NUMBER, WORD, TEXT, ESCAPED, FALSE, TRUE, OTHER, OBJECT] },
};
/** In a mask of kinds, asks for integers. */
const WHOLE = 1 << 16;
/** Shorter batches between the lines that are parsed cost more than they save. */
const BATCH_ROWS_MIN = 8;
const NEWLINE = 0x0a;
/** A longer line mostly has long strings, which `JSON.parse` reads faster. */
const WHOLE_BYTES_MAX = 1024;

/** What the reader does for the kernel. */
export interface LineParser {
  /** The value of a text that is valid JSON. */
  readonly parse: (text: string) => unknown;
  readonly inFolder?: InFolder;
  /** For declared columns: the parts of their values that are read. */
  readonly inner?: LookedAt | undefined;
  /** Set if the columns are only some of the records' properties, as JSON has them. */
  readonly whole?: Whole;
}

interface Whole {
  readonly lookedAt: LookedAt;
  readonly recordAt: (row: number) => unknown;
  /** Set if the columns are those of all names that were seen (`seen-names.ts`). */
  readonly seen?: LookedAt | undefined;
}

export class JsonBatches {
  /** How many lines the last `take` has read. Empty lines do not count. */
  count = 0;
  readonly #columns: JsonColumns;
  readonly #lineBytesMax: number;
  /** The property names, encoded for the kernel; undefined if it cannot handle them. */
  readonly #names: Buffer | undefined;
  /** The cells of a line. There is at least one, because it says whether the line is valid. */
  readonly #width: number;
  readonly #parser: LineParser;
  readonly #fields: readonly string[];
  readonly #accepted: readonly number[];
  #scratch: JsonCells | undefined;
  #batched: LineColumns | undefined;
  #lines: NestedValues | undefined;
  /** The values of those columns of the latest batch that some of its lines leave to a folder. */
  readonly #inFolders = new Map<number, unknown>();
  /** What the kernel has said of the lines of the last `take`. */
  #areInOrder = false;
  #hasOthers = true;
  #isUnwrapped = false;
  readonly #rows: BatchRows;
  /** The lines that `#rows` has. */
  #rowsStart = 0;
  #rowsEnd = 0;
  /** A value that does not fit its type cuts a batch short, so the next ones begin small. */
  #rowsMax = Number.POSITIVE_INFINITY;

  constructor(columns: JsonColumns, lineBytesMax: number, parser: LineParser) {
    const { wanted } = columns;
    const names = wanted.length === 0 ? ["unused"] : wanted.map(({ column }) => column);
    this.#parser = parser;
    this.#columns = columns;
    this.#lineBytesMax = lineBytesMax;
    this.#names = encodedNames(names, (index) => columns.looseIndexOf(names[index]!) === index);
    this.#fields = wanted.map(({ name }) => name);
    this.#accepted = wanted.map(maskOf);
    this.#width = names.length;
    this.#rows = new BatchRows(wanted);
  }

  /** Reads the first lines of `bytes`. Returns their size, or 0 if the kernel cannot be used. */
  take(bytes: Buffer): number {
    const cells = this.#names && JsonCells.on(bytes);
    if (cells === undefined || !isUtf8(bytes)) return 0;
    this.#scratch = cells;
    if (this.#batched) this.#batched.isCrowded = false;
    this.#rowsEnd = 0;
    const from = bytes.byteOffset;
    const to = from + bytes.lastIndexOf(NEWLINE) + 1;
    this.count = cells.readLines(from, to, this.#lineBytesMax, this.#names!);
    this.#isUnwrapped = false;
    this.#hasOthers = this.#parser.whole?.seen === undefined || cells.hasOthers();
    this.#areInOrder = !this.#hasOthers && cells.areInOrder();
    return cells.starts[this.count]! - from;
  }

  /** Whether a batch of the last `take` had too many lines for its columns. */
  get isCrowded(): boolean {
    return this.#batched?.isCrowded === true;
  }

  /** Where a line begins in the slot's memory. */
  startOf(line: number): number {
    return this.#scratch!.starts[line]!;
  }

  /** The value that `map` gets for a line; undefined if the line has to be parsed. */
  valueOf(line: number): object | undefined {
    if (line >= this.#rowsEnd && !this.#beginRows(line)) return undefined;
    return this.#rows.at(line - this.#rowsStart);
  }

  /** What `JSON.parse` gives for a line; undefined if the line has to be parsed. */
  wholeOf(line: number): unknown {
    const { words, starts, bytes } = this.#scratch!;
    const start = starts[line]!;
    if (words[4 * line * this.#width] === UNSURE || starts[line + 1]! - start > WHOLE_BYTES_MAX)
      return undefined;
    this.#lines ??= new NestedValues(bytes);
    return this.#lines.read(start);
  }

  #beginRows(first: number): boolean {
    const batch = this.batchFrom(first, this.count);
    if (batch === undefined) return false;
    this.#rows.enter(batch.columns);
    this.#rowsStart = first;
    this.#rowsEnd = first + batch.rows.length;
    return true;
  }

  /** The lines from `first` on as a batch, up to one that has to be parsed. Its rows begin at 0. */
  batchFrom(first: number, rowsMax: number): Batch | undefined {
    const limit = Math.min(this.count, first + Math.min(rowsMax, this.#rowsMax));
    const { parse, whole } = this.#parser;
    if (first >= limit || (whole?.lookedAt.size === 0 && this.#hasOthers)) return undefined;
    this.#rowsEnd = 0;
    const { words } = this.#scratch!;
    this.#batched ??= new LineColumns(this.#scratch!, parse, whole !== undefined);
    const batched = this.#batched;
    const end = this.#knownEnd(first, limit);
    if (end === first || (end < limit && end - first < BATCH_ROWS_MIN)) return undefined;
    const stride = CELL_BYTES * this.#width;
    let rows = end - first;
    const all = { first: words.byteOffset + first * stride, stride, rows };
    if (whole) return this.#ofWhole(all, first, whole);
    const columns = this.#columns.wanted.map((property, index) => {
      const range = cellsAt({ ...all, rows }, index);
      let own = this.#columnOf(range, property);
      if (own === undefined) {
        const held = mayBeLong(property)
          ? batched.numeralsOf(range, property.kind === "uint64")
          : batched.valuesOf(range);
        const values = parsedValues(held, rows, property);
        rows = values.length;
        own = { kind: "values", at: (row) => freshValue(values[row]), isData: true };
      }
      return this.#inFolders.has(index) ? this.#orFolder(own, first, index) : own;
    });
    this.#rowsMax = 2 * (rows < end - first ? Math.max(rows, BATCH_ROWS_MIN) : this.#rowsMax);
    if (rows === 0) return undefined;
    return { names: this.#fields, columns, rows: rowRange(0, rows) };
  }

  /** For records that are as JSON has them. Row 0 is the line `first`. */
  #ofWhole(all: CellRange, first: number, whole: Whole): Batch | undefined {
    const [batched, names, rows] = [this.#batched!, this.#fields, rowRange(0, all.rows)];
    const lookedAt = whole.seen ?? whole.lookedAt;
    const columns = batched.columnsOf(all, lookedAt);
    if (this.#areInOrder && !batched.has(ABSENT, cellsAt(all, this.#width - 1))) {
      noteFastPath("lines of one shape", all.rows);
      return { names, columns, rows };
    }
    const json = { first: this.#scratch!.starts.byteOffset + 4 * first, stride: 4 };
    const some = batched.someFields(all, lookedAt, columns, this.#hasOthers);
    if (some.areAll) noteFastPath("lines of several shapes", all.rows);
    const recordAt = Object.assign((row: number) => whole.recordAt(row), { json, some });
    return { names, columns, rows, recordAt };
  }

  /** Undefined if the values must be converted one by one. */
  #columnOf(range: CellRange, { name, kind, timeZone }: WantedProperty): Column | undefined {
    const batched = this.#batched!;
    if (kind === "bigint" || kind === "int64") return batched.bigintsOf(range);
    if (kind in CELLS_OF) return batched.columnOf(range, name, this.#parser.inner?.get(name));
    const column = batched.exactOf(range, kind);
    if (timeZone === undefined || !isInstant(kind)) return column;
    const isPlaced =
      column?.kind === "date" &&
      placeLocalTimes(column.values, this.#scratch!, range, zoneNamed(timeZone));
    return isPlaced ? column : undefined;
  }

  /** The first line that has to be parsed, or `limit`. */
  #knownEnd(first: number, limit: number): number {
    const { words } = this.#scratch!;
    const { inFolder } = this.#parser;
    // A folder is asked for a column only when a line lacks it.
    const masks = this.#accepted.map((mask) => (inFolder ? mask & ~(1 << ABSENT) : mask));
    this.#inFolders.clear();
    if (masks.length === 0) masks.push(~(1 << UNSURE) & (WHOLE - 1));
    for (let end = first; ;) {
      const cells = words.byteOffset + CELL_BYTES * this.#width * end;
      end += this.#batched!.countKnown(cells, limit - end, masks);
      if (end === limit || words[4 * end * this.#width] === UNSURE) return end;
      if (this.#unwrap(end)) continue;
      const lacking = masks.findIndex(
        (mask, index) =>
          !(mask & (1 << ABSENT)) && words[4 * (end * this.#width + index)] === ABSENT,
      );
      if (lacking === -1 || !this.#mayLack(lacking)) return end;
      masks[lacking]! |= 1 << ABSENT;
    }
  }

  /**
   * From a line on that does not fit, replaces the cells of wrapped values, quoted numbers and NaN.
   * It does so once for each `take`.
   */
  #unwrap(line: number): boolean {
    if (this.#isUnwrapped) return false;
    const [cells, stride] = [this.#scratch!, CELL_BYTES * this.#width];
    const all = { first: cells.words.byteOffset + line * stride, stride, rows: this.count - line };
    for (const [index, property] of this.#columns.wanted.entries()) {
      const [{ kind }, range] = [property, cellsAt(all, index)];
      if (kind !== "json" && this.#batched!.has(OBJECT, range))
        unwrapCells(cells, all, index, kind);
      if (QUOTED[kind]) cells.unquoteNumbers(range.first, stride, range.rows, kind.includes("int"));
      if (dropsNaN(property) && this.#batched!.has(WORD, range)) nullifyNaNs(cells, range);
    }
    this.#isUnwrapped = true;
    return true;
  }

  #mayLack(index: number): boolean {
    let value: unknown;
    try {
      value = this.#parser.inFolder?.(index)?.value;
    } catch {
      return false; // The line is parsed, which fails again.
    }
    if (value === undefined) return this.#columns.wanted[index]!.isOptional;
    this.#inFolders.set(index, value);
    return typeof value !== "object" || value instanceof Date;
  }

  /** The column with the folder's value in the lines that lack it. Row 0 is the line `first`. */
  #orFolder(own: Column, first: number, index: number): Column {
    const [{ words }, width, value] = [this.#scratch!, this.#width, this.#inFolders.get(index)];
    const at = (row: number): unknown =>
      words[4 * ((first + row) * width + index)] === ABSENT ? freshValue(value) : valueAt(own, row);
    return { kind: "values", at };
  }
}

/** A bit for each kind of cell that needs no parsing of its line. */
function maskOf(property: WantedProperty): number {
  const { kind, isOptional } = property;
  const { type, family } = typeNamed(kind);
  const usual = family === "number" ? [NUMBER, TEXT] : type.kind === "bytes" ? [] : [TEXT];
  const cells = [...(CELLS_OF[kind] ?? usual), ...(isOptional ? [ABSENT, NULL] : [])];
  const more = mayBeLong(property) ? 1 << OTHER : type.kind === "int" ? WHOLE : 0;
  return cells.reduce((bits, it) => bits | (1 << it), more);
}

/** Whether its values may have more digits than the kernel reads. */
function mayBeLong({ kind }: WantedProperty): boolean {
  return kind === "uint64" || kind.startsWith("decimal");
}

/** The values of the first rows, up to one that does not fit the type. */
function parsedValues(at: JsonValues, rows: number, property: WantedProperty): unknown[] {
  const values: unknown[] = [];
  while (values.length < rows) {
    const held = at(values.length);
    const value = held === undefined ? undefined : parsedValue(held, property);
    if (value instanceof PropertyFault) break;
    values.push(value);
  }
  return values;
}

function freshValue(value: unknown): unknown {
  return value instanceof Date ? copyDate(value) : value;
}
