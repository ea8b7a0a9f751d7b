/**
 * Gets the columns of batches into the cells of one column of Parquet. It copies them to the memory
 * of the cells, where kernels append their rows.
 */

import {
  type ByteStrings,
  type Column,
  columnOfLongs,
  FLAGS,
  longsOf,
  type NumberColumn,
  valueAt,
  withoutNull,
} from "../../../api/batch.ts";
import { ByteCopier } from "../../../base/bytes/copy-bytes.ts";
import { noteFastPath } from "../../../base/fast-paths.ts";
import { wordsOf } from "../../../base/longs.ts";
import { kernelOf, type PageMemory, Room } from "../../../kernels/page-memory.ts";
import type { DataType } from "../../../types/data-type.ts";
import { EXACT_DIGITS } from "../../../types/decimal.ts";
import { DAY_MS } from "../../../types/times.ts";
import { typeName } from "../../../types/type-names.ts";
import { oddFlags, splitNumbers } from "../../rows/odd-rows.ts";
import { leafOf } from "../parquet-types.ts";
import type { Feeding } from "./cell-groups.ts";
import { type ColumnCells, NumberCells, TextCells } from "./cells.ts";
import { storedBytesOf } from "./stored-bytes.ts";
import { uuidFeeding } from "./uuid-feeding.ts";

/** For numbers that become whole cells: the factor, and how far from zero they may be. */
const WHOLES: Readonly<Record<string, readonly [factor: number, most: number]>> = {
  "number int64": [1, Number.MAX_SAFE_INTEGER],
  "number int32": [1, 2 ** 31 - 1],
  "number int16": [1, 2 ** 15 - 1],
  "number int8": [1, 2 ** 7 - 1],
  "date timestamp(ms)": [1, Number.MAX_SAFE_INTEGER],
  "date timestamp(us)": [1000, Number.MAX_SAFE_INTEGER],
  "date timestamp(ns)": [1_000_000, 9e12],
};
/** Texts are copied at once with what lies between them, unless that is more for each row. */
const GAP_BYTES_MAX = 256;
/** Larger texts and nested values come as records. */
const TEXT_BYTES_MAX = 16 * 1024 * 1024;

/** What the feeds of one part share. */
export interface Sizes {
  /** Those of the latest nested value. `store` adds to them. */
  bytes: number;
  /** Those of all values of the batch that were converted one by one. */
  heldBytes: number;
}

export class ColumnFeed {
  readonly #type: DataType;
  readonly #cells: ColumnCells;
  readonly #store: (value: unknown) => unknown;
  readonly #size: Sizes;
  /** For the numbers, or the places of texts. */
  readonly #values: Room;
  readonly #codes: Room;
  readonly #bytes: Room;
  /** The dictionary that the rooms hold. */
  #dictionary: { readonly source: Int32Array; bytes: Buffer; places: Buffer } | undefined;

  /** `store` converts a value of a record, or throws. */
  constructor(
    memory: PageMemory,
    type: DataType,
    cells: ColumnCells,
    store: (value: unknown) => unknown,
    size: Sizes,
  ) {
    this.#size = size;
    this.#type = type;
    this.#cells = cells;
    this.#store = store;
    this.#values = new Room(memory);
    this.#codes = new Room(memory);
    this.#bytes = new Room(memory);
  }

  /**
   * Undefined if the rows must come as records, as if one is refused. `source` is undefined if the
   * records lack the field. `all` is in the memory of the cells.
   */
  prepare(source: Column | undefined, all: Int32Array): Feeding | undefined {
    const cells = this.#cells;
    if (source === undefined)
      return cells.addNulls && { add: (rows) => cells.addNulls!(rows.length) };
    const plain = withoutNull(source);
    if (cells instanceof NumberCells)
      return (
        this.#longs(cells, plain) ??
        this.#numbers(cells, plain, all) ??
        this.#oddNumbers(cells, plain, all) ??
        this.#oneByOne(source, all)
      );
    if (!(cells instanceof TextCells)) return this.#oneByOne(source, all);
    if (plain.kind === "text" && this.#type.kind === "string")
      return this.#texts(cells, plain, all);
    if (plain.kind === "text" && this.#type.kind === "uuid") return uuidFeeding(cells, plain, all);
    const binary = this.#wideDecimals(cells, plain, all) ?? this.#storedBytes(cells, plain, all);
    return binary ?? this.#oneByOne(source, all);
  }

  #storedBytes(cells: TextCells, source: Column, all: Int32Array): Feeding | undefined {
    const stored = storedBytesOf(source, all, this.#type);
    const feeding = stored && this.#texts(cells, stored, all);
    if (feeding) noteFastPath("copied bytes", all.length);
    return feeding;
  }

  /** For a type of more than 18 digits, such as that of a sum. */
  #wideDecimals(cells: TextCells, given: Column, all: Int32Array): Feeding | undefined {
    const type = this.#type;
    if (type.kind !== "decimal") return undefined;
    const source = numbersOf(given, all, type);
    if (source?.kind !== "number") return undefined;
    const numbers = source.values.slice(0, all.at(-1)! + 1);
    if (source === given && !scale(numbers, all, ...scalingOf("number", type)!)) return undefined;
    const width = leafOf(type).type_length!;
    noteFastPath("wide decimals", all.length);
    return {
      bytesOf: (rows) => width * presentAmong(numbers, rows),
      add: (rows) => cells.addIntegers(numbers, rows, width),
    };
  }

  #longs(cells: NumberCells, given: Column): Feeding | undefined {
    const wholes = given.kind === "values" && given.wholes;
    const source = wholes ? columnOfLongs("bigint", wholes) : given;
    const [longs, mayLack] = [longsOf(source), source.kind !== "bigint"];
    const pair = longs && `${longs.kind} ${typeName(this.#type).replace(",UTC", "")}`;
    if (pair !== "bigint int64" && pair !== "date timestamp(ns)") return undefined;
    const words = wordsOf(longs!.values);
    return { add: (rows) => cells.addLongs(words, rows, mayLack) };
  }

