/**
 * Jobs whose code fails, loops or exits while the master plans them. They fail with a clear message
 * and leave no files, and the master keeps running.
 */

import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { jobFile } from "../integration/support/run-folder.ts";
import { ClusterFolder } from "./support/cluster-folder.ts";
import { ClusterProcesses } from "./support/cluster-processes.ts";

let folder: ClusterFolder;
let cluster: ClusterProcesses;
beforeAll(async () => {
  folder = new ClusterFolder();
  cluster = await ClusterProcesses.start(folder, 1);
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
  folder[Symbol.dispose]();
});

/** Two steps; the function between them runs this code. */
function between(name: string, does: string): string {
  const file = jobFile({
    before: `const count = defineJob({
  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit) { emit(line, 1); },
  reduce: sum,
});
const again = defineJob({
  input: outputOf(count),
  intermediate: { key: string(), value: int() },
  map(line, number, emit) { emit(line, number); },
  reduce: sum,
});
const until = () => { ${does} };`,
    definition: "",
  });
  const head = file.slice(0, file.indexOf("export default"));
  const job = "export default pipeline(count).repeat(again, { times: 3, until });";
  folder.write(name, `${head}${job}\n`);
  return name;
}

test("a driver that exits fails its job, and leaves no files beside the output", async () => {
  const begun = cluster.begin(between("exits.ts", "process.exit(7);"));
  const { code, stderr } = await begun.command.ended();
  expect(code).toBe(1);
  expect(stderr).toContain("The job failed while it was planned: its driver ended with code 7.");
  expect(cluster.left(begun.output)).toEqual([]);
});

test("a driver that hangs is ended when its job is cancelled", async () => {
  const reached = folder.at("reached");
  const hangs =
    `writeFileSync(${JSON.stringify(reached)}, ""); ` +
    "Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);";
  const begun = cluster.begin(between("hangs.ts", hangs));
  await expect.poll(() => existsSync(reached)).toBe(true);
  begun.command.process.kill("SIGINT");
  expect((await begun.command.ended()).code).toBe(130);
  expect(cluster.left(begun.output)).toEqual([]);
});

test("a driver that dies after it has published the output does not fail its job", async () => {
  // Replaces the function with which the driver publishes the output.
  const dies = `const fs = process.getBuiltinModule("node:fs");
const rename = fs.renameSync;
fs.renameSync = (from, to) => {
  rename(from, to);
  if (from.endsWith("/new")) process.exit(7);
};
process.getBuiltinModule("node:module").syncBuiltinESMExports();
return true;`;
  const begun = cluster.begin(between("publishes.ts", dies));
  const { code, stderr } = await begun.command.ended();
  expect(code, stderr).toBe(0);
  expect(existsSync(join(begun.output, "_SUCCESS"))).toBe(true);
  expect(cluster.left(begun.output)).toEqual([begun.output]);
});

test.each([
  // The file is in place, but its manifest does not name this job yet.
  ["linkSync", 'to.endsWith("/counts.txt")'],
  ["renameSync", 'from.endsWith("/new")'],
])("a driver that dies after %s has written one complete file", async (call, isLast) => {
  const dies = `const fs = process.getBuiltinModule("node:fs");
const call = fs.${call};
fs.${call} = (from, to) => {
  call(from, to);
  if (${isLast} && !existsSync("${folder.at("died")}")) {
    writeFileSync("${folder.at("died")}", "");
    process.exit(7);
  }
};
process.getBuiltinModule("node:module").syncBuiltinESMExports();
return true;`;
  const output = folder.at("one/counts.txt");
  const job = between("one-file.ts", dies);
  const running = cluster.run(job, folder.at("in"), output, "--one-file", "--quiet");
  const { code, stderr } = await running.ended();
  expect(code, stderr).toBe(0);
  expect(existsSync(folder.at("died"))).toBe(true);
  expect(readFileSync(output, "latin1")).toBe((await lineCounts()).join(""));
  expect(readdirSync(folder.at("one"))).toEqual([".counts.txt.sheaf", "counts.txt"]);
  expect(readdirSync(folder.at("one/.counts.txt.sheaf"))).toEqual(["_SUCCESS"]);
  for (const name of ["one", "died"]) rmSync(folder.at(name), { recursive: true });
});

/** The output of the jobs of `between`, by the sequential executor. */
async function lineCounts(): Promise<readonly string[]> {
  const job = between("expected.ts", "return true;");
  return (await folder.run({ job, inline: true, partitions: 2 })).parts;
}

test("the master still works afterwards", async () => {
  const { parts } = await cluster.output(cluster.begin("word-count.ts"));
  expect(parts).toEqual(await folder.expected());
});
