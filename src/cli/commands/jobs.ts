/**
 * `sheaf jobs`: lists the jobs of a cluster.
 */

import { Option } from "commander";
import type { JobsFlags } from "../cluster/jobs-command.ts";
import {
  CLUSTER_EXIT_CODES,
  clusterOptions,
  ON_A_CLUSTER,
  WAIT_ONCE,
} from "../flags/cluster-options.ts";
import type { CommandDefinition } from "./command.ts";

export const jobs: CommandDefinition<JobsFlags> = {
  name: "jobs",
  summary: "list the jobs of a cluster",
  description: "Lists the jobs of a cluster, newest first.",
  usage: "[options]",
  group: ON_A_CLUSTER,
  options: [
    new Option("-n, --limit <N>", "maximum number of jobs to list (default: 100)"),
    ...clusterOptions(WAIT_ONCE),
    new Option("--json", "print each job as a line of JSON"),
  ],
  examples: `
Examples:
  Show the newest jobs as a table:
    $ sheaf jobs --masters 10.0.0.1:7077,10.0.0.2:7077 --certs certs

  List the ids of all running jobs, for a script:
    $ export SHEAF_MASTERS=10.0.0.1:7077,10.0.0.2:7077 SHEAF_CERTS=certs
    $ sheaf jobs --limit 1000 --json | jq -r 'select(.state == "running").job'

With --json each line is one job: job (its id), name, state (pending, running, succeeded, failed,
cancelled), submittedMs and endedMs (milliseconds since 1970, by the leader's clock), priority, map
and reduce (tasks, completed, running, records, bytes, ...), runningAttempts, output.
${CLUSTER_EXIT_CODES}
`,
  async run(_words, flags, dependencies) {
    const { jobsCommand } = await import("../cluster/jobs-command.ts");
    return await jobsCommand(flags, dependencies);
  },
};
