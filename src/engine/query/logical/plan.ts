/**
 * The logical plan: the immutable nodes of a dataset's calls, with `withParams` resolved. Rules
 * turn it into a cheaper plan with the same meaning, and `physical/lower.ts` into operators.
 */

import type {
  DatasetNode,
  MeasureNode,
  Picker,
  SideNode,
  Site,
  UserFunction,
  Written,
} from "../../../api/dataset/nodes.ts";

export type PlanNode = DatasetNode;
export type NodeOf<Kind> = PlanNode & { readonly kind: Kind };

export interface PlanOutput {
  readonly name: string;
  readonly how: Written | undefined;
  readonly site: Site;
  readonly of: PlanNode;
}

export interface LogicalPlan {
  readonly outputs: readonly PlanOutput[];
}

/** The nodes that a node reads. The index of one is its *port*. Sides come last. */
export function inputsOf(node: PlanNode): readonly PlanNode[] {
  if (node.kind === "concat") return node.parents;
  if ("left" in node) return [node.left, node.right];
  if (node.kind === "repeat") return [node.parent, node.after].concat(node.condition ?? []);
  const sides = "sides" in node ? [...node.sides.values()] : [];
  return "parent" in node ? [node.parent, ...sides.flatMap((it) => ("of" in it ? it.of : []))] : [];
}

/** The same node if no input changes. */
export function mapInputs(
  node: PlanNode,
  change: (input: PlanNode, port: number) => PlanNode,
): PlanNode {
  const before = inputsOf(node);
  const inputs = before.map(change);
  if (inputs.every((input, port) => input === before[port])) return node;
  if (node.kind === "concat") return { ...node, parents: inputs };
  const parent = inputs.shift()!;
  if ("left" in node) return { ...node, left: parent, right: inputs[0]! };
  if (node.kind === "repeat") return { ...node, parent, after: inputs[0]!, condition: inputs[1] };
  if (!("sides" in node)) return "parent" in node ? { ...node, parent } : node;
  const sides = [...node.sides].map(
    ([name, side]) => [name, "of" in side ? sideOver(side, inputs.shift()!) : side] as const,
  );
  return { ...node, parent, sides: new Map(sides) };
}

const sidesOver = new WeakMap<PlanNode, Map<Site, SideNode>>();

/** A side that several nodes use stays one object, so that a slot loads it once. */
function sideOver(side: Extract<SideNode, { of: PlanNode }>, of: PlanNode): SideNode {
  if (side.of === of) return side;
  const known = sidesOver.get(of) ?? new Map<Site, SideNode>();
  if (!known.has(side.site)) sidesOver.set(of, known.set(side.site, { ...side, of }));
  return known.get(side.site)!;
}

/** Each node once, after its inputs. A chain of calls may be longer than the stack is deep. */
export function nodesUnder(...roots: readonly PlanNode[]): PlanNode[] {
  const done = new Set<PlanNode>();
  for (const open = roots.toReversed(); open.length > 0;) {
    const missing = inputsOf(open.at(-1)!).filter((input) => !done.has(input));
    if (missing.length === 0) done.add(open.pop()!);
    else open.push(...missing.reverse());
  }
  return [...done];
}

export function nodesOf({ outputs }: LogicalPlan): PlanNode[] {
  return nodesUnder(...outputs.map(({ of }) => of));
}

/** The joins, and all that they depend on. Only their sizes influence a plan. */
export function joinedNodes(plan: LogicalPlan): PlanNode[] {
  return nodesUnder(...nodesOf(plan).filter(({ kind }) => kind === "join"));
}

/** Whether a node has a `countDistinct` over all its records. */
export function countsAllValues(node: PlanNode): node is NodeOf<"aggregate"> {
  if (node.kind !== "aggregate" || node.key !== undefined) return false;
  return node.measures.some(({ kind }) => kind === "countDistinct");
}

/** Whether a node does nothing but count the results of a `distinct`, in groups. */
export function countsDistinctRecords(
  node: PlanNode,
): node is NodeOf<"aggregate"> & { readonly parent: NodeOf<"distinct"> } {
  if (node.kind !== "aggregate" || node.parent.kind !== "distinct") return false;
  const onlyCounts = node.measures.every(({ kind, by }) => kind === "count" && by === undefined);
  return onlyCounts && node.key !== undefined && node.orders.length === 0;
}

/** Whether a node is a scan, or filters one directly. */
export function isScan(node: PlanNode): boolean {
  return node.kind === "filter" ? isScan(node.parent) : node.kind === "files";
}

/** The names and functions that a node applies to each record of an input. */
export function pickersOf(node: PlanNode, port = 0): Picker[] {
  if ("left" in node) return port === 0 ? [node.key] : [node.otherKey].concat(node.high ?? []);
  if (port > 0 || node.kind === "calls") return [];
  if ("f" in node) return [node.f];
  if (node.kind === "distinct") return [...node.by];
  const holders = [
    ...("key" in node && node.key ? [node.key] : []),
    ...("orders" in node ? node.orders : []),
    ...("measures" in node ? node.measures.flatMap((it) => [it, { by: it.key }]) : []),
  ];
  return holders.flatMap(({ by }) => by ?? []);
}

/** In an order that is the same in every thread. */
export function functionsOf(nodes: readonly PlanNode[]): UserFunction[] {
  const pickers = nodes.flatMap((node) => [...pickersOf(node), ...pickersOf(node, 1)]);
  return pickers.filter((picker) => typeof picker === "function");
}

/** Whether it is the second aggregate of a pivot, whose functions are not the user's. */
export function isPivoted(node: PlanNode): boolean {
  return node.kind === "aggregate" && node.measures[0]?.pivoted !== undefined;
}

/** The values by which a node orders the records of its parent, or finds the least or greatest. */
export function orderKeysOf(node: PlanNode): Picker[] {
  const measures = "measures" in node && !isPivoted(node) ? node.measures : [];
  return [
    ...("orders" in node ? node.orders.map(({ by }) => by) : []),
    ...measures.flatMap(({ kind, by, key }) => (/^(min|max)$/.test(kind) ? by : key) ?? []),
  ];
}

/** A key of an aggregate that is lost, because a measure of something else has its name. */
export function replacedKeyOf(node: PlanNode): string | undefined {
  if (node.kind !== "aggregate" || typeof node.key?.by !== "object") return undefined;
  const keys = node.key.by;
  const mayBeKey = ({ kind, name, by }: MeasureNode) =>
    /^(first|last|min|max)$/.test(kind) && (typeof by !== "string" || by === name);
  return node.measures.find((it) => keys.includes(it.name) && !mayBeKey(it))?.name;
}
