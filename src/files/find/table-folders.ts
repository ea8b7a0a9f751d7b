/**
 * Looks into the folders in which a table keeps its versions, in any store. They are
 * beside or above the input, so a folder that is missing or forbidden counts as empty. Paths have
 * slashes on every system.
 */

import type { InputFile } from "../../api/input.ts";
import { SheafError, systemCodeOf } from "../../base/error.ts";
import { pathText, portablePath } from "../../base/paths/path-bytes.ts";
import { withSlashes } from "../../base/paths/slashes.ts";
import { unreadable } from "../input-error.ts";
import { storeOf } from "../stores/store-of.ts";

export const UUID = "[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}";
/** Iceberg's own libraries name a file by its partition, its task and the id of the write. */
export const ICEBERG_FILE: RegExp = new RegExp(`^\\d{5,}-\\d+-${UUID}[-.]`);

export interface FolderEntry {
  readonly name: string;
  /** The entry as a file that a format can read. */
  file(): Promise<InputFile>;
}

/** The entries of a folder, in no order. On S3 they are all keys below it. */
export async function* entriesOf(folder: string): AsyncGenerator<FolderEntry> {
  try {
    for await (const { name, facts } of (await storeOf(folder)).list(folder)) {
      const path = portablePath(`${folder}/${name}`);
      const file = { path, name, index: 0, compression: "none" } as const;
      yield { name, file: async () => ({ ...file, ...(await facts()) }) };
    }
  } catch (error) {
    const code = error instanceof SheafError ? error.code : systemCodeOf(error);
    if (/^(?:STORE_DENIED|ENOENT|ENOTDIR|EACCES|EPERM|ENAMETOOLONG)$/.test(code ?? "")) return;
    throw error instanceof SheafError ? error : unreadable(portablePath(folder), error);
  }
}

/** Whether a folder has an entry with such a name. */
export async function hasEntry(folder: string, name: RegExp): Promise<boolean> {
  for await (const entry of entriesOf(folder)) if (name.test(entry.name)) return true;
  return false;
}

export function isIcebergTable(folder: string): Promise<boolean> {
  return hasEntry(`${folder}/metadata`, /\.metadata\.json(?:\.gz)?$/);
}

/** The folder and the name of an input file. */
export function splitPath(path: string): [folder: string, name: string] {
  const text = withSlashes(pathText(path));
  const slash = text.lastIndexOf("/");
  return [text.slice(0, slash), text.slice(slash + 1)];
}

/** A folder without the links that lead to it, which could hide the table above it. */
export async function realFolder(folder: string): Promise<string> {
  return (await (await storeOf(folder)).realFolder?.(folder)) ?? folder;
}

/** The folder above; undefined at the root of a disk, a bucket or a cluster. */
export function parentOf(folder: string): string | undefined {
  const slash = folder.lastIndexOf("/");
  return slash === -1 || /^(?:\w+:)?\/\/[^/]*$/.test(folder) ? undefined : folder.slice(0, slash);
}
