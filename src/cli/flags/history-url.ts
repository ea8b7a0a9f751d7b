/**
 * Reads `--history` of `sheaf master` and `sheaf ui`.
 */

import { usage } from "../../base/error.ts";
import { isS3Url, parseS3Url, type S3Location } from "../../files/stores/s3/s3-url.ts";

/** The key of the returned location is empty or ends with a slash. Throws `USAGE`. */
export function readHistoryUrl(words: string): S3Location {
  if (!isS3Url(words)) {
    throw usage(`--history takes a folder on S3, such as s3://bucket/history, not "${words}".`);
  }
  const { bucket, key } = parseS3Url(words);
  return { bucket, key: key === "" || key.endsWith("/") ? key : `${key}/` };
}
