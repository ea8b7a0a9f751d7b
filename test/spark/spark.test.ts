/**
 * Jobs on a real Spark with two executors. All tests share one application, so they are in one
 * file.
 */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import {
  ALL_EXAMPLES,
  type ClusterExample,
  exampleFlags,
  exampleInput,
  exampleJob,
  exampleParts,
} from "../cluster/support/cluster-examples.ts";
import { ClusterFolder } from "../cluster/support/cluster-folder.ts";
import { GatedGraph } from "../cluster/support/gated-graph.ts";
import { foundAt, whole } from "../cluster/support/s3-output.ts";
import { Command, SHEAF_PROGRAM } from "../integration/support/command.ts";
import { guessedOutput } from "../integration/support/guessed-output.ts";
import { runFromProgram } from "../integration/support/program.ts";
import { jobFile } from "../integration/support/run-folder.ts";
import { shopParts, writeShopQuery } from "../optimizer/support/shop-query.ts";
import { TestBucket } from "../support/s3/bucket.ts";
import { whyNoSpark } from "./support/pyspark.ts";
import { isRunning, type SparkRun } from "./support/spark-run.ts";
import { TestApplication } from "./support/test-application.ts";

const NO_SPARK = whyNoSpark();
if (NO_SPARK !== undefined) console.warn(`The tests on Spark are skipped. ${NO_SPARK}`);
const onSpark = (name: string, tests: () => void) =>
  describe(name, { skip: NO_SPARK !== undefined }, tests);

const NUMBERS = Array.from({ length: 4000 }, (_, number) => `${number}\n`).join("");

