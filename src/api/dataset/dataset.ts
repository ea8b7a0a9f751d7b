/**
 * The types of datasets, as users see them. A dataset is written like an array, and runs as
 * MapReduce. This is the idea of FlumeJava (Chambers et al., PLDI 2010). `methods.ts` builds the
 * nodes behind these types.
 */

import type { CancelSignal } from "../../base/platform-types.ts";
import type { CallOptions } from "../calls.ts";
import type { Context } from "../context.ts";
import type { OutputFormat } from "../output.ts";
import type { RawParams } from "../params.ts";
import type { JobEvent } from "../results/report.ts";
import type {
  By,
  Condition,
  FieldOf,
  Flat,
  Key,
  KeyPart,
  Missing,
  Order,
  SameKey,
  ValueOf,
} from "./fields.ts";
import type { Measure, Measures, Results } from "./measures.ts";
import type { WindowMeasures } from "./windows.ts";
import type { Output, WriteOptions } from "./write-options.ts";

/** The second argument of your functions: `count`, and what `using` has named. */
export type Scope<Used> = Pick<Context, "count"> & Used;

/** A value that is broadcast to every slot: a small dataset, or a resource. `using` names it. */
export interface Side<V> {
  readonly kind: "side";
  /** Never set; only for type inference. @internal */
  readonly types?: { readonly value: V };
}

type Values<S> = { readonly [Name in keyof S]: S[Name] extends Side<infer V> ? V : never };

/** The options of `toArray()`. They mean the same as in `RunOptions`. */
export interface QueryOptions {
  readonly inputs?: readonly string[] | Readonly<Record<string, string | readonly string[]>>;
  readonly params?: RawParams;
  readonly cwd?: string;
  readonly slots?: number;
  readonly partitions?: number;
  readonly memoryBytes?: number;
  readonly maxAttempts?: number;
  readonly skipBadRecords?: number;
  readonly optimize?: boolean;
  readonly taskTimeoutMs?: number;
  readonly cache?: string;
  readonly workDirectory?: string;
  readonly signal?: CancelSignal;
  readonly onEvent?: (event: JobEvent) => void;
}

/** The options of `mapAsync` and `mapBatches`. */
export interface MapCallOptions<T, E> extends CallOptions {
  /**
   * Turns a failure into a record, after the last retry. If a batch fails, each of its records is
   * first tried alone. `--cache` does not keep such results, so the next run tries them again.
   */
  readonly otherwise?: (record: T, error: unknown) => E;
}

/** A record with one more field, as a named join returns it. */
type With<T, Name extends string, V> = Flat<Omit<T, Name> & Record<Name, V>>;

/** A record with the results of measures. If their names are computed, its own fields stay. */
type Measured<T, M> = string extends keyof M ? T & Results<M> : Flat<Omit<T, keyof M> & Results<M>>;

type LastPart<K> = K extends readonly (infer Part)[] ? Part : K;

type PivotValue = string | number | bigint | boolean;

/** A dataset of any records. */
export interface AnyDataset {
  readonly kind: "dataset";
}

/** A dataset whose records are of type T, or of a narrower one. */
export interface DatasetOf<T> extends AnyDataset {
  /** Never set; only for type inference. @internal */
  readonly types?: { readonly record: T };
}

/** Records in groups, as `groupBy` returns them. K has the fields of the key. */
export interface Groups<K, T, Used> {
  /** One record for each group: the fields of its key, then the measures. */
  aggregate<M extends Record<string, Measure<unknown>>>(
    measures: (of: Measures<T>) => M,
  ): Dataset<Measured<K, M>>;
  /** One record for each group: the fields of its key, and `count`. */
  count(): Dataset<Flat<Omit<K, "count"> & { count: number }>>;
  /**
   * One record for each group: the fields of its key, then a field for each of `values`, with the
   * measure of the records whose `field` has that value. Without any values, a count is 0 and
   * a sum is missing, as in SQL. Records with other values are left out, with a warning. The
   * groups must be by field names.
   */
  pivot<
    F extends FieldOf<T, PivotValue | Missing>,
    const V extends NonNullable<T[F & keyof T]> & PivotValue,
    R,
  >(
    field: F,
    values: readonly (V | Missing)[],
    measure: (of: Measures<T>) => Measure<R>,
  ): Dataset<Measured<K, Record<`${V}`, Measure<R | undefined>>>>;
  /** Each record, with the results of window functions over its group as further fields. */
  window<M extends Record<string, Measure<unknown>>>(
    measures: (of: WindowMeasures<T>) => M,
  ): Dataset<Measured<T, M>>;
  /** Orders the records within each group: a secondary sort. */
  sortBy(...orders: Order<T>[]): Groups<K, T, Used>;
  /** The first records of each group. */
  take(count: number): Dataset<T>;
  /**
   * Calls `f` for each group. `records` is a single-pass iterator, and may exceed memory.
   * `Iterator.from(records)` gives it the type with helpers such as `take`, at no cost.
   */
  flatMap<U>(f: (key: K, records: Iterable<T>, scope: Scope<Used>) => Iterable<U>): Dataset<U>;
}

