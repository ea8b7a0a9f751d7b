/**
 * Collects the record of a run while it runs, from its events and its attempts. It uses neither
 * threads nor files, so every executor can use it.
 */

import type { Counters } from "../api/results/counters.ts";
import type { JobEnded, JobEvent, StepLabel, StepStarted } from "../api/results/report.ts";
import { packageFacts } from "../base/package-facts.ts";
import { cut } from "../base/wording/cut.ts";
import type { AttemptRecorder, EndedAttempt, StartedAttempt } from "./attempt-recorder.ts";
import { findingsOf } from "./findings.ts";
import type { PhaseCount, RunRecord, RunState, StepRecord } from "./run-record.ts";
import { type Amount, InputTally, labelKey, partsOfOutput, stepName, sumOf } from "./step-graph.ts";
import { StepRecorder, type StepSums } from "./step-recorder.ts";

/** The fields of the record that are known before the run starts. */
export type RunFacts = Pick<
  RunRecord,
  "id" | "name" | "command" | "inputs" | "output" | "memoryBytes" | "isLocal" | "on" | "priority"
>;

/** The number of steps that are kept. A longer run keeps its first round and its last ones. */
const STEPS_MAX = 1000;
const WARNINGS_MAX = 100;
const TEXT_CHARS_MAX = 8000;
const USER_COUNTERS_SHOWN_MAX = 1000;

