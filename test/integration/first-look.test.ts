/** `peek --stats`, the methods for a first look in `eval`, and a sink without an output folder. */

import { readdirSync, truncateSync } from "node:fs";
import { run } from "sheaf";
import { expect, test } from "vitest";
import { ClusterProcesses } from "../cluster/support/cluster-processes.ts";
import { sheaf } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

test("peek --stats summarizes more columns than one aggregate takes, and nested JSON", async () => {
  const more = Array.from({ length: 60 }, (_, index) => index);
  using folder = new RunFolder({
    "a.csv": `"a ""b""",n,${more.map((it) => `c${it}`)}\nx,1,${more}\ny,,${more}\nx,4,${more}\n`,
    "b.ndjson": '{"tags":[1],"n":2}\n{"tags":[1],"n":null}\n',
    "late.csv": `n\n${"1\n".repeat(399)}1.5\n`,
  });
  const lines = async (file: string) =>
    (await sheaf(folder.path, "peek", "--stats", file)).stdout.trim().split("\n");
  const wide = await lines("a.csv");
  expect([...wide.slice(0, 3), wide.at(-1)]).toEqual([
    "column,type,rows,missing,distinct,min,max,mean,std,q25,q50,q75",
    '"a ""b""",string,3,0,2,x,y,,,,,',
    "n,int,3,1,2,1,4,2.5,2.1213203435596424,1.75,2.5,3.25",
    "c59,int,3,0,1,59,59,59,0,59,59,59",
  ]);
  expect((await lines("b.ndjson")).slice(1)).toEqual([
    "tags,json,2,0,1,,,,,,,",
    "n,json,2,1,1,2,2,2,,2,2,2",
  ]);
  expect((await lines("late.csv"))[1]).toContain("n,number,400,0,2,1,1.5,1.00125,");
});

test("peek --stats tells large integers, empty columns, days and damage", async () => {
  const big = 2n ** 62n;
  using folder = new RunFolder({
    "a.csv": `big,none,day,at\n${big},,2026-01-02,2026-01-02 00:00:00\n-5,,2026-01-01,2026-01-02 03:00:00\n`,
    "late.csv": `n\n${"1\n".repeat(399)}${big}\n`,
    "job.js": `import { csv, from } from "sheaf";
      export default from(csv({ columns: { day: "day", at: "timestamp(us)" } }));`,
  });
  const stats = async (file: string) => await sheaf(folder.path, "peek", "--stats", file);
  const { stdout } = await stats("a.csv");
  expect(stdout).toContain(`big,bigint,2,0,2,-5,${big},2305843009213694000,`);
  expect(stdout).toContain("none,empty,2,2,0,");
  expect(stdout).toContain("day,day,2,0,2,2026-01-01,2026-01-02,");
  expect(stdout).toContain("at,date,2,0,2,2026-01-02T00:00:00.000Z,");
  expect((await stats("late.csv")).stdout).toContain(`n,bigint,400,0,2,1,${big},`);
  await sheaf(folder.path, "run", "job.js", "a.csv", "-o", "a.parquet");
  expect((await stats("a.parquet")).stdout).toMatch(/day,day,.*\nat,timestamp\(us\),/);
  truncateSync(folder.at("a.parquet"), 100);
  expect((await stats("a.parquet")).stderr).toContain("may be truncated");
});

test("peek --stats has large numbers in its means, and says which fields of JSON it shows", async () => {
  using folder = new RunFolder({
    "a.ndjson": `${'{"n":0}\n'.repeat(511)}{"n":${2n ** 60n},"late":1}\n`,
    "a.csv": `v\n${10n ** 20n}\n`,
    "b.csv": "v\n0.25\n",
    "job.js": `import { csv, from, outputs } from "sheaf";
      const read = (path, v) => from(csv({ columns: { v } }), { path }).write({ format: "parquet" });
      export default outputs({ a: read("a.csv", "decimal(38,0)"), b: read("b.csv", "decimal(38,2)") });`,
  });
  const { stdout, stderr } = await sheaf(folder.path, "peek", "--stats", "a.ndjson");
  expect(stdout).toContain(`n,json,512,0,2,0,${2n ** 60n},${2 ** 51},`);
  expect(stderr).toContain("the first 200 records");
  await sheaf(folder.path, "run", "job.js", "-o", "t");
  expect((await sheaf(folder.path, "peek", "--stats", "t/a", "t/b")).stdout).toContain(
    `,2,0,2,0.25,${10n ** 20n}.00,${5e19},`,
  );
});

test("eval keeps _id and id apart, and a field of JSON beside its folder", async () => {
  using folder = new RunFolder({
    "csv/a.csv": "id,name\n1,x\n",
    "csv/b.csv": "id,_id,name\n2,77,y\n",
    "json/k=1/id=5/a.json": '{"_id":1,"k":1}\n',
    "json/k=2/id=6/a.json": '{"_id":2,"k":"two"}\n',
  });
  const rows = async (path: string) => (await sheaf(folder.path, "eval", "rows", path)).stdout;
  for (const name of ["a", "b"])
    await sheaf(folder.path, "eval", "rows", `csv/${name}.csv`, "-o", `parquet/${name}.parquet`);
  for (const path of ["csv", "parquet"])
    expect(await rows(path)).toBe("id,name,_id\n1,x,\n2,y,77\n");
  expect(await rows("json")).toBe("_id,k,id\n1,1,5\n2,two,6\n");
});

test("eval knows named joins, windows, sample and count", async () => {
  using folder = new RunFolder({ "a.csv": "id,n\n1,5\n2,7\n" });
  const query = `rows.join(rows, "id", "id", { as: "same" }).sortBy("id")
    .window((of) => ({ sum: of.running().sum((row) => row.same.n) })).filter(({ sum }) => sum === 12).sample(5).count()`;
  expect(await sheaf(folder.path, "eval", query, "a.csv", "-q")).toMatchObject({
    stdout: "count\n1\n",
    stderr: "",
  });
});

test("only a job that writes to sinks alone runs without -o", async () => {
  using folder = new RunFolder({});
  const seen = folder.at("seen");
  folder.write(
    "job.ts",
    `import { appendFileSync } from "node:fs";
import { from, outputs, sinkOutput } from "sheaf";
export const sunk = from([7]).write(sinkOutput({
  async write(batches) { for await (const batch of batches) appendFileSync(${JSON.stringify(seen)}, String(batch[0][1])); },
}));
export const both = outputs({ a: sunk, b: sunk });
export default outputs({ sunk, kept: from([1]) });`,
  );
  expect(await sheaf(folder.path, "run", "job.ts")).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("add -o DIR"),
  });
  expect(await sheaf(folder.path, "run", "job.ts#sunk")).toMatchObject({ code: 0 });
  expect(folder.read("seen")).toBe("7");
  await using cluster = await ClusterProcesses.start(folder, 1);
  const onCluster = (job: string) => sheaf(folder.path, "run", job, "--masters", cluster.address);
  expect((await onCluster("job.ts")).stderr).toContain("add -o DIR");
  expect(await onCluster("job.ts#sunk")).toMatchObject({ code: 0 });
  await run(folder.at("job.ts#sunk"), { masters: cluster.address, cwd: folder.path });
  await run(folder.at("job.ts#both"), { inputs: [] });
  expect(folder.read("seen")).toBe("77777");
  expect(readdirSync(folder.path).filter((name) => name.includes("sink"))).toEqual([]);
});
