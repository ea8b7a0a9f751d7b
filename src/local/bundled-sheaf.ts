/**
 * Detects that a bundler has included Sheaf in the bundle of a program. The bundle lacks the files
 * that Sheaf loads by name: its threads, esbuild, and the modules that jobs import.
 */

import { existsSync } from "node:fs";
import { extname } from "node:path";
import { usage } from "../base/error.ts";

/**
 * Defined only in a webpack bundle. There `import.meta.url` is still the URL of the original file,
 * so it does not reveal the bundling.
 */
declare const __webpack_require__: unknown;

/**
 * Checks that the slot thread's module exists at its usual path relative to this file.
 *
 * @throws SheafError `USAGE` if it is missing.
 */
export function refuseBundledSheaf(address: string | undefined = import.meta.url): void {
  // In a CommonJS bundle, `import.meta.url` is undefined.
  const thread =
    address && new URL(`../engine/slot/cached-slot-thread${extname(address)}`, address);
  const isWebpack = typeof __webpack_require__ !== "undefined";
  if (thread && existsSync(thread) && !isWebpack) return;
  throw usage(
    "Cannot run a job: Sheaf was bundled with your program, without the files that it starts threads " +
      'from. Leave the package "sheaf" out of the bundle, and install it where the program runs ' +
      "(esbuild: --external:sheaf; webpack: externals; Next.js: serverExternalPackages).",
  );
}
