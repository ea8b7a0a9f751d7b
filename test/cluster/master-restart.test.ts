/**
 * The only master is killed in each phase of a job and restarted with its folder. The job and its
 * client continue, completed tasks do not run again, and the output has the same bytes as that of
 * the sequential executor.
 */

import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { NEW_FOLDER } from "../../src/files/stores/disk/output-publish.ts";
import { sheaf } from "../integration/support/command.ts";
import { jobFile } from "../integration/support/run-folder.ts";
import { WAIT_MS_MAX } from "../support/timeouts.ts";
import type { ClusterFolder } from "./support/cluster-folder.ts";
import { type BegunJob, type ClusterProcesses, kill } from "./support/cluster-processes.ts";
import { GatedJob } from "./support/gated-job.ts";
import { ReusableCluster } from "./support/reusable-cluster.ts";

const kept = ReusableCluster.forTests();
let folder: ClusterFolder;
let cluster: ClusterProcesses;
beforeEach(() => {
  folder = kept.folder;
});

/** Kills the master, and starts it again. */
async function restartMaster(): Promise<void> {
  const [master] = cluster.masters;
  await kill(master!.command);
  await cluster.restart(master!);
}

/**
 * Waits for a job whose master was killed. Its output must be complete, and its client must have
 * said that the master is back.
 */
async function expectWhole(gated: GatedJob, begun: BegunJob, says = /is back/): Promise<void> {
  const { parts, ended } = await cluster.output(begun);
  const again = gated.repeatedTasks();
  expect(ended.stderr).toMatch(says);
  expect(again).toEqual([]);
  expect(parts).toEqual(await folder.expected(gated.file));
  expect(readdirSync(begun.output).sort()).toEqual(["_SUCCESS", "part-00000", "part-00001"]);
  const beside = readdirSync(folder.path).filter((name) => name.startsWith("."));
  expect(beside).toEqual([]);
}

/**
 * A job of two steps, one of which is repeated. It has a function for each phase that is not part
 * of a task.
 */
function countAndRepeat(pass: string): string {
  const file = jobFile({
    before: `${pass}
const passAt = (phase) => pass({ attempt: { phase, task: 0, attempt: 0 } });
const count = defineJob({
  input: located(text(), () => { passAt("plan"); return []; }),
  intermediate: { key: string(), value: int() },
  partition: range(),
  map(_position, line, emit, context) {
    pass(context);
    for (const word of line.match(/\\p{L}+/gu) ?? []) emit(word, 1);
  },
  reduce(word, counts, emit, context) {
    pass(context);
    let sum = 0;
    for (const count of counts) sum += count;
    emit(sum);
  },
});
const again = defineJob({
  input: outputOf(count),
  intermediate: { key: string(), value: int() },
  map(word, count, emit) { emit(word, count); },
  reduce: sum,
});
const until = () => { passAt("until"); return false; };`,
    definition: "",
  });
  const head = file.slice(0, file.indexOf("export default"));
  return `${head}export default pipeline(count).repeat(again, { times: 2, until });\n`;
}

