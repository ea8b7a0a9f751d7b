/**
 * `sheaf run --on spark` with Spark's driver on this machine: makes the engine that runs the tasks.
 */

import { readFileSync } from "node:fs";
import { basename, resolve } from "node:path";
import { usage } from "../../base/error.ts";
import { settingOf } from "../../base/settings.ts";
import { cut } from "../../base/wording/cut.ts";
import { pathOrName } from "../../engine/bundle/module-text.ts";
import { unpackBundle } from "../../engine/bundle/packed-bundle.ts";
import { connectToDriver, DRIVER_VARIABLE, startDriver } from "../../spark/client/spark-driver.ts";
import { SparkEngine } from "../../spark/spark-engine.ts";
import type { Dependencies } from "../dependencies.ts";
import type { RunCall, RunFlags } from "../flags/run-flags.ts";
import type { SparkCall } from "../flags/spark-flags.ts";
import type { DisplayHooks } from "../run/show-run.ts";

/** Spark prints this every 15 seconds while it has tasks and no executor. */
const NO_EXECUTOR = "Initial job has not accepted any resources";
/**
 * How often a slow start is reported. Spark waits forever if the cluster is full, and for minutes
 * if its master does not answer.
 */
const SLOW_START_MS = 30_000;
const LINE_CHARS_MAX = 300;
/** `sheaf_spark/client.py` sets this variable. It means that the job's file is a packed bundle. */
const PACKED_VARIABLE = "SHEAF_SPARK_PACKED";

/** The arguments of `sheaf run --on spark`, after they were checked. */
export interface SparkRunCall extends RunCall {
  readonly spark: SparkCall;
  readonly flags: RunFlags;
  /** The variables of `--env`. */
  readonly environment: Readonly<Record<string, string>>;
}

/**
 * Turns off the optimizing compiler of the JVMs that start on this machine. They only schedule
 * tasks and copy bytes, and compiling takes more than half of the CPU time of Spark's start. The
 * user's own flags come later, and override this one.
 */
function withQuickJvm(env: Dependencies["env"]): Dependencies["env"] {
  return {
    ...env,
    JAVA_TOOL_OPTIONS: `-XX:TieredStopAtLevel=1 ${env.JAVA_TOOL_OPTIONS ?? ""}`.trim(),
  };
}

/** The caller must close the engine. */
export function openSpark(
  { job, options, spark, flags, environment }: SparkRunCall,
  { note }: Pick<DisplayHooks, "note">,
  { env, cwd, every }: Dependencies,
): SparkEngine {
  const path = pathOrName(job);
  const driverPath = env[DRIVER_VARIABLE];
  if (driverPath !== undefined && spark.submit.length > 0) {
    throw usage(
      'Spark is already running, so nothing may follow "--". Give its options to spark-submit.',
    );
  }
  let lastLine = "nothing";
  const onLine = (line: string): void => {
    if (!/^\s|^$/.test(line)) lastLine = line;
    if (!line.includes(NO_EXECUTOR)) return;
    note(
      "Spark has no executor yet. Its cluster is full, or no worker has what --executor-memory and " +
        "--executor-cores ask for.",
    );
  };
  let stopWaiting = () => {};
  const start = (isShort: boolean) => {
    note("Starting Spark.");
    stopWaiting = every(SLOW_START_MS, () =>
      note(`Spark is still starting. Its last line was: ${cut(lastLine, LINE_CHARS_MAX)}`),
    );
    // The user's own options come last, so that they override ours.
    const words = ["--name", `sheaf ${basename(path)}`, "--deploy-mode", "client", ...spark.submit];
    const logPath = flags.sparkLog === undefined ? undefined : resolve(cwd, flags.sparkLog);
    return startDriver(words, { env: isShort ? withQuickJvm(env) : env, cwd, logPath, onLine });
  };
  const engine = new SparkEngine({
    openDriver: driverPath === undefined ? start : () => connectToDriver(driverPath),
    bundle: env[PACKED_VARIABLE] === undefined ? undefined : unpackBundle(readFileSync(path)),
    environment,
    memoryBytes: settingOf(options, "memoryBytes"),
    onStarted({ application, url }) {
      stopWaiting();
      const pages = url === null ? "" : ` Spark's pages: ${url}`;
      note(`Running as ${application}.${pages}`);
    },
  });
  // YARN ends an application whose driver has not started Spark within 100 s.
  if (driverPath !== undefined) engine.startEarly();
  return engine;
}
