/**
 * Opens the committer for an output: a folder, a prefix on S3, a folder on HDFS, one file or
 * object, or standard output. The code for S3 and HDFS is loaded only if it is used.
 */

import { FolderCommitter } from "../stores/disk/folder-committer.ts";
import { LocalOutputFile } from "../stores/disk/local-output-file.ts";
import { isHdfsUrl } from "../stores/hdfs/hdfs-url.ts";
import { isS3Url } from "../stores/s3/s3-url.ts";
import { folderBeside } from "./one-file/folder-beside.ts";
import type { JoinParts } from "./one-file/join-parts.ts";
import { STANDARD_STREAM, StandardOutputCommitter } from "./one-file/standard-output.ts";
import type { OutputCommitter, OutputCommitterOptions } from "./output-committer.ts";

/** The options of a committer, and how the output is written. */
export interface OpenOptions extends Omit<OutputCommitterOptions, "file"> {
  /** Joins the parts into one file. Undefined if the output is a folder of parts. */
  readonly join: JoinParts | undefined;
  /** Called before the first byte is written to standard output. */
  readonly beforeOutput?: (() => void) | undefined;
  /** Aborts the writing to standard output. */
  readonly signal?: AbortSignal | undefined;
}

/** @throws SheafError `USAGE` for a URL that names no bucket or NameNode. */
export async function openCommitter(options: OpenOptions): Promise<OutputCommitter> {
  const { join, beforeOutput, signal, ...rest } = options;
  const { output, overwrite } = rest;
  if (output === STANDARD_STREAM && join !== undefined) {
    return new StandardOutputCommitter({ join, beforeOutput, signal });
  }
  if (isS3Url(output)) {
    const { S3Committer } = await import("../stores/s3/commit/s3-committer.ts");
    if (join === undefined) return new S3Committer(rest);
    const { S3OutputFile } = await import("../stores/s3/commit/s3-output-file.ts");
    const file = new S3OutputFile(output, { overwrite, join });
    return new S3Committer({ ...rest, output: folderBeside(output), overwrite: true, file });
  }
  if (isHdfsUrl(output)) {
    const { HdfsCommitter } = await import("../stores/hdfs/commit/hdfs-committer.ts");
    if (join === undefined) return new HdfsCommitter(rest);
    const { HdfsOutputFile } = await import("../stores/hdfs/commit/hdfs-output-file.ts");
    const file = new HdfsOutputFile(output, { overwrite, join });
    return new HdfsCommitter({ ...rest, output: folderBeside(file.output), overwrite: true, file });
  }
  if (join === undefined) return new FolderCommitter(rest);
  const file = new LocalOutputFile(output, { shown: output, overwrite, join });
  return new FolderCommitter({ ...rest, output: folderBeside(file.output), overwrite: true, file });
}
