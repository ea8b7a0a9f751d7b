/**
 * Makes the columns of a batch from the cells that a kernel has found in lines of NDJSON. A list or
 * an object is parsed only when somebody asks for it. The properties of an object that are read are
 * columns too, and so are the items of a list, once somebody asks for them.
 *
 *     scratch   [a mask of kinds for each column][columns, decoded texts, cells of inner objects]
 */

import {
  BATCH_ROWS_MAX,
  type Column,
  columnOfBigints,
  columnOfLongs,
  type Items,
  type JsonValues,
  type LookedAt,
  type RecordShapes,
  type SomeFields,
  type TextColumn,
  valueAt,
} from "../../api/batch.ts";
import { noteFastPath } from "../../base/fast-paths.ts";
import { code } from "../../kernels/generated/json-columns.ts";
import { JSON_COLUMNS_SCRATCH, type Scratch } from "../../kernels/scratch.ts";
import type { TypeName } from "../../types/type-names.ts";
import { textColumn } from "../rows/column-texts.ts";
import { exactColumn, plainKindOf } from "../rows/exact-columns.ts";
import { type MakeRow, rowMaker } from "../rows/make-row.ts";
import { asKeys, FIRST_SHAPES } from "../rows/record-shapes.ts";
import { type CellRange, cellsAt, flagsIn, objectsIn } from "./cell-range.ts";
import { CellShapes } from "./cell-shapes.ts";
import {
  ABSENT,
  CELL_BYTES,
  CELLS_MAX,
  ESCAPED,
  encodedNames,
  FALSE,
  type JsonCells,
  NAMES_MAX,
  NO_ROOM,
  NULL,
  NUMBER,
  OBJECT,
  OTHER,
  TEXT,
  TRUE,
  WORD,
} from "./json-cells.ts";
import { NestedValues } from "./nested-values.ts";
import { numeralsOf, readNumerals } from "./numerals.ts";
import { SeenNames } from "./seen-names.ts";

type Functions = Record<
  | "countKnown"
  | "hasLongNumber"
  | "kindsOf"
  | "toNumbers"
  | "toBigints"
  | "toNanos"
  | "toPlaces"
  | "toTimes",
  (...numbers: number[]) => number
>;

interface InnerNames {
  /** In the order of the cells, which is that of an object's keys. */
  readonly names: readonly string[];
  readonly encoded: Buffer | undefined;
  readonly make: MakeRow;
  readonly shapes: CellShapes;
}

const SAMPLED_ITEMS = 8;
const MISSING = (1 << ABSENT) | (1 << NULL);

export class LineColumns {
  /** Set when a batch has no room for the items of a list. Its reader resets it. */
  isCrowded = false;
  readonly #cells: JsonCells;
  readonly #functions: Functions;
  readonly #parse: (text: string) => unknown;
  readonly #keepsNull: boolean;
  readonly #nested: NestedValues;
  readonly #inner = new WeakMap<LookedAt, InnerNames>();
  /** By the name of a list: the properties that samples of its items have had. */
  readonly #itemNames = new Map<string, SeenNames>();
  readonly #masks: number;
  /** Columns of bigints have no other way, so there is room for them beyond it. */
  readonly #limit: number;
  #end = 0;

  /** `parse` gets valid JSON. Without `keepsNull`, null becomes undefined. */
  constructor(
    cells: JsonCells,
    parse: (text: string) => unknown,
    keepsNull: boolean,
    { offset, bytes }: Scratch = JSON_COLUMNS_SCRATCH,
  ) {
    this.#masks = offset;
    this.#limit = offset + bytes - 8 * CELLS_MAX;
    this.#cells = cells;
    this.#functions = cells.memory.kernel<Functions>(code)!;
    this.#parse = parse;
    this.#keepsNull = keepsNull;
    this.#nested = new NestedValues(cells.bytes);
  }

  /** Begins a batch. */
  begin(): void {
    this.#end = this.#masks + 4 * NAMES_MAX;
  }

  /** Begins a batch. Returns how many of the lines have only the kinds that `masks` accept. */
  countKnown(first: number, lines: number, masks: readonly number[]): number {
    this.begin();
    this.#cells.all.set(masks, this.#masks / 4);
    return this.#functions.countKnown(first, masks.length, lines, this.#masks);
  }

