/** `topN()`: the largest values of each key. */

import { ByteWriter } from "../../base/bytes/bytes.ts";
import { compareUtf8 } from "../../base/bytes/compare-utf8.ts";
import { jobInvalid, SheafError } from "../../base/error.ts";
import { show } from "../../base/wording/show.ts";
import { checkArity } from "../arity.ts";
import type { AnyCodec } from "../codec/codec.ts";
import type { Context } from "../context.ts";
import type { AggregateParts, PartsFor } from "./aggregate.ts";
import { topFold } from "./top-fold.ts";

/** What values can be ranked by. Arrays are compared by their first element, then by the second. */
export type Rank = number | bigint | string | boolean | Date | readonly Rank[];

/**
 * What `topN()` returns, for `reduce` and for `combine`. The call signature is only for type
 * inference: it gives the parameter of `by` its type.
 */
export interface TopN<V, P> {
  (key: unknown, values: Iterable<V>, emit: (value: V) => void, context: Context<P>): void;
  /** For `combine`. */
  reduce(key: unknown, values: Iterable<V>, emit: (value: V) => void): void;
}

const NAME = "topN()";
const COUNT_MAX = 100_000;
/** Up to this count, each new value is moved to its place at once. */
const INSERTED_MAX = 16;
const ITSELF = (value: unknown): Rank => value as Rank;

/**
 * The `n` largest values of a key, the largest first; for `reduce`, and for `combine`. `by` returns
 * a value's rank: a number, a string, a date, or an array of these. Without `by`, each value is its
 * own rank. For the smallest, rank by the negative number.
 *
 * Values of equal rank come in the order of their codec: numbers ascending, text from A to Z. So
 * the result does not depend on the order of the input.
 *
 * `n` may be a function of the job's params, and is at most 100,000.
 *
 * @throws SheafError `JOB_INVALID` when `n` is not an integer from 1 to 100,000.
 * @example
 * ```ts
 * import { defineJob, json, ndjson, string, topN } from "sheaf";
 *
 * interface Sale {
 *   readonly country: string;
 *   readonly product: string;
 *   readonly total: number;
 * }
 *
 * // The three largest sales of each country.
 * export default defineJob({
 *   input: ndjson<Sale>(),
 *   intermediate: { key: string(), value: json<Sale>() },
 *   map: (_position, sale, emit) => emit(sale.country, sale),
 *   reduce: topN(3, (sale) => sale.total),
 * });
 * ```
 */
export function topN<V extends Rank, P>(n: number | ((params: P) => number)): TopN<V, P>;
export function topN<V, P>(n: number | ((params: P) => number), by: (value: V) => Rank): TopN<V, P>;
export function topN<V, P>(
  n: number | ((params: P) => number),
  by: (value: V) => Rank = ITSELF,
): TopN<V, P> {
  checkArity("topN()", arguments, 2);
  if (typeof n !== "function") checkCount(n);
  if (typeof by !== "function") {
    throw jobInvalid(`${NAME} takes a function of a value, not ${show(by)}.`);
  }
  const selectWith =
    (codec: AnyCodec | undefined) =>
    (_key: unknown, values: Iterable<V>, emit: (value: V) => void, context?: Context<P>): void => {
      const count = typeof n === "function" ? checkCount(n(context!.params)) : n;
      const largest = new Largest<V>(count, codec);
      for (const value of values) largest.add(value, by(value));
      for (const value of largest.values) emit(value);
    };
  const partsFor: PartsFor = (codec) => {
    const select = selectWith(codec);
    const fold = (params: unknown) => {
      const rankOf = by === ITSELF && codec.numeric ? undefined : (by as (v: unknown) => unknown);
      return topFold(typeof n === "function" ? () => n(params as P) : () => n, codec, rankOf);
    };
    return { combine: { reduce: select }, fold, reduce: select } as AggregateParts;
  };
  const select = selectWith(undefined);
  return Object.assign(select, { reduce: select, partsFor });
}

