/** A scan skips partitions for a filter after a map, unless a skipped record would have shown. */

import * as fc from "fast-check";
import { type Dataset, from, parquet, run } from "sheaf";
import { afterAll, beforeAll, expect, test } from "vitest";
import { IN_THIS_THREAD } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const DAYS = ["2024-01-30", "2024-01-31", "2024-02-01", "2024-02-02"];
const rows = Array.from({ length: 40 }, (_, id) => ({
  id,
  day: DAYS[Math.floor(id / 10)]!,
  tag: id === 3 ? null : `t${id % 3}`,
  note: `n${id}`,
}));
const folder = new RunFolder();
beforeAll(async () => {
  const table = from(rows).write({ format: "parquet", partitionBy: ["day"] });
  await run(table, { ...IN_THIS_THREAD, output: folder.at("t") });
});
afterAll(() => folder[Symbol.dispose]());

const FORMATS = [
  parquet(),
  parquet({ columns: { id: "int", day: "string", tag: "string?", note: "string" } }),
];

/** What a user sees of the calls, and the number of files that they read. */
async function outcomeOf(calls: string, format: (typeof FORMATS)[number], optimize = true) {
  const table = from(format as ReturnType<typeof parquet>, { path: folder.at("t") });
  const job = new Function("rows", `return rows${calls}.map((it) => JSON.stringify(it))`)(table);
  let files = 0;
  const shown = await run(job as Dataset<string>, {
    ...{ ...IN_THIS_THREAD, optimize, maxAttempts: 1 },
    onEvent(event) {
      if (event.type === "job-started") files = event.files;
    },
  }).then(
    async (result) => {
      const all: unknown[] = [];
      for await (const record of result.records()) all.push(record);
      return { all, counters: result.counters.user };
    },
    () => "fails",
  );
  return { shown, files };
}

const MONTH = ".map((r) => ({ ...r, month: r.day.slice(0, 7) }))";

test.each([
  [`${MONTH}.filter((r) => r.month === "2024-02")`, 2],
  [`${MONTH}.map((r) => ({ m: r.month, n: r.note.length })).filter((r) => r.m < "2024-02")`, 2],
  [`.flatMap((r) => { if (r.day !== "2024-02-01") return []; return [r.id, r.id]; })`, 1],
  [`.filter((r) => r.day.split("-").map(Number)[1] === 2)`, 2],
  [`.map((r) => (r.day < "2024-02" ? null : r)).filter(Boolean)`, 2],
  [`.map((r) => ({ m: r.day.slice(5, 7), t: r.tag.length })).filter((r) => r.m === "02")`, 4],
  [`.map((r, { count }) => (count("all"), r))${MONTH}.filter((r) => r.month === "2024-02")`, 4],
])("%s reads %i files", async (calls, files) => {
  const { shown } = await outcomeOf(calls, FORMATS[1]!, false);
  expect(await outcomeOf(calls, FORMATS[1]!)).toEqual({ shown, files });
});

test("random maps and filters give what they give without skipping", async () => {
  const values = fc.constantFrom(
    ...["r.day", "r.x", "r.id", "r.tag", "r.day?.slice(8)", "r.tag.length", "r.x?.length", "null"],
    ...["r.id * 2", "(r.id > 19 ? r.day : r.tag)", "(r.id < 5 && count('low'))", "[r.day]"],
    ...["r.day.split('-').map((it) => it + r.id)[1]", "r.day.split('-').find((it) => it < 2)"],
  );
  const tests = fc
    .tuple(values, fc.constantFrom("< 20", "> '2024-02'", "=== '01'", "== null", "> 50", ""))
    .map(([value, rest]) => `${value} ${rest}`);
  const results = fc
    .tuple(values, values, tests)
    .chain(([a, b, test]) =>
      fc.constantFrom(
        ...[`{ ...r, x: ${a} }`, `{ x: ${a}, ...r }`, `{ ...r, day: ${a}, id: ${b} }`],
        ...[`{ x: ${a}, day: ${b} }`, `${test} ? r : { ...r, x: ${a} }`, a, `{ ...(${a}), id: 1 }`],
      ),
    );
  const calls = fc.oneof(
    results.map((it) => `.map((r, { count }) => (${it}))`),
    values.map((it) => `.map(({ day, ...r }, { count }) => ({ ...r, x: day, y: ${it} }))`),
    tests.map((it) => `.filter((r, { count }) => ${it})`),
    tests.map((it) => `.flatMap((r, { count }) => (${it} ? [r] : []))`),
  );
  const programs = fc.tuple(fc.array(calls, { minLength: 1, maxLength: 3 }), tests);
  const property = fc.property(programs, fc.nat(1), async ([all, last], format) => {
    const text = `${all.join("")}.filter((r, { count }) => ${last})`;
    const { shown } = await outcomeOf(text, FORMATS[format]!, false);
    expect((await outcomeOf(text, FORMATS[format]!)).shown).toEqual(shown);
  });
  await fc.assert(property, { numRuns: Number(process.env.SHEAF_TEST_TABLES ?? 1) * 40 });
});
