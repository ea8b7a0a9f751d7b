/** Batches of columns give the bytes and the errors of the plain path, which has no kernels. */

import { execFile } from "node:child_process";
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { promisify } from "node:util";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { RunFolder } from "./support/run-folder.ts";

const SHEAF = join(import.meta.dirname, "../../bin/sheaf");
const JOB = join(import.meta.dirname, "jobs/column-programs.ts");
const NOTE_BATCHES = join(import.meta.dirname, "support/note-batches.cjs");
const TABLES = Number(process.env.SHEAF_TEST_TABLES ?? 1);

const IS_SHORT = process.env.SHEAF_TEST_SHORT === "1";
/** A test that the short run of `npm test` leaves out. */
const long = test.skipIf(IS_SHORT);

/** Runs a job on both paths, and checks that it has. Gives what each has printed and written. */
async function bothWays(...run: Parameters<typeof withAndWithoutKernels>) {
  const [fast, plain] = await withAndWithoutKernels(...run);
  expect(fast!.batchedRows, `rows in batches. ${fast!.result.printed}`).toBeGreaterThan(0);
  expect(plain!.batchedRows).toBe(0);
  return [fast!.result, plain!.result];
}

/** The same for a job that must not get batches, because they would change its result. */
async function rowsBothWays(...run: Parameters<typeof withAndWithoutKernels>) {
  const runs = await withAndWithoutKernels(...run);
  expect(runs.map(({ batchedRows }) => batchedRows)).toEqual([0, 0]);
  return runs.map(({ result }) => result);
}

function withAndWithoutKernels(folder: RunFolder, job: string, table: string, ...flags: string[]) {
  const runs = ["on", "off"].map(async (kernels) => {
    const output = `${table}.${kernels}`;
    const words = [SHEAF, "run", job, "-o", `${output}/`, "--overwrite", "--slots", "1", "-q"];
    const KEYS = /parquet/.test(table)
      ? "text,day,big"
      : /ndjson/.test(table)
        ? "text"
        : "text,amount,day";
    const BATCH_LOG = folder.at(`batches.${kernels}`);
    writeFileSync(BATCH_LOG, "");
    const env = {
      ...process.env,
      BATCH_LOG,
      SHEAF_KERNELS: kernels,
      TABLE: table,
      KEYS,
      NO_COLOR: "1",
    };
    const printed = await new Promise<string>((resolve) =>
      execFile(
        process.execPath,
        ["-r", NOTE_BATCHES, ...words, ...flags],
        { cwd: folder.path, env },
        (_, __, text) => resolve(text.replaceAll(output, "out")),
      ),
    );
    const names = folder.has(output) ? readdirSync(folder.at(output), { recursive: true }) : [];
    const parts = (names as string[]).filter((name) => name.includes("part-")).sort();
    const sizes = folder.read(`batches.${kernels}`).split("\n");
    return {
      result: { printed, parts: parts.map((name) => [name, folder.read(join(output, name))]) },
      batchedRows: sizes.reduce((sum, rows) => sum + Number(rows), 0),
    };
  });
  return Promise.all(runs);
}

const quoted = (text: string) => `"${text.replaceAll('"', '""')}"`;
const mostly = <V>(usual: fc.Arbitrary<V>, odd: fc.Arbitrary<V>) =>
  fc.oneof({ arbitrary: usual, weight: 12 }, { arbitrary: odd, weight: 1 });
