/**
 * Keeps the bundle of a job, so that its next run need not start esbuild.
 *
 *     entry   [JSON of what it was made from]\n[source map]\n[code]
 *
 * What always holds: a bundle is used only if all files that it was made from are still the same,
 * and each import can still mean only the same file. The job's own files are compared by their
 * texts, and packages and the files that a tsconfig names by `package-stamps.ts`.
 */

import { isAscii } from "node:buffer";
import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, join, resolve } from "node:path";
import { crc32 } from "node:zlib";
import type { Metafile } from "esbuild";
import { CACHE_BYTES_MAX, userCache } from "../../base/cache/user-cache.ts";
import { packageOf } from "./bundle-plugin.ts";
import { type JobBundle, RUNTIME_TOKENS } from "./job-bundle.ts";
import { CONFIG_FILES, PackageStamps, type Stamps, stampsHold } from "./package-stamps.ts";
import type { OwnConfig, OwnConfigs } from "./tsconfig/own-config.ts";

/** All versions share the cache, so a change to the layout of an entry needs the next number. */
const ENTRY_PREFIX = "bundle-v3";
/** With these properties, a tsconfig depends on further files, or a name may mean another file. */
const NEEDS_PARSING = /"(extends|references|paths|baseUrl)"/;
/** esbuild tries these endings for an import, also in the place of `.js`. */
const ENDINGS = ["", ".tsx", ".ts", ".mts", ".cts", ".jsx", ".js", ".css", ".json"];
/** Imports that esbuild and `addressPlugin` add. They mean no file. */
const [HELPERS, ADDRESS_NAMESPACE] = ["<runtime>", "sheaf-address:"];
const FILE_BYTES_MAX = 1024 * 1024;
const IMPORTS_MAX = 256;
/** A larger bundle would push all else out of the cache. */
const BUNDLE_CHARS_MAX = CACHE_BYTES_MAX / 4;

/** The part of a bundle that depends only on its sources. */
export type BundledCode = Pick<JobBundle, "code" | "map" | "hash">;

/**
 * An absolute path as an import or an alias spells it, the file that it means, and the text of that
 * file. Both are empty if it means none.
 */
type Import = readonly [spelled: string, path: string, text: string];

interface Origin {
  readonly sources: string;
  readonly hash: string;
  readonly imports: readonly Import[];
  readonly stamps: Stamps;
  /** Of all files in the bundle. */
  readonly paths: string[];
}

export class BundleCache {
  readonly #cache = userCache();
  readonly #startMs = Date.now();
  readonly #entry: string;
  readonly #name: string;
  /** The job's own file and its settings before bundling; undefined if it cannot be cached. */
  readonly #sources: string | undefined;

  /** `entry` is the absolute path of the job's file. */
  constructor(entry: string) {
    this.#entry = entry;
    this.#name = `${ENTRY_PREFIX}-${crc32(entry)}`;
    this.#sources = this.#cache && sourcesOf(entry);
  }

