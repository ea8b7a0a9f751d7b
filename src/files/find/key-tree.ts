/**
 * Treats S3 object keys as a tree of folders, so that folders and globs work on S3 as on a disk.
 */

import { visibleEntries } from "./hidden-names.ts";
import type { LeftOutNames } from "./left-out-names.ts";
import type { Tree, TreeEntry } from "./tree.ts";

/** A tree made from the names of objects below one prefix. */
export class KeyTree implements Tree {
  readonly root = "/";
  /**
   * The entries of each folder, by its path with a slash at the end. A key may have several slashes
   * in a row, or begin with one. An object and a folder may have the same name.
   */
  readonly #folders = new Map<string, TreeEntry[]>([["", []]]);

  constructor(names: Iterable<string>) {
    for (const name of names) this.#add(name);
  }

  read(folder: string): readonly TreeEntry[] {
    if (folder !== "") return this.#folders.get(`${folder}/`) ?? [];
    // The entry with an empty name has the keys that begin with a slash, which no glob can match.
    return this.#folders.get("")!.filter(({ name }) => name !== "");
  }

  listFiles(top: string, leftOut: LeftOutNames): string[] {
    const files: string[] = [];
    const folders = [top === "" ? "" : `${top}/`];
    for (let folder = folders.pop(); folder !== undefined; folder = folders.pop()) {
      const entries = this.#folders.get(folder) ?? [];
      for (const { name, isFolder } of visibleEntries(folder, entries, leftOut)) {
        if (isFolder) folders.push(`${folder}${name}/`);
        else files.push(folder + name);
      }
    }
    return files;
  }

  #add(name: string): void {
    this.#entriesOf(name.slice(0, name.lastIndexOf("/") + 1)).push({
      name: name.slice(name.lastIndexOf("/") + 1),
      isFolder: false,
    });
  }

  #entriesOf(folder: string): TreeEntry[] {
    const known = this.#folders.get(folder);
    if (known !== undefined) return known;
    const entries: TreeEntry[] = [];
    this.#folders.set(folder, entries);
    const path = folder.slice(0, -1);
    const slash = path.lastIndexOf("/") + 1;
    this.#entriesOf(path.slice(0, slash)).push({ name: path.slice(slash), isFolder: true });
    return entries;
  }
}
