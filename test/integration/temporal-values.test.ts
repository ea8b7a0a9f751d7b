/** Functions may use Temporal and raw JSON. In a record, their values are refused with advice. */

import { type Dataset, from, ndjson, run } from "sheaf";
import { afterAll, expect, test } from "vitest";
import { counted, IN_THIS_THREAD } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const folder = new RunFolder();
afterAll(() => folder[Symbol.dispose]());
let runs = 0;
const options = () => ({ ...IN_THIS_THREAD, maxAttempts: 1, output: folder.at(`out-${runs++}`) });
const days = from(["2024-02-03", "2024-01-20", "2024-01-05"]);
const dated = days.map((text) => ({ text, day: Temporal.PlainDate.from(text) }));
const raw = days.map((text) => ({ text, big: JSON.rawJSON("12345678901234567890") }));

test("a function computes with Temporal", async () => {
  const months = days
    .groupBy((day) => ({ month: Temporal.PlainDate.from(day).toPlainYearMonth().toString() }))
    .count()
    .sortBy("month");
  expect(await months.toArray(IN_THIS_THREAD)).toEqual([
    { month: "2024-01", count: 2 },
    { month: "2024-02", count: 1 },
  ]);
});

const events = Array.from({ length: 3000 }, (_, n) => ({
  n,
  // Every 500th has a spelling that only Temporal reads.
  at: new Date(1.711e12 + n * 1_234_567).toISOString().replace(n % 500 ? "" : /[-:]/g, ""),
}));
folder.write("events.ndjson", events.map((it) => JSON.stringify(it)).join("\n"));
const table = from(ndjson(), { path: folder.at("events.ndjson") }) as Dataset<(typeof events)[0]>;
/** It calls no helper, which would be opaque beside a function that may have effects. */
const parse = ({ n, at }: (typeof events)[0]) => ({
  n,
  at: Temporal.Instant.from(at).toZonedDateTimeISO("Europe/Berlin"),
  end:
    n % 3
      ? Temporal.Instant.from(at).toZonedDateTimeISO("Europe/Berlin").add({ hours: n })
      : n % 2
        ? null
        : undefined,
});
type Parsed = ReturnType<typeof parse>;
const known = new WeakSet<object>();

test.each<[string, (row: Parsed) => boolean, (row: Parsed) => unknown]>([
  ["reads", ({ at }) => at.dayOfWeek < 6, ({ at, end }) => `${at.toPlainDate()} ${end?.hour}`],
  ["subtracts", ({ end }) => Boolean(end), ({ at, end }) => at.until(end!).total("hours")],
  ["tests", () => true, ({ end }) => [end === null, end === undefined, !end].join()],
  ["prints", () => true, (row) => JSON.stringify(row)],
  ["keeps", ({ at }) => known.add(at) !== undefined, ({ at }) => known.has(at)],
])("a later function %s the values of a map", async (how, keep, ask) => {
  const stored = counted("stored moments");
  const found = await table.map(parse).filter(keep).map(ask).toArray(IN_THIS_THREAD);
  expect(found).toEqual(events.map(parse).filter(keep).map(ask));
  // Two functions that share a state take turns record by record.
  if (how !== "keeps") expect(stored.rows).toBeGreaterThan(0);
});

test("a value in two fields stays one object", async () => {
  const twice = table.map(({ n, at }) => {
    const one = Temporal.Instant.from(at);
    return { one, other: n < 0 ? undefined : one };
  });
  const copied = table.map(parse).map(({ at }) => ({ one: at, other: at }));
  for (const rows of [twice, copied]) {
    const found = await rows.map(({ one, other }) => one === other).toArray(IN_THIS_THREAD);
    expect(found).toEqual(events.map(() => true));
  }
});

test("a set of a record is no value of Temporal", async () => {
  const sets = from(events.map(({ n }) => ({ all: new Set([n]) })));
  const added = sets.filter(({ all }) => all.add(-1)).map(({ all }) => all.size);
  expect(await added.toArray(IN_THIS_THREAD)).toEqual(events.map(() => 2));
});

test.each([
  ["stored as a column", table.map(parse).write({ format: "parquet" })],
  [
    "shuffled as a column",
    table
      .map(parse)
      .groupBy("at" as "n")
      .count(),
  ],
  ["written", dated.write({ format: "csv" })],
  ["shuffled", dated.sortBy("text")],
  ["a key", dated.sortBy("day" as "text")],
])("a Temporal value that is %s gets advice on converting it", async (_, query) => {
  await expect(run(query, options())).rejects.toThrow("Convert a Temporal value with toString()");
});

test.each([
  ["written", raw.write({ format: "ndjson" })],
  ["shuffled", raw.sortBy("text")],
])("raw JSON that is %s does not become an object", async (_, query) => {
  await expect(run(query, options())).rejects.toThrow("is raw JSON");
});
