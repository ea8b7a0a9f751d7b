/**
 * Reads `--history` of `sheaf master` and `sheaf ui`.
 */

import { usage } from "../../base/error.ts";
import { type S3Location, s3FolderOf } from "../../files/stores/s3/s3-url.ts";

/** The key of the returned location is empty or ends with a slash. Throws `USAGE`. */
export function readHistoryUrl(words: string): S3Location {
  const folder = s3FolderOf(words);
  if (folder !== undefined) return folder;
  throw usage(`--history takes a folder on S3, such as s3://bucket/history, not "${words}".`);
}
