/**
 * Runs the waves that the planner yields. It turns each step into tasks, tells the planner what the
 * steps have stored, and removes what no step will read again. If a size is far from its estimate,
 * the rest of the run may get a new plan.
 */

import { type InputFormat, sizeOf, withoutInode } from "../../../api/input.ts";
import { countersOfRuns, sumCounters } from "../../../api/results/counters.ts";
import { noteUseOfCode } from "../../../base/cache/code-cache.ts";
import { MIB } from "../../../base/limits.ts";
import { localZone } from "../../../base/local-zone.ts";
import { taskFilePath } from "../../../files/commit/step-runs.ts";
import { userLineOf } from "../../bundle/user-line.ts";
import { has } from "../../query/expressions/walk.ts";
import { tellingPathParts } from "../../query/operators/draw.ts";
import { flowCode, hashOf } from "../../query/operators/flow-code.ts";
import { plannedArrays } from "../../query/operators/planned-arrays.ts";
import { featuresOf } from "../../query/operators/step-facts.ts";
import type { Work, WorkLink } from "../../query/operators/work.ts";
import { exchangedBy } from "../../query/operators/work.ts";
import type { WholeGraph } from "../../query/physical/add-writers.ts";
import type { Operator } from "../../query/physical/operators.ts";
import { type Inherited, planGraph, type Wave } from "../../query/physical/plan-graph.ts";
import { projectionsHash } from "../../query/physical/projections.ts";
import type { Link } from "../../query/physical/remaining.ts";
import { mixedScales } from "../../query/physical/schema/mixed-scales.ts";
import { unlessCancelled } from "../cancellation.ts";
import { placesOf } from "../input/input-places.ts";
import { unconverged } from "../report/unconverged.ts";
import type { PlannedStep, ReadyRun, StepRunner } from "../run-steps.ts";
import type { BoundGraph } from "./bind-tables.ts";
import { commitOutputs, type OutputsPlan, type WrittenFile } from "./dataset-outputs.ts";
import { describeStep, expectedSteps, rootsOf } from "./describe-step.ts";
import { type GraphInput, graphInputs } from "./graph-inputs.ts";
import { type RunStep, withGuess } from "./guessing-step.ts";
import { columnWindows } from "./step-sample.ts";
import { hashesRecords, type Stored, tasksOf } from "./step-tasks.ts";

type Locate = InputFormat<unknown, unknown>["locate"];

/** The encoded records of `from(array)` that a step may carry. A cluster keeps them in its log. */
const ARRAYS_BYTES_MAX = { local: 32 * MIB, remote: MIB };

/** A step that gives so many times more or fewer rows than estimated calls the plan into doubt. */
const MISESTIMATE_FACTOR = 4;
const REVISIONS_MAX = 4;

export class GraphRun {
  #bound: BoundGraph;
  #revision = 0;
  readonly #outputs: OutputsPlan;
  readonly #run: ReadyRun;
  readonly #runner: StepRunner;
  readonly #onPlan: (graph: WholeGraph, revision: number) => void;
  #inputs: readonly GraphInput[] = [];
  #steps = 0;
  /** For each output of the run. */
  readonly #parts: WrittenFile[][];
  /** The folders of runs that are not removed yet, with what is stored in each. */
  readonly #folders = new Map<string, Stored[]>();

  constructor(
    bound: BoundGraph,
    run: ReadyRun,
    runner: StepRunner,
    onPlan: (graph: WholeGraph, revision: number) => void,
  ) {
    this.#bound = bound;
    this.#outputs = bound.outputs;
    this.#run = run;
    this.#runner = runner;
    this.#onPlan = onPlan;
    this.#parts = bound.graph.writers.map(() => []);
  }