function checkCount(n: unknown): number {
  if (typeof n === "number" && Number.isInteger(n) && n >= 1 && n <= COUNT_MAX) return n;
  throw jobInvalid(
    `${NAME} takes an integer from 1 to 100,000, or a function of the params that returns one; ` +
      `not ${show(n)}.`,
  );
}

interface Ranked<V> {
  readonly value: V;
  readonly rank: Rank;
  /** The encoded value, which breaks ties. It is computed at the first tie. */
  bytes?: Buffer;
}

/**
 * The largest of the values that were added. New values are collected behind the sorted ones, and
 * sorted in many at a time, so the time for each value hardly grows with their number.
 */
class Largest<V> {
  readonly #count: number;
  readonly #codec: AnyCodec | undefined;
  readonly #kept: Ranked<V>[] = [];
  /** What a value must beat to be kept, once there are enough of them. */
  #least: Ranked<V> | undefined;

  constructor(count: number, codec: AnyCodec | undefined) {
    this.#count = count;
    this.#codec = codec;
  }

  /** The largest comes first. */
  get values(): V[] {
    if (this.#count > INSERTED_MAX) this.#trim();
    return this.#kept.map(({ value }) => value);
  }

  add(value: V, rank: Rank): void {
    const added: Ranked<V> = { value, rank };
    if (this.#least !== undefined && this.#compare(added, this.#least) >= 0) return;
    const kept = this.#kept;
    let at = kept.push(added) - 1;
    if (this.#count > INSERTED_MAX) {
      if (kept.length >= 1.5 * this.#count) this.#trim();
      return;
    }
    for (; at > 0 && this.#compare(kept[at - 1]!, added) > 0; at--) kept[at] = kept[at - 1]!;
    kept[at] = added;
    if (kept.length > this.#count) kept.pop();
    if (kept.length === this.#count) this.#least = kept[kept.length - 1];
  }

  #trim(): void {
    const kept = this.#kept.sort((a, b) => this.#compare(a, b));
    if (kept.length < this.#count) return;
    kept.length = this.#count;
    this.#least = kept.at(-1);
  }

  /** Negative if `a` comes first. */
  #compare(a: Ranked<V>, b: Ranked<V>): number {
    const order = compareRanks(b.rank, a.rank);
    if (order !== 0 || this.#codec === undefined) return order;
    return Buffer.compare(this.#bytesOf(a), this.#bytesOf(b));
  }

  #bytesOf(ranked: Ranked<V>): Buffer {
    if (ranked.bytes === undefined) {
      const writer = new ByteWriter(64);
      this.#codec!.writeLast(writer, ranked.value);
      ranked.bytes = writer.bytes.subarray(0, writer.position);
    }
    return ranked.bytes;
  }
}

/** Negative if `a` is smaller. NaN is smaller than all numbers. */
function compareRanks(a: Rank, b: Rank): number {
  if (typeof a === "number" && typeof b === "number" && (a < b || a > b)) return a < b ? -1 : 1;
  if (typeof a === "string" && typeof b === "string") return compareUtf8(a, b);
  if (Array.isArray(a) && Array.isArray(b)) {
    for (let i = 0; i < a.length && i < b.length; i++) {
      const order = compareRanks(a[i], b[i]);
      if (order !== 0) return order;
    }
    return a.length - b.length;
  }
  const [x, y] = [scalarOf(a), scalarOf(b)];
  if (x < y) return -1;
  if (x > y) return 1;
  return Number(Number.isNaN(y)) - Number(Number.isNaN(x));
}

function scalarOf(rank: unknown): number | bigint {
  if (typeof rank === "number" || typeof rank === "bigint") return rank;
  if (typeof rank === "boolean" || rank instanceof Date) return Number(rank);
  throw new SheafError(
    "USER_CODE",
    `${NAME} cannot rank a value by ${show(rank)}. Rank all values by numbers, all by strings, ` +
      "or all by dates.",
  );
}
