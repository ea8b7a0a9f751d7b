/**
 * `sheaf worker`: runs a worker until a signal ends it, and logs to standard error.
 */

import { saveCodeCache } from "../../base/cache/code-cache.ts";
import { Worker } from "../../cluster/worker/worker.ts";
import { tuneForSlots } from "../../engine/slot/v8-settings.ts";
import type { Dependencies } from "../dependencies.ts";
import { themeFor } from "../display/theme.ts";
import { EXIT_BY_SIGNAL, EXIT_DONE, EXIT_FAILED } from "../exit-code.ts";
import { readWorkerFlags, type WorkerFlags } from "../flags/worker-flags.ts";
import { Interrupts } from "../interrupts.ts";
import { expectedErrorText, isExpected } from "../report-error.ts";
import { NodeLog } from "./node-log.ts";

/** Runs the command and returns the exit code. Throws `USAGE`, and bugs. */
export async function workerCommand(
  flags: WorkerFlags,
  dependencies: Dependencies,
): Promise<number> {
  const { cwd, env, stderr } = dependencies;
  const options = readWorkerFlags(flags, cwd);
  const theme = themeFor(stderr, env);
  const log = new NodeLog(stderr, { theme, json: flags.json === true });
  const interrupts = new Interrupts(dependencies);
  // A node may never exit by itself.
  saveCodeCache();
  tuneForSlots();
  try {
    const worker = await Worker.start({ ...options, environment: env, log });
    await worker.run(interrupts.signal);
    log.info("ended", "The worker has ended.");
    // A service manager stops a service with SIGTERM, so that is not a failure.
    return interrupts.first === "SIGINT" ? EXIT_BY_SIGNAL.SIGINT : EXIT_DONE;
  } catch (thrown) {
    if (!isExpected(thrown) || thrown.code === "USAGE") throw thrown;
    if (flags.json === true) log.warn("ended", thrown.message, { code: thrown.code });
    else stderr.write(expectedErrorText(thrown.message, theme));
    return EXIT_FAILED;
  } finally {
    interrupts.close();
  }
}
