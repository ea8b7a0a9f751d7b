/** `sheaf eval`, and jobs that are named exports. */

import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { tableOf } from "../support/typed-tables.ts";
import { sheaf } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

/** The amount is missing only after the records that decide the kinds. */
const ORDERS = `customer,amount\n${"1,2.5\n2,10\n".repeat(150)}2,\n`;
const FILES = {
  "orders.csv": ORDERS,
  "it's.ndjson": '{"id":1,"address":{"country":"NO"}}\n{"id":2,"address":{"country":"DE"}}\n',
  "access.log": '::1 - - [17/May/2015:10:05:03 +0000] "GET / HTTP/1.1" 200 5\n'.repeat(3),
};
const JOIN = `rows.join(people, "customer", "id")
  .groupBy(([, { address }]) => ({ country: address.country }))
  .aggregate((of) => ({ sum: of.sum(([order]) => order.amount) }))
  .sortBy("country")`;
const INPUTS = ["orders.csv", "--input", "people=it's.ndjson"];

describe("sheaf eval", () => {
  test("answers from inputs of two formats, and prints a job that does the same", async () => {
    using folder = new RunFolder(FILES);
    const stdout = "country,sum\nDE,1500\nNO,375\n";
    expect(await sheaf(folder.path, "eval", JOIN, ...INPUTS)).toMatchObject({ code: 0, stdout });
    const printed = await sheaf(folder.path, "eval", JOIN, ...INPUTS, "--print-job");
    folder.write("job.ts", printed.stdout);
    expect(await sheaf(folder.path, "run", "job.ts", "-o", "-")).toMatchObject({ code: 0, stdout });
  });

  test("reads a web server's log as lines, and imports what the line needs", async () => {
    using folder = new RunFolder(FILES);
    const line =
      "rows.flatMap((line) => words(line)).groupBy((word) => ({ word })).count().take(1)";
    const { stdout } = await sheaf(folder.path, "eval", line, "access.log", "-R", "1");
    expect(stdout).toBe("word,count\nGET,3\n");
  });

  test.each([
    [["k=x", "k=__HIVE_DEFAULT_PARTITION__"], "-,x"],
    [["k=07", "k=__HIVE_DEFAULT_PARTITION__"], "-,07"],
    [["k=10", "k=9", "k=__HIVE_DEFAULT_PARTITION__"], "-,10,9"],
    [["k=1", "k=1.5"], "1,1.5"],
    [["k=3.1", "k=3.10"], "3.1,3.10"],
    [["k=1.50", "k=2.5"], "1.5,2.5"],
    [["k=2026-01-31", "k=later"], "2026-01-31,later"],
  ])("gives a column of the folders %j a type that fits them all", async (names, expected) => {
    using folder = new RunFolder(
      Object.fromEntries(names.map((it) => [`in/${it}/a.csv`, "v,w\n1,2\n"])),
    );
    const line = 'rows.map(({ k }) => ({ k: String(k ?? "-") })).sortBy("k")';
    const { stdout, stderr } = await sheaf(folder.path, "eval", line, "in");
    expect(stdout.trim().split("\n").slice(1).join(), stderr).toBe(expected);
  });

  test("keeps codes that begin with a zero apart from numbers, and says so", async () => {
    using folder = new RunFolder({
      "a.csv": 'zip,excel,n,day\n01234,="007",0,2024-02-30\n1234,7,0.5,2024-02-01\n',
    });
    const line = 'rows.map((row) => [row.zip, row.excel, row.n + 1].join(" "))';
    const { stdout, stderr } = await sheaf(folder.path, "eval", line, "a.csv");
    expect(stdout).toContain("01234 007 1\n1234 7 1.5\n");
    expect(stderr).toContain("'zip' is read as text, because '01234' begins with a zero.");
  });

  test.each([
    ["2.5", [], 'as "number"'],
    ["K1A", [], 'as "string"'],
    ["01234", [], "'code' begins with a zero in line 100002"],
    ["1234567890123456789", [], 'as "string"'],
    ["2.5", ["--skip-bad-records", "1"], "the run does not start again"],
  ])("reads a late %s in a column of whole numbers %s", async (cell, flags, said) => {
    const rows = "1,7\n".repeat(100_000);
    using folder = new RunFolder({ "a.csv": `id,code\n${rows}2,${cell}\n` });
    const line = 'rows.filter((row) => row.id === 2).select("code")';
    const { stdout, stderr } = await sheaf(folder.path, "eval", line, "a.csv", ...flags);
    expect([stdout, stderr]).toEqual([`code\n${cell}\n`, expect.stringContaining(said)]);
    expect(stderr).not.toContain("error:");
  });

  describe("with a late code that begins with a zero", () => {
    const FILE = { "a.csv": `zip,n\n${"1234,0\n".repeat(20_000)},1\n01234,2\n` };
    const LINE = 'rows.filter((row) => row.n !== 1).groupBy("zip").count()';

    test("starts again with the column as text, whose cells may be empty", async () => {
      using folder = new RunFolder(FILE);
      const { stdout } = await sheaf(folder.path, "eval", LINE, "a.csv");
      expect(stdout).toBe("zip,count\n01234,1\n1234,20000\n");
    });

    test("prints a job that stops at it", async () => {
      using folder = new RunFolder(FILE);
      folder.write(
        "job.ts",
        (await sheaf(folder.path, "eval", LINE, "a.csv", "--print-job")).stdout,
      );
      const words = ["run", "job.ts", "-o", "-", "--max-attempts", "1"];
      const { code, stderr } = await sheaf(folder.path, ...words);
      expect([code, stderr]).toEqual([1, expect.stringContaining("'01234', which begins with")]);
    });

    test("names it as skipped with --skip-bad-records", async () => {
      using folder = new RunFolder(FILE);
      const { stdout, stderr } = await sheaf(
        folder.path,
        "eval",
        LINE,
        "a.csv",
        "--skip-bad-records",
        "1",
      );
      expect(stdout).toBe("zip,count\n1234,20000\n");
      expect(stderr).toMatch(/'01234', which begins with a zero.*skipped +1 record/s);
    });

    test("finds it in the name of a folder", async () => {
      const table = "a,b\n1,2\n";
      using folder = new RunFolder({ "t/y=1/zip=12/a.csv": table, "t/y=2/zip=012/a.csv": table });
      const { stdout, stderr } = await sheaf(folder.path, "eval", 'rows.select("zip")', "t");
      expect([stdout, stderr]).toEqual(["zip\n12\n012\n", expect.stringContaining("'012' begins")]);
    });
  });

  test.each([
    [1, []],
    [20_000, []],
    [20_000, ["--skip-bad-records", "1"]],
  ])("reads an empty cell after %i texts %s", async (count, flags) => {
    using folder = new RunFolder({ "a.csv": `id,name\n${"1,Ann\n".repeat(count)}2,\n` });
    const line = "rows.filter((row) => row.id === 2)";
    const { stdout } = await sheaf(folder.path, "eval", line, "a.csv", ...flags);
    expect(stdout).toBe("id,name\n2,\n");
  });

  test.each([
    ["rows.filter((r) => r.status == 404)", "a.log", "a line has no field 'status'. Parse it"],
    ['rows.groupBy("status").count()', "a.log", "a line has no field 'status'"],
    ['rows.filter((r) => r.day > "2024-01-01")', "a.csv", 'Write new Date("2024-01-01").'],
    ['rows.filter("day", (day) => "2024-01-02" == day)', "a.csv", "compare the getTime() of both"],
    ['rows.select("id").filter(({ id }) => id === "7")', "a.csv", "Write 7 without quotes."],
    ["rows.filter((r) => r.code !== 404)", "a.csv", 'Write "404" in quotes'],
  ])("refuses %s, which JavaScript would answer wrongly", async (line, file, message) => {
    const table = "id,day,code\n7,2024-01-02,x\n8,2024-01-03,404\n";
    using folder = new RunFolder({ "a.log": "GET /a 404\nit failed\n", "a.csv": table });
    const { code, stderr } = await sheaf(folder.path, "eval", line, file);
    expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
  });

  test("refuses a comparison with a number once its column has turned out to be text", async () => {
    using folder = new RunFolder({ "a.csv": `id,name\n${"1,Ann\n".repeat(300)}x,Bo\n` });
    const line = "rows.filter((row) => row.id === 1)";
    const { code, stderr } = await sheaf(folder.path, "eval", line, "a.csv");
    expect([code, stderr]).toEqual([2, expect.stringMatching(/starts again.*\n.*Write "1" in/)]);
  });

  test.each([
    [JOIN.replace("address.country", "address.county"), "Did you mean 'country'?"],
    ["rows.sum()", "A dataset has no method 'sum'. Write aggregate("],
    ["rows.length", "A dataset has no method 'length'. Write aggregate("],
    ['rows.aggregate((of) => ({ m: of.median("a") }))', "no measure 'median'. Write of.quantile("],
    ["rows.groupBy(customer).count()", 'customer is a field. Write "customer" in quotes'],
    ["order.take(1)", "The expression has no variable 'order', only rows, people."],
    ["rows.take(1", "The expression has a mistake at its end"],
  ])("refuses %s", async (line, message) => {
    using folder = new RunFolder(FILES);
    const { code, stderr } = await sheaf(folder.path, "eval", line, ...INPUTS);
    expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
  });
});