/**
 * Records of type T, in an order. Nothing is read or computed until a run needs it.
 *
 * A record needs no codec. Where it is shuffled, stored or written, it must be made of strings,
 * numbers, bigints, booleans, dates, bytes, `null` and `undefined`, arrays, plain objects, maps and
 * sets. A function may not change a record that it is given if another branch reads the same
 * dataset.
 *
 * Methods that work on one record at a time keep the order. After any other, only `sortBy`
 * guarantees a particular order, but it is the same in every run and on every machine.
 *
 * @example
 * ```ts
 * import { csv, from } from "sheaf";
 *
 * const orders = from(csv({ columns: { customer: "int", amount: "number" } }), { name: "orders" });
 * const customers = from(csv({ columns: { id: "int", country: "string" } }), { name: "customers" });
 *
 * export default orders
 *   .join(customers, "customer", "id")
 *   .groupBy(([, customer]) => ({ country: customer.country }))
 *   .aggregate((of) => ({ orders: of.count(), revenue: of.sum(([order]) => order.amount) }))
 *   .sortBy({ descending: "revenue" });
 * ```
 */
export interface Dataset<T, Used = unknown> extends DatasetOf<T> {
  /** Transforms each record with `f`. */
  map<U>(f: (record: T, scope: Scope<Used>) => U): Dataset<U, Used>;
  /** Replaces each record with the values that `f` returns or yields. */
  flatMap<U>(f: (record: T, scope: Scope<Used>) => Iterable<U>): Dataset<U, Used>;
  /** The records for which `f` returns a truthy value. */
  filter<U extends T>(f: (record: T, scope: Scope<Used>) => record is U): Dataset<U, Used>;
  filter(f: (record: T, scope: Scope<Used>) => Condition): Dataset<T, Used>;
  /**
   * Filters by one field. If that is a partition column, as in `day=2026-01-31/`, folders that `f`
   * rejects are not read, so `f` must depend on the value alone. Filters before it then do not get
   * the records of those folders, unless one of these filters may change its record.
   */
  filter<Name extends keyof T & string>(
    name: Name,
    f: (value: T[Name], scope: Scope<Used>) => Condition,
  ): Dataset<T, Used>;
  /** Records with only these fields. */
  select<Names extends keyof T & string>(...names: Names[]): Dataset<Flat<Pick<T, Names>>, Used>;
  /** Like `map`, for an async function, which is called concurrently. */
  mapAsync<U, E = never>(
    f: (record: T, scope: Scope<Used>) => Promise<U>,
    options?: MapCallOptions<T, E>,
  ): Dataset<U | NoInfer<E>, Used>;
  /**
   * For a model or an API that takes many records at once. `f` gets up to `size` records, and
   * returns one result for each. By default, each task makes one call at a time.
   */
  mapBatches<U, E = never>(
    size: number,
    f: (records: T[], scope: Scope<Used>) => readonly U[] | Promise<readonly U[]>,
    options?: MapCallOptions<T, E>,
  ): Dataset<U | NoInfer<E>, Used>;
  /** Gives these values to the functions that follow, for as long as `Used` stays in the type. */
  using<S extends Record<string, Side<unknown>>>(sides: S): Dataset<T, Used & Values<S>>;
  /** Appends the other datasets, like `UNION ALL`. */
  concat(...others: DatasetOf<T>[]): Dataset<T>;
  concat<U>(...others: DatasetOf<U>[]): Dataset<T | U>;
  /** The first records. After `sortBy`, each task keeps only that many, and sorts no others. */
  take(count: number): Dataset<T>;
  /**
   * A uniform random sample without replacement. The same files, split size and seed give the same
   * records.
   */
  sample(count: number, options?: { readonly seed?: number }): Dataset<T>;
  /** One record with the number of records. */
  count(): Dataset<{ count: number }>;

