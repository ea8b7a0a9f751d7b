/**
 * A column of any length that owns its values: the build side of a join, or a chunk of a file. It
 * takes the type of its first value, with a vector for each field of a record, or for the items of
 * lists. If a later value has another type, all are encoded as self-describing records instead.
 *
 * What always holds: its layout and its size depend on its values alone, not on whether they came
 * as rows or in batches.
 */

import { type Column, NO_COLUMN, valueAt, withoutNull } from "../../../../api/batch.ts";
import type { ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { Decimal, EXACT_POWERS } from "../../../../types/decimal.ts";
import { takenApart } from "../batches/columns.ts";
import { nullsIn } from "../batches/missing-rows.ts";
import { EncodedStore } from "./byte-stores.ts";
import { FlagStore } from "./flag-store.ts";
import { ListStore } from "./list-store.ts";
import { LongStore } from "./long-stores.ts";
import { NaNStore } from "./nan-store.ts";
import { NullStore } from "./null-store.ts";
import { DecimalStore, NumberStore } from "./number-stores.ts";
import { Budget, type Layout, type Store } from "./store.ts";
import { isRecord, StructStore } from "./struct-store.ts";
import { TextStore } from "./text-store.ts";

/** Each value counts as this, and a string also with its bytes. */
const VALUE_BYTES = 8;
const FIELDS_MAX = 512;
/**
 * Such arrays are pairs, keys and rows of `Picked`. Longer ones, and those in a field, are lists.
 */
const TUPLE_LENGTH_MAX = 16;
/** The fields of a record share this, which also ends a record that contains itself. */
const NESTED_VECTORS_MAX = 16_384;

/** What a vector may make of arrays. Those within the items of lists are encoded. */
type Arrays = "tuples" | "lists" | "encoded";

/** The store before the first value that is not `undefined`. */
const MISSING: Store = {
  layout: "missing",
  add: (value) => value === undefined,
  append: (column) => column === NO_COLUMN,
  at: () => undefined,
  slice: () => NO_COLUMN,
  gather: () => NO_COLUMN,
  scatter() {},
  share() {},
  adopt() {},
  encode() {},
  decode() {},
};

export class Vector {
  length = 0;
  readonly budget: Budget;
  readonly #arrays: Arrays;
  readonly #nestedMax: number;
  /** The names of the fields that lead to it. */
  readonly #path: string;
  #store = MISSING;

  constructor(
    budget = new Budget(),
    arrays: Arrays = "tuples",
    nestedMax = NESTED_VECTORS_MAX,
    path = "",
  ) {
    this.#path = path;
    this.budget = budget;
    this.#arrays = arrays;
    this.#nestedMax = nestedMax;
  }

  /** A vector that decodes chunks of this layout. */
  static of(layout: Layout, mayBeTuple = true): Vector {
    const vector = new Vector();
    if (typeof layout === "string") vector.#store = scalarStore(layout, vector.budget);
    else if ("scale" in layout) vector.#store = new DecimalStore(layout.scale, vector.budget);
    else if ("orNull" in layout)
      vector.#store = new NullStore(Vector.of(layout.orNull, mayBeTuple));
    else if ("items" in layout)
      vector.#store = new ListStore(vector.budget, () => Vector.of(layout.items, false));
    else if ("shapes" in layout)
      vector.#store = new EncodedStore(vector.budget, mayBeTuple, layout.shapes);
    else
      vector.#store = new StructStore(layout, (_, at) => Vector.of(layout.of[at]!, layout.isList));
    return vector;
  }

  get layout(): Layout {
    return this.#store.layout;
  }

  /** After an error, the earlier values can still be read, but no more can be added. */
  add(value: unknown): void {
    this.budget.spend(VALUE_BYTES);
    if (value === null && !(this.#store instanceof NullStore)) this.#allowNull();
    if (!this.#store.add(value, this.length)) {
      let typed = this.#store === MISSING ? this.#storeFor(value) : this.#wider(this.#store);
      while (typed !== undefined && !this.#moveTo(typed, value)) typed = this.#wider(typed);
      if (typed === undefined)
        this.#moveTo(new EncodedStore(this.budget, this.#arrays === "tuples"), value);
    }
    this.length++;
  }

  /** As `add` of a row's value. It makes no date, string, decimal or record. */
  addFrom(column: Column, row: number): void {
    const store = this.#store;
    const isNumeric = column.kind === "number" || column.kind === "date";
    if (isNumeric && store instanceof NumberStore && column.kind === store.layout)
      store.addNumber(column.values[row]!, this.length++);
    else if (column.kind === "text" && store instanceof TextStore) {
      const at = 2 * (column.codes?.[row] ?? row);
      store.addBytes(column.bytes, column.places[at]!, column.places[at + 1]!, this.length++);
    } else if (this.#store.addFrom?.(column, row, this.length)) this.length++;
    else return this.add(valueAt(column, row));
    this.budget.spend(VALUE_BYTES);
  }

  append(values: Column, rows: Int32Array): void {
    const given = takenApart(values, rows);
    const isPlain = given === withoutNull(given) || this.#store instanceof NullStore;
    const column = isPlain || nullsIn(given, rows).includes(1) ? given : withoutNull(given);
    let refusing: Store | undefined;
    for (let i = 0; i < rows.length; i++) {
      const store = this.#store;
      if (store !== refusing && store.append(column, i ? rows.subarray(i) : rows, this.length)) {
        this.length += rows.length - i;
        return this.budget.spend(VALUE_BYTES * (rows.length - i));
      }
      refusing = store;
      this.add(valueAt(column, rows[i]!));
    }
  }

  #allowNull(): void {
    const values = new Vector(this.budget, this.#arrays, this.#nestedMax, this.#path);
    [values.#store, values.length] = [this.#store, this.length];
    this.#store = new NullStore(values, this.length);
  }

  #moveTo(store: Store, next: unknown): boolean {
    for (let i = 0; i < this.length; i++) if (!store.add(this.#store.at(i), i)) return false;
    if (!store.add(next, this.length)) return false;
    this.#store = store;
    return true;
  }

  /** The store to try when this one has refused a value. */
  #wider(store: Store): Store | undefined {
    if (store instanceof LongStore)
      return store.layout === "bigint" ? new LongStore("bigint?", this.budget) : undefined;
    if (store instanceof StructStore && store.isList) return this.#listStore();
    if (store.layout === "number") return new NaNStore(this.budget);
    return store.layout === "date" ? new LongStore("nanos", this.budget) : undefined;
  }

  #storeFor(value: unknown): Store | undefined {
    const [type, { budget }] = [typeof value, this];
    if (type === "number" || type === "bigint") return scalarStore(type, budget);
    if (type === "string") return new TextStore(budget, this.#path);
    if (type === "boolean") return scalarStore("flag", budget);
    if (value instanceof Date) return scalarStore("date", budget);
    if (value instanceof Decimal && value.scale < EXACT_POWERS.length)
      return new DecimalStore(value.scale, budget);
    const isList = Array.isArray(value);
    if (isList && (this.#arrays !== "tuples" || value.length > TUPLE_LENGTH_MAX))
      return this.#listStore();
    if (!isList && !isRecord(value)) return undefined;
    const names = isList ? Array.from(value.keys(), String) : Object.keys(value as object);
    const fieldsMax = Math.min(FIELDS_MAX, this.#nestedMax);
    if (names.length > fieldsMax) return undefined;
    const share = this.#nestedMax / Math.max(2, names.length);
    const arrays = this.#arrays === "tuples" && !isList ? "lists" : this.#arrays;
    const newField = (name: string) => new Vector(budget, arrays, share, `${this.#path}.${name}`);
    return new StructStore({ names, isList }, newField, fieldsMax);
  }

  #listStore(): Store | undefined {
    const newItems = () => new Vector(this.budget, "encoded", this.#nestedMax, `${this.#path}[]`);
    return this.#arrays === "encoded" ? undefined : new ListStore(this.budget, newItems);
  }

  /** All values must be tuples of one length. */
  field(index: number): Vector {
    return (this.#store as StructStore<Vector>).fields[index]!;
  }

  at(index: number): unknown {
    return this.#store.at(index);
  }

  slice(start: number, end: number): Column {
    return this.#store.slice(start, end);
  }

  /** See `Store.gather`. Afterwards only `gather` and `at` may be called. */
  gather(indices: Int32Array, rows: Int32Array): Column {
    return this.#store.gather(indices, rows, this.length);
  }

  scatter(targets: Int32Array): void {
    this.#store.scatter(targets);
  }

  share(): unknown {
    return this.#store.share(this.length);
  }

  adopt(shared: unknown, length: number): void {
    this.#store.adopt(shared, length);
    this.length = length;
  }

  encode(start: number, end: number, to: ByteWriter): void {
    this.#store.encode(start, end, to);
  }

  decode(from: ByteReader, count: number): void {
    this.#store.decode(from, count);
    this.length = count;
  }
}

function scalarStore(layout: Extract<Layout, string>, budget: Budget): Store {
  if (layout === "number" || layout === "date") return new NumberStore(layout, budget);
  if (layout === "bigint" || layout === "bigint?" || layout === "nanos")
    return new LongStore(layout, budget);
  if (layout === "number or NaN") return new NaNStore(budget);
  if (layout === "flag") return new FlagStore();
  return layout === "text" ? new TextStore(budget, "") : MISSING;
}