  #numbers(cells: NumberCells, given: Column, all: Int32Array): Feeding | undefined {
    const source = numbersOf(given, all, this.#type);
    if (source === undefined) return undefined;
    const type = source === given ? typeName(this.#type).replace(",UTC", "") : "int64";
    const pair = `${source.kind} ${type}`;
    const values = this.#values.copyOf(source.values.subarray(0, all.at(-1)! + 1));
    const kernel = kernelOf(values, all) && kernelOf(cells.values, cells.levels);
    if (kernel === undefined) return undefined;
    const from = values.byteOffset;
    const numbers = new Float64Array(values.buffer, from, values.length / 8);
    if (pair === "number float32") numbers.set(new Float32Array(numbers));
    const [factor = 0, most] = WHOLES[pair] ?? [];
    const fits =
      most === undefined
        ? /^number float(32|64)$/.test(pair)
        : kernel.areFit(from, all.byteOffset, all.length, most, factor);
    if (fits && source.kind === "date") noteFastPath("copied times", all.length);
    if (fits) return { add: (rows) => cells.addNumbers(kernel, from, rows, factor) };
    const scaling = scalingOf(source.kind, this.#type);
    if (scaling === undefined || !scale(numbers, all, ...scaling)) return undefined;
    return { add: (rows) => cells.addNumbers(kernel, from, rows, 1) };
  }

  /** The kernel adds the rows between the odd ones. */
  #oddNumbers(cells: NumberCells, source: Column, all: Int32Array): Feeding | undefined {
    const split = splitNumbers(source, all);
    if (split === undefined || 4 * split.odd.length > all.length) return undefined;
    const usual = this.#numbers(cells, split.numbers, all);
    if (usual === undefined || split.odd.length === 0) return usual;
    const [others, flags] = [this.#oneByOne(source, split.odd), oddFlags(all, split.odd)];
    const add = (rows: Int32Array): void => {
      let start = 0;
      for (let i = 0; i < rows.length; i++) {
        if (flags[rows[i]!] === 0) continue;
        if (start < i) usual.add(rows.subarray(start, i), 0);
        start = i + 1;
        others!.add(rows.subarray(i, start), 0);
      }
      if (start < rows.length) usual.add(rows.subarray(start), 0);
    };
    return others && { add };
  }

  #oneByOne(source: Column, all: Int32Array): Feeding | undefined {
    const [cells, size, length] = [this.#cells, this.#size, all.at(-1)! + 1];
    const [stored, sizes] = [new Array<unknown>(length), new Int32Array(length)];
    try {
      for (let i = 0; i < all.length; i++) {
        size.bytes = 0;
        const value = this.#store(valueAt(source, all[i]!));
        if (cells instanceof TextCells && value !== null)
          size.bytes = Buffer.byteLength(value as string);
        size.heldBytes += size.bytes;
        if (size.heldBytes > TEXT_BYTES_MAX) return undefined;
        stored[all[i]!] = value;
        sizes[all[i]!] = size.bytes;
      }
    } catch {
      // The record is refused again when it comes alone, and then its place is known.
      return undefined;
    }
    return {
      bytesOf: (rows) => sumOf(sizes, rows),
      add(rows) {
        for (let i = 0; i < rows.length; i++) cells.add(stored[rows[i]!]);
      },
    };
  }

  #texts(cells: TextCells, source: ByteStrings, all: Int32Array): Feeding | undefined {
    const kernel = kernelOf(all, cells.levels);
    const copy = kernel && (source.codes ? this.#copyDictionary(source) : this.#copy(source, all));
    if (kernel === undefined || copy === undefined) return undefined;
    const codes = source.codes && this.#codes.copyOf(source.codes.subarray(0, all.at(-1)! + 1));
    if (!kernelOf(copy.bytes, all) || !kernelOf(copy.places, codes ?? all)) return undefined;
    const index = [copy.places.byteOffset, codes?.byteOffset ?? 0] as const;
    const bytes = copy.bytes.byteOffset - (copy.start ?? 0);
    const measure = (rows: Int32Array) =>
      kernel.measureTexts(...index, rows.byteOffset, rows.length);
    const allBytes = copy.size ?? measure(all);
    if (allBytes > TEXT_BYTES_MAX) return undefined;
    cells.reserve(all.length, allBytes);
    if (!kernelOf(cells.values, all)) return undefined;
    return {
      bytesOf: (rows) => (rows === all ? allBytes : measure(rows)),
      add: (rows, size) => cells.addTexts(kernel, [bytes, ...index], rows, size),
    };
  }

  #copyDictionary({ bytes, places }: ByteStrings): Copy | undefined {
    if (bytes.length > TEXT_BYTES_MAX) return undefined;
    if (this.#dictionary?.source !== places) {
      const copy = { bytes: this.#bytes.copyOf(bytes), places: this.#values.copyOf(places) };
      this.#dictionary = { source: places, ...copy };
    }
    return this.#dictionary;
  }

  #copy(source: ByteStrings, all: Int32Array): Copy | undefined {
    this.#dictionary = undefined;
    const places = this.#values.copyOf(source.places.subarray(0, 2 * all.at(-1)! + 2));
    const range = this.#codes.int32s(2);
    const kernel = kernelOf(places, all) && kernelOf(all, range);
    const size = kernel?.spanOfTexts(
      places.byteOffset,
      all.byteOffset,
      all.length,
      range.byteOffset,
    );
    if (size === undefined || size > TEXT_BYTES_MAX) return undefined;
    const [start = 0, end = 0] = range;
    if (end - start <= size + GAP_BYTES_MAX * all.length) {
      return { bytes: this.#bytes.copyOf(source.bytes.subarray(start, end)), places, start, size };
    }
    const bytes = this.#bytes.bytes(size);
    const copier = new ByteCopier(bytes);
    const moved = new Int32Array(places.buffer, places.byteOffset, places.length / 4);
    for (let i = 0, to = 0; i < all.length; i++) {
      const at = 2 * all[i]!;
      const from = moved[at]!;
      moved[at] = to;
      if (moved[at + 1]! > 0) to = copier.copy(source.bytes, from, from + moved[at + 1]!, to);
    }
    return { bytes, places, size };
  }
}

function sumOf(sizes: Int32Array, rows: Int32Array): number {
  let sum = 0;
  for (let i = 0; i < rows.length; i++) sum += sizes[rows[i]!]!;
  return sum;
}

function presentAmong(numbers: Float64Array, rows: Int32Array): number {
  let count = 0;
  for (let i = 0; i < rows.length; i++) if (!Number.isNaN(numbers[rows[i]!])) count++;
  return count;
}

const FLAG_NUMBERS = Float64Array.from(FLAGS, Number);

/** A column's own numbers, or the integers that stand for its booleans or decimals in this type. */
function numbersOf(source: Column, rows: Int32Array, type: DataType): NumberColumn | undefined {
  if (source.kind !== "values")
    return source.kind === "number" || source.kind === "date" ? source : undefined;
  const { flags, mixed, decimals = mixed } = source;
  if (decimals && type.kind === "decimal" && decimals.scale === type.scale) {
    const { values } = decimals.unscaled;
    const end = 10 ** type.precision;
    return rows.some((row) => Math.abs(values[row]!) >= end) ? undefined : decimals.unscaled;
  }
  if (flags === undefined || type.kind !== "boolean") return undefined;
  const values = new Float64Array(rows.at(-1)! + 1);
  for (let i = 0; i < rows.length; i++) values[rows[i]!] = FLAG_NUMBERS[flags[rows[i]!]!]!;
  return { kind: "number", values, mayLack: true };
}

type Scaling = readonly [factor: number, divisor: number, end: number];

/** How the numbers of a batch become days, or the digits of decimals. */
function scalingOf(kind: Column["kind"], type: DataType): Scaling | undefined {
  if (kind === "date" && type.kind === "day") return [1, DAY_MS, 2 ** 31];
  if (kind !== "number" || type.kind !== "decimal") return undefined;
  return [Number(`1e${type.scale}`), 1, Number(`1e${Math.min(type.precision, EXACT_DIGITS)}`)];
}

/** Scales these rows in place. False if a result is not exact, or not below `end`. */
function scale(
  numbers: Float64Array,
  rows: Int32Array,
  ...[factor, divisor, end]: Scaling
): boolean {
  for (let i = 0; i < rows.length; i++) {
    const value = numbers[rows[i]!]!;
    const whole = Math.floor((value * factor) / divisor + 0.5);
    const fits = (whole * divisor) / factor === value && Math.abs(whole) < end;
    if (!fits && !Number.isNaN(value)) return false;
    numbers[rows[i]!] = whole;
  }
  return true;
}

/** Texts in the rooms. `bytes` begins at the place `start`. */
interface Copy {
  readonly bytes: Buffer;
  readonly places: Buffer;
  readonly start?: number;
  /** The bytes of the rows' texts, if they were counted. */
  readonly size?: number;
}
