/**
 * The functions of a job: the types of `map`, `combine` and `reduce`, and the built-in functions
 * `sum`, `min`, `max` and `identity`, which the engine runs on encoded bytes.
 *
 * A combiner is either a function of two values or an object with a `reduce` function. If both
 * forms were functions, TypeScript could not infer the parameters of a function literal.
 */

import { SheafError } from "../base/error.ts";
import type { Context } from "./context.ts";

/** Users' functions may be async. Synchronous ones are faster, because nothing is awaited. */
export type MaybeAsync = void | Promise<void>;

/**
 * Emits an intermediate record. The record is encoded at once, so you may change and reuse the
 * objects that you passed. `emit` works only during the call of `map` that received it. `emit.all`
 * emits many keys with the same value.
 *
 * Throws `VALUE_INVALID` for a key or a value that its codec cannot encode, and `RECORD_TOO_LARGE`
 * for a key of more than 1 MB, a value of more than 64 MB, or a record of more than a quarter of
 * the slot's memory, all measured when encoded.
 */
export interface Emit<K, V> {
  (key: K, value: V): void;
  /**
   * Emits each of the keys with the same value, as a loop over the keys would. If the job combines
   * numbers, `emit.all(words(line), 1)` takes half the time of that loop, because the words are
   * never made into strings.
   */
  all(keys: Iterable<K>, value: V): void;
}

/**
 * `map (k1, v1) -> list(k2, v2)`: called for each input record, and emits any number of
 * intermediate records. It may run again on the same record after a failure, so its result should
 * depend only on its arguments.
 */
export type MapFunction<K1, V1, K2, V2, P> = (
  key: K1,
  value: V1,
  emit: Emit<K2, V2>,
  context: Context<P>,
) => MaybeAsync;

/**
 * `reduce (k2, list(v2)) -> list(v3)`: called once for each key, and emits any number of results,
 * each of which is written with the key. Within a part, the keys come in increasing order.
 *
 * `values` are read while you iterate, so a key may have more values than fit in memory. You can
 * iterate over them once, and only during the call. They are in the order of the map tasks, and
 * within a map task in the order in which they were emitted.
 */
export type ReduceFunction<K2, V2, V3, P> = (
  key: K2,
  values: Iterable<V2>,
  emit: (value: V3) => void,
  context: Context<P>,
) => MaybeAsync;

/**
 * T, but resolved only after V was inferred. While a type parameter is still being inferred,
 * TypeScript does not use it as the contextual type of a returned literal:
 * `combine: (a, b) => [a[0] + b[0], 1]` would return `number[]` instead of a tuple. TypeScript
 * resolves a conditional type first, which avoids that.
 */
export type Known<V, T> = [V] extends [never] ? T : T;

/**
 * Combines values of the same key within a map task, before they are written and transferred: a
 * function of two values, or an object with a `reduce` function.
 *
 * It must be associative and commutative, because it may run any number of times, on any of the
 * values, or not at all.
 *
 * @example
 * ```ts
 * import { defineJob, json, string, text } from "sheaf";
 *
 * interface Span {
 *   readonly from: number;
 *   readonly to: number;
 * }
 *
 * function widen(a: Span, b: Span): Span {
 *   return { from: Math.min(a.from, b.from), to: Math.max(a.to, b.to) };
 * }
 *
 * // For each word, the smallest and the largest offset of a line that holds it.
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: json<Span>() },
 *   map({ offset }, line, emit) {
 *     for (const word of line.split(" ")) emit(word, { from: offset, to: offset });
 *   },
 *   combine: widen,
 *   reduce: (_word, spans, emit) => emit([...spans].reduce(widen)),
 * });
 * ```
 */
export type Combiner<K2, V2, V2In> = ((a: V2, b: V2) => V2In) | GroupCombiner<K2, V2, V2In>;

/**
 * A combiner that works like `reduce`: it gets several values and may emit any number, usually one.
 *
 * @example
 * ```ts
 * import { array, defineJob, string, text } from "sheaf";
 *
 * // For each word, the files that hold it. The combiner joins the lists of one map task.
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: array(string()) },
 *   map({ path }, line, emit) {
 *     for (const word of line.split(" ")) emit(word, [path]);
 *   },
 *   combine: {
 *     reduce: (_word, paths, emit) => emit([...new Set([...paths].flat())]),
 *   },
 *   reduce: (_word, paths, emit) => emit([...new Set([...paths].flat())].sort()),
 * });
 * ```
 */
