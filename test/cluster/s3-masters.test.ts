/**
 * Masters are killed while a job with its output on S3 runs or is published. The next leader
 * completes the job, whatever the endpoint has done by then, and a reader finds one output with the
 * bytes of the sequential executor.
 */

import type { IncomingMessage } from "node:http";
import { describe, expect, test } from "vitest";
import { jobFile } from "../integration/support/run-folder.ts";
import type { Fault } from "../support/s3/fault-proxy.ts";
import { kill } from "./support/cluster-processes.ts";
import { GatedJob } from "./support/gated-job.ts";
import { S3Cluster } from "./support/s3-cluster.ts";
import { foundAt, whole } from "./support/s3-output.ts";

const s3 = S3Cluster.forTests();

/** Kills the leader, and restarts it if it is the only master. */
async function killLeader(): Promise<void> {
  const leader = await s3.processes.leader();
  await kill(leader.command);
  if (s3.processes.masters.length === 1) await s3.processes.restart(leader);
}

describe.each([1, 3])("the leader of %i killed", (masters) => {
  test.each([
    ["map", 5],
    ["reduce", 2],
  ] as const)("in the %s phase: nothing is done again", async (phase, attempts) => {
    // On a busy machine, a worker must not be declared lost for a late answer.
    await s3.start(masters, { pingTimeout: "10m" });
    const gated = new GatedJob(s3.folder, phase, phase, { from: phase === "map" ? 3 : 0 });
    const running = s3.run(gated.file);
    await gated.reached(attempts);
    await killLeader();
    gated.open();
    const { code, stderr } = await running.ended();
    expect(code, stderr).toBe(0);
    expect(gated.repeatedTasks()).toEqual([]);
    expect(await foundAt(s3.bucket, s3.out)).toEqual(whole(await s3.folder.expected()));
  });
});

type IsAsked = (request: { method: string; url: string }) => boolean;
const isFinish: IsAsked = ({ method, url }) => method === "POST" && url.includes("uploadId=");
const isCommit: IsAsked = ({ method, url }) => method === "PUT" && url.includes("/_SUCCESS");
const isMarkGone: IsAsked = ({ method, url }) => method === "DELETE" && url.includes("/_runs/");

/** Blocks the first matching request and all later ones. Resolves when that request has come. */
async function blockFrom(isAsked: IsAsked, first: Fault): Promise<void> {
  await new Promise<void>((resolve) => {
    let hasCome = false;
    s3.bucket.proxy.plan = ({ method = "", url = "" }: IncomingMessage) => {
      if (hasCome) return "reset before";
      if (!isAsked({ method, url })) return undefined;
      hasCome = true;
      resolve();
      return first;
    };
  });
}

describe("a master killed while it publishes, ", () => {
  test.each([
    ["before it could finish an upload", isFinish, "reset before"],
    ["when it had finished one, and did not know", isFinish, "answer lost"],
    ["before it could write the manifest", isCommit, "reset before"],
    ["when it had written the manifest, and did not know", isCommit, "answer lost"],
    ["before it could take its mark away", isMarkGone, "reset before"],
    ["when it had taken its mark away, and did not know", isMarkGone, "answer lost"],
  ] as const)("%s", async (_when, isAsked, first) => {
    await s3.start();
    const [master] = s3.processes.masters;
    // The output of an earlier run exists, so it has to be replaced.
    s3.out = "published";
    const keys = () => s3.bucket.keys(`${s3.out}/`);
    if ((await keys()).length === 0) expect((await s3.run("word-count.ts").ended()).code).toBe(0);
    const before = await keys();
    const blocked = blockFrom(isAsked, first);
    const running = s3.run("word-count.ts", "--overwrite");
    await blocked;
    await kill(master!.command);
    s3.bucket.proxy.calm();
    await s3.processes.restart(master!);
    const { code, stderr } = await running.ended();
    expect(code, stderr).toBe(0);
    expect(await foundAt(s3.bucket, s3.out)).toEqual(whole(await s3.folder.expected()));
    const after = await keys();
    expect(after.filter((key) => before.includes(key))).toEqual([`${s3.out}/_SUCCESS`]);
    const states = (await s3.processes.jobs()).map(({ state }) => state);
    expect(new Set(states)).toEqual(new Set(["succeeded"]));
  });
});

/** Each map writes a line to the console, and has a bad record. */
const NOISY = (pass: string) =>
  jobFile({
    before: pass,
    definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map({ offset }, line, emit) {
    if (offset === 0) { console.log("began"); throw new Error("never"); }
    emit(line, 1);
  },
  reduce(_line, ones, emit, context) { pass(context); let n = 0; for (const one of ones) n += one; emit(n); },`,
  });

test("the output contains bad records and console output that a dead leader had received", async () => {
  await s3.start();
  const gated = new GatedJob(s3.folder, "noisy", "reduce", { from: 0 }, NOISY);
  const running = s3.run(gated.file, "--skip-bad-records", "10");
  await gated.reached(2);
  await killLeader();
  gated.open();
  const { code, stderr } = await running.ended();
  expect(code, stderr).toBe(0);
  const { names } = await foundAt(s3.bucket, s3.out);
  const left = names.filter((name) => name.startsWith("_"));
  expect(left.filter((name) => name.startsWith("_bad/RUN/map-"))).toHaveLength(2);
  expect(left.filter((name) => name.startsWith("_logs/RUN/map-"))).toHaveLength(2);
  expect(left.filter((name) => !/^_(bad|logs|SUCCESS)/.test(name))).toEqual([]);
});

test("a leader that was suspended while it published does not remove the output of its successor", async () => {
  await s3.start(3);
  const blocked = blockFrom(isFinish, "no answer");
  const running = s3.run("word-count.ts");
  await blocked;
  const leader = await s3.processes.leader();
  leader.command.process.kill("SIGSTOP");
  s3.bucket.proxy.calm();
  const { code, stderr } = await running.ended();
  expect(code, stderr).toBe(0);
  const expected = whole(await s3.folder.expected());
  expect(await foundAt(s3.bucket, s3.out)).toEqual(expected);
  leader.command.process.kill("SIGCONT");
  await leader.command.shows("is no longer the leader");
  expect(await foundAt(s3.bucket, s3.out)).toEqual(expected);
});
