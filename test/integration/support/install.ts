/** Installs programs that come as npm packages, and are no dependencies of Sheaf. */

import { spawnSync } from "node:child_process";
import { mkdirSync } from "node:fs";

export function install(packages: readonly string[], folder: string): void {
  mkdirSync(folder, { recursive: true });
  const flags = ["--no-audit", "--no-fund", "--loglevel=error", "--prefix", folder];
  const { status } = spawnSync("npm", ["install", ...flags, ...packages], {
    stdio: "inherit",
  });
  if (status !== 0) throw new Error(`npm cannot install ${packages.join(", ")}.`);
}