const number = fc.oneof(
  fc.integer({ min: -70_000, max: 70_000 }).map(String),
  fc.integer().map((n) => (n / 1000).toFixed(Math.abs(n) % 7)),
);
const cells = fc.tuple(
  fc.constantFrom("a", "N", "No", "é", "b c", '"x,y"', '"a"'),
  mostly(
    fc.stringMatching(/^[a-c]{1,3}$/),
    fc.oneof(
      fc.constantFrom("", "NULL", "\\N", '""', "=1", " a", "a ", "a\u0001b"),
      fc
        .constantFrom("x", "é", "😀", "\u0001")
        .chain((sign) => fc.constantFrom(15, 16, 43, 85, 86, 300).map((n) => sign.repeat(n))),
      fc.string({ unit: fc.constantFrom('"', ",", "\n", "ü", "z") }).map(quoted),
    ),
  ),
  mostly(
    fc.integer({ min: -2, max: 70 }).map(String),
    fc.constantFrom("", '"5"', "+7", "9007199254740991"),
  ),
  mostly(
    number,
    fc.constantFrom(
      "",
      "NA",
      "-0",
      "0",
      "1e300",
      "-1e300",
      "1e-300",
      '"1.5"',
      "0.1234567890123456",
      " 2",
    ),
  ),
  mostly(
    fc
      .integer({ min: 0, max: 400 })
      .map((n) => new Date(Date.UTC(2023, 8, n)).toISOString().slice(0, 10)),
    fc.constantFrom("", '"2024-03-01"', "2024-02-29T10:11:12.345Z", "1969-12-31 23:00:00"),
  ),
  fc.oneof(fc.bigInt(-3n, 3n), fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n)).map(String),
  fc.constantFrom("true", "false"),
);
const HEADER = "id,few,text,small,amount,day,big,flag,7";
const lines = fc
  .array(fc.tuple(cells, fc.nat(400)), { minLength: 1500, maxLength: 1500 })
  .map((rows) =>
    rows.map(
      ([row, chance], id) => `${["\n", `${HEADER}\n`][chance] ?? ""}${id},${row},${chance % 3}`,
    ),
  );

test("random tables give the same bytes, from CSV, Parquet and NDJSON", async () => {
  await fc.assert(
    fc.property(fc.noBias(lines), fc.constantFrom("\n", "\r\n"), async (all, lineEnd) => {
      using folder = new RunFolder({ "table.csv": [HEADER, ...all].join(lineEnd) });
      const [fast, plain] = await bothWays(folder, JOB, "table.csv", "-R", "2");
      expect(plain!.parts.length, plain!.printed).toBeGreaterThan(40);
      expect(fast).toEqual(plain);
      for (const format of IS_SHORT ? [] : ["parquet", "ndjson"]) {
        const names = readdirSync(folder.at(`table.csv.on/${format}`));
        const table = `table.csv.on/${format}/${names.find((name) => name.startsWith("part-"))}`;
        const [batched, single] = await bothWays(folder, JOB, table);
        expect(single!.parts.length, single!.printed).toBeGreaterThan(20);
        expect(batched).toEqual(single);
      }
    }),
    { numRuns: TABLES, endOnFailure: true },
  );
}, 1_200_000);

// Unless the quote is named, a piece with a line break in a cell is checked row by row.
const JOBS = `import * as s from "sheaf";
  const columns = { id: "int", few: "string", text: "string?", small: "int?", amount: "number?", day: "date?", big: "bigint" };
  const job = (value, map, reduce) =>
    s.defineJob({ input: s.csv({ columns, quote: '"' }), intermediate: { key: s.string(), value }, map, reduce });
  const pair = s.tuple(s.float(), s.int());
  export const folded = job(pair, (_, { few, amount }, emit) => emit(few, [amount ?? 0, 1]),
    s.aggregate({ state: pair, start: (it) => it, combine: (a, b) => [Math.max(a[0], b[0]), a[1] + b[1]], finish: (it) => it, result: pair }));
  export const fields = job(s.json(), ({ offset }, row, emit) => {
    if (row.small > 66) emit(row.text ?? "", [offset, row.day?.getUTCDate() ?? null, row.day < new Date(17e11), String(row.big)]);
  }, s.identity);
  export const whole = job(s.string(), (_, row, emit) => { if (row.id % 50 === 0) emit(row.few, Object.values(row).join()); }, s.identity);`;

test("jobs of defineJob give the same bytes for random tables", async () => {
  await fc.assert(
    fc.property(fc.noBias(lines), async (all) => {
      // A job reads batches only in splits of at least 2 MiB.
      const rows = `${all.join("\n")}\n`;
      const table = `${HEADER}\n${rows.repeat(Math.ceil(2 ** 21 / rows.length))}`;
      using folder = new RunFolder({ "table.csv": table, "jobs.js": JOBS });
      for (const name of IS_SHORT ? ["fields"] : ["folded", "fields", "whole"]) {
        const flags = ["table.csv", "--split-size", "64MB", "-R", "1"];
        const [fast, plain] = await bothWays(folder, `jobs.js#${name}`, "table.csv", ...flags);
        expect(plain!.parts[0]?.[1]?.length, plain!.printed).toBeGreaterThan(50);
        expect(fast).toEqual(plain);
      }
    }),
    { numRuns: TABLES, endOnFailure: true },
  );
}, 1_200_000);

