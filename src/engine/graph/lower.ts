/**
 * Turns the calls of a program into operators. A call becomes what it needs in each task, and what
 * it needs after a shuffle: `sortBy().take(10)` keeps the best ten in each task, and sorts these.
 *
 * What always holds: the graph depends on the program and the params alone.
 */

import { nodeOf } from "../../api/dataset/arguments.ts";
import type {
  DatasetNode,
  GroupKey,
  OutputNode,
  Picker,
  Sides,
  Site,
  SortOrder,
} from "../../api/dataset/nodes.ts";
import { outputNodeOf } from "../../api/dataset/write.ts";
import { errorAt } from "../../api/defined-in.ts";
import { type RawParams, validateParams } from "../../api/params.ts";
import { jobInvalid } from "../../base/error.ts";
import { rowMaker } from "../../formats/rows/make-row.ts";
import { source } from "../../formats/source/source.ts";
import { type Edge, GraphBuilder, getterOf, PASSES, READS_ALL } from "./graph-builder.ts";
import { checkFieldNames, type KnownFields, knownFieldsOf } from "./known-fields.ts";
import { invariantsOf } from "./loop-invariants.ts";
import type {
  Call,
  Graph,
  GraphOutput,
  Grouping,
  NamedSide,
  Operator,
  Source,
} from "./operators.ts";

/** Up to this many records of `sortBy().take()` are kept in each task's memory. */
const BEST_RECORDS_MAX = 10_000;
/** Records that the program has are divided into at most this many pieces. */
const PIECES_MAX = 1024;

type NodeOf<Kind> = Extract<DatasetNode, { readonly kind: Kind }>;

/**
 * The graph of what a module exports. It calls the functions of `withParams`, and throws what they
 * throw.
 *
 * @throws SheafError `USAGE` for wrong params, and `JOB_INVALID`.
 */
export async function lower(exported: object, params: RawParams): Promise<Graph> {
  const lowering = new Lowering(params);
  await lowering.output(outputNodeOf("run()", exported), undefined);
  if (!lowering.hasParams) await validateParams(undefined, params);
  const { builder, sources, outputs } = lowering;
  return { operators: builder.operators, sources, outputs };
}

class Lowering {
  readonly builder = new GraphBuilder();
  readonly sources: Source[] = [];
  readonly outputs: GraphOutput[] = [];
  readonly #params: RawParams;
  readonly #operators = new Map<DatasetNode, Operator>();
  readonly #fields = new Map<DatasetNode, KnownFields>();
  readonly #built = new Map<DatasetNode, unknown>();

  constructor(params: RawParams) {
    this.#params = params;
  }

  get hasParams(): boolean {
    return this.#built.size > 0;
  }

  async output(node: OutputNode | DatasetNode, name: string | undefined): Promise<void> {
    if (node.kind === "params") {
      return await this.output(outputNodeOf("withParams()", await this.#build(node)), name);
    }
    if (node.kind === "outputs") {
      if (name !== undefined)
        throw jobInvalid("outputs() cannot hold other outputs(). List them all in one.");
      for (const [each, inner] of node.named) await this.output(inner, each);
      return;
    }
    const dataset = node.kind === "write" ? node.of : node;
    const of = await this.#operator(dataset);
    const how = node.kind === "write" ? node.how : undefined;
    const fields = this.#fields.get(dataset);
    if (how !== undefined && !("sink" in how))
      checkFieldNames(how.partitionBy ?? [], fields, node.site);
    this.outputs.push({
      name: name ?? "",
      how,
      fields,
      of,
      call: { method: "write", site: node.site },
    });
  }

  async #build(node: NodeOf<"params">): Promise<unknown> {
    if (!this.#built.has(node)) {
      this.#built.set(node, node.build(await validateParams(node.schema, this.#params)));
    }
    return this.#built.get(node);
  }

  async #operator(node: DatasetNode): Promise<Operator> {
    // A chain of calls may be longer than the stack is deep.
    await undefined;
    let operator = this.#operators.get(node);
    if (operator !== undefined) return operator;
    operator = await this.#lower(node);
    this.#operators.set(node, operator);
    if (!this.#fields.has(node)) {
      this.#fields.set(
        node,
        knownFieldsOf(node, (parent) => this.#fields.get(parent)),
      );
    }
    return operator;
  }

  /** The operator of a node from whose records these values are picked. */
  async #withFields(node: DatasetNode, pickers: readonly (Picker | undefined)[], site: Site) {
    const operator = await this.#operator(node);
    checkFieldNames(pickers, this.#fields.get(node), site);
    return operator;
  }

