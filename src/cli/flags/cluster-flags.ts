/**
 * Reads the flags that every command for a cluster takes: the masters, the identity of the client,
 * and how long to look for a leader.
 */

import { usage } from "../../base/error.ts";
import { type JobId, jobId } from "../../base/ids.ts";
import { readIdentity, readMasterList } from "../../cluster/client/client-settings.ts";
import { Cluster } from "../../cluster/client/cluster.ts";
import { DEFAULT_TIMEOUTS } from "../../cluster/client/leader-timeouts.ts";
import { isId } from "../../cluster/rpc/wire/checks.ts";
import type { Dependencies } from "../dependencies.ts";
import { shellWord } from "../shell-word.ts";
import { readDuration } from "./flag-values.ts";

/** The flags as commander returns them. */
export interface ClusterFlags {
  readonly masters?: string;
  readonly certs?: string;
  readonly tokenFile?: string;
  readonly wait?: string;
  readonly json?: boolean;
}

/** The environment variable that replaces `--masters`. */
export const MASTERS_VARIABLE = "SHEAF_MASTERS";

const WAIT_MS_MIN = 100;
const WAIT_MS_MAX = 24 * 3600 * 1000;

/**
 * Opens the cluster that the flags name. It connects at the first call. The caller must close it.
 * Throws `USAGE`.
 */
export function openCluster(
  flags: ClusterFlags,
  { env, cwd }: Pick<Dependencies, "env" | "cwd">,
  defaultTimeouts = DEFAULT_TIMEOUTS,
): Cluster {
  const waitMs = readDuration("--wait", flags.wait, WAIT_MS_MIN, WAIT_MS_MAX);
  const timeouts =
    waitMs === undefined ? defaultTimeouts : { answerMs: waitMs, failoverMs: waitMs };
  return new Cluster({
    addresses: readMasters(flags, env),
    ...readIdentity(flags, env, cwd),
    timeouts,
  });
}

type Environment = Dependencies["env"];

function readMasters({ masters }: ClusterFlags, env: Environment) {
  const [what, words] =
    masters === undefined
      ? ([`$${MASTERS_VARIABLE}`, env[MASTERS_VARIABLE] ?? ""] as const)
      : (["--masters", masters] as const);
  const addresses = readMasterList(what, words);
  if (addresses.length > 0) return addresses;
  throw usage(`No masters were given: add --masters HOST:PORT,... or set ${MASTERS_VARIABLE}.`);
}

/**
 * Returns the hint with the command that follows a job. The command repeats the user's flags, but
 * no environment variables, because the user's shell still has them.
 */
export function howToFollow(job: JobId, flags: ClusterFlags): string {
  return `To follow it: sheaf status ${job} --follow${flagsInWords(flags)}`;
}

/** The flags that name the cluster, each after a space, for a command that people copy. */
export function flagsInWords({ masters, certs, tokenFile }: ClusterFlags): string {
  const named = { "--masters": masters, "--certs": certs, "--token-file": tokenFile };
  const flags = Object.entries(named).flatMap(([flag, value]) =>
    value === undefined ? [] : [` ${flag} ${shellWord(value)}`],
  );
  return flags.join("");
}

/** Reads the id of a job. Throws `USAGE`; `synopsis` is the usage line for the message. */
export function readJobId(words: string | undefined, synopsis: string): JobId {
  if (words === undefined || words === "") throw usage(`No job was given. Usage: ${synopsis}`);
  if (isId(words)) return jobId(words);
  throw usage(`"${words}" is not a job id. To list the jobs: sheaf jobs`);
}
