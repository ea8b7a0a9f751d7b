/**
 * Estimates how many rows each node gives, from the statistics of the tables. Predicates are taken
 * to be independent, and the keys of a larger table to occur in the smaller one.
 *
 * What always holds: an estimate affects speed alone. NaN stands for unknown.
 */

import { isOrderedJoin } from "../../../api/dataset/nodes.ts";
import { functionOf, orTrue } from "../expressions/compile.ts";
import type { Expression } from "../expressions/expression.ts";
import { isMovable, isSame, pathOf, pathsOf } from "../expressions/tree.ts";
import { inputsOf, type NodeOf, nodesUnder, type PlanNode } from "./plan.ts";
import { conjunctsOf } from "./predicates.ts";
import type { Properties } from "./properties.ts";
import { keyPairsOf, routesOf } from "./routes.ts";

export interface Statistics {
  readonly rows: number;
  readonly ranges: ReadonlyMap<string, { readonly min: number; readonly max: number }>;
  readonly sample: readonly unknown[];
}

/** Gives the statistics of a table. With `isKey`, only the distinct values of a column count. */
export type StatisticsOf = (
  scan: NodeOf<"files">,
  columns: string[],
  isKey: boolean,
) => Statistics | undefined;

/** The values that a key has in its table, before any filter. */
export interface Domain {
  readonly origin: PlanNode;
  readonly rows: number;
  readonly distinct: number;
}

/** The share of a table's sample that passes a predicate. */
interface Sampled {
  readonly expression: Expression;
  readonly share: number;
}

/** The selectivity of a conjunct that no sample can be asked about. */
export const SELECTIVITY = 0.5;
const SAMPLE_ROWS = 1000;
/** Fewer values that two parts of a sample should share may be absent by chance. */
const COMMON_MIN = 10;

export class Cardinality {
  readonly #properties: Properties;
  readonly #statisticsOf: StatisticsOf;
  readonly #rows = new WeakMap<PlanNode, number>();
  readonly #sampled = new WeakMap<Statistics, Sampled[]>();
  readonly #distinct = new WeakMap<Statistics, Map<string, number>>();

  constructor(properties: Properties, statisticsOf: StatisticsOf) {
    this.#properties = properties;
    this.#statisticsOf = statisticsOf;
  }

  /** The estimates that follow if these nodes have so many rows. */
  given(rows: ReadonlyMap<PlanNode, number>): Cardinality {
    const corrected = new Cardinality(this.#properties, this.#statisticsOf);
    for (const [node, count] of rows) corrected.#rows.set(node, Math.max(1, count));
    return corrected;
  }

  rowsOf(node: PlanNode): number {
    if (!this.#rows.has(node)) this.#rows.set(node, Math.max(1, this.#estimate(node)));
    return this.#rows.get(node)!;
  }

  /** Whether a sample has shown which share of the rows passes this filter. */
  isSampled(filter: NodeOf<"filter">): boolean {
    const predicate = this.#properties.expressionOf(filter);
    return Boolean(this.#traced(filter.parent, predicate).table?.sample.length);
  }

  #estimate(node: PlanNode): number {
    const inputs = inputsOf(node).map((input) => this.rowsOf(input));
    const [rows = Number.NaN] = inputs;
    switch (node.kind) {
      case "files":
      case "records":
        return this.#table(node, [])?.rows ?? Number.NaN;
      case "filter":
        return rows * this.#selectivityOf(node);
      case "concat":
        return inputs.reduce((sum, each) => sum + each);
      case "take":
      case "sample":
        return Math.min(rows, node.count);
      case "aggregate": {
        const key = this.#properties.keyOf(node.key?.by ?? [], node.parent);
        const parts = key.kind === "object" ? key.parts : [{ value: key }];
        const counts = parts.map(({ value }) => this.domainOf(node.parent, value).distinct);
        // A filter on the keys removes whole groups.
        const { parent } = node;
        const isFiltered = node.key && parent.kind === "join" && parent.isRuntimeFilter;
        return isFiltered
          ? (this.rowsOf({ ...node, parent: parent.left }) * rows) / this.rowsOf(parent.left)
          : Math.min(rows, product(counts));
      }
      case "join":
        return this.#joined(node);
      default:
        return rows;
    }
  }

  #joined(join: NodeOf<"join">): number {
    const { how, left, right } = join;
    if (isOrderedJoin(how) || join.isLookup) return this.rowsOf(left);
    const [rows, others] = [this.#unfiltered(left, right), this.#unfiltered(right, left)];
    const matches = others / this.keysOf(join);
    if (how === "join") return rows * matches;
    if (how === "semiJoin") return rows * Math.min(1, matches);
    if (how === "antiJoin") return rows * Math.max(SELECTIVITY, 1 - matches);
    return Math.max(rows * matches, rows, how === "fullJoin" ? others : 0);
  }

  /** A runtime filter drops only rows that its own join would, so they must not count twice. */
  #unfiltered(side: PlanNode, other: PlanNode): number {
    const filters = nodesUnder(side).filter(
      (it): it is NodeOf<"join"> =>
        it.kind === "join" && !!it.isRuntimeFilter && it.right === other,
    );
    return this.rowsOf(side) * product(filters.map((it) => this.rowsOf(it.left) / this.rowsOf(it)));
  }

  /** The number of keys over which the rows of both sides are spread. */
  keysOf(join: NodeOf<"join">): number {
    const pairs = keyPairsOf(join, this.#properties).map((pair) =>
      inputsOf(join).map((input, port) => this.domainOf(input, pair[port]!)),
    );
    const keys = product(pairs.map(commonKeys));
    // Two tables have no more composite keys in common than either has rows.
    const [first = []] = pairs;
    const isOneKey = pairs.every((pair) =>
      pair.every(({ origin }, port) => origin === first[port]!.origin),
    );
    return isOneKey ? Math.min(keys, ...first.map(({ rows }) => rows)) : keys;
  }

  domainOf(node: PlanNode, value: Expression): Domain {
    const { origin, expression, table } = this.#traced(node, value, true);
    const rows = this.rowsOf(origin);
    if (table === undefined) return { origin, rows, distinct: rows };
    const known = this.#distinct.get(table) ?? new Map<string, number>();
    const column = pathOf(expression)?.join(".");
    if (column === undefined) return { origin, rows, distinct: distinctIn(table, expression) };
    if (!known.has(column))
      this.#distinct.set(table, known.set(column, distinctIn(table, expression, column)));
    return { origin, rows, distinct: known.get(column)! };
  }

  #selectivityOf(filter: NodeOf<"filter">): number {
    const predicate = this.#properties.expressionOf(filter);
    const { expression, table } = this.#traced(filter.parent, predicate);
    if (!table?.sample.length) return SELECTIVITY ** Math.min(2, conjunctsOf(predicate).length);
    const all = this.#sampled.get(table) ?? [];
    const known = all.find((it) => isSame(it.expression, expression));
    if (known) return known.share;
    const [passes, { sample }] = [functionOf(orTrue(expression)), table];
    const share = Math.max(0.5, sample.filter((row) => passes(row)).length) / sample.length;
    this.#sampled.set(table, [...all, { expression, share }]);
    return share;
  }

