/**
 * Binds a graph to its input files: reads the schemas of the tables, optimizes the plan, derives
 * the schemas of all operators, and from them how the outputs are written and what needs casts.
 *
 * What always holds: the result follows from the program and the files, so a new leader agrees.
 */

import type { Site } from "../../../api/dataset/nodes.ts";
import type { InputFile } from "../../../api/input.ts";
import { remembered } from "../../../base/cache/code-cache.ts";
import { SheafError } from "../../../base/error.ts";
import { type Settings, settingOf } from "../../../base/settings.ts";
import { type Destination, isTyped } from "../../../formats/records/destination.ts";
import { declaredSchema } from "../../../formats/rows/columns.ts";
import { deltaTypesByFile, loggedTableAt } from "../../../formats/tables/current-files.ts";
import {
  type DataType,
  type Field,
  memberOf,
  structOf,
  UNKNOWN,
} from "../../../types/data-type.ts";
import { typeName } from "../../../types/type-names.ts";
import type { JobBundle } from "../../bundle/job-bundle.ts";
import { liftAll } from "../../query/expressions/lift.ts";
import { nodesOf as expressionNodesOf } from "../../query/expressions/walk.ts";
import type { Cardinality } from "../../query/logical/cardinality.ts";
import {
  countsAllValues,
  countsDistinctRecords,
  functionsOf,
  isScan,
  joinedNodes,
  type LogicalPlan,
  inputsOf as nodeInputs,
  nodesOf,
  type PlanNode,
} from "../../query/logical/plan.ts";
import { type EncodedPlan, encodePlan } from "../../query/logical/serialize.ts";
import { addWriters, type WholeGraph } from "../../query/physical/add-writers.ts";
import { lower } from "../../query/physical/lower.ts";
import {
  functionsAt,
  type Graph,
  type Operator,
  type Source,
} from "../../query/physical/operators.ts";
import { functionsOfCalls } from "../../query/physical/schema/call-results.ts";
import { castsOf, strayCast } from "../../query/physical/schema/casts.ts";
import { lineagesOf } from "../../query/physical/schema/function-lineage.ts";
import { keepsCasts } from "../../query/physical/schema/kept-casts.ts";
import { inputsOf } from "../../query/physical/schema/lineage.ts";
import { type Rewrites, rewrite } from "../../query/physical/schema/rewrite.ts";
import { Schemas, spreadFields } from "../../query/physical/schema/schemas.ts";
import { planTwins } from "../../query/physical/schema/verbatim.ts";
import type { Optimized, OptimizerOptions } from "../../query/rules/optimize.ts";
import { type OutputsPlan, withSchema } from "./dataset-outputs.ts";
import { mayWarn } from "./may-warn.ts";
import type { Optimizer, Table } from "./optimize-plan.ts";

export interface BoundGraph {
  readonly graph: WholeGraph;
  /** Of each source of the graph. */
  readonly files: readonly (readonly InputFile[])[];
  readonly outputs: OutputsPlan;
  readonly rewrites: Rewrites;
  /** Of the operators of the program, without those that write. */
  readonly schemas: Schemas;
  readonly plan: Optimized;
  readonly tables: ReadonlyMap<Site, Table>;
  /** Set if the optimizer has changed the plan. */
  readonly encoded?: EncodedPlan;
  readonly optimizer?: Optimizer;
  readonly revising?: Revising;
  /** About the written program. */
  readonly warnings?: readonly (readonly [Site, string])[];
}

/** What it takes to replace an optimized plan. */
export interface Revising extends OptimizerOptions {
  /** Undefined if that plan would write other cells, or fails a check of names or keys. */
  bind(plan: Optimized, cardinality: Cardinality): Promise<BoundGraph | undefined>;
}

/** A program as it is written. */
export interface WrittenProgram {
  readonly plan: LogicalPlan;
  readonly graph: Graph;
  readonly outputs: OutputsPlan;
  readonly bundle: JobBundle;
}

