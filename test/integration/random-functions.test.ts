/**
 * Random functions, composed by the optimizer and run on the columns of real files, give what they
 * give on arrays. `random-source.test.ts` tests each function alone.
 */

import process from "node:process";
import { inspect } from "node:util";
import * as fc from "fast-check";
import { type Dataset, Decimal, from, ndjson, parquet, run } from "sheaf";
import { testDataset } from "sheaf/testing";
import { expect, test } from "vitest";
import { onFastPath } from "../support/fast-paths.ts";
import { MODULE, randomSource, seededNumbers } from "../support/random-source.ts";
import { RunFolder } from "./support/run-folder.ts";

const PROGRAMS = Number(process.env.SHEAF_TEST_TABLES ?? 1) * 14;
const ROWS = 2500;

const number = fc.constantFrom(0, 1, 2, 2.5, -3);
const text = fc.constantFrom("", "a", "ab", "aé😀", "2", "1.50", "2020-03-01T10:00:00Z");
const date = fc.constantFrom(0, 1583020800000, 1583060400123).map((it) => new Date(it));
const inner = fc.record({ n: number, c: text, d: date }, { requiredKeys: ["n", "d"] });
const orNull = <T>(values: fc.Arbitrary<T>) => fc.option(values, { freq: 9 });
const listOf = <T>(item: fc.Arbitrary<T>) => fc.array(item, { maxLength: 3 });
const record = fc.record(
  {
    ...{
      n: number,
      m: orNull(number),
      s: text,
      c: orNull(text),
      d: date,
      e: date,
      is: fc.boolean(),
    },
    ...{ o: orNull(inner), ns: listOf(number), ts: listOf(text), os: listOf(inner) },
  },
  { requiredKeys: ["n", "s", "d", "ns", "os"] },
);
const some = await fc.sample(fc.noBias(record), { numRuns: 211 });
const records = Array.from({ length: ROWS }, (_, id) => ({ id, ...some[id % 211] }));

const DECLARED = `{ columns: { id: "int", n: "number", m: "number?", s: "string", c: "string?",
  d: "date", e: "date?", is: "boolean?", o: "json?", ns: "json", ts: "json?", os: "json" } }`;
/** F and G are functions of a record. */
const QUERIES = [
  "rows.map(F)",
  "rows.filter(G).map(F)",
  "rows.map((r, scope) => ({ ...r, v: F(r, scope) })).filter(G).map((r) => [r.id, r.v, r.m])",
  'rows.map((r) => ({ m: 7, c: "none", ...r })).sortBy("s", "id").map(F)',
  'rows.map(({ m, ...r }) => ({ ...r, c: m })).groupBy("s").take(40).map(F)',
  'rows.join(small, "n", "key").map(([r, it]) => ({ ...it, ...r })).filter(G).map(F)',
  'rows.leftJoin(small, "m", "key").map(([r, it]) => ({ ...r, ...it })).map(F)',
  'small.leftJoin(rows, "key", "id").flatMap(([, r], scope) => (r ? [F(r, scope)] : []))',
  'rows.join(rows.filter(G), (r) => r.id + 1, "id").map(([r, o]) => ({ ...r, o })).map(F)',
  "rows.flatMap((r) => r.os.map((it) => ({ ...r, ...it }))).map(F)",
  'rows.map((r, scope) => ({ k: String(F(r, scope)), n: r.m })).groupBy("k").aggregate((of) => ({ n: of.sum("n") }))',
  'rows.filter(G).groupBy((r) => ({ k: r.id % 40, c: r.c })).aggregate((of) => ({ a: of.min("c"), b: of.maxBy("o", "c"), c: of.minBy("m", "s"), d: of.last("os"), e: of.countDistinct("c") }))',
  'rows.groupBy("c").sortBy("m", "id").window((of) => ({ v: of.lag("o") })).map(F)',
  'rows.select("c", "m", "o").concat(rows.filter(G).map(({ id, os, ns, ts, ...r }) => r)).distinct().groupBy("n").count()',
];

test.each([
  ["undeclared JSON", "ndjson()", "a.ndjson"],
  ["declared JSON", `ndjson(${DECLARED})`, "a.ndjson"],
  ["Parquet", "parquet()", "a.parquet"],
])("random functions on %s", async (_, format, name) => {
  using folder = new RunFolder();
  const path = folder.at(name);
  const lines = records.map((it) => `${JSON.stringify(it)}\n`).join("");
  if (name === "a.ndjson") folder.write(name, lines);
  else await run(from(structuredClone(records)), { output: path });
  const formatOf = new Function("ndjson", "parquet", `return ${format};`);
  const read = await from<unknown>(formatOf(ndjson, parquet), { path }).toArray();
  let loops = 0;
  onFastPath("compiled loop", () => loops++);
  const next = seededNumbers(
    (await fc.sample(fc.noBias(fc.integer()), { numRuns: 1 }))[0]! + format.length,
  );
  for (let done = 0; done < PROGRAMS;) {
    const query = QUERIES[done % QUERIES.length];
    const program = `${MODULE}
      const F = ${randomSource(next)}, G = ${randomSource(next)};
      const small = from([0, 1, 2, 9].map((key) => ({ key, m: -key, c: "small" })));
      const result = ${query}.map((it) => inspect(it, { depth: 9, breakLength: Infinity, compact: true }));`;
    const modelOf = new Function("from", "rows", "inspect", "Decimal", `${program} return result;`);
    const onArray = (count: number) => {
      const model: Dataset<string> = modelOf(
        from,
        from(structuredClone(read.slice(0, count))),
        inspect,
        Decimal,
      );
      return testDataset(model, {}).catch(() => undefined);
    };
    const expected = (await onArray(30)) && (await onArray(ROWS));
    // Such a function shares its objects between records.
    if (expected === undefined || /clock|touch|setTime/.test(program.slice(MODULE.length)))
      continue;
    folder.write(
      "job.ts",
      `import { inspect } from "node:util"; import { Decimal, from, ndjson, parquet } from "sheaf";
      const rows = from(${format}, { path: ${JSON.stringify(path)} });
      ${program} export default result;`,
    );
    const output = folder.at(`${done++}.txt`);
    await run(folder.at("job.ts"), { output, inline: true, mapTasks: 1 + (done % 3) });
    const found = folder
      .read(`${done - 1}.txt`)
      .split("\n")
      .slice(0, -1)
      .sort();
    const wanted = expected.output.toSorted();
    const at = Math.max(
      0,
      wanted.findIndex((it, index) => it !== found[index]),
    );
    expect([found.length, found[at]], program.slice(MODULE.length)).toEqual([
      wanted.length,
      wanted[at],
    ]);
  }
  expect(loops).toBeGreaterThan(PROGRAMS / 2);
});
