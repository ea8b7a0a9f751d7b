/**
 * Reads the folders below a root folder, and follows links. What always holds: no error is ignored,
 * because the result would silently lack files. A link to a folder that contains the link is not
 * followed, so that the walk ends. When a whole folder is read, no file in it is read twice, no
 * matter how many links lead to it.
 */

import { compareUtf8 } from "../../../base/bytes/compare-utf8.ts";
import { SheafError, usage } from "../../../base/error.ts";
import { inParallel } from "../../../base/in-parallel.ts";
import { INPUT_FILES_MAX } from "../../../base/limits.ts";
import { portablePath } from "../../../base/paths/path-bytes.ts";
import { visibleEntries } from "../../find/hidden-names.ts";
import type { LeftOutNames } from "../../find/left-out-names.ts";
import type { Tree, TreeEntry } from "../../find/tree.ts";
import { unreadable } from "../../input-error.ts";
import { DiskCalls } from "./disk-calls.ts";
import { type FolderEntry, readFolder, type Target, targetOf } from "./disk-names.ts";

const PARALLEL_FOLDERS = 16;

/** Folders are named by their path relative to the root, which itself is "". */
export class FolderTree implements Tree {
  readonly root: string;
  /** The real path of each folder that was found. A folder is added after its parent. */
  readonly #realPaths = new Map<string, string>();
  /** The target of each link to a file. */
  readonly #linkedFiles = new Map<string, string>();
  readonly #calls = new DiskCalls();
  #hasLinks = false;
  #entries = 0;

  constructor(root: string) {
    this.root = root;
  }

  /** The files in the folder `top` and in all folders below it, unsorted, without hidden names. */
  async listFiles(top: string, leftOut: LeftOutNames): Promise<string[]> {
    const files: string[] = [];
    const seen = new Set<string>();
    const linked: string[] = [];
    const isNew = (folder: string): boolean => {
      const real = this.#realPaths.get(folder) ?? folder;
      const isSeen = seen.has(real);
      if (isSeen) leftOut.link(folder);
      seen.add(real);
      return !isSeen;
    };
    for (let folders = [top]; folders.length > 0;) {
      const fresh = folders.filter(isNew);
      const listings = await inParallel(fresh, PARALLEL_FOLDERS, (folder) => this.read(folder));
      const deeper: string[] = [];
      for (const [index, entries] of listings.entries()) {
        const folder = fresh[index]!;
        for (const { name, isFolder } of visibleEntries(folder && `${folder}/`, entries, leftOut)) {
          const path = joined(folder, name);
          if (!isFolder) files.push(path);
          else (this.#isLink(path) ? linked : deeper).push(path);
        }
      }
      // Links come last, so that their target is read under its own name, if that is below the root
      // too.
      folders = deeper.length > 0 ? deeper : linked.splice(0).sort(compareUtf8);
    }
    return files;
  }

  /** Keeps one name for each file: the name without a link, or else the first one. */
  withoutLinks(names: readonly string[], leftOut: LeftOutNames): readonly string[] {
    if (!this.#hasLinks) return names;
    const root = this.#realPaths.get("")!;
    const kept = new Map<string, string>();
    for (const name of names) {
      const real = this.#realPathOf(name);
      if (!kept.has(real) || real === joined(root, name)) kept.set(real, name);
    }
    return names.filter((name) => {
      if (kept.get(this.#realPathOf(name)) === name) return true;
      leftOut.link(name);
      return false;
    });
  }

  /** The entries of one folder. */
  async read(folder: string): Promise<TreeEntry[]> {
    const path = joined(this.root, folder);
    try {
      const realPath = this.#realPaths.get(folder) ?? (await targetOf(path)).path;
      this.#realPaths.set(folder, realPath);
      const found = await readFolder(path, this.#calls);
      const targets = await this.#followLinks(folder, found);
      const entries: TreeEntry[] = [];
      for (const { name, ...entry } of found) {
        const target = targets.get(name);
        const isFolder = target?.isFolder ?? entry.isFolder;
        const real = target?.path ?? joined(realPath, name);
        if (isFolder && !this.#enter(folder, name, real)) continue;
        entries.push({ name, isFolder });
      }
      this.#count(entries.length);
      return entries;
    } catch (error) {
      throw error instanceof SheafError ? error : unreadable(portablePath(path), error);
    }
  }

  /**
   * The targets of the links in a folder. A link without a target counts as a file, which then
   * cannot be read.
   */
  async #followLinks(
    folder: string,
    entries: readonly FolderEntry[],
  ): Promise<ReadonlyMap<string, Target>> {
    const targets = new Map<string, Target>();
    const links = entries.filter(({ isLink }) => isLink);
    if (links.length > 0) this.#hasLinks = true;
    await inParallel(links, PARALLEL_FOLDERS, async ({ name }) => {
      const path = joined(folder, name);
      const target = await targetOf(joined(this.root, path)).catch(() => undefined);
      if (target === undefined) return;
      targets.set(name, target);
      if (!target.isFolder) this.#linkedFiles.set(path, target.path);
    });
    return targets;
  }

  #realPathOf(file: string): string {
    const slash = file.lastIndexOf("/");
    const linked = this.#linkedFiles.get(file);
    return linked ?? joined(this.#realPaths.get(parentOf(file))!, file.slice(slash + 1));
  }

  #isLink(folder: string): boolean {
    const name = folder.slice(folder.lastIndexOf("/") + 1);
    return this.#realPaths.get(folder) !== joined(this.#realPaths.get(parentOf(folder))!, name);
  }

  /** Records the real path of a folder; false if the folder contains itself through a link. */
  #enter(parent: string, name: string, real: string): boolean {
    for (let above = parent; ; above = parentOf(above)) {
      if (this.#realPaths.get(above) === real) return false;
      if (above === "") break;
    }
    this.#realPaths.set(joined(parent, name), real);
    return true;
  }

  #count(entries: number): void {
    this.#entries += entries;
    if (this.#entries <= INPUT_FILES_MAX) return;
    throw usage(
      `Cannot read the folder ${portablePath(this.root)}: it holds more than ${INPUT_FILES_MAX} ` +
        "files and folders. Join small files into larger ones, or name fewer folders.",
    );
  }
}

function joined(folder: string, name: string): string {
  if (folder === "" || name === "") return folder + name;
  return folder.endsWith("/") ? folder + name : `${folder}/${name}`;
}

function parentOf(folder: string): string {
  const slash = folder.lastIndexOf("/");
  return slash === -1 ? "" : folder.slice(0, slash);
}
