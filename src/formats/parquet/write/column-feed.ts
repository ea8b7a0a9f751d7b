/**
 * Gets the columns of batches into the cells of one column of Parquet. It copies them to the memory
 * of the cells, where kernels append their rows.
 */

import { type Column, type TextColumn, valueAt } from "../../../api/batch.ts";
import { copyBytes } from "../../../base/bytes/copy-bytes.ts";
import { kernelOf, type PageMemory, Room } from "../../../kernels/page-memory.ts";
import { type DataType, isScalar } from "../../../types/data-type.ts";
import { EXACT_DIGITS } from "../../../types/decimal.ts";
import { DAY_MS } from "../../../types/times.ts";
import { typeName } from "../../../types/type-names.ts";
import { leafOf } from "../parquet-types.ts";
import { NumberCells, TextCells } from "./cells.ts";
import type { ColumnCells, Feeding } from "./record-groups.ts";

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
/** Larger texts come as records. */
const TEXT_BYTES_MAX = 16 * 1024 * 1024;

export class ColumnFeed {
  readonly #type: DataType;
  readonly #cells: ColumnCells;
  readonly #store: (value: unknown) => unknown;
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
  ) {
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
    if (!(cells instanceof NumberCells || cells instanceof TextCells)) return undefined;
    if (source === undefined) return { add: (rows) => cells.addNulls(rows.length) };
    if (cells instanceof NumberCells) {
      return this.#numbers(cells, source, all) ?? this.#oneByOne(cells, source, all);
    }
    const isText = source.kind === "text" && this.#type.kind === "string";
    if (isText) return this.#texts(cells, source, all);
    // Values of any length could take too much memory.
    const hasOneWidth = isScalar(this.#type) && leafOf(this.#type).type !== "BYTE_ARRAY";
    return hasOneWidth ? this.#oneByOne(cells, source, all) : undefined;
  }

  #numbers(cells: NumberCells, source: Column, all: Int32Array): Feeding | undefined {
    if (source.kind === "text" || source.kind === "values") return undefined;
    const pair = `${source.kind} ${typeName(this.#type).replace(",UTC", "")}`;
    const values = this.#values.copyOf(source.values.subarray(0, all.at(-1)! + 1));
    const kernel = kernelOf(values, all) && kernelOf(cells.values, cells.levels);
    if (kernel === undefined) return undefined;
    const from = values.byteOffset;
    if (pair === "bigint int64") return { add: (rows) => cells.addBigints(kernel, from, rows) };
    const [factor = 0, most] = WHOLES[pair] ?? [];
    const fits =
      most === undefined
        ? pair === "number float64"
        : kernel.areWhole(from, all.byteOffset, all.length, most);
    if (fits) return { add: (rows) => cells.addNumbers(kernel, from, rows, factor) };
    const scaling = scalingOf(source.kind, this.#type);
    const numbers = new Float64Array(values.buffer, from, values.length / 8);
    if (scaling === undefined || !scale(numbers, all, ...scaling)) return undefined;
    const rest = pair === "date timestamp(ns)" ? 1000 : 1;
    return { add: (rows) => cells.addNumbers(kernel, from, rows, rest) };
  }

  #oneByOne(cells: NumberCells | TextCells, source: Column, all: Int32Array): Feeding | undefined {
    const stored = new Array<unknown>(all.at(-1)! + 1);
    try {
      for (const row of all) stored[row] = this.#store(valueAt(source, row));
    } catch {
      // The record is refused again when it comes alone, and then its place is known.
      return undefined;
    }
    const bytesOf = (rows: Int32Array) =>
      rows.reduce((sum, row) => sum + ((stored[row] as Uint8Array | null)?.length ?? 0), 0);
    return {
      ...(cells instanceof TextCells && { bytesOf }),
      add(rows) {
        for (const row of rows) cells.add(stored[row]);
      },
    };
  }

  #texts(cells: TextCells, source: TextColumn, all: Int32Array): Feeding | undefined {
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

  #copyDictionary({ bytes, places }: TextColumn): Copy | undefined {
    if (bytes.length > TEXT_BYTES_MAX) return undefined;
    if (this.#dictionary?.source !== places) {
      const copy = { bytes: this.#bytes.copyOf(bytes), places: this.#values.copyOf(places) };
      this.#dictionary = { source: places, ...copy };
    }
    return this.#dictionary;
  }

  #copy(source: TextColumn, all: Int32Array): Copy | undefined {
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
    const moved = new Int32Array(places.buffer, places.byteOffset, places.length / 4);
    for (let i = 0, to = 0; i < all.length; i++) {
      const at = 2 * all[i]!;
      const from = moved[at]!;
      moved[at] = to;
      if (moved[at + 1]! > 0) to = copyBytes(source.bytes, from, from + moved[at + 1]!, bytes, to);
    }
    return { bytes, places, size };
  }
}

type Scaling = readonly [factor: number, divisor: number, end: number];

/** How the numbers of a batch become days, microseconds, or the digits of decimals. */
function scalingOf(kind: Column["kind"], type: DataType): Scaling | undefined {
  if (kind === "date" && type.kind === "day") return [1, DAY_MS, 2 ** 31];
  if (kind === "date" && type.kind === "timestamp" && type.unit !== "ms") return [1000, 1, 2 ** 52];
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
