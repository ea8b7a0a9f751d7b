/**
 * Pipelines on a real cluster whose nodes share S3 and no disk. The intermediate data between steps
 * is below the output, where readers do not look, and is removed at the end.
 */

import { rmSync } from "node:fs";
import { expect, test } from "vitest";
import { sheaf } from "../integration/support/command.ts";
import { jobFile } from "../integration/support/run-folder.ts";
import { QUICK_FAULTS, seededFaults } from "../support/s3/fault-proxy.ts";
import { kill } from "./support/cluster-processes.ts";
import { GatedGraph } from "./support/gated-graph.ts";
import { GatedJob } from "./support/gated-job.ts";
import { gatedSteps } from "./support/gated-steps.ts";
import { S3Cluster } from "./support/s3-cluster.ts";
import { foundAt, NOTHING, whole } from "./support/s3-output.ts";

const s3 = S3Cluster.forTests();

/** A pipeline whose second step waits in a phase. */
function steps(where: "map" | "reduce"): GatedJob {
  return new GatedJob(s3.folder, "steps", where, { from: 0 }, gatedSteps);
}

/** The output of the sequential executor, which does not wait at the gate. */
async function expected(gated: GatedJob) {
  return whole(await s3.folder.expected(gated.file));
}

/** Counts words and then sorts them over all parts, which needs a sample. */
const RANGES = jobFile({
  before: `const count = defineJob({
  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit) {
    for (const word of line.match(/\\p{L}+/gu) ?? []) emit(word, 1);
  },
  reduce: sum,
});
const order = defineJob({
  input: outputOf(count),
  intermediate: { key: string(), value: int() },
  partition: range(),
  map(word, number, emit) { emit(word, number); },
  reduce: identity,
});
export default pipeline(count).step(order);
/*`,
  definition: "",
}).replace(/\n$/, "*/\n");

/** The names of the intermediate data between steps. */
async function between(): Promise<string[]> {
  const { names } = await foundAt(s3.bucket, s3.out);
  return names.filter((name) => name.startsWith("_steps/"));
}

test("a pipeline transfers its runs despite faults of the network, and removes them at the end", async () => {
  await s3.start();
  const gated = steps("map");
  gated.open();
  s3.bucket.proxy.plan = seededFaults(3, 0.1, QUICK_FAULTS);
  const { code, stderr } = await s3.run(gated.file).ended();
  expect(code, stderr).toBe(0);
  expect(s3.bucket.proxy.faultCounts.size).toBeGreaterThan(0);
  s3.bucket.proxy.calm();
  expect(await foundAt(s3.bucket, s3.out)).toEqual(await expected(gated));
});

test("a dataset passes its runs and sides through the bucket, and removes them", async () => {
  await s3.start();
  const graph = new GatedGraph(s3.folder);
  graph.open();
  const { code, stderr } = await s3.run(graph.file, ...graph.flags).ended();
  expect(code, stderr).toBe(0);
  await graph.closed();
  const { parts, uploads } = await foundAt(s3.bucket, s3.out);
  expect([parts, uploads, await between()]).toEqual([await graph.expected(), [], []]);
  await graph.closed();
});

test("a dataset restarts if the bucket loses its runs", async () => {
  await s3.start();
  rmSync(s3.folder.at("graph-gate"), { force: true });
  const graph = new GatedGraph(s3.folder);
  const running = s3.run(graph.file, ...graph.flags);
  await graph.reached();
  await expect.poll(between).not.toEqual([]);
  for (const key of await s3.bucket.keys())
    if (key.includes("_steps/")) await s3.bucket.remove(key);
  for (const worker of s3.processes.workers) await kill(worker);
  graph.open();
  await s3.processes.addWorker();
  const { code, stderr } = await running.ended();
  expect([code, graph.notes("round 1")], stderr).toEqual([0, 2]);
  const { parts, uploads } = await foundAt(s3.bucket, s3.out);
  expect([parts, uploads, await between()]).toEqual([await graph.expected(), [], []]);
});

