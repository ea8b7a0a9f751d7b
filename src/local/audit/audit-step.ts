/**
 * Runs a sample of a step's tasks a second time, and reports those with different results. If the
 * functions of a job depend on the time, on random numbers or on the order of answers, a task that
 * is repeated after a failure may contradict the results of other tasks.
 *
 * What always holds: the run uses each task's first result. The second result is removed.
 */

import { rmSync } from "node:fs";
import { join } from "node:path";
import { assert } from "../../base/assert.ts";
import { taskIndex } from "../../base/ids.ts";
import type { StepPlan } from "../../engine/plan/executor.ts";
import type { JobState, Phase } from "../../engine/scheduler/state.ts";
import type { MapOutput } from "../../engine/shuffle/map-output.ts";
import type { NondeterministicCall } from "../../engine/slot/nondeterminism-watch.ts";
import type { AnyTaskResult, AnyTaskSpec, ReduceTaskSpec } from "../../engine/task/task-spec.ts";
import type { TaskFile } from "../../files/commit/part/written.ts";
import type { RunRegion } from "../../files/commit/region.ts";
import { auditWarning } from "../../history/audit-warning.ts";
import { stepName } from "../../history/step-graph.ts";
import type { SlotPool } from "../slot-pool.ts";
import type { TaskSpecs } from "../task-specs.ts";
import { byKeys, firstDifference } from "./first-difference.ts";

/** At most this many differences get a warning each. The rest are only counted. */
const DIFFERENCES_SHOWN_MAX = 5;

/** A step that is done, before its intermediate files are removed. */
export interface DoneStep {
  readonly plan: StepPlan;
  readonly job: JobState;
  readonly specs: TaskSpecs;
  readonly pool: SlotPool;
  /** The output run of each partition; empty for the last step. */
  readonly runs: readonly RunRegion[];
  /** The files of the winning attempts, by task. */
  readonly files: Readonly<Record<Phase, readonly (readonly TaskFile[])[]>>;
  readonly directory: string;
}

/** The result of an audit. */
export interface AuditResult {
  /** How many tasks ran again. */
  readonly tasks: number;
  /** A message for each task whose second result was different. */
  readonly differences: readonly string[];
}

interface AuditedTask {
  readonly phase: Phase;
  readonly task: number;
}

/** How a task ended when it ran again. */
interface Repeated {
  /** Undefined if it failed. */
  readonly result: AnyTaskResult | undefined;
  readonly error: string;
  readonly nondeterministicCalls: readonly NondeterministicCall[];
}

/** `share` is the fraction of each phase's tasks that run again. At least one task does. */
export async function auditStep(step: DoneStep, share: number): Promise<AuditResult> {
  const { plan, job, pool } = step;
  // Such a step only converts the sorted runs of a repeated step to parts. It calls none of the
  // job's functions.
  if (plan.runs !== undefined) return { tasks: 0, differences: [] };
  const tasks: AuditedTask[] = [
    ...sampleOf(job.map.count, share).map((task) => ({ phase: "map" as const, task })),
    ...(hasOwnSink(plan) ? [] : sampleOf(job.reduce.count, share)).map((task) => ({
      phase: "reduce" as const,
      task,
    })),
  ];
  const found: (string | undefined)[] = [];
  const left = tasks.entries();
  const auditor = new StepAuditor(step);
  const audit = async (): Promise<void> => {
    for (const [index, task] of left) found[index] = await auditor.audit(task);
  };
  await Promise.all(Array.from({ length: pool.size }, audit));
  return { tasks: tasks.length, differences: found.filter((text) => text !== undefined) };
}

const GOLDEN_RATIO = 0.618033988749895;

/**
 * Picks the indices of some tasks, spread over all tasks. The choice is deterministic. The indices
 * are not evenly spaced, because the input may have a pattern: every second task may read the first
 * half of a file.
 */
export function sampleOf(count: number, share: number): number[] {
  const size = Math.min(count, Math.max(1, Math.round(count * share)));
  const rank = (index: number): number => ((index + 1) * GOLDEN_RATIO) % 1;
  return Array.from({ length: count }, (_, index) => index)
    .sort((a, b) => rank(a) - rank(b))
    .slice(0, size)
    .sort((a, b) => a - b);
}

/** Whether the job has its own sink, which would get the results twice. */
function hasOwnSink({ code: { job }, output }: StepPlan): boolean {
  return output.kind === "part" && job?.definition.output?.(job.params).sink !== undefined;
}

/** Turns the result of an audit into warnings. */
export function shownDifferences({ tasks, differences }: AuditResult): string[] {
  const shown = differences.slice(0, DIFFERENCES_SHOWN_MAX);
  if (differences.length === shown.length) return shown;
  return [...shown, `Of ${tasks} tasks that ran again, ${differences.length} gave another result.`];
}

class StepAuditor {
  readonly #step: DoneStep;
  #repeated = 0;

  constructor(step: DoneStep) {
    this.#step = step;
  }

