/** The store of values among which some are null. Its vector has `undefined` for these. */

import {
  type Column,
  columnOfFlags,
  NO_COLUMN,
  rowRange,
  withoutNull,
} from "../../../../api/batch.ts";
import type { ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { withNullsAt } from "../batches/columns.ts";
import { nullsIn } from "../batches/missing-rows.ts";
import { FlagStore } from "./flag-store.ts";
import type { FieldVector, Layout, Store } from "./store.ts";

export class NullStore implements Store {
  readonly #values: FieldVector;
  readonly #nulls = new FlagStore();

  /** The vector has so many values already. */
  constructor(values: FieldVector, length = 0) {
    this.#values = values;
    for (let index = 0; index < length; index++) this.#nulls.add(false, index);
  }

  get layout(): Layout {
    return { orNull: this.#values.layout };
  }

  add(value: unknown, length: number): boolean {
    this.#values.add(value ?? undefined);
    return this.#nulls.add(value === null, length);
  }

  append(column: Column, rows: Int32Array, length: number): boolean {
    if (!isNullKnown(column)) return false;
    this.#values.append(withoutNull(column), rows);
    return this.#nulls.append(columnOfFlags(nullsIn(column, rows)), rows, length);
  }

  at(index: number): unknown {
    return this.#nulls.at(index) ? null : this.#values.at(index);
  }

  slice(start: number, end: number): Column {
    const rows = rowRange(0, end - start);
    return withNullsAt(this.#values.slice(start, end), this.#nulls.slice(start, end), rows);
  }

  gather(indices: Int32Array, rows: Int32Array): Column {
    return withNullsAt(this.#values.gather(indices, rows), this.#nulls.gather(indices, rows), rows);
  }

  scatter(targets: Int32Array): void {
    this.#values.scatter(targets);
    this.#nulls.scatter(targets);
  }

  share(length: number): unknown {
    return [this.#values.share(), this.#nulls.share(length)];
  }

  adopt([values, nulls]: [unknown, Int32Array], length: number): void {
    this.#values.adopt(values, length);
    this.#nulls.adopt(nulls);
  }

  encode(start: number, end: number, to: ByteWriter): void {
    this.#nulls.encode(start, end, to);
    this.#values.encode(start, end, to);
  }

  decode(from: ByteReader, count: number): void {
    this.#nulls.decode(from, count);
    this.#values.decode(from, count);
  }
}

function isNullKnown(column: Column): boolean {
  if (column.kind !== "values" || column === NO_COLUMN) return true;
  const { nonNull, flags, decimals, longs, inner, at } = column;
  if (at.some && !at.some.present) return true;
  return (nonNull ?? flags ?? decimals ?? longs ?? inner) !== undefined;
}