const ROWS = Array.from(
  { length: 200_000 },
  (_, id) => `${id},k${(id * 7919) % 150_000},${id / 8}\n`,
);
const START = `import { csv, from, outputs } from "sheaf";
  const columns = { id: "int", key: "string", v: "number" };
  const table = () => from(csv({ columns }), { path: "table.csv" });`;

long("tables that are full, or that combine little, give the same bytes", async () => {
  using folder = new RunFolder({
    "table.csv": `id,key,v\n${ROWS.join("")}`,
    "job.js": `${START} const one = table(); export default outputs({
      sums: table().groupBy("key").aggregate((of) => ({ v: of.sum("v"), n: of.countDistinct("id") })),
      ...Object.fromEntries([1, 2, 3, 4, 5, 6].map((n) => [\`ids\${n}\`, one.groupBy("id").count().filter((row) => row.count > 1)])),
      // Its keys are clustered, so its table is emptied early.
      runs: table().groupBy((row) => ({ run: Math.floor(row.id / 10) * 1e3 }))
        .aggregate((of) => ({ n: of.countDistinct((row) => row.id % 9), v: of.sum("v") })).filter((row) => row.n !== 9),
      // Their states find no room for a table.
      wide: table().flatMap((row) => (row.id < 9000 ? [{ v: row.v }] : []))
        .aggregate((of) => Object.fromEntries(Array.from({ length: 250 }, (_, n) => [n, of.sum("v")]))),
      best: table().groupBy("key").sortBy({ descending: "v" }).take(1),
    });`,
  });
  const [fast, plain] = await bothWays(folder, "job.js", "table.csv", "--memory", "16MB");
  expect(
    plain!.parts
      .map(([, text]) => text)
      .join("")
      .split("\n"),
  ).toHaveLength(300_002);
  expect(fast).toEqual(plain);
});

long(
  "keys of whole numbers give the same bytes when they grow, or turn out to be others",
  async () => {
    using folder = new RunFolder({
      "table.csv": `id,key,v\n${ROWS.slice(0, 40_000).join("")}`,
      "job.js": `${START} const rows = table();
      const late = { growing: 1, minus: -1, zero: -0, half: 0.5, none: undefined, far: 2 ** 32, huge: 2 ** 52 + 1 };
      export default outputs(Object.fromEntries(Object.entries(late).flatMap(([name, odd]) => {
        const groups = rows
          .map((row) => ({ a: row.id % 3, b: row.id === 30_001 ? odd : row.id >> 9, v: row.v / 7 }))
          .groupBy("a", "b");
        return [
          [name, groups.aggregate((of) => ({ spread: of.standardDeviation("v"), middle: of.quantile("v", 0.5) }))],
          [name + "-best", groups.sortBy("v").take(2)],
        ];
      })));`,
    });
    const [fast, plain] = await bothWays(folder, "job.js", "table.csv", "-R", "1");
    expect(plain!.parts, plain!.printed).toHaveLength(14);
    expect(fast).toEqual(plain);
  },
);

long(
  "the words of a flatMap give the same bytes, among other results and for any shuffle",
  async () => {
    const word = fc.stringMatching(/^[a-cB]{1,3}(a{14,20})?$/);
    const odd = fc.constantFrom("é", "#", "%", "!", "+", "x".repeat(5000), "a b ".repeat(900));
    const line = fc.array(fc.oneof({ arbitrary: word, weight: 150 }, odd), { maxLength: 12 });
    const text = (await fc.sample(line, { numRuns: 4000 })).map((all, n) =>
      all.join([" ", ", ", "-1"][n % 3]),
    );
    using folder = new RunFolder({
      "text.txt": text.join("\n"),
      "job.js": `import { from, outputs, text, words } from "sheaf";
      const all = (other = "b") => from(text(), { path: "text.txt" }).flatMap((line) => {
        if (line.includes("#")) return [line, other];
        const found = words(line.includes("%") ? line.toUpperCase() : line);
        if (line.includes("!")) found.next();
        return found;
      });
      export default outputs({
        counts: all().groupBy((word) => ({ word })).count(),
        twice: all(7).groupBy((word) => ({ one: word, other: word })).aggregate((of) => ({ n: of.count(), all: of.list((word) => word) })),
        objects: all({ word: "a" }).distinct(),
        changed: all().groupBy((word) => ({ word, size: word.length })).count(),
        distinct: all().distinct(),
        sorted: all().sortBy((word) => word),
        joined: all().distinct().flatMap((word) => words(word)).fullJoin(all().take(3), (word) => word, (word) => word),
      });`,
    });
    const [fast, plain] = await bothWays(folder, "job.js", "text.txt", "-R", "1");
    expect(plain!.parts, plain!.printed).toHaveLength(7);
    expect(fast).toEqual(plain);
  },
);

