/**
 * Checks an output folder before the first task runs. It refuses a folder that contains data,
 * unless `--overwrite` is given. Even then it refuses a folder that the user cannot have meant to
 * replace, such as the home folder.
 */

import { existsSync, lstatSync, readdirSync, readlinkSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, join, parse, resolve, sep } from "node:path";
import { systemCodeOf, usage } from "../../../base/error.ts";
import { mayHaveLostBytes, pathInText } from "../../../base/paths/path-bytes.ts";
import { realPath } from "../../../base/paths/real-path.ts";
import { outputError, outputExists } from "../../commit/output-error.ts";

/** The prefix of staging folders inside an output. They do not count as data. */
export const INNER_STAGING_PREFIX = ".sheaf-";

const ENTRIES_SHOWN_MAX = 3;
const LINKS_MAX = 40;

/** The output folder to check, and the paths that it must not contain. */
export interface OutputFolderOptions {
  /** The output folder, canonical. */
  readonly output: string;
  /** As the user wrote it, for messages. */
  readonly shown: string;
  readonly overwrite: boolean;
  /** The files and folders that the job reads. */
  readonly inputs: readonly string[];
  /** Returns the source files of the job. It is called only if the output contains data. */
  readonly code: () => Iterable<string>;
  readonly cwd: string;
}

/** @throws SheafError `USAGE` or `OUTPUT_EXISTS` when the job must not write there. */
export function checkOutputFolder(options: OutputFolderOptions): void {
  const { output, shown, overwrite, inputs, code, cwd } = options;
  if (parse(output).root === output) {
    throw usage(`Cannot write to ${shown}: it is the root of the file system. Name a folder.`);
  }
  if (mayHaveLostBytes(missingPart(output))) {
    throw usage(
      `Cannot write to ${shown}: a name in its path is not UTF-8. Rename that folder, or choose ` +
        "another output folder.",
    );
  }
  const entries = entriesOf(output, shown);
  if (entries.length === 0) return;
  if (isWithin(canonicalPath(cwd), output)) {
    throw usage(
      `Cannot write to ${shown}: it holds data, and the folder that you are in is there or ` +
        "below. Choose another output folder.",
    );
  }
  if (isWithin(canonicalPath(homedir()), output)) {
    throw usage(
      `Cannot write to ${shown}: it holds your home folder. Choose another output folder.`,
    );
  }
  const input = inputs.find((path) => isWithin(canonicalPath(pathInText(path)), output));
  if (input !== undefined) {
    throw usage(
      `Cannot write to ${shown}: it holds the input ${input}, which would be lost. ` +
        "Choose another output folder.",
    );
  }
  const source = [...code()].find(
    (path) => existsSync(path) && isWithin(canonicalPath(path), output),
  );
  if (source !== undefined) {
    throw usage(
      `Cannot write to ${shown}: it holds the job's code, ${source}, which would be lost. ` +
        "Choose another output folder.",
    );
  }
  if (!overwrite) {
    throw outputExists(
      `The output folder ${shown} holds data (${describe(entries)}). ` +
        "Choose another, or pass --overwrite to replace it when the job succeeds.",
      shown,
    );
  }
}

/**
 * Refuses a work folder inside the output, because its intermediate files would count as foreign
 * data.
 *
 * @throws SheafError `USAGE`.
 */
export function checkWorkFolder(folder: string, output: string): void {
  if (!isWithin(canonicalPath(folder), canonicalPath(output))) return;
  throw usage(
    `Cannot keep intermediate files in ${folder}: the output ${output} is there or above it. ` +
      "Choose another folder with --work-dir.",
  );
}

/** Whether an output may replace a folder with these entries. */
export function mayReplace(entries: readonly string[], overwrite: boolean): boolean {
  return entries.length === 0 || overwrite;
}

/** The sorted names in a folder, without staging folders; empty if the folder does not exist. */
export function entriesOf(folder: string, shown = folder): string[] {
  try {
    const names = readdirSync(folder);
    return names.filter((name) => !name.startsWith(INNER_STAGING_PREFIX)).sort();
  } catch (error) {
    const code = systemCodeOf(error);
    if (code !== "ENOENT" && code !== "ENOTDIR") throw outputError("read", shown, error);
    const nearest = nearestExisting(folder);
    // Windows reports ENOENT, not ENOTDIR, for a path below a file.
    const isFile = statSync(nearest, { throwIfNoEntry: false })?.isFile() ?? false;
    if (code === "ENOENT" && !isFile) return [];
    throw usage(
      `Cannot write to ${shown}: ${nearest} is a file, and the output is a folder. ` +
        "Choose another path.",
    );
  }
}

/** "12 entries: part-00000, part-00001, part-00002, ..." */
function describe(entries: readonly string[]): string {
  const more = entries.length > ENTRIES_SHOWN_MAX ? ", ..." : "";
  const count = entries.length === 1 ? "1 entry" : `${entries.length} entries`;
  return `${count}: ${entries.slice(0, ENTRIES_SHOWN_MAX).join(", ")}${more}`;
}

/**
 * The path itself, or the nearest parent that exists. For a path below a file, that is the file.
 */
function nearestExisting(path: string): string {
  for (let at = path; at !== dirname(at); at = dirname(at)) {
    if (existsSync(at)) return at;
  }
  return path;
}

/** The part of a path that does not exist. */
function missingPart(path: string): string {
  let at = path;
  while (at !== dirname(at) && !existsSync(at)) at = dirname(at);
  return path.slice(at.length);
}

function isWithin(path: string, folder: string): boolean {
  return path === folder || path.startsWith(folder.endsWith(sep) ? folder : folder + sep);
}

/** The real path (no symbolic links, case as on the disk). Its last names need not exist. */
export function canonicalPath(path: string, links = 0): string {
  const absolute = resolve(path);
  try {
    return realPath(absolute);
  } catch (error) {
    const parent = dirname(absolute);
    if (parent === absolute || links === LINKS_MAX) return absolute;
    if (systemCodeOf(error) === "ENOENT" && lstatSync(absolute, { throwIfNoEntry: false })) {
      // A link whose target does not exist yet.
      return canonicalPath(resolve(parent, readlinkSync(absolute)), links + 1);
    }
    return join(canonicalPath(parent, links), basename(absolute));
  }
}
