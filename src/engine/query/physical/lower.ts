/**
 * Turns a logical plan into operators. `lower-wide.ts` has the calls that need a shuffle.
 *
 * What always holds: the same plan gives the same operators, with the same ids, in every thread.
 */

import type { DatasetNode, Picker, Sides, Site } from "../../../api/dataset/nodes.ts";
import { errorAt } from "../../../api/defined-in.ts";
import { jobInvalid } from "../../../base/error.ts";
import { declaredSchema } from "../../../formats/rows/columns.ts";
import { source } from "../../../formats/source/source.ts";
import type { LogicalPlan, NodeOf, PlanOutput } from "../logical/plan.ts";
import { type BundleText, factsOf, type Remember } from "./function-facts.ts";
import {
  type Edge,
  GraphBuilder,
  PASSES,
  READS_ALL,
  READS_NONE,
  selectorOf,
} from "./graph-builder.ts";
import { invariantsOf } from "./loop-invariants.ts";
import { callsOf, type Lowerer, lowerWide } from "./lower-wide.ts";
import type { Graph, GraphOutput, NamedSide, Operator, Source } from "./operators.ts";
import { checkFieldNames } from "./schema/field-names.ts";
import { Schemas } from "./schema/schemas.ts";

/** Records that the program has are divided into at most this many pieces. */
const PIECES_MAX = 1024;

/** @throws SheafError `JOB_INVALID`. */
export async function lower(
  plan: LogicalPlan,
  remember: Remember = (_, compute) => compute(),
  bundle: BundleText = { code: "", hash: "" },
): Promise<Graph> {
  const lowering = new Lowering();
  const outputs: GraphOutput[] = [];
  for (const output of plan.outputs) outputs.push(await lowering.output(output));
  const { builder, sources, ids } = lowering;
  const { operators } = builder;
  const facts = await factsOf(operators, remember, bundle);
  return { operators, sources, outputs, ids, ...facts };
}

class Lowering implements Lowerer {
  readonly builder = new GraphBuilder();
  readonly sources: Source[] = [];
  readonly ids = new Map<DatasetNode, number>();
  readonly #operators = new Map<DatasetNode, Operator>();
  readonly declared = new Schemas(this.builder.operators, (index) => {
    const { format, withKeys } = this.sources[index]!;
    return declaredSchema(withKeys ? undefined : format.columns);
  });

  async output({ name, how, site, of: node }: PlanOutput): Promise<GraphOutput> {
    const of = await this.operator(node);
    const schema = this.declared.of(of);
    if (how !== undefined && !("sink" in how)) checkFieldNames(how.partitionBy ?? [], schema, site);
    return { name, how, schema, of, call: { method: "write", site } };
  }

  async operator(node: DatasetNode): Promise<Operator> {
    // A chain of calls may be longer than the stack is deep.
    await undefined;
    let operator = this.#operators.get(node);
    if (operator !== undefined) return operator;
    operator = await this.#lower(node);
    this.#operators.set(node, operator);
    this.ids.set(node, operator.id);
    return operator;
  }

  async withFields(node: DatasetNode, pickers: readonly (Picker | undefined)[], site: Site) {
    const operator = await this.operator(node);
    checkFieldNames(pickers, this.declared.of(operator), site);
    return operator;
  }

