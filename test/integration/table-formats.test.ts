/** Workbooks and Arrow through the command line: outputs of several tasks, `eval` and `peek`. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as arrow from "@uwdata/flechette";
import { expect, test } from "vitest";
import { sheaf } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

const LINES = Array.from({ length: 300 }, (_, n) => `${n},=A${n % 7},0${n},${n}.5\n`);
const CSV = `n,text,code,price\n${LINES.join("")}`;

test.each(["xlsx", "arrow", "arrows"])("a file of %s has the rows of all tasks", async (ending) => {
  using folder = new RunFolder({ "in.csv": CSV });
  const words = ["-q", "--split-size", "1KB"];
  await sheaf(folder.path, "eval", "rows", "in.csv", "-o", `out.${ending}`, ...words);
  expect((await sheaf(folder.path, "eval", "rows", `out.${ending}`, ...words)).stdout).toBe(CSV);
});

test("the types of Arrow survive Parquet", async () => {
  using folder = new RunFolder({});
  const input = join(import.meta.dirname, "../support/arrow/lz4.arrow");
  await sheaf(folder.path, "eval", "rows", input, "-o", "out.parquet");
  await sheaf(folder.path, "eval", "rows", "out.parquet", "-o", "out.feather");
  const exactly = { useBigInt: true, useBigIntTimestamp: true, useDecimalInt: true };
  const table = arrow.tableFromIPC(readFileSync(folder.at("out.feather")), exactly);
  expect(Object.fromEntries(table.schema.fields.map((it) => [it.name, it.type]))).toMatchObject({
    price: { precision: 12, scale: 2 },
    at: { unit: 2, timezone: "Europe/Berlin" },
    second: { unit: 0, timezone: null },
  });
  expect(table.at(0)).toMatchObject({ price: 1230n, at: 1700000000123456n, counts: [["a", 1]] });
  expect(table.at(2)).toMatchObject({ id: null, second: -5n, tags: ["y"], point: { x: null } });
});

test("maps keep their order through Arrow and Parquet", async () => {
  const pairs = [10, 2].map((key) => [`${key}`, key]);
  const types = { m: arrow.map(arrow.utf8(), arrow.int32()) };
  const table = arrow.tableFromArrays({ m: [pairs] }, { types });
  using folder = new RunFolder({ "in.arrow": arrow.tableToIPC(table, {})! });
  await sheaf(folder.path, "eval", "rows", "in.arrow", "-o", "out.parquet");
  await sheaf(folder.path, "eval", "rows", "out.parquet", "-o", "out.arrow");
  expect(arrow.tableFromIPC(readFileSync(folder.at("out.arrow"))).at(0)).toEqual({ m: pairs });
});

test("peek and eval take the sheet and the header that a workbook leaves open", async () => {
  using folder = new RunFolder({ "in.csv": "shop,2023\na,1\nb,2\n" });
  const write = 'rows.write({ format: "xlsx" })';
  await sheaf(folder.path, "eval", write, "in.csv", "--header", "-o", "out/");
  expect((await sheaf(folder.path, "eval", "rows", "out")).stderr).toContain("use --header");
  const { stdout } = await sheaf(folder.path, "peek", "out", "--header", "--sheet", "Sheet1");
  expect(stdout).toContain('"2023": "int"');
  expect(stdout).toContain('sheet: "Sheet1"');
  expect((await sheaf(folder.path, "peek", "out", "--sheet", "Sheet2")).code).toBe(2);
  const flags = ["--header", "--sheet", "/^sheet/i"];
  expect((await sheaf(folder.path, "eval", "rows.count()", "out", ...flags)).stdout).toBe(
    "count\n2\n",
  );
});

test("eval reads a column of a workbook whose first values lie beyond its sample", async () => {
  const job = `import { from } from "sheaf";
    export default from([...Array(300), 9, 100].map((late, n) => ({ n, late, day: late && new Date(0) })));`;
  using folder = new RunFolder({ "job.ts": job });
  await sheaf(folder.path, "run", "job.ts", "-o", "in.xlsx");
  const query = 'rows.aggregate((of) => ({ most: of.max("late"), day: of.max("day") }))';
  expect((await sheaf(folder.path, "eval", query, "in.xlsx")).stdout).toBe(
    "most,day\n100,1970-01-01\n",
  );
});
