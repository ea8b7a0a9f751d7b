/**
 * `audit`: some tasks of a run run again, and the run warns of those that give other results.
 */

import { readFileSync, writeFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { withoutDifference } from "../../src/history/audit-warning.ts";
import { sampleOf } from "../../src/local/audit/audit-step.ts";
import { sheaf } from "./support/command.ts";
import { randomInput, randomJob, settings } from "./support/random-job.ts";
import { jobFile, RunFolder, type RunResult } from "./support/run-folder.ts";

const RANDOM_JOBS = Number(process.env.SHEAF_RANDOM_JOBS ?? 8);
const LINES = Array.from({ length: 3000 }, (_, i) => `word${(i * 7919) % 500} ${i}`).join("\n");

/** Runs a job with all of its tasks twice. */
async function audited(definition: string, before?: string): Promise<RunResult> {
  const job = jobFile({ definition, ...(before !== undefined && { before }) });
  using folder = new RunFolder({ "job.ts": job, "in/a.txt": `${LINES}\n` });
  const result = await folder.run({ audit: 1, splitBytes: 16 * 1024 });
  expect(folder.leftovers(folder.at("none"))).toEqual([]);
  return result;
}

function warningsOf({ events }: RunResult): string[] {
  return events.flatMap((event) => (event.type === "warning" ? [event.message] : []));
}

function auditWarnings(result: RunResult): string[] {
  return warningsOf(result).filter((message) => message.includes("when it ran again"));
}

describe("an audit", () => {
  test("finds nothing in a job whose functions depend on their arguments alone", async () => {
    const definition = `  input: text(),
  intermediate: { key: string(), value: float() },
  partition: range(),
  async map(_position, line, emit, { count }) {
    const [word, number] = line.split(" ");
    const day = new Date(Number(number) * 1e7);
    if (day.constructor !== Date || !(day instanceof Date)) throw new Error("no Date");
    count("lines");
    emit(word, day.getTime() / 7);
  },
  combine: { reduce: (_word, values, emit) => emit(Math.max(...values)) },
  reduce: (_word, values, emit) => emit(Math.max(...values)),`;
    expect(warningsOf(await audited(definition))).toEqual([]);
  });

  test("finds nothing in random jobs, which are deterministic", async () => {
    let audits = 0;
    await fc.assert(
      fc.property(randomJob, randomInput, settings, async ({ source }, input, setting) => {
        using folder = new RunFolder({ "job.ts": source, ...input });
        expect(auditWarnings(await folder.run({ ...setting, audit: 1 }))).toEqual([]);
        audits++;
      }),
      { numRuns: RANDOM_JOBS, seed: 7 },
    );
    expect(audits).toBe(RANDOM_JOBS);
  });

  test("finds nothing where the memory of a slot is too small for its records", async () => {
    const result = await audited(`  input: text(),
  intermediate: { key: string(), value: string() },
  map: (_position, line, emit) => emit(line.split(" ")[0], line.padEnd(20_000, line)),
  combine: { reduce: (_word, values, emit) => emit([...values].sort().at(-1)) },
  reduce: (_word, values, emit) => emit([...values].sort().at(-1).slice(0, 20)),`);
    const spills = result.events.map((event) => (event.type === "progress" ? event.map.spills : 0));
    expect(Math.max(...spills)).toBeGreaterThan(0);
    expect(warningsOf(result)).toEqual([]);
  });

  test("gives a sink its results once", async () => {
    const result = await audited(
      `  input: text(),
  intermediate: { key: string(), value: int() },
  map: (_position, line, emit) => emit(line, 1),
  reduce: sum,
  output: sinkOutput({
    async write(batches, { partition }) {
      for await (const batch of batches);
      writeFileSync(import.meta.dirname + "/sink-" + partition, "once", { flag: "wx" });
    },
  }),`,
      'import { sinkOutput } from "sheaf";',
    );
    expect(warningsOf(result)).toEqual([]);
  });

  test("names the task, the key and the line of a random number", async () => {
    const result = await audited(`  input: text(),
  intermediate: { key: string(), value: float() },
  map(_position, line, emit) {
    emit("same", 1);
    if (line.endsWith(" 5")) emit("some", Math.random());
  },
  reduce: max,`);
    expect(warningsOf(result)).toEqual([
      expect.stringMatching(
        /^The map task 0 gave another result when it ran again: the key 'some' had 0\.\d+, and then 0\.\d+\. The job calls Math\.random\(\) at job\.ts:7\.$/,
      ),
    ]);
  });

  test("shows the record of a reduce whose part differs, and the clock that it asks", async () => {
    const result = await audited(
      `  input: text(),
  intermediate: { key: string(), value: string() },
  map: (_position, line, emit) => emit(line.split(" ")[0], line),
  reduce(key, _values, emit) {
    emit(key === "word7" ? String(new Date().getTime() + performance.now()) : "same");
  },`,
    );
    const [warning, ...others] = warningsOf(result);
    expect(warning).toMatch(/^The reduce task \d gave another result .*: the key 'word7' had '\d/);
    expect(warning).toMatch(
      /The job calls new Date\(\) at job\.ts:7, performance\.now\(\) at job\.ts:7\./,
    );
    expect(others).toEqual([]);
  });

  test("says what to look for where the job asks neither a clock nor for chance", async () => {
    const result = await audited(
      `  input: text(),
  intermediate: { key: string(), value: int() },
  map: (_position, line, emit) => { if (line.endsWith(" 5")) emit("calls", ++calls); },
  reduce: max,`,
      "let calls = Number(process.hrtime.bigint() % 1_000_000_007n);",
    );
    expect(warningsOf(result)[0]).toContain('"calls" changes from record to record');
    expect(warningsOf(result)[1]).toContain("the order of a Set or of answers, or a variable");
  });

  test("warns of a task that fails the second time, and the run goes on", async () => {
    const result = await audited(
      `  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit, { attempt }) {
    if (attempt.task === 1 && attempt.attempt > 0) throw new Error("only once");
    emit(line, 1);
  },
  reduce: sum,`,
    );
    expect(warningsOf(result)).toEqual([
      expect.stringContaining(
        "The map task 1 gave another result when it ran again: it failed the second time: Error: only once.",
      ),
    ]);
    expect(result.text.split("\n")).toHaveLength(3001);
  });

  test("of the command line tells in the summary how many tasks ran twice", async () => {
    const job = jobFile({
      definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map: (_position, line, emit) => emit(line, 1),
  reduce: sum,`,
    });
    using folder = new RunFolder({ "job.ts": job, "in/a.txt": "one\n" });
    const call = ["run", "job.ts", "in", "-o", "out", "-R", "1"];
    const { stderr } = await sheaf(folder.path, ...call, "--audit", "5%");
    expect(stderr).toContain("  audit    2 tasks ran twice, with the same results\n");
    expect(readFileSync(folder.at("out/part-00000"), "utf8")).toBe("one\t1\n");
    const refused = await sheaf(folder.path, ...call, "--audit", "0");
    expect(refused.stderr).toContain("--audit takes a share of the tasks, such as 5% or 0.05");
    expect(refused.code).toBe(2);
  });
});

test("sampleOf takes the share of the tasks, at least one, and each once", async () => {
  const share = fc.double({ min: 0.001, max: 1, noNaN: true });
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 500 }), share, (count, part) => {
      const sample = sampleOf(count, part);
      expect(sample).toHaveLength(Math.max(1, Math.round(count * part)));
      expect(new Set(sample).size).toBe(sample.length);
      expect(sample.every((index) => index >= 0 && index < count)).toBe(true);
    }),
    { seed: 1 },
  );
});

describe("an audit of a dataset", () => {
  async function auditOf(program: string): Promise<{ warnings: string[]; delivered: string }> {
    const job = `import { appendFileSync } from "node:fs";
import { from, outputs, sinkOutput, text } from "sheaf";
const rows = from(text()).map((line) => ({ word: line.split(" ")[0], n: 1 }));
${program}`;
    using folder = new RunFolder({ "job.ts": job, "in/a.txt": "a\nb\na\n", delivered: "" });
    writeFileSync(
      folder.at("job.ts"),
      job.replace("DELIVERED", JSON.stringify(folder.at("delivered"))),
    );
    const result = await folder.run({ audit: 1, partitions: 1 });
    expect(warningsOf(result).map(withoutDifference).join()).not.toContain("word:");
    return {
      warnings: auditWarnings(result),
      delivered: readFileSync(folder.at("delivered"), "utf8"),
    };
  }

  test("names the line of a step that depends on chance, and gives a sink nothing twice", async () => {
    const { warnings, delivered } = await auditOf(`export default rows.groupBy("word").count()
  .map(({ word }) => ({ word, x: Math.random() }))
  .write(sinkOutput({ async write(batches) {
    for await (const batch of batches) appendFileSync(DELIVERED, "x".repeat(batch.length));
  } }));`);
    expect(warnings).toEqual([
      expect.stringMatching(
        /^The reduce task 0 of job.ts:4 groupBy .*: it gave \{ word: 'a'.* Math.random\(\) at job.ts:5\.$/,
      ),
    ]);
    expect(delivered).toBe("xx");
  });

  test("finds a function that changes a record which another branch uses", async () => {
    const { warnings } = await auditOf(`const own = rows.map((row) => structuredClone(row));
export default outputs({
  a: own.mapAsync(async (row) => ({ n: row.n++ })).write({ format: "ndjson" }),
  b: own.mapAsync(async (row) => ({ n: row.n++ })).write({ format: "ndjson" }),
});`);
    expect(warnings).toEqual([expect.stringContaining("a record which another branch uses too")]);
    expect(warnings[0]).toContain("it gave { n: 2 }, and then { n: 1 }.");
  });
});
