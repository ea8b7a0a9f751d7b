/** The store of numbers among which some are NaN. Its numbers have `undefined` for these. */

import {
  type Column,
  columnOfFlags,
  type NumberColumn,
  type ValueColumn,
} from "../../../../api/batch.ts";
import type { ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { oddFlags, splitNumbers, withNaNsAt } from "../../../../formats/rows/odd-rows.ts";
import { FlagStore } from "./flag-store.ts";
import { NumberStore } from "./number-stores.ts";
import type { Budget, Store } from "./store.ts";

type Shared = [ReturnType<NumberStore["share"]>, Int32Array];

export class NaNStore implements Store {
  readonly layout = "number or NaN";
  readonly #numbers: NumberStore;
  readonly #nans = new FlagStore();

  constructor(budget: Budget) {
    this.#numbers = new NumberStore("number", budget);
  }

  add(value: unknown, length: number): boolean {
    const isOdd = Number.isNaN(value);
    return this.#numbers.add(isOdd ? undefined : value, length) && this.#nans.add(isOdd, length);
  }

  append(column: Column, rows: Int32Array, length: number): boolean {
    const { numbers = column, odd } = splitNumbers(column, rows) ?? {};
    if (odd?.some((row) => !Number.isNaN((column as ValueColumn).at(row)))) return false;
    return (
      this.#numbers.append(numbers, rows, length) &&
      this.#nans.append(columnOfFlags(oddFlags(rows, odd ?? [])), rows, length)
    );
  }

  at(index: number): unknown {
    return this.#nans.at(index) ? Number.NaN : this.#numbers.at(index);
  }

  slice(start: number, end: number): Column {
    return joined(this.#numbers.slice(start, end), this.#nans.slice(start, end));
  }

  gather(indices: Int32Array, rows: Int32Array, length: number): Column {
    return joined(this.#numbers.gather(indices, rows, length), this.#nans.gather(indices, rows));
  }

  scatter(targets: Int32Array): void {
    this.#numbers.scatter(targets);
    this.#nans.scatter(targets);
  }

  share(length: number): Shared {
    return [this.#numbers.share(length), this.#nans.share(length)];
  }

  adopt([numbers, nans]: Shared): void {
    this.#numbers.adopt(numbers);
    this.#nans.adopt(nans);
  }

  encode(start: number, end: number, to: ByteWriter): void {
    this.#nans.encode(start, end, to);
    this.#numbers.encode(start, end, to);
  }

  decode(from: ByteReader, count: number): void {
    this.#nans.decode(from, count);
    this.#numbers.decode(from, count);
  }
}

function joined(numbers: Column, nans: Column): Column {
  return withNaNsAt((numbers as NumberColumn).values, (nans as ValueColumn).flags!);
}
