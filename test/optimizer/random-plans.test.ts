/** An optimized plan means what the written one means, whatever the statistics claim. */

import process from "node:process";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { DatasetNode } from "../../src/api/dataset/nodes.ts";
import { DatasetModel } from "../../src/local/dataset-model.ts";
import { plansOf, RULES } from "./support/plans.ts";
import { obscured, PRELUDE, randomQuery, randomRows, TABLES } from "./support/random-query.ts";

const QUERIES = Number(process.env.SHEAF_TEST_GRAPHS ?? 800);

/** In a resolved plan, a named join and a window give pairs, which a projection then merges. */
class PlanModel extends DatasetModel {
  override async records(node: DatasetNode): Promise<unknown[]> {
    if (node.kind === "join" && node.as) return await super.records({ ...node, as: undefined });
    if (node.kind === "aggregate" && node.measures.some(({ end }) => end))
      return await super.records(withSort(node));
    const pivot = node.kind === "aggregate" && node.measures.find(({ columns }) => columns);
    if (pivot) {
      const { name, by, key, columns = [], isNullable, site } = pivot;
      const pairOf = (it: Record<string, unknown>) => [String(it[key as string]), it[by as string]];
      const measures = [{ name, kind: "list", by: pairOf, site }];
      const cellsOf = (found: Map<string, unknown>) =>
        columns.map((it) => (found.has(it) ? found.get(it) : isNullable ? undefined : 0));
      const groups = (await this.records({ ...node, measures } as never)) as Record<string, []>[];
      return groups.map((it) => ({ ...it, [name]: cellsOf(new Map(it[name])) }));
    }
    const listing = node.kind === "aggregate" && node.measures.find(({ shares }) => shares);
    if (listing) {
      const all: Record<string, unknown>[][] = [];
      const parent = { kind: "records", records: await this.records(node.parent), site: node.site };
      for (const share of listing.shares!) {
        const measures = node.measures.map((it) =>
          it === listing ? { ...it, share, shares: undefined } : it,
        );
        all.push((await this.records({ ...node, parent, measures } as never)) as never);
      }
      return all[0]!.map((it, at) => ({
        ...it,
        [listing.name]: all.map((each) => each[at]![listing.name]),
      }));
    }
    if (node.kind === "window" && node.limit !== undefined) return await this.records(pruned(node));
    const records = await super.records(node);
    // As in a run, each branch gets its own copy.
    if (node.kind === "files") return structuredClone(records);
    return node.kind === "window" ? records.map((merged) => [merged, merged]) : records;
  }
}

/** The most that `limit` lets a window drop. */
function pruned({ limit, ...node }: DatasetNode & { kind: "window" }): DatasetNode {
  const { site } = node;
  const ranked = { ...node, measures: [{ name: "place", kind: "count", frame: "rank", site }] };
  const f = ([{ place, ...record }]: [{ place: number }]) => (place <= limit! ? [record] : []);
  const parent = { kind: "flatMap", parent: ranked, f, sides: new Map(), site };
  return { ...node, parent: parent as unknown as DatasetNode };
}

/** What `end` means. */
function withSort(node: DatasetNode & { kind: "aggregate" }): DatasetNode {
  const { kind, key, end } = node.measures.find((it) => it.end)!;
  const orders = [{ by: key!, isDescending: (kind === "maxBy") === (end === "first") }];
  return {
    ...node,
    orders,
    measures: node.measures.map((it) => ({ ...it, kind: it.end ?? it.kind })),
  };
}

function spelt(_: string, value: unknown): unknown {
  return Object.is(value, -0) ? "-0" : (value ?? String(value));
}

test("optimized plans give the records, counters and failures of the array model", async () => {
  const numbers = await fc.sample(fc.noBias(fc.nat()), { numRuns: 100_003 });
  let next = 0;
  const below = (count: number) => numbers[next++ % numbers.length]! % count;
  const queries = Array.from({ length: QUERIES }, () => randomQuery(below));
  queries.push(...queries.slice(0, QUERIES / 3).map((query) => obscured(query, below)));
  const sizes = { a: 1e7, b: 2e6, c: 1e4, d: 10, e: 3e5 };
  const ranges = new Map(["k", "n"].map((name) => [name, { min: 1, max: 5000 }]));
  const plans = await plansOf(PRELUDE, queries, ({ name }) => ({
    rows: sizes[name as "a"],
    ranges,
    sample: [],
  }));
  const proven = new Set();
  let failures = 0;
  for (const [index, { written, optimized, inSlot }] of plans.entries()) {
    const tables = Object.fromEntries(TABLES.map((name) => [name, randomRows(below)]));
    const outcomeOf = async ({ outputs }: typeof optimized) => {
      const model = new PlanModel(({ name }) => structuredClone(tables[name!]!), {});
      const records = await model.records(outputs[0]!.of).catch(() => undefined);
      const lines = records?.map((it) => JSON.stringify(it, spelt));
      return lines && { lines: lines.sort(), counters: model.context.counters().user };
    };
    const expected = await outcomeOf(written);
    expect(await outcomeOf((await inSlot())!), queries[index]).toEqual(expected);
    if (expected === undefined) failures++;
    else if (expected.lines.length > 0) for (const name of optimized.rules ?? []) proven.add(name);
  }
  expect(proven).toEqual(new Set(RULES.map(({ name }) => name)));
  expect(failures).toBeGreaterThan(0);
  expect(failures).toBeLessThan(queries.length / 4);
}, 600_000);
