/** `sheaf logs`: prints the console output of a job's attempts. */

import { Option } from "commander";
import type { LogsFlags } from "../cluster/logs-command.ts";
import {
  CLUSTER_EXIT_CODES,
  clusterOptions,
  ON_A_CLUSTER,
  WAIT_FOLLOWING,
} from "../flags/cluster-options.ts";
import type { CommandDefinition } from "./command.ts";

export const logs: CommandDefinition<LogsFlags> = {
  name: "logs",
  summary: "print a job's console output",
  description: "Prints the console output of a job's attempts. Long output is truncated.",
  usage: "JOB [options]",
  group: ON_A_CLUSTER,
  arguments: [["[JOB]", "the job id, from `sheaf jobs`"]],
  options: [
    new Option("-f, --follow", "keep printing as attempts end, until the job ends"),
    new Option("--task <TASK>", "only this task, such as map/3, or phase, such as reduce"),
    ...clusterOptions(WAIT_FOLLOWING),
    new Option("--json", "print each piece of text as a line of JSON"),
  ],
  examples: `
Examples:
  Print a job's console output so far:
    $ sheaf logs j-0123456789abcdef --masters 10.0.0.1:7077 --certs certs

  Print what all attempts of one map task have written:
    $ sheaf logs j-0123456789abcdef --task map/3 --masters 10.0.0.1:7077 --certs certs

  Follow the reduce tasks until the job ends:
    $ sheaf logs j-0123456789abcdef --task reduce --follow --masters 10.0.0.1:7077 --certs certs

Each line begins with the name of its attempt. With --json each line is a piece of text: job (the id
of the step's run), phase, task, attempt, worker, text.
${CLUSTER_EXIT_CODES}
`,
  async run([job], flags, dependencies) {
    const { logsCommand } = await import("../cluster/logs-command.ts");
    return await logsCommand(job, flags, dependencies);
  },
};