  get #graph(): WholeGraph {
    return this.#bound.graph;
  }

  async runAll(): Promise<void> {
    const { options, committer } = this.#run;
    let waves = await this.#begin();
    const [inputs, { graph, schemas, warnings = [] }] = [this.#inputs, this.#bound];
    await this.#runner.start({
      inputs: inputs.filter(({ records }) => records === undefined),
      partitions: options.partitions ?? 0,
      steps: this.#steps,
      namesSteps: true,
      warnings: [...mixedScales(graph, schemas), ...warnings].map(([site, message]) =>
        [userLineOf(site, this.#run.bundle).place, message].filter(Boolean).join(": "),
      ),
    });
    let next = waves.next();
    while (next.done !== true) {
      const outputs = await this.#runWave(next.value);
      const revised = await this.#revised(next.value, outputs);
      if (revised !== undefined) waves = await this.#begin(revised);
      next = waves.next(outputs);
    }
    for (const { times, site } of next.value) {
      const message = unconverged(times, "while", userLineOf(site, this.#run.bundle).place);
      this.#run.onEvent({ type: "warning", message });
    }
    await commitOutputs(committer, this.#outputs, this.#parts);
  }

  async #begin(inherited?: Inherited<Stored>) {
    const [{ graph, files }, { isInThisThread, signal }] = [this.#bound, this.#run];
    const inputs = await unlessCancelled(graphInputs(graph, files, isInThisThread), signal);
    this.#inputs = inputs;
    this.#steps = (inherited?.steps ?? 0) + [...expectedSteps({ graph, inputs }, inherited)].length;
    this.#onPlan(graph, this.#revision);
    for (const it of graph.operators.flatMap((each) => featuresOf(graph, each))) noteUseOfCode(it);
    const weights = inputs.map(({ weightBytes }) => weightBytes);
    return planGraph<Stored>(graph, weights, undefined, inherited);
  }

  /** Replaces the plan if the wave's outputs contradict their estimates, and another is cheaper. */
  async #revised(
    { steps, stored }: Wave<Stored>,
    outputs: ReadonlyMap<Operator, Stored>,
  ): Promise<Inherited<Stored> | undefined> {
    const isMisestimated = [...outputs].some(([{ id }, { records }]) => {
      const ratio = Math.max(1, records) / (this.#graph.estimates?.get(id) ?? Number.NaN);
      return Math.max(ratio, 1 / ratio) >= MISESTIMATE_FACTOR;
    });
    if (!isMisestimated || this.#revision === REVISIONS_MAX) return undefined;
    const { revisePlan } = await import("./revise-plan.ts");
    const revised = await revisePlan(this.#bound, new Map([...stored, ...outputs]));
    if (revised === undefined) return undefined;
    this.#bound = revised.bound;
    this.#revision++;
    return { stored: revised.stored, steps: steps.at(-1)!.label.step + 1 };
  }

  async #runWave(wave: Wave<Stored>): Promise<Map<Operator, Stored>> {
    const { stored, kept } = wave;
    const described = { graph: this.#graph, inputs: this.#inputs };
    const steps = wave.steps.map((step) => withGuess(step, stored, described, this.#run.options));
    for (const [location, all] of this.#folders) {
      if (all.some((each) => kept.has(each))) continue;
      this.#folders.delete(location);
      await this.#run.stepRuns.remove(location);
    }
    this.#steps = Math.max(this.#steps, ...steps.map(({ label }) => label.step + 1));
    const works = steps.map((step) => this.#workOf(step, stored));
    const plans = await Promise.all(
      steps.map((step, index) => this.#planOf(step, wave, works[index]!)),
    );
    const outcomes = await this.#runner.run(plans);
    const results = new Map<Operator, Stored>();
    const counted = [this.#runner.counters];
    for (const [index, { label, outputs, guesses, keepsBorders }] of steps.entries()) {
      const { files: all = [], counters } = outcomes[index]!;
      for (const [output, operator] of outputs.entries()) {
        const { location } = works[index]!.outputs[output]!;
        const files = all
          .filter((file) => file.output === output)
          .map((file) => ({ ...file, path: taskFilePath(location, file.name) }));
        // Its tasks either store their records, or each writes a part if the guess holds.
        if (guesses && files.length < plans[index]!.splits.length) continue;
        const result = { ...storedOf(label, files), ...(keepsBorders && { keepsBorders }) };
        results.set(operator, result);
        if (operator.kind === "write") this.#parts[operator.output] = files;
        else this.#folders.set(location, [...(this.#folders.get(location) ?? []), result]);
      }
      // Every call of `count` counts, in every round. After a wrong guess, the next step counts.
      if (!guesses || results.has(outputs[0]!) || results.has(outputs[2]!)) counted.push(counters);
    }
    this.#runner.counters = countersOfRuns([{ step: 0, counters: sumCounters(counted) }]);
    return results;
  }

  #workOf(step: RunStep, stored: ReadonlyMap<Operator, Stored>): Work {
    const { stepRuns, committer, bundle, executor } = this.#run;
    const [{ label }, { graph, rewrites, encoded }] = [step, this.#bound];
    const linksOf = (links: readonly Link[]) =>
      links.map(({ from, to, port }): WorkLink => [from.id, to.id, port]);
    // Parts stay until the end, in the output's own store. No runs have the iteration 0.
    const locationOf = ({ kind }: Operator): string =>
      kind === "write" ? committer.stepRuns.open({ ...label, iteration: 0 }) : stepRuns.open(label);
    const roots = bundle.isLive ? [] : step.inputs.map(({ root }) => root);
    const arrays = plannedArrays(
      this.#graph,
      roots,
      ARRAYS_BYTES_MAX[executor.isLocal ? "local" : "remote"],
    );
    const files = this.#inputs.map((it) =>
      !executor.isLocal && roots.includes(it.operator) ? it.bordering().map(withoutInode) : [],
    );
    const work: Work = {
      ...(arrays.length > 0 && { arrays }),
      ...(files.some((it) => it.length > 0) && { ruledOut: { zone: localZone(), files } }),
      graph: hashOf(graph),
      rewrites,
      plan: encoded,
      ...(this.#revision > 0 && { revision: this.#revision }),
      isOptimized: graph.isOptimized,
      destinations: this.#outputs.destinations,
      inputs: step.inputs.map(({ root, links }) => ({
        root: root.id,
        isStored: stored.has(root),
        links: linksOf(links),
      })),
      shuffles: step.shuffles.map(({ id }) => id),
      ...(step.filtered.length > 0 && { filtered: step.filtered.map(({ id }) => id) }),
      reduced: linksOf(step.reduced),
      ...(step.guesses && { guesses: true }),
      outputs: step.outputs.map((output) => ({ id: output.id, location: locationOf(output) })),
      sides: step.sides.map((side) => ({ id: side.id, runs: stored.get(side)!.runs })),
    };
    return { ...work, projections: projectionsHash(this.#graph, exchangedBy(work)) };
  }

  async #planOf(
    step: RunStep,
    { stored, guess }: Wave<Stored>,
    planned: Work,
  ): Promise<PlannedStep> {
    const { bundle, options } = this.#run;
    const [graph, inputs] = [this.#graph, this.#inputs];
    const roots = rootsOf(step, stored, inputs);
    const isGuided = isPredictable(graph) && !step.keepsBorders;
    const tasks = tasksOf(step, roots, options, isGuided ? guess : undefined);
    const isHashed = hashesRecords(step, tasks.partitions);
    const draws = step.inputs.map(({ links }) => links.some(({ to }) => to.kind === "draw"));
    const drawnPathParts = tellingPathParts(tasks.splits.filter(({ input }) => draws[input ?? 0]));
    const work = {
      ...planned,
      ...(isHashed && { isHashed }),
      ...(drawnPathParts > 0 && { drawnPathParts }),
    };
    const locate = await this.#locateOf(roots.filter((root) => "files" in root));
    return {
      label: step.label,
      code: flowCode(graph, work, (site) => userLineOf(site, bundle).place),
      work: JSON.stringify({ ...work, partitions: tasks.partitions }),
      graph,
      ...tasks,
      ...(step.guesses && { windows: columnWindows(tasks.splits) }),
      runs: undefined,
      places: (splits) => placesOf(bundle, { ...(locate && { locate }) }, splits),
      inputBytes: sizeOf(tasks.splits),
      previous: {},
      output: { kind: "files" },
      description: { ...describeStep({ bundle, graph, inputs }, step, stored), steps: this.#steps },
    };
  }

  /** Finds the hosts near a piece of any of these inputs. */
  async #locateOf(inputs: readonly GraphInput[]): Promise<Locate> {
    const byPath = new Map<string, Locate>();
    for (const { format, files } of inputs) {
      const { locate } = await this.#runner.located(format, files);
      for (const { path } of locate === undefined ? [] : files) byPath.set(path, locate);
    }
    return byPath.size === 0 ? undefined : (piece) => byPath.get(piece.path)?.(piece) ?? [];
  }
}

/** Whether estimates of rows also tell how long a task takes. */
function isPredictable({ estimates, operators, expressions }: WholeGraph): boolean {
  const isOpen = (it: Operator) =>
    /^(calls|draw|flatMap|repeat)$/.test(it.kind) ||
    (it.kind === "groups" && typeof it.each === "function");
  return (
    Boolean(estimates?.size) &&
    !operators.some(isOpen) &&
    ![...expressions.values()].some((it) => has(it, "opaque"))
  );
}

function storedOf(label: Stored["label"], files: readonly WrittenFile[]): Stored {
  const runs = files
    .filter(({ records }) => records > 0)
    .map(({ path, bytes, records, blockBytesMax }) => ({
      path,
      offset: 0,
      lengthBytes: bytes,
      records,
      blockBytesMax,
    }));
  const records = runs.reduce((sum, run) => sum + run.records, 0);
  return { label, runs, records, bytes: runs.reduce((sum, run) => sum + run.lengthBytes, 0) };
}