test("if a worker is killed while it uploads a run, another one does it", async () => {
  await s3.start();
  const gated = steps("reduce");
  gated.open();
  const isRun = (url = "") => /_steps\/[0-9a-f]+\/runs-1-1\/run-1-/.test(url);
  s3.bucket.proxy.plan = ({ method, url }) =>
    method === "PUT" && isRun(url) ? "no answer" : undefined;
  const running = s3.run(gated.file);
  await expect.poll(() => s3.bucket.proxy.faultCounts.get("no answer")).toBeTruthy();
  const [mark] = gated.marks().filter(({ phase, task }) => phase === "reduce" && task === 1);
  await kill(s3.processes.workers.find(({ process }) => process.pid === mark!.pid)!);
  s3.bucket.proxy.calm();
  const { code, stderr } = await running.ended();
  expect(code, stderr).toBe(0);
  expect(gated.repeatedTasks()).not.toEqual([]);
  expect(await foundAt(s3.bucket, s3.out)).toEqual(await expected(gated));
});

test.each([false, true])(
  "a pipeline that is cancelled between steps leaves nothing, even if its leader is killed (%s)",
  async (isKilled) => {
    await s3.start();
    const gated = steps("map");
    const running = s3.run(gated.file);
    await gated.reached(2);
    expect(await between()).not.toEqual([]);
    if (isKilled) s3.bucket.proxy.plan = () => "reset before";
    const [youngest] = await s3.processes.jobs();
    const words = ["cancel", youngest!.job, "--masters", s3.processes.address];
    const cancelling = sheaf(s3.folder.path, ...words);
    if (isKilled) {
      // The leader has started to remove the intermediate data, and its requests fail.
      await expect.poll(() => s3.bucket.proxy.faultCounts.size).toBeGreaterThan(0);
      const [master] = s3.processes.masters;
      await kill(master!.command);
      s3.bucket.proxy.calm();
      await s3.processes.restart(master!);
    }
    await cancelling;
    expect((await running.ended()).code).toBe(1);
    expect(await foundAt(s3.bucket, s3.out)).toEqual(NOTHING);
  },
);

test("a step samples the output of the step before, for its ranges", async () => {
  await s3.start();
  s3.folder.write("ranges.ts", RANGES);
  const { code, stderr } = await s3.run("ranges.ts").ended();
  expect(code, stderr).toBe(0);
  expect(await foundAt(s3.bucket, s3.out)).toEqual(whole(await s3.folder.expected("ranges.ts")));
});

test.each([
  ["throws", "throw Error(word)", "Error: "],
  ["takes its thread along", "process.exit(3)", "called process.exit(3)"],
])("a later step that %s leaves nothing, and tells its record", async (_how, code, words) => {
  await s3.start();
  const failing = (pass: string) => gatedSteps(pass).replace("emit(word, half)", code);
  const gated = new GatedJob(s3.folder, "steps", "reduce", { from: 0 }, failing);
  const ended = await s3.run(gated.file).ended();
  expect(ended.code).toBe(1);
  expect(ended.stderr).toContain(words);
  expect(ended.stderr).toMatch(
    /The record: '\p{L}+' \d+\n {2}in partition \d of the output of step 1, /u,
  );
  expect(await foundAt(s3.bucket, s3.out)).toEqual(NOTHING);
});

// These come last, because they need other clusters.
test.each([
  ["map", 1],
  ["reduce", 1],
  ["reduce", 3],
] as const)(
  "the leader killed in the %s phase of a step between, one of %i",
  async (phase, masters) => {
    // On a busy machine, a worker must not be declared lost for a late answer.
    await s3.start(masters, { pingTimeout: "10m" });
    const gated = steps(phase);
    const running = s3.run(gated.file);
    await gated.reached(2);
    expect(await between()).not.toEqual([]);
    const leader = await s3.processes.leader();
    await kill(leader.command);
    if (masters === 1) await s3.processes.restart(leader);
    gated.open();
    const { code, stderr } = await running.ended();
    expect(code, stderr).toBe(0);
    expect(gated.repeatedTasks()).toEqual([]);
    expect(await foundAt(s3.bucket, s3.out)).toEqual(await expected(gated));
  },
);
