/**
 * The members of an archive, for the tar and zip readers. A member's path is only a name; nothing
 * is extracted to disk.
 */

import { isHidden } from "../../find/hidden-names.ts";
import type { InputFile } from "../../input.ts";
import { memberRefused } from "../../input-error.ts";
import type { ByteSource } from "../byte-source.ts";

/** The most files that one archive may have, so that memory is bounded. */
export const ARCHIVE_FILES_MAX = 1_000_000;
/** How many links are followed one after another, at most: as many as in Linux. */
const LINK_STEPS_MAX = 40;

/** A file in an archive, and the source of its bytes. */
export interface Member {
  readonly file: InputFile;
  readonly source: ByteSource;
}

/** Decides which files of an archive are read. The rules are the same as for a folder. */
export class Members {
  readonly #archive: InputFile;
  readonly #names = new Set<string>();
  /** The target of each link, by link name. */
  readonly #links = new Map<string, string>();

  constructor(archive: InputFile) {
    this.#archive = archive;
  }

  /**
   * The file with this path in the archive; undefined if its name is hidden. Throws for a second
   * file of the same name: if a file was added again later, the archive still has its old contents.
   */
  add(path: string, sizeBytes: number): InputFile | undefined {
    const name = nameOf(path);
    if (isLeftOut(name)) return undefined;
    const file = memberOf(this.#archive, name, sizeBytes);
    if (this.#names.has(name)) {
      throw memberRefused(file, "the archive has several files of this name");
    }
    if (this.#names.size === ARCHIVE_FILES_MAX) {
      throw memberRefused(file, "it is one of more than a million files in the archive");
    }
    this.#names.add(name);
    return file;
  }

  /** Notes a link. Its target may come after it. */
  addLink(path: string, target: string, isRelative: boolean): void {
    const name = nameOf(path);
    if (isLeftOut(name) || this.#links.size === ARCHIVE_FILES_MAX) return;
    const folder = isRelative ? name.slice(0, name.lastIndexOf("/") + 1) : "";
    this.#links.set(name, target.startsWith("/") ? target : nameOf(folder + target));
  }

  /**
   * A link to a file of the archive is left out, because that file is read once. Throws for a link
   * that leads elsewhere.
   */
  checkLinks(): void {
    if (this.#links.size === 0) return;
    const paths = new Set<string>();
    for (const name of this.#names) {
      // A link may lead to a folder, too.
      for (let path = name; path !== ""; path = path.slice(0, Math.max(0, path.lastIndexOf("/")))) {
        if (paths.has(path)) break;
        paths.add(path);
      }
    }
    for (const [name, target] of this.#links) {
      if (this.#isAmong(paths, target)) continue;
      const file = memberOf(this.#archive, name, 0);
      throw memberRefused(file, `it is a link to "${target}", which is not in the archive`);
    }
  }

  /** Whether a link leads to one of these paths, perhaps through other links. */
  #isAmong(paths: ReadonlySet<string>, path: string): boolean {
    let target: string | undefined = path;
    for (let steps = 0; target !== undefined && steps < LINK_STEPS_MAX; steps++) {
      if (paths.has(target) || isLeftOut(target)) return true;
      target = this.#links.get(target);
    }
    return false;
  }
}

function memberOf(archive: InputFile, name: string, sizeBytes: number): InputFile {
  const { index, modifiedMs } = archive;
  const path = `${archive.path}/${name}`;
  return {
    path,
    name: `${archive.name}/${name}`,
    index,
    modifiedMs,
    sizeBytes,
    compression: "none",
  };
}

/**
 * The path with "." and ".." resolved, so that it cannot lead out of the archive. Programs that
 * unpack archives do the same.
 */
function nameOf(path: string): string {
  const parts: string[] = [];
  for (const part of path.split("/")) {
    if (part === "..") parts.pop();
    else if (part !== "" && part !== ".") parts.push(part);
  }
  return parts.join("/");
}

function isLeftOut(name: string): boolean {
  return name === "" || name.split("/").some(isHidden);
}
