/**
 * Finds out whether this machine has the native packages of a job. Only loading tells: a package
 * may have addons for several systems, and a job may do without one. That happens in a process of
 * its own (`load-process.ts`), because an addon cannot be unloaded.
 */

import { fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { packageFacts } from "../../../base/package-facts.ts";
import type { JobBundle } from "../job-bundle.ts";

const LOAD_MS_MAX = 30_000;
const PROBLEM = /Cannot use the package .{1,2000}/;

/** The message for a package that is missing. The job's first attempt reports any other error. */
export async function missingPackage(bundle: JobBundle): Promise<string | undefined> {
  let problem: string | undefined;
  try {
    const program = join(packageFacts().root, "dist/engine/bundle/shipped/load-process.cjs");
    const child = fork(program, {
      execArgv: [],
      stdio: "ignore",
      timeout: LOAD_MS_MAX,
      killSignal: "SIGKILL",
    });
    child.on("message", (message) => {
      problem ??= PROBLEM.exec(String(message))?.[0];
    });
    child.send(bundle, () => undefined);
    await once(child, "close");
  } catch {
    // The system has no room for another process.
  }
  return problem;
}
