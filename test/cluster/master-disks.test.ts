/**
 * The disk of a leader is full, or fails, while a job runs. The leader ends and says why, and the
 * other masters continue with everything that was acknowledged. After a restart it is a member
 * again.
 */

import { execFileSync } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { afterEach, beforeEach, expect, test } from "vitest";
import { jobFile } from "../integration/support/run-folder.ts";
import { canMount } from "../support/output-folder.ts";
import { ClusterFolder } from "./support/cluster-folder.ts";
import { ClusterProcesses, kill, type MasterProcess } from "./support/cluster-processes.ts";
import { GatedJob } from "./support/gated-job.ts";

const DISK_BYTES = 16 * 1024 * 1024;

let folder: ClusterFolder;
beforeEach(() => {
  folder = new ClusterFolder();
});
afterEach(() => folder[Symbol.dispose]());

/**
 * Counts words with long counter names, so each map's result has half a megabyte. Four of them need
 * more than the mebibyte that a log reserves at most.
 */
const countMuch = (pass: string): string =>
  jobFile({
    before: `${pass}
const names = Array.from({ length: 500 }, (_, i) => String(i).padEnd(1000, "-"));`,
    definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit, context) {
    pass(context);
    for (const name of names) context.count(name);
    for (const word of line.match(/\\p{L}+/gu) ?? []) emit(word, 1);
  },
  reduce: sum,`,
  });

/**
 * Runs a job whose leader's disk fails in the map phase. `repair` runs before that master restarts.
 */
async function outliveDisk(
  environment: NodeJS.ProcessEnv,
  lose: (leader: MasterProcess) => void,
  says: string,
  repair: (leader: MasterProcess) => void = () => {},
): Promise<void> {
  await using cluster = await ClusterProcesses.start(folder, 2, {
    masters: 3,
    pingTimeout: "10s",
    environment,
  });
  const gated = new GatedJob(folder, "much", "map", { from: 2 }, countMuch);
  const begun = cluster.begin(gated.file, "--quiet");
  await gated.reached(4);
  const leader = await cluster.leader();
  lose(leader);
  gated.open();
  const { code, stderr } = await leader.command.ended();
  expect(stderr).toContain(says);
  expect(code).toBe(1);
  const successor = await cluster.leader();
  expect((await cluster.output(begun)).parts).toEqual(await folder.expected());
  expect(gated.repeatedTasks()).toEqual([]);

  repair(leader);
  await cluster.restart(leader);
  // Two of three masters are left, so the restarted one is needed for a majority.
  await kill(cluster.masters.find((it) => it !== leader && it !== successor)!.command);
  expect(await cluster.jobs()).toMatchObject([{ state: "succeeded", map: { completed: 6 } }]);
}

test.skipIf(!canMount())(
  "a leader with a full disk ends, and returns after a restart",
  async () => {
    const disks = [1, 2, 3].map((id) => folder.at(`master-${id}`));
    const restOf = ({ id }: MasterProcess) => folder.at(`master-${id}/rest`);
    for (const disk of disks) {
      mkdirSync(disk);
      execFileSync("mount", ["-t", "tmpfs", "-o", `size=${DISK_BYTES}`, "tmpfs", disk]);
    }
    try {
      const fill = (leader: MasterProcess) =>
        expect(() => writeFileSync(restOf(leader), Buffer.alloc(DISK_BYTES))).toThrow("ENOSPC");
      const says = "its disk is full. Nothing that was acknowledged is lost.";
      await outliveDisk(process.env, fill, says, (leader) => rmSync(restOf(leader)));
    } finally {
      for (const disk of disks) execFileSync("umount", ["-l", disk]);
    }
  },
);

test("a leader with a failing disk ends, and returns after a restart", async () => {
  const brokenOf = (pid: number | string) => folder.at(`broken-${pid}`);
  // Nodes load this first. Once a file with the process's id exists, each fsync fails.
  folder.write(
    "disk.mjs",
    `import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
const { fdatasync } = fs;
fs.fdatasync = (file, done) => {
  if (!fs.existsSync(${JSON.stringify(brokenOf(""))} + process.pid)) return fdatasync(file, done);
  const error = new Error("EIO: i/o error, fdatasync");
  done(Object.assign(error, { code: "EIO", syscall: "fdatasync" }));
};
syncBuiltinESMExports();
`,
  );
  const environment = { ...process.env, NODE_OPTIONS: `--import ${folder.at("disk.mjs")}` };
  const fail = ({ command }: MasterProcess) => writeFileSync(brokenOf(command.process.pid!), "");
  await outliveDisk(
    environment,
    fail,
    "EIO: i/o error, fdatasync. The state of the files is no longer known",
  );
});
