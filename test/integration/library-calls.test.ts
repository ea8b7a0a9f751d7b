/** A function that calls a library leaves the operators around it their batches. */

import { expect, test } from "vitest";
import { counted } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const ROWS = 3000;
const OPTIONS = { inline: true, slots: 1, splitBytes: 2 ** 24, maxAttempts: 1 };
const lines = Array.from({ length: ROWS }, (_, id) => `${id},a${id}.e${id % 3},${id % 70}.25\n`);

function folderFor(query: string): RunFolder {
  const job = `import { extname } from "node:path";
import { csv, from } from "sheaf";
const rows = from(csv({ columns: { id: "int", file: "string", price: "decimal(9,2)" } }));
let calls = 0;
const seen = new Set();
export default ${query};`;
  return new RunFolder({ in: `id,file,price\n${lines.join("")}`, "job.ts": job });
}

test.each([
  'rows.map((r) => ({ ...r, type: extname(r.file) })).filter((r) => r.type === ".e1" && r.id < 5)',
  'rows.filter((r) => extname(r.file) === ".e1").filter((r) => r.id < 5)',
])("later functions are compiled in %s", async (query) => {
  using folder = folderFor(`${query}.select("id").write({ format: "csv" })`);
  const compiled = counted("compiled loop");
  expect((await folder.run(OPTIONS)).text).toBe("id\n1\n4\n");
  expect(compiled.rows).toBeGreaterThan(ROWS / 4);
});

test("a later function that reads its state still takes turns with it", async () => {
  using folder = folderFor(
    `rows.map((r) => ({ id: r.id, n: ++calls })).filter((r) => r.n !== calls).write({ format: "ndjson" })`,
  );
  expect((await folder.run(OPTIONS)).text).toBe("");
});

test.each([
  ["rows.map((r) => ({ id: ++calls })).filter((r) => r.id > 0)", "s + (id === calls)", ROWS],
  ["rows.map((r) => ({ id: ++calls }))", "s + (id === calls)", ROWS],
  [
    "rows.filter((r) => !seen.has(r.id % 3)).map((r) => ({ id: r.id + 3 }))",
    "(seen.add(id % 3), s + 1)",
    3,
  ],
])("so does a fold after %s", async (rows, add, n) => {
  using folder = folderFor(
    `${rows}.aggregate((of) => ({ n: of.fold("id", { start: () => 0, add: (s, id) => ${add}, merge: (a, b) => a + b }) }))`,
  );
  expect(JSON.parse((await folder.run(OPTIONS)).text)).toEqual({ n });
});

test.each([
  ["a chain", "first.map(count).filter(isCurrent)"],
  [
    "a join",
    "first.map(count).leftJoin(from([{ id: 0 }]), 'id', 'id').map(([r]) => r).filter(isCurrent)",
  ],
  ["branches", "first.map(count).concat(first.filter((r) => r.id + 2 === 2 * calls)).select('id')"],
])("the operators before those that take turns in %s get batches", async (_, query) => {
  using folder = folderFor(`((first, count, isCurrent) => ${query})(
    rows.map((r) => ({ id: r.id + r.file.indexOf("a") })).filter((r) => r.id % 2 === 0),
    (r) => ({ id: r.id, n: ++calls }),
    (r) => r.n === calls,
  ).aggregate((of) => ({ n: of.count() }))`);
  const { text } = await folder.run({ ...OPTIONS, optimize: false });
  const compiled = counted("compiled loop");
  expect((await folder.run(OPTIONS)).text).toBe(text);
  expect(JSON.parse(text).n).toBeGreaterThanOrEqual(ROWS / 2);
  expect(compiled.rows).toBeGreaterThan(0.9 * ROWS);
});

test.each([
  "mapAsync(async (r) => (seen.add(r.id >> 2), r))",
  "mapBatches(1, (all) => (seen.add(all[0].id >> 2), all))",
])("a filter takes turns with a later %s", async (later) => {
  using folder = folderFor(
    `rows.filter((r) => r.id < ${ROWS / 2}).filter((r) => !seen.has(r.id >> 2)).${later}.count()`,
  );
  const { text } = await folder.run({ ...OPTIONS, inline: false });
  expect(JSON.parse(text)).toEqual({ count: ROWS / 8 });
});

