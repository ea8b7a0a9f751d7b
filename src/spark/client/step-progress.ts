/** The progress of a step on Spark: the sums of its finished tasks and of its running attempts. */

import { recordsDone } from "../../api/results/counters.ts";
import type { PhaseProgress, Progress, SlowRecord } from "../../api/results/report.ts";
import type { StepPlan } from "../../engine/plan/executor.ts";
import { findRecord } from "../../engine/plan/report/find-record.ts";
import { SlowRecords } from "../../engine/plan/report/slow-records.ts";
import type { Phase } from "../../engine/scheduler/state.ts";
import type { Succeeded } from "../messages.ts";
import type { AttemptOnExecutor, StepAttempts } from "./step-attempts.ts";

export class SparkStepProgress {
  readonly #plan: StepPlan;
  readonly #attempts: StepAttempts;
  readonly #slow: SlowRecords;
  readonly #startMs = performance.now();
  readonly #done = {
    map: { records: 0, bytes: 0, spills: 0, skippedRecords: 0 },
    reduce: { records: 0, bytes: 0, spills: 0, skippedRecords: 0 },
  };
  #shuffleBytes = 0;

  constructor(plan: StepPlan, attempts: StepAttempts) {
    this.#plan = plan;
    this.#attempts = attempts;
    // The input of a reduce task is on its executor, where this process cannot read it.
    this.#slow = new SlowRecords((record) => findRecord(record, plan, undefined));
  }

  succeeded({ result, regions }: Succeeded, skippedRecords: number): void {
    const { task } = result.counters;
    const isMap = result.kind === "map";
    const done = this.#done[result.kind];
    done.records += recordsDone(task, result.kind, this.#plan.output);
    done.bytes += isMap ? task.MAP_INPUT_BYTES : task.REDUCE_SHUFFLE_BYTES;
    done.spills += result.spills;
    done.skippedRecords += skippedRecords;
    if (isMap) this.#shuffleBytes += regions.bytes;
  }

  read(): Progress {
    const { label, splits, partitions, inputBytes } = this.#plan;
    const slowRecord = this.#slowRecord();
    return {
      type: "progress",
      ...label,
      elapsedMs: Math.round(performance.now() - this.#startMs),
      map: this.#phase("map", splits.length, inputBytes),
      reduce: this.#phase("reduce", partitions, this.#shuffleBytes),
      ...(slowRecord !== undefined && { slowRecord }),
    };
  }

  #phase(phase: Phase, tasks: number, bytesTotal: number): PhaseProgress {
    const { completed, unreported, retries, backups } = this.#attempts.phases[phase];
    const done = { ...this.#done[phase] };
    const running = new Map(unreported);
    for (const { label, progress, isRepeat } of this.#attempts.running.values()) {
      // If another attempt has completed the task, this attempt is about to be killed.
      if (label.phase !== phase || (completed.has(label.task) && !isRepeat)) continue;
      if (!running.has(label.task)) running.set(label.task, progress);
    }
    let repeated = 0;
    for (const [task, progress] of running) {
      // A map task that runs again because its output was lost is already in the sums.
      if (completed.has(task)) repeated++;
      if (completed.has(task) || progress === undefined) continue;
      done.records += progress.records;
      done.bytes += progress.bytes;
      done.spills += progress.spills;
    }
    const counts = { tasks, running: running.size, completed: completed.size - repeated };
    return { ...counts, bytesTotal, retries, ...(backups > 0 && { backups }), ...done };
  }

  #slowRecord(): SlowRecord | undefined {
    const msOf = (attempt?: AttemptOnExecutor) => attempt?.progress?.record?.elapsedMs ?? 0;
    let slowest: AttemptOnExecutor | undefined;
    for (const attempt of this.#attempts.running.values()) {
      if (msOf(attempt) > msOf(slowest)) slowest = attempt;
    }
    const record = slowest?.progress?.record;
    if (slowest === undefined || record === undefined) return undefined;
    const { phase, task } = slowest.label;
    return this.#slow.describe({ phase, task, ordinal: record.ordinal }, record.elapsedMs);
  }
}
