/**
 * Some thousand records as columns. A reader may give its records in this form, so that kernels can
 * work on a whole column, and no object, string or date is made unless a function looks at it.
 *
 * What always holds: the rows of a batch are exactly the records that `next` would give. A batch
 * and its arrays are valid until the reader is called again. They may be in the slot's memory.
 */

import { copyOfBytes } from "../base/bytes/copy-bytes.ts";
import { dateAt } from "../base/fine-date.ts";
import { dateOfNanos, lacksLong, wordsOf } from "../base/longs.ts";
import type { NodeBuffer } from "../base/platform-types.ts";
import { Decimal, EXACT_POWERS } from "../types/decimal.ts";

/** The most rows that the columns of a batch have. */
export const BATCH_ROWS_MAX = 32_768;
/**
 * Batches have at most so many rows, unless their columns are few. Each batch costs each operator
 * some microseconds, but its columns should stay in the processor's caches.
 */
export const BATCH_ROWS_USUAL = 8192;

/** The rows of a batch that has so many columns. */
export function batchRowsFor(columns: number): number {
  return columns <= 8 ? BATCH_ROWS_MAX : BATCH_ROWS_USUAL;
}

/** Numbers, or the `timeValue` of dates. NaN stands for `undefined`, and never for NaN. */
export interface NumberColumn {
  readonly kind: "number" | "date";
  readonly values: Float64Array;
  /** False if no value is missing. */
  readonly mayLack: boolean;
}

/** No value is missing. */
export interface BigintColumn {
  readonly kind: "bigint";
  readonly values: BigInt64Array;
}

export interface TextColumn {
  readonly kind: "text";
  /** Each text in it is valid UTF-8. */
  readonly bytes: Uint8Array;
  /** Two numbers for each text: where it begins in `bytes`, and its length; -1 for `undefined`. */
  readonly places: Int32Array;
  /**
   * Set if `bytes` and `places` are a dictionary: for each row, the index of its text. Otherwise
   * each row has its own place. A dictionary never changes, and is known by its `places`.
   */
  readonly codes?: Int32Array | undefined;
  at(row: number): string | undefined;
}

/** Gives the values of rows. With `json`, they are parsed from valid JSON in the slot's memory. */
export type JsonValues = ((row: number) => unknown) & {
  /** The address of a row's text, or 0 for none, is at the address `first + row * stride`. */
  readonly json?: { readonly first: number; readonly stride: number };
  readonly some?: SomeFields | undefined;
};

/**
 * Columns of records that differ in their fields, or may have further ones. A column is `undefined`
 * where a record lacks its field. A value that is not `present` may also be null.
 */
export interface SomeFields extends InnerColumns {
  /** Set if the records have no further fields. Their shapes are then known. */
  readonly areAll?: boolean | undefined;
  /** Which of these fields each record has; with `areAll`, in its order. */
  shapes(): RecordShapes | undefined;
}

/** The names of a record's fields. */
export type Shape = readonly string[];

export interface RecordShapes {
  /** They need not differ, and some may be those of no row. */
  readonly all: readonly Shape[];
  /** For each row, an index of `all`. */
  readonly codes: Int32Array;
}

/** Any other values. Each call gives objects that no other row has. */
export interface ValueColumn {
  readonly kind: "values";
  readonly at: JsonValues;
  /** Set if no value is an object. */
  readonly isPrimitive?: boolean | undefined;
  /** Set if each call makes its value anew, without getters or methods of the user's. */
  readonly isData?: boolean | undefined;
  /** Set if the values are records or lists whose fields are columns too. */
  readonly inner?: InnerColumns | undefined;
  /** Set if the values are lists whose items are the rows of another column. */
  readonly items?: Items | undefined;
  /**
   * Finds `items` on request, since that takes a pass over the input. `areRead` is false if only
   * the lengths of the lists are needed.
   */
  readonly findItems?: ((areRead: boolean) => Items | undefined) | undefined;
  /** For Maps: the lists of their entries, as `items` with `inner`; undefined if a key repeats. */
  readonly pairs?: (() => Column | undefined) | undefined;
  /** Set if the values are booleans: the index of each in `FLAGS`. */
  readonly flags?: Int32Array | undefined;
  /** Set if some values are null: the same values with `undefined` for these. */
  readonly nonNull?: Column | undefined;
  /** Set if the values are these numbers, except in the rows that have NaN here. */
  readonly numbers?: Float64Array | undefined;
  /** Set if the values are such decimals. */
  readonly decimals?: Decimals | undefined;
  /** Set if the values are such decimals, or the number 0. */
  readonly mixed?: MixedDecimals | undefined;
  /** Set if the values are these integers with so many more zeros, which no double holds. */
  readonly padded?: { readonly unscaled: NumberColumn; readonly zeros: number } | undefined;
  /** Set if the values are the ISO texts of these times; at midnight, only the date. */
  readonly days?: Float64Array | undefined;
  /** Set if the values are such bigints or dates. */
  readonly longs?: Longs | undefined;
  /** Set if the values are these integers, as numbers where that is safe. `NO_LONG` is missing. */
  readonly wholes?: BigInt64Array | undefined;
  /** Set if the values are Uint8Arrays with these bytes. */
  readonly binary?: ByteStrings | undefined;
  /** Set if the values are those of `Temporal` at these times, except where these are NaN. */
  readonly moments?: Moments | undefined;
  /** Set if the values stand for such decimals. */
  readonly wide?: WideDecimals | undefined;
  /** Set if each value is the exact sum of its row in these arrays, or missing if that has NaN. */
  readonly addends?: readonly Float64Array[] | undefined;
}

