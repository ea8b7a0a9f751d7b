/**
 * Runs the waves that the planner yields. It turns each step into tasks, tells the planner what the
 * steps have stored, and removes what no step will read again.
 */

import { type InputFormat, sizeOf } from "../../../api/input.ts";
import { countersOfRuns, sumCounters } from "../../../api/results/counters.ts";
import { MIB } from "../../../base/limits.ts";
import { taskFilePath } from "../../../files/commit/step-runs.ts";
import { userLineOf } from "../../bundle/user-line.ts";
import { has } from "../../query/expressions/walk.ts";
import { flowCode, hashOf } from "../../query/operators/flow-code.ts";
import { plannedArrays } from "../../query/operators/planned-arrays.ts";
import type { Work, WorkLink } from "../../query/operators/work.ts";
import { exchangedBy } from "../../query/operators/work.ts";
import type { WholeGraph } from "../../query/physical/add-writers.ts";
import type { Operator } from "../../query/physical/operators.ts";
import { type LabelledStep, planGraph, type Wave } from "../../query/physical/plan-graph.ts";
import { projectionsHash } from "../../query/physical/projections.ts";
import type { Link } from "../../query/physical/remaining.ts";
import { unlessCancelled } from "../cancellation.ts";
import { placesOf } from "../input/input-places.ts";
import { unconverged } from "../report/unconverged.ts";
import type { PlannedStep, ReadyRun, StepRunner } from "../run-steps.ts";
import type { BoundGraph } from "./bind-tables.ts";
import { commitOutputs, type OutputsPlan, type WrittenFile } from "./dataset-outputs.ts";
import { describeStep, expectedSteps, rootsOf } from "./describe-step.ts";
import { type GraphInput, graphInputs } from "./graph-inputs.ts";
import { hashesRecords, type Stored, tasksOf } from "./step-tasks.ts";

type Locate = InputFormat<unknown, unknown>["locate"];

/** The encoded records of `from(array)` that a step may carry. A cluster keeps them in its log. */
const ARRAYS_BYTES_MAX = { local: 32 * MIB, remote: MIB };

export class GraphRun {
  readonly #graph: WholeGraph;
  readonly #outputs: OutputsPlan;
  readonly #changes: Pick<Work, "rewrites" | "plan" | "isOptimized">;
  readonly #run: ReadyRun;
  readonly #runner: StepRunner;
  readonly #hash: number;
  #inputs: readonly GraphInput[] = [];
  #steps = 0;
  /** For each output of the run. */
  readonly #parts: WrittenFile[][];
  /** The folders of runs that are not removed yet, with what is stored in each. */
  readonly #folders = new Map<string, Stored[]>();

  constructor(
    { graph, outputs, rewrites, encoded }: BoundGraph,
    run: ReadyRun,
    runner: StepRunner,
  ) {
    this.#graph = graph;
    this.#outputs = outputs;
    this.#changes = { rewrites, plan: encoded, isOptimized: graph.isOptimized };
    this.#run = run;
    this.#runner = runner;
    this.#hash = hashOf(graph);
    this.#parts = graph.writers.map(() => []);
  }

  async runAll(): Promise<void> {
    const graph = this.#graph;
    const { files, options, committer, signal } = this.#run;
    const inputs = await unlessCancelled(
      graphInputs(graph, files, this.#run.isInThisThread),
      signal,
    );
    const weights = inputs.map(({ weightBytes }) => weightBytes);
    this.#inputs = inputs;
    this.#steps = [...expectedSteps({ graph, inputs })].length;
    await this.#runner.start({
      inputs: inputs.filter(({ records }) => records === undefined),
      partitions: options.partitions ?? 0,
      steps: this.#steps,
      namesSteps: true,
      warnings: [],
    });
    const waves = planGraph<Stored>(graph, weights);
    let next = waves.next();
    while (next.done !== true) next = waves.next(await this.#runWave(next.value));
    for (const { times, site } of next.value) {
      const message = unconverged(times, "while", userLineOf(site, this.#run.bundle).place);
      this.#run.onEvent({ type: "warning", message });
    }
    await commitOutputs(committer, this.#outputs, this.#parts);
  }

  async #runWave(wave: Wave<Stored>): Promise<Map<Operator, Stored>> {
    const { steps, stored, kept } = wave;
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
    // Every call of `count` counts, in every round.
    const counters = sumCounters([this.#runner.counters, ...outcomes.map((each) => each.counters)]);
    this.#runner.counters = countersOfRuns([{ step: 0, counters }]);
    const results = new Map<Operator, Stored>();
    for (const [index, { label, outputs }] of steps.entries()) {
      for (const [output, operator] of outputs.entries()) {
        const { location } = works[index]!.outputs[output]!;
        const files = (outcomes[index]!.files ?? [])
          .filter((file) => file.output === output)
          .map((file) => ({ ...file, path: taskFilePath(location, file.name) }));
        const result = storedOf(label, files);
        results.set(operator, result);
        if (operator.kind === "write") this.#parts[operator.output] = files;
        else this.#folders.set(location, [...(this.#folders.get(location) ?? []), result]);
      }
    }
    return results;
  }

  #workOf(step: LabelledStep, stored: ReadonlyMap<Operator, Stored>): Work {
    const { stepRuns, committer, bundle, executor } = this.#run;
    const { label } = step;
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
    const work: Work = {
      ...(arrays.length > 0 && { arrays }),
      graph: this.#hash,
      ...this.#changes,
      destinations: this.#outputs.destinations,
      inputs: step.inputs.map(({ root, links }) => ({
        root: root.id,
        isStored: stored.has(root),
        links: linksOf(links),
      })),
      shuffles: step.shuffles.map(({ id }) => id),
      ...(step.filtered.length > 0 && { filtered: step.filtered.map(({ id }) => id) }),
      reduced: linksOf(step.reduced),
      outputs: step.outputs.map((output) => ({ id: output.id, location: locationOf(output) })),
      sides: step.sides.map((side) => ({ id: side.id, runs: stored.get(side)!.runs })),
    };
    return { ...work, projections: projectionsHash(this.#graph, exchangedBy(work)) };
  }

  async #planOf(
    step: LabelledStep,
    { stored, guess }: Wave<Stored>,
    planned: Work,
  ): Promise<PlannedStep> {
    const { bundle, options } = this.#run;
    const [graph, inputs] = [this.#graph, this.#inputs];
    const roots = rootsOf(step, stored, inputs);
    const tasks = tasksOf(step, roots, options, isPredictable(graph) ? guess : undefined);
    const isHashed = hashesRecords(step, tasks.partitions);
    const work = { ...planned, ...(isHashed && { isHashed }) };
    const locate = await this.#locateOf(roots.filter((root) => "files" in root));
    return {
      label: step.label,
      code: flowCode(graph, work, (site) => userLineOf(site, bundle).place),
      work: JSON.stringify({ ...work, partitions: tasks.partitions }),
      graph,
      ...tasks,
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
