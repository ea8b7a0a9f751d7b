/**
 * Turns the calls that need a shuffle into operators. A call becomes what it needs in each task,
 * and what it needs after the shuffle: `sortBy().take(10)` keeps the best ten in each task, and
 * sorts only these.
 */

import type {
  DatasetNode,
  GroupKey,
  Picker,
  Sides,
  Site,
  SortOrder,
} from "../../../api/dataset/nodes.ts";
import { TOP_RECORDS_MAX } from "../../../base/limits.ts";
import { AGGREGATES } from "../aggregates/registry.ts";
import { functionOf } from "../expressions/compile.ts";
import { constant } from "../expressions/expression.ts";
import type { NodeOf } from "../logical/plan.ts";
import { type GraphBuilder, PASSES } from "./graph-builder.ts";
import { type Call, type Grouping, isFilter, type NamedSide, type Operator } from "./operators.ts";
import { checkFieldNames } from "./schema/field-names.ts";
import type { Schemas } from "./schema/schemas.ts";

/** The graph so far, and the way to the operators of the calls before. */
export interface Lowerer {
  readonly builder: GraphBuilder;
  readonly declared: Schemas;
  operator(node: DatasetNode): Promise<Operator>;
  /** The operator of a node from whose records these values are picked. */
  withFields(
    node: DatasetNode,
    pickers: readonly (Picker | undefined)[],
    site: Site,
  ): Promise<Operator>;
  sides(named: Sides): Promise<{ sides: NamedSide[]; needs: Operator[] }>;
}

export async function lowerWide(
  lowerer: Lowerer,
  node: NodeOf<
    "take" | "sample" | "sort" | "distinct" | "aggregate" | "window" | "groups" | "join"
  >,
): Promise<Operator> {
  const { builder } = lowerer;
  const { site } = node;
  const origin = { site, calls: callsOf(node) };
  switch (node.kind) {
    case "take":
      return await lowerTake(lowerer, node);
    case "sample": {
      const orders = [{ by: functionOf(constant(0)), isDescending: false }];
      const from = await lowerer.operator(node.parent);
      return lowerSort(lowerer, from, orders, node.count, { ...origin, seed: node.seed });
    }
    case "sort": {
      const from = await lowerer.withFields(node.parent, pickersOf(node.orders), site);
      return lowerSort(lowerer, from, node.orders, undefined, origin);
    }
    case "distinct": {
      const from = await lowerer.withFields(node.parent, node.by, site);
      const { edge, picked } = builder.pick(from, node.by, {
        record: node.by.length > 0 ? "passed" : "all",
        site,
      });
      const values = node.by.length === 0 ? [picked.record] : picked.values;
      return builder.add({ kind: "distinct", picked: { ...picked, values } }, [edge], origin);
    }
    case "aggregate":
      return await lowerAggregate(lowerer, node);
    case "window":
      return await lowerWindow(lowerer, node);
    case "groups":
      return await lowerGroups(lowerer, node);
    case "join":
      return await lowerJoin(lowerer, node);
  }
}

async function lowerTake(lowerer: Lowerer, node: NodeOf<"take">): Promise<Operator> {
  const { parent, count, site } = node;
  if (parent.kind === "sort") {
    const from = await lowerer.withFields(parent.parent, pickersOf(parent.orders), parent.site);
    const calls = [parent, node].flatMap(callsOf);
    return lowerSort(lowerer, from, parent.orders, count, { site: parent.site, calls });
  }
  const edge = { from: await lowerer.operator(parent), reads: PASSES };
  const first = lowerer.builder.add({ kind: "limit", count }, [edge], { site });
  return lowerSort(lowerer, first, [], count, { site, calls: callsOf(node) });
}

/** With a `seed`, the order is random. */
function lowerSort(
  lowerer: Lowerer,
  from: Operator,
  orders: readonly SortOrder[],
  count: number | undefined,
  origin: { readonly site: Site; readonly calls?: readonly Call[]; readonly seed?: number },
): Operator {
  const { site, seed } = origin;
  let { edge, picked } = lowerer.builder.pick(from, pickersOf(orders), {
    record: "passed",
    site,
  });
  if (seed !== undefined)
    edge = { from: lowerer.builder.add({ kind: "draw", seed }, [edge], { site }), reads: PASSES };
  const sorting = { picked, descending: orders.map(({ isDescending }) => isDescending) };
  if (count === undefined || count > TOP_RECORDS_MAX || orders.length === 0) {
    return lowerer.builder.add({ kind: "sort", count, ...sorting }, [edge], origin);
  }
  const best = lowerer.builder.add({ kind: "best", count, ...sorting }, [edge], { site });
  return lowerer.builder.add(
    { kind: "sort", count, ...sorting },
    [{ from: best, reads: PASSES }],
    origin,
  );
}

