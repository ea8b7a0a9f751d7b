/**
 * The meaning of datasets, on arrays in memory: slow, and short enough to be read. `sheaf/testing`
 * runs it, and property tests compare the engine with it. It shares no planner, shuffle or key
 * encoding with the engine. Where no order is promised, its order is not the engine's.
 */

import { nodeOf } from "../api/dataset/arguments.ts";
import {
  type DatasetNode,
  type GroupKey,
  isOrderedJoin,
  type Picker,
  type SideNode,
  type Sides,
  type Site,
} from "../api/dataset/nodes.ts";
import { type RawParams, validateParams } from "../api/params.ts";
import { SheafError } from "../base/error.ts";
import { unconverged } from "../engine/plan/report/unconverged.ts";
import { checkBatch } from "../engine/query/operators/calls.ts";
import { priorities } from "../engine/query/operators/draw.ts";
import { RecordCopier } from "../engine/query/operators/encoding/record-decoder.ts";
import { freezeAll, OpenValues } from "../engine/query/operators/frozen-values.ts";
import { checkGroupKey } from "../engine/query/operators/groups/groups.ts";
import { SinglePass } from "../engine/query/operators/groups/single-pass.ts";
import { recordsByKey } from "../engine/query/operators/map-side.ts";
import { iterableOf, settled } from "../engine/query/operators/narrow.ts";
import { checkWindowed } from "../engine/query/operators/window/window.ts";
import { AttemptContext } from "../engine/task/attempt-context.ts";
import { RecordSaver } from "../engine/task/map/saved-record.ts";
import { grouped, identityOf, isMissing, measured, picker, sorted } from "./model-values.ts";
import { joinedInOrder, windowed } from "./model-windows.ts";

type NodeOf<Kind> = Extract<DatasetNode, { readonly kind: Kind }>;
type Results = Map<DatasetNode | SideNode, unknown>;

export class DatasetModel {
  readonly context: AttemptContext = new AttemptContext(
    undefined,
    {},
    { phase: "map", task: 0, attempt: 0 },
  );
  readonly #read: (source: NodeOf<"files">) => unknown[];
  readonly #params: RawParams;
  readonly #copier = new RecordCopier();
  readonly #built = new Map<DatasetNode, unknown>();
  /** What is computed. What depends on a round is forgotten after it. */
  readonly #results: Results = new Map();
  /** For each result, the `before` nodes that it depends on. */
  readonly #rounds = new Map<DatasetNode | SideNode, Set<DatasetNode>>();
  #reading = new Set<DatasetNode>();

  constructor(read: (source: NodeOf<"files">) => unknown[], params: RawParams) {
    this.#read = read;
    this.#params = params;
  }

