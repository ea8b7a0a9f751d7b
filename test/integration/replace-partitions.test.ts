/** `replace: "partitions"` as users run it. `stores.test.ts` has it for each store. */

import { readdirSync, renameSync, rmSync, statSync } from "node:fs";
import { expect, test } from "vitest";
import { verifyOutput } from "../../src/files/commit/verify-output.ts";
import { ClusterProcesses } from "../cluster/support/cluster-processes.ts";
import { sheaf } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

const FILES = {
  "job.js": `import { csv, from, outputs } from "sheaf";
    const rows = from(csv({ columns: { day: "string", n: "int" } }));
    const how = { format: "csv", partitionBy: ["day"], replace: "partitions" };
    export const whole = rows.write({ format: "csv", partitionBy: ["day"] });
    export const some = rows.write(how);
    export const one = rows.select("n").write({ format: "csv" });
    const typed = (n) => rows.write({ ...how, format: "parquet", columns: { n } });
    export const [narrow, wide] = [typed("int32"), typed("int64")];
    export const named = outputs({ some });`,
  "all.csv": "day,n\na,1\nb,2\nc,3\n",
  "late.csv": "day,n\nb,5\nd,6\n",
};

/** The content of each file that is not empty, as polars would read it. */
function contentOf(folder: RunFolder): string {
  const names = readdirSync(folder.at("t"), { recursive: true, encoding: "utf8" }).sort();
  const files = names.filter((name) => statSync(folder.at(`t/${name}`)).isFile());
  return files.map((name) => folder.read(`t/${name}`).replace(/n|\s/g, "")).join("");
}

async function write(folder: RunFolder, name: string, ...words: string[]): Promise<void> {
  const { code, stderr } = await sheaf(folder.path, "run", `job.js#${name}`, ...words);
  expect(code, stderr).toBe(0);
}

test.each(["this machine", "a cluster"])("a run on %s keeps the other partitions", async (on) => {
  using folder = new RunFolder(FILES);
  await using cluster = on === "a cluster" ? await ClusterProcesses.start(folder, 1) : undefined;
  await write(folder, "whole", "all.csv", "-o", "t");
  rmSync(folder.at("t/day=c"), { recursive: true });
  await write(
    folder,
    "some",
    "late.csv",
    "-o",
    "t",
    ...(cluster ? ["--masters", cluster.address] : []),
  );
  expect(contentOf(folder)).toBe("156");
  expect(verifyOutput(folder.at("t")).problems).toEqual([]);
});

test("a table as its own input, and a named output, are refused", async () => {
  using folder = new RunFolder(FILES);
  await write(folder, "some", "all.csv", "-o", "t");
  const run = (...words: string[]) => sheaf(folder.path, "run", ...words, "-o", "t", "--overwrite");
  expect((await run("job.js#some", "t/day=a")).stderr).toContain("holds the input");
  expect((await run("job.js#named", "late.csv")).stderr).toContain("outputs()");
  expect(contentOf(folder)).toBe("123");
});

test("a file of another tool keeps its name, and the table its column types", async () => {
  using folder = new RunFolder(FILES);
  await write(folder, "narrow", "all.csv", "-o", "t");
  rmSync(folder.at(".t.sheaf"), { recursive: true });
  renameSync(folder.at("t/day=b/part-00000.parquet"), folder.at("t/day=b/data_0.parquet"));
  const total = async () =>
    (await sheaf(folder.path, "eval", 'rows.aggregate((of) => ({ n: of.sum("n") }))', "t")).stdout;
  const { stderr } = await sheaf(folder.path, "run", "job.js#wide", "late.csv", "-o", "t");
  expect(stderr).toContain('Add columns: { "n": "int32" } to write()');
  expect(await total()).toBe("n\n6\n");
  await write(folder, "narrow", "late.csv", "-o", "t");
  expect(await total()).toBe("n\n15\n");
  expect(verifyOutput(folder.at("t")).manifest?.parts.map(({ name }) => name)).toEqual([
    "day=b/data_0.parquet",
    "day=d/part-00000.parquet",
  ]);
});

test("an output that is one partition leaves no manifest in its table", async () => {
  using folder = new RunFolder(FILES);
  await write(folder, "whole", "all.csv", "-o", "t");
  await write(folder, "one", "late.csv", "-o", "t/day=b", "--overwrite");
  expect(contentOf(folder)).toBe("1563");
  expect(verifyOutput(folder.at("t/day=b")).problems).toEqual([]);
  // A manifest directly beside its partition is found too.
  renameSync(folder.at(".t.partitions.sheaf/.day=b.sheaf"), folder.at("t/.day=b.sheaf"));
  expect(verifyOutput(folder.at("t/day=b")).problems).toEqual([]);
});