describe("a master that is killed and restarted", () => {
  test.each([
    ["while it plans", "plan", 0, 1],
    ["while a sample is taken", "map", -1, 1],
    ["in the map phase", "map", { from: 2 }, 5],
    ["in the reduce phase", "reduce", { from: 0 }, 2],
    ["between two steps", "until", 0, 1],
  ] as const)("%s goes on where it was", async (_when, where, waiting, attempts) => {
    cluster = await kept.get(3);
    const gated = new GatedJob(folder, "steps", where, waiting, countAndRepeat);
    const begun = cluster.begin(gated.file);
    await gated.reached(attempts);
    await restartMaster();
    await Promise.all(cluster.workers.map((worker) => worker.shows("Registered with the leader")));
    gated.open();
    await expectWhole(gated, begun);
  });

  test("while reduces fetch and maps still run lets both continue", async () => {
    cluster = await kept.get(0);
    for (let i = 0; i < 2; i++) await cluster.addWorker({ flags: ["--slots", "2"] });
    const gated = new GatedJob(folder, "early", "map", { from: 3 });
    const begun = cluster.begin(gated.file, "--slowstart", "0");
    await begun.command.shows("Submitted as");
    const [, id] = /Submitted as (\S+)\b/.exec(begun.command.stderr)!;
    const reduces = async (): Promise<number> => {
      const words = ["status", id!, "--json", "--masters", cluster.address];
      const { stdout } = await sheaf(folder.path, ...words);
      return JSON.parse(stdout).summary.reduce.running;
    };
    await gated.reached(6);
    await expect.poll(reduces).toBe(1);
    await restartMaster();
    await expect.poll(reduces).toBe(1);
    gated.open();
    await expectWhole(gated, begun);
  });

  test("with damaged code of the job fails the job, and says why", async () => {
    cluster = await kept.get(1);
    const gated = new GatedJob(folder, "lost-code", "map");
    const begun = cluster.begin(gated.file);
    await gated.reached(1);
    const [master] = cluster.masters;
    await kill(master!.command);
    const bundles = folder.at("master-1/bundles");
    const [name] = readdirSync(bundles);
    writeFileSync(join(bundles, name!), "rot");
    const examined = await sheaf(folder.path, "doctor", "master-1");
    expect(examined.code).toBe(1);
    expect(examined.stdout).toContain(name);
    await cluster.restart(master!);
    const { code, stderr } = await begun.command.ended();
    expect(code).toBe(1);
    expect(stderr).toContain("The job's code is lost");
  });

  test("while the parts are published publishes the others", async () => {
    const { gated, begun } = await beginLastReduce();
    await restartMaster();
    gated.open();
    await expectWhole(gated, begun);
  });

  test("while the output is committed commits it", async () => {
    const { gated, begun, staging } = await beginLastReduce();
    // The manifest is a pipe, so writing it waits until somebody reads.
    const pipe = join(staging, NEW_FOLDER, "_SUCCESS");
    execFileSync("mkfifo", [pipe]);
    gated.open();
    await appears(join(staging, NEW_FOLDER, "part-00001"));
    const [master] = cluster.masters;
    await kill(master!.command);
    rmSync(pipe);
    await cluster.restart(master!);
    await expectWhole(gated, begun);
  });

  test("after it has published the output reports that", async () => {
    const { gated, begun } = await beginLastReduce();
    gated.open();
    await appears(join(begun.output, "_SUCCESS"));
    await restartMaster();
    await expectWhole(gated, begun, /is back|done in/);
  });
});

test("a master that was suspended for longer than the ping timeout declares no worker lost", async () => {
  cluster = await kept.get(2);
  const gated = new GatedJob(folder, "stopped", "map", { from: 2 });
  const begun = cluster.begin(gated.file);
  await gated.reached(4);
  const { process } = cluster.master;
  process.kill("SIGSTOP");
  await Promise.all(cluster.workers.map((worker) => worker.shows("it sent no ping for 1 s")));
  process.kill("SIGCONT");
  gated.open();
  await expectWhole(gated, begun, /./);
  expect(cluster.master.stderr).not.toContain("it is lost");
});

/** Starts a job, and waits until one part is published and the other reduce waits. */
async function beginLastReduce() {
  cluster = await kept.get(2);
  const gated = new GatedJob(folder, "ends", "reduce", 1);
  const begun = cluster.begin(gated.file);
  await gated.reached(1, ({ task }) => task === 1);
  const staging = folder.at(readdirSync(folder.path).find((name) => name.startsWith("."))!);
  await appears(join(staging, NEW_FOLDER, "part-00000"));
  return { gated, begun, staging };
}

/** Resolves as soon as the file exists. */
async function appears(path: string): Promise<void> {
  const deadlineMs = performance.now() + WAIT_MS_MAX;
  while (!existsSync(path)) {
    if (performance.now() > deadlineMs) throw new Error(`There is no ${path}.`);
    await new Promise((resolve) => setImmediate(resolve));
  }
}
