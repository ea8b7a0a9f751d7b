/**
 * The context of a user's function: params, counters, and which attempt runs it.
 */

/**
 * The last argument of `map` and `reduce`: params, counters and the attempt. `P` is the output type
 * of the job's params schema.
 *
 * @example
 * ```ts
 * import { defineJob, int, string, sum, text } from "sheaf";
 *
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: int() },
 *   map(_position, line, emit, context) {
 *     const [host, bytes] = line.split("\t");
 *     if (host === undefined || bytes === undefined) context.count("unparsable lines");
 *     else emit(host, Number(bytes));
 *   },
 *   reduce: sum,
 * });
 * ```
 */
export interface Context<P = unknown> {
  /** The job's params, as its schema returns them. */
  readonly params: P;
  /**
   * Adds `amount`, 1 by default, to a user counter. Counters are integers. The job sums them
   * over the successful attempts, so a retry counts nothing twice. Each step of a pipeline has its
   * own counters; a step that repeats keeps those of its last iteration. A job can have up to 1,000
   * counters.
   */
  count(name: string, amount?: number): void;
  /**
   * The user counters of the previous step or iteration; empty in the first. A counter that was not
   * counted is undefined, even if its name is `constructor` or `toString`. Only `hasOwnProperty`,
   * `isPrototypeOf` and `propertyIsEnumerable` are methods, as in any object.
   */
  readonly previous: Readonly<Record<string, number>>;
  /** The task and attempt that run the function, for logs. Results must not depend on it. */
  readonly attempt: AttemptLabel;
}

/** Identifies an attempt: `map 3, attempt 0`. */
export interface AttemptLabel {
  readonly phase: "map" | "reduce";
  /** The task's index in its phase, from 0. */
  readonly task: number;
  /** The number of the attempt among those of its task, from 0. */
  readonly attempt: number;
}
