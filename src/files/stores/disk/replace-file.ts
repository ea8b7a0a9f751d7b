/** Replaces single files of a table on a disk. */

import { existsSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { SheafError, usage } from "../../../base/error.ts";
import { renameWhenFree } from "../../../base/paths/rename.ts";
import { makeFolder } from "../../commit/folders.ts";
import { outputError } from "../../commit/output-error.ts";
import type { StagedFile } from "../store.ts";
import { canonicalPath } from "./check-folder.ts";

/** See `StoreWriter.replace`. */
export async function replaceFile(path: string, staged?: StagedFile): Promise<void> {
  const folder = resolve(dirname(path));
  makeFolder(folder);
  const real = canonicalPath(folder);
  if (real !== folder && real.toLowerCase() === folder.toLowerCase()) {
    throw new SheafError(
      "OUTPUT_FAILED",
      `Cannot write ${folder}: this file system treats it as ${real}. Give the values one ` +
        "spelling.",
    );
  }
  try {
    if (staged === undefined) writeFileSync(path, "");
    else if (existsSync(staged.path) || statSync(path).size !== staged.bytes)
      renameWhenFree(staged.path, path);
  } catch (error) {
    throw outputError("write", path, error);
  }
}

export async function removeFile(path: string): Promise<void> {
  try {
    rmSync(path, { force: true });
  } catch (error) {
    throw outputError("write", path, error);
  }
}

/** Parts are staged beside their table, and a rename cannot cross file systems. */
export function refuseMountPoint(table: string): void {
  if (!existsSync(table) || statSync(table).dev === statSync(dirname(table)).dev) return;
  throw usage(`Cannot replace partitions of ${table}: it is a mount point. Name a folder in it.`);
}
