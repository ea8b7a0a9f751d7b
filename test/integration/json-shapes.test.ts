/** Lines of one shape, and the items of their lists, become columns that have the same values. */

import { inspect } from "node:util";
import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { type Dataset, from, ndjson, run } from "sheaf";
import { testDataset } from "sheaf/testing";
import { expect, test } from "vitest";
import type { FastPath } from "../../src/base/fast-paths.ts";
import { counted, IN_THIS_THREAD, onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const usual = (id: number) =>
  `{"id":${id},"name":${id % 9 ? `"é\\n${id}"` : null},"at":{"x":${id / 8},"tags":["a"]},"is":true}`;
/** Each differs from the shape in one way. */
const OTHERS = [
  '{"id":1,"name":"a","at":{"x":1,"tags":[]}}',
  '{"id":1,"at":{"x":1,"tags":[]},"is":true}',
  '{"name":"a","id":1,"at":{"x":1,"tags":[]},"is":true}',
  '{"id":1,"name":"a","at":{"x":1,"tags":[]},"is":true,"more":1}',
  '{"id":1,"name":"a","at":{"x":1,"tags":[]},"is":true,"id":2}',
  '{"id":1,"name":"a","at":{"tags":[],"x":1},"is":true}',
  '{"id":1,"name":"a","at":{"x":1},"is":true}',
  '{"id":1,"name":"a","at":{"x":1,"tags":[],"y":2},"is":true}',
  '{"id":1,"name":"a","at":{},"is":true}',
  '{"id":"1","name":7,"at":null,"is":[]}',
  '{"id":1e400,"name":"\\ud83d","at":{"x":-0,"tags":[]},"is":null}',
  "{}",
];

test("whole records are the same, whichever lines have another shape", async () => {
  let taken = 0;
  onFastPath("lines of one shape", (rows) => {
    taken += rows;
  });
  const others = (
    await fc.sample(fc.shuffledSubarray(OTHERS, { minLength: OTHERS.length }), { numRuns: 1 })
  )[0]!;
  // A piece has about 3,500 lines, and most have no other line.
  const lines = Array.from({ length: 9000 * others.length }, (_, id) =>
    id % 9000 === 8000 ? others[Math.floor(id / 9000)]! : usual(id),
  );
  using folder = new RunFolder({ "a.ndjson": `${lines.join("\n")}\n` });
  const records = from(ndjson<{ id: number }>(), { path: folder.at("a.ndjson") });
  const spelt = (it: object) => ({ text: JSON.stringify(it, (_, value) => value ?? `${value}`) });
  const isKept = (it: { id: number }) => it.id !== 5;
  for (const [at, rows] of [records, records.filter(isKept)].entries()) {
    const output = folder.at(`${at}.ndjson`);
    await run(rows.map(spelt), { output, inline: true, mapTasks: 1, partitions: 1 });
    const all = lines.map((it) => JSON.parse(it)).filter((it) => at === 0 || isKept(it));
    const expected = all.map((it) => `${JSON.stringify(spelt(it))}\n`).join("");
    expect(folder.read(`${at}.ndjson`) === expected).toBe(true);
  }
  expect(taken).toBeGreaterThan(lines.length / 3);
});

test("the names of one small file serve the next, also if that has others", async () => {
  const files = Array.from({ length: 30 }, (_, file) =>
    Array.from({ length: 200 }, (_, id) => (file % 12 === 11 ? OTHERS[id % 9]! : usual(id))),
  );
  const packed = files.map((it, at) => [`in/${100 + at}.ndjson.gz`, gzipSync(it.join("\n"))]);
  using folder = new RunFolder(Object.fromEntries(packed));
  const options = { ...IN_THIS_THREAD, mapTasks: 1 };
  const taken = counted("lines of one shape");
  const found = await from(ndjson<object>(), { path: folder.at("in") })
    .map((it) => ({ text: JSON.stringify(it) }))
    .toArray(options);
  expect(found).toEqual(files.flat().map((it) => ({ text: JSON.stringify(JSON.parse(it)) })));
  expect(taken.rows).toBeGreaterThan(1000);
});

const ITEMS = [
  '{"n":1,"s":"a"}',
  '{ "n":-2.5, "s":"\\u00e9" }',
  '{"n":null,"s":null}',
  '{"n":3,"s":[1]}',
];
const RARE = [
  "null",
  "7",
  '"a"',
  "[]",
  "{}",
  '{"s":"a","n":1}',
  '{"n":1}',
  '{"n":1,"s":"a","x":2}',
];

test.each([
  ["undeclared", ndjson()],
  ["declared", ndjson({ columns: { id: "int", items: "json?", tags: "json?" } })],
])("the items of %s lists are unnested, whatever some of them are", async (_, format) => {
  let taken = 0;
  onFastPath("listed rows", (rows) => {
    taken += rows;
  });
  const lists = async (items: string[]) =>
    await fc.sample(fc.noBias(fc.array(fc.constantFrom(...items), { maxLength: 3 })), {
      numRuns: 97,
    });
  const [usual, tags] = [await lists(ITEMS), await lists(['"a"', '"b\\n"', "null", "1", "true"])];
  const lines = Array.from({ length: 6000 * RARE.length }, (_, id) => {
    const items = id % 6000 === 5000 ? [RARE[Math.floor(id / 6000)]] : usual[id % 97];
    return `{"id":${id},"items":[ ${items!.join(" , ")} ]${id % 5 ? `,"tags":[${tags[id % 89]}]` : ""}}`;
  });
  using folder = new RunFolder({ "a.ndjson": `${lines.join("\n")}\n` });
  type Order = { id: number; items: { n: unknown }[]; tags?: unknown[] };
  const orders = from(format, { path: folder.at("a.ndjson") }) as Dataset<Order>;
  const functions = [
    ({ id, items }: Order) => items.map((item) => ({ id, item, is: item?.n === null })),
    ({ id, tags }: Order) => (tags ?? []).map((tag) => ({ id, tag, is: tag === null })),
  ];
  for (const [at, f] of functions.entries()) {
    const output = folder.at(`${at}.ndjson`);
    taken = 0;
    await run(orders.flatMap<object>(f), { output, inline: true, mapTasks: 1, partitions: 1 });
    const expected = lines.flatMap<object>((it) => f(JSON.parse(it)));
    expect(
      folder.read(`${at}.ndjson`) === expected.map((it) => `${JSON.stringify(it)}\n`).join(""),
    ).toBe(true);
    expect(taken).toBeGreaterThan(expected.length / 5);
  }
});

const optional = <T>(values: fc.Arbitrary<T>) => fc.option(values, { nil: undefined, freq: 6 });
const plain = <T>(fields: { [K in keyof T]: fc.Arbitrary<T[K]> }) =>
  fc.record(fields, { noNullPrototype: true });
const drawn = plain({
  buyer: plain({ id: fc.nat(40), tier: optional(fc.constantFrom("gold", "é")) }),
  coupon: optional(fc.constantFrom("a", "b")),
  shipping: optional(fc.option(plain({ cost: fc.nat(9), by: optional(fc.constant("dhl")) }))),
  items: optional(
    fc.option(fc.array(plain({ n: fc.nat(3), off: optional(fc.nat(9)) }), { maxLength: 3 })),
  ),
});
const some = await fc.sample(fc.noBias(drawn), { numRuns: 499 });
const texts = Array.from({ length: 3000 }, (_, id) => JSON.stringify({ ...some[id % 499], id }));
type Sale = (typeof some)[number] & { id: number };
const buyers = () =>
  from(Array.from({ length: 30 }, (_, id) => ({ id, coupon: "none", n: id % 4 })));

test.each<[FastPath, string, (sales: Dataset<Sale>) => unknown]>([
  [
    "compiled loop",
    "a join",
    (sales) =>
      sales
        .join(buyers(), (it) => it.buyer.id, "id")
        .groupBy(([it, { n }]) => ({ n, tier: it.buyer.tier, isNull: it.shipping === null }))
        .aggregate((of) => ({ cost: of.sum(([it]) => it.shipping?.cost) })),
  ],
  [
    "batch",
    "a spread, to which a field that is absent is not undefined",
    (sales) =>
      sales
        .join(buyers(), (it) => it.buyer.id, "id")
        .map(([it, buyer]) => ({ ...buyer, ...it }))
        .groupBy("coupon")
        .count(),
  ],
  [
    "projected columns",
    "a window",
    (sales) =>
      sales
        .groupBy((it) => ({ buyer: it.buyer.id }))
        .sortBy((it) => -it.id)
        .window((of) => ({ before: of.lag("id") }))
        .map((it) => ({ id: it.id, before: it.before, buyer: it.buyer.id })),
  ],
  [
    "listed rows",
    "the items of lists",
    (sales) =>
      sales
        .flatMap((it) => it.items ?? [])
        .leftJoin(buyers(), "off", "id")
        .map(([item, buyer]) => ({ item, n: buyer?.n, names: Object.keys(item).join() }))
        .sortBy("names"),
  ],
])("%s: records that lack fields pass %s", async (path, _, given) => {
  const query = given as (sales: Dataset<Sale>) => Dataset<object>;
  using folder = new RunFolder({ "a.ndjson": `${texts.join("\n")}\n` });
  let taken = 0;
  onFastPath(path, (rows) => {
    taken += rows;
  });
  const sales = from(ndjson<Sale>(), { path: folder.at("a.ndjson") });
  const found = await query(sales).toArray(IN_THIS_THREAD);
  const { output } = await testDataset(query(from(texts.map((it) => JSON.parse(it)))), {});
  const sorted = (all: readonly unknown[]) => all.map((it) => inspect(it, { depth: 9 })).sort();
  expect(sorted(found)).toEqual(sorted(output));
  expect(taken).toBeGreaterThan(0);
});

test("properties whose names are integers keep their values and their order", async () => {
  let taken = 0;
  onFastPath("lines of several shapes", (rows) => {
    taken += rows;
  });
  const lines = Array.from({ length: 40_000 }, (_, id) => {
    const inner = id < 20_000 ? '{"a":1}' : '{"a":1,"7":2}';
    return `{"name":"n${id}","${id % 2 ? 404 : 200}":${id},"inner":${inner}}\n`;
  });
  using folder = new RunFolder({ "a.ndjson": lines.join("") });
  const copies = from(ndjson<object>(), { path: folder.at("a.ndjson") }).map((it) => ({ ...it }));
  await run(copies, { output: folder.at("b.ndjson"), inline: true, mapTasks: 1, partitions: 1 });
  const written = folder.read("b.ndjson").split("\n");
  expect(lines.findIndex((it, at) => JSON.stringify(JSON.parse(it)) !== written[at])).toBe(-1);
  expect(taken).toBeGreaterThan(5000);
});
