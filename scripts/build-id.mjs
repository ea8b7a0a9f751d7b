/**
 * The id of a build: a digest of all sources that can decide a plan, a result or intermediate bytes.
 * It is the same on every machine, and nobody has to remember to raise it.
 */

import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";

/** These schedule tasks or show them, and compute no record. */
const IRRELEVANT = /^(cli|cluster|history|pages)\/|\.test\.ts$/;

export function computeBuildId() {
  const sources = readdirSync("src", { recursive: true })
    .map((path) => path.replaceAll("\\", "/"))
    .filter((path) => path.endsWith(".ts") && !IRRELEVANT.test(path));
  const hash = createHash("sha256");
  for (const path of ["package.json", ...sources.sort().map((path) => `src/${path}`)])
    hash.update(`${path}\0${readFileSync(path, "utf8").replaceAll("\r\n", "\n")}\0`);
  return hash.digest("hex").slice(0, 16);
}
