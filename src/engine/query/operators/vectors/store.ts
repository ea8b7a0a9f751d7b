/** The storage of a `Vector` whose values have one type. */

import { BATCH_ROWS_MAX, type Column } from "../../../../api/batch.ts";
import type { ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { bytesOf, copyBytes } from "../../../../base/bytes/copy-bytes.ts";
import { KeyTable, zeros } from "../../../../base/bytes/key-table.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { BatchKeyTable } from "../../../../kernels/batch-key-table.ts";
import { Staging } from "../../../../kernels/staging.ts";
import {
  keepSpare,
  keepSpareDictionary,
  keepSpareTable,
  takeSpare,
  takeSpareDictionary,
  takeSpareTable,
} from "./spare-buffers.ts";

/** The type of a store, as a chunk's header has it. */
export type Layout =
  | "missing"
  | "number"
  | "number or NaN"
  | "date"
  | "bigint"
  | "bigint?"
  | "nanos"
  | "flag"
  | "text"
  | { readonly scale: number }
  | { readonly shapes: readonly (readonly string[])[] }
  | { readonly orNull: Layout }
  | { readonly items: Layout }
  | StructLayout;

export interface StructLayout {
  readonly names: readonly string[];
  readonly isList: boolean;
  readonly of: readonly Layout[];
  /** Set if the records have several shapes: for each, its indices in `names`. */
  readonly variants?: readonly (readonly number[])[] | undefined;
}

/** In each method, `length` is the number of values that the store has. */
export interface Store {
  readonly layout: Layout;
  /** False if the value has another type. */
  add(value: unknown, length: number): boolean;
  /** The same for the value of a row. False if the caller must make that. */
  addFrom?(column: Column, row: number, length: number): boolean;
  /** As `add`, for these rows. False if it has taken none. */
  append(column: Column, rows: Int32Array, length: number): boolean;
  /** Each call gives new objects. */
  at(index: number): unknown;
  /** The values [start, end), at most a batch. Valid until the next `slice` or `gather`. */
  slice(start: number, end: number): Column;
  /** A column with the value `indices[row]` in each of these rows, valid for as long. */
  gather(indices: Int32Array, rows: Int32Array, length: number): Column;
  /** Moves each value to `targets[index]`. No value may be added afterwards. */
  scatter(targets: Int32Array): void;
  /** A copy of its values in shared memory, in the form that `gather` reads, as plain data. */
  share(length: number): unknown;
  /** Replaces its values by what `share` gave. Afterwards only `gather` and `at` may be called. */
  adopt(shared: unknown, length: number): void;
  encode(start: number, end: number, to: ByteWriter): void;
  /** Replaces its values. They are valid for as long as the reader's bytes are. */
  decode(from: ByteReader, count: number): void;
}

/** What a store needs of a `Vector` within it. */
export interface FieldVector
  extends Omit<Store, "add" | "addFrom" | "append" | "gather" | "share"> {
  add(value: unknown): void;
  addFrom(column: Column, row: number): void;
  append(column: Column, rows: Int32Array): void;
  gather(indices: Int32Array, rows: Int32Array): Column;
  share(): unknown;
}

/** A table with more values does not stay in the processor's caches. */
export const CACHED_VALUES_MAX: number = 32 * 1024;

export class OverBudget extends Error {}

/** Counts the bytes of a vector and of those nested in it. */
export class Budget {
  bytes = 0;
  /** How many of these take no memory, because strings from a dictionary share their bytes. */
  repeatedBytes = 0;
  /** The most items that one of the stores of lists holds. */
  items = 0;
  bytesMax: number = Number.POSITIVE_INFINITY;
  /** Stores reserve room for this many values. */
  readonly capacity: number;

  /** The paths of the vectors whose strings have outgrown a dictionary. Later ones begin none. */
  readonly varied: Set<string>;

  constructor(capacity = 0, varied: Iterable<string> = []) {
    this.varied = new Set(varied);
    this.capacity = capacity;
  }

  /** At least so many bytes, which may hold anything. */
  takeBuffer(bytes: number = 8 * this.capacity): ArrayBuffer {
    return new ArrayBuffer(bytes);
  }

  /** They may hold anything. */
  takeInts(length: number): Int32Array {
    return new Int32Array(this.takeBuffer(4 * length), 0, length);
  }

  takeZeros(length: number): Int32Array {
    return zeros(length);
  }

  takeTable(): BatchKeyTable {
    return new BatchKeyTable();
  }

  takeDictionary(): KeyTable {
    return new KeyTable();
  }

  /** About how many values have items for half a batch, if this is the budget of so many. */
  rowsForItems(length: number): number {
    return Math.ceil((length * BATCH_ROWS_MAX) / 2 / this.items);
  }

  spend(bytes: number): void {
    this.bytes += bytes;
    if (this.bytes > this.bytesMax) throw new OverBudget();
  }
}

/** That of one vector in a series. Each gets the memory of the one before. */
export class ReusingBudget extends Budget {
  readonly #taken: ArrayBuffer[] = [];
  readonly #tables: BatchKeyTable[] = [];
  readonly #dictionaries: KeyTable[] = [];

  override takeBuffer(bytes: number = 8 * this.capacity): ArrayBuffer {
    this.#taken.push(takeSpare(bytes));
    return this.#taken.at(-1)!;
  }

  override takeZeros(length: number): Int32Array {
    return this.takeInts(length).fill(0);
  }

  override takeTable(): BatchKeyTable {
    this.#tables.push(takeSpareTable());
    return this.#tables.at(-1)!;
  }

  override takeDictionary(): KeyTable {
    this.#dictionaries.push(takeSpareDictionary());
    return this.#dictionaries.at(-1)!;
  }

  /** Its vectors and their columns are no longer valid. */
  release(): void {
    for (const buffer of this.#taken.splice(0)) keepSpare(buffer);
    for (const table of this.#tables.splice(0)) keepSpareTable(table);
    // In this order, each column of the next vector gets the table that has grown to its size.
    for (const table of this.#dictionaries.splice(0).reverse()) keepSpareDictionary(table);
  }
}

export function writeArray(to: ByteWriter, array: ArrayBufferView, bytes: number): void {
  to.reserve(bytes);
  to.bytes.set(new Uint8Array(array.buffer, array.byteOffset, bytes), to.position);
  to.position += bytes;
}

/** Copies, because the reader's bytes are not aligned. */
export function readArray(from: ByteReader, array: ArrayBufferView, bytes: number): void {
  from.position += copyBytes(from.bytes, from.position, from.position + bytes, bytesOf(array), 0);
}

/** The copies of so many values stay in the processor's caches. */
const SCATTERED_MAX = 8192;
let spare = new Int32Array(0);

/** `Store.scatter` for values of 8 bytes. It reads them in order, which spares cache misses. */
export function scatterWords({ buffer }: ArrayBufferView, targets: Int32Array): void {
  const words = new Int32Array(buffer, 0, 2 * targets.length);
  const staging = Staging.begin(targets.length, words.byteLength);
  if (staging === undefined) return scatterPairs(copyOf(words), targets, words);
  const [from, indices] = [staging.reserve(8 * SCATTERED_MAX), staging.reserve(4 * SCATTERED_MAX)];
  const to = staging.reserve(words.byteLength);
  for (let start = 0; start < targets.length; start += SCATTERED_MAX) {
    const some = targets.subarray(start, start + SCATTERED_MAX);
    staging.put(words.subarray(2 * start, 2 * (start + some.length)), from);
    staging.kernel.scatter(from, some.length, staging.put(some, indices), to);
  }
  staging.get(to, words);
  noteFastPath("staged scatter", targets.length);
}

export function scatterInts(values: Int32Array, targets: Int32Array): void {
  const old = copyOf(values.subarray(0, targets.length));
  for (let i = 0; i < targets.length; i++) values[targets[i]!] = old[i]!;
}

function copyOf(words: Int32Array): Int32Array {
  if (spare.length < words.length) spare = new Int32Array(words.length);
  spare.set(words);
  return spare;
}

function scatterPairs(from: Int32Array, targets: Int32Array, to: Int32Array): void {
  for (let i = 0; i < targets.length; i++) {
    const at = targets[i]! << 1;
    to[at] = from[i << 1]!;
    to[at + 1] = from[(i << 1) + 1]!;
  }
}
