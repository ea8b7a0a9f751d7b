/**
 * S3 URLs, `s3://bucket/key`. The key is written without any encoding, as in the AWS command line.
 * Hadoop and Spark write `s3a://` or `s3n://`, which are accepted too.
 */

import { SheafError } from "../../../base/error.ts";

const SCHEME = /^s3[an]?:\/\//;

/** An object, or a prefix of keys. */
export interface S3Location {
  readonly bucket: string;
  /** An empty key stands for the whole bucket. */
  readonly key: string;
}

/** Whether an input or an output is on S3. */
export function isS3Url(words: string): boolean {
  return SCHEME.test(words);
}

/** Parses a URL. @throws SheafError `USAGE` if it names no bucket. */
export function parseS3Url(url: string): S3Location {
  const rest = url.replace(SCHEME, "");
  const slash = rest.indexOf("/");
  const bucket = slash === -1 ? rest : rest.slice(0, slash);
  const key = slash === -1 ? "" : rest.slice(slash + 1);
  if (/^[A-Za-z0-9][A-Za-z0-9._-]{1,254}$/.test(bucket)) return { bucket, key };
  throw new SheafError(
    "USAGE",
    `Cannot use "${url}": ${bucket === "" ? "it names no bucket" : `"${bucket}" is not a valid bucket name`}. ` +
      "Write s3://BUCKET/KEY.",
  );
}

/** The URL of an object or a prefix. */
export function s3Url({ bucket, key }: S3Location): string {
  return `s3://${bucket}/${key}`;
}
