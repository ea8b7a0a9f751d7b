/**
 * The remote stores, S3 and HDFS, as the rest of Sheaf sees them: a URL instead of a path. Input is
 * read over the network. For output, an attempt writes a local file and uploads it.
 */

import { isHdfsUrl } from "./hdfs/hdfs-url.ts";
import { isS3Url, parseS3Url, type S3Location } from "./s3/s3-url.ts";

/** Where an attempt uploads its file: an object on S3, or a file on HDFS. It is plain data. */
export type UploadTarget = S3Location | { readonly url: string };

/** Whether an input or an output is in a remote store. */
export function isRemoteUrl(words: string): boolean {
  return isS3Url(words) || isHdfsUrl(words);
}

/** The upload target for a URL. Undefined for a local path, to which attempts write directly. */
export function uploadTargetAt(path: string): UploadTarget | undefined {
  if (isHdfsUrl(path)) return { url: path };
  return isS3Url(path) ? parseS3Url(path) : undefined;
}
