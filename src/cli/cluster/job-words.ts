/**
 * The texts for jobs and times in the tables of `sheaf jobs` and `sheaf status`.
 */

import type { PhaseProgress } from "../../api/results/report.ts";
import { durationInWords } from "../../base/wording/duration.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import type { ClusterJobState, JobSummary } from "../../cluster/rpc/wire/job.ts";
import type { DisplayCell } from "../display/table.ts";
import type { Style } from "../display/theme.ts";

const STYLES: Readonly<Record<ClusterJobState, Style>> = {
  pending: "faint",
  running: "busy",
  succeeded: "good",
  failed: "bad",
  cancelled: "warning",
};

/** The state of a job, in its colour. */
export function stateCell(state: ClusterJobState): DisplayCell {
  return [state, STYLES[state]];
}

/** `5/8`: completed tasks and all tasks; a dash while there are none. */
export function tasksInWords({ completed, tasks }: PhaseProgress): string {
  return tasks === 0 ? "-" : `${withCommas(completed)}/${withCommas(tasks)}`;
}

/**
 * `3 min 07 s ago`. The leader's clock may be ahead of this one, so a negative time is shown as 0.
 */
export function agoInWords(timeMs: number, nowMs: number): string {
  return `${durationInWords(Math.max(0, nowMs - timeMs))} ago`;
}

/** How long a job has taken, or has taken so far. */
export function tookInWords({ submittedMs, endedMs }: JobSummary, nowMs: number): string {
  return durationInWords(Math.max(0, (endedMs ?? nowMs) - submittedMs));
}

/** The local date and time: `2026-11-24 15:43:48`. */
export function momentInWords(timeMs: number): string {
  const local = new Date(timeMs - new Date(timeMs).getTimezoneOffset() * 60_000);
  return local.toISOString().slice(0, 19).replace("T", " ");
}
