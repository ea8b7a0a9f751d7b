/**
 * Makes a git repository of the checkout, including uncommitted changes, from which package
 * managers can install Sheaf.
 */

import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { childEnvironment } from "../support/child-environment.ts";
import { ROOT } from "./user-project.ts";

/** The large packages that only checks, tests and generators need: two thirds of all bytes. */
export const TOOLS = [
  ...["@biomejs/biome", "@bufbuild/buf", "assemblyscript", "axe-core", "oxlint"],
  ...["oxlint-tsgolint", "playwright-core", "ts-proto", "vitest"],
];

/**
 * Makes the repository in a folder, and returns its address for a package.json. Its own
 * package.json lacks the development dependencies in `without`.
 */
export function makeRepository(folder: string, without: readonly string[] = []): string {
  const gitIn = (tree: string, words: readonly string[]): void => {
    const env = childEnvironment({ GIT_DIR: join(folder, ".git"), GIT_WORK_TREE: tree });
    const { status, stderr, error } = spawnSync("git", words, { cwd: tree, encoding: "utf8", env });
    if (status !== 0) throw error ?? new Error(`git ${words[0]} ended with ${status}: ${stderr}`);
  };
  const git = (...words: string[]): void => gitIn(ROOT, words);
  mkdirSync(folder);
  git("init", "--quiet");
  // Each installation clones it several times.
  git("config", "core.compression", "0");
  git("config", "pack.window", "0");
  git("add", "--all");
  if (without.length > 0) {
    const manifest = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
    for (const name of without) delete manifest.devDependencies[name];
    writeFileSync(join(folder, "package.json"), JSON.stringify(manifest));
    gitIn(folder, ["add", "package.json"]);
  }
  const author = ["-c", "user.name=Sheaf", "-c", "user.email=sheaf@localhost"];
  git(...author, "commit", "--quiet", "--no-gpg-sign", "--message", "The checkout");
  return `git+${pathToFileURL(folder).href}`;
}
