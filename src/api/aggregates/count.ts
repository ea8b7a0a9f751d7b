/** `count`: how many values a key has. Its states are numbers, which the engine adds up. */

import { int } from "../codec/int.ts";
import { sum } from "../functions.ts";
import { type Aggregate, type AggregateParts, makeAggregate } from "./aggregate.ts";

const PARTS: AggregateParts = {
  start: () => 1,
  state: int(),
  // The states are numbers, but the engine's types declare them as `unknown`.
  combine: sum as unknown as AggregateParts["combine"],
  reduce: sum as unknown as AggregateParts["reduce"],
  result: int(),
};

/**
 * The number of values of a key, whatever they are; for `reduce`. The values are not shuffled, so
 * it costs nothing to emit large ones. The result is an `int()`.
 *
 * @example
 * ```ts
 * import { count, defineJob, ndjson, nothing, string } from "sheaf";
 *
 * interface Visit {
 *   readonly country: string;
 * }
 *
 * export default defineJob({
 *   input: ndjson<Visit>(),
 *   intermediate: { key: string(), value: nothing() },
 *   map: (_position, visit, emit) => emit(visit.country, undefined),
 *   reduce: count,
 * });
 * ```
 */
export const count: Aggregate<unknown, number> = makeAggregate("count", () => PARTS);
