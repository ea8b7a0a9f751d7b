/**
 * Transfers sorted runs from one pipeline step to the next through S3 or HDFS, for clusters without
 * a shared disk. The machine that wrote a run uploads it when it is complete, and the machine that
 * reads it downloads it. The merge reads files synchronously, so a run must be a file before it is
 * read.
 *
 *     StepSink ─▶ file ─uploadRun─▶ object ─fetchRun─▶ file ─▶ RunReader
 */

import { closeSync, openSync, writeSync } from "node:fs";
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { assert } from "../../base/assert.ts";
import { INPUT_BLOCK_BYTES, UPLOAD_PIECE_BYTES } from "../../base/limits.ts";
import { isRemoteUrl, type UploadTarget } from "../stores/remote-url.ts";
import { type FileUpload, uploadFile } from "../stores/s3/commit/s3-upload.ts";
import { S3Store } from "../stores/s3/s3-store.ts";
import { openOwnObject } from "./own-object.ts";
import type { RunRegion } from "./region.ts";
import { runWriteError } from "./run-error.ts";

/** Downloads a run to this machine, if it is not here. */
export type FetchRun = (run: RunRegion) => Promise<RunRegion>;

/**
 * Uploads the run of an attempt and removes its file, if the run belongs in a remote store. No step
 * reads the run before the attempt has won, so it may become an object at once. `onAlive` is called
 * after each piece.
 */
export async function uploadRun(
  { lengthBytes }: Pick<RunRegion, "lengthBytes">,
  { outputPath, upload }: FileUpload,
  onAlive: () => void,
): Promise<void> {
  if (upload === undefined) return;
  // An empty run is never read.
  if (lengthBytes > 0) await uploadRunFile(outputPath, lengthBytes, upload, onAlive);
  await rm(outputPath, { force: true });
}

async function uploadRunFile(
  path: string,
  bytes: number,
  location: UploadTarget,
  onAlive: () => void,
): Promise<void> {
  if ("url" in location) {
    const { uploadHdfsRun } = await import("../stores/hdfs/commit/hdfs-upload.ts");
    return await uploadHdfsRun({ path, bytes, url: location.url, onAlive });
  }
  const store = new S3Store({ role: "write" });
  if (bytes <= UPLOAD_PIECE_BYTES) {
    await store.write(location, await readFile(path));
    return;
  }
  const { uploadId, pieces } = await uploadFile(path, bytes, location, onAlive);
  await store.uploads.finish(location, uploadId, pieces, bytes);
}

/**
 * Returns the run itself if it is a file on this machine. Otherwise it downloads a copy into
 * `directory`; the reader of the run removes that copy. `onAlive` is called after each block.
 *
 * @throws SheafError if the store cannot be read; `NO_SPACE` or `OUTPUT_FAILED` for the copy.
 */
export async function fetchRun(
  run: RunRegion,
  { directory, fileName }: { readonly directory: string; readonly fileName: string },
  onAlive: () => void,
): Promise<RunRegion> {
  if (!isRemoteUrl(run.path)) return run;
  const path = join(directory, `${fileName}.run`);
  await download(run, path, onAlive);
  return { ...run, path, offset: 0, copyOf: run.path };
}

/** Copies bytes of a remote file to a local file. `onAlive` is called after each block. */
export async function download(
  { path, offset, lengthBytes }: Pick<RunRegion, "path" | "offset" | "lengthBytes">,
  to: string,
  onAlive: () => void,
): Promise<void> {
  const end = offset + lengthBytes;
  const source = openOwnObject(path, offset, end);
  const block = Buffer.allocUnsafeSlow(Math.min(INPUT_BLOCK_BYTES, lengthBytes));
  try {
    const fd = withWriteError(to, () => openSync(to, "w"));
    try {
      while (source.position < end) {
        const count = await source.read(block, 0, Math.min(block.length, end - source.position));
        assert(count > 0, `${path} has the bytes that were planned`);
        withWriteError(to, () => writeFully(fd, block, count));
        onAlive();
      }
    } finally {
      closeSync(fd);
    }
  } finally {
    source.close();
  }
}

function writeFully(fd: number, block: Buffer, length: number): void {
  for (let done = 0; done < length; ) done += writeSync(fd, block, done, length - done);
}

function withWriteError<T>(path: string, call: () => T): T {
  try {
    return call();
  } catch (error) {
    throw runWriteError(path, error);
  }
}
