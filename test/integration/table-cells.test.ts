/** What a loop parses of a table's strings is remembered, if no function can tell. */

import { from, parquet, run } from "sheaf";
import { afterAll, beforeAll, expect, test } from "vitest";
import { counted, IN_THIS_THREAD } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const rows = Array.from({ length: 3000 }, (_, id) => ({
  id,
  at: new Date(Date.UTC(2026, 0, 1, id % 100)),
  text: `${["red", "Green", "blue"][id % 3]} ${id}`,
}));
const rules = [
  { name: "a", until: "06:30", from: "2026-01-04", words: "RED, 17", pattern: "^red|7" },
  { name: "b", until: "17:00", from: "2026-01-02", words: "green,9 ", pattern: "green" },
  { name: "c", until: "24:00", from: "no date", words: "", pattern: "\\d" },
];
type Row = (typeof rows)[number];
type Rules = readonly (typeof rules)[number][];

const folder = new RunFolder({});
const [path, rulesPath] = [folder.at("rows.parquet"), folder.at("rules.parquet")];

beforeAll(async () => {
  await run(from(rows), { ...IN_THIS_THREAD, output: path });
  await run(from(rules), { ...IN_THIS_THREAD, output: rulesPath });
});
afterAll(() => folder[Symbol.dispose]());

function minutesOf(time: string): number {
  const [hours, minutes] = time.split(":").map(Number);
  return 60 * hours! + minutes!;
}

/** Returns how many strings were remembered. */
async function expectSame(f: (row: Row, all: Rules) => unknown): Promise<number> {
  const [remembered, compiled] = [counted("table cells"), counted("compiled loop")];
  const found = await from(parquet<Row>(), { path })
    .using({ all: from(parquet<Rules[number]>(), { path: rulesPath }).asArray() })
    .map((it, { all }) => ({ id: it.id, value: f(it, all) }))
    .sortBy("id")
    .toArray(IN_THIS_THREAD);
  expect(found).toEqual(rows.map((it) => ({ id: it.id, value: f(it, rules) })));
  expect(compiled.rows).toBeGreaterThan(rows.length / 2);
  return remembered.rows;
}

test.each<[string, (row: Row, all: Rules) => unknown]>([
  ["a time", ({ id }, all) => all.find((it) => id % 1500 < minutesOf(it.until))?.name],
  ["a date", ({ at }, all) => all.findIndex((it) => at >= new Date(it.from))],
  ["a pattern", ({ text }, all) => all.findIndex((it) => new RegExp(it.pattern, "i").test(text))],
  [
    "a global pattern",
    ({ text }, all) => all.map((it) => text.replace(new RegExp(it.pattern, "g"), "_")).join(),
  ],
  [
    "a list of words",
    ({ text }, all) =>
      all.filter((it) => it.words.split(",").some((w) => text.includes(w.trim().toLowerCase())))
        .length,
  ],
])("remembers %s", async (_, f) => {
  const remembered = await expectSame(f);
  expect(remembered).toBeGreaterThan(0);
  expect(remembered).toBeLessThan(30);
});

test.each<[string, (row: Row, all: Rules) => unknown]>([
  ["a date that is returned", ({ id }, all) => all.map((it) => id % 2 && new Date(it.from))],
  ["two fields", ({ id }, all) => all.some((it) => `${it.name}${id}`.toUpperCase() === it.words)],
])("computes %s for each record", async (_, f) => {
  expect(await expectSame(f)).toBe(0);
});
