/**
 * `sheaf cancel`: cancels a job on a cluster.
 */

import { Option } from "commander";
import type { ClusterJobState } from "../../cluster/rpc/wire/job.ts";
import { EXIT_DONE } from "../exit-code.ts";
import type { ClusterFlags } from "../flags/cluster-flags.ts";
import {
  CLUSTER_EXIT_CODES,
  clusterOptions,
  ON_A_CLUSTER,
  WAIT_ONCE,
} from "../flags/cluster-options.ts";
import type { CommandDefinition } from "./command.ts";

export const cancel: CommandDefinition<ClusterFlags> = {
  name: "cancel",
  summary: "cancel a job",
  description: "Cancels a job on a cluster. Its output folder is left unchanged.",
  usage: "JOB [options]",
  group: ON_A_CLUSTER,
  arguments: [["[JOB]", "the job id, from `sheaf jobs`"]],
  options: [
    ...clusterOptions(WAIT_ONCE),
    new Option("--json", "print the state of the job as JSON"),
  ],
  examples: `
Examples:
  $ sheaf cancel j-0123456789abcdef --masters 10.0.0.1:7077 --certs certs

Cancelling a job that has ended changes nothing. With --json it prints an object: job, state.
${CLUSTER_EXIT_CODES}
`,
  async run([word], flags, dependencies) {
    const { openCluster, readJobId } = await import("../flags/cluster-flags.ts");
    const job = readJobId(word, "sheaf cancel JOB [options]");
    const cluster = openCluster(flags, dependencies);
    const { stdout, stderr } = dependencies;
    try {
      const state = await cluster.jobs((jobs, bounds) => jobs.cancelJob(job, bounds));
      if (flags.json === true) stdout.write(`${JSON.stringify({ job, state })}\n`);
      else stderr.write(`${outcomeOf(job, state)}\n`);
      return EXIT_DONE;
    } finally {
      cluster.close();
    }
  },
};

function outcomeOf(job: string, state: ClusterJobState): string {
  switch (state) {
    case "succeeded":
    case "failed":
      return `The job ${job} had already ended: it has ${state}.`;
    case "cancelled":
      return `Cancelled ${job}. Its output folder is unchanged.`;
    case "pending":
    case "running":
      return `Cancelling ${job}: its attempts are ending.`;
  }
}