  /** The cells are integers, or missing. */
  bigintsOf(range: CellRange): Column {
    const { first, stride, rows } = range;
    const values = new BigInt64Array(this.#cells.bytes.buffer, this.#end, rows);
    this.#functions.toBigints(first, stride, rows, this.#end);
    this.#end += 8 * rows;
    const kinds = this.#kindsOf(range);
    return columnOfBigints(values, (kinds & MISSING) !== 0);
  }

  /** For a type that JSON does not have. Undefined if its values must be converted one by one. */
  exactOf(range: CellRange, type: TypeName): Column | undefined {
    const { first, stride, rows } = range;
    const [kind, at] = [plainKindOf(type), this.#end];
    const kinds = this.#kindsOf(range);
    if (type.startsWith("decimal") && this.#functions.hasLongNumber(first, stride, rows))
      return undefined;
    if (kind === "text" || (kind === "number" && (kinds & (1 << TEXT)) === 0))
      return exactColumn(this.columnOf(range), type);
    const areTexts = (kinds & ~((1 << TEXT) | (1 << ABSENT) | (1 << NULL))) === 0;
    if (kind === undefined || !areTexts || at + 8 * rows >= this.#limit) return undefined;
    const values = new Float64Array(this.#cells.bytes.buffer, at, rows);
    this.#end += 8 * rows;
    const areRead =
      kind === "date"
        ? this.#functions.toTimes(first, stride, rows, at) === 1
        : readNumerals(this.#cells, range, values);
    const plain = { kind, values, mayLack: kinds !== 1 << TEXT };
    if (areRead) return exactColumn(plain, type);
    const hasNanos = type === "date" || type.startsWith("timestamp(ns");
    if (!hasNanos || this.#functions.toNanos(first, stride, rows, at) !== 1) return undefined;
    return columnOfLongs("date", new BigInt64Array(values.buffer, at, rows));
  }

  numeralsOf(range: CellRange, areWhole: boolean): JsonValues {
    return numeralsOf(this.#cells, range, this.valuesOf(range), areWhole);
  }

  #kindsOf({ first, stride, rows }: CellRange): number {
    return this.#functions.kindsOf(first, stride, rows);
  }

  /** Whether one of the cells has this kind. */
  has(kind: number, range: CellRange): boolean {
    return (this.#kindsOf(range) & (1 << kind)) !== 0;
  }

  /** `lookedAt` says which parts of the values of the property `name` should be columns too. */
  columnOf(
    range: CellRange,
    name = "",
    lookedAt?: LookedAt | string,
    keepsNull: boolean = this.#keepsNull,
  ): Column {
    const { first, stride, rows } = range;
    const { bytes } = this.#cells;
    const kinds = this.#kindsOf(range);
    const present = kinds & ~((1 << ABSENT) | (keepsNull ? 0 : 1 << NULL));
    const start = this.#end;
    const hasRoom = start + 8 * rows < this.#limit;
    if (hasRoom && (present & ~(1 << NUMBER)) === 0)
      return { kind: "number", values: this.#numbersOf(range), mayLack: kinds !== present };
    const areTexts = hasRoom && (present & ~((1 << TEXT) | (1 << ESCAPED))) === 0;
    const end = areTexts ? this.#functions.toPlaces(first, stride, rows, start, this.#limit) : 0;
    if (end !== 0) {
      this.#end = (end + 7) & -8;
      return textColumn(bytes, new Int32Array(bytes.buffer, start, 2 * rows));
    }
    const [values, others] = [this.valuesOf(range, keepsNull), kinds & ~MISSING];
    const hasFields = others === 1 << OBJECT && typeof lookedAt === "object";
    const fields = hasFields && this.#fieldsOf(range, lookedAt, values, kinds !== others);
    if (fields) return fields;
    const gaps = { mayLack: kinds !== others, mayBeNull: present !== others };
    const findItems = others === 1 << OTHER ? this.#itemFinder(range, name, gaps) : undefined;
    const isPrimitive = (kinds & ((1 << OBJECT) | (1 << OTHER))) === 0;
    const areFlags = (present & ~((1 << FALSE) | (1 << TRUE))) === 0;
    const flags = areFlags ? flagsIn(this.#cells.all, range) : undefined;
    const hasNull = isPrimitive && present !== others;
    const nonNull = hasNull ? this.columnOf(range, name, undefined, false) : undefined;
    const at = nonNull?.kind === "text" ? textsOr(nonNull, values) : values;
    const hasNumbers = hasRoom && isPrimitive && !hasNull && (kinds & (1 << NUMBER)) !== 0;
    const numbers = hasNumbers ? this.#numbersOf(range) : undefined;
    return { kind: "values", at, isPrimitive, findItems, flags, nonNull, numbers };
  }

  /** NaN for the cells that have no number. */
  #numbersOf({ first, stride, rows }: CellRange): Float64Array {
    const start = this.#end;
    this.#functions.toNumbers(first, stride, rows, start);
    this.#end += 8 * rows;
    return new Float64Array(this.#cells.bytes.buffer, start, rows);
  }

  /** It does each part of its work once. */
  #itemFinder(lists: CellRange, name: string, gaps: Omit<Items, "places" | "column">) {
    let found: readonly [places: Int32Array, items: CellRange] | false | undefined;
    let read: Column | false | undefined;
    return (areRead: boolean): Items | undefined => {
      found ??= this.#itemCells(lists);
      if (!found) return undefined;
      if (areRead) read ??= this.#itemColumn(found[1], name);
      const column = areRead
        ? read
        : { kind: "values" as const, at: this.valuesOf(found[1], true) };
      return column ? { places: found[0], column, ...gaps } : undefined;
    };
  }

  #itemCells({ first, stride, rows }: CellRange): [Int32Array, CellRange] | false {
    const [start, cells] = [this.#end, this.#end + 8 * rows];
    const room = Math.min(BATCH_ROWS_MAX, Math.floor((this.#limit - cells) / CELL_BYTES));
    const count =
      room > 0 ? this.#cells.readItems(first, stride, rows, [start, cells], room) : NO_ROOM;
    this.isCrowded ||= count === NO_ROOM;
    if (count < 0) return false;
    noteFastPath("json lists", rows);
    this.#end = cells + CELL_BYTES * count;
    const places = new Int32Array(this.#cells.bytes.buffer, start, 2 * rows);
    return [places, { first: cells, stride: CELL_BYTES, rows: count }];
  }

  /** False if each item would have to be parsed. */
  #itemColumn(range: CellRange, name: string): Column | false {
    const [{ rows }, itemAt] = [range, this.valuesOf(range, true)];
    const seen = this.#itemNames.get(name) ?? new SeenNames();
    this.#itemNames.set(name, seen);
    for (let at = 0; at < rows; at += Math.ceil(rows / SAMPLED_ITEMS)) seen.note(itemAt(at));
    const column = this.columnOf(range, "", seen.all, true);
    const isKnown =
      column.kind !== "values" || column.inner || column.at.some || column.isPrimitive;
    return isKnown ? column : false;
  }

  valuesOf({ first, stride }: CellRange, keepsNull: boolean = this.#keepsNull): JsonValues {
    const { all, doubles, bytes } = this.#cells;
    const [parse, nested] = [this.#parse, this.#nested];
    const at = (row: number): unknown => {
      const word = (first + row * stride) >> 2;
      const kind = all[word];
      if (kind === NUMBER || kind === WORD) return doubles[(word >> 1) + 1];
      if (kind === TRUE || kind === FALSE) return kind === TRUE;
      if (kind === ABSENT || kind === NULL) return kind === NULL && keepsNull ? null : undefined;
      const [start, end] = [all[word + 1]!, all[word + 2]!];
      if (kind === TEXT) return bytes.toString("utf8", start + 1, end - 1);
      return nested.read(start) ?? parse(bytes.toString("utf8", start, end));
    };
    return Object.assign(at, { json: { first: first + 4, stride } });
  }

  /** Undefined if the kernel cannot read one of the objects. */
  #fieldsOf(
    range: CellRange,
    lookedAt: LookedAt,
    values: JsonValues,
    mayLack: boolean,
  ): Column | undefined {
    const { first, stride, rows } = range;
    const { names, encoded, make } = this.#innerOf(lookedAt);
    const [cells, inner] = [this.#end, CELL_BYTES * names.length];
    if (encoded === undefined || cells + inner * rows > this.#limit) return undefined;
    if (!this.#cells.readObjects(first, stride, rows, encoded, cells)) return undefined;
    const all = { first: cells, stride: inner, rows };
    const areWhole =
      !mayLack && this.#cells.areInOrder() && !this.has(ABSENT, cellsAt(all, names.length - 1));
    const hasOthers = this.#cells.hasOthers();
    noteFastPath("json fields", rows);
    this.#end += inner * rows;
    const columns = this.columnsOf(all, lookedAt);
    if (areWhole) {
      const at = (row: number) => make(columns.map((it) => valueAt(it, row)));
      return { kind: "values", at, inner: { names, columns } };
    }
    const present = mayLack ? objectsIn(this.#cells.all, range) : undefined;
    const some = {
      ...this.someFields(all, lookedAt, columns, hasOthers),
      present,
      areBlank: mayLack,
    };
    return { kind: "values", at: Object.assign(values, { some }) };
  }

  /** Those of the properties that are found at these cells, and at the ones after each. */
  columnsOf(all: CellRange, lookedAt: LookedAt): Column[] {
    return this.#innerOf(lookedAt).names.map((name, index) =>
      this.columnOf(cellsAt(all, index), name, lookedAt.get(name), true),
    );
  }

  someFields(
    cells: CellRange,
    lookedAt: LookedAt,
    columns: readonly Column[],
    hasOthers: boolean,
  ): SomeFields {
    const { names, shapes: finder } = this.#innerOf(lookedAt);
    let found: RecordShapes | undefined;
    const shapes = () => {
      found ??=
        hasOthers && !names.some((_, at) => this.has(ABSENT, cellsAt(cells, at)))
          ? { all: [names], codes: FIRST_SHAPES }
          : finder.of(this.#cells.all, cells);
      return found;
    };
    return { names, columns, areAll: !hasOthers && shapes() !== undefined, shapes };
  }

  #innerOf(lookedAt: LookedAt): InnerNames {
    if (!this.#inner.has(lookedAt)) {
      const names = asKeys([...lookedAt.keys()]);
      const [encoded, make] = [encodedNames(names, () => false), rowMaker(names)];
      this.#inner.set(lookedAt, { names, encoded, make, shapes: new CellShapes(names) });
    }
    return this.#inner.get(lookedAt)!;
  }
}

/** A text column makes its strings faster. */
function textsOr(texts: TextColumn, values: JsonValues): JsonValues {
  return Object.assign((row: number) => texts.at(row) ?? values(row), { json: values.json! });
}
