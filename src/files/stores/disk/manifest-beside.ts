/**
 * Moves the manifest and the side files of a published folder to the folder beside it, and leaves
 * an empty `_SUCCESS` (see `belongsBeside`).
 *
 * What always holds: a `_SUCCESS` is emptied only when its text is beside the folder. If a step
 * fails or the process dies, the output is complete with its manifest inside.
 */

import {
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { type Manifest, parseManifest, SUCCESS_FILE } from "../../../api/results/manifest.ts";
import { folderBeside, isEntryBeside } from "../../commit/one-file/folder-beside.ts";
import { SIDE_FOLDERS } from "../../commit/side-files.ts";
import { canonicalPath, entriesOf } from "./check-folder.ts";

/**
 * The folder for the manifest of an output. Beside one partition of a table it would be inside that
 * table, so it is below `.TABLE.partitions.sheaf` instead.
 */
export function folderOutside(output: string): string {
  let table = output;
  while (basename(table).includes("=")) table = dirname(table);
  if (table === output || !existsSync(join(table, SUCCESS_FILE))) return folderBeside(output);
  return join(folderBeside(`${table}.partitions`), folderBeside(relative(table, output)));
}

/** The folder whose `_SUCCESS` holds the manifest of an output: itself, or the one beside it. */
export function manifestFolderOf(output: string): string {
  try {
    if (statSync(join(output, SUCCESS_FILE)).size > 0) return output;
    const folders = [folderOutside, folderBeside].map((of) => of(canonicalPath(output)));
    return folders.find((folder) => existsSync(join(folder, SUCCESS_FILE))) ?? output;
  } catch {
    return output;
  }
}

/** Returns whether the manifest is beside the folder now. It can be repeated, and never throws. */
export function moveManifestBeside(output: string): boolean {
  const beside = folderOutside(output);
  const [inner, outer] = [join(output, SUCCESS_FILE), join(beside, SUCCESS_FILE)];
  try {
    const text = readFileSync(inner);
    if (text.length === 0) return true;
    const sideFolders = SIDE_FOLDERS.filter((name) => existsSync(join(output, name)));
    // Bad records stay on the disk that the user has named, such as the volume of a container.
    const isMounted = statSync(output).dev !== statSync(dirname(output)).dev;
    if ((isMounted && sideFolders.length > 0) || !entriesOf(beside).every(isEntryBeside))
      return false;
    if (!existsSync(outer) || !readFileSync(outer).equals(text)) {
      rmSync(beside, { recursive: true, force: true });
      mkdirSync(beside, { recursive: true });
      writeFileSync(outer, text);
    }
    for (const name of sideFolders) {
      rmSync(join(beside, name), { recursive: true, force: true });
      renameSync(join(output, name), join(beside, name));
    }
    truncateSync(inner);
    if (beside !== folderBeside(output)) removeBeside(output);
    return true;
  } catch {
    return false;
  }
}

/** Removes what a replaced output has kept beside the folder. It never throws. */
export function removeBeside(output: string): void {
  const beside = folderBeside(output);
  try {
    if (existsSync(beside) && entriesOf(beside).every(isEntryBeside))
      rmSync(beside, { recursive: true });
  } catch {
    // Readers look there only if the output's `_SUCCESS` is empty.
  }
}

/** The manifest in a folder's `_SUCCESS`; undefined if there is none. */
export function storedManifest(output: string): Manifest | undefined {
  try {
    return parseManifest(readFileSync(join(output, SUCCESS_FILE), "utf8"));
  } catch {
    return undefined;
  }
}
