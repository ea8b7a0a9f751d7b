/** Loops whose states are totals or the best item give what their functions give. */

// biome-ignore-all lint/performance/noAccumulatingSpread: users write such functions

import * as fc from "fast-check";
import { from, ndjson } from "sheaf";
import { afterAll, expect, test } from "vitest";
import { counted, IN_THIS_THREAD } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

type Item = { sku: string; price: number };
type Order = { items: Item[]; more: Item[] | null };

const item = fc.record(
  { sku: fc.constantFrom("a", "b"), price: fc.nat(9) },
  { noNullPrototype: true },
);
const more = fc.option(fc.array(item, { maxLength: 2 }));
const orders: Order[] = await fc.sample(
  fc.record({ items: fc.array(item, { minLength: 1, maxLength: 4 }), more }),
  { numRuns: 3000 },
);
const folder = new RunFolder({
  "a.ndjson": orders.map((it) => `${JSON.stringify(it)}\n`).join(""),
});
const table = from(ndjson<Order>(), { path: folder.at("a.ndjson") });

afterAll(() => folder[Symbol.dispose]());

/** Returns how many loops have had their states split. */
async function splitBy(f: (order: Order) => unknown): Promise<number> {
  const [split, compiled] = [counted("split states"), counted("compiled loop")];
  const values = table.map((it) => ({ value: JSON.stringify(f(it)) ?? "" })).sortBy(() => 0);
  const expected = orders.map((it) => ({ value: JSON.stringify(f(it)) ?? "" }));
  expect(await values.toArray(IN_THIS_THREAD)).toEqual(expected);
  expect(compiled.rows).toBeGreaterThan(0);
  return split.rows;
}

const dearer = (best: Item | null, it: Item) =>
  best === null || it.price > best.price ? it : best;

test.each<[string, (order: Order) => unknown]>([
  [
    "the best item",
    ({ items }) => {
      let best: Item | undefined;
      for (const it of items) if (it.sku === "a" && (!best || it.price > best.price)) best = it;
      return [best?.price, best];
    },
  ],
  ["the best item or null", ({ items }) => items.filter((it) => it.price > 6).reduce(dearer, null)],
  ["the best item of a list that may be null", ({ more }) => (more ?? []).reduce(dearer, null)],
  ["reduce without a first value", ({ items }) => items.reduce(dearer).sku],
  ["reduce from the first item", ({ items }) => items.reduce(dearer, items[0]!)!.sku],
  [
    "totals that are assigned",
    ({ items }) => {
      const totals = { a: 0, b: 0, last: "" };
      for (const it of items) {
        if (it.price === 9) break;
        if (it.sku === "a") totals.a += it.price;
        else totals.b -= totals.a;
        totals.last = `${totals.b}`;
      }
      return totals;
    },
  ],
  [
    "totals that are copied",
    ({ items }) =>
      items.reduce((all, it) => (it.price > 2 ? { ...all, n: all.n + it.price } : all), {
        m: 1,
        n: 0,
      }),
  ],
])("splits %s", async (_, f) => {
  expect(await splitBy(f)).toBeGreaterThan(0);
});

test.each<[string, (order: Order) => unknown]>([
  [
    "gets another field",
    ({ items }) => items.reduce((all, { sku }) => ({ ...all, sku }), { n: 0 }),
  ],
  [
    "may be a literal from before the loop",
    ({ items }) => {
      const high = { n: 1 };
      return items.reduce((level, it) => (it.price > 7 ? high : level), { n: 0 }) === high;
    },
  ],
  ["is empty", ({ items }) => items.reduce((all) => ({ ...all }), {})],
  ["changes its order", ({ items }) => items.reduce(({ m, n }) => ({ n, m }), { m: 1, n: 0 })],
  [
    "is kept in the next one",
    ({ items }) => items.reduce<object>((before) => ({ before }), { before: undefined }),
  ],
])("keeps a state that %s", async (_, f) => {
  expect(await splitBy(f)).toBe(0);
});

test.each<[string, (order: Order) => unknown]>([
  ["a spread of an item", ({ items }) => items.map((it) => ({ n: 1, ...it, sku: 2 * it.price }))],
  [
    "the fields of such a spread",
    ({ items }) =>
      items.map((it) => ({ ...it, n: 2 })).reduce((sum, it) => sum + it.n * it.price, 0),
  ],
  [
    "flatMap",
    ({ items }) => items.flatMap<unknown>((it) => (it.price > 4 ? [it.sku, [1]] : it.price)),
  ],
  ["a list of a length", ({ items }) => Array.from({ length: items[0]!.price }, (_, at) => 2 * at)],
])("compiles %s", async (_, f) => {
  await splitBy(f);
});

test("reduce without a first value fails for an empty list", async () => {
  const sums = table.map(({ more }) => ({ best: (more ?? []).reduce(dearer).price }));
  await expect(sums.toArray(IN_THIS_THREAD)).rejects.toThrow("Reduce of empty array");
});

test("plans a function that spreads a pushed list into a call", async () => {
  const words = table.map(({ items }) => {
    const codes: number[] = [];
    for (let at = 0; at < items[0]!.price; at++) codes.push(65 + at);
    return { word: String.fromCharCode(...codes) };
  });
  const expected = orders.map(({ items }) => ({ word: "ABCDEFGHI".slice(0, items[0]!.price) }));
  expect(await words.toArray(IN_THIS_THREAD)).toEqual(expected);
});
