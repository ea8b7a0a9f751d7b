/**
 * Tells whether the packages of a bundle are still the same, without reading them. It keeps a
 * *stamp* of each file and folder that resolving their imports may look at, also of missing ones.
 * A stamp has the time of the last change of the inode, which no installer can set, and which a
 * folder gets whenever an entry is added, removed or renamed.
 */

import { readFileSync, type Stats, statSync } from "node:fs";
import { basename, dirname, isAbsolute, join, resolve } from "node:path";
import { packageOf } from "./bundle-plugin.ts";

/** esbuild looks for these files in the folder of a file and in all folders above it. */
export const CONFIG_FILES: readonly string[] = ["package.json", "tsconfig.json", "jsconfig.json"];
/** Yarn's Plug'n'Play resolves imports by these files, and not by folders. */
const MANIFESTS = [".pnp.cjs", ".pnp.js", ".pnp.data.json"];
/** The coarsest clock of a file system. A second change within one tick would keep the stamp. */
const TICK_MS = 2000;

/** By path. That of a missing file is empty. */
export type Stamps = readonly (readonly [path: string, stamp: string])[];

export function stampsHold(stamps: Stamps): boolean {
  return stamps.every(([path, stamp]) => stampOf(statsOf(path)) === stamp);
}

export class PackageStamps {
  readonly #stats = new Map<string, Stats | undefined>();
  readonly #added = new Set<string>();

  /** `target` is what the import means, unless it is missing. False if stamps cannot tell that. */
  add(importer: string, spelled: string, target: string | undefined): boolean {
    if (isAbsolute(spelled) || spelled.startsWith("#") !== isPrivateImport(importer, spelled))
      return false;
    const folders = foldersAbove(importer);
    if (/^\.\.?(\/|$)/.test(spelled)) this.#addCandidate(resolve(folders[0]!, spelled));
    else
      for (const folder of folders) {
        if (basename(folder) === "node_modules") continue;
        const modules = join(folder, "node_modules");
        if (this.#look(modules)) this.#addCandidate(join(modules, spelled));
      }
    if (target !== undefined) this.#addFile(target);
    return folders.every((folder) => MANIFESTS.every((name) => !this.#look(join(folder, name))));
  }

  /** For a file of settings, which may be missing. */
  addPath(path: string): void {
    this.#look(path);
  }

  /** Undefined if something may have changed since `startMs`, when bundling began. */
  unchangedSince(startMs: number): Stamps | undefined {
    const all = [...this.#stats];
    if (all.some(([, stats]) => stats && stats.ctimeMs > startMs - TICK_MS)) return undefined;
    // The stamp of a folder covers its missing entries.
    const needed = all.filter(([path, stats]) => stats || !this.#stats.has(dirname(path)));
    return needed.map(([path, stats]) => [path, stampOf(stats)]);
  }

  /** A path that may mean a file with any ending, or a folder with a `package.json` or an index. */
  #addCandidate(path: string): void {
    if (this.#added.has(path)) return;
    this.#added.add(path);
    this.#addFile(path);
    const manifest = join(path, "package.json");
    if (!this.#look(manifest)) return;
    const { main, module } = JSON.parse(readFileSync(manifest, "utf8")) as Record<string, unknown>;
    // If its file is missing, an index takes its place.
    for (const each of [main, module])
      if (typeof each === "string") this.#addCandidate(resolve(path, each));
  }

  /** With its settings, and the folders above it that belong to packages. */
  #addFile(path: string): void {
    this.#look(path);
    for (const [depth, folder] of foldersAbove(path).entries()) {
      if (depth === 0 || packageOf(join(folder, "file")) !== undefined) this.#look(folder);
      for (const name of CONFIG_FILES) this.#look(join(folder, name));
    }
  }

  /** Whether it exists. */
  #look(path: string): boolean {
    if (!this.#stats.has(path)) this.#stats.set(path, statsOf(path));
    return this.#stats.get(path) !== undefined;
  }
}

function isPrivateImport(importer: string, spelled: string): boolean {
  return spelled.startsWith("#") && packageOf(importer) !== undefined;
}

function foldersAbove(path: string): string[] {
  const folder = dirname(path);
  return folder === path ? [] : [folder, ...foldersAbove(folder)];
}

function statsOf(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch {
    // A part of the path is a file, or may not be read.
    return undefined;
  }
}

function stampOf(stats: Stats | undefined): string {
  return stats ? `${stats.ino} ${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}` : "";
}
