/**
 * Counters: whole numbers that tasks count and the job sums over the successful attempts. The
 * engine's counters have the names that Hadoop gives them.
 */

import { SheafError } from "../../base/error.ts";
import { USER_COUNTERS_MAX } from "../../base/limits.ts";
import { withCommas } from "../../base/wording/numbers.ts";

/** The counters of `csv()`: lines that gave no record, and rows that may be misread. */
export const LINE_COUNTERS = [
  "CSV_TITLE_LINES",
  "CSV_COMMENT_LINES",
  "CSV_TOTAL_LINES",
  "CSV_OTHER_LINES",
  "CSV_DOUBTFUL_ROWS",
  "CSV_BACKSLASH_ROWS",
] as const;

export type LineCounter = (typeof LINE_COUNTERS)[number];
export type LineCounts = Record<LineCounter, number>;

/** Names of the engine's counters. Masters store them by position, so a new one comes last. */
export const TASK_COUNTERS = [
  "MAP_INPUT_RECORDS",
  "MAP_INPUT_BYTES",
  "MAP_SKIPPED_RECORDS",
  "MAP_OUTPUT_RECORDS",
  "MAP_OUTPUT_BYTES",
  "MAP_OUTPUT_MATERIALIZED_BYTES",
  "COMBINE_INPUT_RECORDS",
  "COMBINE_OUTPUT_RECORDS",
  "SPILLED_RECORDS",
  "SHUFFLED_MAPS",
  "REDUCE_SHUFFLE_BYTES",
  "REDUCE_INPUT_GROUPS",
  "REDUCE_INPUT_RECORDS",
  "REDUCE_SKIPPED_GROUPS",
  "REDUCE_OUTPUT_RECORDS",
  "REDUCE_OUTPUT_BYTES",
  ...LINE_COUNTERS,
  "JOIN_INPUT_RECORDS",
  "JOIN_OUTPUT_RECORDS",
  "CACHED_MAP_TASKS",
  "CACHED_REDUCE_TASKS",
  "CACHED_CALLS",
] as const;

/**
 * The name of one of the engine's counters.
 *
 * - `MAP_INPUT_RECORDS`, `MAP_INPUT_BYTES`: the records and bytes that the map tasks read; of a
 *   compressed file, the compressed bytes
 * - `MAP_SKIPPED_RECORDS`: bad records that were skipped
 * - `MAP_OUTPUT_RECORDS`, `MAP_OUTPUT_BYTES`: the records that `map` emitted, and the bytes of
 *   their encoded keys and values; a number that is combined counts as eight bytes
 * - `MAP_OUTPUT_MATERIALIZED_BYTES`: the bytes of map output that were written to disk, after
 *   combining
 * - `COMBINE_INPUT_RECORDS`, `COMBINE_OUTPUT_RECORDS`: records that the combiner read and emitted
 * - `SPILLED_RECORDS`: records written to runs, counted each time they are written; equal to the
 *   map output after combining if memory was sufficient, and more if runs had to be merged
 * - `SHUFFLED_MAPS`: regions (one partition of one map output) that the reduce tasks fetched
 * - `REDUCE_SHUFFLE_BYTES`: the bytes of those regions
 * - `REDUCE_INPUT_GROUPS`, `REDUCE_INPUT_RECORDS`: calls of `reduce`, and the values that they
 *   received
 * - `REDUCE_SKIPPED_GROUPS`: bad groups that were skipped
 * - `REDUCE_OUTPUT_RECORDS`, `REDUCE_OUTPUT_BYTES`: the records and bytes of the output's parts;
 *   of a dataset's step, all that it writes in either phase, also for later steps
 * - `CSV_TITLE_LINES`, `CSV_COMMENT_LINES`, `CSV_TOTAL_LINES`, `CSV_OTHER_LINES`: the lines that
 *   `csv()` skipped: those above a table, comments, rows of totals, and the others, such as
 *   repeated headers, units, footers and rows of empty cells
 * - `CSV_DOUBTFUL_ROWS`: rows that `csv()` read although they look like totals or comments
 * - `CSV_BACKSLASH_ROWS`: rows whose backslashes `csv()` kept although they look like escapes
 * - `JOIN_INPUT_RECORDS`, `JOIN_OUTPUT_RECORDS`: the records that the joins of a dataset got,
 *   without those of a side that is sent to every slot, and the records that they gave
 * - `CACHED_MAP_TASKS`, `CACHED_REDUCE_TASKS`, `CACHED_CALLS`: the tasks and the slow calls whose
 *   results came from the cache. The other counters of such a task are those of its first run
 */
