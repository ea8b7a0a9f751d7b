/**
 * The history of a cluster, as a client of the pages sees it: all attempts of a job whose leader
 * died, all runs after all masters were started again, and a master that fetches what it lacks.
 */

import { readdirSync, writeFileSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { Cluster } from "../../src/cluster/client/cluster.ts";
import { clusterRuns } from "../../src/cluster/client/cluster-runs.ts";
import { parseAddress } from "../../src/cluster/rpc/security/address.ts";
import { unpackAttempts } from "../../src/history/attempt-table.ts";
import type { RunRecord, RunSummary } from "../../src/history/run-record.ts";
import type { RunSource } from "../../src/history/run-source.ts";
import { RunStore } from "../../src/history/store/run-store.ts";
import type { LedCluster } from "../../src/pages/api.ts";
import { jobFile } from "../integration/support/run-folder.ts";
import { runOfReport } from "../support/pages/run-of-report.ts";
import type { ClusterFolder } from "./support/cluster-folder.ts";
import { type ClusterProcesses, kill } from "./support/cluster-processes.ts";
import { GatedJob } from "./support/gated-job.ts";
import { ReusableCluster } from "./support/reusable-cluster.ts";

const THROWS = jobFile({
  definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit) {
    if (line.includes("abc")) throw new Error("no good");
    emit(line, 1);
  },
  reduce: sum,`,
});

/** A map takes 50 ms, and ten times as long in the process $SLOW. */
const UNEVEN = jobFile({
  definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit) {
    const ms = process.env.SLOW === String(process.pid) ? 500 : 50;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
    emit(line, 1);
  },
  reduce: sum,`,
});

const kept = ReusableCluster.forTests();
const { signal } = new AbortController();
let folder: ClusterFolder;
let cluster: ClusterProcesses;
let client: Cluster | undefined;

beforeEach(() => {
  folder = kept.folder;
});
afterEach(() => {
  client?.close();
  client = undefined;
});

function connect(options: { readonly mayCancel?: boolean } = {}): RunSource {
  const addresses = cluster.masters.map(({ address }) => parseAddress("a master", address));
  client = new Cluster({ addresses, tls: undefined });
  return clusterRuns(client, options);
}

/** The record of a run, with its only step. */
async function recordOf(source: RunSource, { id }: Pick<RunSummary, "id">): Promise<RunRecord> {
  const record = await source.read(id, signal);
  if (record === undefined) throw new Error(`Nothing is kept of ${id}.`);
  return record;
}

function attemptsOf({ steps }: RunRecord) {
  return steps.flatMap(({ attempts }) => unpackAttempts(attempts));
}

/** Waits until the history in the folder of each master has these runs. */
async function allKeep(ids: readonly string[]): Promise<void> {
  for (const { id } of cluster.masters) {
    const names = () => readdirSync(folder.at(`master-${id}/history/runs`));
    const has = () => ids.every((run) => names().some((name) => name.includes(`.${run}.`)));
    await expect.poll(has, { message: cluster.said() }).toBe(true);
  }
}

