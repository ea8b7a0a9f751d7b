/**
 * The WebAssembly memory of one table of keys (`batch-key-table.ts`). It grows in place, and outlives
 * a task, which a slot's memory cannot offer. Each thread that uses it appends a room of its own,
 * to which it copies the keys that it looks up:
 *
 *     room   [a slice of `assembly/key-table.ts`][the bytes of its keys]
 */

import { ByteCopier, bytesOf, copyBytes } from "../base/bytes/copy-bytes.ts";
import { code } from "./generated/key-table.ts";
import { isSwitchedOff, READ_BEYOND_BYTES } from "./slot-memory.ts";
import { type WebAssemblyMemory, webAssembly } from "./web-assembly.ts";

/** The key of a row is bytes[starts[row], ends[row]). */
export interface KeyRanges {
  readonly bytes: Uint8Array;
  readonly starts: Int32Array;
  readonly ends: Int32Array;
}

type Kernel = Record<"measure" | "hashKeys" | "lookUp" | "rehash", (...all: number[]) => number>;

const PAGE_BYTES = 2 ** 16;
/** Addresses stay below 2^31. */
const PAGES_MAX = 2 ** 15 - 1;
export const ROOM_BYTES: number = 4 * PAGE_BYTES;
const SLICE_KEYS = 2048;
const [ENDS, RESULTS, LISTS_BYTES] = [SLICE_KEYS, 2 * SLICE_KEYS, 16 * SLICE_KEYS];
const KEY_BYTES_MAX = ROOM_BYTES - LISTS_BYTES - READ_BEYOND_BYTES;
/** Keys with more bytes between them are copied one by one. */
const GAP_BYTES_MAX = 256;

/** V8 does not count shared memory, so it would not hurry to free it. These are never written. */
const ballast = new WeakMap<WebAssemblyMemory, Buffer[]>();
let module: object | undefined;
/** Each further try would cost several garbage collections. */
let isRefused = false;

export class KeyMemory {
  readonly memory: WebAssemblyMemory;
  readonly kernel: Kernel;
  /** The address of this thread's room. */
  readonly slice: number;
  /** The length of the keys that are staged. */
  stagedBytes = 0;
  readonly #lists: Int32Array;
  readonly #copier: ByteCopier;

  private constructor(memory: WebAssemblyMemory, slice: number) {
    module ??= new webAssembly.Module(Buffer.from(code.base64, "base64"));
    this.memory = memory;
    this.kernel = new webAssembly.Instance(module, { env: { memory } }).exports as Kernel;
    this.slice = slice;
    this.#lists = new Int32Array(memory.buffer, slice, LISTS_BYTES / 4);
    this.#copier = new ByteCopier(Buffer.from(memory.buffer, slice + LISTS_BYTES, KEY_BYTES_MAX));
    if (slice === 0) ballast.set(memory, [Buffer.allocUnsafeSlow(ROOM_BYTES)]);
  }

  /** A new one, or that of another thread. Undefined without kernels or address space. */
  static open(shared?: WebAssemblyMemory): KeyMemory | undefined {
    if (isRefused || isSwitchedOff()) return undefined;
    const initial = ROOM_BYTES / PAGE_BYTES;
    try {
      if (shared) return new KeyMemory(shared, PAGE_BYTES * shared.grow(initial));
      const memory = new webAssembly.Memory({ initial, maximum: PAGES_MAX, shared: true });
      return new KeyMemory(memory, 0);
    } catch {
      isRefused = shared === undefined;
      return undefined;
    }
  }

  /** False if it cannot have so many bytes. Views of its former buffers stay valid. */
  growTo(bytes: number): boolean {
    const { memory } = this;
    const pages = Math.ceil((bytes - memory.buffer.byteLength) / PAGE_BYTES);
    if (pages <= 0) return true;
    try {
      memory.grow(pages);
      ballast.get(memory)!.push(Buffer.allocUnsafeSlow(pages * PAGE_BYTES));
      return true;
    } catch {
      return false;
    }
  }

  /**
   * Copies the keys of the first of these ascending rows in, and makes their hashes the results.
   * Returns those rows: none if the first key is too long.
   */
  stage({ bytes, starts, ends }: KeyRanges, all: Int32Array): Int32Array {
    const [lists, { kernel, slice }, rows] = [this.#lists, this, all.subarray(0, SLICE_KEYS)];
    gather(starts, rows, lists);
    gather(ends, rows, lists.subarray(ENDS));
    for (let count = rows.length; count > 0; count >>= 1) {
      kernel.measure(slice, count);
      const [start, end, sum] = [lists[RESULTS]!, lists[RESULTS + 1]!, lists[RESULTS + 2]!];
      const areClose = end - start <= sum + GAP_BYTES_MAX * count;
      if (Math.max(sum, areClose ? end - start : 0) > KEY_BYTES_MAX) continue;
      if (areClose) copyBytes(bytes, start, end, this.#copier.target, 0);
      else copyEach(bytes, lists, count, this.#copier);
      kernel.hashKeys(slice, count, slice + LISTS_BYTES - (areClose ? start : 0));
      this.stagedBytes = sum;
      return rows.subarray(0, count);
    }
    return rows.subarray(0, 0);
  }

  /** Sets `to[row]` for the rows that are staged. */
  takeResults(rows: Int32Array, to: Int32Array): void {
    const results = this.#lists.subarray(RESULTS, RESULTS + rows.length);
    if (hasGaps(rows)) scatter(results, rows, to);
    else copyBytes(bytesOf(results), 0, results.byteLength, bytesOf(to), 4 * rows[0]!);
  }
}

function hasGaps(rows: Int32Array): boolean {
  return rows[rows.length - 1]! - rows[0]! >= rows.length;
}

function gather(values: Int32Array, rows: Int32Array, to: Int32Array): void {
  if (hasGaps(rows)) for (let i = 0; i < rows.length; i++) to[i] = values[rows[i]!]!;
  else copyBytes(bytesOf(values), 4 * rows[0]!, 4 * (rows[0]! + rows.length), bytesOf(to), 0);
}

function scatter(values: Int32Array, rows: Int32Array, to: Int32Array): void {
  for (let i = 0; i < rows.length; i++) to[rows[i]!] = values[i]!;
}

/** The lists get the places of the copies. */
function copyEach(bytes: Uint8Array, lists: Int32Array, count: number, to: ByteCopier): void {
  for (let i = 0, end = 0; i < count; i++) {
    const start = lists[i]!;
    lists[i] = end;
    end = lists[ENDS + i] = to.copy(bytes, start, lists[ENDS + i]!, end);
  }
}
