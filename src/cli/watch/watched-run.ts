/**
 * One run of a watch, in a process of its own. So no module, variable or timer of a job stays for
 * the next run, and a job that never ends or ends its process does not end the watch. It is a usual
 * run that also tells its parent which files it uses, and what it has written.
 */

import { SheafError } from "../../base/error.ts";
import { onUsedPaths, type PathUse } from "../../base/used-paths.ts";
import type { Dependencies } from "../dependencies.ts";
import type { TypedRunFlags } from "../flags/run-flags.ts";
import { runCommand } from "../run/run-command.ts";
import { outputStamp } from "./stamps.ts";

export type RunReport =
  | { readonly type: "uses"; readonly use: PathUse; readonly paths: readonly string[] }
  | { readonly type: "written"; readonly stamp: string }
  | { readonly type: "output-exists" };

/** Runs the command and returns the exit code. */
export async function watchedRun(
  job: string | undefined,
  inputs: readonly string[],
  flags: TypedRunFlags,
  dependencies: Dependencies,
): Promise<number> {
  const { cwd } = dependencies;
  const send = process.send?.bind(process);
  let sent: Promise<unknown> = Promise.resolve();
  const tell = (report: RunReport): void => {
    if (send) sent = new Promise((done) => send(report, done));
  };
  // The watch was killed.
  process.once("disconnect", () => process.kill(process.pid, "SIGTERM"));
  process.channel?.unref();
  onUsedPaths((use, paths) => tell({ type: "uses", use, paths }));
  const loadRun: Dependencies["loadRun"] = async () => {
    const run = await dependencies.loadRun();
    return async (source, options, hooks) => {
      try {
        const result = await run(source, options, hooks);
        tell({ type: "written", stamp: await outputStamp(options.output, cwd) });
        return result;
      } catch (error) {
        if (error instanceof SheafError && error.code === "OUTPUT_EXISTS")
          tell({ type: "output-exists" });
        throw error;
      }
    };
  };
  const words = dependencies.words.filter((word) => word !== "--watched");
  try {
    return await runCommand(job, inputs, flags, { ...dependencies, words, loadRun });
  } finally {
    await sent;
  }
}
