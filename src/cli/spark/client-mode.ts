/**
 * `sheaf run --on spark` with Spark's driver on this machine: makes the engine that runs the tasks.
 */

import { readFileSync } from "node:fs";
import { basename, resolve } from "node:path";
import { usage } from "../../base/error.ts";
import { settingOf } from "../../base/settings.ts";
import { pathOrName } from "../../engine/bundle/module-text.ts";
import { unpackBundle } from "../../engine/bundle/packed-bundle.ts";
import { connectToDriver, DRIVER_VARIABLE } from "../../spark/client/spark-driver.ts";
import { sparkStart } from "../../spark/client/spark-start.ts";
import { SparkEngine } from "../../spark/spark-engine.ts";
import type { Dependencies } from "../dependencies.ts";
import type { RunCall, RunFlags } from "../flags/run-flags.ts";
import type { SparkCall } from "../flags/spark-flags.ts";
import type { DisplayHooks } from "../run/show-run.ts";

/** `sheaf_spark/client.py` sets this variable. It means that the job's file is a packed bundle. */
const PACKED_VARIABLE = "SHEAF_SPARK_PACKED";

/** The arguments of `sheaf run --on spark`, after they were checked. */
export interface SparkRunCall extends RunCall {
  readonly spark: SparkCall;
  readonly flags: RunFlags;
  /** The variables of `--env`. */
  readonly environment: Readonly<Record<string, string>>;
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
  const logPath = flags.sparkLog === undefined ? undefined : resolve(cwd, flags.sparkLog);
  const starting = { name: basename(path), submit: spark.submit, logPath, env, cwd, every };
  const { start: startSpark, stopWaiting } = sparkStart({ ...starting, onWait: note });
  const start = (isShort: boolean) => {
    note("Starting Spark.");
    return startSpark(isShort);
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
