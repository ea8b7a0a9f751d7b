/**
 * Computes the progress of a step. It adds the current progress of the busy slots to the counters
 * of the finished attempts.
 */

import { recordsDone } from "../api/results/counters.ts";
import type { PhaseProgress, Progress, SlowRecord } from "../api/results/report.ts";
import type { StepPlan } from "../engine/plan/executor.ts";
import { findRecord } from "../engine/plan/report/find-record.ts";
import { SlowRecords } from "../engine/plan/report/slow-records.ts";
import { type JobState, phaseOf } from "../engine/scheduler/state.ts";
import type { MapResult, ReduceResult } from "../engine/task/task-spec.ts";
import type { SlotPool } from "./slot-pool.ts";
import type { TaskSpecs } from "./task-specs.ts";

export class StepProgressMeter {
  readonly #plan: StepPlan;
  readonly #job: JobState;
  readonly #pool: SlotPool;
  readonly #startMs = performance.now();
  readonly #done = { map: nothingDone(), reduce: nothingDone() };
  readonly #slow: SlowRecords;
  #shuffleBytes = 0;

  constructor(plan: StepPlan, job: JobState, pool: SlotPool, specs: TaskSpecs) {
    this.#plan = plan;
    this.#job = job;
    this.#pool = pool;
    this.#slow = new SlowRecords((record) =>
      findRecord(record, plan, (partition) => specs.regionsOf(partition)),
    );
  }

  succeeded(result: MapResult | ReduceResult): void {
    const { task } = result.counters;
    const done = this.#done[result.kind];
    done.records += recordsDone(task, result.kind, this.#plan.output);
    done.spills += result.spills;
    done.skippedRecords += result.skipped;
    if (result.kind === "map") {
      done.bytes += task.MAP_INPUT_BYTES;
      for (const region of result.output.regions) this.#shuffleBytes += region.lengthBytes;
    } else {
      done.bytes += task.REDUCE_SHUFFLE_BYTES;
    }
  }

  read(): Progress {
    const slowRecord = this.#slowRecord();
    return {
      type: "progress",
      ...this.#plan.label,
      elapsedMs: Math.round(performance.now() - this.#startMs),
      map: this.#phase("map", this.#plan.inputBytes),
      reduce: this.#phase("reduce", this.#shuffleBytes),
      ...(slowRecord !== undefined && { slowRecord }),
    };
  }

  #slowRecord(): SlowRecord | undefined {
    const slowest = this.#pool.slowestRecord(this.#plan.label.step);
    if (slowest === undefined || slowest.spec.kind === "sample") return undefined;
    const { spec, ordinal, elapsedMs } = slowest;
    return this.#slow.describe({ phase: spec.kind, task: spec.task, ordinal }, elapsedMs);
  }

  #phase(name: "map" | "reduce", bytesTotal: number): PhaseProgress {
    const phase = phaseOf(this.#job, name);
    const { count: tasks, inProgress: running, completed } = phase;
    const done = { ...this.#done[name] };
    // On one machine the phases of a step do not overlap.
    if (running > 0) {
      for (const slot of this.#pool.progress(this.#plan.label.step)) {
        done.records += slot.records;
        done.bytes += slot.bytes;
        done.spills += slot.spills;
      }
    }
    // The scheduler counts the bad records that crashed a thread. Attempts report all other skipped
    // records in their results.
    done.skippedRecords += phase.badRecords;
    const retries = phase.attempts - phase.attempted;
    return { tasks, running, completed, bytesTotal, retries, ...done };
  }
}

/** The sums of a phase without finished attempts. */
function nothingDone(): { records: number; bytes: number; spills: number; skippedRecords: number } {
  return { records: 0, bytes: 0, spills: 0, skippedRecords: 0 };
}
