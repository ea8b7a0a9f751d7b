/**
 * A few records that each take long: every slot gets some of them, whatever the input is, and the
 * output is the same as that of one thread.
 */

import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { jobFile, RunFolder, type RunResult } from "./support/run-folder.ts";

const RECORDS = Array.from({ length: 14 }, (_, i) => `page-${i}`);
/** The reference result, from `run()` in this thread, where the records do not wait. */
const BEFORE = `import { isMainThread, threadId } from "node:worker_threads";
const cell = new Int32Array(new SharedArrayBuffer(4));
function work(record: string, ms = 150) {
  if (isMainThread) return;
  appendFileSync("calls", record + " " + threadId + "\\n");
  Atomics.wait(cell, 0, 0, ms);
}`;
const REST = `intermediate: { key: int(), value: string() },
  result: string(),
  reduce: (_key, values, emit) => emit([...values].join(" ")),`;

/** The records that were processed, each once, and the threads that processed them. */
function callsOf(folder: RunFolder): { readonly records: string[]; readonly threads: number } {
  const calls = readFileSync(folder.at("calls"), "utf8").trim().split("\n");
  const threads = new Set(calls.map((call) => call.split(" ")[1]));
  return { records: calls.map((call) => call.split(" ")[0]!).sort(), threads: threads.size };
}

/** Runs the job on three slots, and compares with one thread. */
async function runBoth(folder: RunFolder, changes = {}): Promise<RunResult> {
  const before = process.cwd();
  process.chdir(folder.path);
  try {
    const usual = { slots: 3, splitBytes: 1024 * 1024, ...changes };
    const spread = await folder.run(usual);
    const { parts } = await folder.run({ ...usual, inline: true, skipBadRecords: 0 });
    expect(spread.parts).toEqual(parts);
    return spread;
  } finally {
    process.chdir(before);
  }
}

const LINES = `${RECORDS.join("\n")}\n`;
const MAP_LINE = `map(_position, line, emit) { work(line); emit(line.length, line); },`;

describe("records that take long", () => {
  test.each<[string, string, Record<string, string | Uint8Array>]>([
    ["lines", `input: text(), ${MAP_LINE}`, { "in/urls.txt": LINES }],
    ["lines of a compressed file", `input: text(), ${MAP_LINE}`, { "in/a.gz": gzipSync(LINES) }],
    [
      "NDJSON",
      "input: ndjson<{ id: string }>(), map(_position, { id }, emit) { work(id); emit(id.length, id); },",
      { "in/a.ndjson": RECORDS.map((id) => `${JSON.stringify({ id })}\n`).join("") },
    ],
    [
      "whole files",
      "input: files(), map(_path, content, emit) { work(content); emit(content.length, content); },",
      Object.fromEntries(RECORDS.map((id) => [`in/${id}`, id])),
    ],
  ])("are spread over the slots: %s", async (_, map, files) => {
    using folder = new RunFolder(files);
    folder.write("job.ts", jobFile({ before: BEFORE, definition: `${map}\n${REST}` }));
    const { result, events } = await runBoth(folder);
    const { records, threads } = callsOf(folder);
    expect(records).toEqual([...RECORDS].sort());
    expect(threads).toBeGreaterThan(1);
    const { MAP_INPUT_RECORDS } = result.counters.task;
    expect(MAP_INPUT_RECORDS).toBe(RECORDS.length);
    const last = events.findLast((event) => event.type === "progress");
    expect(last?.map.tasks).toBeGreaterThan(1);
    expect(last?.map.completed).toBe(last?.map.tasks);
    expect(last?.map.bytes).toBe(last?.map.bytesTotal);
  });

  test("are distributed, also if they come from another step", async () => {
    using folder = new RunFolder({ "in/urls.txt": LINES });
    const first = `const lines = defineJob({ input: text(), intermediate: { key: string(), value: nothing() },
  map(_position, line, emit) { emit(line, undefined); }, reduce: identity });`;
    const map = "map(line, _nothing, emit) { work(line); emit(line.length, line); },";
    const second = `const pages = defineJob({ input: outputOf(lines), ${map} ${REST} });`;
    const file = jobFile({ before: `${BEFORE}\n${first}\n${second}`, definition: "" });
    const modules = file.slice(0, file.indexOf("export default"));
    folder.write("job.ts", `${modules}export default pipeline(lines).step(pages);\n`);
    await runBoth(folder, { partitions: 1 });
    const { records, threads } = callsOf(folder);
    expect(records).toEqual([...RECORDS].sort());
    expect(threads).toBeGreaterThan(1);
  });

  test("do not wait for one that takes longer than all others together", async () => {
    using folder = new RunFolder({ "in/urls.txt": LINES });
    const map = `map(_position, line, emit) {
    work(line, 50);
    // This record ends when all records after it are done.
    while (line === "page-0" && !isMainThread) {
      if (readFileSync("calls", "utf8").split("\\n").length > ${RECORDS.length}) break;
      Atomics.wait(cell, 0, 0, 20);
    }
    emit(1, line);
  },`;
    const definition = `input: text(), ${map}\n${REST}`;
    folder.write("job.ts", jobFile({ before: BEFORE, definition }));
    await runBoth(folder, { taskTimeoutMs: 40_000 });
    expect(callsOf(folder).records).toEqual([...RECORDS].sort());
  });

  test("are divided after a broken file that has used up the limit of bad records", async () => {
    const job = jobFile({ before: BEFORE, definition: `input: text(), ${MAP_LINE}\n${REST}` });
    using folder = new RunFolder({ "in/a.gz": "", "in/urls.txt": LINES, "job.ts": job });
    const before = process.cwd();
    process.chdir(folder.path);
    try {
      const { result } = await folder.run({ slots: 3, splitBytes: 1024 * 1024, skipBadRecords: 1 });
      expect(result.skippedRecords).toBe(1);
      expect(callsOf(folder).records).toEqual([...RECORDS].sort());
    } finally {
      process.chdir(before);
    }
  });

  test("are skipped once if they are bad, or reported with their position", async () => {
    using folder = new RunFolder({ "in/urls.txt": LINES });
    const map = `map(_position, line, emit) { work(line); if (line === "page-11") throw new Error("gone"); emit(1, line); },`;
    folder.write(
      "job.ts",
      jobFile({ before: BEFORE, definition: `input: text(), ${map}\n${REST}` }),
    );
    const usual = { slots: 3, splitBytes: 1024 * 1024, cwd: folder.path };
    const before = process.cwd();
    process.chdir(folder.path);
    try {
      const { result, text } = await folder.run({ ...usual, skipBadRecords: 1 });
      expect(result.skippedRecords).toBe(1);
      expect(text).toBe(`1\t${RECORDS.filter((id) => id !== "page-11").join(" ")}\n`);
      const { error } = await folder.fail({ ...usual, maxAttempts: 1 });
      expect(error.message).toContain(`urls.txt, at byte ${LINES.indexOf("page-11")}`);
    } finally {
      process.chdir(before);
    }
  });
});
