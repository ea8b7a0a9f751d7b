/**
 * The thread of a driver. Functions of the job run here, so they cannot block the thread
 * that pings workers. The thread may be started before there is a job for it.
 */

import { parentPort } from "node:worker_threads";
import { assert } from "../../../base/assert.ts";
import { garbageCollector } from "../../../engine/slot/v8-settings.ts";
import { driveJob } from "./drive-job.ts";
import { DriverExecutor } from "./driver-executor.ts";
import type { DriverData, FromDriver, ToDriver } from "./driver-message.ts";

assert(parentPort !== null, "driver-thread.ts runs as a worker thread");
const port = parentPort;
const stop = new AbortController();
const send = (message: FromDriver): void => port.postMessage(message);
const executor = new DriverExecutor(send, stop.signal);

// A deep stack, so that ten frames of dependencies do not hide the user's own.
Error.stackTraceLimit = 30;
port.on("message", (message: ToDriver) => {
  switch (message.type) {
    case "drive":
      return void drive(message.data);
    case "stop":
      return stop.abort();
    case "collect-garbage":
      return garbageCollector()();
    default:
      return executor.take(message);
  }
});

async function drive(data: DriverData): Promise<void> {
  Object.assign(process.env, data.spec.environment);
  if (data.isCancelled) stop.abort();
  await driveJob({ data, executor, send, signal: stop.signal });
  // Timers or sockets that the job has left open must not keep this thread alive.
  process.exit();
}
