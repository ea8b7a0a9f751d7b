/**
 * The jars of Hadoop. Maven copies those of `pom.xml` into a cache once, which takes a minute and
 * some 100 MB. They are never a dependency of Sheaf.
 */

import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readFileSync, renameSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import process from "node:process";

export const HERE = import.meta.dirname;
const POM = join(HERE, "pom.xml");
const FETCH_MS_MAX = 15 * 60_000;

/** The folder of the jars. Its name depends on `pom.xml`, and all checkouts share it. */
export const JARS = join(
  process.env.XDG_CACHE_HOME || join(homedir(), ".cache"),
  "sheaf-tests",
  `hadoop-${createHash("sha256").update(readFileSync(POM)).digest("hex").slice(0, 12)}`,
);

/** Fetches the jars, unless they are there. It needs the network. */
export function fetchJars(): void {
  if (existsSync(JARS)) return;
  const fresh = `${JARS}.${process.pid}`;
  const goal = ["dependency:copy-dependencies", "-DincludeScope=runtime"];
  const { status, error } = spawnSync(
    "mvn",
    ["--batch-mode", "--quiet", "--file", POM, ...goal, `-DoutputDirectory=${fresh}`],
    { stdio: "inherit", timeout: FETCH_MS_MAX },
  );
  if (status === 0 && !existsSync(JARS)) renameSync(fresh, JARS);
  rmSync(fresh, { recursive: true, force: true });
  if (status === 0) return;
  throw new Error(
    `Maven cannot fetch Hadoop${error === undefined ? "" : ` (${error.message})`}. These tests ` +
      "need Java 25 and Maven 3.10.",
  );
}
