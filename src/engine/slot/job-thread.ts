/**
 * Starts threads for the code of jobs.
 */

import { Worker, type WorkerOptions } from "node:worker_threads";
import { sharedRateTable } from "../task/call-rate.ts";
import { useDefaultFlags } from "./v8-settings.ts";

/** Node's default of 96 MB is no faster, and would fill most of what is reserved for a thread. */
const YOUNG_MIB = 48;

/**
 * Starts a thread that V8 ends if its heap reaches `heapLimitMiB`. The thread's stdout and stderr
 * are discarded, so that a job cannot write to the terminal. Throws if the system cannot create
 * another thread. `startEnds` is the event after which the thread loads few of Node's modules.
 */
export function startJobThread(
  url: URL,
  heapLimitMiB: number,
  options: WorkerOptions,
  startEnds: "online" | "message" = "online",
): Worker {
  // A thread inherits the table only if it exists by now.
  sharedRateTable();
  const restoreFlags = useDefaultFlags();
  try {
    const worker = new Worker(url, {
      ...options,
      ...ownExecArgv(),
      stdout: true,
      stderr: true,
      resourceLimits: { maxOldGenerationSizeMb: heapLimitMiB, maxYoungGenerationSizeMb: YOUNG_MIB },
    });
    worker.once(startEnds, restoreFlags).once("exit", restoreFlags);
    worker.stdout.resume();
    worker.stderr.resume();
    return worker;
  } catch (thrown) {
    restoreFlags();
    throw thrown;
  }
}

/** A thread must not inherit `--input-type`: Node allows it for `node -e`, but not for a file. */
function ownExecArgv(): Pick<WorkerOptions, "execArgv"> {
  return process.execArgv.some((flag) => flag.startsWith("--input-type")) ? { execArgv: [] } : {};
}
