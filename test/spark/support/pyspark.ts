/**
 * PySpark for the tests. pip installs it into a cache once, which takes half a minute and 370 MB.
 * `SHEAF_TEST_PYSPARK=4.2.0` chooses another version.
 */

import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import process from "node:process";
import { childEnvironment } from "../../support/child-environment.ts";

const VERSION = process.env.SHEAF_TEST_PYSPARK || "4.3.0";
const CACHE = process.env.XDG_CACHE_HOME || join(homedir(), ".cache");
const FOLDER = join(CACHE, "sheaf-tests", `pyspark-${VERSION}`);
const SMALL_JOB = join(import.meta.dirname, "small-job.py");
const INSTALL_TIMEOUT_MS = 10 * 60_000;

export const SPARK_HOME = join(FOLDER, "pyspark");
export const SPARK_SUBMIT = join(SPARK_HOME, "bin", "spark-submit");

/**
 * Makes a folder that serves as SPARK_HOME, because `local-cluster` writes into that. It has
 * PySpark as a folder in the place of its archive, from which each new executor would compile it.
 */
export function linkSparkHome(folder: string): string {
  mkdirSync(join(folder, "python/lib"), { recursive: true });
  const archives = readdirSync(join(SPARK_HOME, "python/lib")).map((name) => `python/lib/${name}`);
  for (const name of ["bin", "jars", "python/pyspark", ...archives])
    symlinkSync(
      name.endsWith("/pyspark.zip") ? FOLDER : join(SPARK_HOME, name),
      join(folder, name),
    );
  return folder;
}

/** These JVMs live for a minute, so compiling their code well would take longer than it saves. */
const QUICK_JAVA = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xverify:none";

/** Options of spark-submit that make Spark start quickly. */
export const QUICK_SPARK = settings({
  "spark.ui.enabled": "false",
  "spark.driver.extraJavaOptions": QUICK_JAVA,
  "spark.executor.extraJavaOptions": QUICK_JAVA,
});

/**
 * Options after `QUICK_SPARK` for an application that starts many JVMs. They load Spark's classes
 * from an archive, which a small job makes once. A JVM that cannot use it starts without.
 */
export function sharedClasses(): string[] {
  const archive = join(FOLDER, "classes.jsa");
  if (!existsSync(archive)) {
    const fresh = `${archive}.${process.pid}`;
    const java = ["--driver-java-options", `${QUICK_JAVA} -XX:ArchiveClassesAtExit=${fresh}`];
    const words = ["--master", "local", ...QUICK_SPARK, ...java, SMALL_JOB];
    spawnSync(SPARK_SUBMIT, words, {
      env: sparkEnvironment(),
      stdio: "ignore",
      timeout: INSTALL_TIMEOUT_MS,
    });
    if (!existsSync(fresh)) return [];
    renameSync(fresh, archive);
  }
  const java = `${QUICK_JAVA} -XX:SharedArchiveFile=${archive}`;
  return settings({
    "spark.driver.extraJavaOptions": java,
    "spark.executor.extraJavaOptions": java,
  });
}

/** Why the tests that need Spark are skipped; undefined if they run. */
export function whyNoSpark(): string | undefined {
  if (process.platform === "win32") return "Sheaf does not start Spark on Windows.";
  if (spawnSync("java", ["-version"]).status !== 0) {
    return "Java 25 is not installed.";
  }
  if (existsSync(FOLDER) || spawnSync("python3", ["-m", "pip", "--version"]).status === 0) {
    return undefined;
  }
  return "Python with pip is not installed: apt-get install python3-pip";
}

/** Installs PySpark, unless it is there. It needs the network. */
export function fetchPySpark(): void {
  if (existsSync(FOLDER)) return;
  const fresh = `${FOLDER}.${process.pid}`;
  mkdirSync(dirname(FOLDER), { recursive: true });
  const install = ["install", "--quiet", "--no-compile", "--no-deps", "--target", fresh];
  const { status, stderr } = spawnSync(
    "python3",
    ["-m", "pip", ...install, `pyspark==${VERSION}`],
    {
      encoding: "utf8",
      timeout: INSTALL_TIMEOUT_MS,
    },
  );
  if (status === 0 && !existsSync(FOLDER)) renameSync(fresh, FOLDER);
  rmSync(fresh, { recursive: true, force: true });
  if (status !== 0) throw new Error(`pip cannot install PySpark ${VERSION}: ${stderr}`);
}

/** The environment of a user who has this Spark, and keeps it on loopback. */
export function sparkEnvironment(more: Readonly<Record<string, string>> = {}): NodeJS.ProcessEnv {
  return childEnvironment({
    SPARK_HOME,
    SPARK_LOCAL_IP: "127.0.0.1",
    SPARK_LOCAL_HOSTNAME: "127.0.0.1",
    PYTHONDONTWRITEBYTECODE: "",
    AWS_EC2_METADATA_DISABLED: "true",
    ...more,
  });
}

export function settings(values: Readonly<Record<string, string | number>>): string[] {
  return Object.entries(values).flatMap(([name, value]) => ["--conf", `${name}=${value}`]);
}
