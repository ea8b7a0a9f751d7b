/**
 * The folder of the running package, and facts from its package.json, which is read once.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

/** The part of package.json that is used. */
export interface PackageFacts {
  /** The folder of the package, absolute. */
  readonly root: string;
  /** For example `0.1.0`. */
  readonly version: string;
  readonly devDependencies: Readonly<Record<string, string>>;
}

/**
 * Raise this number when a worker can run jobs that it could not run before, or gives another
 * result for one. A cluster then keeps jobs away from workers that are not upgraded yet.
 */
export const WORKER_REVISION = 3;

let facts: PackageFacts | undefined;

/** The facts of Sheaf's own package. Its folder is two levels up, both from src/ and from dist/. */
export function packageFacts(): PackageFacts {
  facts ??= read(fileURLToPath(new URL("../..", import.meta.url)).replace(/[\\/]$/, ""));
  return facts;
}

function read(root: string): PackageFacts {
  const packageJson = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as {
    version: string;
    devDependencies?: Record<string, string>;
  };
  return { root, version: packageJson.version, devDependencies: packageJson.devDependencies ?? {} };
}