test("a branch whose mapAsync changes its record has a copy", async () => {
  const marking = (name: string) => `rows.mapAsync(async (r) => Object.assign(r, { ${name}: 1 }))`;
  using folder = folderFor(
    `${marking("a")}.concat(${marking("b")}).aggregate((of) => ({ n: of.count((r) => r.a === r.b) }))`,
  );
  expect(JSON.parse((await folder.run({ ...OPTIONS, inline: false })).text)).toEqual({ n: 0 });
});

test("the fields that a function passes on as a rest stay columns", async () => {
  using folder = folderFor(
    `rows.map(({ file, ...rest }) => ({ ...rest, n: ++calls, file: file.length })).write({ format: "ndjson" })`,
  );
  // A task that may skip a record gives such a function records.
  const { text } = await folder.run({ slots: 1, splitBytes: 2 ** 24, skipBadRecords: 1 });
  const collected = counted("collected in loops");
  expect([(await folder.run(OPTIONS)).text, collected.rows]).toEqual([text, 0]);
});

test("the excerpts of a batch do not keep their texts in memory", async () => {
  using folder = folderFor(
    `rows.map((r) => ({ text: Buffer.alloc(2e5, r.file).toString().slice(0, 40), heap: process.memoryUsage().heapUsed }))
      .filter((r) => r.text > "").aggregate((of) => ({ heap: of.max("heap") }))`,
  );
  const { text } = await folder.run({ slots: 1, splitBytes: 2 ** 24 });
  expect(JSON.parse(text).heap).toBeLessThan((ROWS * 2e5) / 4);
});

test.each(["csv", "json", "parquet"])("its records reach %s as batches", async (format) => {
  using folder = folderFor(
    `rows.flatMap((r) => [{ ...r, tags: [extname(r.file), '"'].slice(r.id % 3), at: r.id % 2 ? { day: new Date(r.id) } : null }])
      .write({ format: "${format}" })`,
  );
  // A task that may skip a record collects none.
  const { parts } = await folder.run({ slots: 1, splitBytes: 2 ** 24, skipBadRecords: 1 });
  const collected = counted("collected in loops");
  expect((await folder.run(OPTIONS)).parts).toEqual(parts);
  expect(collected.rows).toBeGreaterThan(0.9 * ROWS);
});

test("a collected value that the output refuses is named with its record", async () => {
  using folder = folderFor(
    `rows.flatMap((r) => [{ n: r.id === 2000 ? 1.5 : extname(r.file).length }])
      .write({ format: "parquet", columns: { n: "int32" } })`,
  );
  expect((await folder.fail(OPTIONS)).error.message).toContain("2000,a2000.e2");
});

const VISITS = `rows.groupBy((r) => ({ k: r.id % 1500 })).flatMap(function* ({ k }, all) {
  for (const { id, file } of all) yield (calls++, { k, n: k % 3, id, file });
})`;
const JOINED = `${VISITS}.join(from([0, 1, 2].map((n) => ({ n, price: n / 2 }))), "n", "n")`;

test.each([
  [`${JOINED}.map(([a, b]) => ({ ...a, price: b.price }))`, "ndjson", ROWS],
  [`${VISITS}.map((r) => (r.k % 700 === 0 ? { k: r.k } : r))`, "parquet", ROWS],
  [`${JOINED}.map(([a]) => ({ id: a.id, calls }))`, "ndjson", 0],
])("the results of groups are collected across groups in %s", async (query, format, rows) => {
  using folder = folderFor(`${query}.write({ format: "${format}" })`);
  // A task that may skip a record collects none.
  const { parts } = await folder.run({ slots: 1, partitions: 1, skipBadRecords: 1 });
  const collected = counted("collected in loops");
  const result = await folder.run({ ...OPTIONS, partitions: 1 });
  if (rows > 0) expect(result.parts).toEqual(parts);
  else expect(result.text.split("\n", 3).map((it) => JSON.parse(it).calls)).toEqual([1, 2, 3]);
  expect(collected.rows).toBeGreaterThanOrEqual(0.9 * rows);
});

test("an error after the join names the result of a group that has caused it", async () => {
  using folder = folderFor(`${JOINED}.map(([a]) => ({ n: (a.id === 2000 ? null : a).k }))`);
  const collected = counted("collected rows");
  const { message } = (await folder.fail({ ...OPTIONS, partitions: 1 })).error;
  expect(message).toContain("a2000.e2");
  expect(message).toContain("job.ts:8");
  expect(collected.rows).toBeGreaterThan(1000);
});