  /** What the function of a `withParams` returns. */
  async built(node: NodeOf<"params">): Promise<unknown> {
    if (!this.#built.has(node))
      this.#built.set(node, node.build(await validateParams(node.schema, this.#params)));
    return this.#built.get(node);
  }

  /** Closes the resources. */
  async close(): Promise<void> {
    for (const [node, value] of [...this.#results].reverse())
      if (node.kind === "resource") await node.close?.(value);
  }

  records(node: DatasetNode): Promise<unknown[]> {
    return this.#once(node, () => this.#compute(node));
  }

  /** The records as they are after a shuffle or in an output: checked, and each a copy. */
  async shuffled(node: DatasetNode, site: Site = node.site): Promise<unknown[]> {
    return (await this.records(node)).map((record) => this.#copier.copy(record, site));
  }

  async #once<V>(node: DatasetNode | SideNode, compute: () => Promise<V>): Promise<V> {
    const outer = this.#reading;
    if (!this.#results.has(node)) {
      this.#reading = new Set();
      this.#results.set(node, await compute());
      this.#rounds.set(node, this.#reading);
      this.#reading = outer;
    }
    for (const before of this.#rounds.get(node)!) outer.add(before);
    return this.#results.get(node) as V;
  }

  async #scope(sides: Sides): Promise<object> {
    const values: [string, unknown][] = [];
    for (const [name, side] of sides) {
      const value = await this.#once(side, async () => {
        if (side.kind === "resource") return await side.open();
        const records = (await this.shuffled(side.of)).map((each) =>
          freezeAll(each, new OpenValues()),
        );
        return side.kind === "map" ? recordsByKey(side, records) : Object.freeze(records);
      });
      values.push([name, value]);
    }
    return { count: this.context.count, ...Object.fromEntries(values) };
  }

  async #compute(node: DatasetNode): Promise<unknown[]> {
    switch (node.kind) {
      case "files":
        return this.#read(node);
      case "records":
        return [...node.records];
      case "params":
        return await this.records(nodeOf("withParams()", await this.built(node)));
      case "before":
        throw new Error("A dataset of a round of repeat() is used outside of its rounds.");
      case "map":
      case "flatMap":
      case "filter":
      case "calls":
        return await this.#called(
          node,
          await this.records(node.parent),
          await this.#scope(node.sides),
        );
      case "select":
        return (await this.records(node.parent)).map((record) => fieldsOf(node.names, record));
      case "concat": {
        let all: unknown[] = [];
        for (const parent of node.parents) all = all.concat(await this.records(parent));
        return all;
      }
      case "take":
        return (await this.shuffled(node.parent)).slice(0, node.count);
      case "sample": {
        const draw = priorities(node.seed);
        const drawn = (await this.shuffled(node.parent)).map((it) => [draw(), it] as const);
        return drawn
          .sort(([a], [b]) => a - b)
          .slice(0, node.count)
          .map(([, record]) => record);
      }
      case "distinct": {
        const groups = grouped(await this.shuffled(node.parent), (record) =>
          node.by.length === 0 ? record : node.by.map((by) => picker(by)(record)),
        );
        return [...groups.values()].map(([first]) => first);
      }
      case "sort":
        return sorted(await this.shuffled(node.parent), node.orders);
      case "aggregate": {
        const records = sorted(await this.records(node.parent), node.orders);
        const groups =
          node.key === undefined ? [[{}, records] as const] : groupsOf(records, node.key);
        return groups.map(([key, group]) => {
          const results = node.measures.map((measure) => [measure.name, measured(measure, group)]);
          return this.#copier.copy({ ...key, ...Object.fromEntries(results) }, node.site);
        });
      }
      case "window": {
        const { key, orders, measures, site } = node;
        const records = sorted(await this.shuffled(node.parent), orders);
        return (key ? groupsOf(records, key).map(([, group]) => group) : [records]).flatMap(
          (group) => {
            const columns = measures.map((measure) => windowed(measure, group, orders));
            return group.map((record, at) => {
              const results = measures.map(({ name }, index) => [name, columns[index]![at]]);
              const own = this.#copier.copyIfFit(Object.fromEntries(results)) as object;
              return { ...checkWindowed(record, site), ...own };
            });
          },
        );
      }
      case "groups": {
        const { each, site } = node;
        const groups = groupsOf(sorted(await this.shuffled(node.parent), node.orders), node.key);
        const scope = await this.#scope(node.sides);
        return groups.flatMap(([key, group]) => {
          if (typeof each === "number") return group.slice(0, each);
          const results = each(this.#copier.copy(key, site), new ModelGroup(group, site), scope);
          return [...iterableOf(results, site)];
        });
      }
      case "join": {
        const [left, right] = [await this.records(node.left), await this.records(node.right)];
        // The engine accepts any value in a field that is not read later.
        const all = joined(node, left, right).map((it) => this.#copier.copyIfFit(it));
        const { as } = node;
        return as ? (all as object[][]).map(([own, match]) => ({ ...own, [as]: match })) : all;
      }
      case "repeat":
        return await this.#repeated(node);
    }
  }

  async #called(
    node: NodeOf<"map" | "flatMap" | "filter" | "calls">,
    records: unknown[],
    scope: object,
  ): Promise<unknown[]> {
    const { f, site } = node;
    if (node.kind === "filter") {
      const get = node.field === undefined ? (record: unknown) => record : picker(node.field);
      return records.filter((record) => settled(f(get(record), scope), "filter", site));
    }
    if (node.kind === "map") return records.map((record) => settled(f(record, scope), "map", site));
    if (node.kind !== "calls")
      return records.flatMap((record) => [...iterableOf(f(record, scope), site)]);
    const results: unknown[] = [];
    const { batchRecords: size, otherwise } = node;
    const saver = new RecordSaver(otherwise !== undefined && size !== undefined);
    const call = async (batch: unknown[]): Promise<void> => {
      const saved = batch.map((record) => saver.save(record));
      try {
        const called = size === undefined ? [await f(batch[0], scope)] : await f([...batch], scope);
        for (const result of checkBatch(called, batch.length, site)) results.push(result);
      } catch (error) {
        if (otherwise === undefined || error instanceof SheafError) throw error;
        if (batch.length > 1) for (const record of saved) await call([record()]);
        else results.push(settled(otherwise(batch[0], error), "otherwise", site));
      }
    };
    for (let at = 0; at < records.length; at += size ?? 1)
      await call(records.slice(at, at + (size ?? 1)));
    return results;
  }

