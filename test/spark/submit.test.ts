/** The ways to start Spark: `sheaf run --on spark`, and spark-submit with `sheaf bundle`. */

import { execFileSync } from "node:child_process";
import { mkdirSync, symlinkSync } from "node:fs";
import { afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { ClusterFolder } from "../cluster/support/cluster-folder.ts";
import { Command, sheaf } from "../integration/support/command.ts";
import { jobFile } from "../integration/support/run-folder.ts";
import {
  fetchPySpark,
  QUICK_SPARK,
  SPARK_SUBMIT,
  settings,
  sharedClasses,
  sparkEnvironment,
  whyNoSpark,
} from "./support/pyspark.ts";
import { isRunning, partsIn, SparkRun } from "./support/spark-run.ts";

const local = () => ["--master", "local[2]", ...QUICK_SPARK, ...sharedClasses()];

let folder: ClusterFolder;
beforeEach(() => {
  folder = new ClusterFolder();
});
afterEach(() => folder[Symbol.dispose]());

/** A folder for the PATH that has only these programs. */
function onlyPrograms(...names: string[]): string {
  mkdirSync(folder.at("bin"));
  for (const name of names) {
    const path = execFileSync("sh", ["-c", `command -v ${name}`], { encoding: "utf8" }).trim();
    symlinkSync(path, folder.at(`bin/${name}`));
  }
  return folder.at("bin");
}

test.each([
  ["--on flink", '--on takes "spark", not "flink".'],
  ["--on spark --master yarn", 'Options for spark-submit come last, after "--"'],
  ["-- --master yarn", "Add --on spark before them."],
  ["--spark-log log", "--spark-log works only with --on spark."],
  ["--on spark --slots 4", "--slots does not work with --on spark. Spark decides"],
  ["--on spark -- --master yarn -o x", 'All arguments after "--" go to spark-submit.'],
  ["--on spark --json -- --deploy-mode=cluster", "--json does not work with --deploy-mode cluster"],
])("sheaf run refuses %s", async (flags, message) => {
  const call = ["run", "word-count.ts", "in", "-o", "out", ...flags.split(" ")];
  const { code, stderr } = await sheaf(folder.path, ...call);
  expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
});

test("sheaf run --on spark says how to get a missing Spark, and leaves nothing", async () => {
  const env = sparkEnvironment({ SPARK_HOME: "", PATH: onlyPrograms() });
  const run = new SparkRun(folder, ["word-count.ts", "in"], env);
  const { code, stderr } = await run.command.ended();
  expect([code, stderr]).toEqual([2, expect.stringContaining("pip install pyspark")]);
  expect(folder.leftovers(run.output)).toEqual([]);
});

describe.skipIf(whyNoSpark() !== undefined)("with Spark", () => {
  beforeAll(fetchPySpark, 15 * 60_000);

  test.each([
    ["Java", () => ({ JAVA_HOME: "", PATH: onlyPrograms("bash", "dirname", "ls", "sed", "tr") })],
    ["Python", () => ({ PYSPARK_PYTHON: folder.at("no-python") })],
  ])("sheaf run --on spark says how to get a missing %s", async (name, variables) => {
    const env = sparkEnvironment(variables());
    const run = new SparkRun(folder, ["word-count.ts", "in", "--", ...local()], env);
    const { code, stderr } = await run.command.ended();
    expect([code, stderr]).toEqual([2, expect.stringMatching(`needs ${name}.*apt install`)]);
  });

  test("sheaf run --on spark names an option that spark-submit does not know", async () => {
    const run = new SparkRun(folder, ["word-count.ts", "in", "--", "--mastr"], sparkEnvironment());
    const { code, stderr } = await run.command.ended();
    expect([code, stderr]).toEqual([2, expect.stringMatching(/Unrecognized option: --mastr\n$/)]);
  });

  test("sheaf run --on spark leaves no output and no process if Spark's driver is killed", async () => {
    folder.write(
      "job.ts",
      jobFile({
        definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map: (_position, line, emit) => emit(line, 1),
  reduce() { writeFileSync(${JSON.stringify(folder.at("pid"))}, String(process.pid)); for (;;); },`,
      }),
    );
    const run = new SparkRun(folder, ["job.ts", "in", "--", ...local()], sparkEnvironment());
    await expect.poll(() => folder.has("pid") && folder.read("pid")).toBeTruthy();
    const jvm = execFileSync("pgrep", ["-P", String(run.command.process.pid), "java"]);
    process.kill(Number(jvm), "SIGKILL");
    const { code, stderr } = await run.ended();
    expect([code, stderr]).toEqual([3, expect.stringContaining("Spark's driver has ended")]);
    expect(folder.leftovers(run.output)).toEqual([]);
    await expect.poll(() => isRunning(Number(folder.read("pid")))).toBe(false);
  });

  test("spark-submit runs a job of sheaf bundle without its source, and without notes", async () => {
    const expected = await folder.expected();
    const packing = ["word-count.ts", "gated.ts", "--for", "spark", "-o", "files", "--no-node"];
    expect((await sheaf(folder.path, "bundle", ...packing)).code).toBe(0);
    folder.write("word-count.ts", "not a job");
    const files = ["--py-files", "files/sheaf.zip", "files/sheaf.py"];
    const job = ["word-count.ts", "in", "-o", "out", "-R", "2"];
    const words = [...local(), ...settings({ "spark.sheaf.port": "off" }), ...files, ...job];
    const submit = new Command(folder.path, words, false, sparkEnvironment(), [SPARK_SUBMIT]);
    const { code, stdout } = await submit.ended();
    expect(code, stdout).toBe(0);
    expect(stdout).toContain("✓ word-count.ts done");
    expect(partsIn(folder.at("out"))).toEqual(expected);
  });
});
