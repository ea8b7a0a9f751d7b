/**
 * The methods of datasets. Each checks its arguments, remembers the line that called it, and
 * returns a new dataset with one more node. `dataset.ts` has their types and their meaning.
 */

import { jobInvalid } from "../../base/error.ts";
import { show } from "../../base/wording/show.ts";
import { checkMethodArity } from "../arity.ts";
import type { CallOptions } from "../calls.ts";
import { rememberDefinition, sameDefinition } from "../defined-in.ts";
import { checkNames } from "../format-options.ts";
import {
  callsOf,
  checkBy,
  checkCount,
  checkFields,
  checkFunction,
  checkOrders,
  joinArguments,
  nodeOf,
  wrongArgument,
} from "./arguments.ts";
import { counting, measuresOf } from "./measures.ts";
import type {
  DatasetNode,
  GroupKey,
  JoinKind,
  NodeFields,
  SideNode,
  Sides,
  Site,
  SortOrder,
} from "./nodes.ts";
import { pivotOf } from "./pivot.ts";
import { windowMeasuresOf } from "./windows.ts";
import { writtenOf } from "./write.ts";

const NO_SIDES: Sides = new Map();
/** The masters keep some facts of each round. */
const ROUNDS_MAX = 10_000;

type Method = (...given: never[]) => unknown;

/** The line that called a function. */
export function siteOf(method: Method): Site {
  const site = {};
  rememberDefinition(site, method);
  return site;
}

/** The dataset that a call of `method` returns. */
export function datasetOf(method: Method, fields: NodeFields, sides = NO_SIDES): DatasetObject {
  const site = siteOf(method);
  const dataset = new DatasetObject({ ...fields, method: method.name, site }, sides);
  sameDefinition(dataset, site);
  return dataset;
}

/** `src/run.ts` sets this, because the API imports no engine. */
export const runner: { toArray?: (dataset: DatasetObject, options: never) => Promise<unknown[]> } =
  {};

export class DatasetObject {
  readonly kind = "dataset";
  readonly node: DatasetNode;
  readonly #sides: Sides;

  constructor(node: DatasetNode, sides: Sides) {
    this.node = node;
    this.#sides = sides;
  }

