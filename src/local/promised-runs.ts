/**
 * The runs of steps that were taken from the cache. A run is put in place and checked only when a
 * step that really runs is going to read it. So the size of earlier results costs no time.
 *
 * What always holds: a run is promised only while all runs before it are. So if the cache has lost
 * one, its step can run again.
 */

import { existsSync, renameSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { SheafError } from "../base/error.ts";
import type { StepOutcome, StepPlan } from "../engine/plan/executor.ts";
import type { Work } from "../engine/query/operators/work.ts";
import { makeFolder, removedSoFar } from "../files/commit/folders.ts";
import { storedPaths } from "../files/commit/step-runs.ts";

/** A run in the cache. */
export interface KeptRun {
  readonly bytes: number;
  /** False if it is missing or damaged. */
  restore(): Promise<boolean>;
}

/** Runs a step in a new folder, without events. */
type RunAgain = (planIn: (folder: string) => StepPlan) => Promise<[StepPlan, StepOutcome]>;

export class PromisedRuns {
  /** False once a step has written runs itself, which are gone when they have been read. */
  mayPromise = true;
  readonly #runAgain: RunAgain;
  /** `index` is the position of the path among `pathsOf` its step. */
  readonly #byPath = new Map<string, KeptRun & { plan: StepPlan; index: number }>();
  #last: Promise<void> = Promise.resolve();

  constructor(runAgain: RunAgain) {
    this.#runAgain = runAgain;
  }

  add(plan: StepPlan, outcome: StepOutcome, byPath: ReadonlyMap<string, KeptRun>): void {
    for (const [index, path] of pathsOf(plan, outcome).entries()) {
      const run = byPath.get(path);
      if (run !== undefined) this.#byPath.set(path, { ...run, plan, index });
    }
  }

  /** Puts the runs in place that this step reads. Steps take turns, since they may share runs. */
  provideFor(plan: StepPlan): Promise<void> {
    this.mayPromise = false;
    this.#last = this.#last.then(() => this.#provideFor(plan));
    return this.#last;
  }

  async #provideFor({ splits, runs = [], work }: StepPlan): Promise<void> {
    const { sides = [] } = JSON.parse(work ?? "{}") as Partial<Work>;
    const files = splits.flatMap(({ segments }) => segments.map(({ file }) => file));
    const made = new Map<StepPlan, string[]>();
    for (const { path } of [...files, ...runs, ...sides.flatMap((side) => side.runs)]) {
      const promised = this.#byPath.get(path);
      if (promised === undefined || existsSync(path)) continue;
      makeFolder(dirname(path));
      if (await promised.restore()) continue;
      const { plan, index, bytes } = promised;
      if (!made.has(plan)) made.set(plan, await this.#compute(plan));
      const again = made.get(plan)![index];
      if (again === undefined || statSync(again).size !== bytes) throw otherResult(plan);
      renameSync(again, path);
    }
  }

  /** Returns the paths of the step's new files. */
  async #compute(plan: StepPlan): Promise<string[]> {
    // The folders of the runs that it reads are made again, so their removal must have ended.
    await removedSoFar();
    await this.#provideFor(plan);
    return pathsOf(...(await this.#runAgain((folder) => writingTo(folder, plan))));
  }
}

/** Later steps were planned with the sizes that the cache had. */
function otherResult({ label }: StepPlan): SheafError {
  return new SheafError(
    "USER_CODE",
    `Cannot continue: the cache had lost a result of step ${label.step + 1}, and its functions ` +
      "now give another one. The cache has the new result. Run the command again.",
  );
}

function pathsOf({ work }: StepPlan, outcome: StepOutcome): string[] {
  return storedPaths(outcome, (JSON.parse(work ?? "{}") as Partial<Work>).outputs);
}

/** The side files of the step are in the output already. */
function writingTo(location: string, usual: StepPlan): StepPlan {
  const plan = { ...usual, files: usual.files.holding(() => ({ bad: [], log: "" })) };
  if (plan.work === undefined) return { ...plan, output: { kind: "step", location } };
  const work = JSON.parse(plan.work) as Work;
  const outputs = work.outputs.map(({ id }) => ({ id, location }));
  return { ...plan, work: JSON.stringify({ ...work, outputs }) };
}
