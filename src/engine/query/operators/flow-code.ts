/** The code of a dataset's step: what its `work` says, in the graph that this thread has built. */

import { setImmediate } from "node:timers/promises";
import type { Site } from "../../../api/dataset/nodes.ts";
import { asStored, type InputFile } from "../../../api/input.ts";
import type { RawParams } from "../../../api/params.ts";
import { hashBytes } from "../../../base/bytes/hash.ts";
import { remembered } from "../../../base/cache/code-cache.ts";
import { jobInvalid } from "../../../base/error.ts";
import { localZone } from "../../../base/local-zone.ts";
import { AttemptContext } from "../../task/attempt-context.ts";
import type { AttemptHost, StepCode } from "../../task/step-code.ts";
import type { AnyTaskSpec } from "../../task/task-spec.ts";
import type { LogicalPlan } from "../logical/plan.ts";
import { resolvePlan } from "../logical/resolve.ts";
import { decodePlan } from "../logical/serialize.ts";
import { addWriters, type WholeGraph } from "../physical/add-writers.ts";
import type { BundleText } from "../physical/function-facts.ts";
import { lower } from "../physical/lower.ts";
import { projectionsHash } from "../physical/projections.ts";
import { withoutRuledOut } from "../physical/pruning/ruled-out-files.ts";
import { rewrite } from "../physical/schema/rewrite.ts";
import type { FlowTask, FlowWatcher } from "./flow-task.ts";
import { adoptArrays } from "./planned-arrays.ts";
import { formatOf, hasLargeSides, isSamplePure, stepFeaturesOf } from "./step-facts.ts";
import type { RuledOut, Work } from "./work.ts";
import { exchangedBy, parseWork } from "./work.ts";

/** Returns `job.ts:14` for a line of the program; empty if that is not known. */
export type PlaceOf = (site: Site) => string;

/** The latest graph of each dataset that this thread has loaded. */
const graphs = new WeakMap<object, { revision: number; graph: Promise<WholeGraph | undefined> }>();
/** The latest step of each. To check it again for each task would be quadratic in its inputs. */
const steps = new WeakMap<object, { text: string; graph: object; code: StepCode }>();
/** Their plans as they are written, so that `withParams` builds only once. */
const plans = new WeakMap<object, Promise<LogicalPlan>>();

function writtenPlan(exported: object, params: RawParams): Promise<LogicalPlan> {
  if (!plans.has(exported)) plans.set(exported, resolvePlan(exported, params));
  return plans.get(exported)!;
}

/** Lets tasks in the planner's thread use its graph. */
export function shareGraph(exported: object, graph: WholeGraph, revision: number): void {
  graphs.set(exported, { revision, graph: Promise.resolve(graph) });
}

/**
 * Does what needs no `work`: it lifts the functions, and opens a file of each table. `files` are in
 * the order of the sources.
 */
export async function prepareGraph(
  exported: object,
  params: RawParams,
  bundle: BundleText,
  files: readonly (InputFile | undefined)[] = [],
): Promise<void> {
  const { sources } = await lower(await writtenPlan(exported, params), remembered, bundle);
  for (const [index, file] of files.entries()) {
    // A task is waiting.
    if (graphs.has(exported)) return;
    if (file !== undefined) await sources[index]!.format.loadAhead?.(asStored(file));
    await setImmediate();
  }
}

/**
 * The code of a step in a slot. `exported` is the dataset or the output that the module exports.
 */
export async function codeOfWork(
  exported: object,
  params: RawParams,
  text: string,
  placeOf: PlaceOf,
  bundle?: BundleText,
): Promise<StepCode> {
  const latest = steps.get(exported);
  if (latest?.text === text && latest.graph === graphs.get(exported)?.graph) return latest.code;
  const work = parseWork(text);
  const { revision = 0 } = work;
  if (graphs.get(exported)?.revision !== revision) {
    const graph = writtenPlan(exported, params).then((plan) => graphOf(plan, work, bundle));
    graphs.set(exported, { revision, graph });
  }
  const promised = graphs.get(exported)!.graph;
  const graph = await promised;
  const isSame =
    graph !== undefined &&
    hashOf(graph) === work.graph &&
    projectionsHash(graph, exchangedBy(work)) === work.projections;
  if (isSame && adoptArrays(graph, work)) {
    if (work.ruledOut) await checkRuledOut(graph, work.ruledOut);
    steps.set(exported, { text, graph: promised, code: flowCode(graph, work, placeOf) });
    return steps.get(exported)!.code;
  }
  throw jobInvalid(
    "The job's module does not define the same dataset in every thread. What it defines may " +
      "depend on params, but not on the time, on chance or on the machine.",
  );
}

