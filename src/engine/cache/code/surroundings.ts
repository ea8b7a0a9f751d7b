/**
 * What the functions of a job depend on outside of its bundle: the versions of Sheaf, Node and
 * installed packages, shipped files, and the environment.
 */

import { existsSync, readdirSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { homedir } from "node:os";
import { dirname, join, sep } from "node:path";
import { buildVersion, packageFacts } from "../../../base/package-facts.ts";
import type { JobBundle } from "../../bundle/job-bundle.ts";
import { digestOf } from "../digest.ts";
import { contentOf, identityOf } from "../reads.ts";
import { ANY_VARIABLE } from "./function-text.ts";

const LOADS = /\b(?:__require|import)(?<!(?:function |[^.]\.)\w+)\((?:"([^"]*)"\))?/g;
const PACKAGE_FOLDER = /^.*[\\/]node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+/;
const CODE_FILE = /\.([cm]?js|json|node|wasm)$/;
/** Package managers write these files at each installation. */
const INSTALL_NOTES = [".package-lock.json", ".modules.yaml", ".yarn-state.yml", ".yarn-integrity"];

export function versions(): string {
  return digestOf(buildVersion(), process.versions, process.arch);
}

/** The time zone, and the variables that the run has named. */
export function environment(variables: Readonly<Record<string, string>>): string {
  const offsets = [1970, 2000, 2025].flatMap((year) =>
    [0, 6].map((month) => new Date(year, month).toString().replace(/ \(.*/, "")),
  );
  return digestOf(offsets, variable("TZ"), Object.entries(variables).sort());
}

/** What code with these words may read of its process. */
export function processFacts(words: ReadonlySet<string>): string {
  const readsAny = words.has("process") && words.has(ANY_VARIABLE);
  // The shell sets `_`, and many functions name a parameter so.
  const read = Object.keys(process.env).filter(
    (name) => (readsAny || words.has(name)) && name !== "_",
  );
  const usesLocale = [...words].some((word) => /^(Intl$|localeCompare$|toLocale)/.test(word));
  return digestOf(
    words.has("env") && read.sort().map(variable),
    usesLocale && Intl.Collator().resolvedOptions().locale,
    words.has("argv") && process.argv.slice(2),
    words.has("cwd") && process.cwd(),
    words.has("homedir") && homedir(),
  );
}

function variable(name: string): [string, string | undefined] {
  return [name, process.env[name]];
}

/** The files that travel with the job. */
export function shippedFiles({ shipment }: JobBundle): string {
  const contents = shipment?.entries.map(({ kind, name, source }) => {
    if (kind === "folder" || kind === "link") return [name, kind === "link" && source];
    return [name, contentOf(shipment.folder === undefined ? source : join(shipment.folder, name))];
  });
  const packages = shipment?.paths.map((path) => path.package && [path.package, path.identity]);
  return digestOf(contents, packages);
}

/** Whether the job loads code that is not in its bundle. */
export function loadsOutside({ code, shipment }: JobBundle): boolean {
  if (shipment?.paths.some((path) => path.package !== undefined)) return true;
  const isOutside = ([, name]: RegExpMatchArray) => name === undefined || !isBuiltin(name);
  // An import may give it any name. The bundler's own import serves `__require`.
  const makesRequire = /\bcreateRequire\d*\b(?! as __sheaf_)/.test(code);
  return makesRequire || [...code.matchAll(LOADS)].some(isOutside);
}

/** Matches a call that loads a module by a path, or by a computed name. */
export function loadOfFile(variables: ReadonlyMap<string, unknown>): RegExp {
  const namesOf = (isWanted: (f: object) => boolean) =>
    [...variables]
      .filter(([, value]) => typeof value === "function" && isWanted(value))
      .map(([name]) => name.replaceAll("$", "\\$&"));
  const makers = [String.raw`createRequire\d*`, ...namesOf((f) => f === createRequire)];
  const loaders = [
    ...["import", "__require", ...namesOf((f) => "resolve" in f && "cache" in f)],
    ...makers.map((name) => String.raw`${name}\(\w+\)`),
  ];
  return new RegExp(String.raw`(?<![\w$."'])(${loaders.join("|")})\((?!"[^./][^"]*"\))`);
}

/** All that such a job may load: the packages around its file, and what it has loaded so far. */
export function installedPackages({ entry, code }: JobBundle): string {
  const named = [...code.matchAll(/createRequire\(("(?:[^"\\]|\\.)*")\)/g)].map(
    ([, text]) => JSON.parse(text!) as string,
  );
  const own = join(packageFacts().root, "dist", sep);
  const loaded = Object.keys(createRequire(import.meta.url).cache).filter(
    (path) => !path.startsWith(own) && !path.includes(`${sep}node_modules${sep}`),
  );
  const folders = new Set([entry, ...named].flatMap(packageFoldersAbove));
  const manifests = [...folders].flatMap((folder) => [
    ...INSTALL_NOTES.map((name) => join(folder, name)),
    ...readdirSync(folder)
      .flatMap((name) => (name.startsWith("@") ? below(folder, name) : name))
      .map((name) => join(folder, name, "package.json")),
  ]);
  const paths = [...new Set([...named, ...named.flatMap(filesOfPackage), ...loaded, ...manifests])]
    .filter(existsSync)
    .sort();
  return digestOf(paths.map((path) => [path, identityOf(path)]));
}

/** A package that the job names may be edited in place. Those that it needs count by version. */
function filesOfPackage(path: string): string[] {
  const folder = PACKAGE_FOLDER.exec(path)?.[0];
  if (folder === undefined || !existsSync(folder)) return [];
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" });
  return names.filter((name) => CODE_FILE.test(name)).map((name) => join(folder, name));
}

function packageFoldersAbove(path: string): string[] {
  const folder = dirname(path);
  if (folder === path) return [];
  return [join(folder, "node_modules")].filter(existsSync).concat(packageFoldersAbove(folder));
}

function below(folder: string, name: string): string[] {
  return readdirSync(join(folder, name)).map((each) => join(name, each));
}
