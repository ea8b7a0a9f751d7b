/**
 * Collects the record of a run while it runs, from its events and its attempts. It uses neither
 * threads nor files, so every executor can use it.
 */

import type { Counters } from "../api/results/counters.ts";
import type { JobEnded, JobEvent, StepStarted } from "../api/results/report.ts";
import { packageFacts } from "../base/package-facts.ts";
import { cut } from "../base/wording/cut.ts";
import type { AttemptRecorder, EndedAttempt, StartedAttempt } from "./attempt-recorder.ts";
import { findingsOf } from "./findings.ts";
import type { RunRecord, RunState, StepRecord } from "./run-record.ts";
import { StepRecorder, type StepSums } from "./step-recorder.ts";

/** The fields of the record that are known before the run starts. */
export type RunFacts = Pick<
  RunRecord,
  "id" | "name" | "command" | "inputs" | "output" | "memoryBytes" | "isLocal" | "on" | "priority"
>;

/** The number of steps that are kept. A longer pipeline keeps its last ones. */
const STEPS_MAX = 1000;
const WARNINGS_MAX = 100;
const TEXT_CHARS_MAX = 8000;
const USER_COUNTERS_SHOWN_MAX = 1000;

export class RunRecorder implements AttemptRecorder {
  #facts: RunFacts & Pick<RunRecord, "application">;
  readonly #nowMs: () => number;
  readonly #submittedMs: number;
  readonly #warnings: string[] = [];
  readonly #steps: StepRecord[] = [];
  #step: StepRecorder | undefined;
  #workers: StepRecord["workers"] | undefined;
  #state: RunState = "waiting";
  /** The last result of `read` after the end of the run. Its findings take time to compute. */
  #final: RunRecord | undefined;
  #endedMs: number | undefined;
  #error: RunRecord["error"];
  #slots = 1;
  #stepCount = 1;
  #files = 0;
  /** The number of records that the ended steps have skipped. */
  #skipped = 0;
  #userCounters: Counters["user"] = {};
  #sums = { inputRecords: 0, inputBytes: 0, outputRecords: 0, outputBytes: 0 };

  /**
   * Creates the record of a run that is submitted now. `nowMs` returns the milliseconds since 1970,
   * and never goes back.
   */
  constructor(facts: RunFacts, nowMs: () => number = monotonicClock()) {
    this.#facts = facts;
    this.#nowMs = nowMs;
    this.#submittedMs = Math.round(nowMs());
  }

  get id(): string {
    return this.#facts.id;
  }

  /** Whether the run has ended. Then its record is final. */
  get hasEnded(): boolean {
    return this.#endedMs !== undefined;
  }

