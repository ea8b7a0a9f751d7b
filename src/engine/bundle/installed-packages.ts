/**
 * Finds CommonJS packages that work only from their installed folder, because at run time they load
 * files relative to it (with a `require` of a computed path, or with `require.resolve`). In a
 * bundle, they would search beside the job's file, and find no file or the wrong file. So a bundle
 * loads such packages, and native addons, from their folders. If the job runs on other machines,
 * these folders travel with it (`shipped/needed-files.ts`).
 */

import { resolve } from "node:path";
import type { Message, Metafile, Plugin } from "esbuild";
import { isAboutRequire } from "./bundle-error.ts";
import { packageOf } from "./bundle-plugin.ts";

/** The extensions of CommonJS files; ES modules may have them too. */
export const COMMON_JS = /\.c?js$/;
/** `require.resolve`, and a `require()` of anything but a plain string. */
const LOADS_AT_RUN_TIME = /\brequire(?:\.resolve\b|\(\s*(?!(["'])[^"'\n]*\1\s*\)))/;

/** The parts of esbuild's result that describe the bundled files. */
export interface BundledFiles {
  readonly metafile: Metafile;
  readonly warnings: readonly Message[];
  readonly map: { readonly sources: string[]; readonly sourcesContent?: (string | null)[] };
}

/**
 * The CommonJS files, as absolute paths, of the packages that must be loaded from their folders:
 *
 * - packages that load files at run time;
 * - packages that depend on one of these, because a search for an addon may start from the file of
 *   the caller;
 * - packages that any of the above require, because a package that is loaded twice would not find
 *   its own plug-ins.
 *
 * The paths of esbuild are relative to `folder`.
 */
export function installedFiles(bundled: BundledFiles, folder: string): ReadonlySet<string> {
  const inputs = Object.entries(bundled.metafile.inputs).flatMap(([path, { format, imports }]) => {
    const owner = format === "cjs" && COMMON_JS.test(path) ? packageOf(path) : undefined;
    const required = new Set(imports.map((it) => packageOf(it.path)));
    return owner === undefined ? [] : [{ path, owner, required }];
  });
  if (inputs.length === 0) return new Set();
  const { sources, sourcesContent = [] } = bundled.map;
  const loaders = [
    ...bundled.warnings.filter(isAboutRequire).map(({ location }) => location?.file ?? ""),
    ...sources.filter((_, index) => LOADS_AT_RUN_TIME.test(sourcesContent[index] ?? "")),
  ];
  const found = new Set(loaders.map(packageOf));
  found.delete(undefined);
  // The loop also visits names that are added to the set meanwhile.
  for (const name of found) {
    for (const { owner, required } of inputs) if (required.has(name)) found.add(owner);
  }
  for (const name of found) {
    for (const { owner, required } of inputs) {
      if (owner === name) for (const each of required) found.add(each);
    }
  }
  const files = inputs.filter(({ owner }) => found.has(owner));
  return new Set(files.map(({ path }) => resolve(folder, path)));
}

/** esbuild does not follow `createRequire`, so it does not bundle the file. */
function loadHere(path: string): string {
  const file = JSON.stringify(path);
  return `require("node:module").createRequire(${file})(${file})`;
}

/**
 * Keeps files out of the bundle, and loads them from their folders at run time. It applies to each
 * file that matches `filter` and, if `files` is given, is in that set. `loadOf` gives the expression
 * that loads a file.
 */
export function installedPlugin(
  filter: RegExp,
  loadOf: (file: string) => string = loadHere,
  files?: ReadonlySet<string>,
): Plugin {
  return {
    name: "sheaf-installed",
    setup(build) {
      build.onLoad({ filter, namespace: "file" }, ({ path }) => {
        if (files?.has(path) === false) return undefined;
        return { contents: `module.exports = ${loadOf(path)};`, loader: "js" };
      });
    },
  };
}
