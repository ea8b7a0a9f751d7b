/**
 * Parses and formats the names of attempts, such as `reduce/17/0`, for the page's address and for
 * `sheaf logs`. Without its last number, the name means the task's last attempt.
 */

import { withCommas } from "../../../base/wording/numbers.ts";
import type { AttemptRow } from "../../../history/attempt-table.ts";
import { changeQuery } from "../address.ts";

export interface TaskName {
  readonly phase: AttemptRow["phase"];
  readonly task: number;
  readonly attempt?: number | undefined;
  /** The number of later attempts that `mergeAttempts` has merged into this row. */
  readonly others?: number;
}

export function taskNameOf(words: string | null): TaskName | undefined {
  const [, phase, task, attempt] = /^(map|reduce)\/(\d+)(?:\/(\d+))?$/.exec(words ?? "") ?? [];
  if (phase !== "map" && phase !== "reduce") return undefined;
  return {
    phase,
    task: Number(task),
    ...(attempt !== undefined && { attempt: Number(attempt) }),
  };
}

export function taskKey({ phase, task, attempt }: TaskName): string {
  return attempt === undefined ? `${phase}/${task}` : `${phase}/${task}/${attempt}`;
}

/** `map 1,204`, `map 1,204 and 3 more`. */
export function taskInWords({ phase, task, others }: TaskName): string {
  const name = `${phase} ${withCommas(task)}`;
  return others === undefined ? name : `${name} and ${withCommas(others)} more`;
}

/** Opens the panel of an attempt. */
export function openTask(name: TaskName): void {
  changeQuery({ task: taskKey(name) });
}
