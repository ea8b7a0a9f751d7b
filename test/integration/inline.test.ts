/**
 * `--inline`, except its output, which the equality tests compare: its memory, what the job's
 * functions see, and how it ends.
 */

import { readdirSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { Command } from "./support/command.ts";
import { DEBUGGER } from "./support/debugger.ts";
import { jobFile, RunFolder } from "./support/run-folder.ts";
import { runJob } from "./support/text-job.ts";

const WORD_COUNT = jobFile({
  definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit) { for (const word of line.split(" ")) emit(word, 1); },
  reduce: sum,`,
});

const MIB = 1024 * 1024;

describe("a run in this thread", () => {
  test("needs a heap of a small multiple of its input", async () => {
    const words = Array.from({ length: 1000 }, (_, i) => `w${i * 997}`);
    const text = `${words.join(" ")}\n`.repeat(1200);
    using folder = new RunFolder({ "job.ts": WORD_COUNT, "in/text.txt": text });
    expect(text.length).toBeGreaterThan(8 * MIB);
    // The test limits the heap instead of measuring it, because a heap with free space grows
    // unpredictably. On a busy machine, V8 needs some MiB for garbage that it finds late.
    const heapMiB = 8 + Math.floor((4 * text.length) / MIB);
    const call = ["run", "job.ts", "in", "-o", "out", "--inline"];
    const env = { ...process.env, NODE_OPTIONS: `--max-old-space-size=${heapMiB}` };
    const { code, stderr } = await new Command(folder.path, call, false, env).ended();
    expect(stderr).toContain("1,200,000");
    expect(code).toBe(0);
  });

  test("fails if the job waits for ever", async () => {
    const waiting = WORD_COUNT.replace("map(", "async map(").replace(
      "{ for",
      "{ await new Promise(() => {}); for",
    );
    using folder = new RunFolder({ "job.ts": waiting, "in/text.txt": "one\n" });
    const call = ["run", "job.ts", "in", "-o", "out", "--inline", "--work-dir", "work"];
    const { code, stderr } = await new Command(folder.path, call).ended();
    expect(stderr).toMatch(/^error: The job waits forever: .*\n$/m);
    expect(stderr).not.toMatch(/bug in Sheaf|dist\//);
    expect(code).toBe(1);
    expect(readdirSync(folder.path).sort()).toEqual(["in", "job.ts", "work"]);
    expect(readdirSync(folder.at("work"))).toEqual([]);
  });

  test("has the right context in its functions", async () => {
    const ran = await runJob(
      `  intermediate: { key: string(), value: string() },
  partition: (key) => (key === "alpha" ? 0 : 1),
  map(_position, line, emit, { attempt }) { emit(line.split(" ")[0], attempt.phase); },
  reduce(_key, [phase], emit, { attempt }) {
    emit(phase + " " + attempt.phase + " " + attempt.task + " " + attempt.attempt);
  },`,
      { inline: true },
    );
    expect(ran.text).toBe("alpha\tmap reduce 0 0\nbeta\tmap reduce 1 0\ngamma\tmap reduce 1 0\n");
  });

  test("stops at a breakpoint in the job's own .ts", async () => {
    using folder = new RunFolder({
      "job.ts": WORD_COUNT,
      "in/text.txt": "one two\n",
      "debugger.mjs": DEBUGGER,
    });
    const call = ["run", "job.ts", "in", "-o", "out", "--inline", "--quiet"];
    const preload = `--inspect=127.0.0.1:0 --import ${folder.at("debugger.mjs")}`;
    const env = { ...process.env, NODE_OPTIONS: preload };
    const { code, stdout } = await new Command(folder.path, call, false, env).ended();
    const line = WORD_COUNT.split("\n").findIndex((text) => text.includes("map("));
    expect(stdout).toBe(`paused at ${folder.at("job.ts")}:${line}, where line is one two\n`);
    expect(code).toBe(0);
  });
});
