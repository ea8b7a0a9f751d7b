/**
 * Jobs that read several CSV files as one table: a header in the first part only, columns in the
 * names of folders, and the counts of the lines that any of the files passes over.
 */

import { renameSync, utimesSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { csv, defineJob, int, run, sum } from "sheaf";
import { expect, test } from "vitest";
import { zipFile } from "../support/zip-file.ts";
import { sheaf } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

function job(options: string): string {
  return `import { csv, defineJob, int, string, sum } from "sheaf";
export default defineJob({
  input: csv(${options}),
  intermediate: { key: string(), value: int() },
  map: (_position, row, emit) => emit(Object.entries(row).map(
    ([name, value]) => name + "=" + (value instanceof Date ? value.getUTCDate() : value)).join(" "), 1),
  reduce: sum,
});
`;
}

test.each([
  ['{ columns: { to: "string", from: "string", n: "int" } }', "to=bob from=ann n=1\t401\n"],
  ["", "from=ann to=bob n=1\t401\n"],
])("parts without a header have that of the first: csv(%s)", async (options, text) => {
  using folder = new RunFolder({
    "job.ts": job(options),
    "in/0.csv": "from,to,n\nann,bob,1\n",
    "in/1.csv": "ann,bob,1\n".repeat(399),
    "in/2.csv.gz": gzipSync("ann,bob,1\n"),
  });
  expect((await folder.run({ partitions: 1, splitBytes: 1024 })).text).toBe(text);
  expect((await folder.run({ partitions: 1, inline: true })).text).toBe(text);
});

const points = defineJob({
  input: csv({ columns: { x: "int", y: "int" } }),
  intermediate: { key: int(), value: int() },
  map: (_position, { x, y }, emit) => emit(x, y),
  reduce: sum,
});

async function readPoints(input: string): Promise<string> {
  const result = await run(points, { inputs: [input], inline: true });
  return (await Array.fromAsync(result.records())).join(" ");
}

test("a part without a header follows a first file that is replaced with the same size and time", async () => {
  using folder = new RunFolder({ "in/0": "x,y\n1,2\n", "in/1": "3,4\n", next: "y,x\n1,2\n" });
  for (const name of ["in/0", "next"]) utimesSync(folder.at(name), 1e9, 1e9);
  expect(await readPoints(folder.at("in"))).toBe("1,2 3,4");
  renameSync(folder.at("next"), folder.at("in/0"));
  expect(await readPoints(folder.at("in"))).toBe("2,1 4,3");
});

test("a part without a header has that of its own input, after a run on others of its archive", async () => {
  const parts = { "a/0": "x,y\n1,2\n", "a/1": "3,4\n", "b/0": "y,x\n6,5\n", "b/1": "8,7\n" };
  const members = Object.entries(parts).map(([name, content]) => ({ name, content }));
  using folder = new RunFolder({ "all.zip": zipFile(members) });
  const read = (pattern: string) => readPoints(folder.at(pattern));
  expect([await read("all.zip/a/*"), await read("all.zip/b/*")]).toEqual(["1,2 3,4", "5,6 7,8"]);
});

test("parts with nothing but texts need the option", async () => {
  const files = { "in/0.csv": "from,to\nAnn,Bob\n", "in/1.csv": "Cy,Di\nEd,Flo\n" };
  using unsaid = new RunFolder({ ...files, "job.ts": job("") });
  expect((await unsaid.fail()).error.message).toContain('csv({ header: "first" })');
  using said = new RunFolder({ ...files, "job.ts": job('{ header: "first" }') });
  expect((await said.run({ partitions: 1 })).text).toBe(
    "from=Ann to=Bob\t1\nfrom=Cy to=Di\t1\nfrom=Ed to=Flo\t1\n",
  );
});

test("the lines that any file passes over are counted once, in splits of any size", async () => {
  const text = `Sales\nshop,n\n${"north,1\n# pause\n".repeat(300)}Total,300\n(300 rows)\n`;
  using folder = new RunFolder({
    "job.ts": job(""),
    "in/0.csv": "shop,n\nnorth,1\n",
    "in/1.csv": text,
    "in/2.csv.gz": gzipSync(text),
  });
  for (const splitBytes of [1024, 1024 ** 2]) {
    expect((await folder.run({ splitBytes })).result.counters.task).toMatchObject({
      MAP_INPUT_RECORDS: 601,
      CSV_TITLE_LINES: 2,
      CSV_COMMENT_LINES: 600,
      CSV_TOTAL_LINES: 2,
      CSV_OTHER_LINES: 2,
    });
  }
});

test.each([
  [
    "",
    "n=1 day=2026-01-31 shop=a/b\t200\nn=2 shop=own day=2026-02-01\t1\nn=3 day=2026-02-02 shop=\t1\n",
  ],
  [
    '{ columns: { shop: "string?", n: "int" } }',
    "shop=a/b n=1\t200\nshop=own n=2\t1\nshop=undefined n=3\t1\n",
  ],
  ['{ columns: { day: "date" } }', "day=1\t1\nday=2\t1\nday=31\t200\n"],
])("rows have the columns in the names of their folders: csv(%s)", async (options, text) => {
  using folder = new RunFolder({
    "job.ts": job(options),
    "in/day=2026-01-31/shop=a%2Fb/0.csv": `n\n${"1\n".repeat(200)}`,
    "in/day=2026-02-01/shop=c/0.csv": "n,shop\n2,own\n",
    "in/day=2026-02-02/shop=__HIVE_DEFAULT_PARTITION__/0.csv": "n\n3\n",
  });
  expect((await folder.run({ partitions: 1 })).text).toBe(text);
});

test.each([
  [
    "a separator ends its rows",
    '{ n: "int", q: "int" }',
    "n,q\n7,8\n",
    "n,q\n1,4,\n2,4,\n",
    "n=1 q=4",
  ],
  [
    "its only column has blanks",
    '{ streetName: "string?" }',
    "Street name\nElm\n",
    "Street name\nOak 7\nAsh 9\n",
    "streetName=Oak 7",
  ],
])("a later file keeps its columns if %s", async (_, columns, first, later, row) => {
  const files = { "in/0.csv": first, "in/1.csv": later };
  using folder = new RunFolder({ ...files, "job.ts": job(`{ columns: ${columns} }`) });
  expect((await folder.run({ partitions: 1 })).text).toContain(`${row}\t1\n`);
});

test.each([
  ["n,via\n1,x\n", "2,via\n3,y\n", "1.csv: line 1 (2 | via) is read as a header"],
  ["n,via\n7,x\n", "n,via\n1,a,\n2,b,\n", "1.csv: its rows end with a separator"],
  ["via\nx\n", "via\n1,25\n2,5\n", "1.csv: 1,25 is read as a row's name and value"],
])("after %j, a run warns of what %j may also mean", async (first, later, warning) => {
  const program = job('{ columns: { via: "string?" } }');
  using folder = new RunFolder({ "in/0.csv": first, "in/1.csv": later, "job.ts": program });
  expect((await sheaf(folder.path, "run", "job.ts", "in", "-o", "out")).stderr).toContain(warning);
});

test.each([
  ["", "v\n7,5\n1,25\n"],
  ["", "v\n1,25\n7\n1.003,5\n"],
  [', decimal: ","', "v\n1,25\n2,5\n"],
])("a single column has decimal commas, given %j and %j", async (options, text) => {
  const program = job(`{ columns: { v: "number" }${options} }`);
  using folder = new RunFolder({ "in/0.csv": text, "job.ts": program });
  expect((await folder.run({ partitions: 1 })).text).toContain("v=1.25\t1\n");
});

test("two columns of integers below a title are no fractions", async () => {
  const program = job('{ columns: { a: "int", b: "int?" }, ragged: true }');
  using folder = new RunFolder({ "in/0.csv": "Results\n1,5\n2,7\n3,9\n4\n", "job.ts": program });
  expect((await folder.run({ partitions: 1 })).text).toContain("a=1 b=5\t1\n");
});

test("the numbers of a later file are compared with those of the first", async () => {
  using folder = new RunFolder({
    "job.ts": job('{ columns: { id: "int", n: "number" } }'),
    "in/0.csv": 'id,n\n1,"12,50"\n',
    "in/1.csv": "id,n\n2,1.500\n",
    "mixed/0.csv": "id;n\n1;12,50\n",
    "mixed/1.csv": "id,n\n2,3.125\n",
    "money/0.csv": "id,n\n1,$10\n",
    "money/1.csv": "id,n\n2,¥1000\n",
  });
  expect((await folder.fail()).error.message).toMatch(/1\.csv.*1\.500.*decimal/s);
  expect((await sheaf(folder.path, "run", "job.ts", "mixed", "-o", "-")).stdout).toContain("3.125");
  const { stderr } = await sheaf(folder.path, "run", "job.ts", "money", "-o", "sums");
  expect(stderr).toContain('1.csv: the column "n" is in ¥, but in $ in the first file');
});

test("a date with points that has the month first only by another column gets a warning", async () => {
  using folder = new RunFolder({
    "job.ts": job('{ columns: { a: "date", b: "date" } }'),
    "in/doubtful.csv": "a,b\n12/31/2024,01.02.2024\n",
    "in/clear.csv": "a,b\n12/31/2024,01.02.2024\n12/31/2024,01.13.2024\n",
  });
  const { events } = await folder.run();
  expect(events.flatMap((it) => (it.type === "warning" ? it.message : []))).toEqual([
    expect.stringContaining("doubtful.csv: '01.02.2024' is read with the month first"),
  ]);
});
