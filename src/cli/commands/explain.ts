/** `sheaf explain`: prints the steps of a job, and runs none. */

import { Option } from "commander";
import type { RunFlags } from "../flags/run-flags.ts";
import { SETTING_FLAGS } from "../flags/setting-flags.ts";
import type { CommandDefinition } from "./command.ts";

/** The flags of `sheaf run` that change which steps there are. */
const PLANNED: readonly string[] = [
  "inputs",
  "output",
  "oneFile",
  "params",
  "files",
  "cache",
  "optimize",
];

export const explain: CommandDefinition<RunFlags> = {
  name: "explain",
  summary: "print the steps of a job, without running it",
  description:
    "Prints the steps of a job: the lines that each runs, its inputs with the columns that are " +
    "read, and the strategy of each join. For a dataset it adds the optimized plan with estimates, and " +
    "the functions that are opaque to the optimizer. With --cache, it says what a run would take " +
    "from there. It runs nothing, and writes nothing.",
  usage: "JOB [INPUT...] [options]",
  arguments: [
    ["[JOB]", "a module whose default export is a dataset, a job or a pipeline"],
    ["[INPUT...]", "as `sheaf run` takes them; their sizes decide the strategy of each join"],
  ],
  options: [
    // The other flags are accepted, so that the word "run" of any command can be replaced.
    ...SETTING_FLAGS.map(({ name, option }) =>
      PLANNED.includes(name)
        ? option
        : Object.assign(new Option(option.flags), { parseArg: option.parseArg }).hideHelp(),
    ),
    new Option("--json", "print the steps as JSON"),
  ],
  examples: `
Examples:
  $ sheaf explain revenue.ts --input orders=orders.csv --input customers=customers.parquet

Exit codes: 0 done; 2 the call or the job is wrong.
`,
  async run([job, ...inputs], flags, dependencies) {
    const { explainCommand } = await import("../explain/explain-command.ts");
    return await explainCommand(job, inputs, flags, dependencies);
  },
};