  /** Follows an expression to the node that makes its values. */
  #traced(node: PlanNode, value: Expression, isCounted = false) {
    let [origin, expression] = [node, value];
    while (isMovable(expression, this.#properties.typeOf(origin))) {
      const [route] = routesOf(origin, expression, this.#properties, true);
      if (route === undefined) {
        const columns = pathsOf(expression).flatMap(([name]) => name ?? []);
        const isKey = isCounted && pathOf(expression)?.length === 1;
        return { origin, expression, table: this.#table(origin, columns, isKey) };
      }
      [origin, expression] = [route.input, route.expression];
    }
    return { origin, expression, table: undefined };
  }

  #table(node: PlanNode, columns: string[], isKey = false): Statistics | undefined {
    if (node.kind === "files") return this.#statisticsOf(node, columns, isKey);
    if (node.kind !== "records") return undefined;
    const isPlain = columns.length > 0 && this.#properties.typeOf(node).kind === "object";
    const sample = isPlain ? node.records.slice(0, SAMPLE_ROWS) : [];
    return { rows: node.records.length, ranges: new Map(), sample };
  }
}

export function product(factors: readonly number[]): number {
  return factors.reduce((all, factor) => all * factor, 1);
}

/** The number of values over which columns that are joined with each other are spread. */
export function commonKeys(domains: readonly Domain[]): number {
  const most = Math.max(...domains.map(({ distinct }) => distinct));
  return Math.min(most, ...domains.map(({ rows }) => rows));
}

/** The integers in the range of a column; NaN if it has no such range. */
function spanOf({ ranges }: Pick<Statistics, "ranges">, column: string): number {
  const { min = Number.NaN, max = Number.NaN } = ranges.get(column) ?? {};
  return Number.isInteger(max - min) ? max - min + 1 : Number.NaN;
}

/** Whether a column seems to number rows, or to refer to such numbers. It needs no sample then. */
export function isDense(table: Omit<Statistics, "sample">, column: string): boolean {
  const span = spanOf(table, column);
  return span === table.rows || 2 * span <= table.rows;
}

function distinctIn(table: Statistics, value: Expression, column = ""): number {
  const { rows, sample } = table;
  const bound = Math.min(rows, spanOf(table, column) || rows);
  if (isDense(table, column)) return bound;
  const get = functionOf(orTrue(value));
  // In a clustered column, a run of equal values is one observation.
  const counts = new Map<unknown, number>();
  let [runs, last]: [number, unknown] = [0, counts];
  const keys = sample.map((row) => get(row)).map((it) => (it instanceof Date ? it.getTime() : it));
  for (const key of keys) {
    if (key === last) continue;
    counts.set(key, (counts.get(key) ?? 0) + 1);
    last = key;
    runs++;
  }
  if (runs === 0) return Math.max(1, bound);
  // The estimator of Haas and Stokes, which PostgreSQL uses too.
  const once = [...counts.values()].filter((count) => count === 1).length;
  const estimate = (runs * counts.size) / (runs - once + (once * sample.length) / rows);
  // A few frequent values mislead it, but not the lower bound of Chao.
  const twice = [...counts.values()].filter((count) => count === 2).length;
  const least = counts.size + (once * (once - 1)) / (2 * (twice + 1));
  let distinct = sample.length < rows ? Math.max(estimate, least) : estimate;
  if (sample.length < rows && drifts(keys, distinct))
    distinct = Math.max(distinct, (counts.size * rows) / sample.length);
  return Math.max(1, Math.min(bound, distinct));
}

/**
 * Whether values come and go, as the sessions of a log do. The first and the last third of a sample
 * then have far fewer in common than they would among `distinct` values in a random order.
 */
function drifts(keys: readonly unknown[], distinct: number): boolean {
  const third = Math.ceil(keys.length / 3);
  const [first, last] = [new Set(keys.slice(0, third)), new Set(keys.slice(-third))];
  const expected = (first.size * last.size) / distinct;
  return expected >= COMMON_MIN && 4 * [...first].filter((it) => last.has(it)).length < expected;
}