/** The files of each source, and what named them. */
export interface BoundInputs {
  readonly files: readonly (readonly InputFile[])[];
  readonly patterns: readonly (readonly string[])[];
  readonly cwd: string;
}

/** The rules recurse, and some compare all pairs of nodes. */
export const OPTIMIZED_NODES_MAX = 500;

/** @throws SheafError `JOB_INVALID`. */
export async function bindTables(
  written: WrittenProgram,
  inputs: BoundInputs,
  settings: Settings,
): Promise<BoundGraph> {
  const tables = new Map<Site, Table>();
  const needsArrow =
    written.outputs.destinations.some(({ format }) => isTyped(format)) ||
    (written.graph.sources.length > 1 &&
      written.graph.operators.some((it) => it.kind === "concat"));
  for (const [index, source] of written.graph.sources.entries())
    tables.set(source.site, {
      source,
      files: inputs.files[index]!,
      schema: await tableOf(source, inputs, index, needsArrow),
    });
  const bound = await bindOptimized(written, tables, settings);
  return { ...bound, warnings: await warningsOf(written, bound) };
}

async function warningsOf({ plan, graph, bundle }: WrittenProgram, { tables }: BoundGraph) {
  const all = [...graph.expressions.values()].flatMap(expressionNodesOf);
  const nodes = nodesOf(plan);
  if (nodes.length > OPTIMIZED_NODES_MAX || !mayWarn(nodes, all, [...tables.values()])) return [];
  const { planWarnings } = await import("../report/warnings/plan-warnings.ts");
  const expressions = await liftAll(functionsOf(nodes), { remember: remembered, bundle });
  return await planWarnings(nodes, expressions, tables);
}

async function bindOptimized(
  written: WrittenProgram,
  tables: ReadonlyMap<Site, Table>,
  settings: Settings,
): Promise<BoundGraph> {
  const { plan, bundle } = written;
  const isOptimized = settingOf(settings, "optimize");
  const stated = await bind(written, tables, { ...written.graph, isOptimized });
  if (!isOptimized || !mayGain(nodesOf(plan))) return stated;
  const optimizer = await (await import("./optimize-plan.ts")).Optimizer.open(plan, tables, bundle);
  const [{ properties }, skipsNoRecord] = [optimizer, settingOf(settings, "skipBadRecords") === 0];
  for (const { id, site } of written.graph.operators)
    if (stated.rewrites.casts[id]?.measures?.some(({ mayWiden }) => mayWiden))
      properties.widening.add(site);
  const bindPlan: Revising["bind"] = async (candidate, cardinality) => {
    let bound = stated;
    if (candidate !== plan) {
      const graph = await lower(candidate, remembered, bundle).catch(unlessInvalid);
      if (graph === undefined) return undefined;
      const lowered = { ...graph, isOptimized };
      const own = await bind(written, tables, lowered, stated.outputs).catch(unlessInvalid);
      const before = { operators: written.graph.operators, casts: stated.rewrites.casts };
      if (!own || !keepsCasts(before, { operators: graph.operators, casts: own.rewrites.casts }))
        return undefined;
      bound = {
        ...own,
        plan: candidate,
        encoded: encodePlan(candidate, plan, properties),
      };
    }
    // A projection that a rule has merged may no longer carry a cell's text to the output.
    if (verbatimOf(bound) !== verbatimOf(stated)) return undefined;
    const graph = { ...bound.graph, ...estimatesOf(bound, cardinality) };
    const revising = { properties, cardinality, skipsNoRecord, bind: bindPlan };
    return { ...bound, optimizer, graph, revising };
  };
  const { plans, cardinality } = await optimizer.plans(skipsNoRecord);
  for (const candidate of plans) {
    const bound = await bindPlan(candidate, cardinality);
    if (bound !== undefined) return bound;
  }
  return stated;
}

/**
 * The written plan has passed the checks of field names and join keys. If an optimized one fails
 * them, a rule has made that name or key, so the plan is dropped and the job runs.
 */