/** A thread cannot have a time zone of its own, so its filters may differ from the planner's. */
async function checkRuledOut(graph: WholeGraph, { zone, files }: RuledOut): Promise<void> {
  if (zone === localZone()) return;
  for (const [index, source] of graph.sources.entries()) {
    const [needed] = await withoutRuledOut(graph, source, files[index]!, false);
    if (needed === undefined) continue;
    throw jobInvalid(
      `A filter keeps ${needed.name} in the time zone of this task, but has ruled it out in that ` +
        "of the planner. Use UTC, as in getUTCDate() and Date.UTC(), or give the masters (on " +
        "Spark, this command) the same TZ as the workers.",
    );
  }
}

/** The planner's graph, made of this thread's functions. Undefined if the program differs. */
export async function graphOf(
  written: LogicalPlan,
  work: Work,
  bundle: BundleText = { code: "", hash: "" },
  mayBeEdited = false,
): Promise<WholeGraph | undefined> {
  const context = { remember: remembered, bundle, mayBeEdited };
  const plan = work.plan ? await decodePlan(work.plan, written, context) : written;
  if (plan?.outputs.length !== work.destinations.length) return undefined;
  const graph = {
    ...(await lower(plan, remembered, bundle)),
    isOptimized: work.isOptimized === true,
  };
  // The rewrites name operators by their ids.
  if (hashOf(addWriters(graph, work.destinations)) !== work.graph) return undefined;
  return addWriters(rewrite(graph, work.rewrites), work.destinations);
}

/** See `Work.graph`. */
export function hashOf({ operators, sources }: WholeGraph): number {
  const links = operators.map(({ kind, parents }) => `${kind} ${parents.map(({ id }) => id)}`);
  const bytes = Buffer.from([...links, ...sources.map(({ records }) => records)].join());
  return hashBytes(bytes, 0, bytes.length);
}

/** The operators are loaded by the first attempt, which the planner's thread seldom runs. */
export function flowCode(
  graph: WholeGraph,
  work: Work,
  placeOf: PlaceOf,
  watcher?: FlowWatcher,
): StepCode {
  const taskOf = (spec: AnyTaskSpec, host: AttemptHost, warnings: Set<string>): FlowTask => {
    const phase = spec.kind === "reduce" ? "reduce" : "map";
    const context = new AttemptContext(
      undefined,
      {},
      { phase, task: spec.task, attempt: spec.attempt },
    );
    const warn = (site: Site, message: string): void => {
      warnings.add([placeOf(site), message].filter((text) => text !== "").join(": "));
    };
    return { ...host, graph, work, spec, context, warn, watcher };
  };
  return {
    async map(spec, host) {
      const warnings = new Set<string>();
      const { runFlowMap } = await import("./flow-attempts.ts");
      const result = await runFlowMap(taskOf(spec, host, warnings), spec);
      return { ...result, warnings: [...warnings, ...(result.warnings ?? [])] };
    },
    async reduce(spec, host) {
      const warnings = new Set<string>();
      const { runFlowReduce } = await import("./flow-attempts.ts");
      const result = await runFlowReduce(taskOf(spec, host, warnings), spec);
      return { ...result, warnings: [...warnings] };
    },
    async sample(spec, host) {
      const { runFlowSample } = await import("./flow-sample.ts");
      return await runFlowSample(taskOf(spec, host, new Set()), spec);
    },
    features: stepFeaturesOf(graph, work),
    isIntermediate: work.outputs.every(({ id }) => graph.operators[id]!.kind !== "write"),
    hasLargeSides: hasLargeSides(work),
    isSamplePure: () => isSamplePure(graph, work),
    formatOf: (split) => formatOf(graph, work, split),
  };
}