  async #lower(node: DatasetNode): Promise<Operator> {
    const { builder } = this;
    const { site } = node;
    const origin = { site, calls: [callOf(node)] };
    switch (node.kind) {
      case "params": {
        const inner = nodeOf(
          "withParams()",
          await this.#build(node),
          "a function that returns a dataset",
        );
        const operator = await this.#operator(inner);
        this.#fields.set(node, this.#fields.get(inner));
        return operator;
      }
      case "files":
      case "records": {
        const index = this.sources.push(node.kind === "files" ? node : sourceOf(node.records)) - 1;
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
        const from = await this.#withFields(node.parent, [field], site);
        const { sides, needs } = await this.#sides(node.sides);
        const reads = field === undefined ? READS_ALL : { ...PASSES, fields: [field] };
        const { f } = node;
        const fields =
          node.kind === "calls"
            ? { kind: node.kind, f, sides, batchRecords: node.batchRecords, settings: node.calls }
            : { kind: node.kind, f, sides, field };
        return builder.add(fields, [{ from, reads }], { ...origin, needs });
      }
      case "select": {
        const from = await this.#withFields(node.parent, node.names, site);
        const [make, getters] = [rowMaker(node.names), node.names.map(getterOf)];
        const select = (record: unknown) => make(getters.map((get) => get(record)));
        return builder.map({ from, reads: { fields: node.names, others: "none" } }, select, origin);
      }
      case "concat": {
        const edges: Edge[] = [];
        for (const each of node.parents)
          edges.push({ from: await this.#operator(each), reads: PASSES });
        return builder.add({ kind: "concat" }, edges, origin);
      }
      case "take":
        return await this.#take(node);
      case "sort": {
        const from = await this.#withFields(node.parent, pickersOf(node.orders), site);
        return this.#sort(from, node.orders, undefined, origin);
      }
      case "distinct": {
        const from = await this.#withFields(node.parent, [node.by], site);
        const { edge, picked } = builder.pick(from, [node.by], {
          record: node.by ? "passed" : "all",
          site,
        });
        const values = node.by === undefined ? [picked.record] : picked.values;
        return builder.add({ kind: "distinct", picked: { ...picked, values } }, [edge], origin);
      }
      case "aggregate":
        return await this.#aggregate(node);
      case "groups":
        return await this.#groups(node);
      case "join":
        return await this.#join(node);
      case "repeat":
        return await this.#repeat(node);
    }
  }

  async #sides(named: Sides): Promise<{ sides: NamedSide[]; needs: Operator[] }> {
    const sides: NamedSide[] = [];
    for (const [name, node] of named) {
      const by = node.kind === "map" ? [node.by] : [];
      const stored =
        node.kind === "resource" ? undefined : await this.#withFields(node.of, by, node.site);
      sides.push({ name, node, stored });
    }
    return { sides, needs: sides.flatMap(({ stored }) => stored ?? []) };
  }

  async #take(node: NodeOf<"take">): Promise<Operator> {
    const { parent, count, site } = node;
    if (parent.kind === "sort") {
      const from = await this.#withFields(parent.parent, pickersOf(parent.orders), parent.site);
      this.#fields.set(node, this.#fields.get(parent.parent));
      const calls = [callOf(parent), callOf(node)];
      return this.#sort(from, parent.orders, count, { site: parent.site, calls });
    }
    const edge = { from: await this.#operator(parent), reads: PASSES };
    const first = this.builder.add({ kind: "limit", count }, [edge], { site });
    return this.#sort(first, [], count, { site, calls: [callOf(node)] });
  }