long.each([
  [
    "a filter that throws",
    `.filter((r) => r.id !== 5000 || r.key.nothing()).groupBy("key").count()`,
  ],
  [
    "a measure of a text",
    `.aggregate((of) => ({ v: of.sum((r) => (r.id === 5000 ? r.key : r.v)) }))`,
  ],
  ["a map after a filter", `.filter((r) => r.id > 7).map((r) => (r.id === 5000 ? r.key.no() : r))`],
  [
    "a field that a filter adds",
    `.filter((r) => r.id !== 5000 || (r.more = 1)).write({ format: "csv" })`,
  ],
  [
    "a text among collected numbers",
    `.flatMap((r) => [{ v: r.id === 5000 ? r.key : r.v }]).aggregate((of) => ({ v: of.sum("v") }))`,
  ],
  ["a bad cell", `.groupBy("key").aggregate((of) => ({ v: of.sum("v") }))`],
])("%s is shown with its record", async (name, calls) => {
  const rows = ROWS.slice(0, 6000).with(5000, `5000,the-one,${name === "a bad cell" ? "x" : 1}\n`);
  using folder = new RunFolder({
    "table.csv": `id,key,v\n${rows.join("")}`,
    "job.js": `${START} export default table()${calls};`,
  });
  const ways = name === "a field that a filter adds" ? rowsBothWays : bothWays;
  const [fast, plain] = await ways(folder, "job.js", "table.csv", "--max-attempts", "1");
  expect(fast!.printed).toMatch(/5000,the-one|line 5002/);
  expect(fast).toEqual(plain);
});

long("a filter sees what a later function has changed", async () => {
  using folder = new RunFolder({
    "table.csv": `id,key,v\n${ROWS.slice(0, 100).join("")}`,
    "job.js": `${START} import { resource } from "sheaf";
      const firsts = (rows, isNew, note) => rows.filter(isNew).map(note);
      const seen = new Set(), remember = (k) => seen.add(k);
      const state = { last: -1 }, alias = state;
      const pair = (last) => [(r) => r.id >> 2 > last, (r) => ((last = r.id >> 2), r.id)];
      const own = resource(() => new Set());
      const all = [
        firsts(table(), (r) => !seen.has(r.id >> 2), (r) => (remember(r.id >> 2), r.id)),
        firsts(table(), (r) => r.id >> 2 > state.last, (r) => ((alias.last = r.id >> 2), r.id)),
        firsts(table(), ...pair(-1)),
        firsts(table().using({ own }), (r, { own }) => !own.has(r.id >> 2),
          (r, { own }) => own.add(r.id >> 2) && r.id),
      ];
      export default outputs(Object.fromEntries(all.map((it, n) => ["o" + n, it.write({ format: "ndjson" })])));`,
  });
  const [fast, plain] = await rowsBothWays(folder, "job.js", "table.csv");
  const starts = plain!.parts.map(([, text]) => text!.slice(0, 6));
  expect(starts, plain!.printed).toEqual(Array(4).fill("0\n4\n8\n"));
  expect(fast).toEqual(plain);
});

