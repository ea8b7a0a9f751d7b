/**
 * The memory in which Parquet is read or written, and its kernels (`assembly/parquet.ts`).
 * It is not the slot's memory, because a page may be larger, and the main thread reads pages too.
 * It grows, and is shared only so that its views stay valid when it does.
 *
 * Without WebAssembly, and beyond 2 GiB, it gives plain buffers, on which no kernel works.
 */

import { bytesOf, copyBytes } from "../base/bytes/copy-bytes.ts";
import { code } from "./generated/parquet.ts";
import { isSwitchedOff, READ_BEYOND_BYTES } from "./slot-memory.ts";
import { type WebAssemblyMemory, webAssembly } from "./web-assembly.ts";

/** The functions take addresses, which are the `byteOffset`s of views. A truth is 0 or 1. */
export interface ParquetKernel {
  uncompress(at: number, end: number, start: number, limit: number): number;
  decodeRuns(
    at: number,
    end: number,
    bits: number,
    most: number,
    to: number,
    count: number,
  ): number;
  countLevels(levels: number, count: number, level: number): number;
  findRows(repetitions: number, count: number, rowsMax: number, starts: number): number;
  spreadCodes(indices: number, levels: number, rows: number, none: number, to: number): void;
  spreadWords(values: number, count: number, levels: number, rows: number, high: number): void;
  findBounds(start: number, size: number, bounds: number, count: number): number;
  placeTexts(bounds: number, count: number, gap: number, places: number): number;
  spellUuids(at: number, count: number, to: number, places: number): void;
  structNumbers(origin: number, start: number, end: number, to: number): number;
  gather(entries: number, codes: number, to: number, count: number): void;
  gatherRows(entries: number, codes: number, rows: number, count: number, to: number): void;
  selectCodes(passes: number, codes: number, rows: number, count: number, to: number): number;
  selectKeys(
    bitmap: number,
    size: number,
    values: number,
    rows: number,
    count: number,
    to: number,
  ): number;
  fromInt32(at: number, to: number, count: number, isSigned: boolean): number;
  fromInt64(at: number, to: number, count: number, isSigned: boolean): number;
  fromBigEndian(at: number, to: number, count: number, width: number): number;
  fromPadded(at: number, to: number, count: number, width: number, scale: number): number;
  fromFloat(at: number, to: number, count: number, width: number, areWhole: boolean): number;
  fromTicks(at: number, to: number, count: number, perMs: number, mayRound: boolean): number;
  fromInt96(at: number, to: number, count: number, mayRound: boolean): number;
  scale(at: number, count: number, most: number, factor: number, divisor: number): number;

  areFit(values: number, rows: number, count: number, most: number, factor: number): number;
  addNumbers(
    values: number,
    rows: number,
    count: number,
    levels: number,
    to: number,
    factor: number,
  ): number;
  measureTexts(places: number, codes: number, rows: number, count: number): number;
  spanOfTexts(places: number, rows: number, count: number, range: number): number;
  addTexts(
    bytes: number,
    places: number,
    codes: number,
    rows: number,
    count: number,
    levels: number,
    to: number,
  ): number;
  readonly codeNumbers: CodeValues;
  readonly codeTexts: CodeValues;
  wholeBounds(at: number, end: number, found: number): number;
  floatBounds(at: number, end: number, found: number): number;
  textBounds(at: number, end: number, found: number): number;
  pack(numbers: number, count: number, bits: number, to: number): number;
  compress(start: number, size: number, to: number, table: number): number;
}

type CodeValues = (
  at: number,
  count: number,
  codes: number,
  entries: number,
  most: number,
  table: number,
  bits: number,
) => number;

const PAGE_BYTES = 64 * 1024;
const PAGES_MAX = 2 ** 15 - 1;
/** It grows by at least this many pages. The system provides them only when they are written. */
const STEP_PAGES = 256;
/** Kernels read and write up to this many bytes after their data. */
const MARGIN_BYTES = 2 * READ_BEYOND_BYTES;
/** The address 0 stands for "none", and the tables of Snappy follow. */
const RESERVED_BYTES = 4096;

let module: object | undefined;
/** Whether the system has no address space for a memory. Asking again would take long. */
let isRefused = false;
/** A memory has a new buffer each time that it has grown. */
const kernels = new WeakMap<ArrayBufferLike, ParquetKernel>();

/** The kernel that can work on both views, if there is one. */
export function kernelOf(a: ArrayBufferView, b: ArrayBufferView): ParquetKernel | undefined {
  const kernel = kernels.get(a.buffer);
  return kernel === kernels.get(b.buffer) ? kernel : undefined;
}

export class PageMemory {
  readonly isSwitchedOff = isSwitchedOff();
  readonly #memory: WebAssemblyMemory | undefined;
  readonly #kernel: ParquetKernel | undefined;
  #end = RESERVED_BYTES;

  constructor() {
    if (this.isSwitchedOff || isRefused) return;
    try {
      const memory = new webAssembly.Memory({ initial: 1, maximum: PAGES_MAX, shared: true });
      module ??= new webAssembly.Module(Buffer.from(code.base64, "base64"));
      this.#kernel = new webAssembly.Instance(module, { env: { memory } }).exports as ParquetKernel;
      this.#memory = memory;
    } catch {
      isRefused = true;
    }
  }

  /** Aligned bytes that hold anything. */
  allocate(count: number): Buffer {
    const memory = this.#memory;
    const start = this.#end;
    const end = start + Math.ceil(count / 64) * 64 + MARGIN_BYTES;
    const pages = Math.ceil(end / PAGE_BYTES / STEP_PAGES) * STEP_PAGES;
    if (memory === undefined || pages > PAGES_MAX) return Buffer.allocUnsafeSlow(count);
    const lacking = pages - memory.buffer.byteLength / PAGE_BYTES;
    if (lacking > 0) memory.grow(lacking);
    kernels.set(memory.buffer, this.#kernel!);
    this.#end = end;
    return Buffer.from(memory.buffer, start, count);
  }

  /** Takes back all bytes. */
  clear(): void {
    this.#end = RESERVED_BYTES;
  }
}

/** Memory for one thing at a time. Each call gives a new view, which holds anything. */
export class Room {
  readonly #memory: PageMemory;
  #bytes: Buffer | undefined;

  constructor(memory: PageMemory) {
    this.#memory = memory;
  }

  bytes(count: number): Buffer {
    return this.#take(count).subarray(0, count);
  }

  int32s(count: number): Int32Array {
    const { buffer, byteOffset } = this.#take(4 * count);
    return new Int32Array(buffer, byteOffset, count);
  }

  float64s(count: number): Float64Array {
    const { buffer, byteOffset } = this.#take(8 * count);
    return new Float64Array(buffer, byteOffset, count);
  }

  copyOf(view: ArrayBufferView): Buffer {
    const copy = this.bytes(view.byteLength);
    copyBytes(bytesOf(view), 0, view.byteLength, copy, 0);
    return copy;
  }

  #take(count: number): Buffer {
    // The bytes that a room leaves are not used again, so it takes more than it needs.
    if (this.#bytes === undefined || count > this.#bytes.length) {
      this.#bytes = this.#memory.allocate(count < 2 ** 29 ? 2 * count : count);
    }
    return this.#bytes;
  }
}
