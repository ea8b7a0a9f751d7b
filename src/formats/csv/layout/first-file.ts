/**
 * The layout of the input's first file, with which the reader of another file compares its own. It
 * is read only if that file leaves a question open, such as the names of its columns.
 */

import { contentKey, type InputFile } from "../../../api/input.ts";
import { isBroken } from "../../../files/read/checked-file.ts";
import { openHead } from "../../../files/read/open-head.ts";
import { unconvertedHead } from "./csv-head.ts";
import { type CsvLayout, type CsvSettings, detectLayout } from "./csv-layout.ts";

interface FirstFile {
  /** For an archive, that of its first file. */
  readonly path: string;
  readonly layout: CsvLayout;
}

let last: { settings: CsvSettings; key: string; first: FirstFile | undefined } | undefined;

/** A layout also depends on the name of its file, and on which files of an archive are input. */
export function layoutKey(file: InputFile): string {
  return JSON.stringify([contentKey(file), file.name, file.members]);
}

/** Undefined if `file` is the first one, or if the first one is no table. */
export async function firstLayout(
  file: InputFile,
  first: InputFile | undefined,
  settings: CsvSettings,
): Promise<CsvLayout | undefined> {
  if (first === undefined || first.path === file.path) return undefined;
  const key = layoutKey(first);
  if (last?.settings !== settings || last.key !== key) {
    last = { settings, key, first: await readFirst(first, settings) };
  }
  return last.first?.path === file.path ? undefined : last.first?.layout;
}

/** The value that a folder gives to a field of all rows, if the header leaves no doubt. */
export async function folderValueOf(
  file: InputFile,
  field: string,
  settings: CsvSettings,
): Promise<{ readonly value: unknown } | undefined> {
  const { path, layout } = (await readFirst(file, settings)) ?? {};
  // An archive has folders of its own, and a file without a header may get the first file's columns.
  if (path !== file.path || layout?.headerLine === undefined) return undefined;
  if (layout.isHeaderDoubtful || settings.header === "first") return undefined;
  return [...layout.columns, ...layout.folderColumns].find(({ name }) => name === field)?.folder;
}

/** The layout of a file by itself. */
export async function readFirst(
  first: InputFile,
  settings: CsvSettings,
): Promise<FirstFile | undefined> {
  try {
    const { file, head: start } = await openHead(first);
    const read = async (bytes: number) =>
      bytes <= start.length ? start : (await openHead(first, bytes)).head;
    const layout = await detectLayout(file, await unconvertedHead(read, settings), settings);
    return { path: file.path, layout };
  } catch (error) {
    // The task that reads the first file reports this.
    if (isBroken(error)) return undefined;
    throw error;
  }
}
