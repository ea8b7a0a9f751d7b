/** A folder tree in which input files are searched: on a disk, on HDFS or among S3 keys. */

import type { LeftOutNames } from "./left-out-names.ts";

/** An entry of a folder. Anything but a folder counts as a file here, and is checked later. */
export interface TreeEntry {
  readonly name: string;
  readonly isFolder: boolean;
}

/** A tree of folders, named by their path relative to the root. */
export interface Tree {
  /** An absolute path, because globs are matched on paths. */
  readonly root: string;
  /** The entries of one folder. */
  read(folder: string): readonly TreeEntry[] | Promise<readonly TreeEntry[]>;
  /** The files in the folder `top` and in all folders below it, unsorted, without hidden names. */
  listFiles(top: string, leftOut: LeftOutNames): readonly string[] | Promise<readonly string[]>;
}
