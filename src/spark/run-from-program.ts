/** Implements `run()` with `on: "spark"`. */

import { basename, resolve } from "node:path";
import type { JobResult } from "../api/results/report.ts";
import { usage } from "../base/error.ts";
import { settingOf } from "../base/settings.ts";
import { checkRemoteOptions, type SparkOptions } from "../engine/plan/remote-options.ts";
import type { JobSource } from "../engine/plan/resolve-job.ts";
import { withSinkFolder } from "../engine/plan/sink-folder.ts";
import { run } from "../local/run.ts";
import { connectToDriver, DRIVER_VARIABLE } from "./client/spark-driver.ts";
import { sparkStart } from "./client/spark-start.ts";
import { SparkEngine } from "./spark-engine.ts";

export async function runOnSpark(job: JobSource, given: SparkOptions): Promise<JobResult> {
  if (given.output !== undefined) return await runWith(job, given);
  return await withSinkFolder(given.cwd, (output, noOutput) =>
    runWith(job, { ...given, output }, noOutput),
  );
}

async function runWith(job: JobSource, given: SparkOptions, noOutput?: Error): Promise<JobResult> {
  const options = checkRemoteOptions(given, "Spark");
  const { submit = [], sparkLog, environment = {}, cwd = process.cwd() } = given;
  if (/(--deploy-mode[ =]|spark\.submit\.deployMode=)cluster\b/.test(submit.join(" "))) {
    throw usage(
      "run() plans the job in this process, so Spark's driver must run here, too. For cluster " +
        "deploy mode, use the command: sheaf run --on spark",
    );
  }
  const { start, stopWaiting } = sparkStart({
    name: typeof job === "string" ? basename(job) : "run()",
    submit,
    logPath: sparkLog === undefined ? undefined : resolve(cwd, sparkLog),
    env: process.env,
    cwd,
    onWait: (message) => options.onEvent?.({ type: "warning", message }),
    every(intervalMs, callback) {
      const timer = setInterval(callback, intervalMs);
      return () => clearInterval(timer);
    },
  });
  const driverPath = process.env[DRIVER_VARIABLE];
  const memoryBytes = settingOf(options, "memoryBytes");
  const remote = new SparkEngine({
    openDriver: driverPath === undefined ? start : () => connectToDriver(driverPath),
    bundle: undefined,
    environment,
    memoryBytes,
    onStarted: stopWaiting,
  });
  try {
    return await run(job, options, { remote, environment, noOutput });
  } finally {
    stopWaiting();
    await remote.close();
  }
}
