/**
 * Follows the attempts of a step on Spark, for the events and the history of the run. It numbers
 * the attempts of each task in the order in which it learns of them.
 *
 * A *note* announces the start or the end of an attempt. It may arrive twice: directly from the
 * task runner (the Node process on the executor), and again in the task's final report. It is
 * counted only once.
 */

import type { AttemptLabel } from "../../api/context.ts";
import { type Failure, failureInWords } from "../../api/results/failure.ts";
import type { JobEvent } from "../../api/results/report.ts";
import type { StepPlan } from "../../engine/plan/executor.ts";
import type { Phase } from "../../engine/scheduler/state.ts";
import type { AttemptRecorder, EndedAttempt } from "../../history/attempt-recorder.ts";
import type { AttemptNote, RunnerProgress, SparkTask, TaskReport } from "../messages.ts";
import { type ExecutorSlots, executorName } from "./executor-slots.ts";

const RUNNER_ENDED = failureInWords(
  "lost",
  "CLUSTER_UNREACHABLE",
  "Its executor has ended, or Spark has ended the task.",
);
const OUTPUT_LOST =
  "An executor has ended, and the output of its finished map tasks is lost. Spark runs them again.";

export interface AttemptOnExecutor {
  readonly label: AttemptLabel;
  readonly sparkTask: SparkTask;
  readonly isBackup: boolean;
  /** Whether it repeats a completed map task whose output was lost. */
  readonly isRepeat: boolean;
  progress: RunnerProgress | undefined;
}

/** The state of the tasks of one phase, as far as the client knows it. */
export interface PhaseAttempts {
  /** The tasks whose result the client has. */
  readonly completed: Set<number>;
  /** By task, the last progress of a successful attempt whose report has not arrived yet. */
  readonly unreported: Map<number, RunnerProgress | undefined>;
  /** By task, how many attempts have begun. */
  readonly begun: Map<number, number>;
  retries: number;
  backups: number;
}

export interface StepAttemptsOptions {
  readonly plan: StepPlan;
  readonly slots: ExecutorSlots;
  readonly recorder: AttemptRecorder | undefined;
  readonly onEvent: (event: JobEvent) => void;
  readonly warn: (message: string) => void;
}

export class StepAttempts {
  readonly phases: Readonly<Record<Phase, PhaseAttempts>> = {
    map: { completed: new Set(), unreported: new Map(), begun: new Map(), retries: 0, backups: 0 },
    reduce: {
      completed: new Set(),
      unreported: new Map(),
      begun: new Map(),
      retries: 0,
      backups: 0,
    },
  };
  /** The running attempts, by Spark's task attempt id. */
  readonly running = new Map<number, AttemptOnExecutor>();
  /** The console output of failed attempts. The caller stores the entries and empties the list. */
  readonly logs: { readonly label: AttemptLabel; readonly log: string }[] = [];
  readonly #options: StepAttemptsOptions;
  /** By Spark's task attempt id: the time of the latest note, and the number of its attempt. */
  readonly #latest = new Map<number, { atMs: number; attempt: number }>();

  constructor(options: StepAttemptsOptions) {
    this.#options = options;
  }

  /** Applies the notes in a report, and returns the task's last attempt. */
  reported({ sparkTask, notes, atMs }: TaskReport): AttemptLabel {
    for (const note of notes) this.noted(sparkTask, note, atMs - note.atMs);
    this.phases[sparkTask.phase].unreported.delete(sparkTask.task);
    return {
      phase: sparkTask.phase,
      task: sparkTask.task,
      attempt: this.#latest.get(sparkTask.sparkId)?.attempt ?? 0,
    };
  }

  noted(sparkTask: SparkTask, note: AttemptNote, agoMs = 0): void {
    const latest = this.#latest.get(sparkTask.sparkId) ?? { atMs: -1, attempt: 0 };
    if (note.atMs <= latest.atMs) return;
    this.#latest.set(sparkTask.sparkId, latest);
    latest.atMs = note.atMs;
    if (note.type === "started") {
      latest.attempt = this.#begin(sparkTask, agoMs);
      return;
    }
    const attempt = this.running.get(sparkTask.sparkId);
    if (attempt === undefined) return;
    const { metrics, counters } = note;
    if (note.type === "succeeded") {
      const { completed, unreported } = this.phases[sparkTask.phase];
      if (!completed.has(sparkTask.task)) unreported.set(sparkTask.task, attempt.progress);
      return this.#end(attempt, {
        outcome: "succeeded",
        metrics,
        counters,
        keys: note.keys,
        agoMs,
      });
    }
    const { failure, retry, log } = note;
    this.#end(attempt, { outcome: failure.kind, metrics, counters, agoMs });
    if (retry && log !== "") this.logs.push({ label: attempt.label, log });
    this.#reportFailure(attempt, failure, retry);
  }

  runnerEnded(id: string): void {
    for (const attempt of this.running.values()) {
      if (attempt.sparkTask.runner.id !== id) continue;
      const { phase, task } = attempt.label;
      // Spark kills the other attempt of a task that has succeeded.
      const isKilled = this.phases[phase].completed.has(task) && !attempt.isRepeat;
      this.#end(attempt, { outcome: isKilled ? "killed" : "lost" });
      if (!isKilled) this.#reportFailure(attempt, RUNNER_ENDED, true);
    }
  }

  #begin(sparkTask: SparkTask, agoMs: number): number {
    const { phase, task } = sparkTask;
    const known = this.phases[phase];
    const attempt = known.begun.get(task) ?? 0;
    known.begun.set(task, attempt + 1);
    const isSameTask = ({ label }: AttemptOnExecutor) =>
      label.phase === phase && label.task === task;
    const isBackup = attempt > 0 && [...this.running.values()].some(isSameTask);
    if (attempt > 0) known.retries++;
    if (isBackup) known.backups++;
    const isRepeat = phase === "map" && !isBackup && known.completed.has(task);
    if (isRepeat) this.#options.warn(OUTPUT_LOST);
    known.unreported.delete(task);
    const label = { phase, task, attempt };
    this.running.set(sparkTask.sparkId, {
      label,
      sparkTask,
      isBackup,
      isRepeat,
      progress: undefined,
    });
    const slot = this.#options.slots.slotOf(sparkTask.runner);
    this.#options.recorder?.attemptStarted(this.#options.plan.label, {
      ...label,
      slot,
      isBackup,
      agoMs,
    });
    return attempt;
  }

  #end({ label, sparkTask }: AttemptOnExecutor, how: Omit<EndedAttempt, keyof AttemptLabel>): void {
    this.running.delete(sparkTask.sparkId);
    this.#options.recorder?.attemptEnded(this.#options.plan.label, { ...label, ...how });
  }

  #reportFailure(
    { label, sparkTask, isBackup }: AttemptOnExecutor,
    failure: Failure,
    retry: boolean,
  ): void {
    const { plan, onEvent } = this.#options;
    const worker = executorName(sparkTask.runner);
    const ended = { ...label, failure, retry, worker, ...(isBackup && { backup: true as const }) };
    onEvent({ type: "attempt-failed", ...plan.label, ...ended });
  }
}
