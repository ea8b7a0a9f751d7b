/**
 * The names of an archive's entries: which of them are input, and which were read.
 *
 * What always holds: a name cannot lead out of its archive, and the names in memory have a bound
 * on their number, on the length of each, and on the length of all.
 */

import type { InputFile } from "../../api/input.ts";
import {
  ARCHIVE_FILES_MAX,
  ARCHIVE_NAME_CHARS_MAX,
  ARCHIVE_NAMES_CHARS_MAX,
} from "../../base/limits.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import { companionOwner, isHidden } from "../find/hidden-names.ts";
import type { LeftOutNames } from "../find/left-out-names.ts";
import { memberMatcher } from "../find/member-pattern.ts";
import { memberRefused } from "../input-error.ts";

export class MemberNames {
  /** The names of the files that were read. */
  readonly read = new Set<string>();
  readonly #archive: InputFile;
  readonly #leftOut: LeftOutNames;
  readonly #match: ((name: string) => number) | undefined;
  #held = 0;
  #heldChars = 0;
  /** The last hidden name. A hidden folder counts once, and its files follow each other. */
  #lastHidden = "";

  constructor(archive: InputFile, leftOut: LeftOutNames) {
    this.#archive = archive;
    this.#leftOut = leftOut;
    this.#match = archive.members === undefined ? undefined : memberMatcher(archive.members);
  }

  /** The path with "." and ".." resolved, as programs that unpack archives do it. */
  nameOf(path: string): string {
    this.checkLength(path);
    const parts: string[] = [];
    for (const part of path.split("/")) {
      if (part === "..") parts.pop();
      else if (part !== "" && part !== ".") parts.push(part);
    }
    return parts.join("/");
  }

  checkLength(path: string): void {
    if (path.length <= ARCHIVE_NAME_CHARS_MAX) return;
    const most = withCommas(ARCHIVE_NAME_CHARS_MAX);
    throw memberRefused(this.#archive, `a name in it is longer than ${most} characters`);
  }

  /** Whether a name is input. A hidden one is noted; one that the pattern excludes is not. */
  isWanted(name: string): boolean {
    const matched = this.#match?.(name) ?? 0;
    if (name === "" || matched === -1) return false;
    const parts = name.split("/");
    const hidden = parts.findIndex((part, index) => index >= matched && isHidden(part));
    if (hidden === -1) return true;
    const top = parts.slice(0, hidden + 1).join("/");
    if (top !== this.#lastHidden) this.#leftOut.hidden(`${this.#archive.name}/${top}`);
    this.#lastHidden = top;
    return false;
  }

  /** Whether a name is like that of a backup file, and no pattern asks for this very file. */
  isCompanion(name: string): boolean {
    return companionOwner(name) !== undefined && this.#match?.(name) !== name.split("/").length;
  }

  /**
   * Returns the file of this name, which is read now. Throws for a second file of the same name: if
   * a file was added again later, the archive still has its old contents.
   */
  add(name: string, sizeBytes: number): InputFile {
    const file = memberOf(this.#archive, name, sizeBytes);
    if (this.read.has(name))
      throw memberRefused(file, "the archive has several files of this name");
    this.hold(name);
    this.read.add(name);
    return file;
  }

  /** Counts an entry with these names as being in memory. Throws beyond the bounds. */
  hold(name: string, target = ""): void {
    this.#heldChars += name.length + target.length;
    if (++this.#held > ARCHIVE_FILES_MAX) throw tooManyMembers(this.#archive);
    if (this.#heldChars <= ARCHIVE_NAMES_CHARS_MAX) return;
    const most = withCommas(ARCHIVE_NAMES_CHARS_MAX);
    throw memberRefused(
      this.#archive,
      `the names in it have more than ${most} characters together`,
    );
  }
}

export function tooManyMembers(archive: InputFile): Error {
  return memberRefused(archive, `it holds more than ${withCommas(ARCHIVE_FILES_MAX)} files`);
}

export function memberOf(archive: InputFile, name: string, sizeBytes: number): InputFile {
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