async function lowerAggregate(lowerer: Lowerer, node: NodeOf<"aggregate">): Promise<Operator> {
  const { key, measures, orders, site } = node;
  const keyPickers = key === undefined ? [] : keyPickersOf(key);
  let from = await lowerer.withFields(node.parent, keyPickers, key?.site ?? site);
  const fields = lowerer.declared.of(from);
  for (const measure of measures) checkFieldNames([measure.by, measure.key], fields, measure.site);
  checkFieldNames(pickersOf(orders), fields, site);
  const seesOrder = measures.some(({ kind }) => AGGREGATES[kind].isOrderSensitive);
  const ownOrders = node.sortsGroups ? orders : [];
  // If all records are in this order, so are those of each group.
  if (seesOrder && orders.length > ownOrders.length) {
    from = lowerSort(lowerer, from, orders, undefined, {
      site,
      calls: [{ method: "sortBy", site }],
    });
  }
  const pickers = [
    ...keyPickers,
    ...pickersOf(ownOrders),
    ...measures.flatMap((it) => it.key ?? []),
    ...measures.map(({ by }) => by),
  ];
  const { edge, picked } = lowerer.builder.pick(from, pickers, { record: "none", site });
  const aggregate = {
    kind: "aggregate",
    grouping: key && groupingOf(key),
    picked,
    descending: ownOrders.map(({ isDescending }) => isDescending),
    measures,
  } as const;
  return lowerer.builder.add(aggregate, [edge], { site, calls: groupCalls(key, node) });
}

async function lowerWindow(lowerer: Lowerer, node: NodeOf<"window">): Promise<Operator> {
  const { key, orders, measures, site } = node;
  const pickers = [
    ...(key ? keyPickersOf(key) : []),
    ...pickersOf(orders),
    ...measures.map(({ by }) => by),
  ];
  const from = await lowerer.withFields(node.parent, pickers, site);
  const { edge, picked } = lowerer.builder.pick(from, pickers, { record: "passed", site });
  const descending = orders.map(({ isDescending }) => isDescending);
  const fields = {
    kind: "window",
    limit: node.limit,
    grouping: key && groupingOf(key),
    measures,
    picked,
    descending,
  } as const;
  return lowerer.builder.add(fields, [edge], { site, calls: groupCalls(key, node) });
}

async function lowerGroups(lowerer: Lowerer, node: NodeOf<"groups">): Promise<Operator> {
  const { key, orders, each, site } = node;
  const pickers = [...keyPickersOf(key), ...pickersOf(orders)];
  const from = await lowerer.withFields(node.parent, pickers, key.site);
  const { sides, needs } = await lowerer.sides(node.sides);
  const record = typeof each === "number" ? "passed" : "all";
  const { edge, picked } = lowerer.builder.pick(from, pickers, { record, site: key.site });
  const descending = orders.map(({ isDescending }) => isDescending);
  const fields = {
    kind: "groups",
    grouping: groupingOf(key),
    each,
    sides,
    picked,
    descending,
  } as const;
  return lowerer.builder.add(fields, [edge], { site, calls: groupCalls(key, node), needs });
}

async function lowerJoin(lowerer: Lowerer, node: NodeOf<"join">): Promise<Operator> {
  const { how, key, otherKey, site } = node;
  const isNarrowed = isFilter(how);
  // A runtime filter may stand in a branch of `concat` that lacks the key.
  const leftFrom = await lowerer.withFields(node.left, node.isRuntimeFilter ? [] : [key], site);
  const left = lowerer.builder.pick(leftFrom, [key], { record: "passed", site });
  const rightKeys = [otherKey].concat(node.high ?? []);
  const rightFrom = await lowerer.withFields(node.right, rightKeys, site);
  const options = { record: isNarrowed ? "none" : "passed", site, isNarrowed } as const;
  const right = lowerer.builder.pick(rightFrom, rightKeys, options);
  const fields = {
    kind: "join",
    how,
    picked: [left.picked, right.picked],
    keys: [key, otherKey],
    high: node.high,
    isRuntimeFilter: node.isRuntimeFilter,
  } as const;
  return lowerer.builder.add(fields, [left.edge, right.edge], { site, calls: callsOf(node) });
}

/** A node that the optimizer has added stands for no call. */
export function callsOf({ method, site }: DatasetNode): Call[] {
  return method === "" ? [] : [{ method, site }];
}

function groupCalls(key: GroupKey<Picker> | undefined, node: DatasetNode): Call[] {
  return key === undefined || node.method === "distinct"
    ? callsOf(node)
    : [{ method: "groupBy", site: key.site }, ...callsOf(node)];
}

function pickersOf(orders: readonly SortOrder[]): Picker[] {
  return orders.map(({ by }) => by);
}

function keyPickersOf({ by }: GroupKey<Picker>): readonly Picker[] {
  return typeof by === "function" ? [by] : by;
}

function groupingOf({ by, site }: GroupKey<Picker>): Grouping {
  const nameOf = (it: Picker, at: number) => (typeof it === "string" ? it : `(key ${at + 1})`);
  return { names: typeof by === "function" ? undefined : by.map(nameOf), site };
}
