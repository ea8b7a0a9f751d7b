/**
 * Finds the tsconfig of a file. esbuild always uses the nearest tsconfig.json above it. If that
 * file has references, as in projects of Vite and Nx, editors and `tsc -b` use the referenced
 * tsconfig that includes the file. This code does the same.
 */

import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import {
  createFilesMatcher,
  createPathsMatcher,
  findTsconfig,
  parseTsconfig,
  type TsConfigResult,
} from "get-tsconfig";

/** The part of a file's tsconfig that is used here. */
export interface OwnConfig {
  readonly path: string;
  readonly options: NonNullable<TsConfigResult["config"]["compilerOptions"]>;
  /** Whether it is the nearest tsconfig.json above the file, which esbuild uses anyway. */
  readonly isNearest: boolean;
  /**
   * Maps an import path to candidate files, using `paths` and `baseUrl`. Null if the tsconfig has
   * neither option.
   */
  readonly pathsOf: ReturnType<typeof createPathsMatcher>;
}

/** How get-tsconfig names a question to the file system in its cache. */
const CONSULTED = /^(?:exists|readFile)Sync:(.*?)(?::utf8)?$/s;

/** The configurations of one bundle's files, each read once. */
export class OwnConfigs {
  /** Only get-tsconfig writes this cache. */
  readonly #cache = new Map<string, never>();
  readonly #read = new Map<string, TsConfigResult | undefined>();
  readonly #configs = new Map<string, OwnConfig>();

  /** The configuration of a file; undefined if there is none that can be read. */
  of(file: string): OwnConfig | undefined {
    const path = findTsconfig(dirname(file), "tsconfig.json", this.#cache);
    const nearest = path === undefined ? undefined : this.#parse(path);
    if (nearest === undefined) return undefined;
    const own = this.#including(file, [nearest]) ?? nearest;
    let config = this.#configs.get(own.path);
    if (config === undefined) {
      config = {
        path: own.path,
        options: own.config.compilerOptions ?? {},
        isNearest: own === nearest,
        pathsOf: createPathsMatcher(own),
      };
      this.#configs.set(own.path, config);
    }
    return config;
  }

  /** The files and folders that have been read or looked for. */
  get consulted(): string[] {
    const paths = [...this.#cache.keys()].flatMap((key) => CONSULTED.exec(key)?.[1] ?? []);
    return [...new Set([...paths, ...this.#read.keys()])];
  }

  /** Searches `roots` and their references for the first configuration that includes the file. */
  #including(file: string, roots: readonly TsConfigResult[]): TsConfigResult | undefined {
    // The loop also visits configurations that are added to the set meanwhile.
    const all = new Set(roots);
    for (const each of all) {
      if (createFilesMatcher(each)(file) !== undefined) return each;
      for (const { path } of each.config.references ?? []) {
        const named = resolve(dirname(each.path), path);
        const referred = this.#parse(
          named.endsWith(".json") ? named : join(named, "tsconfig.json"),
        );
        if (referred !== undefined) all.add(referred);
      }
    }
    return undefined;
  }

  /**
   * Undefined for a configuration that is invalid, or whose base (`extends`) is not installed;
   * esbuild ignores such a file too.
   */
  #parse(path: string): TsConfigResult | undefined {
    if (!this.#read.has(path)) this.#read.set(path, read(path, this.#cache));
    return this.#read.get(path);
  }
}

function read(path: string, cache: Map<string, never>): TsConfigResult | undefined {
  if (!existsSync(path)) return undefined;
  try {
    return { path, config: parseTsconfig(path, cache) };
  } catch {
    return undefined;
  }
}
