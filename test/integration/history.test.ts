/** What `sheaf run` keeps of its runs on this machine, and what others can read of it. */

import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { stateFolder } from "../../src/base/paths/user-folders.ts";
import { unpackAttempts } from "../../src/history/attempt-table.ts";
import type { RunRecord } from "../../src/history/run-record.ts";
import { localRuns } from "../../src/history/store/local-runs.ts";
import { RunStore } from "../../src/history/store/run-store.ts";
import { Command, type Ended } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";
import { textJob } from "./support/text-job.ts";

const { signal } = new AbortController();
const LINES = ["red apple", "red rose", "blue sky", "boom"].map((line) => `${line}\n`);
const JOB = textJob(`  intermediate: { key: string(), value: json() },
  map(_position, line, emit, { count }) {
    console.log("saw", line);
    if (process.env.FAIL && line === "boom") throw new Error("no more " + line + " please");
    if (process.env.HANG && line === "boom") for (;;);
    count("lines");
    emit(line.split(" ")[0], line);
  },
  reduce(_key, values, emit) { emit([...values].length); },`);

let folder: RunFolder;
beforeEach(() => {
  folder = new RunFolder({ "in/text.txt": LINES.join(""), "job.ts": JOB });
});
afterEach(() => folder[Symbol.dispose]());

function start(words: readonly string[] = [], env: Record<string, string> = {}): Command {
  const call = ["run", "job.ts", "in", "-o", "out", "--slots", "1", ...words];
  const own = { ...process.env, SHEAF_HISTORY: folder.at("history"), ...env };
  return new Command(folder.path, call, false, own);
}

async function sheaf(words?: readonly string[], env?: Record<string, string>): Promise<Ended> {
  return await start(words, env).ended();
}

/** The record of the only run in the history. */
async function onlyRun(): Promise<RunRecord> {
  const source = localRuns(folder.at("history"));
  const runs = await source.list(signal);
  expect(runs).toHaveLength(1);
  const record = await source.read(runs[0]!.id, signal);
  expect(record).toMatchObject({ id: runs[0]!.id, state: runs[0]!.state });
  return record!;
}

