/**
 * Maps positions in a bundle to the user's files. The source map is parsed only when an error needs
 * it, and once for each bundle.
 */

import { readFileSync } from "node:fs";
import type { SourceMapPayload } from "node:module";
import { dirname, sep } from "node:path";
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
  /** Null for a text that was left out of the map. */
  readonly #texts = new Map<string, string | null>();
  readonly #folder: string;
  readonly #entry: string;

  constructor(bundle: JobBundle) {
    this.#entry = bundle.entry;
    this.#folder = pathsLike(bundle.entry).dirname(bundle.entry);
    if (bundle.isLive) return;
    const payload = JSON.parse(bundle.map) as SourceMapPayload;
    this.#map = new Mappings(payload);
    this.#files = payload.sources.map((it) => it ?? "");
    for (const [index, file] of this.#files.entries()) {
      this.#texts.set(file, payload.sourcesContent?.[index] ?? null);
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
    const isLive = this.#map === undefined && !this.#texts.has(file) && !isSheafFile(file);
    if (isLive || this.#texts.get(file) === null) {
      try {
        this.#texts.set(file, readFileSync(file, "utf8"));
      } catch {
        // The code of `node -e` has no file, and this machine may lack a package.
        if (!isLive) this.#texts.set(file, "");
      }
    }
    return this.#texts.get(file) ?? undefined;
  }

  /** Every source, by its absolute path. */
  get files(): Iterable<string> {
    return this.#map === undefined ? [this.#entry] : this.#texts.keys();
  }

  /** Whether a file belongs to the user, and not to a package in `node_modules`. */
  isOwn(file: string): boolean {
    return isOwnFile(file, this.#folder);
  }
}

/** More of packages' texts would slow down each start, since every thread gets the map. */
const PACKAGE_CHARS_MAX = 128 * 1024;

interface Texts {
  readonly sources: readonly string[];
  readonly sourcesContent?: readonly (string | null)[];
}

/** A map without the texts of large packages. An error reads them from the disk. */
export function withoutLargePackages<Payload extends Texts>(map: Payload, entry: string): Payload {
  const { sources, sourcesContent: texts = [] } = map;
  const isPackage = (index: number) => !isOwnFile(sources[index]!, dirname(entry));
  const chars = texts.reduce((sum, text, at) => sum + (text && isPackage(at) ? text.length : 0), 0);
  if (chars <= PACKAGE_CHARS_MAX) return map;
  return { ...map, sourcesContent: texts.map((text, index) => (isPackage(index) ? null : text)) };
}

function isOwnFile(file: string, folder: string): boolean {
  const { isAbsolute, relative } = pathsLike(folder);
  return isAbsolute(file) && !relative(folder, file).includes("node_modules");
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
