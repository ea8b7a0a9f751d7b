/**
 * Runs kernels (`assembly/vectors.ts`) on arrays outside of the slot's memory, by copying them in
 * and out. That takes less time than the checks of each access in JavaScript, and V8 need not
 * compile the loop in each thread.
 *
 * What always holds: an address is valid until the next `begin`, which any operator may call.
 */

import { assert } from "../base/assert.ts";
import { bytesOf, copyBytes } from "../base/bytes/copy-bytes.ts";
import { code } from "./generated/vectors.ts";
import { STAGED_ARRAYS_SCRATCH as ARRAYS, STAGED_TABLES_SCRATCH as TABLES } from "./scratch.ts";
import { currentSlotMemory, PerMemory, READ_BEYOND_BYTES } from "./slot-memory.ts";

type VectorKernel = Record<
  | ("narrow" | "unscale" | "gather" | "scatter" | "toBuckets" | "toTargets")
  | ("findInRange" | "findInTable" | "findRanks" | "keepMatched")
  | ("listPlaces" | "measureTexts" | "packTexts" | "placeTexts")
  | ("markKeys" | "rangeOf" | "setBits"),
  (...numbers: number[]) => number
>;

/** For fewer values, the calls take longer than a loop. */
const VALUES_MIN = 256;
/** If fewer of a batch's rows are left than one in so many, the copies take longer than a loop. */
const SPAN_PER_ROW_MAX = 4;
/** A table is copied once a row has asked for so many of its bytes. */
const TABLE_BYTES_PER_ROW = 32;
/** This leaves room for the columns of a batch. */
const STAGED_BYTES_MAX = ARRAYS.bytes - 1024 * 1024;

export class Staging {
  readonly kernel: VectorKernel;
  readonly #bytes: Buffer;
  #end = ARRAYS.offset;
  #tablesEnd = TABLES.offset;
  #tables = new WeakMap<object, { askedRows: number; address: number | undefined }>();

  private constructor(kernel: VectorKernel, bytes: Buffer) {
    this.kernel = kernel;
    this.#bytes = bytes;
  }

  static readonly #instances = new PerMemory((memory) => {
    const kernel = memory.kernel<VectorKernel>(code);
    return kernel && new Staging(kernel, memory.scratch);
  });

  /** For so many values and bytes. Undefined without kernels, and if it does not pay or fit. */
  static begin(count: number, bytes: number): Staging | undefined {
    if (count < VALUES_MIN || bytes > STAGED_BYTES_MAX) return undefined;
    const staging = Staging.#instances.of(currentSlotMemory());
    if (staging !== undefined) staging.#end = ARRAYS.offset;
    return staging;
  }

  /** As `begin`, for the values of a batch from the first of these ascending rows to the last. */
  static ofRows(rows: Int32Array): Staging | undefined {
    const { length } = rows;
    const isDense = length > 0 && rows[length - 1]! - rows[0]! < SPAN_PER_ROW_MAX * length;
    return isDense ? Staging.begin(length, 0) : undefined;
  }

  hasRoom(bytes: number): boolean {
    return this.#end + bytes <= ARRAYS.offset + STAGED_BYTES_MAX;
  }

  /** The address of so many bytes, which hold anything. */
  reserve(bytes: number): number {
    const address = this.#end;
    this.#end += roomFor(bytes);
    assert(this.#end <= ARRAYS.offset + ARRAYS.bytes, "staged arrays fit their area");
    return address;
  }

  /** Copies an array in, and returns its address. */
  put(array: ArrayBufferView, address: number = this.reserve(array.byteLength)): number {
    copyBytes(bytesOf(array), 0, array.byteLength, this.#bytes, address);
    return address;
  }

  /** Room for the results of these rows. The values between them stay those of `span`. */
  reserveSpan(span: ArrayBufferView, rows: Int32Array): number {
    const hasGaps = rows[rows.length - 1]! - rows[0]! >= rows.length;
    return hasGaps ? this.put(span) : this.reserve(span.byteLength);
  }

  /** Fills an array with the bytes at this address. */
  get(address: number, array: ArrayBufferView): void {
    copyBytes(this.#bytes, address, address + array.byteLength, bytesOf(array), 0);
  }

  /** As `put`, for a table in which so many rows look values up. Undefined unless that pays. */
  putIfSmall(table: ArrayBufferView, rows: number): number | undefined {
    return table.byteLength <= TABLE_BYTES_PER_ROW * rows ? this.put(table) : undefined;
  }

  /** As `put`, for an array that never changes. Undefined until enough rows have asked for it. */
  putTable(table: ArrayBufferView, rows: number): number | undefined {
    const known = this.#tables.get(table) ?? { askedRows: 0, address: undefined };
    if (known.address !== undefined) return known.address;
    const bytes = roomFor(table.byteLength);
    known.askedRows += rows;
    if (bytes <= Math.min(TABLES.bytes, TABLE_BYTES_PER_ROW * known.askedRows)) {
      if (this.#tablesEnd + bytes > TABLES.offset + TABLES.bytes) {
        this.#tablesEnd = TABLES.offset;
        this.#tables = new WeakMap();
      }
      known.address = this.put(table, this.#tablesEnd);
      this.#tablesEnd += bytes;
    }
    this.#tables.set(table, known);
    return known.address;
  }
}

/** The values from the first of these rows to the last. */
export function spanOf<T extends Float64Array | Int32Array>(values: T, rows: Int32Array): T {
  return values.subarray(rows[0], rows[rows.length - 1]! + 1) as T;
}

function roomFor(bytes: number): number {
  return 16 * Math.ceil(bytes / 16) + READ_BEYOND_BYTES;
}
