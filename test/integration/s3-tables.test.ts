/** A table on S3 whose parts are not listed by a manifest in the prefix that a run writes to. */

import { run as runHere } from "sheaf";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { isOwnServer, TestBucket } from "../support/s3/bucket.ts";
import { sheaf } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

let bucket: TestBucket;
let folder: RunFolder;
/** The prefix that a test writes to; each has its own. */
let table = "";
let tests = 0;

beforeAll(async () => {
  bucket = await TestBucket.open();
  bucket.enter();
  folder = new RunFolder({
    "job.js": `import { csv, from, outputs } from "sheaf";
      const rows = from(csv({ columns: { y: "string", m: "string", v: "string" } }));
      export const whole = rows.write({ format: "csv", partitionBy: ["y", "m"] });
      const how = { format: "csv", replace: "partitions" };
      export const some = rows.write({ ...how, partitionBy: ["y", "m"] });
      export const months = rows.select("m", "v").write({ ...how, partitionBy: ["m"] });
      export const named = outputs({ whole });
      export const one = rows.select("v").write({ format: "csv" });
      export const failing = rows.map(() => { throw new Error("bug"); }).write({ format: "csv" });`,
    "all.csv": "y,m,v\n1,1,a\n1,2,b\n2,1,c\n",
    "late.csv": "y,m,v\n1,2,new\n",
  });
});
beforeEach(() => {
  table = `table-${tests++}`;
});
afterAll(async () => {
  folder[Symbol.dispose]();
  await bucket.close();
});

const run = (name: string, input: string, key: string, ...words: string[]) =>
  sheaf(folder.path, "run", `job.js#${name}`, input, "-o", bucket.url(key), ...words);

async function write(...all: Parameters<typeof run>): Promise<void> {
  const { code, stderr } = await run(...all);
  expect(code, stderr).toBe(0);
}

/** Writes the table that a test begins with. This needs neither a process nor a thread. */
async function prepare(name: string): Promise<void> {
  const options = { inputs: [folder.at("all.csv")], output: bucket.url(table), inline: true };
  await runHere(folder.at(`job.js#${name}`), options);
}

async function valuesOf(key: string): Promise<string[]> {
  const { code, stdout, stderr } = await sheaf(
    folder.path,
    "eval",
    'rows.select("v")',
    bucket.url(key),
    "--inline",
  );
  expect(code, stderr).toBe(0);
  return stdout.trim().split("\n").slice(1).sort();
}

const partsOf = async (key: string) =>
  (await bucket.keys(`${key}/`)).filter((name) => name.endsWith(".csv"));

/** Makes the table look like a copy, which lacks the manifest beside it. */
const loseManifest = () => bucket.remove(`.${table}.sheaf/_SUCCESS`);

test.runIf(isOwnServer).each([
  ["a partition", "whole", "y=1/m=2", ["a", "c", "new"]],
  ["a partition of a copy", "whole", "y=1/m=2", ["a", "c", "new"]],
  ["a named output", "named", "whole", ["new"]],
])("%s is replaced only with --overwrite, and by the commit", async (what, job, inner, values) => {
  await prepare(job);
  if (what.endsWith("copy")) await loseManifest();
  const parts = await partsOf(table);
  for (const key of parts) bucket.held.get(key).modifiedMs -= 3_600_000;
  const output = `${table}/${inner}`;
  expect((await run("one", "late.csv", output)).stderr).toContain("pass --overwrite");
  const failed = await run("failing", "late.csv", output, "--overwrite", "--max-attempts", "1");
  expect(failed.stderr).toContain("bug");
  expect(await partsOf(table)).toEqual(parts);
  await write("one", "late.csv", output, "--overwrite");
  expect(await partsOf(output)).toHaveLength(1);
  expect(await valuesOf(table)).toEqual(values);
});

test.each([
  ["a copy", "whole", "some", ""],
  ["a copy without _SUCCESS", "whole", "some", ""],
  ["a folder of a table", "whole", "months", "/y=1"],
  ["a named output", "named", "some", "/whole"],
])("replacing a partition of %s keeps the others", async (what, first, second, inner) => {
  await prepare(first);
  if (what.includes("copy")) await loseManifest();
  if (what.endsWith("_SUCCESS")) await bucket.remove(`${table}/_SUCCESS`);
  await write(second, "late.csv", table + inner);
  expect(await valuesOf(table)).toEqual(["a", "c", "new"]);
});

test("a copy with the parts of two runs in a partition that stays is refused", async () => {
  await prepare("whole");
  await loseManifest();
  await bucket.put(`${table}/y=2/m=1/part-00000-0123456789abcdef.csv`, "v\nolder\n");
  expect((await run("some", "late.csv", table)).stderr).toContain(
    "y=2/m=1 has parts of several runs",
  );
  expect(await valuesOf(`${table}/y=1`)).toEqual(["a", "b"]);
});

test("a new partition that the manifest of an inner folder would hide is refused", async () => {
  await prepare("whole");
  await write("months", "late.csv", `${table}/y=1`);
  folder.write("added.csv", "y,m,v\n1,3,added\n");
  expect((await run("some", "added.csv", table)).stderr).toContain("y=1 is an output of its own");
  await write("months", "added.csv", `${table}/y=1`);
  expect(await valuesOf(table)).toEqual(["a", "added", "c", "new"]);
});