describe("the history of a cluster", () => {
  test("has each attempt of a job whose leader was killed, and what it took", async () => {
    cluster = await kept.get(2, { masters: 3, pingTimeout: "10s" });
    const gated = new GatedJob(folder, "killed", "map", { from: 2 });
    const begun = cluster.begin(gated.file);
    await gated.reached(4);
    const source = connect();
    const [live] = await source.list(signal);
    expect(live).toMatchObject({ name: "killed", state: "running" });
    const before = attemptsOf(await recordOf(source, live!));
    expect(before.map(({ outcome }) => outcome).sort()).toEqual([
      ...["running", "running", "succeeded", "succeeded"],
    ]);
    await kill((await cluster.leader()).command);
    await cluster.leader();
    gated.open();
    await cluster.output(begun);
    const record = await recordOf(source, live!);
    // The gate of this job keeps a variable. The second leader must not repeat the warning.
    const warnings = [expect.stringContaining('"last" changes from record to record')];
    expect(record).toMatchObject({ state: "succeeded", isLocal: false, files: 2, warnings });
    expect(record.command.slice(0, 3)).toEqual(["sheaf", "run", gated.file]);
    expect(record.findings.map(({ rule }) => rule)).not.toContain("slow-worker");
    const [step] = record.steps;
    expect(step!.workers.map(({ name }) => name).sort()).toEqual(["w1", "w2"]);
    const attempts = attemptsOf(record);
    const tasks = attempts.map(({ phase, task }) => `${phase} ${task}`);
    expect(tasks.sort()).toEqual([
      ...Array.from({ length: step!.maps }, (_, task) => `map ${task}`),
      ...Array.from({ length: step!.reduces }, (_, task) => `reduce ${task}`),
    ]);
    expect(attempts.every(({ outcome, runMs }) => outcome === "succeeded" && runMs > 0)).toBe(true);
    const received = step!.partitions.records.reduce((sum, records) => sum + records, 0);
    expect(received).toBe(step!.counters.REDUCE_INPUT_RECORDS);
    expect(step!.keys[0]).toMatchObject({ key: expect.any(String), records: 800 });
  });

  test("is there after all masters were started again, and each fetches what it lacks", async () => {
    cluster = await kept.get(2, { masters: 3, pingTimeout: "10s" });
    await cluster.output(cluster.begin("word-count.ts"));
    const [run] = await connect().list(signal);
    await allKeep([run!.id]);
    client!.close();
    const record = await recordOf(connect(), run!);
    for (const { command } of cluster.masters) await kill(command);
    // A run that the state has forgotten, in the history of one master.
    const forgotten = { ...record, id: "j-0123456789ab", name: "forgotten", submittedMs: 1e12 };
    new RunStore(folder.at("master-2/history")).save(forgotten);
    for (const master of cluster.masters) await cluster.restart(master);
    await cluster.leader();
    await allKeep([run!.id, forgotten.id]);
    const source = connect();
    const runs = await source.list(signal);
    expect(runs.map(({ id }) => id)).toContain(run!.id);
    expect(runs.at(-1)).toMatchObject({ id: forgotten.id, name: "forgotten" });
    expect(await source.read(run!.id, signal)).toEqual(record);
    expect(await source.read("j-ba9876543210", signal)).toBeUndefined();
  });

  test("tells why a job has failed, and has nothing of its environment", async () => {
    cluster = await kept.get(2, { masters: 3, pingTimeout: "10s" });
    folder.write("throws.ts", THROWS);
    const { command } = cluster.begin(
      "throws.ts",
      "--max-attempts",
      "2",
      "--env",
      "SECRET=abc-xyz",
    );
    expect((await command.ended()).code).not.toBe(0);
    const source = connect();
    const [run] = await source.list(signal);
    expect(run).toMatchObject({ name: "throws", state: "failed", error: { code: "USER_CODE" } });
    const record = await recordOf(source, run!);
    const failed = attemptsOf(record).filter(({ outcome }) => outcome === "failed");
    expect(failed.length).toBeGreaterThanOrEqual(2);
    expect(record.steps[0]!.failures[0]).toMatchObject({ failure: { message: "Error: no good" } });
    expect(record.steps[0]!.failedCounters!.MAP_INPUT_RECORDS).toBeGreaterThanOrEqual(
      failed.length,
    );
    expect(JSON.stringify(record)).not.toContain("abc-xyz");
  });

  test("names a slow worker at the end of the run, and in its report", async () => {
    cluster = await kept.get(2, { masters: 3, pingTimeout: "10s" });
    folder.write("uneven.ts", UNEVEN);
    folder.write("lines/a.txt", `${"x".repeat(4095)}\n`.repeat(70));
    const slow = cluster.workers[1]!;
    const flags = ["--no-backups", "--env", `SLOW=${slow.process.pid}`, "--report", "uneven.html"];
    const { ended } = await cluster.output(
      cluster.beginOn(folder.at("lines"), "uneven.ts", ...flags),
    );
    expect(ended.stderr).toMatch(
      new RegExp(`slow +${cluster.nameOf(slow)} was [\\d.]+ times slower`),
    );
    const report = runOfReport(folder.read("uneven.html"));
    expect(report).toMatchObject({ isLocal: false, findings: [{ rule: "slow-worker" }] });
  });

  test("that cannot be written harms no job", async () => {
    cluster = await kept.get(1, { masters: 1 });
    writeFileSync(folder.at("master-1/history"), "in the way");
    await cluster.output(cluster.begin("word-count.ts"));
    await cluster.master.shows("Cannot keep the record of a run");
    const source = connect();
    const [run] = await source.list(signal);
    expect(run).toMatchObject({ name: "word-count", state: "succeeded" });
    expect((await recordOf(source, run!)).sums.inputRecords).toBe(800);
  });
});

describe("a running job", () => {
  test("that waits tells why, and can be cancelled", async () => {
    cluster = await kept.get(1, { masters: 1 });
    const gated = new GatedJob(folder, "busy", "map");
    const begun = cluster.begin(gated.file);
    await gated.reached(1);
    const waiting = cluster.begin("word-count.ts");
    const source = connect({ mayCancel: true });
    const latest = async () => (await source.list(signal))[0];
    await expect.poll(latest).toMatchObject({ name: "word-count", waits: "for a slot" });
    const view = (await source.cluster!(signal)) as LedCluster;
    expect(view.waits).toContainEqual(
      expect.objectContaining({ name: "word-count", what: "6 maps", forWhat: "a slot" }),
    );
    expect(view.busy!.at(-1)!.slots).toBeGreaterThan(0);
    expect(view.workers).toMatchObject([{ slots: 1, running: 1, jobs: [expect.any(String)] }]);
    expect(view.workers[0]!.memory).toBeGreaterThan(0);
    const run = (await latest())!;
    expect((await recordOf(source, run)).state).toBe("waiting");
    await source.cancel!(run.id, signal);
    expect((await waiting.command.ended()).code).not.toBe(0);
    await expect.poll(latest).toMatchObject({ id: run.id, state: "cancelled" });
    gated.open();
    await cluster.output(begun);
  });
});
