/**
 * The files that a watch looks at, and which of them have changed since a run began.
 *
 * What always holds: a change after `begin` is found, also of a file that the run names only later.
 * What the command itself writes is never a change, and neither is a folder that appears in a run.
 */

import { fstatSync } from "node:fs";
import { basename, dirname, join, resolve, sep } from "node:path";
import type { PathUse } from "../../base/used-paths.ts";
import { findInputFiles } from "../../files/find/find-input-files.ts";
import { isRemoteUrl } from "../../files/stores/remote-stores.ts";
import { deltaLogOf } from "../../formats/tables/current-files.ts";
import { FOLDER_STAMP, pathsAt, stampOf, statsOf } from "./stamps.ts";

const CODE_FILE = /\.([cm]?[jt]sx?|json)$/;
/** The folders that Sheaf makes beside an output: `.NAME.sheaf` and `.NAME.sheaf-ID`. */
const BESIDE_OUTPUT = /[\\/]\.[^\\/]+\.sheaf(-[\w-]+)?[\\/]/;
/** They decide how the job's sources are compiled, and which packages it has. */
const CONFIG_FILES = ["package.json", "tsconfig.json", "jsconfig.json"];

export interface Change {
  readonly path: string;
  /** Empty for a file that was removed. */
  readonly stamp: string;
  readonly isNew: boolean;
}

interface Watched {
  readonly use: PathUse;
  /** An absolute path, or a pattern of the input. */
  readonly name: string;
  /** The stamp of each of its files when the run began. */
  before: Map<string, string>;
  /** Whether the command or its latest run has named it. */
  isCurrent: boolean;
  readonly isFixed: boolean;
}

export class WatchedFiles {
  readonly #cwd: string;
  readonly #written: readonly string[];
  /** Standard output and standard error, which may be redirected into a watched folder. */
  readonly #streams = [1, 2].map((stream) => fstatSync(stream));
  readonly #watched = new Map<string, Watched>();
  /** Such a file would start the job again and again. */
  readonly #writtenByJob = new Set<string>();
  #beganMs = Date.now();
  /** The inputs in remote stores, where each look would cost requests. */
  readonly remote: Set<string> = new Set();

  /** `written` are the files and folders that the command writes. */
  constructor(cwd: string, written: readonly string[]) {
    this.#cwd = cwd;
    this.#written = written.map((path) => resolve(cwd, path));
  }

  /** With `isFixed`, the command has named these, so they stay whatever a run says. */
  async add(use: PathUse, names: readonly string[], isFixed = false): Promise<void> {
    const configs = use === "code" && isFixed ? names.flatMap(configsAbove) : [];
    for (const given of [...names, ...configs]) {
      if (isRemoteUrl(given)) {
        this.remote.add(given);
        continue;
      }
      const name = use === "input" ? given : resolve(this.#cwd, given);
      if (use === "written") {
        this.#writtenByJob.add(name);
        continue;
      }
      const known = this.#watched.get(`${use} ${name}`);
      if (known !== undefined) {
        known.isCurrent = true;
        continue;
      }
      const watched = { use, name, before: new Map(), isCurrent: true, isFixed };
      // The run may have read a newer file before it was written. A stamp of none is a change.
      for (const [path, stats] of await this.#filesOf(watched))
        watched.before.set(path, stats.ctimeMs < this.#beganMs ? stampOf(stats) : "");
      this.#watched.set(`${use} ${name}`, watched);
    }
  }

  /** Call it right before a run. */
  async begin(): Promise<void> {
    this.#beganMs = Date.now();
    for (const watched of this.#watched.values()) {
      const files = await this.#filesOf(watched);
      const now = new Map(files.map(([path, stats]) => [path, stampOf(stats)]));
      watched.before = now;
      watched.isCurrent = watched.isFixed;
    }
  }

  /** Call it after a run. Nothing shows whether the job has made a folder. */
  async acceptFolders(): Promise<void> {
    for (const watched of this.#watched.values()) {
      if (!isListing(watched.use)) continue;
      const { before } = watched;
      for (const [path, stamp] of before) if (stamp === FOLDER_STAMP) before.delete(path);
      for (const [path, stats] of await this.#filesOf(watched))
        if (stats.isDirectory()) before.set(path, FOLDER_STAMP);
    }
  }

  /** Forgets what the run has not named. Call it only if it has succeeded, and so named all. */
  forgetUnused(): void {
    for (const [key, { isCurrent }] of this.#watched) if (!isCurrent) this.#watched.delete(key);
  }

  /** How many input files there were when the run began. */
  get inputFiles(): number {
    const some = [...this.#watched.values()].filter(({ use }) => use === "input");
    const paths = some.flatMap(({ before }) => [...before.keys()]);
    return new Set(paths.filter((path) => basename(dirname(path)) !== "_delta_log")).size;
  }

  /** The changes since `begin`. */
  async changes(uses: readonly PathUse[]): Promise<Change[]> {
    const changes: Change[] = [];
    for (const watched of this.#watched.values()) {
      const { use, before } = watched;
      if (!uses.includes(use)) continue;
      const now = new Map(await this.#filesOf(watched));
      for (const [path, stats] of now) {
        const stamp = stampOf(stats);
        if (before.get(path) !== stamp) changes.push({ path, stamp, isNew: !before.has(path) });
      }
      for (const path of before.keys())
        if (!now.has(path)) changes.push({ path, stamp: "", isNew: false });
    }
    return changes.filter(({ path }) => !this.#writtenByJob.has(path));
  }

  async #filesOf({ use, name }: Watched) {
    const paths = await this.#pathsOf(use, name);
    return paths.flatMap((path) => {
      const stats = this.#isWritten(path) ? undefined : statsOf(path);
      const isStream = this.#streams.some(
        ({ dev, ino }) => dev === stats?.dev && ino === stats.ino,
      );
      const counts = stats?.isFile() || (isListing(use) && path !== name && stats?.isDirectory());
      return stats && counts && !isStream ? [[path, stats] as const] : [];
    });
  }

  async #pathsOf(use: PathUse, name: string): Promise<string[]> {
    if (use === "opened" || use === "tree" || use === "names")
      return pathsAt(name, use !== "names");
    if (use === "read") return [name];
    if (use === "code") {
      if (!statsOf(name)?.isDirectory()) return [name];
      return pathsAt(name, false).filter((path) => CODE_FILE.test(path));
    }
    // The run reports an input that is missing or cannot be read.
    const files = await findInputFiles([name], this.#cwd).catch(() => []);
    // A commit may remove or restore files by the log alone.
    const log = await deltaLogOf(files).catch(() => undefined);
    return [...files.map(({ path }) => path), ...(log === undefined ? [] : pathsAt(log, false))];
  }

  #isWritten(path: string): boolean {
    const isOf = (own: string) =>
      path === own ||
      path.startsWith(own + sep) ||
      path.startsWith(join(dirname(own), `.${basename(own)}.`));
    return BESIDE_OUTPUT.test(path) || this.#written.some(isOf);
  }
}

function isListing(use: PathUse): boolean {
  return use === "names" || use === "tree";
}

function configsAbove(path: string): string[] {
  const folder = dirname(path);
  if (folder === path) return [];
  return [...CONFIG_FILES.map((name) => join(folder, name)), ...configsAbove(folder)];
}