  /** Groups the records by the fields of the object that `key` returns. */
  groupBy<K extends Record<string, KeyPart>>(key: (record: T) => K): Groups<K, T, Used>;
  /** Groups the records by some of their fields. `null` and `undefined` are one key. */
  groupBy<Names extends FieldOf<T, KeyPart>>(...names: Names[]): Groups<Pick<T, Names>, T, Used>;
  /** Aggregates the whole dataset into one record, even if it is empty. */
  aggregate<M extends Record<string, Measure<unknown>>>(
    measures: (of: Measures<T, undefined>) => M,
  ): Dataset<Flat<Results<M>>>;
  /** Window functions over the whole dataset, in one task. It keeps the order of the records. */
  window<M extends Record<string, Measure<unknown>>>(
    measures: (of: WindowMeasures<T>) => M,
  ): Dataset<Measured<T, M>>;
  /** The first record of each combination of keys; without a key, of each value. */
  distinct(...keys: (By<T, Key> | undefined)[]): Dataset<T>;
  /** A stable sort. Strings compare by their UTF-8 bytes, and missing values come last. */
  sortBy(...orders: Order<T>[]): Dataset<T>;
  /** An inner join: the pairs with equal keys. A key with a missing part matches nothing. */
  join<U, const B extends By<T, Key>>(
    other: Dataset<U>,
    key: B,
    otherKey: By<U, SameKey<T, B>>,
  ): Dataset<[T, U]>;
  /** A named join: each result is a copy of this record, with its match in the field `as`. */
  join<U, const B extends By<T, Key>, const Name extends string>(
    other: Dataset<U>,
    key: B,
    otherKey: By<U, SameKey<T, B>>,
    options: { readonly as: Name },
  ): Dataset<With<T, Name, U>>;
  /** A left outer join: a record without a match is paired with `undefined`. */
  leftJoin<U, const B extends By<T, Key>>(
    other: Dataset<U>,
    key: B,
    otherKey: By<U, SameKey<T, B>>,
  ): Dataset<[T, U | undefined]>;
  leftJoin<U, const B extends By<T, Key>, const Name extends string>(
    other: Dataset<U>,
    key: B,
    otherKey: By<U, SameKey<T, B>>,
    options: { readonly as: Name },
  ): Dataset<With<T, Name, U | undefined>>;
  /** A full outer join: unmatched records of both datasets are paired with `undefined`. */
  fullJoin<U, const B extends By<T, Key>>(
    other: Dataset<U>,
    key: B,
    otherKey: By<U, SameKey<T, B>>,
  ): Dataset<[T | undefined, U | undefined]>;
  /**
   * Pairs each record with the latest record of `other` whose key is at or before its own, or with
   * `undefined`. If the keys are arrays, that applies to the last item, and the others are equal.
   */
  asOfJoin<U, const B extends By<T, Key>>(
    other: Dataset<U>,
    key: B,
    otherKey: By<U, SameKey<T, B>>,
  ): Dataset<[T, U | undefined]>;
  asOfJoin<U, const B extends By<T, Key>, const Name extends string>(
    other: Dataset<U>,
    key: B,
    otherKey: By<U, SameKey<T, B>>,
    options: { readonly as: Name },
  ): Dataset<With<T, Name, U | undefined>>;
  /**
   * A range lookup, as SQL's `LEFT JOIN ... ON key BETWEEN low AND high`: a pair for each record of
   * `other` whose range contains the key, or one with `undefined`. If `key` and `low` are arrays,
   * their last items are compared with `high`, and the others are equal.
   */
  rangeJoin<U, const B extends By<T, Key>>(
    other: Dataset<U>,
    key: B,
    low: By<U, SameKey<T, B>>,
    high: By<U, LastPart<SameKey<T, B>>>,
  ): Dataset<[T, U | undefined]>;
  rangeJoin<U, const B extends By<T, Key>, const Name extends string>(
    other: Dataset<U>,
    key: B,
    low: By<U, SameKey<T, B>>,
    high: By<U, LastPart<SameKey<T, B>>>,
    options: { readonly as: Name },
  ): Dataset<With<T, Name, U | undefined>>;
  /** The records that have a match, each once. */
  semiJoin<U, const B extends By<T, Key>>(
    other: Dataset<U>,
    key: B,
    otherKey: By<U, SameKey<T, B>>,
  ): Dataset<T>;
  /** The records that have no match. */
  antiJoin<U, const B extends By<T, Key>>(
    other: Dataset<U>,
    key: B,
    otherKey: By<U, SameKey<T, B>>,
  ): Dataset<T>;

  /**
   * Applies `round` to its own result: `times` times, or until `while` gives no record. `round` and
   * `while` are called once, and describe every round. What does not depend on `before` is computed
   * once. The run warns if `while` still gives records after the last round.
   */
  repeat(
    round: (before: Dataset<T>) => DatasetOf<T>,
    options: {
      readonly times: number;
      readonly while?: (after: Dataset<T>, before: Dataset<T>) => AnyDataset;
    },
  ): Dataset<T>;

  /**
   * Runs the query, with the functions and values that the caller holds, and returns its records.
   * It may be called anywhere, any number of times, and concurrently.
   */
  toArray(options?: QueryOptions): Promise<T[]>;

  /** All records, for `using`. They are frozen, and must fit in the memory of a slot. */
  asArray(): Side<readonly T[]>;
  /** All records by their keys, for `using`. Duplicate keys are an error. */
  asMap<const B extends By<T, string | number | bigint>>(
    key: B,
  ): Side<ReadonlyMap<ValueOf<T, B>, T>>;

  /**
   * Sets the output format. Without this, the output's name decides, and a folder gets NDJSON. A
   * `sinkOutput()` receives each record as the value of the key `undefined`.
   */
  write(how: WriteOptions<T> | OutputFormat<undefined, T>): Output;
}
