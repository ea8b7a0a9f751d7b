/** Reads back the job's own files from S3 or HDFS: parts, and data between pipeline steps. */

import { ObjectSource } from "../read/remote/object-source.ts";

/** Opens the bytes [start, end) of such an object. */
export function openOwnObject(url: string, start: number, end: number): ObjectSource {
  // Each attempt writes under its own name, so the object has only one version.
  const version = { sizeBytes: end, modifiedMs: 0, etag: "" };
  const file = { path: url, name: url, index: 0, compression: "none", ...version } as const;
  return new ObjectSource(file, start, end);
}
