/** A pair that fails after a join is skipped alone, whichever side the planner broadcasts. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { RunFolder } from "./support/run-folder.ts";

const lines = (count: number, line: (id: number) => string) =>
  Array.from({ length: count }, (_, id) => `${line(id)}\n`).join("");
const BAD = [13, 23, 57];
const orderLines = lines(60, (id) => `${id},${id % 10},${BAD.includes(id) ? "x" : id}`);
const folder = new RunFolder({
  "orders.csv": `id,customer,meta\n${orderLines}`,
  "customers.csv": `id,name\n${lines(30_000, (id) => `${id},n${id}`)}`,
});
afterAll(() => folder[Symbol.dispose]());

const PRELUDE = `import { csv, from, ndjson } from "sheaf";
  const read = (path, columns) => from(csv({ columns }), { path });
  const orders = read("orders.csv", { id: "int", customer: "int", meta: "string" });
  const customers = read("customers.csv", { id: "int", name: "string" });
  const few = customers.filter((it) => it.id < 10);
  const parse = (order, count) => (count("tried"), JSON.parse(order.meta));`;

let jobs = 0;

function optionsFor(program: string, skipBadRecords: number) {
  const job = `job-${jobs++}.js`;
  folder.write(job, `${PRELUDE} export default ${program};`);
  return { job, skipBadRecords, inputs: [], splitBytes: 1 << 20, slots: 1 };
}

async function outcomeOf(program: string, skipBadRecords: number) {
  const { text, result } = await folder.run(optionsFor(program, skipBadRecords));
  const bad = join(result.folder ?? result.output, "_bad");
  const skipped = readdirSync(bad).flatMap((name) =>
    readFileSync(join(bad, name), "utf8").trim().split("\n"),
  );
  expect(result.skippedRecords).toBe(skipped.length);
  const ids = text.trim().split("\n").map(Number);
  return { ids: ids.sort((a, b) => a - b), skipped, tried: result.counters.user.tried };
}

const GOOD = Array.from({ length: 60 }, (_, id) => id).filter((id) => !BAD.includes(id));
const SWAPPED = 'orders.join(customers, "customer", "id").map(([o], { count }) => parse(o, count))';

test.each([
  SWAPPED,
  'few.leftJoin(orders, "id", "customer").map(([, o], { count }) => parse(o, count))',
  'orders.fullJoin(few, "customer", "id").map(([o], { count }) => parse(o, count))',
  'few.join(orders, "id", "customer").mapAsync(async ([, o], { count }) => parse(o, count))',
  'few.join(orders, "id", "customer").join(few, ([c]) => c.id, "id").map(([[, o]], { count }) => parse(o, count))',
])("only the bad orders are missing from %s", async (program) => {
  const { ids, skipped, tried } = await outcomeOf(program, 3);
  expect([ids, skipped.length, tried]).toEqual([GOOD, 3, GOOD.length]);
});

test("a pair is stored with its original values, and is tried twice", async () => {
  const { ids, skipped } = await outcomeOf(
    `few.join(orders, "id", "customer").map(([c, o]) => {
      c.name += "!";
      o.meta += "0";
      if (o.id === 5 && !globalThis.hasFailed) throw (globalThis.hasFailed = new Error("busy"));
      return JSON.parse(o.meta) / 10 + c.name.length - 3;
    }).filter((id) => id > 0)`,
    4,
  );
  expect(ids).toEqual(GOOD.slice(1));
  expect(JSON.parse(JSON.parse(skipped.at(-1)!).record)).toMatchObject([
    { name: "n7" },
    { meta: "x" },
  ]);
});

test("a pair is stored whole if its table is on disk, and its record has further keys", async () => {
  const row = (id: number, pad: string) => JSON.stringify({ id, pad });
  const pads = (id: number) =>
    `${row(id, "g".repeat(200) + id)}\n${row(id, "b".repeat(id < 8 ? 900 : 300) + id)}`;
  folder.write("wide.ndjson", lines(45_000, pads));
  folder.write("keys.csv", `id\n${lines(100_000, (id) => `${id < 8 ? id : -1000}`)}`);
  const { ids, skipped } = await outcomeOf(
    `read("keys.csv", { id: "int" }).flatMap(({ id }) => [{ id }, { id: id + 100 }])
      .leftJoin(from(ndjson(), { path: "wide.ndjson" }), "id", "id")
      .flatMap(([, it]) => (!it ? [] : it.pad.length > 900 ? it.no.such : [it.id]))`,
    8,
  );
  expect(ids).toHaveLength(24);
  expect(skipped.map((it) => JSON.parse(JSON.parse(it).record)[1].pad)).toEqual(
    Array.from({ length: 8 }, (_, id) => "b".repeat(900) + id),
  );
});

test("a record counts once if all its pairs fail", async () => {
  const { ids, skipped } = await outcomeOf(
    'few.leftJoin(orders, "id", "customer").map(([c, o]) => (c.name === "n4" ? c.no.such : o.id))',
    1,
  );
  expect(ids).toHaveLength(54);
  expect(skipped.map((it) => JSON.parse(it).record)).toEqual(["4,n4"]);
});

test("the limit counts pairs", async () => {
  await expect(folder.run(optionsFor(SWAPPED, 2))).rejects.toThrow("Too many bad records");
});

test.each([
  [
    'orders.flatMap((o) => (o.id < 0 ? [o, o] : [o])).leftJoin(few, "customer", "id").map(([o]) => JSON.parse(o.meta))',
    3,
    60,
  ],
  ['orders.leftJoin(few, "customer", "id").map(([o]) => JSON.parse(o.meta))', 3, 60],
  ['few.leftJoin(orders, "id", "customer").map(([, o], { count }) => parse(o, count))', 3, 10],
  ['few.leftJoin(orders, "id", "customer").map(([c, o]) => (c.id ? o.id : c.no.such))', 1, 10],
])("a second try adds nothing to the counters of %s", async (program, skipped, input) => {
  const { task } = (await folder.run(optionsFor(program, skipped))).result.counters;
  expect([task.JOIN_INPUT_RECORDS, task.JOIN_OUTPUT_RECORDS]).toEqual([input, 60]);
});
