/**
 * Tells a running job where the files of its submitter are on this machine. The bundle's code calls
 * it (`shipping.ts`). A file of `--file` is always its copy. Any other file is the original if this
 * machine shares its folder with the submitter, because the job may write to it.
 */

import { existsSync, readFileSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { hostname } from "node:os";
import { dirname, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { jobInvalid, messageOf, type SheafError } from "../../../base/error.ts";
import { oneInProcess } from "../../../base/one-in-process.ts";
import { setShippedFolder, standIns } from "../../../base/shipped-folder.ts";
import { inFolder } from "./current-folder.ts";
import {
  GIVEN,
  hasGivenFiles,
  isWithin,
  PATHS_TOKEN,
  type Shipment,
  type ShippedPackage,
  type ShippedPath,
  thisSystem,
  withSlashes,
} from "./shipment.ts";

/**
 * Connects a bundle's code with its files. The code takes its `JobPaths` out of a global list when
 * it is evaluated. Throws `JOB_INVALID` if this machine lacks a package.
 */
export function withPaths(code: string, shipment: Shipment, cwd: string): string {
  const paths = new JobPaths(shipment, cwd);
  standIns.set(paths, "paths").set(paths.url, "URL");
  setShippedFolder(hasGivenFiles(shipment) ? paths.cwd() : undefined);
  const waiting = oneInProcess("job paths", () => ({ next: 0, byId: new Map<number, JobPaths>() }));
  const id = waiting.next++;
  waiting.byId.set(id, paths);
  const take = `({ byId }) => [byId.get(${id}), byId.delete(${id})][0]`;
  return code.replace(PATHS_TOKEN, () => `(${take})(globalThis[Symbol.for("sheaf: job paths")])`);
}

class JobPaths {
  readonly #shipment: Shipment;
  readonly #submitterCwd: string;
  /** Each path with its place on this machine, the longest first. */
  readonly #places: readonly (ShippedPath & { readonly here: string })[];

  constructor(shipment: Shipment, cwd: string) {
    this.#shipment = shipment;
    this.#submitterCwd = cwd;
    this.#places = shipment.paths
      .map((path) => ({ ...path, here: placeOf(path, shipment.folder) }))
      .sort((a, b) => b.source.length - a.source.length);
  }

  /** Replaces `process.cwd`. */
  readonly cwd = (): string => join(this.#shipment.folder ?? "", GIVEN);

  /** Replaces a module of Node. */
  builtin(name: string): unknown {
    const copyOf = (path: string): string | undefined => {
      return this.#find(withSlashes(resolve(this.#submitterCwd, path)))?.here;
    };
    const module = inFolder(name, this.cwd(), copyOf) as object;
    standIns.set(module, name);
    return module;
  }

  /** The place of a path of the submitter. */
  path(source: string): string {
    return this.#find(source)?.here ?? source;
  }

  /** Replaces the constructor of `URL`. So it is no arrow function, and no method. */
  readonly url = urlMaker((source) => this.#find(source)?.here);

  /** Loads a CommonJS file or an addon of the submitter. */
  load(source: string): unknown {
    const found = this.#find(source);
    const file = resolve(found?.here ?? source);
    try {
      return createRequire(file)(file);
    } catch (error) {
      const owner = found?.place.package;
      if (owner?.isNative !== true || found?.place.here === found?.place.source) throw error;
      const why =
        `it was installed for ${this.#shipment.system}, and does not load on this ` +
        `${thisSystem()} with Node ${process.versions.node} (${messageOf(error).split("\n", 1)[0]})`;
      throw notInstalled(owner, why);
    }
  }

  #find(source: string) {
    const { folder } = this.#shipment;
    if (folder !== undefined && isWithin(source, withSlashes(folder))) return undefined;
    for (const place of this.#places) {
      if (!isWithin(source, place.source)) continue;
      const here = join(place.here, source.slice(place.source.length));
      // A file that the job makes beside those of `--file` has no copy.
      if (place.identity !== undefined || existsSync(here)) return { place, here };
    }
    return undefined;
  }
}

function urlMaker(placeOfSource: (source: string) => string | undefined) {
  return function urlOfCopy(path: string, base?: string): URL {
    const url = new URL(path, base);
    if (url.protocol !== "file:") return url;
    // The URL may be of another system than this one.
    const source = process.getBuiltinModule("node:querystring").unescape(url.pathname);
    const here = placeOfSource(source.replace(/^\/(?=\w:)/, ""));
    return here === undefined ? url : new URL(url.search + url.hash, pathToFileURL(here));
  };
}

function placeOf(path: ShippedPath, folder: string | undefined): string {
  const { source, name, package: owner } = path;
  if (folder === undefined || isShared(path)) return source;
  const installed = owner?.isNative === true ? installedFolders(owner.name) : [];
  const same = installed.find((each) => versionAt(each) === owner?.version);
  if (same !== undefined) return same;
  if (name !== undefined) return join(folder, name);
  if (owner === undefined || versionAt(source) === owner.version) return source;
  const [other] = installed;
  const found = other === undefined ? "is not installed" : `${other} is ${versionAt(other)}`;
  throw notInstalled(owner, `it is too large to travel with the job, and ${found}`);
}

function isShared({ source, identity }: ShippedPath): boolean {
  if (identity === undefined) return false;
  try {
    const { ino } = statSync(dirname(source), { bigint: true });
    const file = statSync(source).isDirectory() ? join(source, "package.json") : source;
    return String(ino) === identity.folderInode && statSync(file).mtimeMs >= identity.modifiedMs;
  } catch {
    return false;
  }
}

/** Where Node finds a package from Sheaf's own folder, which includes `NODE_PATH`. */
function installedFolders(name: string): string[] {
  const parents = createRequire(import.meta.url).resolve.paths(name) ?? [];
  return parents.map((parent) => join(parent, name)).filter((each) => versionAt(each));
}

function versionAt(folder: string): string | undefined {
  try {
    return JSON.parse(readFileSync(join(folder, "package.json"), "utf8")).version;
  } catch {
    return undefined;
  }
}

function notInstalled({ name, version }: ShippedPackage, why: string): SheafError {
  return jobInvalid(
    `Cannot use the package ${name} on ${hostname()}: ${why}. On every master and worker, run ` +
      `"npm install --prefix DIR ${name}@${version}", and start Sheaf with ` +
      "NODE_PATH=DIR/node_modules. See docs/how-to/files.md.",
  );
}
