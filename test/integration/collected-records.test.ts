/** What an opaque function returns becomes columns, also with nulls and with optional fields. */

import { inspect } from "node:util";
import fc from "fast-check";
import { type Dataset, from, run, text } from "sheaf";
import { testDataset } from "sheaf/testing";
import { expect, test } from "vitest";
import { recordJson } from "../../src/formats/records/record-json.ts";
import { onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const OPTIONS = { inline: true, mapTasks: 1, slots: 1 };
type Row = { id: number; k: number; a?: string; b?: number; inner: { c?: boolean } };

const among = (...values: unknown[]) =>
  fc.subarray([...values, null], { minLength: 1 }).map((some) => fc.constantFrom(...some));
/** A few records, of which each line has one. */
const kinds = fc.tuple(among("", "é"), among(0, 1.5), among(true, false)).chain(([a, b, c]) => {
  const inner = fc.record({ c }, { requiredKeys: [], noNullPrototype: true });
  const record = fc.record({ a, b, 7: c, inner }, { requiredKeys: ["inner"] });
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
          last: of.last((it) => it),
        })),
  ],
])("%s gives what the model gives", async (_, query) => {
  let collected = 0;
  onFastPath("collected rows", (rows) => {
    collected += rows;
  });
  const parsed = (lines: Dataset<string>) =>
    query(lines.map((it): Row => JSON.parse(Buffer.from(it).toString()))) as Dataset<unknown>;
  const shown = (all: readonly unknown[]) => all.map((it) => inspect(it)).sort();
  const property = fc.asyncProperty(kinds, async (all) => {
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
  const property = fc.asyncProperty(kinds, fc.double({ noNaN: true }), async (all, n) => {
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
