/** The stores of 64-bit integers: bigints, and dates with nanoseconds. */

import {
  BATCH_ROWS_MAX,
  type Column,
  columnOfLongs,
  type Longs,
  longsOf,
} from "../../../../api/batch.ts";
import type { ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { sharedCopy } from "../../../../base/bytes/cross-thread.ts";
import { dateOfNanos, NO_LONG, setTime, wordsOf } from "../../../../base/longs.ts";
import { putNanos } from "../batches/column-values.ts";
import { gatherPlaces } from "../batches/gather.ts";
import { type Budget, readArray, type Store, scatterWords, writeArray } from "./store.ts";

/** Only a "bigint" store has no missing values. */
export type LongLayout = "bigint" | "bigint?" | "nanos";

export class LongStore implements Store {
  readonly layout: LongLayout;
  readonly #kind: Longs["kind"];
  #values: BigInt64Array;
  #words: Int32Array;
  #gathered: BigInt64Array | undefined;

  constructor(layout: LongLayout, budget: Budget) {
    this.layout = layout;
    this.#kind = layout === "nanos" ? "date" : "bigint";
    this.#values = new BigInt64Array(budget.takeBuffer());
    this.#words = wordsOf(this.#values);
  }

  #reserve(length: number): void {
    const old = this.#values;
    if (length <= old.length) return;
    this.adopt(new BigInt64Array(Math.max(length, 2 * old.length)));
    this.#values.set(old);
  }

  add(value: unknown, length: number): boolean {
    this.#reserve(length + 1);
    if (value === undefined) {
      this.#values[length] = NO_LONG;
      return this.layout !== "bigint";
    }
    if (this.#kind === "date") return putNanos(this.#words, length, value);
    if (typeof value !== "bigint") return false;
    this.#values[length] = value;
    return this.#values[length] === value && (this.layout === "bigint" || value !== NO_LONG);
  }

  /** As `add` of a row's value, which it does not make. */
  addFrom(column: Column, row: number, length: number): boolean {
    if (column.kind !== "values" || column.longs?.kind !== "date" || this.#kind !== "date")
      return false;
    this.#reserve(length + 1);
    this.#values[length] = column.longs.values[row]!;
    return true;
  }

  append(column: Column, rows: Int32Array, length: number): boolean {
    this.#reserve(length + rows.length);
    const to = this.#words.subarray(2 * length);
    if (column.kind === "date") return this.#kind === "date" && setTimes(column.values, rows, to);
    const longs = longsOf(column);
    if (longs?.kind !== this.#kind) return false;
    // The least bigint is a value in a column of one kind, and missing in one of the other.
    const mayMeanOther = (column.kind === "bigint") !== (this.layout === "bigint");
    return !(copyRows(wordsOf(longs.values), rows, to) && mayMeanOther);
  }

  at(index: number): unknown {
    if (this.#kind === "date") return dateOfNanos(this.#words, index);
    const value = this.#values[index];
    return value === NO_LONG && this.layout !== "bigint" ? undefined : value;
  }

  slice(start: number, end: number): Column {
    return this.#columnOf(this.#values.subarray(start, end));
  }

  gather(indices: Int32Array, rows: Int32Array): Column {
    this.#gathered ??= new BigInt64Array(BATCH_ROWS_MAX);
    gatherPlaces(this.#words, indices, rows, wordsOf(this.#gathered));
    return this.#columnOf(this.#gathered);
  }

  #columnOf(values: BigInt64Array): Column {
    return this.layout === "bigint"
      ? { kind: "bigint", values }
      : columnOfLongs(this.#kind, values);
  }

  scatter(targets: Int32Array): void {
    scatterWords(this.#values, targets);
  }

  share(length: number): BigInt64Array {
    return sharedCopy(this.#values.subarray(0, length));
  }

  adopt(values: BigInt64Array): void {
    this.#values = values;
    this.#words = wordsOf(values);
  }

  encode(start: number, end: number, to: ByteWriter): void {
    writeArray(to, this.#values.subarray(start), 8 * (end - start));
  }

  decode(from: ByteReader, count: number): void {
    this.#reserve(count);
    readArray(from, this.#values, 8 * count);
  }
}

/** Returns whether one of them is `NO_LONG`. */
function copyRows(from: Int32Array, rows: Int32Array, to: Int32Array): boolean {
  let hasLeast = false;
  for (let i = 0; i < rows.length; i++) {
    const low = from[2 * rows[i]!]!;
    const high = from[2 * rows[i]! + 1]!;
    to[2 * i] = low;
    to[2 * i + 1] = high;
    if ((low | (high ^ (1 << 31))) === 0) hasLeast = true;
  }
  return hasLeast;
}

function setTimes(times: Float64Array, rows: Int32Array, to: Int32Array): boolean {
  for (let i = 0; i < rows.length; i++) if (!setTime(to, i, times[rows[i]!]!)) return false;
  return true;
}
