/** The job's code ends its thread, in every possible way, or never returns. */

import { totalmem } from "node:os";
import { gzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { Command } from "./support/command.ts";
import { FILL_HEAP } from "./support/fill-heap.ts";
import { jobFile, RunFolder } from "./support/run-folder.ts";
import {
  failedAttempts,
  failJob,
  failOnce,
  STRINGS_TO_INTS,
  textJob,
  WORDS,
} from "./support/text-job.ts";

describe("the job's code ends its thread", () => {
  test("process.exit: the message has the line, the record and the console output", async () => {
    const failed = await failJob(`${STRINGS_TO_INTS}
  map(_position, line, emit) {
    console.error("about to go");
    if (line.startsWith("beta")) process.exit(3);
    emit(line, 1);
  },
  reduce: sum,`);
    expect(failed.error.code).toBe("THREAD_DIED");
    expect(failed.error.message).toContain("The job's code called process.exit(3).");
    expect(failed.error.message).toContain(
      '> 7 |     if (line.startsWith("beta")) process.exit(3);',
    );
    expect(failed.error.message).toMatch(/The record: beta two\n {2}in \S+, at byte 10/);
    expect(failed.error.message).toContain("  about to go\n  about to go\n");
    expect(failedAttempts(failed)).toHaveLength(4);
  });

  test("a heap that grows past its limit", async () => {
    // Only one of the many slots is used, but all share the machine's memory, so each has a small
    // heap.
    const failed = await failJob(
      `${STRINGS_TO_INTS}
  map(_position, line, emit) {
    if (line.startsWith("beta")) { ${FILL_HEAP} }
    emit(line, 1);
  },
  reduce: sum,`,
      { slots: 1000, maxAttempts: 1 },
    );
    expect(failed.error.code).toBe("THREAD_DIED");
    expect(failed.error.message).toContain("ran out of memory: the heap limit is 256 MB.");
    expect(failed.error.message).toMatch(/The record: beta two\n {2}in \S+, at byte 10/);
  });

  test.each([
    [
      "a Map that grows from record to record",
      "for (let i = 0; i < 1000; i++) kept.set(kept.size, i);",
      "",
    ],
    [
      "an array that grows from record to record",
      "for (let i = 0; i < 1000; i++) list.push(i + 0.5);",
      "",
    ],
    ["the values of a key", "", "list.push(new Array(1000).fill(0.5));"],
  ])("%s, in a heap too small for it: the thread ends, and the job goes on", async (...how) => {
    const [, inMap, inReduce] = how;
    const job = jobFile({
      before: "const kept = new Map(); const list = [];",
      definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit, { attempt }) {
    if (attempt.attempt === 0) { ${inMap} }
    emit(line, 1);
  },
  reduce(_key, values, emit, { attempt }) {
    let count = 0;
    for (const _value of values) { count++; if (attempt.attempt === 0) { ${inReduce} } }
    emit(count);
  },`,
    });
    using folder = new RunFolder({ "job.ts": job, "in/text.txt": "line\n".repeat(200_000) });
    // Runs in a process of its own, which an error here would end. The buffers leave each slot the
    // smallest heap, 256 MB. Many slots would do that too, but each could get a part of the map.
    const slots = String(Math.ceil(totalmem() / 16e9));
    const call = ["run", "job.ts", "in", "-o", "out", "--slots", slots, "--memory", "16GB"];
    const { code, stderr } = await new Command(folder.path, call).ended();
    const phase = inMap === "" ? "reduce" : "map";
    expect(stderr).toContain(`${phase} 0, attempt 0 failed: The thread ran out of memory`);
    expect(folder.read("out/part-00000")).toBe("line\t200000\n");
    expect(code).toBe(0);
  });

  test("an endless loop, and a promise that never settles", async () => {
    for (const wait of ["for (;;);", "await new Promise(() => {});"]) {
      const failed = await failJob(
        `${STRINGS_TO_INTS}
  async map(_position, line, emit) {
    if (line.startsWith("beta")) ${wait}
    emit(line, 1);
  },
  reduce: sum,`,
        { taskTimeoutMs: 1000, maxAttempts: 1 },
      );
      expect(failed.error.code).toBe("TASK_TIMEOUT");
      expect(failed.error.message).toContain("No progress for 1 s");
      expect(failed.error.message).toContain("--task-timeout");
      expect(failed.error.message).toMatch(/The record: beta two\n {2}in \S+, at byte 10/);
    }
  });

  test("in reduce: the message names the key and the remedy", async () => {
    for (const [end, words] of [
      ["process.exit(3);", "The job's code called process.exit(3)."],
      ["for (;;);", "No progress for 1 s"],
    ] as const) {
      const failed = await failJob(
        `${STRINGS_TO_INTS}
${WORDS}
  reduce(key, values, emit) {
    if (key === "three") ${end}
    emit(1);
  },`,
        { taskTimeoutMs: 1000, maxAttempts: 1 },
      );
      expect(failed.error.message).toContain(words);
      expect(failed.error.message).toContain("The record: key 'three'\n");
      expect(failed.error.message).toContain("pass --skip-bad-records N");
    }
  });

  test("with a full temporary folder of the system, and a work folder", async () => {
    using folder = new RunFolder({
      "in/text.txt.gz": gzipSync("alpha\nbeta\n"),
      "job.ts": textJob(`${STRINGS_TO_INTS}
  map(_position, line) { if (line === "beta") process.exit(3); },
  reduce: sum,`),
    });
    const call = ["run", "job.ts", "in", "-o", "out", "--work-dir", "work", "--max-attempts", "1"];
    const env = { ...process.env, TMPDIR: folder.at("nowhere") };
    const { code, stderr } = await new Command(folder.path, call, false, env).ended();
    expect(stderr).toContain("The record: beta\n  in ");
    expect(code).toBe(1);
  });

  test("a slow function with progress is not ended", async () => {
    // Each line takes far less than the timeout, and all lines together take longer.
    using folder = new RunFolder({
      "in/text.txt": "line\n".repeat(24),
      "job.ts": textJob(`${STRINGS_TO_INTS}
  async map(_position, line, emit) {
    await new Promise((resolve) => setTimeout(resolve, 50));
    emit(line, 1);
  },
  reduce: sum,`),
    });
    expect(failedAttempts(await folder.run({ taskTimeoutMs: 1000 }))).toEqual([]);
  });

  test.each([
    ["a promise that rejects and nobody awaits", 'void Promise.reject(new Error("lost"));'],
    ["a timer that throws", 'setTimeout(() => { throw new Error("lost"); }, 1); await pause(9);'],
  ])("%s: the message has the line", async (_what, statement) => {
    const failed = await failOnce(`${STRINGS_TO_INTS}
  async map(_position, line, emit) {
    const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
    ${statement}
    emit(line, 1);
  },
  reduce: sum,`);
    expect(failed.error.code).toBe("USER_CODE");
    expect(failed.error.message).toContain("Error: lost");
    expect(failed.error.message).toContain("Uncaught error");
    expect(failed.error.message).toContain("> 7 |     ");
  });

  test("a promise that rejects after the last record of its task", async () => {
    const failed = await failJob(`${STRINGS_TO_INTS}
  map(_position, line, emit) {
    void Promise.reject(new Error("lost"));
    emit(line, 1);
  },
  reduce: sum,`);
    expect(failed.error.message).toContain("Error: lost");
    expect(failed.error.message).toContain("> 6 |     ");
  });

  test("a promise that nobody awaits: no record is blamed, and none is skipped", async () => {
    for (const skipBadRecords of [0, 5]) {
      const failed = await failJob(
        `${STRINGS_TO_INTS}
  map(_position, line, emit) {
    if (line.startsWith("beta")) void Promise.reject(new Error("lost"));
    emit(line, 1);
  },
  reduce: sum,`,
        { skipBadRecords },
      );
      const { message } = failed.error;
      expect(message).toContain("in a promise that was not awaited: Error: lost\n");
      expect(message).toContain("Await everything that the job's functions start");
      expect(message).toContain('> 6 |     if (line.startsWith("beta"))');
      expect(message).not.toContain("The record:");
      expect(message).not.toContain("--skip-bad-records");
      expect(failedAttempts(failed)).toHaveLength(4);
    }
  });

  test("a promise that is awaited: its record is blamed", async () => {
    const failed = await failOnce(`${STRINGS_TO_INTS}
  async map(_position, line, emit) {
    const later = async () => { await null; throw new Error("lost"); };
    if (line.startsWith("beta")) await later();
  },
  reduce: sum,`);
    expect(failed.error.message).toContain("\n\nError: lost\n");
    expect(failed.error.message).toContain("The record: beta two\n");
  });
});
