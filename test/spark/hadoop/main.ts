/**
 * `npm run test:spark`: fetches Hadoop and Spark, and runs the tests of this folder in namespaces of their
 * own. The network has only a loopback, and when the tests end, all their processes end too.
 * Whatever else the tests need from the network must be fetched here, before that.
 *
 *     npm run test:spark -- hdfs-input                 some tests
 *     npm run test:spark -- --with hdfs COMMAND...     a command beside HDFS, such as bash
 *     npm run test:spark -- --with yarn COMMAND...     beside HDFS and YARN
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import process from "node:process";
import { fetchPySpark } from "../support/pyspark.ts";
import { fetchJars } from "./jars.ts";
import { TestHadoop } from "./test-hadoop.ts";

const INSIDE = "--inside";
const words = process.argv.slice(2);

process.exitCode = words[0] === INSIDE ? await inside(words.slice(1)) : await enter();

async function enter(): Promise<number> {
  if (process.platform !== "linux") throw new Error("These tests need the namespaces of Linux.");
  fetchJars();
  fetchPySpark();
  const user = process.getuid?.() === 0 ? [] : ["--map-root-user"];
  const spaces = [...user, "--net", "--pid", "--fork", "--mount-proc", "--kill-child"];
  // The shell stays as the first process, because it collects orphans.
  const shell = ["sh", "-c", 'ip link set lo up && "$@"; exit', "sh"];
  const again = [process.execPath, "test/spark/hadoop/main.ts", INSIDE];
  return await run(["unshare", ...spaces, ...shell, ...again, ...words]);
}

async function inside(given: readonly string[]): Promise<number> {
  const [flag, what, ...command] = given;
  if (flag !== "--with") {
    const vitest = [process.execPath, "node_modules/vitest/vitest.mjs", "run"];
    return await run([...vitest, "--config", "test/spark/vitest.config.ts", ...given]);
  }
  if ((what !== "hdfs" && what !== "yarn") || command.length === 0) {
    throw new Error("Write --with hdfs COMMAND, or --with yarn COMMAND.");
  }
  const hadoop = await TestHadoop.start({ nodeManagers: what === "yarn" ? 2 : 0 });
  try {
    return await run(command, hadoop.environment);
  } finally {
    await hadoop[Symbol.asyncDispose]();
  }
}

async function run([program, ...rest]: readonly string[], variables = {}): Promise<number> {
  const child = spawn(program!, rest, { stdio: "inherit", env: { ...process.env, ...variables } });
  const [code] = (await once(child, "exit")) as [number | null];
  return code ?? 1;
}
