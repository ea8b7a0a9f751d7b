/**
 * Decides which file names are not input: names that Hadoop and shells hide, and helper files that
 * programs write beside users' files. A name is listed here only if nobody would use it for data.
 */

import type { LeftOutNames } from "./left-out-names.ts";
import type { TreeEntry } from "./tree.ts";

/** *Markers* are files that systems and tools create. No wildcard matches them. */
const MARKERS: readonly RegExp[] = [
  // Written beside the output by Hadoop, Hive, Spark, Databricks and Sheaf.
  /^_(?:SUCCESS|temporary|logs|metadata|common_metadata|spark_metadata|delta_log|bad|runs|steps)$/,
  /^_(?:started|committed)_\d+$/,
  // Empty objects that EMR and older file systems of Hadoop create for folders on S3.
  /_\$folder\$$/,
  // Incomplete copies and downloads of HDFS, Chrome and WinSCP.
  /\.(?:_COPYING_|crdownload|filepart)$/,
  // Files of Windows, macOS and Office, and folders on disks of Linux and Synology.
  /^(?:thumbs\.db|ehthumbs\.db|desktop\.ini|icon\r|\$recycle\.bin|system volume information)$/i,
  /^(?:~\$.+|lost\+found|@eaDir)$/,
];

/**
 * Sidecar files, such as `a.txt~`. Each pattern captures the main file's name. A sidecar file is
 * hidden only if its main file is in the same folder.
 */
const COMPANIONS: readonly RegExp[] = [
  // Backup files of editors, which have the same text or an older version.
  /^(.+?)(?:\.~\d+)?~$/,
  /^#(.+)#$/,
  // Athena stores the column types of a query result in such a file.
  /^(.+\.(?:csv|txt))\.metadata$/,
];

/** Whether a name is that of a marker, an incomplete copy, or a file of the system. */
export function isMarker(name: string): boolean {
  return MARKERS.some((marker) => marker.test(name));
}

/**
 * Whether a name is never read as part of a folder: markers, and names that begin with "." or "_",
 * as in Hadoop. As in Spark, the folder of a partition such as `_day=1` is read.
 */
export function isHidden(name: string): boolean {
  return name.startsWith(".") || /^_[^=]*$/.test(name) || isMarker(name);
}

/** The path of the file that a sidecar file of this path would belong to. */
export function companionOwner(path: string): string | undefined {
  const start = path.lastIndexOf("/") + 1;
  const name = path.slice(start);
  const owner = COMPANIONS.map((companion) => companion.exec(name)?.[1]).find(Boolean);
  return owner && path.slice(0, start) + owner;
}

/**
 * Removes the hidden names and sidecar files from a folder's entries, and records them in
 * `leftOut`. `folder` ends with a slash.
 */
export function visibleEntries(
  folder: string,
  entries: readonly TreeEntry[],
  leftOut: LeftOutNames,
): TreeEntry[] {
  let names: ReadonlySet<string> | undefined;
  const isCompanion = (name: string): boolean => {
    const owner = companionOwner(name);
    if (owner === undefined) return false;
    names ??= new Set(entries.map((entry) => entry.name));
    return names.has(owner);
  };
  return entries.filter(({ name, isFolder }) => {
    if (!isHidden(name) && (isFolder || !isCompanion(name))) return true;
    leftOut.hidden(folder + name);
    return false;
  });
}
