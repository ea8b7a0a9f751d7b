/**
 * Stores the tasks that have failed or skipped records, so that `sheaf replay` can run them again.
 * It does nothing until a task fails.
 *
 * What always holds: an error in this module never changes the result of the run.
 */

import type { ErasedDefinition } from "../../api/job.ts";
import type { BadRecord, Failure, RecordOrigin } from "../../api/results/failure.ts";
import type { ErrorCode } from "../../base/error.ts";
import { packBundle } from "../../engine/bundle/packed-bundle.ts";
import type { StepPlan } from "../../engine/plan/executor.ts";
import type { JobFailure } from "../../engine/scheduler/state.ts";
import type { SlotJob } from "../../engine/slot/slot.ts";
import type { AnyTaskSpec } from "../../engine/task/task-spec.ts";
import { ReplayStore } from "../../history/replay/replay-store.ts";
import {
  REPLAY_FILE_FORMAT,
  type ReplayableRecord,
  type ReplayableTask,
} from "../../history/replay/replayable-run.ts";
import { replayCommandLine } from "../../history/replay-command.ts";
import { type CopiedRegions, copyRecord, copyRegions, regionsOf } from "./kept-regions.ts";
import { copySides } from "./kept-sides.ts";

/** If more tasks fail, the earliest ones are dropped. */
const TASKS_MAX = 100;
/** At most this many bad records are kept for one task. */
const RECORDS_MAX = 1000;
/** At most this many bytes of intermediate files are copied in a run. */
const CONTENT_BYTES_MAX = 16 * 1024 * 1024;
/** The same for the sides of datasets, which the tasks of a step share. */
const SIDES_BYTES_MAX = 64 * 1024 * 1024;
/** The time limit for finding the failed record in large intermediate files. */
const SEARCH_MS_MAX = 5000;

/** The errors that the job's code or a record may cause. A replay does not help with others. */
const JOB_CODES: ReadonlySet<ErrorCode> = new Set([
  "JOB_INVALID",
  "RECORD_INVALID",
  "RECORD_TOO_LARGE",
  "TASK_TIMEOUT",
  "THREAD_DIED",
  "TOO_MANY_BAD_RECORDS",
  "USER_CODE",
  "VALUE_INVALID",
]);

/** The options that `sheaf run` passes for storing its failed tasks. */
export interface FailedTasksOptions {
  /** The history folder (see `historyPlace`). */
  readonly folder: string;
  /** The names of the variables that `--env` has set. */
  readonly variables: readonly string[];
}

/** The running job, as its slots get it. */
type KeptJob = Pick<SlotJob, "bundle" | "definitionIndex" | "params">;

/** A task, and the definition of its step. */
interface NotedTask {
  readonly task: Omit<ReplayableTask, "content" | "isOneRecord">;
  /** Undefined for a dataset. */
  readonly definition: ErasedDefinition | undefined;
  /** Undefined until the end of its step, when its intermediate files are copied. */
  kept: ReplayableTask | undefined;
}

export class FailedTasks {
  readonly #options: FailedTasksOptions;
  readonly #id: string;
  readonly #output: string;
  readonly #job: KeptJob;
  /** By step, phase and index, in the order in which they failed. */
  readonly #tasks = new Map<string, NotedTask>();
  #roomBytes = CONTENT_BYTES_MAX;
  /** By the `work` of their step. */
  readonly #sides = new Map<string, Uint8Array>();
  #sidesRoomBytes = SIDES_BYTES_MAX;

  /** `id` identifies the run, and `output` is an absolute path or a URL. */
  constructor(options: FailedTasksOptions, id: string, output: string, job: KeptJob) {
    this.#options = options;
    this.#id = `r-${id}`;
    this.#output = output;
    this.#job = job;
  }

  /** Records a failed attempt. */
  failed(plan: StepPlan, spec: AnyTaskSpec, { code, message, record }: Failure): void {
    if (!JOB_CODES.has(code)) return;
    const [error] = message.split("\n", 1);
    this.#note(plan, spec, error, record === undefined ? [] : [placeOf(record)]);
  }

  /** Records an attempt that has succeeded, but has skipped these records. */
  skipped(plan: StepPlan, spec: AnyTaskSpec, bad: readonly BadRecord[]): void {
    if (bad.length > 0) this.#note(plan, spec, undefined, bad.slice(0, RECORDS_MAX).map(placeOf));
  }