/** Adds numbers by their last digit. The lines of `inMap` and `inReduce` are 7 and 11. */
function numbersJob({ inMap = "", inReduce = "" }): string {
  return jobFile({
    definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit, { count, attempt }) {
    const number = Number(line);
    ${inMap}
    count("lines"); emit(line.at(-1), number);
  },
  reduce(digit, values, emit) {
    ${inReduce}
    emit([...values].reduce((a, b) => a + b));
  },`,
  });
}

const spark = new TestApplication();
let folder: ClusterFolder;
beforeAll(() => (NO_SPARK === undefined ? spark.start() : undefined), 15 * 60_000);
afterAll(() => spark.stop());
beforeEach(() => {
  folder = new ClusterFolder({ "numbers.txt": NUMBERS });
});
afterEach(() => folder[Symbol.dispose]());

function runNumbers(job: Parameters<typeof numbersJob>[0], ...flags: string[]) {
  folder.write("job.ts", numbersJob(job));
  return spark.run(folder, ["job.ts", "numbers.txt", ...flags]);
}

/** What the sequential executor makes of the numbers. */
async function sequential(job: Parameters<typeof numbersJob>[0] = {}) {
  folder.write("plain.ts", numbersJob(job));
  return await folder.run({ job: "plain.ts", inputs: [folder.at("numbers.txt")], inline: true });
}

onSpark("a job on Spark", () => {
  test("finds the files of --file", async () => {
    folder.write("step.txt", "2");
    const inMap = 'count("steps", Number(require("node:fs").readFileSync("name.txt", "utf8")));';
    const { result } = await runNumbers({ inMap }, "--file", "step.txt#name.txt").succeeded();
    expect(result!.counters.user).toMatchObject({ steps: 8000 });
  });

  test("takes the map tasks from a cache after an edit of reduce", async () => {
    await runNumbers({}, "--cache", "cache").succeeded();
    const edited = { inReduce: "emit(0);" };
    const { parts, result } = await runNumbers(edited, "--cache", "cache").succeeded();
    expect(parts).toEqual((await sequential(edited)).parts);
    expect(result!.counters.task.CACHED_MAP_TASKS).toBe(3);
  });

  test("gives a program the events and the result of a run on its own machine", async () => {
    const options = { inputs: ["in"], partitions: 2 };
    const here = await runFromProgram(folder, "word-count.ts", { ...options, output: "here" });
    const remote = { ...options, on: "spark", output: "there" };
    const env = spark.environment();
    const there = await runFromProgram(folder, "word-count.ts", remote, { env });
    expect(there.events).toEqual(here.events);
    expect(there.result.parts).toEqual(here.result.parts);
  });

  test("has the events, counters, console and history of any run", async () => {
    const inMap = 'if (number === 3999) console.log("last", process.env.WHO, attempt.task);';
    const run = runNumbers({ inMap }, "--env", "WHO=me");
    const { parts, result, events, record, attempts } = await run.succeeded();
    const expected = await sequential();
    expect(parts).toEqual(expected.parts);
    expect(result!.counters.user).toEqual({ lines: 4000 });
    expect(result!.counters.task).toMatchObject({
      MAP_INPUT_RECORDS: 4000,
      REDUCE_INPUT_GROUPS: 10,
    });
    expect(events.map(({ type }) => type).filter((type) => type !== "progress")).toEqual([
      ...["job-started", "step-started", "step-ended", "job-ended"],
    ]);
    const logs = join(run.output, "_logs");
    expect(readdirSync(logs).map((name) => readFileSync(join(logs, name), "utf8"))).toEqual([
      "last me 2\n",
    ]);
    expect(record).toMatchObject({ state: "succeeded", on: "spark" });
    expect(record.application).toMatch(/^app-/);
    expect(
      attempts.map(({ phase, task, outcome }) => `${phase} ${task} ${outcome}`).sort(),
    ).toEqual(
      ["map 0", "map 1", "map 2", "reduce 0", "reduce 1"].map((task) => `${task} succeeded`),
    );
    const [step] = record.steps;
    expect(step!.partitions.records.reduce((a, b) => a + b)).toBe(4000);
    expect(step!.workers[0]!.name).toMatch(/^.+\/[01]$/);
    expect(step!.keys).toHaveLength(10);
  });

  test("writes empty parts for an empty input", async () => {
    folder.write("numbers.txt", "");
    expect((await runNumbers({}).succeeded()).parts).toEqual(["", ""]);
  });

  test("repeats a step until its counters say so, and writes the last records", async () => {
    folder.write(
      "job.ts",
      `import { defineJob, int, max, outputOf, pipeline, text } from "sheaf";
const types = { intermediate: { key: int(), value: int() }, reduce: max };
const read = defineJob({ input: text(), ...types, map: (_, line, emit) => emit(+line % 7, +line) });
const shrink = defineJob({
  input: outputOf(read), ...types,
  map(key, value, emit, { count, previous }) {
    if (value > 100) count("large");
    emit(key, Math.floor(value / 50) + (previous.large ?? 0));
  },
});
export default pipeline(read).repeat(shrink, { times: 9, until: ({ counters }) => !counters.large });`,
    );
    const { parts, result } = await spark.run(folder, ["job.ts", "numbers.txt"]).succeeded();
    const expected = await folder.run({ inputs: [folder.at("numbers.txt")], inline: true });
    expect(parts).toEqual(expected.parts);
    expect(result!.steps).toHaveLength(3);
  });

  test("reads a source and writes to a sink, and prefers the hosts of located()", async () => {
    folder.write(
      "job.ts",
      jobFile({
        before: 'import { sinkOutput, source } from "sheaf";',
        definition: `  input: source({
    pieces: () => [0, 100, 200],
    *read(from) { for (let i = from; i < from + 100; i++) yield i; },
  }),
  intermediate: { key: int(), value: int() },
  map: (_position, number, emit) => emit(number % 3, number),
  reduce: sum,
  output: sinkOutput({
    async write(batches) {
      for await (const batch of batches) appendFileSync(process.env.SINK, batch.join("\\n") + "\\n");
    },
  }),`,
      }),
    );
    await spark.run(folder, ["job.ts", "--env", `SINK=${folder.at("sink")}`]).succeeded();
    expect(folder.read("sink").trim().split("\n").sort()).toEqual([
      "0,14850",
      "1,14950",
      "2,15050",
    ]);
    folder.write(
      "job.ts",
      numbersJob({}).replace("text()", 'located(text(), () => ["127.0.0.1"])'),
    );
    const { parts } = await spark.run(folder, ["job.ts", "numbers.txt"]).succeeded();
    expect(parts).toEqual((await sequential()).parts);
    expect(spark.log).toContain("NODE_LOCAL");
  });

  test("reads CSV from standard input and writes CSV to standard output", async () => {
    const rows = Array.from({ length: 900 }, (_, row) => `"line\n${row % 4}";${row},5\n`);
    folder.write("rows.csv", `name;amount\n${rows.join("")}`);
    folder.write(
      "job.ts",
      jobFile({
        before: 'import { csvOutput } from "sheaf";',
        definition: `  input: csv({ columns: { name: "string", amount: "number" } }),
  intermediate: { key: string(), value: float() },
  map: (_position, { name, amount }, emit) => emit(name, amount),
  reduce: sum,
  output: csvOutput({ columns: ["name", "sum"] }),`,
      }),
    );
    const piped = async (flags: string) => {
      const line = `cat rows.csv | "$0" "$1" run job.ts - -o - -R 2 --split-size 4KB -q ${flags}`;
      const shell = ["sh", "-c", line, ...SHEAF_PROGRAM];
      return await new Command(folder.path, [], false, spark.environment(), shell).ended();
    };
    const here = await piped("--inline");
    expect(here.stdout).toContain('"line\n3",101587.5');
    expect(await piped("--on spark")).toEqual(here);
  });

  test("keeps the runs between steps on S3, and leaves only the output there", async () => {
    const bucket = await TestBucket.open();
    try {
      for (const name of ["a.txt", "b.txt"])
        await bucket.put(`in/${name}`, folder.read(`in/${name}`));
      const example = ALL_EXAMPLES.find(({ name }) => name === "top-n")!;
      // The executors learn by themselves where S3 is. Secrets are sent only if the user says so.
      const secrets = ["--env", "AWS_ACCESS_KEY_ID", "--env", "AWS_SECRET_ACCESS_KEY"];
      const words = [exampleJob(example), bucket.url("in/"), "-o", bucket.url("out"), ...secrets];
      await spark.run(folder, words, { ...bucket.env, SHEAF_S3_TIMEOUT: "30s" }).succeeded();
      expect(await foundAt(bucket, "out")).toEqual(whole(await exampleParts(example, folder)));
    } finally {
      await bucket.close();
    }
  });
});

onSpark("an error of the job's code on Spark", () => {
  test("shows the user's line and the record, is not tried again by Spark, and replays", async () => {
    const inMap = 'if (number === 1234) throw new Error("no " + line);';
    const inReduce = `writeFileSync(${JSON.stringify(folder.at("reduced"))}, "");`;
    const run = runNumbers({ inMap, inReduce }, "--max-attempts", "2");
    const { code, stderr, events } = await run.ended();
    expect(code).toBe(1);
    expect(stderr).toContain("The map task 0 failed 2 times (last in attempt 1, on worker ");
    expect(stderr).toMatch(/> +7 \| +if \(number === 1234\)/);
    expect(stderr).toContain(`The record: 1234\n  in ${folder.at("numbers.txt")}, at byte 5060`);
    const failures = events.filter((event) => event.type === "attempt-failed");
    expect(failures.map(({ attempt, retry }) => [attempt, retry])).toEqual([
      [0, true],
      [1, false],
    ]);
    expect(folder.leftovers(run.output)).toEqual([]);
    expect(folder.has("reduced")).toBe(false);
    const replay = /sheaf (replay .*)/.exec(stderr)![1]!.split(" ");
    const env = { ...process.env, SHEAF_HISTORY: run.history };
    const replayed = await new Command(folder.path, replay, false, env).ended();
    expect(replayed.stdout + replayed.stderr).toContain("no 1234");
  });

  test("is skipped with its record if it throws, ends its thread or never returns", async () => {
    const inMap =
      'if (number === 5) throw new Error("five"); if (number === 2000) process.exit(1); while (number === 3999);';
    const inReduce = 'if (digit === "7") throw new Error("seven");';
    const run = runNumbers(
      { inMap, inReduce },
      "--skip-bad-records",
      "4",
      "--task-timeout",
      "1500ms",
      // On a busy machine, the start of a thread may take that long too.
      ...["--max-attempts", "20"],
    );
    const { parts, result } = await run.succeeded();
    const expected = await sequential({
      inMap: "if ([5, 2000, 3999].includes(number)) return;",
      inReduce: 'if (digit === "7") return;',
    });
    expect(parts).toEqual(expected.parts);
    expect(result).toMatchObject({ skippedRecords: 4, counters: { user: { lines: 3997 } } });
    const bad = join(run.output, "_bad");
    const lines = readdirSync(bad)
      .sort()
      .map((name) => JSON.parse(readFileSync(join(bad, name), "utf8")));
    expect(lines.map(({ phase }) => phase)).toEqual(["map", "map", "map", "reduce"]);
    expect(lines.slice(0, 3).map(({ record }) => record)).toEqual(["5", "2000", "3999"]);
  });

  test("fails the job if all tasks together skip more records than they may", async () => {
    const inMap = 'if (number === 5 || number === 3999) throw new Error("bad");';
    const run = runNumbers({ inMap }, "--skip-bad-records", "1");
    const { code, record } = await run.ended();
    expect([code, record.error?.code]).toEqual([1, "TOO_MANY_BAD_RECORDS"]);
    expect(folder.leftovers(run.output)).toEqual([]);
  });
});

onSpark("a failure of Spark's machines", () => {
  test("that kills Node in a reduce task costs one attempt", async () => {
    const mark = JSON.stringify(folder.at("mark"));
    const inReduce = `if (digit === "3" && !existsSync(${mark})) { writeFileSync(${mark}, ""); process.kill(process.pid, "SIGKILL"); }`;
    const run = runNumbers({ inReduce });
    const { parts, attempts } = await run.succeeded();
    expect(parts).toEqual((await sequential()).parts);
    expect(attempts.filter(({ outcome }) => outcome === "lost")).toMatchObject([
      { phase: "reduce" },
    ]);
    expect(readdirSync(run.output).sort()).toEqual(["_SUCCESS", "part-00000", "part-00001"]);
  });

  test("that kills Node each time ends the job with the reason, without Spark's stack traces", async () => {
    const run = runNumbers({ inMap: 'if (number === 9) process.kill(process.pid, "SIGKILL");' });
    const { code, stderr } = await run.ended();
    expect(code).toBe(1);
    expect(stderr).toMatch(/Spark has given up the step:\n\n.*\n.*Node has ended by signal 9/);
    expect(stderr.split("\n").length).toBeLessThan(12);
    expect(folder.leftovers(run.output)).toEqual([]);
  });

  test("that hides the input from the executors says what they must see", async () => {
    const inMap = `if (existsSync(${JSON.stringify(folder.at("numbers.txt"))})) unlinkSync(${JSON.stringify(folder.at("numbers.txt"))});`;
    const { code, stderr } = await runNumbers({ inMap }).ended();
    expect(code).toBe(1);
    expect(stderr).toMatch(/The map task \d was lost 4 times/);
    expect(stderr).toContain("paths that are the same on all machines");
  });

  test.each(["SIGINT", "SIGKILL"] as const)("%s to the client ends the tasks", async (signal) => {
    const pid = JSON.stringify(folder.at("pid"));
    const run = runNumbers({
      inReduce: `if (digit === "3") { writeFileSync(${pid}, String(process.pid)); for (;;); }`,
    });
    await expect.poll(() => folder.has("pid") && folder.read("pid")).toBeTruthy();
    run.command.process.kill(signal);
    const { code } = await run.command.ended();
    await expect.poll(() => isRunning(Number(folder.read("pid")))).toBe(false);
    expect(existsSync(run.output)).toBe(false);
    if (signal === "SIGINT") expect([code, folder.leftovers(run.output)]).toEqual([130, []]);
  });
});

onSpark("a dataset on Spark", () => {
  test("runs an optimized plan", async () => {
    const job = writeShopQuery(folder);
    const expected = await shopParts(folder);
    expect((await spark.run(folder, [job]).succeeded()).parts).toEqual(expected);
  });

  test("writes an output with the columns of a sample", async () => {
    const { job, expected } = await guessedOutput(folder, false);
    const { parts, record } = await spark.run(folder, [job, "--map-tasks", "1"]).succeeded();
    expect([parts, record.steps.length]).toEqual([expected, 1]);
  });

  test("has the bytes of a local run, runs branches at once, and closes its resources", async () => {
    const graph = new GatedGraph(folder);
    graph.open();
    const { parts, events } = await spark
      .run(folder, [graph.file, "in", ...graph.flags])
      .succeeded();
    await graph.closed();
    const types = events.map(({ type }) => type).filter((type) => type !== "progress");
    expect(types.slice(0, 3)).toEqual(["job-started", "step-started", "step-started"]);
    expect(types).not.toContain("warning");
    expect(parts).toEqual(await graph.expected());
  });
});

function runExample(example: ClusterExample, place: ClusterFolder): SparkRun {
  const words = [exampleJob(example), exampleInput(example, place), ...exampleFlags(example)];
  return spark.run(place, words);
}

async function expectSameAfterLoss(example: ClusterExample, run: SparkRun, place: ClusterFolder) {
  const { parts, attempts, record } = await run.succeeded();
  expect(parts).toEqual(await exampleParts(example, place));
  const maps = attempts.filter(({ phase, outcome }) => phase === "map" && outcome === "succeeded");
  const planned = record.steps.reduce((sum, step) => sum + step.maps, 0);
  expect(maps.length, "a completed map task ran again").toBeGreaterThan(planned);
  const warnings = ["finished map tasks is lost"];
  // Three rounds are too few for the ranks to settle.
  if (example.name === "page-rank") warnings.push("has not converged");
  expect(record.warnings).toEqual(warnings.map((text) => expect.stringContaining(text)));
}

onSpark("an executor that is killed while map tasks run", () => {
  test("does not change the bytes", async () => {
    const example = ALL_EXAMPLES[0]!;
    spark.killAnExecutor();
    await expectSameAfterLoss(example, runExample(example, folder), folder);
  });
});

onSpark("the example", () => {
  let shared: ClusterFolder;
  let runs: readonly SparkRun[];
  beforeAll(async () => {
    shared = new ClusterFolder();
    runs = await spark.runLosingExecutors(ALL_EXAMPLES.map((it) => () => runExample(it, shared)));
  }, 15 * 60_000);
  afterAll(() => shared[Symbol.dispose]());

  test.each(ALL_EXAMPLES)(
    "$name has the sequential executor's bytes, though an executor is killed",
    (example) => expectSameAfterLoss(example, runs[ALL_EXAMPLES.indexOf(example)]!, shared),
  );
});
