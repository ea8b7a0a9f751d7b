/**
 * Finds links that were stored as text. Where symbolic links are not supported, Git and some copy
 * tools write a small file instead, which contains only the name of the target. Such a file is
 * treated as a link, because its content is not data.
 */

import { readFile } from "node:fs/promises";
import { inParallel } from "../../../base/in-parallel.ts";
import { systemPath } from "../../../base/paths/path-bytes.ts";
import { withSlashes } from "../../../base/paths/slashes.ts";
import type { FoundFile } from "../../find/file-names.ts";
import type { LeftOutNames } from "../../find/left-out-names.ts";

/** No file system allows a longer file name. */
const NAME_BYTES_MAX = 255;
const PARALLEL_READS = 32;
/** The maximum number of links that are followed one after another, as in operating systems. */
const LINKS_MAX = 40;

/**
 * The files of one input without such links. A file counts as a link only if its content is the
 * name of another input file in the same folder, and has a dot: a file with a word or two is data.
 */
export async function withoutTextLinks(
  files: readonly FoundFile[],
  leftOut: LeftOutNames,
): Promise<readonly FoundFile[]> {
  const small = likelyLinks(files);
  if (small.length === 0) return files;
  const paths = new Set(files.map(({ path }) => path));
  const targets = new Map<string, string>();
  await inParallel(small, PARALLEL_READS, async ({ path }) => {
    // If the file was deleted, the map task reports it.
    const text = await readFile(systemPath(path), "utf8").catch(() => "");
    const target = folderOf(path) + text;
    const isName = text.includes(".") && !text.includes("/");
    if (isName && target !== path && paths.has(target)) targets.set(path, target);
  });
  return files.filter(({ path, name }) => {
    let end = path;
    for (let links = 0; links < LINKS_MAX && targets.has(end); links++) end = targets.get(end)!;
    // Files that name each other are not links, because one of them must have the data.
    if (end === path || targets.has(end)) return true;
    leftOut.link(name);
    return false;
  });
}

/**
 * Finds the files whose size equals the length of a file name in their folder. Only these can be
 * links, so only these are opened.
 */
function likelyLinks(files: readonly FoundFile[]): FoundFile[] {
  const small = files.filter(({ sizeBytes }) => sizeBytes > 0 && sizeBytes <= NAME_BYTES_MAX);
  if (small.length === 0 || files.length === 1) return [];
  const nameBytes = new Map(small.map(({ path }) => [folderOf(path), new Set<number>()]));
  for (const { path } of files) {
    const folder = folderOf(path);
    nameBytes.get(folder)?.add(Buffer.byteLength(path.slice(folder.length)));
  }
  return small.filter(({ path, sizeBytes }) => nameBytes.get(folderOf(path))!.has(sizeBytes));
}

/** The folder of a path, with the slash at its end, or a backslash on Windows. */
function folderOf(path: string): string {
  return path.slice(0, withSlashes(path).lastIndexOf("/") + 1);
}
