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

let build: string | undefined;

/**
 * The version with a digest of the engine's sources, such as `0.1.0+3f9c…`. It versions plans,
 * partitioning and all intermediate formats: different builds share no stored step, shuffle or
 * cache entry.
 */
export function buildVersion(): string {
  build ??= installedBuild();
  return build;
}

/** The build that a new thread would load. After an upgrade in place, it is not the running one. */
export function installedBuild(): string {
  const { root, version } = packageFacts();
  try {
    return `${version}+${readFileSync(join(root, "dist/build-id.txt"), "utf8")}`;
  } catch {
    // The sources run without a build, or an installation is under way.
    return version;
  }
}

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
