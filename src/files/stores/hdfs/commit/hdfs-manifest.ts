/**
 * Reads the manifest of an output on HDFS, and moves it beside the output (see `belongsBeside`).
 *
 * What always holds: a `_SUCCESS` is emptied only when its text is beside the output.
 */

import { type Manifest, parseManifest, SUCCESS_FILE } from "../../../../api/results/manifest.ts";
import { MANIFEST_BYTES_MAX } from "../../../../base/limits.ts";
import { besideInStore, isEntryBeside } from "../../../commit/one-file/folder-beside.ts";
import { SIDE_FOLDERS } from "../../../commit/side-files.ts";
import type { HdfsStore } from "../hdfs-store.ts";

/** The manifest of a folder; undefined if it has none. */
export async function manifestIn(store: HdfsStore, folder: string): Promise<Manifest | undefined> {
  const inner = await textIn(store, folder);
  const bytes = inner?.length === 0 ? await textIn(store, besideInStore(folder)) : inner;
  return bytes && parseManifest(bytes.toString());
}

/** Returns whether the manifest is beside the output now. It can be repeated. */
export async function moveManifestBeside(store: HdfsStore, output: string): Promise<boolean> {
  const beside = besideInStore(output);
  const text = await textIn(store, output);
  if (text === undefined || text.length === 0) return text !== undefined;
  const write = async (folder: string, body: Buffer): Promise<boolean> => {
    const { path } = await store.upload(`${beside}/.upload`, () => [body]);
    return (await store.rename(path, `${folder}/${SUCCESS_FILE}`, true)) === "done";
  };
  if ((await textIn(store, beside))?.equals(text) !== true) {
    const names = (await store.entries(beside)).map(({ name }) => name);
    if (!names.every((name) => isEntryBeside(name) || name.startsWith(".upload"))) return false;
    await store.remove(beside);
    await store.makeFolder(beside);
    if (!(await write(beside, text))) return false;
  }
  for (const name of SIDE_FOLDERS) await store.rename(`${output}/${name}`, `${beside}/${name}`);
  return await write(output, Buffer.alloc(0));
}

function textIn(store: HdfsStore, folder: string): Promise<Buffer | undefined> {
  return store.read(`${folder}/${SUCCESS_FILE}`, MANIFEST_BYTES_MAX);
}
