/**
 * Passes the keys of a selective side of a join down the other side, as a runtime filter: a
 * semi-join that may let rows without a match through. It goes below aggregates and, by equal keys,
 * into the build sides of other joins (Zhao et al., "Debunking the Myth of Join Ordering", 2025).
 */

import { BROADCAST_RECORDS_MAX } from "../../../../base/limits.ts";
import type { Expression } from "../../expressions/expression.ts";
import { pathOf } from "../../expressions/tree.ts";
import { typeOf } from "../../expressions/typing.ts";
import { keyKindOf } from "../../expressions/value-type.ts";
import { commonKeys } from "../../logical/cardinality.ts";
import {
  inputsOf,
  isScan,
  mapInputs,
  type NodeOf,
  nodesUnder,
  type PlanNode,
} from "../../logical/plan.ts";
import {
  isPadded,
  keyPairsOf,
  oppositeOf,
  type Route,
  routesOf,
  SCALAR_KEYS,
} from "../../logical/routes.ts";
import type { Rule, RuleContext } from "../rule.ts";

/** A filter must pass at most this share of the rows, and keep this many from being stored. */
const PASSED_SHARE_MAX = 0.5;
const SAVED_ROWS_MIN = 100_000;
/**
 * What it costs to probe with a composite key, or a table that outgrows the caches, if storing a
 * row costs 1. Other probes cost little.
 */
const PROBE_COST = 0.25;
/** The same for a test of all items of a key, beyond that of one integer. */
const COMPOSITE_COST = 0.1;
const CACHED_ROWS_MAX = 100_000;

/** The sides whose keys may filter the other side. */
const PRODUCERS = {
  join: [1, 0],
  semiJoin: [1, 0],
  leftJoin: [0],
  antiJoin: [0],
  fullJoin: [],
  asOfJoin: [],
  rangeJoin: [],
};

const AS_FILTER = { how: "semiJoin", method: "", isRuntimeFilter: true } as const;

type Join = NodeOf<"join">;

/** A node with filters below it, and how many of their rows would be stored or shuffled. */
interface Placement {
  readonly node: PlanNode;
  readonly rows: number;
}

export const runtimeFilters: Rule = {
  name: "runtime filters",
  rewrite(join, given) {
    const { properties, cardinality } = given;
    if (join.kind !== "join" || join.isLookup) return undefined;
    if (!properties.isTransparent(join, 0) || !properties.isTransparent(join, 1)) return undefined;
    const inputs = inputsOf(join);
    // A side that already produces a filter has two readers.
    const producers = nodesUnder(join).map(
      (it) => it.kind === "join" && it.isRuntimeFilter && it.right,
    );
    const context = {
      ...given,
      isShared: (it: PlanNode) => given.isShared(it) || producers.includes(it),
    };
    let best: Placement = { node: join, rows: SAVED_ROWS_MIN };
    for (const { pair, keys, isPart, cost } of candidatesOf(join, given)) {
      for (const port of PRODUCERS[join.how]) {
        const [right, other] = [inputs[port]!, 1 - port];
        const share = cardinality.rowsOf(right) / keys;
        if (!(share <= PASSED_SHARE_MAX)) continue;
        const otherKey = properties.pickerOf(pair[port]!);
        const filter: Join = { ...join, ...AS_FILTER, right, otherKey };
        const probed = isPart ? PROBE_COST * cardinality.rowsOf(inputs[other]!) : 0;
        const start = { node: inputs[other]!, rows: storedRows(join, other, context) || probed };
        const found = placed(start, pair[other]!, filter, context);
        const rows = found.rows * (1 - share - cost) - cardinality.rowsOf(right);
        if (rows > best.rows)
          best = {
            node: mapInputs(join, (input, at) => (at === other ? found.node : input)),
            rows,
          };
      }
    }
    return best.node;
  },
};

interface Candidate {
  /** What the filter compares, for each side, and how many different values that has. */
  readonly pair: readonly Expression[];
  readonly keys: number;
  readonly isPart: boolean;
  readonly cost: number;
}

