/**
 * On one machine every attempt fails, and on the others none does. Its worker is excluded for a
 * while, the user is told so, and the job's output is correct.
 */

import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { sheaf } from "../integration/support/command.ts";
import { jobFile } from "../integration/support/run-folder.ts";
import { canMount } from "../support/output-folder.ts";
import { ClusterFolder } from "./support/cluster-folder.ts";
import { ClusterProcesses, type WorkerChanges } from "./support/cluster-processes.ts";

let folder: ClusterFolder;
let cluster: ClusterProcesses;
beforeEach(async () => {
  folder = new ClusterFolder();
  cluster = await ClusterProcesses.start(folder, 2);
});
afterEach(async () => {
  await cluster[Symbol.asyncDispose]();
  folder[Symbol.dispose]();
});

/** Code that keeps the healthy workers from taking all tasks while the bad one starts threads. */
const slowUntilExcluded = () =>
  `if (!process.env.LC_SICK && !existsSync(${JSON.stringify(folder.at("excluded"))}))
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60);`;

/** Adds a bad worker to the cluster, runs a job, and checks what is reported about the worker. */
async function expectExcluded(job: string, sick: WorkerChanges, how: RegExp): Promise<void> {
  await cluster.addWorker(sick);
  // With many maps, the bad worker gets enough of them to be excluded.
  const begun = cluster.begin(job, "--split-size", "1KB", "-R", "1");
  await cluster.master.shows("Worker w3 is excluded. ");
  folder.write("excluded", "");
  const { ended, parts } = await cluster.output(begun);
  expect(parts).toEqual(await folder.expected(job, 1));
  expect(ended.stderr).toContain("Worker w3 is excluded. In the last 10 minutes: ");
  const at = ["--masters", cluster.address];
  const { stdout } = await sheaf(folder.path, "cluster", ...at);
  const line = stdout.split("\n").find((text) => text.startsWith("w3"));
  expect(line).toMatch(/^w3 +excluded +0\/1 /);
  expect(line).toMatch(how);
  expect(line).toMatch(
    /Other workers had fewer problems\. It gets no attempts for (\d+ s|1 min)\.$/,
  );
  const { workers } = JSON.parse((await sheaf(folder.path, "cluster", "--json", ...at)).stdout);
  const stateOf = ({ worker, state }: Record<string, string>) => [worker, state];
  expect(workers.map(stateOf).sort()).toEqual([
    ["w1", "live"],
    ["w2", "live"],
    ["w3", "excluded"],
  ]);
}

describe("a machine is excluded if it", () => {
  test("fails all its tasks", async () => {
    folder.write(
      "fails-there.ts",
      jobFile({
        definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit) {
    if (process.env.LC_SICK === "1") throw new Error("not on this machine");
    ${slowUntilExcluded()}
    emit(line, 1);
  },
  reduce: sum,`,
      }),
    );
    const sick = { environment: { LC_SICK: "1" } };
    await expectExcluded("fails-there.ts", sick, /\d+ attempts failed/);
  });

  test.skipIf(!canMount())("has a full disk", async () => {
    const disk = folder.at("small");
    mkdirSync(disk);
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=160k", "tmpfs", disk]);
    folder.write(
      "large.ts",
      jobFile({
        definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit) {
    ${slowUntilExcluded()}
    for (let i = 0; i < 1000; i++) emit(line + i, i);
  },
  reduce: sum,`,
      }),
    );
    try {
      const sick = { flags: ["--work-dir", disk], environment: { LC_SICK: "1" } };
      await expectExcluded("large.ts", sick, /\d+ attempts were lost/);
    } finally {
      for (const worker of cluster.workers) worker.process.kill("SIGKILL");
      await Promise.all(cluster.workers.map((worker) => worker.ended()));
      execFileSync("umount", ["-l", disk]);
    }
  });
});
