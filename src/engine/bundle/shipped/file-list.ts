/**
 * Lists the files that travel with a job. A listing ends as soon as it exceeds a limit, so a large
 * folder is refused at once. The order is fixed, so that the same files give the same bundle.
 */

import { accessSync, constants, existsSync, readdirSync, statSync } from "node:fs";
import { basename, isAbsolute, join, posix, relative, resolve } from "node:path";
import { messageOf, SheafError, systemCodeOf, usage } from "../../../base/error.ts";
import { SHIPPED_BYTES_MAX, SHIPPED_FILES_MAX } from "../../../base/limits.ts";
import { withCommas } from "../../../base/wording/numbers.ts";
import { sizeInWords } from "../../../base/wording/size.ts";
import { GIVEN, type ShippedEntry, type ShippedPath, withSlashes } from "./shipment.ts";

/** The limits, for messages. */
export const LIMITS = `${sizeInWords(SHIPPED_BYTES_MAX)} and ${withCommas(SHIPPED_FILES_MAX)} files`;

export class FileList {
  readonly paths: ShippedPath[] = [];
  readonly #entries = new Map<string, ShippedEntry>();
  #sizeBytes = 0;

  get entries(): ShippedEntry[] {
    return [...this.#entries.values()];
  }

  /** Adds all of the entries and returns true, or none if they would exceed a limit. */
  add(entries: Iterable<ShippedEntry>): boolean {
    const added = new Map<string, ShippedEntry>();
    let sizeBytes = this.#sizeBytes;
    for (const entry of entries) {
      const known = this.#entries.get(entry.name) ?? added.get(entry.name);
      if (known !== undefined && !isSame(known, entry)) throw sameName(known, entry);
      if (known !== undefined) continue;
      added.set(entry.name, entry);
      sizeBytes += entry.sizeBytes;
      const count = this.#entries.size + added.size;
      if (sizeBytes > SHIPPED_BYTES_MAX || count > SHIPPED_FILES_MAX) return false;
    }
    for (const [name, entry] of added) this.#entries.set(name, entry);
    this.#sizeBytes = sizeBytes;
    return true;
  }
}

function isSame(a: ShippedEntry, b: ShippedEntry): boolean {
  return a.kind === b.kind && (a.kind === "folder" || a.source === b.source);
}

function sameName(a: ShippedEntry, b: ShippedEntry): SheafError {
  return usage(
    `Cannot send both ${a.source} and ${b.source} as ${a.name.slice(GIVEN.length + 1)}. Give one ` +
      "of them another name: --file PATH#NAME",
  );
}

/** A file, or a folder with all that is below it. It follows symbolic links. */
export function* entriesAt(
  source: string,
  name: string,
  isLeftOut: (path: string) => boolean = () => false,
): Generator<ShippedEntry> {
  const stats = statSync(source);
  if (stats.isDirectory()) {
    yield { kind: "folder", name, source, sizeBytes: 0 };
    for (const child of readdirSync(source).sort()) {
      const path = join(source, child);
      if (!isLeftOut(path)) yield* entriesAt(path, `${name}/${child}`, isLeftOut);
    }
    return;
  }
  if (!stats.isFile()) throw new Error(`${source} is neither a file nor a folder`);
  accessSync(source, constants.R_OK);
  const kind = (stats.mode & 0o111) === 0 ? "file" : "executable";
  yield { kind, name, source, sizeBytes: stats.size };
}

/** Lists the files of `--file`. Throws `USAGE`. */
export function listGiven(words: readonly string[], cwd: string): FileList {
  if (!Array.isArray(words) || words.some((word) => typeof word !== "string" || word === "")) {
    throw usage('--file takes a path, and files a list of paths, such as ["table.csv"].');
  }
  const list = new FileList();
  for (const word of words) {
    const { source, name } = readWord(word, cwd);
    if (!addGiven(list, word, source, name)) {
      throw usage(
        `Cannot send ${word} with the job: all its files together may have ${LIMITS}. Put larger ` +
          "data where all machines can read it, and open it by its absolute path, or make it an input.",
      );
    }
    list.paths.push({ source: withSlashes(source), name });
  }
  return list;
}

function addGiven(list: FileList, word: string, source: string, name: string): boolean {
  const above = name.split("/").map((_, index, parts) => parts.slice(0, index).join("/"));
  const folders = above.slice(1).map((each) => ({ name: each, source, sizeBytes: 0 }));
  try {
    return (
      list.add(folders.map((folder) => ({ ...folder, kind: "folder" }))) &&
      list.add(entriesAt(source, name))
    );
  } catch (error) {
    if (error instanceof SheafError) throw error;
    const { path = source } = error as { path?: string };
    const reasons: Record<string, string> = {
      ENOENT: `there is no file ${path}`,
      ELOOP: "it has a symbolic link to a folder above the link",
    };
    const why = reasons[systemCodeOf(error) ?? ""] ?? messageOf(error);
    throw usage(`Cannot send ${word} with the job: ${why}.`);
  }
}

/**
 * Reads `PATH` or `PATH#NAME`. Without a name, a path below `cwd` keeps its relative path, and any
 * other gets its last part.
 */
function readWord(word: string, cwd: string): { source: string; name: string } {
  if (/^[a-z][a-z0-9+.-]+:\/\//i.test(word)) {
    throw usage(`Cannot send ${word} with the job: it is not on this machine. Download it first.`);
  }
  const mark = existsSync(resolve(cwd, word)) ? -1 : word.lastIndexOf("#");
  const source = resolve(cwd, mark > 0 ? word.slice(0, mark) : word);
  const below = withSlashes(relative(cwd, source));
  const usual = leadsOut(below) ? basename(source) : below;
  const name = posix.normalize(mark > 0 ? withSlashes(word.slice(mark + 1)) : usual);
  const isHere = name === "." || name === "./";
  if (leadsOut(name) || (isHere && mark > 0)) {
    throw usage(`Cannot send ${word} with the job: after "#" comes a name, such as table.csv.`);
  }
  return { source, name: isHere ? GIVEN : `${GIVEN}/${name.replace(/\/$/, "")}` };
}

function leadsOut(path: string): boolean {
  return isAbsolute(path) || path.split("/")[0] === "..";
}
