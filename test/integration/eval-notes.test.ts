/** `sheaf eval` says where a type or a column that it has inferred may not be what the user expects. */

import { expect, test } from "vitest";
import { styled, TIME, workbook } from "../support/workbook.ts";
import { sheaf } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

async function said(files: Record<string, string | Buffer>, line: string, ...flags: string[]) {
  using folder = new RunFolder(files);
  return await sheaf(folder.path, "eval", line, "in", ...flags);
}

const tableOf = (cells: string) => ({ "in/a.csv": `v,n\n${cells.replaceAll(";", ",1\n")},1\n` });

test.each([
  ["3.9;3.10;3.1", "numbers, so 3.10 equals 3.1"],
  ["3.90;3.10;3.15", undefined],
  ["3.9;3.10;3.05", undefined],
  ["15.10.24;1.11.24", "dates, such as 1.11.24"],
  ["15.10.24;01.11.24", undefined],
  ["2024-01-01T10:00:00.1234567Z;9999-12-31T23:59:59.9999999Z", "dates, which drop nanoseconds"],
  ["2024-01-01T10:00:00.1234560Z", undefined],
  ["$900.00;$85.00;free", "text, because 'free' is not a number"],
  ["10/20/2024;12/1/2023;TBD", "text, because 'TBD' is not a date"],
  ["5%;10%;9.5%", "text, so '10%' is less than '5%'"],
  ["9:30;10:15", "text, so '10:15' is less than '9:30'"],
  ["09:30;10:15", undefined],
])("the cells %s are read as %s", async (cells, expected) => {
  const { stdout, stderr } = await said(tableOf(cells), 'rows.groupBy("v").count()');
  expect(/is read as (.*?)\.( [IT]|$)/m.exec(stderr)?.[1], stderr).toBe(expected);
  expect(stdout).toContain("v,count");
});

test("directories that may be versions get a warning too", async () => {
  const files = { "in/v=3.9/a.csv": "a,b\n1,2\n", "in/v=3.10/a.csv": "a,b\n1,2\n" };
  expect((await said(files, 'rows.sortBy("v")')).stderr).toContain("so 3.10 equals 3.1");
});

test.each(["CAD-101;CAD-7", "ES 15MAR24;NQ 15MAR24"])("%s are strings", async (cells) => {
  const { stdout } = await said(tableOf(cells), "rows.map(({ v }) => ({ v: v.slice(0) }))");
  expect(stdout).toBe(`v\n${cells.replace(";", "\n")}\n`);
});

test.each([
  ['!["7", "9"].includes(r.v)', "A number never equals the string '7'"],
  ['new Set(["7"]).has(r.v)', "A number never equals the string '7'"],
  ['r.v < "09:45"', "A number cannot be compared with the string '09:45'"],
])("%s is refused for a column of numbers", async (condition, message) => {
  const { stdout, stderr } = await said(tableOf("7;8"), `rows.filter((r) => ${condition})`);
  expect([stdout, stderr]).toEqual(["", expect.stringContaining(message)]);
});

test.each(["", "sep=,\n", "Sales by id\n\n"])("finds a renamed column after %j", async (title) => {
  const files = {
    "in/a.csv": `${title}id,paid\n1,2\n3,4\n`,
    "in/b.csv": `${title}id,sum\n5,6\n7,8\n`,
  };
  const line = 'rows.aggregate((of) => ({ a: of.sum("paid"), b: of.sum("sum") }))';
  const { stdout, stderr } = await said(files, line);
  expect(stdout, stderr).toBe("a,b\n6,14\n");
  expect(stderr).toContain("b.csv' has no column 'paid'");
});

const JANUARY = {
  name: "Jan",
  rows: [
    ["id", "paid"],
    [1, 2],
    [3, 4],
  ],
};
const FEBRUARY = {
  name: "Feb",
  rows: [
    ["id", "sum"],
    [5, 6],
    [7, 8],
  ],
};

test.each([
  ["sheet", { "in/a.xlsx": workbook([JANUARY, FEBRUARY]) }, ["--sheet", "/./"]],
  ["workbook", { "in/a.xlsx": workbook(JANUARY), "in/b.xlsx": workbook(FEBRUARY) }, []],
])("finds the columns of a later %s", async (_, files, flags) => {
  const { stdout, stderr } = await said(files, 'rows.select("id", "paid", "sum")', ...flags);
  expect(stdout, stderr).toBe("id,paid,sum\n1,2,\n3,4,\n5,,6\n7,,8\n");
  expect(stderr).toContain("sheet Feb' has no column 'paid'");
});

test("a time of day among the numbers of a sheet keeps its text", async () => {
  const rows = [
    ["id", "at"],
    [1, styled(TIME, 0.4375)],
    [2, 1.5],
  ];
  const { stdout } = await said({ "in/a.xlsx": workbook({ rows }) }, "rows");
  expect(stdout).toBe("id,at\n1,10:30:00\n2,1.5\n");
});

test("columns with the same name are numbered", async () => {
  const files = { "in/a.csv": "id,v,id,v,id\nx,1.5e1,7,no,2024-01-31\n" };
  expect((await said(files, "rows")).stdout).toBe("id,v,id_3,v_4,id_5\nx,1.5e1,7,no,2024-01-31\n");
  expect((await said(files, "rows.map((r) => r.v + 1)")).stdout).toBe("value\n16\n");
  const book = workbook({
    rows: [
      ["v", "v"],
      [1, "a"],
      ["2", "b"],
    ],
  });
  expect((await said({ "in/a.xlsx": book }, "rows")).stdout).toBe("v,v_2\n1,a\n2,b\n");
});

test.each(["a_2", "A 2"])(
  "a numbered name that may mean the column %s is refused",
  async (name) => {
    const { stdout, stderr } = await said({ "in/a.csv": `a,a,${name}\n1,2,3\n` }, "rows");
    expect([stdout, stderr]).toEqual(["", expect.stringContaining("rename one in the file")]);
  },
);
