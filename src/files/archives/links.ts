/**
 * The links in an archive, with the rules of a folder (`folder-tree.ts` and `repeated-files.ts`):
 *
 * - A symbolic link to something that is read anyway is left out. If its target is hidden, the
 *   target is read under the name of the link.
 * - Hard links in one folder are one file, and those in different folders are separate files. tar
 *   stores their content once, under the first name that it meets, which may be hidden.
 */

import type { InputFile } from "../../api/input.ts";
import { isHidden } from "../find/hidden-names.ts";
import type { LeftOutNames } from "../find/left-out-names.ts";
import { memberRefused } from "../input-error.ts";
import { type MemberNames, memberOf } from "./member-names.ts";

/** How many links are followed one after another, at most: as many as in Linux. */
export const LINK_STEPS_MAX = 40;

interface Link {
  /** Relative to the link's folder; for a hard link, to the archive. */
  readonly target: string;
  readonly isHard: boolean;
}

export class Links {
  readonly #archive: InputFile;
  readonly #names: MemberNames;
  readonly #leftOut: LeftOutNames;
  readonly #links = new Map<string, Link>();
  /** The links that are input: the name that the job would see, and the name in the archive. */
  readonly #wanted: (readonly [name: string, stored: string])[] = [];
  /** The names under which a file has yet to be read, by its name in the archive. */
  readonly #copies = new Map<string, string[]>();
  /** The symbolic link through which a file or a folder is read. */
  readonly #aliases = new Map<string, string>();
  /** The name of a link to each target that was not seen yet. */
  readonly #unfound = new Map<string, string>();

  constructor(archive: InputFile, names: MemberNames, leftOut: LeftOutNames) {
    this.#archive = archive;
    this.#names = names;
    this.#leftOut = leftOut;
  }

  /** A link whose content was not read; undefined if the archive need not be read again. */
  get firstUnread(): string | undefined {
    return this.#unfound.values().next().value;
  }

  has(name: string): boolean {
    return this.#links.has(name);
  }

  /** Notes a link. Its target may come after it. A hidden link may be a step of a visible one. */
  add(name: string, target: string, isHard: boolean): void {
    this.#names.checkLength(target);
    const path = isHard ? this.#names.nameOf(target) : target;
    // tar stores a file that it is given twice as a link to itself.
    if (isHard && path === name) return;
    this.#names.hold(name, path);
    // A hard link to a symbolic link is another symbolic link.
    this.#links.set(name, (isHard && this.#links.get(path)) || { target: path, isHard });
    if (this.#names.isWanted(name)) this.#wanted.push([name, name]);
  }

  /** Has the file `stored` read under this name, too. */
  addCopy(stored: string, name: string): void {
    if (!this.#copies.has(stored)) this.#copies.set(stored, []);
    this.#copies.get(stored)!.push(name);
    this.#unfound.set(stored, name);
  }

  /** Decides what becomes of each link. Call it after the last entry. */
  resolve(): void {
    if (this.#wanted.length === 0) return;
    const read = [...this.#names.read].sort();
    const links = [...this.#links.keys()].sort();
    const inFolders = new Set<string>();
    const visible = new Set(this.#wanted.map(([name]) => name));
    // The loop adds the links in a folder that is read through a link.
    for (const [name, stored] of this.#wanted.sort(([a], [b]) => (a < b ? -1 : 1))) {
      const { isHard, target } = this.#links.get(stored)!;
      const real = isHard ? target : this.#follow(stored);
      if (real === undefined) throw this.#leadsOut(name, target);
      const second = this.#links.get(real);
      const content = second?.target ?? real;
      const key = `${folderOf(name)}\0${content}`;
      const isRead = isHard
        ? this.#names.read.has(real) && folderOf(real) === folderOf(name)
        : this.#names.read.has(real) ||
          visible.has(real) ||
          this.#copies.get(real)?.[0] === real ||
          this.#aliases.has(real) ||
          real === "" ||
          below(read, real).next().done !== true;
      if (isRead || inFolders.has(key)) {
        this.#leftOut.link(`${this.#archive.name}/${name}`);
        continue;
      }
      inFolders.add(key);
      if (!isHard) this.#aliases.set(real, name);
      if (isHard || second !== undefined) this.addCopy(content, name);
      else this.#unfound.set(real, name);
      for (const inner of isHard ? [] : below(links, real)) {
        const rest = inner.slice(real.length);
        if (visible.has(inner) || rest.split("/").some(isHidden)) continue;
        this.#names.checkLength(name + rest);
        this.#names.hold(name + rest);
        this.#wanted.push([name + rest, inner]);
      }
    }
  }

  /** The names under which an entry has yet to be read. It also counts the entry as found. */
  namesFor(stored: string): readonly string[] {
    let alias: string | undefined;
    for (let path = stored; path !== ""; path = folderOf(path)) {
      this.#unfound.delete(path);
      const link = alias === undefined ? this.#aliases.get(path) : undefined;
      const rest = stored.slice(path.length);
      if (link !== undefined && !rest.split("/").some(isHidden)) alias = link + rest;
    }
    const copies = this.#copies.get(stored) ?? [];
    return alias === undefined ? copies : [...copies, alias];
  }

  /** Throws for a link whose target was not among the entries. */
  checkFound(): void {
    for (const [target, name] of this.#unfound) throw this.#leadsOut(name, target);
  }

  /** A path without symbolic links; undefined if they lead out of the archive, or in a circle. */
  #follow(path: string): string | undefined {
    const left = path.split("/").reverse();
    let real = "";
    for (let steps = 0; left.length > 0;) {
      const part = left.pop()!;
      if (part === "" || part === ".") continue;
      if (part === ".." && real === "") return undefined;
      const next = part === ".." ? folderOf(real) : real === "" ? part : `${real}/${part}`;
      const link = this.#links.get(next);
      if (link === undefined || link.isHard) real = next;
      else if (++steps > LINK_STEPS_MAX || link.target.startsWith("/")) return undefined;
      else left.push(...link.target.split("/").reverse());
      this.#names.checkLength(real);
    }
    return real;
  }

  #leadsOut(name: string, target: string): Error {
    const why = `it is a link to "${target}", which is not in the archive`;
    return memberRefused(memberOf(this.#archive, name, 0), why);
  }
}

function folderOf(name: string): string {
  return name.slice(0, Math.max(0, name.lastIndexOf("/")));
}

/** The sorted names that are below a folder. */
function* below(sorted: readonly string[], folder: string): Generator<string, void> {
  const prefix = `${folder}/`;
  let low = 0;
  for (let high = sorted.length; low < high;) {
    const middle = (low + high) >> 1;
    if (sorted[middle]! < prefix) low = middle + 1;
    else high = middle;
  }
  for (; sorted[low]?.startsWith(prefix) === true; low++) yield sorted[low]!;
}
