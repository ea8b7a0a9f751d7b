/**
 * Gets the columns of batches into the cells of one column of Parquet. It copies them to the memory
 * of the cells, where kernels append their rows.
 */

import { BATCH_ROWS_MAX, type Column, type TextColumn, valueAt } from "../../../api/batch.ts";
import { copyBytes } from "../../../base/bytes/copy-bytes.ts";
import { kernelOf, type PageMemory, Room } from "../../../kernels/page-memory.ts";
import type { ColumnType } from "../../records/column-types.ts";
import { NumberCells, TextCells } from "./cells.ts";
import type { ColumnCells, Feeding } from "./record-groups.ts";

/** For numbers that become whole cells: the factor, and how far from zero they may be. */
const WHOLES: Readonly<Record<string, readonly [factor: number, most: number]>> = {
  "number int": [1, Number.MAX_SAFE_INTEGER],
  "number int32": [1, 2 ** 31 - 1],
  "date date": [1000, Number.MAX_SAFE_INTEGER],
};
/** Texts are copied at once with what lies between them, unless that is more for each row. */
const GAP_BYTES_MAX = 256;
/** Larger texts come as records. */
const TEXT_BYTES_MAX = 16 * 1024 * 1024;

export class ColumnFeed {
  readonly #kind: ColumnType["kind"];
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
    { kind }: ColumnType,
    cells: ColumnCells,
    store: (value: unknown) => unknown,
  ) {
    this.#kind = kind;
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
    const isText = source.kind === "text" && this.#kind === "string";
    return isText ? this.#texts(cells, source, all) : undefined;
  }

  #numbers(cells: NumberCells, source: Column, all: Int32Array): Feeding | undefined {
    if (source.kind === "text" || source.kind === "values") return undefined;
    const pair = `${source.kind} ${this.#kind}`;
    const values = this.#values.copyOf(source.values.subarray(0, all.at(-1)! + 1));
    const kernel = kernelOf(values, all) && kernelOf(cells.values, cells.levels);
    if (kernel === undefined) return undefined;
    const from = values.byteOffset;
    if (pair === "bigint int") return { add: (rows) => cells.addBigints(kernel, from, rows) };
    const [factor = 0, most] = WHOLES[pair] ?? [];
    const fits =
      most === undefined
        ? pair === "number float"
        : kernel.areWhole(from, all.byteOffset, all.length, most);
    return fits ? { add: (rows) => cells.addNumbers(kernel, from, rows, factor) } : undefined;
  }

  #oneByOne(cells: NumberCells, source: Column, all: Int32Array): Feeding | undefined {
    const stored = new Array<unknown>(BATCH_ROWS_MAX);
    try {
      for (const row of all) stored[row] = this.#store(valueAt(source, row));
    } catch {
      // The record is refused again when it comes alone, and then its place is known.
      return undefined;
    }
    return {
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

/** Texts in the rooms. `bytes` begins at the place `start`. */
interface Copy {
  readonly bytes: Buffer;
  readonly places: Buffer;
  readonly start?: number;
  /** The bytes of the rows' texts, if they were counted. */
  readonly size?: number;
}
