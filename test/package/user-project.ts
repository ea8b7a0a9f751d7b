/**
 * A user's project with Sheaf installed from its tarball. It is in a temporary folder outside the
 * checkout, so it finds no other packages. Needs the npm registry, or the packages in npm's cache.
 */

import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import process from "node:process";
import { childEnvironment } from "../support/child-environment.ts";

export const ROOT = join(import.meta.dirname, "../..");

/** Installing takes a while if npm's cache is empty. */
export const INSTALL_TIMEOUT_MS = 600_000;

/** The result of a command. */
export interface Ended {
  readonly status: number | null;
  /** Its standard output and standard error. */
  readonly output: string;
}

/** A file of the tarball, as `npm pack --json` lists it. */
export interface PackedFile {
  readonly path: string;
}

/** Packs the built checkout into a tarball in a folder. Returns the path and the list of files. */
export function pack(folder: string): { tarball: string; files: readonly PackedFile[] } {
  // Without scripts, because a build would replace dist/, which other tests are using.
  const words = ["pack", "--json", "--ignore-scripts", "--pack-destination", folder];
  const { status, stdout, stderr } = spawnSync("npm", words, {
    cwd: ROOT,
    encoding: "utf8",
    env: childEnvironment(),
  });
  if (status !== 0) throw new Error(`npm pack ended with ${status}: ${stderr}`);
  const [packed] = Object.values(
    JSON.parse(stdout) as Record<string, { filename: string; files: PackedFile[] }>,
  );
  if (packed === undefined) throw new Error("npm pack has packed nothing.");
  return { tarball: join(folder, packed.filename), files: packed.files };
}

/** Remove the project when the test ends. */
export class UserProject {
  readonly path: string;

  constructor() {
    this.path = realpathSync(mkdtempSync(join(tmpdir(), "sheaf package ")));
  }

  remove(): void {
    rmSync(this.path, { recursive: true, force: true });
  }

  write(name: string, text: string): void {
    const path = join(this.path, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }

  read(name: string): string {
    return readFileSync(join(this.path, name), "utf8");
  }

  /** Runs a program in the project, or in a folder below it. */
  run(words: readonly string[], folder = ".", env = childEnvironment()): Ended {
    const [program = "", ...args] = words;
    const { status, stdout, stderr } = spawnSync(program, args, {
      cwd: join(this.path, folder),
      encoding: "utf8",
      env,
    });
    return { status, output: `${stdout}${stderr}` };
  }

  /** Installs the dependencies of package.json, and `packages`. */
  install(packages: readonly string[] = [], folder = "."): void {
    const flags = ["--prefer-offline", "--no-audit", "--no-fund"];
    const words = ["npm", "install", ...flags, ...packages];
    const { status, output } = this.run(words, folder, childEnvironment());
    if (status !== 0) throw new Error(`npm install ended with ${status}:\n${output}`);
  }

  /** Checks the types of the whole project with a compiler, by default that of the checkout. */
  check(folder = ".", compiler = join(ROOT, "node_modules/typescript/bin/tsc")): Ended {
    return this.run([process.execPath, compiler, "--pretty", "false"], folder);
  }
}
