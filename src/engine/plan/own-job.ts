/**
 * Prepares a job that `run()` got as a value. Functions cannot be sent to other threads, so these
 * load the file that defined the job. If that file is a program that runs the job itself, they
 * load only the part that the job needs (`bundle/program/job-part.ts`).
 */

import { readFile } from "node:fs/promises";
import { isAbsolute } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { definedIn, stackOf } from "../../api/defined-in.ts";
import { isFirstRun } from "../../api/program-copy.ts";
import { jobInvalid, type SheafError } from "../../base/error.ts";
import { codeFrame } from "../bundle/code-frame.ts";
import { displayPath } from "../bundle/job-name.ts";
import type { Place } from "../bundle/program/job-part.ts";

/** The file of a job, and what to bundle in the place of its text if it is a program. */
export interface JobModule {
  readonly entry: string;
  readonly source?: string;
}

/** The jobs of programs that have been run. */
const ranBefore = new WeakSet<object>();

/** @throws SheafError `JOB_INVALID` if threads cannot get the job without doing more than that. */
export async function moduleOf(job: object, cwd: string): Promise<JobModule> {
  const entry = fileOf(job);
  const text = await readFile(entry, "utf8").catch(() => undefined);
  // Bundling reports a file that cannot be read.
  if (text === undefined) return { entry };
  // Most files only export their job, and need no parser.
  const mayBeOther = /\brun\b|\bexport (const\b|\{)/.test(text);
  if (!mayBeOther && /\b(export default|module\.exports)\b/.test(text)) return { entry };
  const { jobPart } = await import("../bundle/program/job-part.ts");
  const name = displayPath(entry, cwd);
  const refusal = (why: string, place?: Place): SheafError => {
    const frame = place ? `\n\n${codeFrame(text, place.line, place.column)}\n\n` : " ";
    const message = `Cannot run the job that ${name} defines: ${why}${frame}${OWN_MODULE}`;
    return jobInvalid(message);
  };
  let part: ReturnType<typeof jobPart>;
  try {
    part = jobPart(text, entry, placesIn(stackOf(job), entry));
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw refusal(`Sheaf cannot parse this file: ${error.message}.`);
  }
  if (part === undefined) return { entry };
  if ("exported" in part) return { entry: `${entry}#${part.exported}` };
  if ("repeats" in part) {
    const why =
      "each thread loads the code that the job depends on, and would repeat what line " +
      `${part.repeats.line} does.`;
    throw refusal(why, part.repeats);
  }
  if (!part.isChosen && !isFirstRun(job)) throw notFirst(entry);
  if (part.laterChange !== undefined && ranBefore.has(job)) {
    const why =
      `line ${part.laterChange.line} may have changed what the job uses since its first run, ` +
      "and threads would not see that. Pass what changes as params.";
    throw refusal(why, part.laterChange);
  }
  ranBefore.add(job);
  return { entry, source: part.source };
}

function fileOf(job: object): string {
  const url = definedIn(job);
  if (url?.startsWith("file:") === true) return fileURLToPath(url);
  if (url !== undefined && isAbsolute(url)) return url;
  throw jobInvalid(`Cannot tell which file defines the job that run() was given. ${OWN_MODULE}`);
}

/** The places of a stack trace that are in this file. */
function placesIn(stack: string, file: string): Place[] {
  const names = [file, pathToFileURL(file).href];
  return [...stack.matchAll(/^\s*at (.*):(\d+):(\d+)\)?$/gm)]
    .filter(([, where]) => names.some((name) => where!.endsWith(name)))
    .map(([, , line, column]) => ({ line: Number(line), column: Number(column) }));
}

/**
 * This advice also helps if another file defines a part of the job, such as the last step of a
 * pipeline.
 */
const OWN_MODULE =
  "Make it the default export of a module, and pass that module's path or URL to run() instead.";

export function notDefault(entry: string): SheafError {
  return jobInvalid(
    `The job that run() was given is not the default export of ${entry}, so other threads cannot ` +
      `find it. ${OWN_MODULE}`,
  );
}

/** The error for a program that runs several jobs of its own. */
export function notFirst(entry: string): SheafError {
  return jobInvalid(
    `The job that run() was given is not the first that ${entry} runs. Other threads load that file ` +
      `up to its first run(), so they cannot find it. ${OWN_MODULE}`,
  );
}