test.each([
  [
    "bad records",
    'rows.map(risky).join(side, "n", "n").groupBy(([it]) => ({ n: it.n })).aggregate((of) => ({ sum: of.sum(([it]) => it.id === 700 ? "x" : it.id) }))',
    5,
  ],
  ["counts of bad records", 'rows.map((r, { count }) => (count("n"), r)).map(risky)', 4],
  ["calls", "rows.mapAsync(async (r) => risky(r), { retries: 0 })", 4],
  ["a limit before a bad record", "rows.map(risky).take(150)", 0],
])("a task with %s keeps its batches", async (_, dataset, skipped) => {
  const lines = Array.from(
    { length: 1500 },
    (_, id) => `${id === 901 ? "x" : id},${id % 500 === 310 ? "" : "abc"}\n`,
  );
  using folder = new RunFolder({
    "table.csv": `id,text\n${lines.join("")}`,
    "job.js": `import { csv, from } from "sheaf";
      const rows = from(csv({ columns: { id: "int", text: "string?" } }), { path: "table.csv" })
        .filter((r) => r.id % 2 === 0);
      const side = from([{ n: 3 }]);
      const risky = (r) => ({ id: r.id, n: r.text.length });
      export default ${dataset}.write({ format: "ndjson" });`,
  });
  const flags = ["--skip-bad-records", String(skipped)];
  const [fast, plain] = await bothWays(folder, "job.js", "table.csv", ...flags);
  expect(plain!.parts.length, plain!.printed).toBeGreaterThan(0);
  expect(fast).toEqual(plain);
  const all = (readdirSync(folder.path, { recursive: true }) as string[]).sort();
  const [bad, plainBad] = ["on", "off"].map((kernels) =>
    all
      .filter((path) => new RegExp(`csv.${kernels}.*_bad.`).test(path))
      .flatMap((path) => folder.read(path).trim().split("\n"))
      .sort(),
  );
  expect([bad, bad!.length]).toEqual([plainBad, skipped]);
});

const SIDE = `const side = from([0, 1, 2]).map((n) => ({
    n, day: new Date(n * 864e5), inner: { days: [new Date(n)] }, numbers: [n, 1],
    bytes: new Uint8Array(3), map: new Map([[1, { n }]]), set: new Set([n]), long: Array(20).fill("a"),
  })).asMap("n");
  const rows = table().using({ side }).map((r, { side }) => ({ id: r.id, day: side.get(r.id % 3).day }));`;

long(
  "the dates of a side are passed on as dates, and copies of its values may be changed",
  async () => {
    using folder = new RunFolder({
      "table.csv": `id,key,v\n${ROWS.slice(0, 3000).join("")}`,
      "job.js": `${START} ${SIDE} export default outputs({
      csv: rows.write({ format: "csv" }),
      parquet: rows.write({ format: "parquet" }),
      counts: rows.groupBy("day").aggregate((of) => ({ n: of.count(), last: of.max("day") })),
      collected: rows.flatMap((r) => [r]).distinct("day").map((r) => r.day.setUTCDate(9)),
      whole: rows.filter((r) => r.day > new Date(0)).map((r, { side }) => side.get(r.id % 3)).take(2),
      copied: rows.map((r, { side }) => structuredClone(side.get(0)).day.setTime(new r.day.constructor(r.day).setUTCDate(2))),
    });`,
    });
    const [fast, plain] = await bothWays(folder, "job.js", "table.csv", "-R", "1");
    expect(plain!.parts, plain!.printed).toHaveLength(6);
    expect(plain!.parts.join()).toContain('{"day":"1970-01-02T00:00:00.000Z","n":1000,');
    expect(fast).toEqual(plain);
  },
);

long.each([
  "r.day.setUTCDate(2)",
  "side.get(0).inner.days[0].setTime(1)",
  "side.get(0).inner.days.push(1)",
  "side.get(0).map.get(1).n++",
  "side.get(0).set.add(7)",
  "side.delete(0)",
  "side.get(0).numbers.push(1)",
  "(side.get(0).bytes[2] = 1)",
  "side.get(0).long.sort()",
  "(side.get(0).long.seen = 1)",
  "(side.get(0).long.length = 21)",
  "(side.get(0).long[19] = 'b')",
])("a function cannot change a side: %s", async (change) => {
  using folder = new RunFolder({
    "table.csv": `id,key,v\n${ROWS.slice(0, 100).join("")}`,
    "job.js": `${START} ${SIDE}\nexport default rows.map((r, { side }) => ({ n: ${change} }));`,
  });
  const [fast, plain] = await bothWays(folder, "job.js", "table.csv", "--max-attempts", "1");
  expect(fast!.printed.replace(/\s+/g, " ")).toMatch(/change a copy: .* job\.js:[68]:/i);
  expect(fast).toEqual(plain);
});

