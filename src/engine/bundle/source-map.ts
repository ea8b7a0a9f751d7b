/**
 * Maps positions in a bundle to the user's files. The source map is parsed only when an error needs
 * it, and once for each bundle.
 */

import { readFileSync } from "node:fs";
import type { SourceMapPayload } from "node:module";
import { sep } from "node:path";
import { packageFacts } from "../../base/package-facts.ts";
import { pathsLike } from "../../base/paths/slashes.ts";
import type { JobBundle } from "./job-bundle.ts";
import { Mappings } from "./mappings.ts";

/** A place in a source file; line and column count from 1, columns in UTF-16 units. */
export interface SourceLocation {
  /** An absolute path on the machine that bundled the job. */
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** The sources of one bundle. Those of a live job are the files on the disk. */
export class BundleSources {
  readonly #map: Mappings | undefined;
  readonly #files: readonly string[] = [];
  readonly #texts = new Map<string, string>();
  readonly #folder: string;
  readonly #entry: string;

  constructor(bundle: JobBundle) {
    this.#entry = bundle.entry;
    this.#folder = pathsLike(bundle.entry).dirname(bundle.entry);
    if (bundle.isLive) return;
    const payload = JSON.parse(bundle.map) as SourceMapPayload;
    this.#map = new Mappings(payload.mappings);
    this.#files = payload.sources;
    for (const [index, file] of payload.sources.entries()) {
      this.#texts.set(file, payload.sourcesContent?.[index] ?? "");
    }
  }

  /**
   * The source of a line and column (from 1) in the bundle; undefined for code that esbuild added.
   */
  locate(line: number, column: number): SourceLocation | undefined {
    const origin = this.#map?.originOf(line - 1, column - 1);
    if (origin === undefined) return undefined;
    const [source, originalLine, originalColumn] = origin;
    const file = this.#files[source] ?? "";
    if (!pathsLike(this.#folder).isAbsolute(file)) return undefined;
    return { file, line: originalLine + 1, column: originalColumn + 1 };
  }

  /** The text of a source; undefined if the bundle does not have the file. */
  textOf(file: string): string | undefined {
    if (this.#map === undefined && !this.#texts.has(file) && !isSheafFile(file)) {
      try {
        this.#texts.set(file, readFileSync(file, "utf8"));
      } catch {
        // The code of `node -e` has no file.
      }
    }
    return this.#texts.get(file);
  }

  /** Every source, by its absolute path. */
  get files(): Iterable<string> {
    return this.#map === undefined ? [this.#entry] : this.#texts.keys();
  }

  /** Whether a file belongs to the user, and not to a package in `node_modules`. */
  isOwn(file: string): boolean {
    const { isAbsolute, relative } = pathsLike(this.#folder);
    return isAbsolute(file) && !relative(this.#folder, file).includes("node_modules");
  }
}

export function isSheafFile(path: string): boolean {
  return ["dist", "src"].some((folder) =>
    path.startsWith([packageFacts().root, folder, ""].join(sep)),
  );
}

const parsed = new WeakMap<JobBundle, BundleSources>();

/** The sources of a bundle, parsed at the first call. */
export function sourcesOf(bundle: JobBundle): BundleSources {
  let sources = parsed.get(bundle);
  if (sources === undefined) {
    sources = new BundleSources(bundle);
    parsed.set(bundle, sources);
  }
  return sources;
}
