/** `sheaf eval` gives a function the string in a folder's name, unless it needs another type. */

import { expect, test } from "vitest";
import { tableOf } from "../support/typed-tables.ts";
import { sheaf } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

const FILES = {
  "t/at=2024-01-02/y=2024/m=9/a.parquet": await tableOf({ id: "int" }, [{ id: 1 }]),
  "t/at=2024-01-03/y=2025/m=10/a.parquet": await tableOf({ id: "int" }, [{ id: 2 }]),
  "h/at=2024-01-02 10%3A00%3A00/a.parquet": await tableOf({ id: "int" }, [{ id: 1 }]),
};

async function evaluated(line: string, input = "t") {
  using folder = new RunFolder(FILES);
  const { code, stdout, stderr } = await sheaf(folder.path, "eval", line, input, "-q", "--inline");
  return { code, stderr, rows: stdout.trim().split("\n").slice(1).join(" ") };
}

test.each([
  ['rows.filter((r) => { const d = "2024-01-02"; return r.at === d; }).select("id")', "1"],
  ['rows.filter((r) => r.at >= new Date(0).toISOString()).select("id")', "1 2"],
  ['rows.map((r) => [r.id, r.at].join("|"))', "1|2024-01-02 2|2024-01-03"],
  ["rows.map((r) => r.at)", "2024-01-02 2024-01-03"],
  ['rows.aggregate((of) => ({ a: of.max("at") })).map((r) => r.a.slice(8))', "03"],
  ["rows.flatMap((r) => [r]).map((r) => r.at.slice(8))", "02 03"],
  ['rows.filter((r) => r.at > new Date("2024-01-02")).flatMap((r) => [r.id])', "2"],
  ['rows.sortBy("m").select("m")', "9 10"],
])("%s gives %s", async (line, rows) => {
  expect(await evaluated(line)).toEqual({ code: 0, stderr: "", rows });
});

test("+ joins two numeric folders, with a warning", async () => {
  const stderr = expect.stringContaining("Write Number(row.y) wherever you need a number.");
  expect(await evaluated("rows.map((r) => r.y + r.m)")).toEqual({
    ...{ code: 0, stderr },
    rows: "20249 202510",
  });
});

test("a column that is needed in both types is refused, and the advice works", async () => {
  const line = (date: string) => `rows.filter((r) => ${date} > new Date(0)).map((r) => r.at[9])`;
  const { code, stderr } = await evaluated(line("r.at"));
  expect([code, stderr]).toEqual([2, expect.stringMatching(/'at' is used as a date.*new Date\(/s)]);
  expect((await evaluated(line("new Date(r.at)"))).rows).toBe("2 3");
});

test("a copy has the folder's text in CSV and JSON, and its type in Parquet", async () => {
  expect((await evaluated("rows", "h")).rows).toBe("1,2024-01-02 10:00:00");
  using folder = new RunFolder(FILES);
  for (const output of ["a.ndjson", "a.parquet"])
    await sheaf(folder.path, "eval", 'rows.sortBy("y").take(1)', "t", "-o", output, "--inline");
  expect(folder.read("a.ndjson")).toBe('{"id":1,"at":"2024-01-02","y":"2024","m":"9"}\n');
  const { stdout } = await sheaf(folder.path, "peek", "a.parquet");
  expect(stdout).toMatch(/at: "date",\s+y: "int",\s+m: "int"/);
});

test("peek --stats shows the inferred types", async () => {
  using folder = new RunFolder(FILES);
  const { stdout } = await sheaf(folder.path, "peek", "--stats", "t");
  expect(stdout).toMatch(/^at,day,.*^m,int,2,0,2,9,10,9\.5,/ms);
});