  #note(
    { label, code }: StepPlan,
    spec: AnyTaskSpec,
    error: string | undefined,
    records: readonly ReplayableRecord[],
  ): void {
    if (spec.kind === "sample") return;
    const offsetUnit = spec.kind === "map" ? code.formatOf(spec.split).offsetUnit : undefined;
    const name = `${label.step}.${label.iteration}/${spec.kind}/${spec.task}`;
    this.#tasks.delete(name);
    const task = { label, spec, offsetUnit, error, records };
    this.#tasks.set(name, { task, definition: code.job?.definition, kept: undefined });
    if (this.#tasks.size > TASKS_MAX) this.#tasks.delete(this.#tasks.keys().next().value!);
  }

  /**
   * Call this when a step ends. It copies the intermediate data that the failed tasks have read,
   * because those files are removed next.
   */
  endStep(): void {
    for (const noted of this.#tasks.values()) noted.kept ??= this.#copied(noted.task);
  }

  /**
   * Call this when a task's last attempt has failed, which fails the run. Returns the command that
   * replays the task; undefined if the task cannot be stored.
   */
  async endRun({ phase, task }: Pick<JobFailure, "phase" | "task">): Promise<string | undefined> {
    const last = [...this.#tasks.values()].at(-1);
    if (last?.task.spec.kind !== phase || last.task.spec.task !== task) return undefined;
    last.kept = this.#copied(last.task) ?? (await this.#copiedRecord(last));
    if (last.kept === undefined) return undefined;
    this.endStep();
    if (!this.save()) return undefined;
    return replayCommandLine({ id: this.#id }, { phase, task });
  }

  /** Writes the file of the run, unless nothing has failed. Returns whether it was written. */
  save(): boolean {
    const tasks = [...this.#tasks.values()].flatMap(({ kept }) => kept ?? []);
    if (tasks.length === 0) return false;
    const { bundle, definitionIndex, params } = this.#job;
    const { folder, variables } = this.#options;
    try {
      return new ReplayStore(folder).save({
        format: REPLAY_FILE_FORMAT,
        id: this.#id,
        savedMs: Date.now(),
        output: this.#output,
        bundle: packBundle(bundle, { withContents: false }).bytes,
        definitionIndex,
        params,
        variables,
        tasks,
      });
    } catch {
      // Possible causes: the disk is full, the folder belongs to another user, or a param is a
      // function.
      return false;
    }
  }

  /** Adds the sides that a dataset's task needs. Undefined if there is no room for them. */
  #withSides(task: NotedTask["task"]): NotedTask["task"] | undefined {
    const { work } = task.spec;
    if (work === undefined) return task;
    const sides = this.#sides.get(work) ?? copySides(work, this.#sidesRoomBytes);
    if (sides === undefined) return undefined;
    if (!this.#sides.has(work)) this.#sidesRoomBytes -= sides.length;
    this.#sides.set(work, sides);
    return { ...task, sides };
  }

  #copied(noted: NotedTask["task"]): ReplayableTask | undefined {
    try {
      const task = this.#withSides(noted);
      if (task === undefined) return undefined;
      if (regionsOf(task.spec).length === 0) {
        return { ...task, content: undefined, isOneRecord: false };
      }
      const copied = copyRegions(task.spec, this.#roomBytes);
      return copied && this.#withContent(task, copied, false);
    } catch {
      return undefined;
    }
  }

  async #copiedRecord({ task, definition }: NotedTask): Promise<ReplayableTask | undefined> {
    const ordinal = task.records[0]?.ordinal;
    if (ordinal === undefined) return undefined;
    const signal = AbortSignal.timeout(SEARCH_MS_MAX);
    try {
      const copied = await copyRecord(definition, task.spec, ordinal, this.#roomBytes, signal);
      const withSides = this.#withSides(task);
      return copied && withSides && this.#withContent(withSides, copied, true);
    } catch {
      return undefined;
    }
  }

  #withContent(
    task: NotedTask["task"],
    copied: CopiedRegions,
    isOneRecord: boolean,
  ): ReplayableTask {
    this.#roomBytes -= copied.content.length;
    return { ...task, ...copied, isOneRecord };
  }
}

function placeOf({ ordinal = -1, file, offset }: BadRecord | RecordOrigin): ReplayableRecord {
  return { ordinal, file, offset };
}
