/**
 * Finds the modules and files that a job's own code names in a way that esbuild does not follow:
 * with a `require` of `createRequire(import.meta.url)`, its `resolve`, or `import.meta.resolve`.
 * It reads bundled code, in which esbuild has given each variable a name of its own.
 */

import { createRequire, isBuiltin } from "node:module";
import { packageOf } from "../bundle-plugin.ts";

const MAKE_REQUIRE = String.raw`(?:\w+\.)?createRequire\d*\((__sheaf_url\d*)\)`;
const DEFINITIONS = [
  new RegExp(String.raw`^(?:var| ) +(\w+) = ${MAKE_REQUIRE};`, "gm"),
  /\b(__sheaf_resolve\d*) = \(name\d*\) => \{\n.*?(__sheaf_url\d*)/g,
];
const CALL = new RegExp(
  String.raw`(?<![\w$.])(?:${MAKE_REQUIRE}|(\w*[rR]equire\d*|__sheaf_resolve\d*))(\.resolve)?\("([^"\\]+)"\)`,
  "g",
);

/** What a call gives: the module, its path, or its URL. */
export type Wanted = "load" | "path" | "url";

/**
 * Replaces each such call by what `replace` returns, unless that is undefined. `addresses` has the
 * URL of each file by its variable.
 */
export function replaceLoads(
  code: string,
  addresses: ReadonlyMap<string, string>,
  replace: (file: string, wanted: Wanted) => string | undefined,
): string {
  const definitions = DEFINITIONS.flatMap((pattern) => [...code.matchAll(pattern)]);
  const bases = new Map(definitions.map(([, name, base]) => [name, base]));
  return code.replace(CALL, (all, base?: string, callee?: string, resolves?: string, name = "") => {
    const address = addresses.get(base ?? bases.get(callee) ?? "");
    if (address === undefined || packageOf(address) !== undefined || isBuiltin(name)) return all;
    const file = resolved(name, address);
    const wanted = callee?.startsWith("__sheaf_resolve") ? "url" : resolves ? "path" : "load";
    // A module of the user may load others, which are unknown.
    if (file === undefined || (!packageOf(file) && /\.[cm]?[jt]s$/.test(file))) return all;
    return replace(file, wanted) ?? all;
  });
}

function resolved(name: string, address: string): string | undefined {
  try {
    return createRequire(address).resolve(name);
  } catch {
    return undefined;
  }
}
