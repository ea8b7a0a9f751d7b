/**
 * Finds the files that an input on HDFS names, as `find-local-files.ts` does on a disk: a file, all
 * files below a folder, or those that match a glob, sorted by the bytes of their names. Only
 * folders that may hold input are listed.
 */

import { posix } from "node:path";
import { compressionOf } from "../../../api/input.ts";
import { compareUtf8 } from "../../../base/bytes/compare-utf8.ts";
import { SheafError } from "../../../base/error.ts";
import { inParallel } from "../../../base/in-parallel.ts";
import { INPUT_FILES_MAX } from "../../../base/limits.ts";
import type { FoundInput } from "../../find/file-names.ts";
import { visibleEntries } from "../../find/hidden-names.ts";
import type { LeftOutNames } from "../../find/left-out-names.ts";
import { isGlob, matchGlob, splitGlob } from "../../find/match-glob.ts";
import type { Tree } from "../../find/tree.ts";
import { emptyFolder, noMatch, tooMany } from "../../input-error.ts";
import type { Listing } from "../store.ts";
import { type HdfsEntry, HdfsStore } from "./hdfs-store.ts";
import { parseHdfsUrl } from "./hdfs-url.ts";

const FOLDERS_AT_ONCE = 16;

export async function findHdfsFiles(url: string, { first, leftOut }: Listing): Promise<FoundInput> {
  const location = parseHdfsUrl(url);
  const store = new HdfsStore(location, { role: "read", failsFast: true });
  const { folder, entries } = await entriesOf(store, url, location.path, leftOut);
  if (first + entries.length > INPUT_FILES_MAX) throw tooMany();
  entries.sort((a, b) => compareUtf8(a.name, b.name));
  const base = store.url(folder).replace(/\/?$/, "/");
  const files = entries.map(({ name, sizeBytes, modifiedMs, id }, index) => ({
    path: base + name,
    name,
    index: first + index,
    sizeBytes,
    modifiedMs,
    compression: compressionOf(name),
    etag: String(id),
  }));
  return { folder: base, files };
}

/** Files, with names that are relative to the folder. */
interface Found {
  readonly folder: string;
  readonly entries: HdfsEntry[];
}

async function entriesOf(
  store: HdfsStore,
  url: string,
  path: string,
  leftOut: LeftOutNames,
): Promise<Found> {
  // Try the path as a name first, because a name may look like a glob. HDFS may reject a real glob
  // as an invalid name.
  const named = await store.status(path).catch((error: unknown) => {
    if (isGlob(path) && (error as SheafError).code !== "STORE_UNREACHABLE") return undefined;
    throw error;
  });
  if (named?.isFolder === false) return { folder: posix.dirname(path), entries: [named] };
  if (named !== undefined) {
    const tree = new HdfsTree(store, path);
    const entries = tree.filesNamed(await tree.listFiles("", leftOut));
    if (entries.length > 0) return { folder: path, entries };
    throw emptyFolder(url);
  }
  if (!isGlob(path)) {
    const message = `Cannot find the input "${url}": there is no ${store.url(path)}. Check the path.`;
    throw new SheafError("INPUT_MISSING", message, { data: { file: url } });
  }
  const { folder, rest } = splitGlob(path);
  const tree = new HdfsTree(store, folder);
  const entries = tree.filesNamed(await matchGlob(tree, rest, leftOut));
  if (entries.length > 0) return { folder, entries };
  throw noMatch(url);
}

/** The folders below one folder. Each is listed once, when it is first needed. */
class HdfsTree implements Tree {
  readonly root = "/";
  readonly #store: HdfsStore;
  readonly #top: string;
  readonly #folders = new Map<string, Promise<HdfsEntry[]>>();
  readonly #files = new Map<string, HdfsEntry>();
  /** A glob asks for all folders of a level at once, so the requests wait in a few queues. */
  readonly #queues: Promise<unknown>[] = new Array(FOLDERS_AT_ONCE).fill(Promise.resolve());

  constructor(store: HdfsStore, top: string) {
    this.#store = store;
    this.#top = top;
  }

  read(folder: string): Promise<HdfsEntry[]> {
    const known = this.#folders.get(folder);
    if (known !== undefined) return known;
    const queue = this.#folders.size % FOLDERS_AT_ONCE;
    // After a failure, the rest of this queue fails, too.
    const listing = this.#queues[queue]!.then(() => this.#list(folder));
    this.#queues[queue] = listing;
    this.#folders.set(folder, listing);
    return listing;
  }

  async listFiles(top: string, leftOut: LeftOutNames): Promise<string[]> {
    const files: string[] = [];
    for (let folders = [top]; folders.length > 0;) {
      const listings = await inParallel(folders, FOLDERS_AT_ONCE, (folder) => this.read(folder));
      folders = folders.flatMap((folder, index) => {
        const above = folder && `${folder}/`;
        const visible = visibleEntries(above, listings[index]!, leftOut);
        for (const { name, isFolder } of visible) if (!isFolder) files.push(above + name);
        return visible.filter(({ isFolder }) => isFolder).map(({ name }) => above + name);
      });
    }
    return files;
  }

  /** Returns the entries for these file names, which must have been listed before. */
  filesNamed(names: readonly string[]): HdfsEntry[] {
    return names.map((name) => ({ ...this.#files.get(name)!, name }));
  }

  async #list(folder: string): Promise<HdfsEntry[]> {
    const listed = await this.#store.entries(posix.join(this.#top, folder));
    // The listing of a file is the file itself, without a name.
    const entries = listed.filter(({ name }) => name !== "");
    for (const entry of entries) {
      if (!entry.isFolder) this.#files.set(posix.join(folder, entry.name), entry);
    }
    if (this.#files.size > INPUT_FILES_MAX) throw tooMany();
    return entries;
  }
}