  async #lower(node: DatasetNode): Promise<Operator> {
    const { builder } = this;
    const { site } = node;
    const origin = { site, calls: callsOf(node) };
    switch (node.kind) {
      case "params":
        throw new Error("A logical plan has its params resolved.");
      case "files":
      case "records": {
        const index =
          this.sources.push(node.kind === "files" ? node : sourceOf([...node.records], site)) - 1;
        return builder.add({ kind: "source", source: index }, [], origin);
      }
      case "before":
        throw errorAt(
          site,
          jobInvalid("A dataset of a round of repeat() is used outside of its rounds."),
        );
      case "map":
      case "flatMap":
      case "filter":
      case "calls": {
        const field = node.kind === "filter" ? node.field : undefined;
        const from = await this.withFields(node.parent, [field], site);
        const { sides, needs } = await this.sides(node.sides);
        const { f } = node;
        const reads =
          field !== undefined
            ? { ...PASSES, fields: [field] }
            : node.kind === "calls"
              ? READS_ALL
              : { ...(node.kind === "filter" ? PASSES : READS_NONE), functions: [f] };
        const fields =
          node.kind === "calls"
            ? {
                kind: node.kind,
                f,
                sides,
                batchRecords: node.batchRecords,
                settings: node.calls,
                otherwise: node.otherwise,
              }
            : { kind: node.kind, f, sides, field };
        return builder.add(fields, [{ from, reads }], { ...origin, needs });
      }
      case "select": {
        const from = await this.withFields(node.parent, node.names, site);
        const edge = { from, reads: { ...READS_NONE, fields: node.names } };
        return builder.add(
          { kind: "map", f: selectorOf(node.names), sides: [], selects: node.names },
          [edge],
          origin,
        );
      }
      case "concat": {
        const edges: Edge[] = [];
        for (const each of node.parents)
          edges.push({ from: await this.operator(each), reads: PASSES });
        return builder.add({ kind: "concat" }, edges, origin);
      }
      case "take":
      case "sample":
      case "sort":
      case "distinct":
      case "aggregate":
      case "window":
      case "groups":
      case "join":
        return await lowerWide(this, node);
      case "repeat":
        return await this.#repeat(node);
    }
  }

  async sides(named: Sides): Promise<{ sides: NamedSide[]; needs: Operator[] }> {
    const sides: NamedSide[] = [];
    for (const [name, node] of named) {
      const by = node.kind === "map" ? [node.by] : [];
      const stored =
        node.kind === "resource" ? undefined : await this.withFields(node.of, by, node.site);
      sides.push({ name, node, stored });
    }
    return { sides, needs: sides.flatMap(({ stored }) => stored ?? []) };
  }

  async #repeat(node: NodeOf<"repeat">): Promise<Operator> {
    const { times, site } = node;
    const start = await this.operator(node.parent);
    const before = this.builder.add({ kind: "before" }, [], { site });
    this.#operators.set(node.before, before);
    const after = await this.operator(node.after);
    // Only whether there is a record matters.
    let condition = node.condition && (await this.operator(node.condition));
    condition &&= this.builder.map({ from: condition, reads: READS_ALL }, () => true, { site });
    const invariants = invariantsOf(before, condition ? [after, condition] : [after]);
    this.#forgetRound(before);
    if (times === 0) return start;
    const origin = { site, calls: callsOf(node), needs: [start, ...invariants] };
    return this.builder.add({ kind: "repeat", start, before, after, condition, times }, [], origin);
  }

  /** What depends on a round has no meaning after the rounds. */
  #forgetRound(before: Operator): void {
    const inRound = new Set([before]);
    for (const operator of this.builder.operators.slice(before.id)) {
      if ([...operator.parents, ...operator.needs].some((each) => inRound.has(each)))
        inRound.add(operator);
    }
    for (const [node, operator] of this.#operators)
      if (inRound.has(operator)) this.#operators.delete(node);
  }
}

/** Reads records that the program has. Each piece is a range of them. */
function sourceOf(records: unknown[], site: Site): Source {
  const size = Math.ceil(records.length / PIECES_MAX);
  const count = size === 0 ? 0 : Math.ceil(records.length / size);
  const format = source({
    pieces: () => Array.from({ length: count }, (_, index) => ({ from: index * size })),
    read: ({ from }) => records.slice(from, from + size),
  });
  const named = { ...format, name: "from([...])" };
  return {
    site,
    format: named,
    name: undefined,
    paths: [],
    withKeys: false,
    records: records.length,
    array: records,
  };
}
