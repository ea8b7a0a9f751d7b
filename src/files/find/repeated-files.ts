/**
 * Finds files that the input names more than once. Of several hard links in one folder, only one is
 * read. A file that several inputs name is read once for each.
 *
 * Two hard links in one folder are usually a second name for a log, as `rotatelogs -L` creates it.
 * Hard links in several folders are separate files that share their bytes to save space, as in
 * backups and in the stores of package managers, so all of them are read.
 */

import type { Stats } from "node:fs";
import { dirname } from "node:path";
import type { FoundFile, FoundInput } from "./file-names.ts";
import type { LeftOutNames } from "./left-out-names.ts";

/** One instance serves all input patterns of a job. */
export class RepeatedFiles {
  /** The identity and folder of each file with several hard links, by path. */
  readonly #hardLinks = new Map<string, string>();

  /** Records the stats of a file. */
  see(path: string, { nlink, dev, ino }: Stats): void {
    if (nlink > 1) this.#hardLinks.set(path, `${dev}:${ino}:${dirname(path)}`);
  }

  /** The files of one input, with only the first of several hard links. */
  withoutHardLinks(files: readonly FoundFile[], leftOut: LeftOutNames): readonly FoundFile[] {
    if (this.#hardLinks.size === 0) return files;
    const seen = new Set<string>();
    return files.filter(({ path, name }) => {
      const identity = this.#hardLinks.get(path);
      if (identity === undefined || !seen.has(identity)) {
        if (identity !== undefined) seen.add(identity);
        return true;
      }
      leftOut.link(name);
      return false;
    });
  }

  /** Records the files that more than one input names. */
  recordRepeated(inputs: readonly FoundInput[], leftOut: LeftOutNames): void {
    if (inputs.length < 2) return;
    const seen = new Map<string | number, FoundFile>();
    for (const { files } of inputs) {
      for (const file of files) {
        const key = file.inode || file.path;
        const other = seen.get(key);
        if (other === undefined) seen.set(key, file);
        else if (this.#isSame(file, other)) leftOut.repeated(file.path);
      }
    }
  }

  #isSame(a: FoundFile, b: FoundFile): boolean {
    if (a.members !== b.members) return false;
    if (a.path === b.path) return true;
    // A file on another disk may have the same inode, but not also the same ctime.
    const isOne = a.inode === b.inode && a.inodeChangedMs === b.inodeChangedMs;
    return isOne && this.#hardLinks.get(a.path) === this.#hardLinks.get(b.path);
  }
}