/** See `engine/query/operators/compiled/temporal/moments.ts`. */
export interface Moments {
  /** What all have in common, as JSON. */
  readonly form: string;
  readonly times: Float64Array;
  readonly nanos: Float64Array;
}

/** Any bytes, in the layout of texts. */
export type ByteStrings = Pick<TextColumn, "bytes" | "places" | "codes">;

export function columnOfBytes(binary: ByteStrings): ValueColumn {
  const { bytes, places, codes } = binary;
  const at = (row: number) => {
    const place = 2 * (codes === undefined ? row : codes[row]!);
    const length = places[place + 1]!;
    return length < 0 ? undefined : copyOfBytes(bytes, places[place]!, length);
  };
  return { kind: "values", at, isData: true, binary };
}

export interface WideDecimals {
  /** Big-endian integers of one width, with at most `precision` digits. */
  readonly digits: ByteStrings;
  readonly precision: number;
  readonly scale: number;
}

export interface Items {
  /** Two numbers for each list: the row of its first item, and its length; -1 if it is missing. */
  readonly places: Int32Array;
  /** False if no list is missing. */
  readonly mayLack: boolean;
  /** Set if a missing one may be null. */
  readonly mayBeNull?: boolean;
  /** It has at most the rows of a batch. */
  readonly column: Column;
}

export function itemsOf(column: Column): Items | undefined {
  return column.kind === "values" ? column.items : undefined;
}

export const FLAGS: readonly (boolean | undefined)[] = [false, true, undefined];

/** Booleans, each as its index in `FLAGS`. */
export function columnOfFlags(flags: Int32Array): Column {
  return { kind: "values", at: (row) => FLAGS[flags[row]!], isPrimitive: true, flags };
}

/** Numbers with other primitives among them, such as NaN itself, which `otherAt` gives. */
export function columnOfNumbersOr(
  numbers: Float64Array,
  otherAt: (row: number) => unknown,
): ValueColumn {
  const at = (row: number) => (Number.isNaN(numbers[row]) ? otherAt(row) : numbers[row]);
  return { kind: "values", at, isPrimitive: true, numbers };
}

/** For what takes null as it takes `undefined`. */
export function withoutNull(column: Column): Column {
  return (column.kind === "values" && column.nonNull) || column;
}

/** Instances of `Decimal` with one scale, of at most 22, and at most 15 digits. */
export interface Decimals {
  readonly unscaled: NumberColumn;
  readonly scale: number;
}

export function columnOfDecimals(unscaled: NumberColumn, scale: number): ValueColumn {
  const { values } = unscaled;
  const at = (row: number) =>
    Number.isNaN(values[row]) ? undefined : new Decimal(BigInt(values[row]!), scale);
  return { kind: "values", at, decimals: { unscaled, scale } };
}

/** Each has a scale of its own, at most that of the digits. With -1, it is the number 0. */
export interface MixedDecimals extends Decimals {
  readonly scales: Int32Array;
}

export function columnOfMixedDecimals(mixed: MixedDecimals): ValueColumn {
  const [{ values }, { scale, scales }] = [mixed.unscaled, mixed];
  const at = (row: number) => {
    if (Number.isNaN(values[row])) return undefined;
    const own = scales[row]!;
    return own < 0 ? 0 : new Decimal(BigInt(values[row]! / EXACT_POWERS[scale - own]!), own);
  };
  return { kind: "values", at, isData: true, mixed };
}

