/** A branch does not see how another one changes their records. */

import { globSync, readFileSync } from "node:fs";
import { run } from "sheaf";
import { describe, expect, test } from "vitest";
import { RunFolder } from "./support/run-folder.ts";

const COUNT = 3000;
const IDS = `id\n${Array.from({ length: COUNT }, (_, id) => `${id}\n`).join("")}`;

/** The records of each branch, in the order of their ids. */
async function resultsOf(rows: string, branches: readonly string[], skipBadRecords = 0) {
  using folder = new RunFolder({
    "in/ids.csv": IDS,
    "job.ts": `import { csv, from, outputs } from "sheaf";
      const KIND = Object.assign(Object.create({ inherited: 1 }), { name: "order" });
      const ids = from(csv({ columns: { id: "int" } }));
      const rows = ${rows};
      export default outputs({ ${branches.map((it, at) => `b${at}: ${it}.write({ format: "ndjson" })`)} });`,
  });
  const output = folder.at("out");
  // Only threads skip records.
  const options = { slots: 1, skipBadRecords, inline: skipBadRecords === 0 };
  await run(folder.at("job.ts"), { inputs: [folder.at("in")], output, ...options });
  return branches.map((_, at) =>
    globSync(`${output}/b${at}/part-*`)
      .map((path) => readFileSync(path, "utf8"))
      .join("")
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line))
      .sort((a, b) => a.id - b.id),
  );
}

const expected = (more: number) =>
  Array.from({ length: COUNT }, (_, id) => ({ id, n: id + more, tags: more ? ["a", "b"] : ["a"] }));
const RECORD = '{ id, n: id, tags: ["a"] }';
const CHANGING = 'rows.map((row) => { row.n++; row.tags.push("b"); return row; })';
const READING = ["rows", 'rows.sortBy("id").take(5000)', 'rows.distinct("id")'];

describe.each([
  ["plain data", `ids.map(({ id }) => (${RECORD}))`],
  ["a shuffle", `ids.map(({ id }) => (${RECORD})).distinct("id")`],
  ["a group", `ids.groupBy("id").flatMap(({ id }) => [${RECORD}])`],
  ["a generator", `ids.flatMap(function* ({ id }) { yield ${RECORD}; })`],
  ["a pattern", `ids.map(({ id }) => (/x/.test(id) ? null : ${RECORD}))`],
  ["an assignment", 'ids.map((row) => Object.assign(row, { n: row.id, tags: "a".split("") }))'],
])("the records of %s", (_, rows) => {
  test.each([1, 2])("are not changed for others by %i of the branches", async (count) => {
    const branches = [...new Array<string>(count).fill(CHANGING), ...READING];
    const all = branches.map((it) => expected(Number(it === CHANGING)));
    expect(await resultsOf(rows, branches)).toEqual(all);
  });
});

test("nor while their results are held, because a record may be skipped", async () => {
  const rows = `ids.map(({ id }) => structuredClone(${RECORD}))`;
  const branches = ["rows", "rows.filter(() => Math.random() < 1)", CHANGING, CHANGING];
  expect(await resultsOf(rows, branches, 1)).toEqual([0, 0, 1, 1].map(expected));
});

test.each([
  'rows.filter((row) => row.tags.push("b"))',
  'rows.filter(({ id }) => id >= 0).map(({ id, tags }) => ({ id, tags })).filter((it) => it.tags.push("b"))',
  'rows.filter("tags", (tags) => tags.push("b") > 0)',
])("nor by %s, which gets only a list", async (changing) => {
  for (const rows of [RECORD, `structuredClone(${RECORD})`]) {
    const found = await resultsOf(`ids.map(({ id }) => (${rows}))`, [changing, CHANGING]);
    expect(found[1]).toEqual(expected(1));
  }
});

test("nor if several sinks hold a long list", async () => {
  const rows =
    "ids.filter(({ id }) => id < 9).map(({ id }) => structuredClone({ id, tags: Array(300).fill(0) }))";
  const found = await resultsOf(rows, ["rows", "rows", CHANGING], 1);
  expect(found.map(([{ tags }]) => tags.length)).toEqual([300, 300, 301]);
});

test("nor before a call gets them", async () => {
  const rows = `ids.map(({ id }) => structuredClone(${RECORD}))`;
  const branches = ["rows.mapAsync(async (row) => row)", CHANGING];
  expect(await resultsOf(rows, branches)).toEqual([0, 1].map(expected));
});

test("the program's own objects keep their identity", async () => {
  const same = "rows.filter((row) => row.n++ >= 0 && row.kind === KIND).select('id', 'n')";
  const found = await resultsOf("ids.map(({ id }) => ({ id, n: 0, kind: KIND }))", [same, same]);
  const all = Array.from({ length: COUNT }, (_, id) => ({ id, n: 1 }));
  expect(found).toEqual([all, all]);
});
