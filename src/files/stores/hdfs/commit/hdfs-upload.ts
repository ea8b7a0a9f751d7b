/**
 * Uploads the file of an attempt to HDFS. The upload gets a unique name outside its target's
 * folder. So attempts never write to the same file, and the target's folder has only complete
 * files:
 *
 *     STAGING/new/part-00003              the target
 *     STAGING/new.part-00003.UPLOAD       an upload for it
 *
 * What always holds: an upload fails if the staging folder is gone. So an attempt that outlives its
 * job leaves nothing.
 */

import { posix } from "node:path";
import { SheafError } from "../../../../base/error.ts";
import { readOwn } from "../../../commit/own-object.ts";
import type { PartUpload } from "../../../commit/part/written.ts";
import type { LocalBytes, StagedFile } from "../../store.ts";
import { isAbsent } from "../hdfs-answer.ts";
import { HdfsStore } from "../hdfs-store.ts";
import { parseHdfsUrl } from "../hdfs-url.ts";

/** Returns the prefix that the paths of all uploads for a target share. */
export function uploadStem(target: string): string {
  return `${posix.dirname(target)}.${posix.basename(target)}`;
}

/** Uploads a part. Later, the committer renames the winner's upload to the target. */
export async function uploadHdfsPart(url: string, file: LocalBytes): Promise<PartUpload> {
  const { uploadId } = await send(url, file);
  return { uploadId, isOnly: false, pieces: [] };
}

/**
 * Uploads a sorted run for the next pipeline step. No other attempt has the same target, so the
 * upload is renamed at once.
 */
export async function uploadHdfsRun(url: string, file: LocalBytes): Promise<void> {
  const { store, path, target } = await send(url, file);
  if ((await nameUpload(store, path, target, true)) !== "done") throw stagingGone(url);
}

/** See `StoreWriter.replace`. */
export async function replaceHdfsFile(url: string, staged?: StagedFile): Promise<void> {
  const location = parseHdfsUrl(url);
  const [store, target] = [new HdfsStore(location, { role: "write" }), location.path];
  const { path } = staged ? parseHdfsUrl(staged.path) : await store.upload(target, () => []);
  if ((await nameUpload(store, path, target, true)) === "done") return;
  if ((await store.status(target))?.sizeBytes !== (staged?.bytes ?? 0)) throw stagingGone(url);
}

/** Renames an upload to its target. Creates the target's folder if it is missing. */
export async function nameUpload(
  store: HdfsStore,
  path: string,
  target: string,
  replaces: boolean,
): ReturnType<HdfsStore["rename"]> {
  const outcome = await store.rename(path, target, replaces);
  if (outcome !== "missing" || (await store.status(path)) === undefined) return outcome;
  await store.makeFolder(posix.dirname(target));
  return await store.rename(path, target, replaces);
}

/** The error for a job whose staging folder was removed while it ran. */
export function stagingGone(url: string): SheafError {
  return new SheafError(
    "OUTPUT_FAILED",
    `Cannot write ${url}: the files of this run were removed. Another run with the same output does ` +
      "that if this one has stopped for 15 minutes. Run the job again.",
    { data: { path: url } },
  );
}

async function send(url: string, { path, bytes, onAlive }: LocalBytes) {
  const location = parseHdfsUrl(url);
  const store = new HdfsStore(location, { role: "write" });
  const uploading = store.upload(uploadStem(location.path), async function* () {
    for await (const block of readOwn(path, 0, bytes)) {
      yield block;
      onAlive();
    }
  });
  const uploaded = await uploading.catch((error: unknown) => {
    throw isAbsent(error) ? stagingGone(url) : error;
  });
  return { store, target: location.path, ...uploaded };
}
