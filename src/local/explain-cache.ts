/**
 * Tells what a run would take from its cache, for `sheaf explain`. It plans the steps as the run
 * would, and answers each from the heads of its entries. It ends after the first steps that would
 * have to run, because the plan of later ones follows from their results.
 */

import { sumCounters } from "../api/results/counters.ts";
import type { JobEvent, StepLabel } from "../api/results/report.ts";
import type { LoadedJob } from "../engine/bundle/load-bundle.ts";
import { fits, type KeptTask } from "../engine/cache/attempt/kept-task.ts";
import { Entries } from "../engine/cache/store/entries.ts";
import { reduceKeyOf, type Ticket } from "../engine/cache/ticket.ts";
import type { StepOutcome, StepPlan } from "../engine/plan/executor.ts";
import { bindInputs } from "../engine/plan/input/given-inputs.ts";
import { listInputs } from "../engine/plan/input/job-input.ts";
import { planInputs } from "../engine/plan/input/plan-input.ts";
import { type RunOptions, resolveOptions } from "../engine/plan/options.ts";
import { programOf } from "../engine/plan/program-of.ts";
import { type ReadyRun, StepRunner } from "../engine/plan/run-steps.ts";
import type { OutputCommitter, StepRuns } from "../files/commit/output-committer.ts";
import { LeftOutNames } from "../files/find/left-out-names.ts";
import type { CacheUse } from "../history/cache-words.ts";
import { labelKey } from "../history/step-graph.ts";

export interface ExpectedUse extends StepLabel, CacheUse {
  /** Set if the keys of its reduce tasks are known only when they have their input. */
  readonly isOpen: boolean;
}

/** Ends the planning. */
class WouldRun extends Error {}

/** Names the places of runs, and makes none. */
const NO_RUNS: StepRuns = { open: labelKey, remove: () => undefined };

/** `environment` is that of `--env`. Throws what a run would throw before its first task. */
export async function explainCache(
  loaded: LoadedJob,
  given: RunOptions,
  environment: Readonly<Record<string, string>>,
): Promise<ExpectedUse[]> {
  const options = { ...resolveOptions(given), allowsLargeSplits: true };
  const stated = await programOf(loaded, options.params);
  const leftOut = new LeftOutNames();
  const patterns = bindInputs(stated.inputs, given.inputs);
  const found = await planInputs(patterns, options.cwd, leftOut);
  const reasons = new Map<string, string | undefined>();
  const uses: ExpectedUse[] = [];
  const runStep = async (plan: StepPlan): Promise<StepOutcome> => {
    const { label, splits, partitions } = plan;
    const [maps, reduces, hasReads] = await keptResults(plan, options.memoryBytes);
    const counters = { CACHED_MAP_TASKS: maps.length, CACHED_REDUCE_TASKS: reduces.length };
    const cacheReason = reasons.get(labelKey(label));
    const isOpen =
      (options.skipBadRecords > 0 || hasReads) &&
      reduces.length === 0 &&
      maps.length === splits.length &&
      partitions > 0;
    uses.push({
      ...label,
      maps: splits.length,
      reduces: partitions,
      counters,
      cacheReason,
      isOpen,
    });
    if (hasReads || maps.length < splits.length || reduces.length < partitions)
      throw new WouldRun();
    return outcomeOf([...maps, ...reduces], plan);
  };
  const run: ReadyRun = {
    bundle: loaded.bundle,
    program: await stated.writingTo(given),
    files: await listInputs(stated, found),
    patterns,
    leftOut,
    options,
    executor: { isLocal: true, runStep },
    // The planners use no more of it before the commit.
    committer: {
      stepRuns: NO_RUNS,
      adoptParts: async () => {},
    } as Partial<OutputCommitter> as OutputCommitter,
    stepRuns: NO_RUNS,
    workDirectory: "",
    signal: undefined,
    onEvent: (event: JobEvent) => {
      if (event.type === "step-started") reasons.set(labelKey(event), event.cacheReason);
    },
    startMs: 0,
    environment,
    isReadOnly: true,
  };
  const runner = new StepRunner(run);
  try {
    await run.program.run(run, runner);
  } catch (error) {
    if (!(error instanceof WouldRun)) throw error;
  } finally {
    await runner.cache?.close();
  }
  return uses;
}

type Results = KeptTask["result"][];

/**
 * The results of the map tasks, and of the reduce tasks, that the cache has, and if any read files.
 */
async function keptResults(
  plan: StepPlan,
  memoryBytes: number,
): Promise<[Results, Results, boolean]> {
  if (plan.cache === undefined) return [[], [], false];
  const { location, recompute, reduces, maySkip } = JSON.parse(plan.cache) as Ticket;
  const entries = await Entries.at(location);
  const limits = { skipsLeft: plan.skippedMax - plan.skipped, memoryBytes };
  let hasReads = false;
  const resultsOf = async (keys: readonly (string | undefined)[]): Promise<Results> => {
    const results: Results = [];
    for (const key of recompute ? [] : keys) {
      const kept = key === undefined ? undefined : (await entries.read<KeptTask>(key))?.value;
      if (kept === undefined || !fits(kept, limits)) continue;
      hasReads ||= kept.reads.files.length > 0;
      results.push(kept.result);
    }
    return results;
  };
  const maps = await resultsOf(plan.splits.map(({ cacheKey }) => cacheKey));
  const tasks = Array.from({ length: reduces === undefined ? 0 : plan.partitions }, (_, at) => at);
  const keyOf = (task: number) => reduceKeyOf(reduces!, task);
  return [
    maps,
    maySkip || hasReads || maps.length < plan.splits.length
      ? []
      : await resultsOf(tasks.map(keyOf)),
    hasReads,
  ];
}

function outcomeOf(results: Results, { skipped, label }: StepPlan): StepOutcome {
  const runs = results.flatMap((result, index) =>
    result.kind === "reduce" && result.written?.kind === "step"
      ? { ...result.written.run, path: `${labelKey(label)}/${index}` }
      : [],
  );
  const files = results.flatMap(({ files = [] }, task) =>
    files.map((file, index) => ({ ...file, name: `${task}-${index}` })),
  );
  return { runs, files, counters: sumCounters(results.map(({ counters }) => counters)), skipped };
}