/** Each item of a composite key, and before them all of it, which no item beats in selectivity. */
function candidatesOf(join: Join, context: RuleContext): Candidate[] {
  const [{ properties, cardinality }, inputs] = [context, inputsOf(join)];
  const pairs = keyPairsOf(join, properties);
  const parts = pairs.map((pair) => ({
    pair,
    keys: commonKeys(pair.map((key, port) => cardinality.domainOf(inputs[port]!, key))),
    isPart: pairs.length > 1,
    cost: 0,
  }));
  const kinds = pairs.map((it) =>
    it.map((key, at) => keyKindOf(typeOf(key, properties.typeOf(inputs[at]!)))),
  );
  // Items of different types must reach the join, which warns of them.
  const areAlike = kinds.every(([left, right]) => left === right && SCALAR_KEYS.has(left!));
  if (pairs.length < 2 || !areAlike) return parts;
  const whole = {
    pair: [0, 1].map((port) => properties.evaluatedBy(join, port)[0]!),
    keys: Math.max(cardinality.keysOf(join), ...parts.map(({ keys }) => keys)),
    isPart: false,
    cost: kinds.every(([kind]) => kind === "string") ? 0 : COMPOSITE_COST,
  };
  return [whole, ...parts];
}

function kindOf(key: Expression, input: PlanNode, { properties }: RuleContext) {
  return keyKindOf(typeOf(key, properties.typeOf(input)));
}

/** How many rows of an input a node stores or shuffles. A probe side only streams through. */
function storedRows(node: PlanNode, port: number, { cardinality }: RuleContext): number {
  const rows = inputsOf(node).map((input) => cardinality.rowsOf(input));
  if (node.kind !== "join")
    return /^(aggregate|distinct|groups|sort|window)$/.test(node.kind) ? rows[0]! : 0;
  const build = node.how === "join" && rows[0]! < rows[1]! ? 0 : 1;
  const isShuffled = !node.isRuntimeFilter && rows[build]! > BROADCAST_RECORDS_MAX;
  return port === build || isShuffled ? rows[port]! : 0;
}

function probeCost(node: PlanNode, port: number, { cardinality }: RuleContext): number {
  if (node.kind !== "join" || node.isRuntimeFilter) return 0;
  const rows = inputsOf(node).map((input) => cardinality.rowsOf(input));
  return rows[1 - port]! > CACHED_ROWS_MAX ? PROBE_COST * rows[port]! : 0;
}

/** Puts the filter as low as it can go. `rows` are those that are stored above the node. */
function placed(
  { node, rows }: Placement,
  key: Expression,
  filter: Join,
  context: RuleContext,
): Placement {
  const { properties, cardinality } = context;
  const found = new Map<number, Placement>();
  for (const { port, input, expression } of routesDown(node, key, context)) {
    const below = {
      node: input,
      rows: rows + (storedRows(node, port, context) || probeCost(node, port, context)),
    };
    found.set(port, placed(below, expression, filter, context));
  }
  const most = Math.max(0, ...[...found.values()].map((it) => it.rows));
  if (most > 0)
    return { node: mapInputs(node, (input, port) => found.get(port)?.node ?? input), rows: most };
  return Math.min(rows, cardinality.rowsOf(node)) > SAVED_ROWS_MIN
    ? { node: { ...filter, left: node, key: properties.pickerOf(key) }, rows }
    : { node, rows: 0 };
}

function routesDown(node: PlanNode, key: Expression, context: RuleContext): Route[] {
  const { properties } = context;
  // A scan's own predicates come first, so that it can skip data by them. And values that are one
  // key in a group may differ in what is computed from them.
  if (context.isShared(node) || isScan(node) || pathOf(key) === undefined) return [];
  // The casts of a key follow its type in all branches together.
  if (node.kind === "concat" && !SCALAR_KEYS.has(kindOf(key, node, context))) return [];
  let routes = routesOf(node, key, properties);
  if (node.kind === "join" && node.how === "join" && routes.length > 0) {
    const both = [...routes, ...oppositeOf(node, routes[0]!, properties)];
    // Unless all keys are scalars of one kind, they may get casts, which depend on both sides.
    const [kind, ...others] = both.map((it) => kindOf(it.expression, it.input, context));
    if (SCALAR_KEYS.has(kind!) && others.every((it) => it === kind)) routes = both;
  }
  return routes.filter(
    ({ port, input, expression }) =>
      !isPadded(node, port) &&
      properties.isTransparent(node, port) &&
      properties.isTotal(expression, input),
  );
}
