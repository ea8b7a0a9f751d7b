/**
 * Keeps the bundle of a job that is a single file, so that its next run need not start esbuild. A
 * job with imports of other files is bundled each time: which file an import means depends on
 * links, on settings, and on files that do not exist yet.
 *
 * What always holds: a bundle is used only if all texts that it was made from are still the same.
 */

import { existsSync, readFileSync, statSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, join } from "node:path";
import { crc32 } from "node:zlib";
import type { Metafile } from "esbuild";
import { userCache } from "../../base/cache/user-cache.ts";
import { type JobBundle, RUNTIME_TOKENS } from "./job-bundle.ts";

/** esbuild looks for these files in the job's folder and in all folders above it. */
const CONFIG_FILES = ["package.json", "tsconfig.json", "jsconfig.json"];
/** With these properties, a tsconfig depends on further files. */
const NAMES_OTHERS = /"(extends|references)"\s*:/;
const JOB_BYTES_MAX = 1024 * 1024;

/** The part of a bundle that depends only on its sources. */
export type BundledCode = Pick<JobBundle, "code" | "map" | "hash">;

export class BundleCache {
  readonly #cache = userCache();
  readonly #entry: string;
  readonly #name: string;
  /** The sources before bundling; undefined if the job cannot be cached. */
  readonly #sources: string | undefined;

  /** `entry` is the absolute path of the job's file. */
  constructor(entry: string) {
    this.#entry = entry;
    this.#name = `job-${crc32(entry)}`;
    this.#sources = this.#cache && sourcesOf(entry);
  }

  read(): BundledCode | undefined {
    const bytes = this.#sources === undefined ? undefined : this.#cache?.read(this.#name);
    if (bytes === undefined) return undefined;
    const [sources, bundled] = JSON.parse(bytes.toString()) as [string, BundledCode];
    return sources === this.#sources ? bundled : undefined;
  }

  /** Stores the bundle if the job is a single file, and has not changed while it was bundled. */
  write(bundled: BundledCode, metafile: Metafile): void {
    const sources = this.#sources;
    if (sources === undefined || !isSingleFile(metafile)) return;
    if (sources !== sourcesOf(this.#entry)) return;
    this.#cache?.write(this.#name, () => Buffer.from(JSON.stringify([sources, bundled])));
  }
}

function isSingleFile({ inputs }: Metafile): boolean {
  const [input, ...others] = Object.values(inputs);
  if (input === undefined || others.length > 0) return false;
  const isOfSheaf = (path: string): boolean => [...RUNTIME_TOKENS].flat().includes(path);
  return input.imports.every(({ path }) => isBuiltin(path) || isOfSheaf(path));
}

/** Everything that the bundle of a single file depends on, as one text. */
function sourcesOf(entry: string): string | undefined {
  try {
    if (statSync(entry).size > JOB_BYTES_MAX) return undefined;
    // This file changes with each installation and each build of Sheaf.
    const { ctimeMs } = statSync(new URL(import.meta.url));
    const sources = [process.version, ctimeMs, entry, readFileSync(entry, "latin1")];
    for (const path of configsAbove(entry)) {
      const text = readFileSync(path, "latin1");
      if (!path.endsWith("package.json") && NAMES_OTHERS.test(text)) return undefined;
      sources.push(path, text);
    }
    return JSON.stringify(sources);
  } catch {
    // If the file matters, esbuild reports that it cannot be read.
    return undefined;
  }
}

function configsAbove(path: string): string[] {
  const folder = dirname(path);
  if (folder === path) return [];
  const here = CONFIG_FILES.map((name) => join(folder, name)).filter((file) => existsSync(file));
  return [...here, ...configsAbove(folder)];
}
