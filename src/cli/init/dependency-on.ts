/**
 * Finds the dependency spec with which a new project installs the running copy of Sheaf: a version,
 * a URL or a path. A path is relative to the project, so that it works on other machines, too.
 */

import { existsSync, readFileSync, realpathSync } from "node:fs";
import { basename, dirname, join, relative, resolve, sep } from "node:path";
import type { PackageFacts } from "../../base/package-facts.ts";

/** The fields that are read from a package.json or from npm's `.package-lock.json`. */
interface PackageJson {
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
  readonly packages?: Readonly<Record<string, { readonly resolved?: string } | undefined>>;
}

const PATH = /^(?:(?:file|link|portal):|[.~]{0,2}[/\\]|[a-z]:[/\\])/i;
/** The URL of a tarball in a package registry. */
const FROM_REGISTRY = /^https?:.*\/-\//;

/**
 * Returns the spec for Sheaf in the package.json of `project`. It is derived from a package.json
 * that already depends on Sheaf: in the project where Sheaf is installed, or in `from` or above, as
 * in a workspace. If there is none, as after `npm install --global`, the spec is Sheaf's path,
 * because a registry may not have this version.
 */
export function dependencyOn(
  { root, version }: Pick<PackageFacts, "root" | "version">,
  project: string,
  from: string = dirname(project),
): string {
  const fromHere = (path: string): string =>
    `file:${relative(realPathOf(project), realPathOf(path)).replaceAll(sep, "/")}`;
  const installed = installedAs(root, realPathOf(from));
  if (installed === undefined) return fromHere(root);
  const { spec, folder } = installed;
  if (PATH.test(spec)) return fromHere(resolve(folder, spec.replace(/^(?:file|link|portal):/, "")));
  // A URL is copied. A version range, a tag or a workspace catalogue is replaced by the running
  // version.
  const isAddress = /[:/]/.test(spec) && !/^catalog:/.test(spec) && !FROM_REGISTRY.test(spec);
  return isAddress ? spec : `^${version}`;
}

/**
 * Finds the spec with which Sheaf was installed, in a package.json or in npm's lock file. If `spec`
 * is a path, it is relative to `folder`.
 */
function installedAs(root: string, from: string): { spec: string; folder: string } | undefined {
  const modules = foldersAbove(root).filter((folder) => basename(folder) === "node_modules");
  if (modules.length === 0) return undefined;
  for (const folder of [...modules.map(dirname), from, ...foldersAbove(from)]) {
    const { dependencies, devDependencies } = read(join(folder, "package.json"));
    const spec = dependencies?.sheaf ?? devDependencies?.sheaf;
    if (spec !== undefined) return { spec, folder };
  }
  // Sheaf is installed globally, or as an indirect dependency.
  const { packages } = read(join(modules[0]!, ".package-lock.json"));
  const installed = packages?.["node_modules/sheaf"];
  return installed && { spec: installed.resolved ?? "", folder: dirname(modules[0]!) };
}

function foldersAbove(path: string): string[] {
  const parent = dirname(path);
  return parent === path ? [] : [parent, ...foldersAbove(parent)];
}

function read(path: string): PackageJson {
  try {
    return JSON.parse(readFileSync(path, "utf8")) as PackageJson;
  } catch {
    return {};
  }
}

/** Resolves symbolic links, as npm does. Its last folders need not exist yet. */
function realPathOf(path: string): string {
  if (existsSync(path)) return realpathSync(path);
  return join(realPathOf(dirname(path)), basename(path));
}
