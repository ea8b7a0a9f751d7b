/** Jobs on Spark on a real YARN, with their input and output on HDFS, in both deploy modes. */

import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  CLUSTER_EXAMPLES,
  exampleJob,
  exampleParts,
} from "../../cluster/support/cluster-examples.ts";
import { ClusterFolder } from "../../cluster/support/cluster-folder.ts";
import { Command } from "../../integration/support/command.ts";
import { QUICK_SPARK, SPARK_HOME, settings, sparkEnvironment } from "../support/pyspark.ts";
import { isRunning, partsIn, SparkRun } from "../support/spark-run.ts";
import { TestHadoop } from "./test-hadoop.ts";

const PIPELINE = CLUSTER_EXAMPLES.find(({ name }) => name === "tf-idf")!;
const YARN = [
  ...["--master", "yarn", "--num-executors", "2", ...QUICK_SPARK],
  ...settings({ "spark.yarn.jars": `local:${SPARK_HOME}/jars/*` }),
];
const CLUSTER_MODE = [...YARN, "--deploy-mode", "cluster"];

const folder = new ClusterFolder();
let hadoop: TestHadoop;
beforeAll(async () => {
  hadoop = await TestHadoop.start({ nodeManagers: 2 });
  await hadoop.fs("-put", folder.at("in"), "/in");
});
afterAll(async () => {
  await hadoop[Symbol.asyncDispose]();
  folder[Symbol.dispose]();
});

/** By the name alone, a container may find another version than the driver does. */
const PYTHON = execFileSync("python3", ["-c", "import sys; print(sys.executable)"]).toString();

function environment(): NodeJS.ProcessEnv {
  return sparkEnvironment({ ...hadoop.environment, PYSPARK_PYTHON: PYTHON.trim() });
}

function submit(...words: string[]): Command {
  const call = ["run", ...words, "-R", "2", "--on", "spark", "--", ...CLUSTER_MODE];
  return new Command(folder.path, call, false, environment());
}

async function partsOnHdfs(path: string): Promise<string[]> {
  const copy = folder.freshOutput();
  await hadoop.fs("-get", path, copy);
  return partsIn(copy);
}

/** What the driver of an application has printed. */
function driverOutput(application: string): string {
  const containers = join(hadoop.folder, "containers", application);
  return readFileSync(join(containers, readdirSync(containers).sort()[0]!, "stdout"), "utf8");
}

test("a pipeline runs in client mode, near its blocks, with room for Node", async () => {
  const words = [exampleJob(PIPELINE), "hdfs:///in", "-o", "hdfs:///client", "--spark-log", "log"];
  const run = new SparkRun(folder, [...words, "--", ...YARN], environment());
  const { record } = await run.succeeded();
  expect(await partsOnHdfs("/client")).toEqual(await exampleParts(PIPELINE, folder));
  expect(record.warnings).toEqual([]);
  expect(folder.read("log")).toContain("NODE_LOCAL");
  const application = /application_\d+_\d+/.exec(folder.read("log"))![0];
  const containers = join(hadoop.folder, "containers", application);
  const master = readFileSync(
    join(containers, readdirSync(containers).sort()[0]!, "stderr"),
    "utf8",
  );
  expect(master).toContain(`and ${1024 + 384 + 16 + 512} MB memory`);
});

test("a pipeline runs in cluster mode", async () => {
  const submitted = submit(exampleJob(PIPELINE), "hdfs:///in", "-o", "hdfs:///cluster");
  const { code, stderr } = await submitted.ended();
  expect(code, stderr).toBe(0);
  expect(await partsOnHdfs("/cluster")).toEqual(await exampleParts(PIPELINE, folder));
  expect(driverOutput(/application_\d+_\d+/.exec(stderr)![0])).toContain("✓ tf-idf.ts done");
});

test("a job that fails in cluster mode says where its message is", async () => {
  folder.write(
    "fails.ts",
    folder.read("word-count.ts").replace("for (", "throw new Error(process.env.WHY); for ("),
  );
  const failing = submit("fails.ts", "hdfs:///in", "-o", "hdfs:///failed", "--env", "WHY=no luck");
  const { code, stderr } = await failing.ended();
  expect(code).toBe(1);
  const application = /yarn logs -applicationId (\S+)/.exec(stderr)![1]!;
  expect(driverOutput(application)).toMatch(/Error: no luck[\s\S]*fails\.ts:6/);
  await expect(hadoop.fs("-test", "-e", "/failed")).rejects.toThrow();
});

test("Ctrl-C ends an application in cluster mode", async () => {
  const pid = JSON.stringify(folder.at("pid"));
  folder.write(
    "loops.ts",
    folder
      .read("word-count.ts")
      .replace("for (", `writeFileSync(${pid}, String(process.pid)); for (;;); for (`),
  );
  const looping = submit("loops.ts", "hdfs:///in", "-o", "hdfs:///cancelled");
  await expect
    .poll(() => folder.has("pid") && folder.read("pid"), { timeout: 250_000 })
    .toBeTruthy();
  looping.process.kill("SIGINT");
  const { code, stderr } = await looping.ended();
  expect([code, stderr]).toEqual([
    130,
    expect.stringMatching(/Cancelled\. application_\S+ was killed/),
  ]);
  await expect.poll(() => isRunning(Number(folder.read("pid")))).toBe(false);
  await expect(hadoop.fs("-test", "-e", "/cancelled")).rejects.toThrow();
});
