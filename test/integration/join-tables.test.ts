/** What follows a join reads the columns of its table, whatever they hold and however large. */

import { csv, from, ndjson } from "sheaf";
import { expect, test } from "vitest";
import { counted, IN_THIS_THREAD } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";
import { outputOf } from "./support/written-types.ts";

const OPTIONS = { slots: 1, mapTasks: 1 };
const linesOf = (count: number, line: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => `${line(index)}\n`).join("");

test("a lookup finds the record of each row, also if their lists exceed a batch", async () => {
  using folder = new RunFolder({ "sales.csv": `id\n${linesOf(8000, (it) => `${it % 51}`)}` });
  const products = Array.from({ length: 51 }, (_, id) => ({ id, tags: [..."abcdefgh"] }));
  const sales = from(csv({ columns: { id: "int" } }), { path: folder.at("sales.csv") });
  const found = await sales
    .using({ products: from(products).asMap("id") })
    .map((sale, { products }) => {
      const product = products.get(sale.id)!;
      return { isRight: (product.tags ? product.id : -1) === sale.id };
    })
    .groupBy("isRight")
    .count()
    .toArray(OPTIONS);
  expect(found).toEqual([{ isRight: true, count: 8000 }]);
});

test("the key of a group may be another column of the table in each batch", async () => {
  const orders = (zip: unknown) => linesOf(300, (it) => JSON.stringify({ id: it % 2, zip }));
  using folder = new RunFolder({ "in/a.ndjson": orders(7), "in/b.ndjson": orders("7") });
  const places = from([
    { id: 0, city: "Oslo", country: "Norway" },
    { id: 1, city: "Rome", country: "Italy" },
  ]);
  const found = await from(ndjson<{ id: number; zip: unknown }>(), { path: folder.at("in") })
    .join(places, "id", "id")
    .map(([order, it]) => ({ place: typeof order.zip === "number" ? it.city : it.country }))
    .groupBy("place")
    .count()
    .sortBy("place")
    .toArray(OPTIONS);
  expect(found).toEqual(
    ["Italy", "Norway", "Oslo", "Rome"].map((place) => ({ place, count: 150 })),
  );
});

test("a batch may have a missing text of a large table, and texts from its end", async () => {
  const NOTES = 100_000;
  using folder = new RunFolder({
    "notes.csv": `id,note\n${linesOf(NOTES, (it) => `${it},${it ? `${it}`.padEnd(220, "x") : ""}`)}`,
    "facts.csv": `id\n${linesOf(2 * NOTES, (it) => `${it >= 1000 ? -1 : it % 2 && NOTES - 1}`)}`,
  });
  const notes = from(csv({ columns: { id: "int", note: "string?" } }), {
    path: folder.at("notes.csv"),
  });
  const found = await from(csv({ columns: { id: "int" } }), { path: folder.at("facts.csv") })
    .join(notes, "id", "id")
    .groupBy(([, { note }]) => ({ note }))
    .count()
    .toArray(OPTIONS);
  expect(found.map(({ note, count }) => [note?.length, count]).sort()).toEqual([
    [undefined, 500],
    [220, 500],
  ]);
});

test("a shuffle join probes with short chunks together, whatever their types", async () => {
  const value = (it: number) => [it, `${it}`, null, { it }][Math.floor(it / 3000)];
  const left = Array.from({ length: 12_000 }, (_, it) => ({ id: it % 5000, value: value(it) }));
  using folder = new RunFolder({
    "left.ndjson": linesOf(left.length, (it) => JSON.stringify(left[it])),
    "right.ndjson": linesOf(6000, (it) => JSON.stringify({ id: it + 1000 })),
  });
  const read = (name: string) => from(ndjson<(typeof left)[0]>(), { path: folder.at(name) });
  const options = { ...IN_THIS_THREAD, mapTasks: 8, optimize: false };
  const coalesced = counted("coalesced chunks");
  const found = await read("left.ndjson")
    .fullJoin(read("right.ndjson"), "id", "id")
    .map(([one, other]) => JSON.stringify([one, other?.id]))
    .toArray(options);
  const expected = [
    ...left.map((it) => [it, it.id < 1000 ? undefined : it.id]),
    ...Array.from({ length: 2000 }, (_, it) => [undefined, 5000 + it]),
  ];
  expect(found.sort()).toEqual(expected.map((it) => JSON.stringify(it)).sort());
  expect(coalesced.rows).toBe(left.length);
});

test.each([
  ['join(table, "id", "ID")', 1],
  ['leftJoin(table, "id", "ID")', 1],
  ['rangeJoin(table, "id", "id", "ID")', 1],
  ['leftJoin(table, "id", "rare")', 0],
])("a key that no record of the table has gets a warning: %s", async (call, count) => {
  const table = 'read(ndjson(), "table")';
  const query = `read(ndjson(), "in").${call.replace("table", table)}.count()`;
  const files = { in: '{"id":1}\n'.repeat(50), table: '{"id":1}\n{"id":2,"rare":1}\n' };
  const { warnings } = await outputOf(query, files);
  expect(warnings).toEqual(Array(count).fill(expect.stringContaining("has a field 'ID'")));
});
