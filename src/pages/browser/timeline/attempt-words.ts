/**
 * Describes an attempt in three lines: its task and outcome, how it spent its time, and when and
 * where it ran.
 */

import { durationInWords } from "../../../base/wording/duration.ts";
import { withCommas } from "../../../base/wording/numbers.ts";
import { OUTCOME_WORDS } from "../job/outcome-words.ts";
import { taskInWords } from "../job/task-name.ts";
import { clockSeconds } from "../words/times.ts";
import { KIND_WORDS, KINDS, PARTS } from "./kinds.ts";
import type { SlotTimes } from "./slot-times.ts";

export function attemptInLines(
  times: SlotTimes,
  at: number,
  worker: string,
  beganMs: number,
): string[] {
  const row = times.rows[at]!;
  const { attempt, isBackup, outcome, startMs } = row;
  const which = attempt > 0 ? `, attempt ${withCommas(attempt)}` : "";
  const parts = PARTS.filter(([part]) => row[part] > 0).map(
    ([part, kind]) => `${KIND_WORDS[KINDS[kind]!]} ${durationInWords(row[part])}`,
  );
  const took = durationInWords(times.endMsAt(at) - startMs);
  return [
    `${taskInWords(row)}${which}${isBackup ? ", a backup" : ""}: ${OUTCOME_WORDS[outcome]}`,
    parts.join(", "),
    `${clockSeconds(beganMs + startMs)}, ${took}, on ${worker}`,
  ];
}
