/** The stores of values with a fixed width. A chunk has numbers as int32 if all of them fit. */

import {
  BATCH_ROWS_MAX,
  type Column,
  columnOfDecimals,
  type NumberColumn,
} from "../../../../api/batch.ts";
import type { ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { sharedCopy } from "../../../../base/bytes/cross-thread.ts";
import { grown } from "../../../../base/bytes/key-table.ts";
import { dateAt } from "../../../../base/fine-date.ts";
import { splitNumbers } from "../../../../formats/rows/odd-rows.ts";
import { Decimal, EXACT_DIGITS } from "../../../../types/decimal.ts";
import { timeOf } from "../batches/column-values.ts";
import { gatherDoubles, gatherWidened } from "../batches/gather.ts";
import { narrow } from "../batches/integers.ts";
import {
  type Budget,
  CACHED_VALUES_MAX,
  type Layout,
  readArray,
  type Store,
  scatterWords,
  writeArray,
} from "./store.ts";

const [INTEGERS, DOUBLES, NULLABLE_DOUBLES] = [0, 1, 2];
const doubles = new Float64Array(BATCH_ROWS_MAX);
const integers = new Int32Array(doubles.buffer);

type SharedNumbers = { readonly values: Int32Array | Float64Array; readonly isNullable: boolean };

export class NumberStore implements Store {
  readonly #kind: NumberColumn["kind"];
  readonly #budget: Budget;
  #values: Float64Array;
  /** Replaces `#values` in a large table of integers, which then has fewer cache misses. */
  #narrowed: Int32Array | undefined;
  #isNullable = false;
  #gathered: Float64Array | undefined;

  constructor(kind: NumberColumn["kind"], budget: Budget) {
    this.#kind = kind;
    this.#budget = budget;
    this.#values = new Float64Array(budget.takeBuffer());
  }

  get layout(): Layout {
    return this.#kind;
  }

  add(value: unknown, length: number): boolean {
    let number = Number.NaN;
    if (this.#kind === "date") number = timeOf(value);
    else if (typeof value === "number") number = value;
    if (Number.isNaN(number) && value !== undefined) return false;
    this.addNumber(number, length);
    return true;
  }

  /** A value as a column has it. */
  addNumber(number: number, length: number): void {
    if (Number.isNaN(number)) this.#isNullable = true;
    if (length === this.#values.length) this.#values = grown(this.#values, length + 16);
    this.#values[length] = number;
  }

  append(given: Column, rows: Int32Array, length: number): boolean {
    const split = splitNumbers(given, rows);
    const column = split?.odd.length === 0 ? split.numbers : given;
    if (column.kind !== this.#kind) return false;
    this.#values = grown(this.#values, length + rows.length);
    this.#isNullable ||= column.mayLack;
    const [first, end] = [rows[0]!, rows[rows.length - 1]! + 1];
    if (end - first === rows.length) this.#values.set(column.values.subarray(first, end), length);
    else copyRows(column.values, rows, this.#values, length);
    return true;
  }

  at(index: number): unknown {
    const value = this.#narrowed?.[index] ?? this.#values[index]!;
    if (Number.isNaN(value)) return undefined;
    return this.#kind === "date" ? dateAt(value) : value;
  }

  slice(start: number, end: number): Column {
    const values = this.#values.subarray(start, end);
    return { kind: this.#kind, values, mayLack: this.#isNullable };
  }

  gather(indices: Int32Array, rows: Int32Array, length: number): Column {
    if (this.#gathered === undefined && length > CACHED_VALUES_MAX) {
      const narrowed = this.#budget.takeInts(length);
      if (narrow(this.#values.subarray(0, length), narrowed))
        [this.#narrowed, this.#values] = [narrowed, new Float64Array(0)];
    }
    this.#gathered ??= new Float64Array(this.#budget.takeBuffer(8 * BATCH_ROWS_MAX));
    if (this.#narrowed) gatherWidened(this.#narrowed, indices, rows, this.#gathered);
    else gatherDoubles(this.#values, indices, rows, this.#gathered);
    return { kind: this.#kind, values: this.#gathered, mayLack: this.#isNullable };
  }

  scatter(targets: Int32Array): void {
    scatterWords(this.#values, targets);
  }

  share(length: number): SharedNumbers {
    const values = this.#values.subarray(0, length);
    const narrowed = new Int32Array(new SharedArrayBuffer(4 * length));
    const isNullable = this.#isNullable;
    return { values: narrow(values, narrowed) ? narrowed : sharedCopy(values), isNullable };
  }

  adopt({ values, isNullable }: SharedNumbers): void {
    if (values instanceof Int32Array) this.#narrowed = values;
    else this.#values = values;
    this.#isNullable = isNullable;
    this.#gathered = new Float64Array(BATCH_ROWS_MAX);
  }

  encode(start: number, end: number, to: ByteWriter): void {
    const values = this.#values.subarray(start, end);
    if (narrow(values, integers)) {
      to.writeByte(INTEGERS);
      return writeArray(to, integers, 4 * values.length);
    }
    to.writeByte(this.#isNullable ? pack(values, doubles) : DOUBLES);
    writeArray(to, this.#isNullable ? doubles : values, values.byteLength);
  }

  decode(from: ByteReader, count: number): void {
    const form = from.bytes[from.position++];
    this.#values = grown(this.#values, count);
    this.#isNullable = form === NULLABLE_DOUBLES;
    if (form !== INTEGERS) return readArray(from, this.#values, 8 * count);
    readArray(from, integers, 4 * count);
    this.#values.set(integers.subarray(0, count));
  }
}

/** Decimals of one scale, whose digits a number holds. */
export class DecimalStore extends NumberStore {
  readonly #scale: number;

  constructor(scale: number, budget: Budget) {
    super("number", budget);
    this.#scale = scale;
  }

  override get layout(): Layout {
    return { scale: this.#scale };
  }

  override add(value: unknown, length: number): boolean {
    if (value === undefined) return super.add(value, length);
    if (!(value instanceof Decimal) || value.scale !== this.#scale) return false;
    const digits = Number(value.unscaled);
    return Math.abs(digits) < 10 ** EXACT_DIGITS && super.add(digits, length);
  }

  addFrom(column: Column, row: number, length: number): boolean {
    const decimals = column.kind === "values" ? column.decimals : undefined;
    if (decimals?.scale !== this.#scale) return false;
    this.addNumber(decimals.unscaled.values[row]!, length);
    return true;
  }

  override append(column: Column, rows: Int32Array, length: number): boolean {
    const decimals = column.kind === "values" ? column.decimals : undefined;
    return decimals?.scale === this.#scale && super.append(decimals.unscaled, rows, length);
  }

  override at(index: number): unknown {
    const digits = super.at(index) as number | undefined;
    return digits === undefined ? digits : new Decimal(BigInt(digits), this.#scale);
  }

  override slice(start: number, end: number): Column {
    return columnOfDecimals(super.slice(start, end) as NumberColumn, this.#scale);
  }

  override gather(indices: Int32Array, rows: Int32Array, length: number): Column {
    return columnOfDecimals(super.gather(indices, rows, length) as NumberColumn, this.#scale);
  }
}

function copyRows(from: Float64Array, rows: Int32Array, to: Float64Array, start: number): void {
  for (let i = 0; i < rows.length; i++) to[start + i] = from[rows[i]!]!;
}

/** Gives each NaN the same bits. */
function pack(from: Float64Array, to: Float64Array): number {
  let form = DOUBLES;
  for (let i = 0; i < from.length; i++) {
    const value = from[i]!;
    to[i] = value;
    if (!Number.isNaN(value)) continue;
    integers[2 * i] = 0;
    integers[2 * i + 1] = 0x7ff80000;
    form = NULLABLE_DOUBLES;
  }
  return form;
}
