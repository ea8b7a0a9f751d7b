/**
 * The guarantee: if the functions of a job are deterministic, its output has the same bytes as that
 * of the sequential executor, for any job and any number of slots, size of splits and memory.
 */

import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { expectEqual, stableCounters } from "./support/equal-runs.ts";
import { randomInput, randomJob, settings } from "./support/random-job.ts";
import { jobFile, RunFolder } from "./support/run-folder.ts";

const RANDOM_JOBS = Number(process.env.SHEAF_RANDOM_JOBS ?? 8);

const LINES = Array.from({ length: 600 }, (_, i) => `${i % 37} ${(i * 7919) % 600}\n`).join("");

describe("threads have the same output as the sequential executor", () => {
  test("for any job, input, slots and splits", async () => {
    let tried = 0;
    await fc.assert(
      fc.property(
        randomJob,
        randomInput,
        settings,
        settings,
        fc.integer({ min: 1, max: 7 }),
        async ({ source, combines }, input, one, other, partitions) => {
          using folder = new RunFolder({ "job.ts": source, ...input });
          const inline = await folder.run({ partitions, inline: true });
          for (const setting of [one, other]) {
            const threads = await folder.run({ partitions, ...setting });
            expect(threads.parts).toEqual(inline.parts);
            expect(stableCounters(threads, combines)).toEqual(stableCounters(inline, combines));
          }
          tried++;
        },
      ),
      { numRuns: RANDOM_JOBS },
    );
    expect(tried).toBe(RANDOM_JOBS);
  });

  test.each([
    ["count", "float()", "j / 7"],
    ["average", "float()", "j / 7"],
    ["average", "int()", "j"],
    ["quantile([0.1, 0.5])", "float()", "j / 7"],
    ["quantile(0.5, { error: 0.05 })", "float()", "j / 7"],
    ["first", "int()", "j"],
    ["last", "json()", "{ j }"],
    ["distinct", "string()", "String(j % 5)"],
    ["countDistinct", "tuple(int(), string())", 'j % 5, "a"'],
    ["topN(2, ([j]) => j % 7)", "tuple(int(), string())", 'j, "a"'],
  ])("%s of %s", async (reduce, codec, value) => {
    const ran = await expectEqual(
      jobFile({
        before: `import { ${/^\w+/.exec(reduce)![0]} } from "sheaf";`,
        definition: `  input: text(),
  intermediate: { key: int(), value: ${codec} },
  map(_position, line, emit) {
    const [i, j] = line.split(" ").map(Number);
    emit(i, ${codec.startsWith("tuple") ? `[${value}]` : value});
  },
  reduce: ${reduce},`,
      }),
      LINES,
    );
    expect(ran.result.counters.task.REDUCE_INPUT_GROUPS).toBe(37);
  });

  test("min and max of NaN and of both zeros, whose order must not matter", async () => {
    for (const fold of ["min", "max"]) {
      const ran = await expectEqual(
        jobFile({
          definition: `  input: text(),
  intermediate: { key: string(), value: float({ nan: true }) },
  map(_position, line, emit) {
    const [i, j] = line.split(" ").map(Number);
    emit("zeros" + i, j % 2 === 0 ? 0 : -0);
    emit("NaN" + i, j % 3 === 0 ? NaN : j);
  },
  combine: ${fold},
  reduce: ${fold},
  output: textOutput({ line: (key, v) => key + (Object.is(v, -0) ? " -0 " : " ") + v }),`,
        }),
        LINES,
      );
      expect(ran.text).toContain("NaN1 NaN\n");
      expect(ran.text).toContain(fold === "min" ? "zeros1 -0 0\n" : "zeros1 0\n");
    }
  });
});

