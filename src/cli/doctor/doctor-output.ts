/**
 * `sheaf doctor` for the output of a job: compares the parts with the manifest. A job does not sync
 * its output to the disk, so a loss of power may damage it.
 */

import { existsSync, readdirSync, statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { type Manifest, PART_NAME, SUCCESS_FILE } from "../../api/results/manifest.ts";
import { spellOneLine } from "../../base/wording/controls.ts";
import {
  type CheckedOutput,
  manifestFolders,
  verifyOutput,
  verifyOutputFile,
} from "../../files/commit/verify-output.ts";
import { manifestFolderOf, storedManifest } from "../../files/stores/disk/manifest-beside.ts";
import type { Dependencies } from "../dependencies.ts";
import { type Line, span } from "../display/line.ts";
import { partsInWords } from "../display/summary.ts";
import { writeLines } from "../display/table.ts";
import { EXIT_DONE, EXIT_FAILED } from "../exit-code.ts";

/** How many problems are shown. The others are only counted; `--json` has them all. */
const PROBLEMS_MAX = 20;

const UNFINISHED = "A run was interrupted while committing this output, or its manifest was lost.";
const CHANGED = "Another program has changed it since the job wrote it, or the disk has lost data.";

/** Whether the path is a job's output folder or output file; false if it cannot be read. */
export function holdsOutput(folder: string): boolean {
  try {
    if (statSync(folder).isFile()) {
      return manifestFolders(folder).some((each) => existsSync(join(each, SUCCESS_FILE)));
    }
    const names = readdirSync(wholeOutput(folder));
    return names.some((name) => name === SUCCESS_FILE || PART_NAME.test(name));
  } catch {
    return false;
  }
}

/** Examines a job's output and returns the exit code. Throws `INPUT_UNREADABLE`. */
export function examineOutput(
  path: string,
  { json }: { readonly json?: boolean },
  { stdout, env }: Pick<Dependencies, "stdout" | "env">,
): number {
  const folder = wholeOutput(path);
  const verdict = statSync(folder).isDirectory() ? verifyOutput(folder) : verifyOutputFile(folder);
  const { manifest, problems } = verdict;
  const healthy = problems.length === 0;
  if (json === true) {
    const { job = null, finished = null, parts = [] } = manifest ?? {};
    stdout.write(`${JSON.stringify({ folder, healthy, job, finished, parts, problems })}\n`);
  } else {
    writeLines(stdout, env, outputLines(folder, verdict));
  }
  return healthy ? EXIT_DONE : EXIT_FAILED;
}

/** The folder of a partition, or of one of several outputs, is listed in a manifest above it. */
function wholeOutput(path: string): string {
  if (!statSync(path).isDirectory() || existsSync(join(path, SUCCESS_FILE))) return path;
  for (let at = resolve(path), below = ""; at !== dirname(at); at = dirname(at)) {
    const parts = storedManifest(manifestFolderOf(at))?.parts ?? [];
    if (parts.some(({ name }) => name.startsWith(below))) return at;
    below = `${basename(at)}/${below}`;
  }
  return path;
}

function outputLines(folder: string, { manifest, problems }: CheckedOutput): Line[] {
  const facts: Line[] = [[span(spellOneLine(folder), "strong")], [], ...manifestLines(manifest)];
  if (problems.length === 0) {
    return [...facts, [span("All sizes and checksums match: this is what the job wrote.", "good")]];
  }
  const more = problems.length - PROBLEMS_MAX;
  return [
    ...facts,
    [span("damaged", "bad")],
    ...problems.slice(0, PROBLEMS_MAX).map((problem) => [span(`  ${spellOneLine(problem)}`)]),
    ...(more > 0 ? [[span(`  and ${more} more`, "faint")]] : []),
    [],
    [span(manifest === undefined ? UNFINISHED : CHANGED)],
    [span("Run the job again, with --overwrite.")],
  ];
}

function manifestLines(manifest: Manifest | undefined): Line[] {
  if (manifest === undefined) return [];
  const { job, finished, parts } = manifest;
  return [
    [span("  job    ", "faint"), span(spellOneLine(`${job}, finished ${finished}`))],
    [span("  parts  ", "faint"), span(partsInWords(parts))],
    [],
  ];
}