function unlessInvalid(error: unknown): undefined {
  if (error instanceof SheafError && error.code === "JOB_INVALID") return undefined;
  throw error;
}

/** A chain whose filters come first has nothing to move, and starts without the optimizer. */
function mayGain(nodes: readonly PlanNode[]): boolean {
  const isOpen = (node: PlanNode) =>
    nodeInputs(node).length > 1 ||
    (node.kind === "filter" && !isScan(node) && node.parent.kind !== "records") ||
    (/^(aggregate|distinct|groups|window)$/.test(node.kind) &&
      nodeInputs(node)[0]!.kind === "sort") ||
    (node.kind === "aggregate" && node.orders.length > 0) ||
    (node.kind === "window" && node.orders.length === 0) ||
    (node.kind === "aggregate" &&
      node.measures.filter((it) => it.kind === "quantile").length > 1) ||
    countsAllValues(node) ||
    countsDistinctRecords(node) ||
    (node.kind === "take" && /^(map|select)$/.test(node.parent.kind));
  return nodes.length <= OPTIMIZED_NODES_MAX && nodes.some(isOpen);
}

/** A `distinct` of whole records may compare twins, so no rule may replace it. */
function verbatimOf({ outputs, graph }: BoundGraph): string {
  const { verbatim = [] } = outputs.destinations[0]!;
  const distincts = graph.operators.filter(
    (it) => it.kind === "distinct" && it.picked.values[0] === it.picked.record,
  );
  return JSON.stringify(verbatim.length > 0 && [verbatim, distincts.length]);
}

function estimatesOf(
  { plan, graph }: BoundGraph,
  cardinality: Cardinality,
): Pick<Graph, "estimates" | "sampledFilters"> {
  const nodes = joinedNodes(plan);
  const all = nodes.map((node) => [graph.ids.get(node)!, cardinality.rowsOf(node)] as const);
  const estimates = new Map(all.filter(([, rows]) => rows > 0));
  // The maps that pick keys have no nodes.
  for (const { id, kind, parents } of graph.operators)
    if (kind === "map" && estimates.has(parents[0]!.id))
      estimates.set(id, estimates.get(parents[0]!.id)!);
  const sampled = nodes.filter((it) => it.kind === "filter" && cardinality.isSampled(it));
  return { estimates, sampledFilters: new Set(sampled.map((it) => graph.ids.get(it)!)) };
}

/** An optimized graph gets the `typed` outputs of the written one, so no rule can change a type. */
async function bind(
  written: WrittenProgram,
  tables: ReadonlyMap<Site, Table>,
  lowered: Graph,
  typed?: OutputsPlan,
): Promise<BoundGraph> {
  const [{ operators, sources, outputs }, { outputs: planned, plan }] = [lowered, written];
  const own = sources.map(({ site }) => tables.get(site)!);
  const isUseful =
    own.some(({ schema }) => schema.kind !== "unknown") ||
    planned.destinations.some(({ format }) => /^[ct]sv$/.test(format));
  const context = { remember: remembered, bundle: written.bundle };
  const lineages = isUseful
    ? lineagesOf(lowered, await liftAll(functionsOfCalls(operators), context))
    : undefined;
  const schemas = new Schemas(operators, (source) => own[source]!.schema, lineages);
  const first = planned.destinations[0]!;
  const hasTwin = (source: number, type: DataType) =>
    sources[source]!.format.verbatim?.isNeeded(type, first.format) === true;
  const isRestyled =
    Boolean(first.style?.spreadsheet) ||
    first.style?.decimalComma === true ||
    (first.columns?.length ?? 0) > 0;
  const twins = isRestyled ? undefined : planTwins(lowered, schemas, hasTwin);
  const verbatim = twins?.names ?? [];
  const destinations = planned.destinations.map((destination, index) => {
    if (typed !== undefined) return { ...typed.destinations[index]!, verbatim };
    const schema = outputSchema(schemas.of(outputs[index]!.of), destination.schema);
    return withSchema({ ...destination, verbatim, mayShuffleShapes: true }, schema);
  });
  const aggregates = [...seenByFunctions(written.graph, destinations)].filter(
    ({ kind }) => kind === "aggregate" || kind === "window",
  );
  const seen = new Set(aggregates.map(({ site }) => site));
  const stray = strayCast(own.flatMap(undeclaredTypes));
  const casts = operators.map(
    (it) => [it.id, castsOf(it, schemas, !seen.has(it.site), stray)] as const,
  );
  const scales = own.map(({ source, schema }) => {
    const records = source.withKeys ? memberOf(schema, "1") : schema;
    return (records.kind === "struct" && records.scales) || null;
  });
  const rewrites = {
    casts: Object.fromEntries(casts),
    twins: twins?.copies ?? [],
    comparedTwins: twins?.compared ?? {},
    scales,
  };
  const graph = addWriters(rewrite(lowered, rewrites), destinations);
  const files = own.map((table) => table.files);
  return { graph, files, outputs: { ...planned, destinations }, rewrites, schemas, plan, tables };
}