export type TaskCounter = (typeof TASK_COUNTERS)[number];

/** The counters of a job, or of a step, by name. */
export interface Counters {
  /** The engine's counters: always all of them, 0 if nothing was counted. */
  readonly task: Readonly<Record<TaskCounter, number>>;
  /**
   * The user counters. A counter that was never counted is absent. This is a plain object: if a
   * name may be any word, such as `constructor`, check `Object.hasOwn(user, name)` first.
   */
  readonly user: Readonly<Record<string, number>>;
}

/** Copied for each new set of counters, which takes a sixth of the time of `Object.fromEntries`. */
const ZEROS = Object.fromEntries(TASK_COUNTERS.map((name) => [name, 0])) as Readonly<
  Record<TaskCounter, number>
>;

/** All the engine's counters at zero. */
export function zeroTaskCounters(): Record<TaskCounter, number> {
  return { ...ZEROS };
}

/** The counters of one execution of a pipeline step. A repeated step has one per iteration. */
export interface CountedRun {
  readonly step: number;
  readonly counters: Counters;
}

/**
 * The counters of a job of several steps. The engine's counters are summed over all runs of all
 * steps, and the user counters over the last run of each step. A user counter describes a single
 * iteration, such as how many pages still change, and the next iteration reads it: a sum over
 * iterations would mean nothing.
 *
 * @throws SheafError `VALUE_INVALID` for more than 1,000 user counters.
 */
export function countersOfRuns(runs: readonly CountedRun[]): Counters {
  const { task } = sumCounters(runs.map(({ counters }) => counters));
  return { task, user: userCountersOfRuns(runs) };
}

/** The user counters of {@link countersOfRuns}. */
export function userCountersOfRuns(runs: readonly CountedRun[]): Counters["user"] {
  const last = runs.filter(({ step }, index) => runs[index + 1]?.step !== step);
  const { user } = sumCounters(last.map(({ counters }) => counters));
  checkUserCounters(user);
  return user;
}

/** Refuses a step or a job with too many user counters. */
function checkUserCounters(user: Counters["user"]): void {
  const name = Object.keys(user)[USER_COUNTERS_MAX];
  if (name !== undefined) throw tooManyCounters(name);
}

/** The error for a job with more user counters than allowed, in one attempt or in several. */
export function tooManyCounters(name: string): SheafError {
  return new SheafError(
    "VALUE_INVALID",
    `count() cannot make the counter "${name}": a job may have ${withCommas(USER_COUNTERS_MAX)}. To ` +
      "count more names, emit records.",
  );
}

/** The sums of several sets of counters; user counters come out sorted by name. */
export function sumCounters(sets: Iterable<Counters>): Counters {
  const task = zeroTaskCounters();
  const user = new Map<string, number>();
  for (const set of sets) {
    for (const name of TASK_COUNTERS) task[name] += set.task[name] ?? 0;
    for (const [name, count] of Object.entries(set.user)) {
      user.set(name, (user.get(name) ?? 0) + count);
    }
  }
  return { task, user: Object.fromEntries([...user].sort(([a], [b]) => (a < b ? -1 : 1))) };
}

/** The sums of the engine's counters, in a new object. */
export function addTaskCounters(
  sums: Counters["task"] | undefined,
  more: Counters["task"],
): Counters["task"] {
  const added = zeroTaskCounters();
  for (const name of TASK_COUNTERS) added[name] = (sums?.[name] ?? 0) + (more[name] ?? 0);
  return added;
}

/**
 * What progress counts for a finished task. The reduce of a job takes one group at a time, but that
 * of a dataset, whose steps write "files", may pass on many records of one group.
 */
export function recordsDone(
  task: Counters["task"],
  phase: "map" | "reduce",
  output: { readonly kind: string },
): number {
  if (phase === "map") return task.MAP_INPUT_RECORDS;
  return output.kind === "files" ? task.REDUCE_INPUT_RECORDS : task.REDUCE_INPUT_GROUPS;
}
