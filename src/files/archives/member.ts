/**
 * Decides which entries of a tar or zip archive are read: those that would be read in the unpacked
 * folder. A member's path is only a name; nothing is extracted to disk.
 *
 * Most files are read as they come. What a link or a backup file means is known only at the end of
 * the archive, so the archive is read again if one of them turns out to be input.
 */

import type { InputFile } from "../../api/input.ts";
import { ARCHIVE_PASSES_MAX, LINKED_BYTES_MAX } from "../../base/limits.ts";
import { companionOwner } from "../find/hidden-names.ts";
import type { LeftOutNames } from "../find/left-out-names.ts";
import { memberRefused, noMembers } from "../input-error.ts";
import type { ByteSource } from "../read/byte-source.ts";
import { MemorySource } from "../read/memory-source.ts";
import { Links } from "./links.ts";
import { MemberNames, memberOf } from "./member-names.ts";

/** A file in an archive, and the source of its bytes. */
export interface Member {
  readonly file: InputFile;
  readonly source: ByteSource;
  /** Opens the bytes once more; undefined if the archive cannot. */
  readonly reopen?: (() => ByteSource) | undefined;
}

/** An entry as its archive has it. It can be opened until the next one is taken. */
export type ArchiveEntry = { readonly path: string } & (
  | FileEntry
  | { readonly kind: "hard link" | "symbolic link"; readonly target: string }
  | { readonly kind: "folder" | "device" }
);

interface FileEntry {
  readonly kind: "file";
  readonly sizeBytes: number;
  open(file: InputFile): ByteSource;
  /** Whether `open` may be called at any time, and several times. */
  readonly canReopen: boolean;
}

export interface Archive {
  readonly file: InputFile;
  readonly entries: AsyncIterable<ArchiveEntry>;
  /** Reads the entries once more; undefined if that is impossible. */
  readonly again: (() => AsyncIterable<ArchiveEntry>) | undefined;
}

/** Yields the files of an archive that are input, and notes the others in `leftOut`. */
export async function* membersOf(
  archive: Archive,
  leftOut: LeftOutNames,
): AsyncGenerator<Member, void> {
  const names = new MemberNames(archive.file, leftOut);
  const links = new Links(archive.file, names, leftOut);
  /** Files such as `a.txt~`, which are input only if the archive has no `a.txt`. */
  const companions: string[] = [];
  for await (const entry of archive.entries) {
    const name = names.nameOf(entry.path);
    if ("target" in entry) links.add(name, entry.target, entry.kind === "hard link");
    else if (entry.kind === "folder" || !names.isWanted(name)) continue;
    else if (entry.kind !== "file") leftOut.hidden(`${archive.file.name}/${name}`);
    else if (!names.isCompanion(name) || archive.again === undefined) {
      yield open(names.add(name, entry.sizeBytes), entry);
    } else {
      names.hold(name);
      companions.push(name);
    }
  }
  for (const name of companions) {
    const owner = companionOwner(name)!;
    if (names.read.has(owner) || links.has(owner)) leftOut.hidden(`${archive.file.name}/${name}`);
    else links.addCopy(name, name);
  }
  links.resolve();
  if (links.firstUnread !== undefined) yield* readAgain(archive, names, links);
  if (archive.file.members !== undefined && names.read.size === 0) throw noMembers(archive.file);
}

function open(file: InputFile, entry: FileEntry): Member {
  const reopen = () => entry.open(file);
  return { file, source: entry.open(file), reopen: entry.canReopen ? reopen : undefined };
}

/** Reads the contents that links lead to. A large one takes a pass for each of its names. */
async function* readAgain(
  { file: archive, again }: Archive,
  names: MemberNames,
  links: Links,
): AsyncGenerator<Member, void> {
  if (again === undefined) {
    const why = "it is a link, and its archive is within another tar archive";
    throw memberRefused(memberOf(archive, links.firstUnread!, 0), why);
  }
  for (let pass = 0, passes = 1; pass < passes; pass++) {
    for await (const entry of again()) {
      const linked = links.namesFor(names.nameOf(entry.path));
      if (entry.kind !== "file" || linked.length === 0) continue;
      const { sizeBytes } = entry;
      if (linked.length > 1 && sizeBytes <= LINKED_BYTES_MAX) {
        if (pass > 0) continue;
        const content = await MemorySource.read(entry.open(archive), sizeBytes);
        for (const name of linked) {
          yield { file: names.add(name, sizeBytes), source: content.again() };
        }
      } else if (linked.length > ARCHIVE_PASSES_MAX) {
        const why = `it is one of more than ${ARCHIVE_PASSES_MAX} hard links to a large file`;
        throw memberRefused(memberOf(archive, linked[0]!, 0), why);
      } else if (pass < linked.length) {
        passes = Math.max(passes, linked.length);
        yield open(names.add(linked[pass]!, sizeBytes), entry);
      }
    }
    links.checkFound();
  }
}