/** The types of the columns for which the reader chooses the value, or gives a string. */
function undeclaredTypes({ source, schema }: Table): DataType[] {
  const fields = spreadFields(source.withKeys ? memberOf(schema, "1") : schema);
  const isOpen = ({ name }: Field) =>
    /^(json|string)/.test(source.format.columns?.[name] ?? "json");
  return fields.filter(isOpen).map(({ type }) => type);
}

async function tableOf(
  { format, withKeys }: Source,
  inputs: BoundInputs,
  index: number,
  needsArrow: boolean,
): Promise<DataType> {
  const [files, pattern] = [inputs.files[index]!, inputs.patterns[index]?.[0]];
  const isEmptied = format.loggedSchemaOf && files.length === 0 && pattern !== undefined;
  const table = isEmptied ? await loggedTableAt(pattern, inputs.cwd) : undefined;
  const logs = format.schemaOf && (await deltaTypesByFile(files));
  const stated = table ? format.loggedSchemaOf!(table) : format.schemaOf?.(files, logs, needsArrow);
  const found = (await stated) ?? UNKNOWN;
  const schema = found.kind === "unknown" ? declaredSchema(format.columns) : found;
  return withKeys ? { kind: "tuple", items: [UNKNOWN, schema] } : schema;
}

/** What the program declares needs no proof, since the writer refuses a record that differs. */
function outputSchema(found: DataType, declared: DataType): DataType {
  if (found.kind !== "struct" || declared.kind !== "struct" || declared.isOpen) return found;
  const fields = found.fields.map(({ name, type }) => {
    const own = type.isTentative ? memberOf(declared, name) : type;
    return { name, type: typeName(own) === typeName(type) ? own : type };
  });
  return structOf(fields);
}

/** The operators whose results may reach the user's code. */
function seenByFunctions({ operators, outputs }: Graph, destinations: readonly Destination[]) {
  const forCode = outputs.filter((_, index) =>
    /^(records|sink)$/.test(destinations[index]!.format),
  );
  const seen = new Set(forCode.map(({ of }) => of));
  // By the sites of its two aggregates. The functions between them are Sheaf's.
  const pivots = new Map<Site, Operator>();
  for (const it of [...operators].reverse()) {
    const [first] = "measures" in it ? it.measures : [];
    if (first?.pivoted !== undefined) pivots.set(it.site, it).set(first.site, it);
    const pivot = pivots.get(it.site);
    const isOwn = pivot && inputsOf(it).every(({ site }) => pivots.get(site) === pivot);
    const hasCode =
      functionsAt(it).length > 0 ||
      it.kind === "calls" ||
      it.kind === "repeat" ||
      ("measures" in it && it.measures.some(({ fold }) => fold !== undefined)) ||
      (it.kind === "groups" && typeof it.each === "function");
    for (const each of [...((hasCode && !isOwn) || seen.has(it) ? inputsOf(it) : []), ...it.needs])
      seen.add(each);
  }
  return seen;
}