  #sort(
    from: Operator,
    orders: readonly SortOrder[],
    count: number | undefined,
    origin: { readonly site: Site; readonly calls?: readonly Call[] },
  ): Operator {
    const { site } = origin;
    const { edge, picked } = this.builder.pick(from, pickersOf(orders), { record: "passed", site });
    const sorting = { picked, descending: orders.map(({ isDescending }) => isDescending) };
    if (count === undefined || count > BEST_RECORDS_MAX || orders.length === 0) {
      return this.builder.add({ kind: "sort", count, ...sorting }, [edge], origin);
    }
    const best = this.builder.add({ kind: "best", count, ...sorting }, [edge], { site });
    return this.builder.add(
      { kind: "sort", count, ...sorting },
      [{ from: best, reads: PASSES }],
      origin,
    );
  }

  async #aggregate(node: NodeOf<"aggregate">): Promise<Operator> {
    const { key, measures, orders, site } = node;
    const keyPickers = key === undefined ? [] : keyPickersOf(key);
    let from = await this.#withFields(node.parent, keyPickers, key?.site ?? site);
    const fields = this.#fields.get(node.parent);
    for (const measure of measures) checkFieldNames([measure.by], fields, measure.site);
    checkFieldNames(pickersOf(orders), fields, site);
    // If all records are in this order, so are those of each group.
    const seesOrder = measures.some(({ kind }) => ["first", "last", "list"].includes(kind));
    if (seesOrder && orders.length > 0) {
      from = this.#sort(from, orders, undefined, { site, calls: [{ method: "sortBy", site }] });
    }
    const pickers = [...keyPickers, ...measures.map(({ by }) => by)];
    const { edge, picked } = this.builder.pick(from, pickers, { record: "none", site });
    const aggregate = {
      kind: "aggregate",
      grouping: key && groupingOf(key),
      picked,
      measures,
    } as const;
    return this.builder.add(aggregate, [edge], { site, calls: groupCalls(key, node) });
  }

  async #groups(node: NodeOf<"groups">): Promise<Operator> {
    const { key, orders, each, site } = node;
    const pickers = [...keyPickersOf(key), ...pickersOf(orders)];
    const from = await this.#withFields(node.parent, pickers, key.site);
    const { sides, needs } = await this.#sides(node.sides);
    const record = typeof each === "number" ? "passed" : "all";
    const { edge, picked } = this.builder.pick(from, pickers, { record, site: key.site });
    const descending = orders.map(({ isDescending }) => isDescending);
    const fields = {
      kind: "groups",
      grouping: groupingOf(key),
      each,
      sides,
      picked,
      descending,
    } as const;
    return this.builder.add(fields, [edge], { site, calls: groupCalls(key, node), needs });
  }

  async #join(node: NodeOf<"join">): Promise<Operator> {
    const { how, key, otherKey, site } = node;
    const isFilter = how === "semiJoin" || how === "antiJoin";
    const leftFrom = await this.#withFields(node.left, [key], site);
    const left = this.builder.pick(leftFrom, [key], { record: isFilter ? "passed" : "all", site });
    const rightFrom = await this.#withFields(node.right, [otherKey], site);
    const options = { record: isFilter ? "none" : "all", site, isNarrowed: isFilter } as const;
    const right = this.builder.pick(rightFrom, [otherKey], options);
    const fields = {
      kind: "join",
      how,
      picked: [left.picked, right.picked],
      keys: [key, otherKey],
    } as const;
    return this.builder.add(fields, [left.edge, right.edge], { site, calls: [callOf(node)] });
  }

  async #repeat(node: NodeOf<"repeat">): Promise<Operator> {
    const { times, site } = node;
    const start = await this.#operator(node.parent);
    const before = this.builder.add({ kind: "before" }, [], { site });
    this.#operators.set(node.before, before);
    const after = await this.#operator(node.after);
    // Only whether there is a record matters.
    let condition = node.condition && (await this.#operator(node.condition));
    condition &&= this.builder.map({ from: condition, reads: READS_ALL }, () => true, { site });
    const invariants = invariantsOf(before, condition ? [after, condition] : [after]);
    this.#forgetRound(before);
    const origin = { site, calls: [callOf(node)], needs: [start, ...invariants] };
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

function callOf({ method, site }: DatasetNode): Call {
  return { method, site };
}

function groupCalls(key: GroupKey | undefined, node: DatasetNode): Call[] {
  return key === undefined ? [callOf(node)] : [{ method: "groupBy", site: key.site }, callOf(node)];
}

function pickersOf(orders: readonly SortOrder[]): Picker[] {
  return orders.map(({ by }) => by);
}

function keyPickersOf({ by }: GroupKey): readonly Picker[] {
  return typeof by === "function" ? [by] : by;
}

function groupingOf({ by, site }: GroupKey): Grouping {
  return { names: typeof by === "function" ? undefined : by, site };
}

/** Reads records that the program has. Each piece is a range of them. */
function sourceOf(records: readonly unknown[]): Source {
  const size = Math.ceil(records.length / PIECES_MAX);
  const count = size === 0 ? 0 : Math.ceil(records.length / size);
  const format = source({
    pieces: () => Array.from({ length: count }, (_, index) => ({ from: index * size })),
    read: ({ from }) => records.slice(from, from + size),
  });
  const named = { ...format, name: "from([...])" };
  return { format: named, name: undefined, paths: [], withKeys: false, records: records.length };
}