describe("0 and -0", () => {
  const HAS_MINUS = "[key].flat(2).some((k) => Object.is(k, -0))";
  /** Each with another partitioner, and with a reducer that is told the key or not. */
  const PARTITION = "(key, R) => ([key].flat(2).some((k) => Object.is(k, -0)) ? 1 : 0) % R";
  const COUNT = `(key, values, emit) => emit(${HAS_MINUS} ? -1 : [...values].length)`;

  test.each([
    ["a float", "float()", "zero", "hash()", "sum, combine: sum"],
    ["a float of a tuple", "tuple(float(), string())", '[zero, "a"]', "range()", "sum"],
    ["floats of an array", "array(float())", "[1, zero]", PARTITION, COUNT],
    ["an optional float", "optional(float())", "zero", "range()", "sum, combine: sum"],
    ["the float that groups", "grouped(float(), int())", "[zero, 1]", "hash()", COUNT],
  ])("are one key: %s", async (_what, codec, key, partition, reduce) => {
    const ran = await expectEqual(
      jobFile({
        definition: `  input: text(),
  intermediate: { key: ${codec}, value: int() },
  partition: ${partition},
  map(_position, line, emit) {
    const zero = line.length % 2 === 0 ? 0 : -0;
    emit(${key}, 1);
  },
  reduce: ${reduce},
  output: textOutput({ line: (key, n) => ${HAS_MINUS} + " " + n }),`,
      }),
      LINES,
    );
    expect(ran.text).toBe("false 600\n");
  });
});

describe("a pipeline", () => {
  const COUNT = `const count = defineJob({
  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit) { for (const word of line.split(" ")) emit(word, 1); },
  combine: sum,
  reduce: sum,
});`;
  const HALVE = `const halve = defineJob({
  input: outputOf(count),
  intermediate: { key: string(), value: int() },
  map(word, n, emit, { count, previous }) {
    emit(word.slice(0, -1) || "0", Math.ceil(n / 2) + (previous.seen ?? 0) % 2);
    count("seen");
  },
  reduce(word, values, emit, { count }) {
    let sum = 0;
    for (const v of values) sum += v;
    if (sum > 20) count("large");
    emit(sum);
  },
});`;
  const BY_COUNT = `const byCount = defineJob({
  input: outputOf(halve),
  intermediate: { key: tuple(int(), string()), value: nothing() },
  result: string(),
  partition: range(),
  map(word, n, emit) { emit([-n, word], undefined); },
  reduce([n], values, emit) { for (const _ of values) emit("#".repeat(-n)); },
});`;
  const JOBS = [COUNT, HALVE, BY_COUNT].join("\n");

  function pipelineFile(expression: string): string {
    const file = jobFile({ before: JOBS, definition: "" });
    return `${file.slice(0, file.indexOf("export default"))}export default ${expression};\n`;
  }

  test("of three steps, the last one sorted by range", async () => {
    const source = pipelineFile("pipeline(count).step(halve).step(byCount)");
    const ran = await expectEqual(source, LINES);
    expect(ran.result.steps).toHaveLength(3);
    const sizes = ran.text.split("\n").map((line) => line.split("\t").at(-1)!.length);
    expect(sizes.slice(0, -1)).toEqual(sizes.slice(0, -1).sort((a, b) => b - a));
  });

  test("with a repeated step", async () => {
    const ran = await expectEqual(
      pipelineFile("pipeline(count).repeat(halve, { times: 3 }).step(byCount)"),
      LINES,
    );
    expect(ran.result.steps.map(({ step, iteration }) => `${step}.${iteration}`)).toEqual([
      "0.1",
      "1.1",
      "1.2",
      "1.3",
      "2.1",
    ]);
  });

  const UNTIL = "until: ({ iteration, counters }) => iteration > 1 && counters.seen < 100";

  test("whose repetition ends early in the middle", async () => {
    const ran = await expectEqual(
      pipelineFile(`pipeline(count).repeat(halve, { times: 9, ${UNTIL} }).step(byCount)`),
      LINES,
    );
    expect(ran.result.steps.length).toBeGreaterThan(3);
    expect(ran.result.steps.length).toBeLessThan(10);
  });

  test("whose last step's repetition ends early, so its last result becomes the output", async () => {
    const early = await expectEqual(
      pipelineFile(`pipeline(count).repeat(halve, { times: 9, ${UNTIL} })`),
      LINES,
    );
    const iterations = early.result.steps.filter(({ step }) => step === 1).length;
    // The same number of iterations, known from the start.
    const known = await expectEqual(
      pipelineFile(`pipeline(count).repeat(halve, { times: ${iterations} })`),
      LINES,
    );
    expect(early.parts).toEqual(known.parts);
  });

  test("whose until is never true ends after the maximum number of iterations", async () => {
    const ran = await expectEqual(
      pipelineFile("pipeline(count).repeat(halve, { times: 2, until: () => false })"),
      LINES,
    );
    expect(ran.result.steps).toHaveLength(3);
  });
});