describe("sheaf eval infers the types of a table", async () => {
  const ids = Array.from({ length: 300 }, (_, id) => ({ id: id === 299 ? 2n ** 60n + 1n : id }));
  const files = {
    "t/month=10/a.parquet": await tableOf({ id: "int" }, ids),
    "t/month=9/a.parquet": await tableOf({ id: "int", fee: "float" }, [{ fee: 1.5 }]),
    "j/day=2025-03-01/a.ndjson": '{"n":1}\n',
    "c/1.csv": "id,land\n7,NO\n8,SI\n",
    "c/2.csv": "id,land,note\n9,NO,x\n",
    "codes.csv": "code,n\n7,1\nX,2\n",
    "ended.csv": "id, name;\n1, a;\n2, b;\n",
    "cut.ndjson": '{"n":1}\n{"n\n{"n":2}\n',
    "a.npy": Buffer.from("\x93NUMPY\x01\0", "latin1"),
  };

  test.each([
    [
      'rows.aggregate((of) => ({ a: of.max("id"), b: of.max("month"), c: of.max("fee") }))',
      ["t"],
      "1152921504606846977,10,1.5",
    ],
    ['rows.filter((r) => r.month === "9").select("fee")', ["t"], "1.5"],
    ["rows.filter((r) => r.day > new Date(0))", ["j"], "1,2025-03-01"],
    ['rows.filter((r) => r.land === "NO")', ["c"], "7,NO, 9,NO,x"],
    ['rows.semiJoin(b, "id", "code")', ["c", "--input", "b=codes.csv"], "7,NO,"],
    ['rows.select("id")', ["ended.csv"], "1 2"],
    ['rows.select("n")', ["cut.ndjson", "--skip-bad-records", "1"], "1 2"],
  ])("%s over %s", async (line, words, lines) => {
    using folder = new RunFolder(files);
    const { stdout, stderr } = await sheaf(folder.path, "eval", line, ...words);
    expect(stdout.trim().split("\n").slice(1).join(" "), stderr).toBe(lines);
  });

  test("and names partitions by the words of their cells", async () => {
    using folder = new RunFolder(files);
    const line = 'rows.write({ format: "csv", partitionBy: ["land"] })';
    await sheaf(folder.path, "eval", line, "c", "-o", "out");
    expect([folder.has("out/land=NO"), folder.has("out/land=SI")]).toEqual([true, true]);
  });

  test("and names a format that it cannot read", async () => {
    using folder = new RunFolder(files);
    const { code, stderr } = await sheaf(folder.path, "eval", "rows", "a.npy");
    expect([code, stderr]).toEqual([2, expect.stringContaining("NumPy")]);
  });
});

