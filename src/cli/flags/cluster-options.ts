/**
 * The options that the commands for a cluster have in common, as their help describes them.
 * `cluster-flags.ts` reads their values.
 */

import { Option } from "commander";
import { durationInWords } from "../../base/wording/duration.ts";
import { DEFAULT_TIMEOUTS, STATUS_TIMEOUTS } from "../../cluster/client/leader-timeouts.ts";

/** The title of commands and options that need a cluster. */
export const ON_A_CLUSTER = "On a cluster:";

/** The exit codes of a command that asks the cluster and prints the answer. */
export const CLUSTER_EXIT_CODES = "Exit codes: 0 done, 2 usage error, 3 cluster unreachable.";

/** The default of `--wait` for a command that asks once. */
export const WAIT_ONCE = durationInWords(DEFAULT_TIMEOUTS.answerMs);
/** The default of `--wait` for `sheaf cluster status`. */
export const WAIT_STATUS = durationInWords(STATUS_TIMEOUTS.answerMs);
/** The default of `--wait` for a command that follows a job, and may lose its leader meanwhile. */
export const WAIT_FOLLOWING = `${WAIT_ONCE}, and ${durationInWords(DEFAULT_TIMEOUTS.failoverMs)} if the leader is lost later`;

/** The options for the masters, the client's identity, and the time to look for a leader. */
export function clusterOptions(waitDefault: string): Option[] {
  return [
    new Option("--masters <HOST:PORT,...>", "some or all of the masters (default: $SHEAF_MASTERS)"),
    ...identityOptions(waitDefault),
  ];
}

/** Like `clusterOptions`, but without `--masters`. */
export function identityOptions(waitDefault: string): Option[] {
  return [
    new Option(
      "--certs <DIR>",
      "a folder with the client's files from `sheaf certs` (default: $SHEAF_CERTS)",
    ),
    new Option("--token-file <FILE>", "a file with the client token (default: $SHEAF_TOKEN)"),
    new Option("--wait <TIME>", `time to look for a leader (default: ${waitDefault})`),
  ];
}
