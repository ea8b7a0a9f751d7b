/**
 * Takes a whole step from the cache, if it has all its tasks. Then no slot runs, and the map
 * outputs are not read. Parts are put in place, and runs are promised to later steps.
 */

import { rmSync } from "node:fs";
import { sumCounters } from "../api/results/counters.ts";
import type { Settings } from "../base/settings.ts";
import {
  filesOf,
  fits,
  type KeptTask,
  type KeyedSpec,
  restoreTask,
  type TaskResult,
} from "../engine/cache/attempt/kept-task.ts";
import { isEmpty } from "../engine/cache/reads.ts";
import { Entries, type Entry } from "../engine/cache/store/entries.ts";
import { type Ticket, taskKeysOf } from "../engine/cache/ticket.ts";
import { throwIfCancelled } from "../engine/plan/cancellation.ts";
import type { StepOutcome, StepPlan } from "../engine/plan/executor.ts";
import { shownWarnings } from "../engine/plan/report/input-warnings.ts";
import { type TaskWork, taskSpec } from "../engine/task/task-spec.ts";
import { isRemoteUrl } from "../files/stores/remote-stores.ts";
import type { ThreadExecutorOptions } from "./local-step.ts";
import type { KeptRun, PromisedRuns } from "./promised-runs.ts";
import { reduceWork } from "./task-specs.ts";

const NO_SKIPS = { skipsLeft: 0, memoryBytes: 0 };

/** Undefined if the step has to run. Its tasks may still be taken from the cache, one by one. */
export async function cachedStep(
  plan: StepPlan,
  directory: string,
  { settings, run, signal, warn }: ThreadExecutorOptions,
  promised: PromisedRuns,
): Promise<StepOutcome | undefined> {
  const ticket = JSON.parse(plan.cache!) as Ticket;
  const { location, recompute, maySkip } = ticket;
  const { splits, output, label } = plan;
  const keys = taskKeysOf(ticket, splits);
  // Slots upload, and download, at the same time.
  const isFar =
    isRemoteUrl(location) || (output.kind === "part" && isRemoteUrl(output.committer.output));
  if (recompute || maySkip || isFar || keys.includes(undefined)) return undefined;
  const entries = await Entries.at(location);
  const found: Entry<KeptTask>[] = [];
  for (const key of keys.reverse()) {
    const entry = await entries.read<KeptTask>(key!);
    // After a read, only the bytes of its input tell whether the result of a reduce holds.
    if (entry === undefined || !isEmpty(entry.value.reads) || !fits(entry.value, NO_SKIPS))
      return undefined;
    found.push(entry);
  }
  const keptRuns = new Map<string, KeptRun>();
  const restore: Entries["restore"] = async (key, file, path, isRun) => {
    const kept = { bytes: file.bytes, restore: () => entries.restore(key, file, path, isRun) };
    if (!isRun || !promised.mayPromise) return await kept.restore();
    keptRuns.set(path, kept);
    return true;
  };
  const done: { spec: KeyedSpec; result: TaskResult }[] = [];
  for (const [index, entry] of found.reverse().entries()) {
    throwIfCancelled(signal);
    const task = index < splits.length ? index : index - splits.length;
    const work: TaskWork =
      index < splits.length ? { kind: "map", split: splits[task]! } : reduceWork(plan, task, 0, []);
    const spec = specOf(plan, work, { settings, run, directory, task });
    const result = await restoreTask({ restore }, entry, spec, { onAlive: () => undefined });
    if (result !== undefined) done.push({ spec, result });
    else {
      // An attempt must not write through a link into the cache.
      const files = done.flatMap((each) => filesOf(each.result, each.spec));
      for (const { path } of files.filter(({ path }) => path !== "")) rmSync(path, { force: true });
      return undefined;
    }
  }
  const warnings = new Set<string>();
  const runs = [];
  for (const { spec, result } of done) {
    const { kind: phase, task } = spec;
    for (const warning of shownWarnings(result.warnings, warnings)) warn(warning);
    plan.files.keep(label, { phase, task, attempt: 0 }, result);
    const written = result.kind === "reduce" ? result.written : undefined;
    if (written?.kind === "step") runs.push(written.run);
    else if (written && output.kind === "part") output.committer.commitTask(task, 0, written.part);
  }
  const counted = plan.runs === undefined ? done.map(({ result }) => result.counters) : [];
  const files = done.flatMap(({ result }) => result.files ?? []);
  const outcome = { runs, files, counters: sumCounters(counted), skipped: plan.skipped };
  promised.add(plan, outcome, keptRuns);
  return outcome;
}

function specOf(
  { label, work, previous, partitions }: StepPlan,
  taskWork: TaskWork,
  place: { settings: Settings; run: string; directory: string; task: number },
): KeyedSpec {
  const { settings, run, directory, task } = place;
  const facts = {
    step: label.step,
    work,
    settings,
    previous,
    partitions,
    boundaries: undefined,
    run,
  };
  const fileName = `${taskWork.kind}-${task}-0`;
  const attempt = { task, attempt: 0, directory, fileName, skip: [], skipsLeft: 0 };
  return taskSpec(facts, attempt, taskWork) as KeyedSpec;
}
