/** Values mean the same after they are written and read again, joined or appended. */

import { readFileSync } from "node:fs";
import { tableFromIPC } from "@uwdata/flechette";
import * as sheaf from "sheaf";
import { expect, test } from "vitest";
import type { TypeName } from "../../src/types/type-names.ts";
import { tableOf } from "../support/typed-tables.ts";
import { RunFolder } from "./support/run-folder.ts";

/** Runs an expression, in which `read(name, format)` reads from the folder. */
async function runIn(folder: RunFolder, expression: string, name = "out.csv") {
  const read = (file: string, format = sheaf.parquet()) =>
    sheaf.from(format, { name: file.replace(/\W/g, ""), path: folder.at(file) });
  const build = new Function("{ read, from, arrow, csv, ndjson, parquet }", `return ${expression}`);
  const [output, warnings] = [folder.at(name), [] as string[]];
  const onEvent = (event: sheaf.JobEvent) =>
    void (event.type === "warning" && warnings.push(event.message));
  const options = { output, onEvent, inline: true, overwrite: true };
  const { counters } = await sheaf.run(build({ ...sheaf, read }), options);
  return {
    counters,
    warnings: warnings.join(),
    lines: () => folder.read(name).trim().split("\n").slice(1),
    table: () => tableFromIPC(readFileSync(output)),
  };
}

function fileOf(type: TypeName, ...values: unknown[]) {
  const rows = values.map((v, id) => ({ id, v }));
  return tableOf({ id: "int", v: type }, rows);
}

test.each([
  ['columns: { a: "int?", b: "string?" }', 1],
  ['columns: { a: "int?", b: "string?" }, skip: false', 3],
  ['columns: { a: "int", b: "string?" }, skip: false', 1],
  ["skip: false", 3],
])("csv({ %s }) reads or counts each row of nulls", async (options, count) => {
  using folder = new RunFolder({ a: "a,b\n,\n1,x\n\n,\n" });
  const rows = `read("a", csv({ ${options} }))`;
  const { lines, counters } = await runIn(folder, rows);
  expect([lines().length, counters.task.CSV_OTHER_LINES]).toEqual([count, 3 - count]);
  const counted = await runIn(folder, `${rows}.aggregate((of) => ({ n: of.count() }))`);
  expect(counted.lines()).toEqual([`${count}`]);
});

test("JSON's null stays apart from a missing value in Arrow", async () => {
  const texts = ["null", null, '{"é": 1.0}'];
  const type = { kind: "json" } as const;
  const columns = [
    { name: "v", type, isVerbatim: true },
    { name: "all", type: { kind: "list", item: type } as const, isVerbatim: true },
  ];
  const rows = texts.map((it) => it && Buffer.from(it)).map((v) => ({ v, all: [v] }));
  using folder = new RunFolder({ a: await tableOf(columns, rows) });
  const expected = texts.map((v) => ({ v, all: [v] }));
  expect((await runIn(folder, 'read("a")', "b.arrow")).table().toArray()).toEqual(expected);
  await runIn(folder, 'read("b.arrow", arrow()).sortBy(() => 1)', "c.arrows");
  await runIn(folder, 'read("c.arrows", arrow())', "d.parquet");
  expect((await runIn(folder, 'read("d.parquet")', "e.arrow")).table().toArray()).toEqual(expected);
});

test.each([
  'read("a").join(read("b"), "v", "v").map(([a, b]) => ({ id: a.id + b.id }))',
  'read("a").semiJoin(read("b"), "v", "v")',
  'read("b").semiJoin(read("a"), "v", "v")',
])("%s matches a wide decimal with its digits, and reports a code", async (join) => {
  const a = await fileOf("decimal(38,0)", 7);
  using plain = new RunFolder({ a, b: await fileOf("string", "7") });
  expect((await runIn(plain, join)).lines()).toHaveLength(1);
  using padded = new RunFolder({ a, b: await fileOf("string", "007") });
  expect(await runIn(padded, join).then((it) => it.warnings, String)).toContain("different types");
});

test.each<[TypeName, TypeName, string]>([
  ["time(ms)", "time(us)", "00:00:02"],
  ["decimal(20,2)", "decimal(22,4)", "123456789012345.67"],
])("concat warns of %s beside %s, unless they are declared alike or unused", async (x, y, v) => {
  using folder = new RunFolder({ a: await fileOf(x, v), b: await fileOf(y, v) });
  const both = 'read("a").concat(read("b"))';
  expect((await runIn(folder, `${both}.distinct()`)).warnings).toContain(`${x} and ${y}`);
  expect((await runIn(folder, `${both}.select("id")`)).warnings).toBe("");
  const declared = both.replace(/"[ab]"/g, `$&, parquet({ columns: { v: "${y}" } })`);
  const { lines, warnings } = await runIn(folder, `${declared}.distinct()`);
  expect([lines().length, warnings]).toEqual([1, ""]);
});