export class RunRecorder implements AttemptRecorder {
  #facts: RunFacts & Pick<RunRecord, "application">;
  readonly #nowMs: () => number;
  readonly #submittedMs: number;
  readonly #warnings: string[] = [];
  /** In the order of their starts. */
  readonly #steps: (StepRecord | StepRecorder)[] = [];
  /** By `labelKey`. */
  readonly #running = new Map<string, StepRecorder>();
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
  /** By step: the counters of its last iteration, or of all its rounds. */
  readonly #userCounters = new Map<number, Counters["user"]>();
  readonly #input = new InputTally();
  #output: Amount = { records: 0, bytes: 0 };
  #outputs: RunRecord["outputs"];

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
        return this.#step(event)?.progressed(event);
      case "attempt-failed":
        return this.#step(event)?.failed(event);
      case "step-ended":
        return this.#endStep(event, "succeeded", event.counters);
      case "job-ended":
        return this.#end(event);
    }
  }

  /** Sets the id that another engine, such as Spark, has given the run. */
  runsAs(application: string): void {
    this.#facts = { ...this.#facts, application };
    this.#final = undefined;
  }

  /** Sets the workers of the next steps. By default, the only worker is this machine. */
  setNextWorkers(workers: StepRecord["workers"]): void {
    this.#workers = workers;
  }

  setTotals(step: StepLabel, sums: StepSums): void {
    this.#step(step)?.setTotals(sums);
  }

  attemptStarted(step: StepLabel, attempt: StartedAttempt): void {
    this.#step(step)?.attemptStarted(attempt);
  }

  attemptEnded(step: StepLabel, attempt: EndedAttempt): void {
    this.#step(step)?.attemptEnded(attempt);
  }

  /** Returns the record as it is now. */
  read(): RunRecord {
    if (!this.hasEnded) return this.#readNow();
    this.#final ??= this.#readNow();
    return this.#final;
  }

  #readNow(): RunRecord {
    const running = [...this.#running.values()];
    const steps = this.#steps.map((step) => (step instanceof StepRecorder ? step.read() : step));
    const silentMs = Math.max(0, ...running.map((step) => step.silentMs ?? 0));
    for (const step of steps) if (step.state === "running") this.#count(step);
    const { records: inputRecords, bytes: inputBytes } = this.#input.sum;
    const { records: outputRecords, bytes: outputBytes } = this.#output;
    const record: RunRecord = {
      ...this.#facts,
      state: this.#state,
      submittedMs: this.#submittedMs,
      ...(this.#endedMs !== undefined && { endedMs: this.#endedMs }),
      ...(running.length > 0 && {
        progress: { map: phaseOf(running, "map"), reduce: phaseOf(running, "reduce") },
        failingTasks: running.reduce((sum, step) => sum + step.failingTasks, 0),
        ...(silentMs > 0 && { silentMs }),
      }),
      sums: { inputRecords, inputBytes, outputRecords, outputBytes },
      ...(this.#outputs !== undefined && { outputs: this.#outputs }),
      skippedRecords: running.reduce((sum, step) => sum + step.skippedRecords, this.#skipped),
      ...(this.#error !== undefined && { error: this.#error }),
      sheaf: packageFacts().version,
      files: this.#files,
      steps,
      userCounters: shownCounters(this.#userCounters.values()),
      warnings: [...this.#warnings],
      findings: [],
    };
    const findings = findingsOf(record);
    return { ...record, findings, ...(findings[0] && { remark: findings[0].remark }) };
  }

  #step(label: StepLabel): StepRecorder | undefined {
    return this.#running.get(labelKey(label));
  }

  #startStep(event: StepStarted): void {
    const isOnly = this.#stepCount === 1 && event.description === undefined;
    const name = isOnly ? this.#facts.name : stepName(event);
    const workers = this.#workers ?? [{ name: "this machine", slots: this.#slots }];
    const startMs = Math.round(this.#nowMs()) - this.#submittedMs;
    const step = new StepRecorder(event, { name, startMs, workers }, this.#nowMs);
    const again = this.#step(event);
    if (again !== undefined) this.#steps.splice(this.#steps.lastIndexOf(again), 1);
    this.#running.set(labelKey(event), step);
    this.#steps.push(step);
  }

  #endStep(label: StepLabel, state: StepRecord["state"], counters?: Counters): void {
    const step = this.#step(label);
    if (step === undefined) return;
    step.end(state, counters?.task);
    const record = step.read();
    this.#count(record);
    this.#skipped += step.skippedRecords;
    this.#running.delete(labelKey(label));
    this.#steps[this.#steps.lastIndexOf(step)] = record;
    if (this.#steps.length > STEPS_MAX) this.#forgetStep();
    if (counters === undefined) return;
    const earlier = (record.description && this.#userCounters.get(label.step)) ?? {};
    this.#userCounters.set(label.step, shownCounters([earlier, counters.user]));
  }

  /** The first run of each step shows how the steps are connected, so it is forgotten last. */
  #forgetStep(): void {
    const ended = this.#steps.filter((step): step is StepRecord => !(step instanceof StepRecorder));
    const older = ended.slice(0, Math.ceil(ended.length / 2));
    const step = older.find(({ iteration }) => iteration > 1) ?? older[0]!;
    this.#steps.splice(this.#steps.indexOf(step), 1);
  }

  #end({ ok, result, error }: JobEnded): void {
    const isCancelled = error?.code === "CANCELLED";
    this.#state = ok ? "succeeded" : isCancelled ? "cancelled" : "failed";
    const running = [...this.#running.values()];
    // If one of several steps fails, the others are cancelled.
    const guilty = running.filter(({ hasFailed }) => hasFailed);
    for (const step of running) {
      const hasFailed = !isCancelled && (guilty.length === 0 || guilty.includes(step));
      this.#endStep(step.label, hasFailed ? "failed" : "cancelled");
    }
    this.#endedMs = Math.round(this.#nowMs());
    if (error !== undefined) {
      this.#error = { code: error.code, message: cut(error.message, TEXT_CHARS_MAX) };
    }
    if (result === undefined) return;
    const { parts, counters, skippedRecords } = result;
    this.#userCounters.clear();
    this.#userCounters.set(0, counters.user);
    this.#skipped = skippedRecords;
    this.#output = sumOf(parts);
    const names = this.#steps.flatMap((step) => (step as StepRecord).description?.outputs ?? []);
    if (names.length === 0) return;
    this.#outputs = [...new Set(names)].map((name) => {
      return { name, ...sumOf(partsOfOutput(name, parts)) };
    });
  }

  /** The last step of a pipeline writes the output. That of a dataset is known at the end. */
  #count(record: StepRecord): void {
    const { step, counters, description } = record;
    this.#input.set(record, counters);
    if (description !== undefined || step !== this.#stepCount - 1) return;
    this.#output = { records: counters.REDUCE_OUTPUT_RECORDS, bytes: counters.REDUCE_OUTPUT_BYTES };
  }
}

function phaseOf(steps: readonly StepRecorder[], phase: "map" | "reduce"): PhaseCount {
  const counts = steps.map((step) => step.phase(phase));
  return {
    completed: counts.reduce((sum, { completed }) => sum + completed, 0),
    tasks: counts.reduce((sum, { tasks }) => sum + tasks, 0),
  };
}

function shownCounters(ofSteps: Iterable<Counters["user"]>): Counters["user"] {
  const sums = new Map<string, number>();
  for (const [name, count] of [...ofSteps].flatMap((user) => Object.entries(user))) {
    if (sums.size >= USER_COUNTERS_SHOWN_MAX && !sums.has(name)) continue;
    sums.set(name, (sums.get(name) ?? 0) + count);
  }
  return Object.fromEntries(sums);
}

/** A clock that starts at the time of day, and does not jump when somebody sets the system's clock. */
function monotonicClock(): () => number {
  const originMs = Date.now() - process.uptime() * 1000;
  return () => originMs + process.uptime() * 1000;
}
