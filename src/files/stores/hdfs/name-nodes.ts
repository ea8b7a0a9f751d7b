/**
 * Finds the HTTP addresses of the NameNodes for a URL. An `hdfs://` URL has only the port of
 * Hadoop's RPC protocol. So the addresses come from `SHEAF_HDFS_URL` or from Hadoop's files;
 * otherwise Sheaf uses the URL's host with the default HTTP port.
 */

import { type SheafError, usage } from "../../../base/error.ts";
import type { Variables } from "./hadoop-site.ts";
import { type HdfsCluster, hostOf, isHdfsUrl, parseHdfsUrl, portOf } from "./hdfs-url.ts";

const PORTS = { http: 9870, https: 9871 } as const;
const RPC_ADDRESS = "dfs.namenode.rpc-address";
const RPC_PORT = 8020;
/** A NameNode listens on all addresses if its settings name one of these hosts. */
const ANY_HOST = /^(?:0\.0\.0\.0|\[::\])?$/;

type Protocol = keyof typeof PORTS;

/** If the URL has no authority (`hdfs:///path`), takes it from `fs.defaultFS`, if that is set. */
export function namedCluster({ scheme, authority }: HdfsCluster, site: Variables): HdfsCluster {
  const byDefault = defaultOf(site);
  if (authority !== "" || byDefault === undefined || !isHdfsUrl(byDefault)) {
    return { scheme, authority };
  }
  const named = parseHdfsUrl(byDefault);
  if (scheme === "hdfs" || scheme === named.scheme) {
    return { scheme: named.scheme, authority: named.authority };
  }
  return { scheme, authority: hostOf(named.authority) };
}

/**
 * The URLs of the NameNodes, without a slash at the end. One of them is active. `cluster` comes
 * from `namedCluster`.
 *
 * @throws SheafError `USAGE`.
 */
export function nameNodesOf(cluster: HdfsCluster, site: Variables, env: Variables): string[] {
  const { scheme, authority } = cluster;
  if (scheme === "hdfs" && env.SHEAF_HDFS_URL) return env.SHEAF_HDFS_URL.split(",").map(givenUrl);
  if (authority === "") throw noDefault(cluster, site);
  const isSecure =
    scheme === "hdfs" ? /^HTTPS_ONLY$/i.test(site["dfs.http.policy"] ?? "") : scheme === "swebhdfs";
  const protocol: Protocol = isSecure ? "https" : "http";
  if (scheme !== "hdfs" && portOf(authority) !== 0) return [`${protocol}://${authority}`];
  return suffixesOf(authority, site).map((suffix) => {
    const address = site[`dfs.namenode.${protocol}-address${suffix}`] ?? "";
    const rpcHost = hostOf(suffix === "" ? authority : (site[RPC_ADDRESS + suffix] ?? authority));
    // The property without a suffix may belong to a different cluster than the one in the URL.
    const isOwn = suffix !== "" || isDefault(authority, site);
    const host = isOwn && !ANY_HOST.test(hostOf(address)) ? hostOf(address) : rpcHost;
    return `${protocol}://${host}:${portOf(address) || PORTS[protocol]}`;
  });
}

/** Returns the suffix of each NameNode's property names: `.service.nn1`, `.service`, or nothing. */
function suffixesOf(authority: string, site: Variables): string[] {
  const service = hostOf(authority);
  const ids = site[`dfs.ha.namenodes.${service}`]?.split(",").map((id) => id.trim());
  if (ids !== undefined) return ids.filter(Boolean).map((id) => `.${service}.${id}`);
  if (site[`${RPC_ADDRESS}.${service}`] !== undefined) return [`.${service}`];
  // The URL may name one NameNode of a name service by its host.
  const address = `${service}:${portOf(authority) || RPC_PORT}`;
  const own = Object.keys(site).find((key) => key.startsWith(RPC_ADDRESS) && site[key] === address);
  return [own?.slice(RPC_ADDRESS.length) ?? ""];
}

function isDefault(authority: string, site: Variables): boolean {
  const named = namedCluster({ scheme: "hdfs", authority: "" }, site);
  return hostOf(named.authority) === hostOf(authority);
}

function defaultOf(site: Variables): string | undefined {
  return site["fs.defaultFS"] ?? site["fs.default.name"];
}

function givenUrl(text: string): string {
  const url = URL.canParse(text.trim()) ? new URL(text.trim()) : undefined;
  if (url !== undefined && /^https?:$/.test(url.protocol) && url.username + url.search === "") {
    return url.origin + url.pathname.replace(/(?:\/webhdfs\/v1)?\/*$/, "");
  }
  throw usage(
    "SHEAF_HDFS_URL is not valid. It must be the HTTP address of the NameNode, without a user, " +
      "such as http://namenode:9870, or a comma-separated list of all NameNodes.",
  );
}

function noDefault({ scheme }: HdfsCluster, site: Variables): SheafError {
  const byDefault = defaultOf(site);
  const why =
    byDefault === undefined
      ? "no core-site.xml names a default file system"
      : `the default file system is ${byDefault}`;
  return usage(
    `Cannot tell which NameNode ${scheme}:/// means: ${why}. Write ${scheme}://HOST:PORT/PATH, set ` +
      "HADOOP_CONF_DIR to the folder of Hadoop's settings, or set SHEAF_HDFS_URL=http://HOST:9870.",
  );
}