long("an aggregate does not hold a slice of long texts", async () => {
  using folder = new RunFolder({
    "table.csv": "id,key,v\n1,a,1\n",
    "job.js": `import { getHeapStatistics } from "node:v8"; ${START}
      export default table().flatMap(function* () {
        for (let n = 0; n < 400; n++)
          yield { text: Buffer.alloc(2 ** 19, "a").toString(), heap: getHeapStatistics().used_heap_size };
      }).aggregate((of) => ({ text: of.last("text"), heap: of.max("heap") })).map((row) => row.heap);`,
  });
  const words = [SHEAF, "run", "job.js", "-o", "heap.txt", "--slots", "1", "-q"];
  await promisify(execFile)(process.execPath, words, { cwd: folder.path });
  // All texts together have 200 MiB.
  expect(Number(folder.read("heap.txt"))).toBeLessThan(120 * 2 ** 20);
});

const TYPED = `import { csv, from, outputs, parquet } from "sheaf";
  const columns = { key: "int", name: "string", paid: "decimal(18,2)?", sure: "boolean?", at: "date?" };
  const path = process.env.TABLE;
  const rows = from((/parquet/.test(path) ? parquet : csv)({ columns }), { path });
  const measures = (of) => ({
    sum: of.sum("paid"), min: of.min("paid"), max: of.max("paid"), mean: of.average("paid"),
    median: of.quantile("paid", 0.5), sure: of.count((it) => it.sure), first: of.min("at"),
  });
  export default outputs({
    parquet: rows.write({ format: "parquet" }),
    csv: rows.filter((it) => it.key % 9 === 0).write({ format: "csv" }),
    json: rows.filter((it) => it.key % 9 === 2).write({ format: "ndjson" }),
    sorted: rows.filter((it) => it.key % 9 === 1).sortBy({ descending: "paid" }),
    runs: rows.groupBy("key").aggregate((of) => ({ last: of.max("at"), sum: of.sum("paid") })),
    flags: rows.groupBy("sure").aggregate(measures),
    scales: rows.map((it) => ({ ...it, paid: it.key % 7000 < 3500 ? it.paid : it.paid?.times("1.0") })).aggregate(measures),
    joined: rows.join(rows.distinct("name").select("name", "key"), "name", "name").filter(([a, b]) => a.key !== b.key).count(),
    latest: rows.groupBy("sure").sortBy({ descending: "at" }).take(2),
  });`;

long("decimals, booleans and keys that come in runs give the same bytes", async () => {
  const money = fc.integer({ min: -1e9, max: 1e9 }).map((cents) => (cents / 100).toFixed(2));
  const rest = fc.tuple(
    fc.nat(20_000).map((n) => `n${n}`),
    mostly(money, fc.constantFrom("", "9999999999999.99", "-0.00", "-0.05")),
    fc.constantFrom("true", "false", ""),
    mostly(
      fc.nat(2 ** 40).map((ms) => new Date(ms).toISOString()),
      fc.constant(""),
    ),
  );
  const rows = await fc.sample(fc.noBias(rest), { numRuns: 30_000, seed: 1 });
  const lines = rows.map((row, at) => `${1e9 + (at >> 2)},${row}`);
  // A number cannot hold these digits, so one batch takes another way than the others.
  lines.splice(29_000, 0, "0,n0,1234567890123456.78,true,");
  const table = ["key,name,paid,sure,at", ...lines].join("\n");
  using folder = new RunFolder({ "table.csv": table, "job.js": TYPED });
  const [fast, plain] = await bothWays(folder, "job.js", "table.csv", "-R", "2");
  expect(plain!.parts.length, plain!.printed).toBeGreaterThan(6);
  expect(fast).toEqual(plain);
  const [batched, single] = await bothWays(folder, "job.js", "table.csv.on/parquet", "-R", "2");
  expect(single!.parts.length, single!.printed).toBeGreaterThan(6);
  expect(batched).toEqual(single);
});