describe("the history of this machine", () => {
  test("has how a run went, and nothing of its records, its keys and its console", async () => {
    expect((await sheaf(["-R", "2", "--env", "SECRET=hidden"])).code).toBe(0);
    const run = await onlyRun();
    expect(run).toMatchObject({
      name: "job",
      state: "succeeded",
      isLocal: true,
      files: 1,
      inputs: ["in"],
      sums: { inputRecords: 4, outputRecords: 3 },
      output: folder.at("out"),
      userCounters: { lines: 4 },
      isWithoutRecords: true,
    });
    expect(run.command.join(" ")).toBe("sheaf run job.ts in -o out --slots 1 -R 2 --env SECRET");
    const [step] = run.steps;
    expect(step).toMatchObject({ maps: 1, reduces: 2, workers: [{ slots: 1 }] });
    expect(step?.partitions.records.reduce((a, b) => a + b)).toBe(4);
    expect(step?.keys.map(({ records }) => records)).toEqual([2]);
    const rows = unpackAttempts(step!.attempts);
    expect(rows.map(({ phase, outcome }) => `${phase} ${outcome}`)).toEqual([
      ...["map succeeded", "reduce succeeded", "reduce succeeded"],
    ]);
    expect(everything()).not.toMatch(/apple|blue|hidden|saw/);
  });

  test("has the excerpts, if its user says so", async () => {
    expect((await sheaf([], stateIn("records"))).code).toBe(0);
    const source = localRuns(stateFolder(stateIn("records")));
    const [summary] = await source.list(signal);
    const run = await source.read(summary!.id, signal);
    expect(run?.steps[0]?.keys).toEqual([{ key: "red", records: 2, partition: 0 }]);
  });

  test("has why a run failed, without what the error quotes", async () => {
    expect((await sheaf([], { FAIL: "1" })).code).toBe(1);
    const run = await onlyRun();
    expect(run).toMatchObject({ state: "failed", error: { code: "USER_CODE" } });
    expect(run.steps[0]).toMatchObject({
      state: "failed",
      failures: [{ count: 4, failure: { record: { ordinal: 3, excerpt: "" } } }],
    });
    expect(unpackAttempts(run.steps[0]!.attempts).map(({ outcome }) => outcome)).toEqual(
      Array(4).fill("failed"),
    );
  });

  test("has a run without an input, but no call that was wrong", async () => {
    expect((await sheaf(["--slots", "none"])).code).toBe(2);
    expect((await sheaf(["--overwrite", "missing"])).code).toBe(2);
    expect(await onlyRun()).toMatchObject({ error: { code: "INPUT_MISSING" }, steps: [] });
  });

  test("has each task of a run in this process", async () => {
    expect((await sheaf(["--inline", "-R", "2"])).code).toBe(0);
    const [step] = (await onlyRun()).steps;
    const rows = unpackAttempts(step!.attempts);
    expect(rows.map(({ phase, task }) => `${phase} ${task}`)).toEqual([
      ...["map 0", "reduce 0", "reduce 1"],
    ]);
  });

  test("gives the console of an attempt while the output of its run stands", async () => {
    await sheaf();
    const { id } = await onlyRun();
    const attempt = { step: 0, iteration: 1, phase: "map" as const, task: 0, attempt: 0 };
    const source = localRuns(folder.at("history"));
    expect(await source.readLog(id, attempt, signal)).toContain("saw red apple\n");
    expect(await source.readLog(id, { ...attempt, task: 1 }, signal)).toBeUndefined();
  });

  test("shows a run that lasts, and one whose process has died as failed", async () => {
    const command = start([], { HANG: "1" });
    const source = localRuns(folder.at("history"));
    await expect.poll(() => source.list(signal)).toMatchObject([{ state: "running" }]);
    const running = await onlyRun();
    expect(unpackAttempts(running.steps[0]!.attempts)).toMatchObject([{ outcome: "running" }]);
    command.process.kill("SIGKILL");
    await command.ended();
    const dead = await onlyRun();
    expect(dead).toMatchObject({ state: "failed", steps: [{ state: "failed" }] });
    expect(dead.error?.message).toContain("The process of the run has died");
    // The next day, another run makes a file of it.
    await new RunStore(folder.at("history")).clean(Date.now() + 2 * 24 * 60 * 60 * 1000);
    expect(readdirSync(folder.at("history/runs")).filter((name) => name.endsWith("live"))).toEqual(
      [],
    );
    expect(await onlyRun()).toEqual(dead);
  });

  test("has a run that its user has cancelled", async () => {
    const command = start([], { HANG: "1" });
    const source = localRuns(folder.at("history"));
    await expect.poll(() => source.list(signal)).toHaveLength(1);
    command.process.kill("SIGINT");
    expect((await command.ended()).code).toBe(130);
    expect(await onlyRun()).toMatchObject({ state: "cancelled", steps: [{ state: "cancelled" }] });
  });

  test.each([
    ["it is switched off", "off"],
    ["its switch is misspelt", "of"],
  ])("is not there if %s", async (_why, value) => {
    const { code, stderr } = await sheaf([], stateIn(value));
    expect({ code, hasWritten: folder.has("state") }).toEqual({ code: 0, hasWritten: false });
    expect(stderr).toContain("done in");
  });

  test("harms no run if it cannot be written", async () => {
    writeFileSync(folder.at("history"), "a file, not a folder");
    const { code, stderr } = await sheaf();
    expect(code).toBe(0);
    expect(stderr).not.toMatch(/error|history|ENOTDIR/i);
    expect(await localRuns(folder.at("history")).list(signal)).toEqual([]);
  });
});

/** The state folder of this system in the folder of the test. */
function stateIn(history: string): Record<string, string> {
  const state = folder.at("state");
  return { SHEAF_HISTORY: history, XDG_STATE_HOME: state, LOCALAPPDATA: state, HOME: state };
}

/** What all files in the history have in them. */
function everything(): string {
  const runs = folder.at("history/runs");
  return readdirSync(runs)
    .map((name) => readFileSync(join(runs, name)))
    .map((bytes) => {
      const rest = bytes.subarray(bytes.indexOf("\n") + 1);
      return `${bytes}${rest[0] === 0x1f ? gunzipSync(rest) : ""}`;
    })
    .join("");
}
