/**
 * Partitioners: they decide which of the R reduce tasks gets a key, and so which part a record is
 * in. The decision may depend only on the key and R (and, for `range`, on the whole input).
 */

import { hashBytes } from "../base/bytes/hash.ts";
import { checkArity } from "./arity.ts";

/** The type of `hash()`. */
export interface HashPartitioner {
  readonly kind: "hash";
}

/** The type of `range()`. */
export interface RangePartitioner {
  readonly kind: "range";
}

/**
 * How a job partitions its keys: `hash()`, `range()`, or a function of the key and R, the number of
 * reduce tasks. The function must return an integer in [0, R); Sheaf checks that, even if R is
 * 1. Its result must depend only on the key and R, or equal keys would go to different parts.
 */
export type Partitioner<K> =
  HashPartitioner | RangePartitioner | ((key: K, partitions: number) => number);

/**
 * Partitions by the hash of the encoded key, modulo R. This is the default. A key goes to the same
 * partition on any machine and in any version of Sheaf.
 *
 * @example
 * ```ts
 * import { defineJob, hash, int, string, sum, text } from "sheaf";
 *
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: int() },
 *   partition: hash(),
 *   map: (_position, line, emit) => emit(line, 1),
 *   reduce: sum,
 * });
 * ```
 */
export function hash(): HashPartitioner {
  checkArity("hash()", arguments, 0);
  return { kind: "hash" };
}

/**
 * Partitions by ranges of keys, so that the whole output is sorted: each part holds larger keys
 * than the part before it. Sheaf chooses the boundaries from a sample of the input, for which it
 * runs `map` on some records one more time. The same input and R always give the same boundaries.
 *
 * @example
 * ```ts
 * import { defineJob, identity, nothing, range, string, text, textOutput } from "sheaf";
 *
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: nothing() },
 *   partition: range(),
 *   map: (_position, line, emit) => emit(line, undefined),
 *   reduce: identity,
 *   output: textOutput({ only: "keys" }),
 * });
 * ```
 */
export function range(): RangePartitioner {
  checkArity("range()", arguments, 0);
  return { kind: "range" };
}

/**
 * The hash of a string, for your own partitioner: an integer in [0, 2^31), the same on any
 * machine and in any version of Sheaf.
 *
 * @example
 * ```ts
 * import { defineJob, hashOf, int, string, sum, text } from "sheaf";
 *
 * // Counts URLs; those of one host are in one part.
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: int() },
 *   partition: (url, partitions) => hashOf(new URL(url).hostname) % partitions,
 *   map: (_position, line, emit) => emit(line, 1),
 *   reduce: sum,
 * });
 * ```
 */
export function hashOf(text: string): number {
  const bytes = Buffer.from(text, "utf8");
  return hashBytes(bytes, 0, bytes.length) & 0x7fffffff;
}