  event(event: JobEvent): void {
    this.#final = undefined;
    switch (event.type) {
      case "warning":
        if (this.#warnings.length < WARNINGS_MAX)
          this.#warnings.push(cut(event.message, TEXT_CHARS_MAX));
        return;
      case "job-started":
        this.#state = "running";
        this.#files = event.files;
        this.#slots = event.slots;
        this.#stepCount = event.steps;
        return;
      case "step-started":
        return this.#startStep(event);
      case "progress":
        return this.#step?.progressed(event);
      case "attempt-failed":
        return this.#step?.failed(event);
      case "step-ended":
        return this.#endStep("succeeded", event.counters);
      case "job-ended":
        return this.#end(event);
    }
  }

  /** Sets the id that another engine, such as Spark, has given the run. */
  runsAs(application: string): void {
    this.#facts = { ...this.#facts, application };
    this.#final = undefined;
  }

  /** Sets the workers of the next step. By default, the only worker is this machine. */
  setNextWorkers(workers: StepRecord["workers"]): void {
    this.#workers = workers;
  }

  setTotals(sums: StepSums): void {
    this.#step?.setTotals(sums);
  }

  attemptStarted(attempt: StartedAttempt): void {
    this.#step?.attemptStarted(attempt);
  }

  attemptEnded(attempt: EndedAttempt): void {
    this.#step?.attemptEnded(attempt);
  }

  /** Returns the record as it is now. */
  read(): RunRecord {
    if (!this.hasEnded) return this.#readNow();
    this.#final ??= this.#readNow();
    return this.#final;
  }

  #readNow(): RunRecord {
    const step = this.#step;
    const running = step?.read();
    const steps = running === undefined ? this.#steps : [...this.#steps, running];
    const record: RunRecord = {
      ...this.#facts,
      state: this.#state,
      submittedMs: this.#submittedMs,
      ...(this.#endedMs !== undefined && { endedMs: this.#endedMs }),
      ...(step !== undefined && {
        progress: { map: step.phase("map"), reduce: step.phase("reduce") },
        failingTasks: step.failingTasks,
        ...(step.silentMs !== undefined && { silentMs: step.silentMs }),
      }),
      sums: running === undefined ? this.#sums : this.#sumsWith(running),
      skippedRecords: this.#skipped + (step?.skippedRecords ?? 0),
      ...(this.#error !== undefined && { error: this.#error }),
      sheaf: packageFacts().version,
      files: this.#files,
      steps: [...steps],
      userCounters: this.#userCounters,
      warnings: [...this.#warnings],
      findings: [],
    };
    const findings = findingsOf(record);
    return { ...record, findings, ...(findings[0] && { remark: findings[0].remark }) };
  }

  #startStep(event: StepStarted): void {
    const name = this.#stepCount === 1 ? this.#facts.name : `step ${event.step + 1}`;
    const workers = this.#workers ?? [{ name: "this machine", slots: this.#slots }];
    const startMs = Math.round(this.#nowMs()) - this.#submittedMs;
    this.#step = new StepRecorder(event, { name, startMs, workers }, this.#nowMs);
  }

  #endStep(state: StepRecord["state"], counters?: Counters): void {
    const step = this.#step;
    if (step === undefined) return;
    step.end(state, counters?.task);
    const record = step.read();
    this.#sums = this.#sumsWith(record);
    this.#skipped += step.skippedRecords;
    this.#step = undefined;
    this.#steps.push(record);
    if (this.#steps.length > STEPS_MAX) this.#steps.shift();
    if (counters !== undefined) this.#userCounters = shownCounters(counters.user);
  }

  #end({ ok, result, error }: JobEnded): void {
    const isCancelled = error?.code === "CANCELLED";
    this.#state = ok ? "succeeded" : isCancelled ? "cancelled" : "failed";
    this.#endStep(isCancelled ? "cancelled" : "failed");
    this.#endedMs = Math.round(this.#nowMs());
    if (error !== undefined) {
      this.#error = { code: error.code, message: cut(error.message, TEXT_CHARS_MAX) };
    }
    if (result === undefined) return;
    const { parts, counters, skippedRecords } = result;
    const { user } = counters;
    this.#userCounters = shownCounters(user);
    this.#skipped = skippedRecords;
    this.#sums = {
      ...this.#sums,
      outputRecords: parts.reduce((sum, { records }) => sum + records, 0),
      outputBytes: parts.reduce((sum, { bytes }) => sum + bytes, 0),
    };
  }

  /** The first step reads the input of the run, and the last one writes its output. */
  #sumsWith({ step, iteration, counters }: StepRecord): RunRecord["sums"] {
    const isFirst = step === 0 && iteration === 1;
    const isLast = step === this.#stepCount - 1;
    return {
      ...this.#sums,
      ...(isFirst && {
        inputRecords: counters.MAP_INPUT_RECORDS,
        inputBytes: counters.MAP_INPUT_BYTES,
      }),
      ...(isLast && {
        outputRecords: counters.REDUCE_OUTPUT_RECORDS,
        outputBytes: counters.REDUCE_OUTPUT_BYTES,
      }),
    };
  }
}

function shownCounters(user: Counters["user"]): Counters["user"] {
  return Object.fromEntries(Object.entries(user).slice(0, USER_COUNTERS_SHOWN_MAX));
}

/** A clock that starts at the time of day, and does not jump when somebody sets the system's clock. */
function monotonicClock(): () => number {
  const originMs = Date.now() - process.uptime() * 1000;
  return () => originMs + process.uptime() * 1000;
}
