/**
 * `sheaf replay`: runs a failed task of an earlier run again, alone and in this process.
 */

import { Option } from "commander";
import { clusterOptions, ON_A_CLUSTER, WAIT_ONCE } from "../flags/cluster-options.ts";
import type { ReplayFlags } from "../replay/replay-command.ts";
import type { CommandDefinition } from "./command.ts";

export const replay: CommandDefinition<ReplayFlags> = {
  name: "replay",
  summary: "rerun a failed record, optionally in a debugger",
  description:
    "Reruns a failed record with its original code, params and input, and " +
    "shows the record, what the job emits for it, and where it throws. It writes no output.",
  usage: "[RUN [TASK] | BAD-FILE[:LINE]] [options]",
  arguments: [
    [
      "[RUN]",
      "the run id from the error message (default: the latest that failed); or _bad/ of an " +
        "output, or a file in it with a line number",
    ],
    ["[TASK]", "the task, such as map/3 (default: the one that failed last)"],
  ],
  options: [
    new Option(
      "--whole-task",
      "run all records of the task up to the first that fails, in case it depends on those before",
    ),
    new Option(
      "--new-code",
      "run the current code of the job instead of the original, to see whether a change helps",
    ),
    new Option(
      "--env <NAME[=VALUE]>",
      "set a variable in the job's process.env; the values of the run are not kept",
    ).argParser(collect),
    new Option(
      "--step <STEP.ITERATION>",
      "the pipeline step, as named in _bad/, if the same task failed in several steps",
    ),
    ...clusterOptions(WAIT_ONCE).map((option) => option.helpGroup(ON_A_CLUSTER)),
  ],
  examples: `
Examples:
  Replay the record that failed the last run:
    $ sheaf replay

  Stop in a debugger right before map or reduce gets the record, and at your breakpoints:
    $ node --inspect-brk node_modules/.bin/sheaf replay

  See whether the record passes now that you have changed the job:
    $ sheaf replay --new-code

  Run the second of the records that a task has skipped:
    $ sheaf replay counts/_bad/map-00003.ndjson:2

  Replay the record at which a job on a cluster has failed; its input must be readable here:
    $ sheaf replay j-0123456789abcdef --masters 10.0.0.1:7077 --certs certs

The latest 20 runs with failures can be replayed, for 30 days. Their data is in a folder that
only you can read; on Linux it is ~/.local/state/sheaf. SHEAF_HISTORY names another one, or is
"off": then nothing is kept.
Exit codes: 0 nothing failed this time, 1 the job failed or its input has changed, 2 usage error.
`,
  async run([target, task], flags, dependencies) {
    const { replayCommand } = await import("../replay/replay-command.ts");
    return await replayCommand(target, task, flags, dependencies);
  },
};

/** Gathers the values of an option that may be given more than once. */
function collect(word: string, words: readonly string[] | undefined): readonly string[] {
  return [...(words ?? []), word];
}
