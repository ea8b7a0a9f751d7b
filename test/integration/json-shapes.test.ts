/** Lines of one shape, and the items of their lists, become columns that have the same values. */

import fc from "fast-check";
import { type Dataset, from, ndjson, run } from "sheaf";
import { expect, test } from "vitest";
import { onFastPath } from "../support/fast-paths.ts";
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
  const others = fc.sample(fc.shuffledSubarray(OTHERS, { minLength: OTHERS.length }), 1)[0]!;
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
  expect(taken).toBeGreaterThan(lines.length / 2);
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
  onFastPath("unnested rows", (rows) => {
    taken += rows;
  });
  const lists = (items: string[]) =>
    fc.sample(fc.noBias(fc.array(fc.constantFrom(...items), { maxLength: 3 })), 97);
  const [usual, tags] = [lists(ITEMS), lists(['"a"', '"b\\n"', "null", "1", "true"])];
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