/** Bigints of which some may be missing, or dates as nanoseconds; see `base/longs.ts`. */
export interface Longs {
  readonly kind: "bigint" | "date";
  readonly values: BigInt64Array;
}

export function columnOfLongs(kind: Longs["kind"], values: BigInt64Array): ValueColumn {
  const words = wordsOf(values);
  const at =
    kind === "date"
      ? (row: number) => dateOfNanos(words, row)
      : (row: number) => (lacksLong(words, row) ? undefined : values[row]);
  return {
    kind: "values",
    at,
    isPrimitive: kind !== "date",
    isData: true,
    longs: { kind, values },
  };
}

/** With `mayLack`, `NO_LONG` is a missing value. */
export function columnOfBigints(values: BigInt64Array, mayLack: boolean): Column {
  return mayLack ? columnOfLongs("bigint", values) : { kind: "bigint", values };
}

/** Also those of a `BigintColumn`, in which `NO_LONG` is a value. */
export function longsOf(column: Column): Longs | undefined {
  if (column.kind === "bigint") return column;
  return column.kind === "values" ? column.longs : undefined;
}

/** The fields of records. Those of lists are named "0", "1" and so on. */
export interface Fields {
  /** It is the same array for as long as the names stay the same. */
  readonly names: readonly string[];
  readonly columns: readonly Column[];
  readonly isList?: boolean | undefined;
}

export interface InnerColumns extends Fields {
  /** Set if the value is `undefined` in some rows: those with a negative number. */
  readonly present?: Int32Array | undefined;
  /** Set if the columns are `undefined` in those rows. Otherwise they may hold anything there. */
  readonly areBlank?: boolean | undefined;
}

export type Column = NumberColumn | BigintColumn | TextColumn | ValueColumn;

export const NO_COLUMN: Column = { kind: "values", at: () => undefined, isPrimitive: true };

export interface Batch extends Fields {
  /** The rows of the columns that are records, in ascending order. */
  readonly rows: Int32Array;
  /**
   * Set if the records are not just these columns: they may have more fields, and lack those that
   * are `undefined`, or they are lists. It makes the record of a row.
   */
  readonly recordAt?: JsonValues | undefined;
}

/** What a `RecordReader` can do if it gives batches. */
export interface BatchReader {
  /**
   * Moves past the next records in memory, at most `rowsMax`, and returns them. Undefined if there
   * is none, or if the next one may be bad: then the caller calls `next` once, and may ask again.
   */
  nextBatch(rowsMax: number): Batch | undefined;
  /**
   * The consecutive rows that the latest batch stands for, if a scan filter may have ruled out some
   * of them. Otherwise its own rows are consecutive. It may shrink while the batch is taken.
   */
  readonly span?: Int32Array | undefined;
  /** Makes a row of the latest batch the current record, for a message. It does not move on. */
  showRow(row: number): void;
  /** After `showRow`: gives its `excerpt` at any later time, if that would take long to make now. */
  laterExcerpt?(): (charsMax: number) => string;
  /** Gives the reader's key the position of such a row. If absent, `showRow` does no more. */
  moveTo?(row: number): void;
}

/** Decodes the stored value that begins here, if it holds many records. `at` makes one of them. */
export type DecodeChunk = (
  bytes: NodeBuffer,
  start: number,
) => { readonly batch: Batch; at(row: number): unknown } | undefined;

const ALL_ROWS = new Int32Array(BATCH_ROWS_MAX);
const FEW_ROWS = 2048;
let filled = 0;

/** The rows [start, end). */
export function rowRange(start: number, end: number): Int32Array {
  if (filled < end) {
    filled = end <= FEW_ROWS ? FEW_ROWS : BATCH_ROWS_MAX;
    for (let row = 0; row < filled; row++) ALL_ROWS[row] = row;
  }
  return ALL_ROWS.subarray(start, end);
}

/** The same columns with other rows. A spread would give batches many hidden classes. */
export function withRows({ names, columns, isList, recordAt }: Batch, rows: Int32Array): Batch {
  return { names, columns, isList, rows, recordAt };
}

/** The value of a row, as a record has it. */
export function valueAt(column: Column, row: number): unknown {
  if (column.kind === "text" || column.kind === "values") return column.at(row);
  const value = column.values[row]!;
  if (Number.isNaN(value)) return undefined;
  return column.kind === "date" ? dateAt(value as number) : value;
}

/** The fields that are read of records. For one with a map, only these inner fields are. */
export type LookedAt = ReadonlyMap<string, LookedAt | string>;

/** In place of a field's name: each item of a list. Any other value is then needed whole. */
export const EACH_ITEM = "\0[*]";
