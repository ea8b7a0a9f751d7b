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

/**
 * Runs the command and returns the exit code. `ownOutput` is the stamp of the only output that
 * `--overwrite` may replace, if the watch has added that flag.
 */
export async function watchedRun(
  job: string | undefined,
  inputs: readonly string[],
  { ownOutput, ...flags }: TypedRunFlags & { readonly ownOutput: string | undefined },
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
      const beforeCommit = async (): Promise<void> => {
        if (ownOutput === undefined) return;
        const stamp = await outputStamp(options.output, cwd);
        if (stamp !== ownOutput && stamp !== "") throw outputChanged(options.output);
      };
      try {
        const result = await run(source, options, { ...hooks, beforeCommit });
        tell({ type: "written", stamp: await outputStamp(options.output, cwd) });
        return result;
      } catch (error) {
        if (error instanceof SheafError && error.code === "OUTPUT_EXISTS")
          tell({ type: "output-exists" });
        throw error;
      }
    };
  };
  const hidden = ["--watched", "--own-output", ownOutput];
  const words = dependencies.words.filter((word) => !hidden.includes(word));
  try {
    return await runCommand(job, inputs, flags, { ...dependencies, words, loadRun });
  } finally {
    await sent;
  }
}

function outputChanged(output: string): SheafError {
  return new SheafError(
    "OUTPUT_EXISTS",
    `The output ${output} was changed during the run, so it is kept. Remove it, or pass ` +
      "--overwrite to replace it.",
  );
}
