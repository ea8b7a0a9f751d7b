/** Installs programs that come as npm packages, and are no dependencies of Sheaf. */

import { spawnSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import process from "node:process";
import { authorities } from "../../support/authorities.ts";

export function install(packages: readonly string[], folder: string): void {
  mkdirSync(folder, { recursive: true });
  const flags = ["--no-audit", "--no-fund", "--loglevel=error", "--prefix", folder];
  const env = { ...process.env, ...authorities() };
  const { status } = spawnSync("npm", ["install", ...flags, ...packages], {
    stdio: "inherit",
    env,
  });
  if (status !== 0) throw new Error(`npm cannot install ${packages.join(", ")}.`);
}