  async #repeated({
    parent,
    before,
    after,
    condition,
    times,
  }: NodeOf<"repeat">): Promise<unknown[]> {
    let records = await this.shuffled(parent);
    for (let round = 0, goesOn = true; round < times && goesOn; round++) {
      this.#results.set(before, records);
      this.#rounds.set(before, new Set([before]));
      records = await this.shuffled(after);
      goesOn = condition === undefined || (await this.records(condition)).length > 0;
      for (const [node, rounds] of this.#rounds) if (rounds.has(before)) this.#results.delete(node);
      if (goesOn && condition && round === times - 1)
        process.emitWarning(unconverged(times, "while"));
    }
    this.#reading.delete(before);
    return records;
  }
}

function fieldsOf(names: readonly string[], record: unknown): object {
  return Object.fromEntries(names.map((name) => [name, picker(name)(record)]));
}

/** Each group with the key of its first record. */
function groupsOf(
  records: readonly unknown[],
  { by, site }: GroupKey<Picker>,
): (readonly [object, unknown[]])[] {
  const keyOf = (record: unknown) =>
    typeof by === "function"
      ? checkGroupKey(by(record), site)
      : Object.fromEntries(
          by.map((it, at) => [typeof it === "string" ? it : at, picker(it)(record)]),
        );
  return [...grouped(records, keyOf).values()].map((group) => [keyOf(group[0]), group]);
}

function joined(
  { how, key, otherKey, high }: NodeOf<"join">,
  left: readonly unknown[],
  right: readonly unknown[],
): unknown[] {
  if (isOrderedJoin(how)) return joinedInOrder([key, otherKey, high], left, right);
  const isWhole = (record: unknown) => ![picker(otherKey)(record)].flat().some(isMissing);
  const index = grouped(right.filter(isWhole), picker(otherKey));
  const keys = left.map((record) => identityOf(picker(key)(record)));
  const results = left.flatMap((record, at): unknown[] => {
    const matches = index.get(keys[at]!) ?? [];
    if (how === "semiJoin" || how === "antiJoin")
      return matches.length > 0 === (how === "semiJoin") ? [record] : [];
    return (matches.length > 0 || how === "join" ? matches : [undefined]).map((match) => [
      record,
      match,
    ]);
  });
  if (how !== "fullJoin") return results;
  const seen = new Set(keys);
  const alone = right.filter(
    (record) => !isWhole(record) || !seen.has(identityOf(picker(otherKey)(record))),
  );
  return [...results, ...alone.map((record) => [undefined, record])];
}

class ModelGroup extends SinglePass {
  protected readonly site: Site;
  readonly #records: ArrayIterator<unknown>;

  constructor(records: readonly unknown[], site: Site) {
    super();
    this.site = site;
    this.#records = records.values();
  }

  next(): IteratorResult<unknown, undefined> {
    const next = this.#records.next();
    if (next.done) this.state = "ended";
    return next;
  }
}
