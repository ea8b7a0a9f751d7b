/**
 * `sheaf init`: writes a new project into a folder, and says what to do next. If one of the files
 * exists already, it writes none. If a write fails, it removes the files that it has written.
 */

import { closeSync, lstatSync, openSync, rmSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { messageOf, SheafError, systemCodeOf } from "../../base/error.ts";
import { type PackageFacts, packageFacts } from "../../base/package-facts.ts";
import { makeFolders } from "../../base/paths/make-folders.ts";
import { spellOneLine } from "../../base/wording/controls.ts";
import { removeEmptyFolders } from "../../files/commit/folders.ts";
import type { Dependencies } from "../dependencies.ts";
import { paint, themeFor } from "../display/theme.ts";
import { EXIT_DONE } from "../exit-code.ts";
import { shellWord } from "../shell-word.ts";
import { dependencyOn } from "./dependency-on.ts";
import { projectFiles } from "./templates.ts";

/** Runs the command and returns the exit code. Throws `OUTPUT_EXISTS` and `OUTPUT_FAILED`. */
export async function initCommand(
  folder: string | undefined,
  dependencies: Pick<Dependencies, "cwd" | "stderr" | "env">,
  facts: PackageFacts = packageFacts(),
): Promise<number> {
  const root = resolve(dependencies.cwd, folder ?? ".");
  const sheaf = dependencyOn(facts, root, dependencies.cwd);
  const files = projectFiles({
    name: packageName(basename(root)),
    sheaf,
    versions: facts.devDependencies,
  });
  attempt(root, () => {
    refuseExisting(root, [...files.keys()]);
    writeAll(root, files);
  });
  const { stderr, env } = dependencies;
  const strong = (text: string): string => paint(themeFor(stderr, env), "strong", text);
  const place = folder === undefined ? "the current folder" : spellOneLine(folder);
  const steps = [
    ...(root === resolve(dependencies.cwd) ? [] : [`cd ${shellWord(folder ?? root)}`]),
    "npm install",
    "npm start",
    "npm test",
  ];
  stderr.write(`Made a word count in ${strong(place)}: ${[...files.keys()].join(", ")}.\n\n`);
  stderr.write(`Next:\n${steps.map((step) => `  ${strong(step)}\n`).join("")}`);
  if (sheaf.startsWith("file:")) {
    const path = spellOneLine(sheaf.slice("file:".length));
    stderr.write(
      `\nIts package.json refers to Sheaf by the path ${path}, which must exist on every machine that installs it.\n`,
    );
  }
  return EXIT_DONE;
}

/** Writes all files. If one fails, removes the files and folders that it has made. */
function writeAll(root: string, files: ReadonlyMap<string, string>): void {
  const topmost = makeFolders(root);
  const made: string[] = [];
  try {
    for (const [name, text] of files) {
      const path = join(root, name);
      // "wx" fails if the file has appeared since the check.
      const file = openSync(path, "wx");
      made.push(path);
      try {
        writeFileSync(file, text);
      } finally {
        closeSync(file);
      }
    }
  } catch (thrown) {
    for (const path of made) rmSync(path, { force: true });
    if (topmost !== undefined) removeEmptyFolders(root, topmost);
    throw thrown;
  }
}

function refuseExisting(root: string, names: readonly string[]): void {
  const existing = names.filter((name) => exists(join(root, name)));
  if (existing.length === 0) return;
  throw new SheafError(
    "OUTPUT_EXISTS",
    `Nothing was written, because ${root} has these files already: ${existing.join(", ")}. ` +
      "Choose another folder (sheaf init DIR), or move them away.",
  );
}

/** Whether the path exists. A broken link counts as existing. */
function exists(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false }) !== undefined;
}

function attempt(root: string, write: () => void): void {
  try {
    write();
  } catch (thrown) {
    if (thrown instanceof SheafError) throw thrown;
    const why = WHY[systemCodeOf(thrown) ?? ""] ?? messageOf(thrown);
    throw new SheafError("OUTPUT_FAILED", `Cannot make a project in ${root}: ${why}.`, {
      cause: thrown,
    });
  }
}

const WHY: Readonly<Record<string, string>> = {
  EACCES: "you may not write there",
  EPERM: "you may not write there",
  EROFS: "the disk is read-only",
  ENOSPC: "the disk is full",
  EEXIST: "there is a file of that name",
  ENOTDIR: "a part of the path is a file, not a folder",
};

/** The folder's name as a valid package name that differs from all dependencies. */
export function packageName(folder: string): string {
  const name = folder
    .toLowerCase()
    .replace(/[^a-z0-9._-]+/g, "-")
    .replace(/^[._-]+|[._-]+$/g, "")
    .slice(0, 100);
  if (name === "") return "sheaf-job";
  return ["sheaf", "typescript", "vitest", "node_modules"].includes(name) ? `${name}-job` : name;
}
