/** Functions may use Temporal and raw JSON. In a record, their values are refused with advice. */

import { from, run } from "sheaf";
import { afterAll, expect, test } from "vitest";
import { IN_THIS_THREAD } from "../support/fast-paths.ts";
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

test.each([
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
