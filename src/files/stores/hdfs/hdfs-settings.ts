/**
 * The settings for a file system: where its NameNodes are, who the user is, and the limits of
 * requests. All come from environment variables and the files that they name. A task thread gets
 * new variables for each job, so settings are cached only as long as the variables are the same.
 */

import { userInfo } from "node:os";
import type { RetryPolicy } from "../../../base/backoff.ts";
import { usage } from "../../../base/error.ts";
import { policyOf, stallMsOf } from "../request-limits.ts";
import { delegationToken } from "./delegation-token.ts";
import { readSite, type Variables } from "./hadoop-site.ts";
import { type HdfsCluster, hostOf } from "./hdfs-url.ts";
import { namedCluster, nameNodesOf } from "./name-nodes.ts";

export interface HdfsSettings {
  /** The file system. If the URL names none, this is `fs.defaultFS`. */
  readonly cluster: HdfsCluster;
  /** The URLs of the NameNodes. */
  readonly nameNodes: readonly string[];
  readonly user: string;
  /** A delegation token, which says who the user is. No message may show it. */
  readonly token: string | undefined;
  /** The permissions that new files and folders lack. */
  readonly umask: number;
  /** The retries of requests while tasks run. They cover an outage of half a minute. */
  readonly policy: RetryPolicy;
  /** A request without progress for this time is sent again. */
  readonly stallMs: number;
}

/**
 * The variables that are sent to workers. They mean the same on each machine, and are not secret.
 */
const SENT_VARIABLES = ["SHEAF_HDFS_URL", "SHEAF_HDFS_TIMEOUT", "SHEAF_HDFS_TRIES"];
const READ_VARIABLES = [
  ...SENT_VARIABLES,
  ...["SHEAF_HDFS_SITE", "SHEAF_HDFS_TOKEN", "HADOOP_TOKEN_FILE_LOCATION"],
  ...["HADOOP_CONF_DIR", "HADOOP_HOME", "HADOOP_USER_NAME"],
];
const UMASK_DEFAULT = 0o022;
/**
 * How long settings are cached. Then the files are read again, because the user may have renewed
 * the token.
 */
const CACHE_MS = 60_000;
const CACHE_ENTRIES_MAX = 64;

const cache = new Map<string, { readonly settings: HdfsSettings; readonly untilMs: number }>();

/** Returns this thread's settings, from a cache. @throws SheafError `USAGE` or `STORE_DENIED`. */
export function hdfsSettings(cluster: HdfsCluster): HdfsSettings {
  const { env } = process;
  const key = JSON.stringify([
    cluster.scheme,
    cluster.authority,
    READ_VARIABLES.map((name) => env[name]),
  ]);
  const known = cache.get(key);
  if (known !== undefined && known.untilMs > performance.now()) return known.settings;
  const settings = readSettings(cluster, env);
  if (cache.size === CACHE_ENTRIES_MAX) cache.clear();
  cache.set(key, { settings, untilMs: performance.now() + CACHE_MS });
  return settings;
}

/** As `hdfsSettings`, without the cache. */
export function readSettings(given: HdfsCluster, env: Variables): HdfsSettings {
  const site = readSite(env);
  const cluster = namedCluster(given, site);
  const nameNodes = nameNodesOf(cluster, site, env);
  const hosts = nameNodes.map((url) => hostOf(url.split("/")[2]!));
  return {
    cluster,
    nameNodes,
    user: userOf(env),
    token: delegationToken([hostOf(cluster.authority), ...hosts], env),
    umask: umaskOf(site["fs.permissions.umask-mode"]),
    policy: policyOf("SHEAF_HDFS_TRIES", env.SHEAF_HDFS_TRIES || undefined),
    stallMs: stallMsOf("SHEAF_HDFS_TIMEOUT", env.SHEAF_HDFS_TIMEOUT || undefined),
  };
}

/**
 * Returns the variables that another machine needs to reach the same HDFS, except for the token.
 */
export function hdfsEnvironment(env: Variables): Record<string, string> {
  const site = readSite(env);
  return {
    ...Object.fromEntries(SENT_VARIABLES.flatMap((name) => (env[name] ? [[name, env[name]]] : []))),
    ...(Object.keys(site).length > 0 && { SHEAF_HDFS_SITE: JSON.stringify(site) }),
    HADOOP_USER_NAME: userOf(env),
  };
}

function userOf({ HADOOP_USER_NAME }: Variables): string {
  try {
    return HADOOP_USER_NAME || userInfo().username;
  } catch {
    // A container may run with a uid that has no user name.
    throw usage("Cannot use HDFS: this user has no name. Set HADOOP_USER_NAME.");
  }
}

/**
 * Hadoop accepts an octal mask such as `027`, or the allowed permissions, such as `u=rwx,g=rx,o=`.
 */
function umaskOf(text: string | undefined): number {
  if (text === undefined) return UMASK_DEFAULT;
  if (/^[0-7]{1,4}$/.test(text)) return Number.parseInt(text, 8) & 0o777;
  let allowed = 0;
  for (const [, who, rights] of text.matchAll(/([ugoa]*)[=+]([rwx-]*)/g)) {
    for (const [index, right] of [..."rwxrwxrwx"].entries()) {
      const isMeant = who === "" || who!.includes("a") || who!.includes("uuugggooo"[index]!);
      if (isMeant && rights!.includes(right)) allowed |= 0o400 >> index;
    }
  }
  return 0o777 & ~allowed;
}
