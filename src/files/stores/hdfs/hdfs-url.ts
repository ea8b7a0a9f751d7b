/**
 * The URLs of HDFS: `hdfs://namenode:8020/path`, `hdfs://nameservice/path` and `hdfs:///path`, and
 * `webhdfs://` and `swebhdfs://` with the HTTP address of a NameNode. The path is written without
 * any encoding, as for `hadoop fs`.
 */

import { posix } from "node:path";
import { usage } from "../../../base/error.ts";

export const HDFS_URL = /^(?:hdfs|s?webhdfs):\//;
const URL_PARTS = /^(hdfs|s?webhdfs):(?:\/\/([^/]*))?(\/.*)?$/s;
const AUTHORITY = /^(?:(?:[\w.-]+|\[[\da-f:]+\])(?::\d{1,5})?)?$/i;

/** A file system, as a URL names it. */
export interface HdfsCluster {
  readonly scheme: "hdfs" | "webhdfs" | "swebhdfs";
  /** A host, perhaps with a port, or a name service. Empty for the default file system. */
  readonly authority: string;
}

/** A file or a folder. */
export interface HdfsLocation extends HdfsCluster {
  /** Absolute, and without a slash at its end, except for the root. */
  readonly path: string;
}

/** Whether an input or an output is on HDFS. */
export function isHdfsUrl(words: string): boolean {
  return HDFS_URL.test(words);
}

/** Parses a URL. @throws SheafError `USAGE` if it names no valid host. */
export function parseHdfsUrl(url: string): HdfsLocation {
  const [, scheme, authority = "", path = "/"] = URL_PARTS.exec(url) ?? [];
  if (scheme === undefined || !AUTHORITY.test(authority) || portOf(authority) > 65_535) {
    throw usage(
      `Cannot use "${url.replace(/\/\/[^/]*@/, "//...@")}": it names no valid NameNode. Write ` +
        "hdfs://HOST:PORT/PATH, or hdfs:///PATH for the default file system. HADOOP_USER_NAME sets the user.",
    );
  }
  const normal = posix.normalize(path).replace(/(?<=.)\/$/s, "");
  return { scheme: scheme as HdfsCluster["scheme"], authority, path: normal };
}

/** The URL of a path in a file system. */
export function hdfsUrl({ scheme, authority }: HdfsCluster, path: string): string {
  return `${scheme}://${authority}${path}`;
}

/** Whether a path is the folder or below it. */
export function isWithin(path: string, folder: string): boolean {
  return folder === "/" || path === folder || path.startsWith(`${folder}/`);
}

/** The host of `host:port`. */
export function hostOf(authority: string): string {
  return authority.replace(/:\d+$/, "");
}

/** The port of `host:port`; 0 if there is none. */
export function portOf(authority: string): number {
  return Number(/:(\d+)$/.exec(authority)?.[1] ?? 0);
}
