/**
 * The view model for one iteration of a step: its unpacked attempts, and values derived from them.
 */

import { median, withCommas } from "../../../base/wording/numbers.ts";
import { type AttemptRow, tookMsOf, unpackAttempts } from "../../../history/attempt-table.ts";
import type { SentRun } from "../../api.ts";
import { changeQuery } from "../address.ts";
import { SlotTimes } from "../timeline/slot-times.ts";
import { bytesOfBase64 } from "../words/base64.ts";

export type SentStep = SentRun["run"]["steps"][number];

export interface StepView {
  readonly step: SentStep;
  readonly times: SlotTimes;
  /** The name of the worker of each slot. */
  readonly workerOfSlot: readonly string[];
  /** The median time of the attempts of each phase, without waiting. */
  readonly medianMs: Readonly<Record<"map" | "reduce", number>>;
}

/** `attempts` is empty if the server has left them out. */
export function stepView(step: SentStep): StepView {
  const rows = step.attempts === "" ? [] : unpackAttempts(bytesOfBase64(step.attempts));
  const slots = step.workers.reduce((sum, worker) => sum + worker.slots, 0);
  const medianOf = (phase: AttemptRow["phase"]): number =>
    median(
      rows
        .filter((row) => row.phase === phase && row.outcome === "succeeded")
        .map((row) => tookMsOf(row) / (1 + (row.others ?? 0))),
    );
  return {
    step,
    times: new SlotTimes(rows, slots, step.elapsedMs),
    workerOfSlot: step.workers.flatMap((worker) =>
      Array.from({ length: worker.slots }, () => worker.name),
    ),
    medianMs: { map: medianOf("map"), reduce: medianOf("reduce") },
  };
}

/** The name of an iteration of a step in the address: `3.7` is the 7th iteration of step 3. */
export function stepKey({ step, iteration }: SentStep): string {
  return iteration === 1 ? String(step + 1) : `${step + 1}.${iteration}`;
}

/**
 * Returns the step that the address names. If it names none, returns the step that runs, that
 * failed, or that took longest.
 */
export function shownStep(steps: readonly SentStep[], key: string | null): SentStep | undefined {
  const named = steps.find((step) => stepKey(step) === key);
  const last = steps.at(-1);
  if (named !== undefined || last === undefined) return named ?? last;
  const open = failedStep(steps) ?? steps.find(({ state }) => state !== "succeeded");
  if (open !== undefined) return open;
  return steps.reduce((longest, step) => (step.elapsedMs > longest.elapsedMs ? step : longest));
}

export function failedStep(steps: readonly SentStep[]): SentStep | undefined {
  const failed = steps.filter(({ state }) => state === "failed");
  return failed.find(({ failures }) => failures.length > 0) ?? failed[0];
}

/**
 * Shows another step or iteration. The selected task, zoom and filter are cleared, because they
 * belong to the previous one.
 */
export function showStep(step: SentStep): void {
  changeQuery({ step: stepKey(step), task: undefined, zoom: undefined, tasks: undefined });
}

/** `round 3` of a dataset, `iteration 3` of a pipeline. */
export function runInWords({ description, iteration }: SentStep): string {
  const round = description?.round?.number;
  return `${round === undefined ? "iteration" : "round"} ${withCommas(round ?? iteration)}`;
}