  /** Runs the task again, and describes the difference. Returns undefined if there is none. */
  async audit(task: AuditedTask): Promise<string | undefined> {
    const spec = this.#specOf(task);
    if (spec.work !== undefined) return await this.#auditDataset(task, spec);
    const again = await this.#repeat(spec);
    const { result } = again;
    try {
      const difference =
        result === undefined ? again.error : await this.#differenceIn(task, result);
      return (
        difference && auditWarning(nameOf(task), difference, inWords(again.nondeterministicCalls))
      );
    } finally {
      if (result?.kind === "map") rmSync(result.output.path, { force: true });
      if (spec.kind === "reduce") rmSync(spec.outputPath, { force: true });
    }
  }

  async #auditDataset(audited: AuditedTask, spec: AnyTaskSpec): Promise<string | undefined> {
    const { datasetDifference, hasBranches } = await import("./dataset-audit.ts");
    const { job, files, plan } = this.#step;
    const { phase, task } = audited;
    let calls = "";
    const difference = await datasetDifference({
      spec,
      files: files[phase][task] ?? [],
      regions: phase === "map" ? (job.map.tasks[task]!.result as MapOutput) : undefined,
      repeat: async (again) => {
        const { result, error, nondeterministicCalls } = await this.#repeat(again);
        calls ||= inWords(nondeterministicCalls);
        return result === undefined || result.kind === "sample" ? error : result;
      },
    });
    const name = `${nameOf(audited)} of ${stepName({ ...plan.label, description: plan.description })}`;
    return difference && auditWarning(name, difference, calls, hasBranches(spec));
  }

  async #differenceIn(task: AuditedTask, result: AnyTaskResult): Promise<string | undefined> {
    const { job, runs, plan } = this.#step;
    const { key, value, result: resultCodec } = plan.code.job!.definition;
    if (result.kind === "map") {
      const { path, regions } = job.map.tasks[task.task]!.result as MapOutput;
      for (const [partition, region] of regions.entries()) {
        const second = { path: result.output.path, ...result.output.regions[partition]! };
        const difference = await firstDifference(
          { path, ...region },
          second,
          byKeys({ key, value }),
        );
        if (difference !== undefined) return difference;
      }
      return undefined;
    }
    assert(result.kind === "reduce", "only map and reduce tasks are audited");
    const written = result.written!;
    if (written.kind === "step") {
      return await firstDifference(
        runs[task.task]!,
        written.run,
        byKeys({ key, value: resultCodec }),
      );
    }
    assert(plan.output.kind === "part", "the last step writes parts");
    const { bytes, crc32 } = plan.output.committer.parts[task.task]!;
    if (bytes === written.part.bytes && crc32 === written.part.crc32) return undefined;
    return (await this.#differenceInRecords(task)) ?? "its part had other bytes";
  }

  /**
   * Finds the first record that differs. Parts may be compressed, so the task runs two more times
   * and writes its records as runs, which can be compared.
   */
  async #differenceInRecords(task: AuditedTask): Promise<string | undefined> {
    const { key, result: value } = this.#step.plan.code.job!.definition;
    const runs: RunRegion[] = [];
    try {
      for (let time = 0; time < 2; time++) {
        const spec = this.#specOf(task) as ReduceTaskSpec;
        const { result } = await this.#repeat({ ...spec, output: "step" });
        if (result?.kind !== "reduce" || result.written?.kind !== "step") return undefined;
        runs.push(result.written.run);
      }
      return await firstDifference(runs[0]!, runs[1]!, byKeys({ key, value }));
    } finally {
      for (const { path } of runs) rmSync(path, { force: true });
    }
  }

  async #repeat(spec: AnyTaskSpec): Promise<Repeated> {
    const answer = await this.#step.pool.run(spec).answer;
    if (answer.type === "succeeded") {
      return {
        result: answer.result,
        error: "",
        nondeterministicCalls: answer.nondeterministicCalls ?? [],
      };
    }
    const [error = ""] = answer.failure.message.split("\n", 1);
    return {
      result: undefined,
      error: `it failed the second time: ${error}`,
      nondeterministicCalls: [],
    };
  }

  /** Returns the spec of the task's winning attempt, but with new output files. */
  #specOf({ phase, task }: AuditedTask): AnyTaskSpec {
    const { specs, job, directory } = this.#step;
    const attempt = job[phase].tasks[task]!.nextAttempt;
    const spec = specs.of({ phase, task: taskIndex(task), attempt });
    const own = {
      fileName: `audit-${this.#repeated++}`,
      // The records that the first attempt skipped already count against the job's limit. This
      // attempt must be able to skip them again, so it gets the full limit.
      skipsLeft: job.limits.skippedMax,
      reportsNondeterminism: true,
    };
    if (spec.kind !== "reduce") return { ...spec, ...own };
    const outputPath = join(directory, `${own.fileName}.part`);
    return { ...spec, ...own, outputPath, upload: undefined };
  }
}

function nameOf({ phase, task }: AuditedTask): string {
  return `${phase} task ${task}`;
}

function inWords(calls: readonly NondeterministicCall[]): string {
  return calls.map(({ name, place }) => `${name} at ${place}`).join(", ");
}