test("a job may be a named export", async () => {
  const jobs = `import { from } from "sheaf";
export const one = from([{ n: 1 }]);
export const two = from([{ n: 2 }]);`;
  using folder = new RunFolder({ "jobs.ts": jobs });
  const run = (job: string) => sheaf(folder.path, "run", job, "-o", "-");
  expect((await run("jobs.ts#two")).stdout).toBe("n\n2\n");
  expect((await run("jobs.ts#three")).stderr).toContain('"three"');
  expect((await run("jobs.ts")).stderr).toContain("Name the job as jobs.ts#one");
});

test("words that may be codes stay strings unless a function needs their booleans", async () => {
  using folder = new RunFolder({ "a.csv": "id,c,sex,ok,flag\n1,NO,F,yes,t\n2,SI,F,no,f\n" });
  const run = (line: string, to: string) => sheaf(folder.path, "eval", line, "a.csv", "-o", to);
  await run("rows.filter((r) => r.id > 1)", "a.parquet");
  const { stdout } = await sheaf(folder.path, "eval", "rows", "a.parquet");
  expect(stdout).toBe("id,c,sex,ok,flag\n2,SI,F,false,false\n");
  const { stderr } = await run('rows.filter((r) => r.c).select("c", "sex")', "a.ndjson");
  expect(readFileSync(folder.at("a.ndjson"), "utf8")).toBe('{"c":true,"sex":"F"}\n');
  expect(stderr).toContain("'c' is read as true or false. If 'NO' is a code");
});