  map(f: unknown): DatasetObject {
    checkMethodArity("map()", arguments, 1);
    const fields = this.#withFunction("map()", f);
    return datasetOf(this.map, { kind: "map", ...fields }, this.#sides);
  }

  flatMap(f: unknown): DatasetObject {
    checkMethodArity("flatMap()", arguments, 1);
    const fields = this.#withFunction("flatMap()", f);
    return datasetOf(this.flatMap, { kind: "flatMap", ...fields }, this.#sides);
  }

  filter(first: unknown, second: unknown): DatasetObject {
    checkMethodArity("filter()", arguments, typeof first === "string" ? 2 : 1);
    const field = typeof first === "string" ? first : undefined;
    const fields = this.#withFunction("filter()", field === undefined ? first : second);
    return datasetOf(this.filter, { kind: "filter", ...fields, field }, this.#sides);
  }

  select(...given: unknown[]): DatasetObject {
    const names = checkFields("select()", given);
    return datasetOf(this.select, { kind: "select", parent: this.node, names }, this.#sides);
  }

  mapAsync(f: unknown, options: CallOptions = {}): DatasetObject {
    checkMethodArity("mapAsync()", arguments, 2);
    const calls = { batchRecords: undefined, ...callsOf(options) };
    const fields = { ...this.#withFunction("mapAsync()", f), ...calls };
    return datasetOf(this.mapAsync, { kind: "calls", ...fields }, this.#sides);
  }

  mapBatches(size: unknown, f: unknown, options: CallOptions = {}): DatasetObject {
    checkMethodArity("mapBatches()", arguments, 3);
    const batchRecords = checkCount("mapBatches()", size, 1);
    const { calls: settings, otherwise } = callsOf(options);
    const calls = { ...settings, concurrency: options.concurrency ?? 1 };
    const fields = { ...this.#withFunction("mapBatches()", f), batchRecords, calls, otherwise };
    return datasetOf(this.mapBatches, { kind: "calls", ...fields }, this.#sides);
  }

  #withFunction(call: string, f: unknown) {
    return { parent: this.node, f: checkFunction(call, f), sides: this.#sides };
  }

  using(named: unknown): DatasetObject {
    checkMethodArity("using()", arguments, 1);
    const wanted = 'sides by name, such as { names: table.asMap("id") }';
    const isObject = typeof named === "object" && named !== null;
    if (!isObject || typeof (named as { kind?: unknown }).kind === "string") {
      throw wrongArgument("using()", wanted, named);
    }
    const sides = new Map(this.#sides);
    for (const [name, side] of Object.entries(named)) {
      if (name === "count") {
        throw jobInvalid('using() cannot name a side "count": that is the function for counters.');
      }
      const { kind, node } = (side ?? {}) as { kind?: unknown; node?: SideNode };
      if (kind === "side" && node !== undefined) sides.set(name, node);
      else if (kind !== "dataset") throw wrongArgument("using()", wanted, side);
      else
        throw jobInvalid(`using() takes ${wanted}. Add .asArray() or .asMap() to ${show(name)}.`);
    }
    const dataset = new DatasetObject(this.node, sides);
    rememberDefinition(dataset, this.using);
    return dataset;
  }

  concat(...others: unknown[]): DatasetObject {
    const parents = [this.node, ...others.map((other) => nodeOf("concat()", other))];
    return datasetOf(this.concat, { kind: "concat", parents });
  }

  take(given: unknown): DatasetObject {
    checkMethodArity("take()", arguments, 1);
    const count = checkCount("take()", given, 0);
    return datasetOf(this.take, { kind: "take", parent: this.node, count });
  }

  sample(given: unknown, options: { seed?: unknown } = {}): DatasetObject {
    checkMethodArity("sample()", arguments, 2);
    checkNames("sample()", options, ["seed"]);
    const count = checkCount("sample()", given, 0);
    const seed = checkCount('"seed" of sample()', options.seed ?? 0, 0);
    return datasetOf(this.sample, { kind: "sample", parent: this.node, count, seed });
  }

  count(): DatasetObject {
    checkMethodArity("count()", arguments, 0);
    const fields = { parent: this.node, key: undefined, orders: [] };
    return datasetOf(this.count, {
      kind: "aggregate",
      ...fields,
      measures: counting(siteOf(this.count)),
    });
  }

  groupBy(...given: unknown[]): GroupsObject {
    const isFunction = given.length === 1 && typeof given[0] === "function";
    const by = isFunction ? checkFunction("groupBy()", given[0]) : checkFields("groupBy()", given);
    return new GroupsObject(this.node, { by, site: siteOf(this.groupBy) }, [], this.#sides);
  }

  aggregate(describe: unknown): DatasetObject {
    checkMethodArity("aggregate()", arguments, 1);
    const fields = { parent: this.node, measures: measuresOf(describe), orders: [] };
    return datasetOf(this.aggregate, { kind: "aggregate", key: undefined, ...fields });
  }

  window(describe: unknown): DatasetObject {
    checkMethodArity("window()", arguments, 1);
    const { node } = this;
    const { parent, orders } = node.kind === "sort" ? node : { parent: node, orders: [] };
    const measures = windowMeasuresOf(describe, orders);
    return datasetOf(this.window, { kind: "window", parent, key: undefined, orders, measures });
  }

  distinct(...given: unknown[]): DatasetObject {
    const by = given.filter((key) => key !== undefined).map((key) => checkBy("distinct()", key));
    return datasetOf(this.distinct, { kind: "distinct", parent: this.node, by });
  }

  sortBy(...given: unknown[]): DatasetObject {
    return datasetOf(this.sortBy, { kind: "sort", parent: this.node, orders: checkOrders(given) });
  }

  join(...given: unknown[]): DatasetObject {
    return datasetOf(this.join, this.#joined("join", given));
  }

  leftJoin(...given: unknown[]): DatasetObject {
    return datasetOf(this.leftJoin, this.#joined("leftJoin", given));
  }

  fullJoin(...given: unknown[]): DatasetObject {
    return datasetOf(this.fullJoin, this.#joined("fullJoin", given));
  }

  semiJoin(...given: unknown[]): DatasetObject {
    return datasetOf(this.semiJoin, this.#joined("semiJoin", given));
  }

  antiJoin(...given: unknown[]): DatasetObject {
    return datasetOf(this.antiJoin, this.#joined("antiJoin", given));
  }

  asOfJoin(...given: unknown[]): DatasetObject {
    return datasetOf(this.asOfJoin, this.#joined("asOfJoin", given));
  }

  rangeJoin(...given: unknown[]): DatasetObject {
    return datasetOf(this.rangeJoin, this.#joined("rangeJoin", given));
  }

  #joined(how: JoinKind, given: readonly unknown[]): NodeFields {
    return { kind: "join", how, left: this.node, ...joinArguments(how, given) };
  }

  repeat(round: unknown, options: { times?: unknown; while?: unknown }): DatasetObject {
    checkMethodArity("repeat()", arguments, 2);
    if (typeof options !== "object" || options === null) {
      throw jobInvalid("repeat() takes how many rounds there are: .repeat(round, { times: 10 }).");
    }
    checkNames("repeat()", options, ["times", "while"]);
    const times = checkCount('"times" of repeat()', options.times, 0);
    if (times > ROUNDS_MAX) throw wrongArgument("repeat()", "at most 10,000 rounds", times);
    const before = datasetOf(this.repeat, { kind: "before" });
    const result = checkFunction("repeat()", round)(before);
    const after = nodeOf("repeat()", result, "a function that returns a dataset");
    const test = options.while === undefined ? undefined : checkFunction("while", options.while);
    const wanted = "a function that returns a dataset, which ends the rounds when it is empty";
    const condition = test && nodeOf('"while" of repeat()', test(result, before), wanted);
    const fields = { parent: this.node, before: before.node, after, condition, times };
    return datasetOf(this.repeat, { kind: "repeat", ...fields });
  }

  toArray(options: unknown = {}): Promise<unknown[]> {
    checkMethodArity("toArray()", arguments, 1);
    return runner.toArray!(this, options as never);
  }

  asArray(): { kind: "side"; node: SideNode } {
    checkMethodArity("asArray()", arguments, 0);
    return { kind: "side", node: { kind: "array", of: this.node, site: siteOf(this.asArray) } };
  }

  asMap(key: unknown): { kind: "side"; node: SideNode } {
    checkMethodArity("asMap()", arguments, 1);
    const by = checkBy("asMap()", key);
    return { kind: "side", node: { kind: "map", of: this.node, by, site: siteOf(this.asMap) } };
  }

  write(options: unknown): object {
    checkMethodArity("write()", arguments, 1);
    const site = siteOf(this.write);
    const node = { kind: "write", of: this.node, how: writtenOf(options), site };
    const output = { kind: "output", node };
    sameDefinition(output, site);
    return Object.freeze(output);
  }
}

class GroupsObject {
  readonly kind = "groups";
  readonly #fields: { parent: DatasetNode; key: GroupKey; orders: readonly SortOrder[] };
  readonly #sides: Sides;

  constructor(parent: DatasetNode, key: GroupKey, orders: readonly SortOrder[], sides: Sides) {
    this.#fields = { parent, key, orders };
    this.#sides = sides;
  }

  aggregate(describe: unknown): DatasetObject {
    checkMethodArity("aggregate()", arguments, 1);
    const measures = measuresOf(describe);
    return datasetOf(this.aggregate, { kind: "aggregate", ...this.#fields, measures });
  }

  count(): DatasetObject {
    checkMethodArity("count()", arguments, 0);
    const measures = counting(siteOf(this.count));
    return datasetOf(this.count, { kind: "aggregate", ...this.#fields, measures });
  }

  pivot(...given: unknown[]): DatasetObject {
    checkMethodArity("pivot()", given, 3);
    return datasetOf(this.pivot, pivotOf(this.#fields, given, siteOf(this.pivot)));
  }

  window(describe: unknown): DatasetObject {
    checkMethodArity("window()", arguments, 1);
    const measures = windowMeasuresOf(describe, this.#fields.orders);
    return datasetOf(this.window, { kind: "window", ...this.#fields, measures });
  }

  sortBy(...given: unknown[]): GroupsObject {
    const { parent, key } = this.#fields;
    return new GroupsObject(parent, key, checkOrders(given), this.#sides);
  }

  take(count: unknown): DatasetObject {
    checkMethodArity("take()", arguments, 1);
    const each = checkCount("take()", count, 0);
    return datasetOf(this.take, { kind: "groups", ...this.#fields, each, sides: NO_SIDES });
  }

  flatMap(f: unknown): DatasetObject {
    checkMethodArity("flatMap()", arguments, 1);
    const each = checkFunction("flatMap()", f);
    return datasetOf(this.flatMap, { kind: "groups", ...this.#fields, each, sides: this.#sides });
  }
}
