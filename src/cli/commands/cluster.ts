/**
 * `sheaf cluster`: shows the masters and workers of a cluster, and replaces a master.
 */

import { Option } from "commander";
import type { ReplaceFlags } from "../cluster/cluster-command.ts";
import type { ClusterFlags } from "../flags/cluster-flags.ts";
import {
  CLUSTER_EXIT_CODES,
  clusterOptions,
  ON_A_CLUSTER,
  WAIT_ONCE,
  WAIT_STATUS,
} from "../flags/cluster-options.ts";
import type { CommandDefinition } from "./command.ts";

const status: CommandDefinition<ClusterFlags> = {
  name: "status",
  summary: "show masters and workers (the default)",
  description: "Shows the masters and the workers of a cluster.",
  usage: "[options]",
  isDefault: true,
  options: [...clusterOptions(WAIT_STATUS), new Option("--json", "print one JSON object")],
  examples: `
Examples:
  Show the masters and workers:
    $ sheaf cluster --masters 10.0.0.1:7077,10.0.0.2:7077,10.0.0.3:7077 --certs certs

  List the workers that are not live, for a script:
    $ sheaf cluster status --masters 10.0.0.1:7077 --certs certs --json |
        jq -r '.workers[] | select(.state != "live").worker'

With --json it prints one object: leader, term, members, workers, version, and from the leader's log
lastIndex, commitIndex and snapshotIndex. Each member has matchIndex, the last log entry that it is
known to store, and behind, the number of entries that it lacks. If there is no leader, the command
prints what each master reports about itself (with --json as "masters": peer, status, reason), and
exits with 3.
${CLUSTER_EXIT_CODES}
`,
  async run(_words, flags, dependencies) {
    const { clusterStatusCommand } = await import("../cluster/cluster-command.ts");
    return await clusterStatusCommand(flags, dependencies);
  },
};

const replace: CommandDefinition<ReplaceFlags> = {
  name: "replace",
  summary: "replace a lost master with a new one",
  description: "Replaces a master that will not come back with a new one.",
  usage: "OLD_ID=HOST:PORT [options]",
  arguments: [["[OLD_ID=HOST:PORT]", "the id of the old master, and the address of the new one"]],
  options: [
    new Option(
      "--id <N>",
      "the id of the new master (default: the next free one, or that of a master that is " +
        "already joining)",
    ),
    ...clusterOptions(WAIT_ONCE),
    new Option("--json", "print the new list of masters as JSON"),
  ],
  examples: `
Examples:
  Replace master 2, which is lost for good, with a new one that was started as master 4:
    $ sheaf cluster replace 2=10.0.0.4:7077 --masters 10.0.0.1:7077,10.0.0.3:7077 --certs certs

The new master first copies the log, and then gets the vote of the old one, so there is always a
majority. Its number must be one that no master of the group has ever had.
${CLUSTER_EXIT_CODES}
`,
  async run([replacement], flags, dependencies) {
    const { clusterReplaceCommand } = await import("../cluster/cluster-command.ts");
    return await clusterReplaceCommand(replacement, flags, dependencies);
  },
};

export const cluster: CommandDefinition = {
  name: "cluster",
  summary: "show masters and workers; replace a master",
  description: "Shows the masters and workers of a cluster, or replaces a master.",
  usage: "[status | replace] [options]",
  group: ON_A_CLUSTER,
  subcommands: [status, replace],
  examples: `
Examples:
  $ sheaf cluster --masters 127.0.0.1:7077        the same as "sheaf cluster status"
  $ sheaf cluster status --help                   every option, with more examples
`,
};
