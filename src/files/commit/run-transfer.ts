/**
 * Uploads the parts and runs of attempts to a remote store. Sorted runs pass from one pipeline step
 * to the next through it, on clusters without a shared disk. The machine that wrote a run uploads
 * it when it is complete, and the machine that reads it downloads it. The merge reads files
 * synchronously, so a run must be a file before it is read.
 *
 *     StepSink ─▶ file ─uploadRun─▶ object ─fetchRun─▶ file ─▶ RunReader
 */

import { rm } from "node:fs/promises";
import { join } from "node:path";
import { openStored } from "../read/open-source.ts";
import { isRemoteUrl, uploadTo } from "../stores/remote-stores.ts";
import { download } from "./own-object.ts";
import type { UploadTarget, WrittenPart } from "./part/written.ts";
import type { RunRegion } from "./region.ts";

/** The file of a part or a run, and where to upload it. */
export interface FileUpload {
  readonly outputPath: string;
  readonly upload: UploadTarget | undefined;
}

/**
 * Uploads the part of an attempt and removes its file, if the part belongs in a remote store.
 * `onAlive` is called after each piece, so that a slow upload does not count as a hanging task.
 */
export async function uploadPart(
  part: WrittenPart,
  { outputPath, upload }: FileUpload,
  onAlive: () => void,
): Promise<WrittenPart> {
  if (upload === undefined) return part;
  const [url, writer] = await uploadTo(upload);
  const uploaded = await writer.uploadPart!(url, { path: outputPath, bytes: part.bytes, onAlive });
  await rm(outputPath, { force: true });
  return { ...part, upload: uploaded };
}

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
  const [url, writer] = await uploadTo(upload);
  // An empty run is never read.
  if (lengthBytes > 0) await writer.write(url, { path: outputPath, bytes: lengthBytes, onAlive });
  await rm(outputPath, { force: true });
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
  await download(run, path, openStored, onAlive);
  return { ...run, path, offset: 0, copyOf: run.path };
}
