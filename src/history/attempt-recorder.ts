/**
 * The interface through which attempts are reported to the recorder of a run. Its callers run the
 * attempts: the slots of this machine, the main thread with `--inline`, or the workers of a
 * cluster.
 */

import type { AttemptLabel } from "../api/context.ts";
import type { Counters } from "../api/results/counters.ts";
import type { StepLabel } from "../api/results/report.ts";
import type { AttemptMetrics } from "../engine/task/attempt-metrics.ts";
import type { KeyCount } from "../engine/task/task-spec.ts";
import type { Region } from "../files/commit/region.ts";
import type { AttemptOutcome } from "./attempt-table.ts";

/** An attempt of a running step. */
export interface StartedAttempt extends AttemptLabel {
  /** The index of its slot among all slots of the step. */
  readonly slot: number;
  readonly isBackup?: boolean;
  /** How long ago the attempt started, if the recorder learns of it late. */
  readonly agoMs?: number;
}

export interface EndedAttempt extends AttemptLabel {
  readonly outcome: Exclude<AttemptOutcome, "running">;
  /** How long ago the attempt ended, if the recorder learns of it late. */
  readonly agoMs?: number;
  /** Absent if the attempt was not measured. */
  readonly metrics?: AttemptMetrics | undefined;
  /** How long a reduce attempt waited for maps. */
  readonly waitMs?: number;
  /** The engine's counters, also of a failed attempt. */
  readonly counters?: Counters["task"] | undefined;
  /** The regions of a successful map's output, by partition. */
  readonly regions?: readonly Pick<Region, "records" | "lengthBytes">[] | undefined;
  /** For a successful reduce that has read every key: the keys with the most records. */
  readonly keys?: readonly KeyCount[] | undefined;
}

/** Several steps may run at once, so each call names its step. */
export interface AttemptRecorder {
  attemptStarted(step: StepLabel, attempt: StartedAttempt): void;
  attemptEnded(step: StepLabel, attempt: EndedAttempt): void;
}
