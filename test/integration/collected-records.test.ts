/** What an opaque function returns becomes columns, also with nulls, lists and optional parts. */

import { inspect } from "node:util";
import * as fc from "fast-check";
import { type Dataset, Decimal, from, run, text } from "sheaf";
import { testDataset } from "sheaf/testing";
import { expect, test } from "vitest";
import { recordJson } from "../../src/formats/records/record-json.ts";
import { onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const OPTIONS = { inline: true, mapTasks: 1, slots: 1 };
type Row = {
  id: number;
  k: number;
  a?: string;
  b?: number;
  price?: Decimal;
  inner: { c?: boolean };
};

const among = (...values: unknown[]) =>
  fc.subarray([...values, null], { minLength: 1 }).map((some) => fc.constantFrom(...some));
/** A few records, of which each line has one. */
const kinds = fc.tuple(among("", "é"), among(0, 1.5), among(true, false)).chain(([a, b, c]) => {
  const inner = fc.record({ c }, { requiredKeys: [], noNullPrototype: true });
  const price = fc.constantFrom("1.50", "-0.25", null);
  const list = fc.option(
    fc.array(fc.record({ a, price }, { noNullPrototype: true }), { maxLength: 3 }),
  );
  const record = fc.record(
    { a, b, 7: c, inner, price, list, maybe: fc.option(inner) },
    { requiredKeys: ["inner"] },
  );
  const shuffled = record
    .map(Object.entries)
    .chain((it) => fc.shuffledSubarray(it, { minLength: it.length }));
  return fc.array(shuffled.map(Object.fromEntries), { minLength: 2, maxLength: 6 });
});
const keys = from([0, 1, 1].map((k) => ({ k })));

test.each<[string, (rows: Dataset<Row>) => Dataset<never> | object]>([
  ["a sort", (rows) => rows.sortBy("id")],
  ["a broadcast join", (rows) => rows.join(keys, "k", "k").map(([it, { k }]) => ({ a: k, ...it }))],
  ["a shuffle join", (rows) => rows.fullJoin(keys, "k", "k")],
  [
    "a window",
    (rows) =>
      rows
        .sortBy("id")
        .window((of) => ({ n: of.lag((it) => it.b), sum: of.running().sum((it) => it.b) })),
  ],
  ["distinct", (rows) => rows.distinct((it) => [it.a, it.b, it.inner.c])],
  [
    "an aggregate",
    (rows) =>
      rows
        .groupBy(({ a }) => ({ a }))
        .aggregate((of) => ({
          sum: of.sum(({ b }) => b),
          n: of.count(({ inner }) => inner.c === true),
          total: of.sum(({ price }) => price),
          pairs: of.countDistinct((it) => [it.k, it.b, it.price]),
          last: of.last((it) => it),
        })),
  ],
])("%s gives what the model gives", async (_, query) => {
  let collected = 0;
  onFastPath("collected rows", (rows) => {
    collected += rows;
  });
  const parsed = (lines: Dataset<string>) =>
    query(
      lines.map(
        (it): Row =>
          JSON.parse(it, (name, value) =>
            name === "price" && value ? Decimal.from(value) : value,
          ),
      ),
    ) as Dataset<unknown>;
  const shown = (all: readonly unknown[]) => all.map((it) => inspect(it, { depth: 5 })).sort();
  const property = fc.property(kinds, async (all) => {
    const lines = Array.from({ length: 400 }, (_, id) =>
      JSON.stringify({ id, k: id % 3, ...all[id % all.length] }),
    );
    using folder = new RunFolder({ a: lines.join("\n") });
    const [{ output }, before] = [await testDataset(parsed(from(lines)), {}), collected];
    const found = parsed(from(text(), { path: folder.at("a") }));
    expect(shown(await found.toArray(OPTIONS))).toEqual(shown(output));
    expect(collected - before).toBeGreaterThan(350);
  });
  await fc.assert(property, { numRuns: 8 });
});

test("NDJSON has the text of each record", async () => {
  let collected = 0;
  onFastPath("collected rows", (rows) => {
    collected += rows;
  });
  const property = fc.property(kinds, fc.double({ noNaN: true }), async (all, n) => {
    const odd = { n, text: '"\n\ud800', at: new Date(-1e15), big: 2n ** 62n, none: undefined };
    const records = Array.from({ length: 200 }, (_, id) => ({ ...all[id % all.length], ...odd }));
    records[150]!.inner = Object.defineProperty({ ...records[150]!.inner }, "toJSON", {
      value: () => 7,
    });
    using folder = new RunFolder({});
    const once = from([0]).flatMap(() => records);
    await run(once, { ...OPTIONS, output: folder.at("a.ndjson") });
    expect(folder.read("a.ndjson")).toBe(records.map((it) => `${recordJson(it)}\n`).join(""));
  });
  await fc.assert(property, { numRuns: 15 });
  expect(collected).toBeGreaterThan(15 * 180);
});

test.each(["Decimal.from(id).times('0.25')", "BigInt(id)"])(
  "a single record does not end the batches of a sum of %s",
  async (value) => {
    let aggregated = 0;
    onFastPath("aggregated rows", (rows) => {
      aggregated += rows;
    });
    using folder = new RunFolder({
      in: `id\n${Array.from({ length: 5000 }, (_, id) => id).join("\n")}`,
      "job.ts": `import { csv, Decimal, from } from "sheaf";
      export default from(csv({ columns: { id: "int" } }))
        .map(({ id }) => { if (id % 900 === 50) Math.random(); return { id, k: id % 3, v: ${value} }; })
        .groupBy("k").aggregate((of) => ({ sum: of.sum("v"), ids: of.list("id") }))
        .sortBy("k").write({ format: "ndjson" });`,
    });
    const { text } = await folder.run(OPTIONS);
    expect(aggregated).toBeGreaterThan(4900);
    for (const { k, sum, ids } of text
      .trim()
      .split("\n")
      .map((it) => JSON.parse(it))) {
      const own = [...Array(5000).keys()].filter((id) => id % 3 === k);
      expect([ids, sum]).toEqual([own, own.reduce((a, b) => a + b) / (value[0] === "B" ? 1 : 4)]);
    }
  },
);

test("optional records stay columns through a sort, and up to NDJSON", async () => {
  const paths = new Set<string>();
  for (const path of ["decoded optionals", "written optionals"] as const)
    onFastPath(path, () => paths.add(path));
  const property = fc.property(kinds, async (all) => {
    const some = [all[0], undefined, null];
    const records = Array.from({ length: 200 }, (_, id) => ({ id, it: some[id % some.length] }));
    using folder = new RunFolder({});
    const sorted = from([0])
      .flatMap(() => records.toReversed())
      .sortBy("id");
    await run(sorted, { ...OPTIONS, output: folder.at("a.ndjson") });
    expect(folder.read("a.ndjson")).toBe(records.map((it) => `${recordJson(it)}\n`).join(""));
  });
  await fc.assert(property, { numRuns: 15 });
  expect(paths.size).toBe(2);
});
