/**
 * If the output is one file, or a folder that other tools open by its path, a folder beside it
 * holds the manifest, bad records and logs.
 */

import { basename, dirname, join } from "node:path";

/** The path of the folder for this file. Its name begins with a dot, so no input includes it. */
export function folderBeside(file: string): string {
  return /^\w{2,}:\/\//.test(file)
    ? besideInStore(file)
    : join(dirname(file), `.${basename(file)}.sheaf`);
}

/** The same for a URL, a key on S3 or a path on HDFS. */
export function besideInStore(file: string): string {
  const slash = file.lastIndexOf("/") + 1;
  return `${file.slice(0, slash)}.${file.slice(slash)}.sheaf`;
}

/** Whether a run writes this name into the folder. A folder with other names is not replaced. */
export function isEntryBeside(name: string): boolean {
  return /^(?:_SUCCESS|_bad|_logs|part-\d{5,}(?:\.gz)?)$/.test(name);
}
