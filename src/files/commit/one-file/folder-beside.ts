/** If the output is one file, a folder beside it holds the manifest, bad records and logs. */

import { basename, dirname, join } from "node:path";
import { isRemoteUrl } from "../../stores/remote-stores.ts";

/** The path of the folder for this file. Its name begins with a dot, so no input includes it. */
export function folderBeside(file: string): string {
  if (!isRemoteUrl(file)) return join(dirname(file), `.${basename(file)}.sheaf`);
  const slash = file.lastIndexOf("/") + 1;
  return `${file.slice(0, slash)}.${file.slice(slash)}.sheaf`;
}
