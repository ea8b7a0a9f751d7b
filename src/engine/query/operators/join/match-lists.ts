/**
 * The rows of a join's table with those of each key side by side. To follow the chain of a key in a
 * large table waits for memory at each step, and a list is read ahead.
 */

import { noteFastPath } from "../../../../base/fast-paths.ts";

/** A smaller table stays in the processor's caches. The lists of the largest take 12 MiB. */
const [ROWS_MIN, ROWS_MAX] = [2 ** 15, 2 ** 20];
/** Making the lists costs about as much as one step for each row. */
const STEPS_PER_ROW_MIN = 4;

export interface MatchLists {
  /** Each list ends with -1. The first stands for no match, and has the row -1. */
  readonly rows: Int32Array;
  /** At the index of a row plus 1: where it is in `rows`. */
  readonly places: Int32Array;
}

/** Whether lists pay for a table in whose chains probes have taken so many steps. */
export function paysToList(rowCount: number, steps: number): boolean {
  return rowCount >= ROWS_MIN && rowCount <= ROWS_MAX && steps >= STEPS_PER_ROW_MIN * rowCount;
}

/** Each chain of `nexts` ascends, so its first row is met first. */
export function matchListsOf(nexts: Int32Array, count: number): MatchLists {
  const [rows, places] = [new Int32Array(2 * count + 2).fill(-1), new Int32Array(count + 1)];
  for (let first = 0, at = 2; first < count; first++) {
    if (places[first + 1] !== 0) continue;
    for (let row = first; row >= 0; row = nexts[row]!) {
      places[row + 1] = at;
      rows[at++] = row;
    }
    at++;
  }
  noteFastPath("match lists", count);
  return { rows, places };
}
