/**
 * What the tasks of a step must know about the cache, as plain data: `StepPlan.cache` is its JSON.
 * The key of a map task travels in its split.
 */

import type { Split } from "../../api/input.ts";
import { digestOf } from "./digest.ts";
import type { NamedFiles } from "./reads.ts";

/**
 * Which reads that cannot be checked later leave a result valid. "remote" allows servers and other
 * programs: slow calls and sources are there to ask them, and `dependsOn()` may name their files.
 * "all" follows from a `version` of `dependsOn()`.
 */
export type Waiver = "none" | "remote" | "all";

export interface Ticket {
  /** By `Split.input`, and for "reduce". */
  readonly waivers: Readonly<Record<string, Waiver>>;
  /** Whether the job runs code that is not in its bundle. */
  readonly loadsOutside: boolean;
  /** Absent if the planner is of an earlier version. */
  readonly named?: NamedFiles;
  /** The folder or the URL of the cache. */
  readonly location: string;
  readonly limitBytes: number;
  /** Whether results are only written, and none is taken. */
  readonly recompute: boolean;
  readonly mapTasks: number;
  readonly reduceTasks: number;
  readonly inputBytes: number;
  /** What the keys of all reduce tasks have in common; undefined if they always run. */
  readonly reduces: string | undefined;
  /**
   * Set if records may be skipped. A record may fail in one run and not in the next, so the keys of
   * the maps do not tell what a reduce task gets.
   */
  readonly maySkip: boolean;
  /** The key of each function that makes slow calls: by the id of its operator, or `map`. */
  readonly calls: Readonly<Record<string, string>>;
  /** For the calls of a job: the fields of a record's key that `map` reads; undefined for all. */
  readonly keyFields: readonly string[] | undefined;
}

export function reduceKeyOf(reduces: string, task: number): string {
  return digestOf(reduces, task);
}

/** The keys of all tasks of a step, maps first; undefined for one that always runs. */
export function taskKeysOf(
  { reduces, reduceTasks }: Ticket,
  splits: readonly Split[],
): (string | undefined)[] {
  return [
    ...splits.map(({ cacheKey }) => cacheKey),
    ...Array.from({ length: reduceTasks }, (_, task) => reduces && reduceKeyOf(reduces, task)),
  ];
}
