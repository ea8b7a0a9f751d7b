/** A generator that is read to its end at once is compiled as a list. Any other runs as written. */

import { from, parquet, run } from "sheaf";
import { afterAll, beforeAll, expect, test } from "vitest";
import { counted, IN_THIS_THREAD } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

type Row = { id: number; text: string; items: number[] };
const rows: Row[] = Array.from({ length: 3000 }, (_, id) => ({
  id,
  text: `no. ${id}`,
  items: Array.from({ length: id % 5 }, (_, at) => ((id * (at + 3)) % 4) / 2),
}));

const folder = new RunFolder({});
const path = folder.at("rows.parquet");

beforeAll(() => run(from(rows), { ...IN_THIS_THREAD, output: path }));
afterAll(() => folder[Symbol.dispose]());

function* pairs(items: number[]) {
  for (let i = 0; i < items.length; i++)
    for (let j = i + 1; j < items.length; j++) yield { a: items[i]!, b: items[j]! };
}

function* framed({ id, items }: Row) {
  if (id % 7 === 0) return;
  yield { a: id, b: -1 };
  yield* pairs(items);
  yield* items.map((b) => ({ a: -1, b }));
}

function* reused(items: number[]) {
  const pair = { a: 0, b: 0 };
  for (const item of items) {
    pair.a += item;
    yield pair;
  }
}

function* measured(items: number[]) {
  yield { a: 0, b: 0 };
  return items.length;
}

function* withResult({ items }: Row) {
  const a = yield* measured(items);
  yield { a, b: 1 };
}

function* each(items: number[]) {
  for (const item of items) yield item;
}

function* timesOf(date: Date) {
  yield date.getTime();
  yield date.getTime();
}

function* endless() {
  for (let a = 0; ; a++) yield { a, b: a };
}

const same = <T>(value: T) => value;
type Flatten = (row: Row) => Iterable<{ a: number; b: number }>;

async function listedBy(f: Flatten): Promise<number> {
  const taken = counted("listed rows");
  const found = await from(parquet<Row>(), { path })
    .flatMap(f)
    .map(({ a, b }) => ({ a, b }))
    .toArray(IN_THIS_THREAD);
  expect(found).toEqual(rows.flatMap((it) => [...f(it)]));
  return taken.rows;
}

test.each<[string, Flatten]>([
  ["a spread", (it) => [{ a: 1, b: it.id }, ...pairs(it.items)]],
  ["Array.from", (it) => Array.from(pairs(it.items)).filter(({ a, b }) => a < b)],
  ["Array.from with a callback", (it) => Array.from(framed(it), ({ a }, b) => ({ a, b }))],
  [
    "for...of",
    (it) => {
      const all = [];
      for (const { a, b } of framed(it)) if (a !== b) all.push({ a: b, b: a });
      return all;
    },
  ],
  [
    "a set that is filled in loops",
    ({ items }) => {
      const sums = new Set<number>();
      sums.add(-0);
      for (const { a, b } of pairs(items)) sums.add(a + b);
      for (const item of items) sums.add(item / item);
      return [...sums].map((a) => ({ a, b: sums.size }));
    },
  ],
  ["a returned call", (it) => pairs(it.items)],
  ["yield*", framed],
  [
    "a loop over a list within a loop over it",
    (it) => {
      const all = [...pairs(it.items)];
      return all.flatMap(({ a }) => all.map(({ b }) => ({ a, b })));
    },
  ],
  [
    "filter, map and flatMap of several segments",
    (it) =>
      [...framed(it), { a: 0, b: 9 }]
        .filter(({ a, b }) => b > 0 || a > 5)
        .map(({ a, b }) => ({ a: b, b: a + b }))
        .flatMap(({ a, b }) => it.items.map((item) => ({ a: a + item, b }))),
  ],
  [
    "a map with its index",
    (it) => [...framed(it)].filter(({ b }) => b > 0).map(({ a }, b) => ({ a, b })),
  ],
  ["the items of a set", (it) => [...pairs([...new Set(it.items)].sort((a, b) => a - b))]],
  ["the size of a set", (it) => it.items.map((a) => ({ a, b: new Set(it.items).size }))],
])("compiles %s", async (_, f) => {
  expect(await listedBy(f)).toBeGreaterThan(rows.length / 2);
});

test.each<[string, Flatten]>([
  [
    "is read twice",
    (it) => {
      const all = pairs(it.items);
      return [...same(all), ...same(all)];
    },
  ],
  ["changes what it has yielded", (it) => [...reused(it.items)]],
  [
    "fills a list that is changed",
    (it) => {
      const all = Array.from(framed(it));
      all.splice(0, 1);
      return all;
    },
  ],
  [
    "a loop leaves early",
    () => {
      const all = [];
      for (const pair of endless()) {
        if (pair.a > 2) break;
        all.push(pair);
      }
      return all;
    },
  ],
  [
    "reads what the body of its loop changes",
    (it) => {
      const [items, all] = [[...it.items], [] as { a: number; b: number }[]];
      for (const a of each(items)) all.push({ a, b: items.pop()! });
      return all;
    },
  ],
  [
    "reads a date that the body of its loop sets",
    (it) => {
      const date = new Date(it.id);
      let a = 0;
      for (const time of timesOf(date)) a += date.setTime(time + 5);
      return [{ a, b: 0 }];
    },
  ],
  [
    "reads what the callback changes",
    (it) => {
      const items = [...it.items];
      return Array.from(each(items), (a) => ({ a, b: items.pop()! }));
    },
  ],
  ["returns a value", (it) => [...withResult(it)]],
  [
    "is read in part",
    () => {
      const [first, second] = endless();
      return [first!, second!];
    },
  ],
])("a generator that %s runs as written", async (_, f) => {
  expect(await listedBy(f)).toBe(0);
});

test.each<[string, (row: Row) => object]>([
  [
    "a generator's list",
    (it) => {
      const all = [...each(it.items)];
      const copy = [...all];
      return { spread: copy === all, from: Array.from(all) === all };
    },
  ],
  [
    "a list of matches",
    (it) => {
      const all = [...it.text.matchAll(/[1-4]/g)];
      const copy = [...all];
      return { spread: copy === all, from: Array.from(all) === all };
    },
  ],
])("a copy of %s is another list", async (_, f) => {
  const taken = counted("compiled loop");
  const found = await from(parquet<Row>(), { path }).map(f).distinct().toArray(IN_THIS_THREAD);
  expect(found).toEqual([{ spread: false, from: false }]);
  expect(taken.rows).toBeGreaterThan(rows.length / 2);
});