export interface GroupCombiner<K2, V2, V2In> {
  /** Called with some of the values of a key. It cannot be async. */
  reduce(key: K2, values: Iterable<V2>, emit: (value: V2In) => void): void;
}

/**
 * The type of `sum`, `min` and `max`. It is also a function of two values, so it can be a combiner.
 */
export interface NumberFold {
  (a: number, b: number): number;
  readonly builtin: "sum" | "min" | "max";
}

/** The type of `identity`. */
export interface Identity {
  readonly builtin: "identity";
}

/**
 * The `reduce` of a job: a function, or a built-in function that fits the types. The types of the
 * built-ins have no call signature here; with one, TypeScript could not infer the parameters of a
 * function literal.
 */
export type Reducer<K2, V2, V3, P> =
  | ReduceFunction<K2, V2, V3, P>
  | BuiltinReducer<V2 extends number ? (number extends V3 ? NumberFold["builtin"] : never) : never>
  | BuiltinReducer<V2 extends V3 ? Identity["builtin"] : never>;

/** The type of a built-in function in the definition of a job. */
export interface BuiltinReducer<Name extends string> {
  readonly builtin: Name;
}

function fold(
  builtin: NumberFold["builtin"],
  operation: (a: number, b: number) => number,
): NumberFold {
  return Object.assign(operation, { builtin });
}

/** Adds two numbers, and refuses a sum of finite numbers that is too large for a number. */
function add(a: number, b: number): number {
  const total = a + b;
  if (!Number.isFinite(total) && Number.isFinite(a) && Number.isFinite(b)) {
    throw new SheafError(
      "VALUE_INVALID",
      `sum cannot add ${b} to ${a}: no number is larger than ${Number.MAX_VALUE}. Emit smaller ` +
        "numbers, such as thousands or logarithms of them.",
    );
  }
  return total;
}

/**
 * The sum of the values of a key; for `combine` and for `reduce`. Fractions are added exactly, in
 * any order, and the sum is rounded once. Numbers with at most nine decimal places are added as
 * decimals: 0.1 and 0.2 make 0.3.
 *
 * As `combine`, it adds fractions only if it is also the `reduce`. Another function would get sums
 * whose last digits depend on how the input was split.
 *
 * Throws `VALUE_INVALID` for a sum of finite values above the largest number, 1.8e308. The sum of
 * `int()` values may be at most 2^53 - 1; the codec rejects a larger one.
 *
 * @example
 * ```ts
 * import { defineJob, int, string, sum, text } from "sheaf";
 *
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: int() },
 *   map: (position, line, emit) => emit(position.path, line.length),
 *   combine: sum,
 *   reduce: sum,
 * });
 * ```
 */
export const sum: NumberFold = fold("sum", add);

/**
 * The smallest value of a key; for `combine` and for `reduce`. -0 is smaller than 0. If any value
 * is NaN, which only `float({ nan: true })` allows, the result is NaN.
 *
 * @example
 * ```ts
 * import { defineJob, float, min, string, text } from "sheaf";
 *
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: float() },
 *   map(_position, line, emit) {
 *     const [station = "", celsius] = line.split("\t");
 *     emit(station, Number(celsius));
 *   },
 *   combine: min,
 *   reduce: min,
 * });
 * ```
 */
export const min: NumberFold = fold("min", (a, b) => Math.min(a, b));

/**
 * The largest value of a key; for `combine` and for `reduce`. 0 is larger than -0. If any value is
 * NaN, which only `float({ nan: true })` allows, the result is NaN.
 *
 * @example
 * ```ts
 * import { defineJob, int, max, string, text } from "sheaf";
 *
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: int() },
 *   map: (position, line, emit) => emit(position.path, line.length),
 *   combine: max,
 *   reduce: max,
 * });
 * ```
 */
export const max: NumberFold = fold("max", (a, b) => Math.max(a, b));

/**
 * Writes every record unchanged, in order and with its own key; for `reduce`. Use it to sort, or
 * wherever the intermediate values are the results.
 *
 * @example
 * ```ts
 * import { defineJob, identity, int, range, string, text } from "sheaf";
 *
 * // All lines, the shortest first.
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: int(), value: string() },
 *   partition: range(),
 *   map: (_position, line, emit) => emit(line.length, line),
 *   reduce: identity,
 * });
 * ```
 */
export const identity: Identity = { builtin: "identity" };