  /** Also gives the paths of the job's files. */
  read(): { bundled: BundledCode; paths: string[] } | undefined {
    const bytes = this.#sources === undefined ? undefined : this.#cache?.read(this.#name);
    if (bytes === undefined) return undefined;
    const mapAt = bytes.indexOf("\n") + 1;
    const codeAt = bytes.indexOf("\n", mapAt) + 1;
    const origin = JSON.parse(textIn(bytes, 0, mapAt)) as Origin;
    const { sources, hash, imports, stamps, paths } = origin;
    if (sources !== this.#sources || !this.#holds(imports) || !stampsHold(stamps)) return undefined;
    const [map, code] = [textIn(bytes, mapAt, codeAt - 1), textIn(bytes, codeAt, bytes.length)];
    return { bundled: { code, map, hash }, paths };
  }

  /** Stores the bundle if its imports allow it, and nothing has changed while it was made. */
  async write({ code, map, hash }: BundledCode, metafile: Metafile): Promise<void> {
    const [sources, folder] = [this.#sources, dirname(this.#entry)];
    if (sources === undefined || sources !== sourcesOf(this.#entry)) return;
    if (code.length + map.length > BUNDLE_CHARS_MAX) return;
    const parsed = configsAbove(this.#entry).filter(
      (path) => !path.endsWith("package.json") && NEEDS_PARSING.test(readFileSync(path, "latin1")),
    );
    if (parsed.some((path) => path.endsWith("jsconfig.json"))) return;
    const configs =
      parsed.length > 0 ? new (await import("./tsconfig/own-config.ts")).OwnConfigs() : undefined;
    this.#cache?.write(this.#name, () => {
      const packages = new PackageStamps();
      const imports = importsOf(metafile, this.#entry, map, packages, configs);
      const compared = configsAbove(this.#entry);
      for (const path of configs?.consulted ?? [])
        if (!compared.includes(path)) packages.addPath(path);
      const stamps = packages.unchangedSince(this.#startMs);
      if (imports === undefined || stamps === undefined || !this.#holds(imports)) return undefined;
      const paths = Object.keys(metafile.inputs).map((path) => resolve(folder, path));
      const origin: Origin = { sources, hash, imports, stamps, paths };
      return Buffer.from(`${JSON.stringify(origin)}\n${asAscii(map)}\n${code}`);
    });
  }

  #holds(imports: readonly Import[]): boolean {
    const configs = configsAbove(this.#entry);
    try {
      return imports.every(
        ([spelled, path, text]) =>
          meaningsOf(spelled).join("\0") === path &&
          (path === "" ||
            (realpathSync.native(path) === path &&
              configsAbove(path).every((config) => configs.includes(config)) &&
              textOf(path) === text)),
      );
    } catch {
      return false;
    }
  }
}

/** ASCII needs no decoding, and takes half the memory in each thread. */
function asAscii(json: string): string {
  const escaped = (char: string) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return json.replace(/[\u0080-\uffff]/g, escaped);
}

function textIn(bytes: Buffer, start: number, end: number): string {
  const part = bytes.subarray(start, end);
  return part.toString(isAscii(part) ? "latin1" : "utf8");
}

/**
 * The imports among the job's own files, with the texts that esbuild has read. All others are added
 * to `packages`. Undefined if the meaning of one depends on more.
 */
function importsOf(
  { inputs }: Metafile,
  entry: string,
  map: string,
  packages: PackageStamps,
  configs: OwnConfigs | undefined,
): Import[] | undefined {
  const { sources, sourcesContent } = JSON.parse(map) as Record<
    "sources" | "sourcesContent",
    string[]
  >;
  const folder = dirname(entry);
  const isOfSheaf = (path: string): boolean => [...RUNTIME_TOKENS].flat().includes(path);
  const byPath = new Map(Object.entries(inputs).map(([path, it]) => [resolve(folder, path), it]));
  const found = new Map<string, Import>();
  // Both loops also visit the files that are added meanwhile.
  const [own, foreign] = [new Set([entry]), new Set<string>()];
  for (const files of [own, foreign]) {
    for (const importer of files) {
      const config = packageOf(importer) === undefined ? configs?.of(importer) : undefined;
      // A tsconfig that cannot be read may wait for the package that it extends.
      if (files === own && configs && !config) return undefined;
      for (const { path: target, original = target, external } of byPath.get(importer)!.imports) {
        if (external && (isBuiltin(target) || isOfSheaf(target) || target === HELPERS)) continue;
        if (target.startsWith(ADDRESS_NAMESPACE)) continue;
        const path = resolve(folder, target);
        const isRelative = /^\.\.?(\/|$)/.test(original);
        if (original.includes("*") || !(external || existsSync(path))) return undefined;
        const aliases = isRelative || !config ? [] : aliasesOf(original, config);
        if (files === foreign && aliases.length > 0) return undefined;
        const alias = aliases.find((each) => meaningsOf(each).length > 0);
        for (const each of alias ? aliases.slice(0, aliases.indexOf(alias)) : aliases)
          found.set(each, [each, "", ""]);
        if (files === foreign || !(isRelative || alias)) {
          if (!packages.add(importer, original, external ? undefined : path)) return undefined;
          if (!external) foreign.add(path);
          continue;
        }
        // The map lacks a file of which nothing is used.
        const text = sourcesContent[sources.indexOf(path)];
        if (external || typeof text !== "string") return undefined;
        const spelled = alias ?? resolve(importer, "..", original);
        found.set(spelled, [spelled, path, text]);
        own.add(path);
      }
    }
  }
  return found.size > IMPORTS_MAX ? undefined : [...found.values()];
}

/** The paths that a tsconfig gives to a name, in the order in which esbuild tries them. */
function aliasesOf(name: string, { path, options, pathsOf }: OwnConfig): string[] {
  const { baseUrl } = options;
  const inBase = baseUrl === undefined ? [] : [resolve(dirname(path), baseUrl, name)];
  return [...(pathsOf?.(name) ?? []).map((it) => resolve(it)), ...inBase];
}

/** The files that an import may mean, also as the index or the manifest of a folder. */
function meaningsOf(spelled: string): string[] {
  const stems = [spelled, spelled.replace(/\.[cm]?jsx?$/, "")];
  const paths = new Set(stems.flatMap((stem) => ENDINGS.map((ending) => stem + ending)));
  return [...paths]
    .filter((path) => existsSync(path))
    .flatMap((path) => {
      if (!statSync(path).isDirectory()) return path;
      const inner = ["package.json", ...ENDINGS.slice(1).map((ending) => `index${ending}`)];
      return inner.map((name) => join(path, name)).filter((it) => existsSync(it));
    });
}

function textOf(path: string): string {
  if (statSync(path).size > FILE_BYTES_MAX) throw new Error("The file is too large.");
  return readFileSync(path, "utf8");
}

/** Everything that the bundle of a single file depends on, as one text. */
function sourcesOf(entry: string): string | undefined {
  try {
    // This file changes with each installation and each build of Sheaf.
    const { ctimeMs } = statSync(new URL(import.meta.url));
    const sources = [process.version, ctimeMs, entry, textOf(entry)];
    for (const path of configsAbove(entry)) sources.push(path, readFileSync(path, "latin1"));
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
