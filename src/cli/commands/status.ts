/**
 * `sheaf status`: shows a job of a cluster, or follows it to its end.
 */

import { Option } from "commander";
import type { StatusFlags } from "../cluster/status-command.ts";
import { clusterOptions, ON_A_CLUSTER, WAIT_FOLLOWING } from "../flags/cluster-options.ts";
import type { CommandDefinition } from "./command.ts";

export const status: CommandDefinition<StatusFlags> = {
  name: "status",
  summary: "show the state of a job, or follow it until it ends",
  description: "Shows the state of a job on a cluster, or follows it until it ends.",
  usage: "JOB [options]",
  group: ON_A_CLUSTER,
  arguments: [["[JOB]", "the job id, from `sheaf jobs`"]],
  options: [
    new Option("-f, --follow", "show progress as `sheaf run` does, until the job ends"),
    ...clusterOptions(WAIT_FOLLOWING),
    new Option("--json", "print one JSON object, or with --follow each event as a line of JSON"),
    new Option("-q, --quiet", "with --follow: print only errors"),
  ],
  examples: `
Examples:
  Show what a job does now, what failed so far, and how it ended:
    $ sheaf status j-0123456789abcdef --masters 10.0.0.1:7077 --certs certs

  Submit a job, and follow it later:
    $ export SHEAF_CERTS=certs
    $ job=$(sheaf run word-count.ts /data/texts -o /data/counts --masters 10.0.0.1:7077 --detach)
    $ sheaf status "$job" --follow --masters 10.0.0.1:7077

Without --follow, --json prints one object: summary (the same as a line of "sheaf jobs --json"),
step, running, failures, ended, lastSequence. With --follow, it prints all events of the job from
the first on, in the format of "sheaf run --json". Ctrl-C stops only the display, not the job.
Exit codes: 0 done, 2 usage error, 3 cluster unreachable; with --follow, also those
of "sheaf run": 1 the job failed, 130 interrupted.
`,
  async run([job], flags, dependencies) {
    const { statusCommand } = await import("../cluster/status-command.ts");
    return await statusCommand(job, flags, dependencies);
  },
};
