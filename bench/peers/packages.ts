/**
 * The npm packages that only peers need. The benchmark installs them in its own folder when it
 * needs them. Users of Sheaf never install them.
 */

import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import path from "node:path";
import { buildSync } from "esbuild";

/** The root folder of the repository, and the folder for files that can be created again. */
export interface PeerFolders {
  readonly root: string;
  readonly dataRoot: string;
  readonly say: (line: string) => void;
}

/**
 * Installs the packages of `bench/package.json` if this one is missing. Returns false if that
 * fails.
 */
export function installPackage(name: string, { root, say }: PeerFolders): boolean {
  const bench = path.join(root, "bench");
  if (existsSync(path.join(bench, "node_modules", ...name.split("/")))) return true;
  say(`installing ${name} into bench/node_modules`);
  const flags = ["ci", "--prefix", bench, "--no-audit", "--no-fund", "--loglevel=error"];
  const npm = spawnSync("npm", flags, { encoding: "utf8" });
  if (npm.status !== 0) say(npm.stderr.split("\n").slice(0, 4).join("\n"));
  return npm.status === 0;
}

/**
 * Compiles the program of a peer, `bench/peers/NAME.ts`, so that no measurement includes that time.
 * The result is below bench/, because Node finds the packages there.
 */
export function compilePeer(name: string, { root }: PeerFolders): string {
  const script = path.join(root, "bench", ".data", "bin", `${name}.mjs`);
  buildSync({
    entryPoints: [path.join(root, "bench", "peers", `${name}.ts`)],
    outfile: script,
    bundle: true,
    packages: "external",
    platform: "node",
    format: "esm",
    target: "node26",
    logLevel: "warning",
  });
  return script;
}
