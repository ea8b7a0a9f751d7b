/**
 * S3 URLs, `s3://bucket/key`. The key is written without any encoding, as in the AWS command line.
 * Hadoop and Spark write `s3a://` or `s3n://`, which are accepted too.
 */

import { usage } from "../../../base/error.ts";

export const S3_URL = /^s3[an]?:\/\//;

/** An object, or a prefix of keys. */
export interface S3Location {
  readonly bucket: string;
  /** An empty key stands for the whole bucket. */
  readonly key: string;
}

/** Whether an input or an output is on S3. */
export function isS3Url(words: string): boolean {
  return S3_URL.test(words);
}

/** Parses a URL. @throws SheafError `USAGE` if it names no bucket. */
export function parseS3Url(url: string): S3Location {
  const rest = url.replace(S3_URL, "");
  const slash = rest.indexOf("/");
  const bucket = slash === -1 ? rest : rest.slice(0, slash);
  const key = slash === -1 ? "" : rest.slice(slash + 1);
  if (/^[A-Za-z0-9][A-Za-z0-9._-]{1,254}$/.test(bucket)) return { bucket, key };
  throw usage(
    `Cannot use "${url}": ${bucket === "" ? "it names no bucket" : `"${bucket}" is not a valid bucket name`}. ` +
      "Write s3://BUCKET/KEY.",
  );
}

/** The URL of an object or a prefix. */
export function s3Url({ bucket, key }: S3Location): string {
  return `s3://${bucket}/${key}`;
}

/** A folder, whose key is empty or ends with a slash. Undefined if the words are no URL on S3. */
export function s3FolderOf(words: string): S3Location | undefined {
  if (!isS3Url(words)) return undefined;
  const { bucket, key } = parseS3Url(words);
  return { bucket, key: key === "" || key.endsWith("/") ? key : `${key}/` };
}
