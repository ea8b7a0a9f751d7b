/**
 * Reads the console output of an attempt after its run has ended. These logs are stored in the
 * output of the run, until the output is replaced.
 */

import { type FileHandle, open, readFile } from "node:fs/promises";
import { join } from "node:path";
import { parseManifest, SUCCESS_FILE } from "../../api/results/manifest.ts";
import { folderBeside } from "../../files/commit/one-file/folder-beside.ts";
import { logName } from "../../files/commit/side-files.ts";
import { folderOutside } from "../../files/stores/disk/manifest-beside.ts";
import { isRemoteUrl } from "../../files/stores/remote-stores.ts";
import { type AttemptOutcome, unpackAttempts } from "../attempt-table.ts";
import type { RunRecord } from "../run-record.ts";
import type { AttemptName } from "../run-source.ts";

const LOG_BYTES_MAX = 1024 * 1024;
/** The tolerance when the time in `_SUCCESS` is compared with the start and the end of the run. */
const TOLERANCE_MS = 1000;

/** Returns the last 1 MB of the attempt's log; undefined if there is none. */
export async function readRunLog(run: RunRecord, name: AttemptName): Promise<string | undefined> {
  const { output } = run;
  if (output === "-" || isRemoteUrl(output) || run.state !== "succeeded") return undefined;
  const { step, iteration, ...attempt } = name;
  const hasWon = outcomeOf(run, name) === "succeeded";
  for (const folder of [output, folderBeside(output), folderOutside(output)]) {
    if (!(await isOutputOf(run, folder))) continue;
    // In a pipeline, the names of the files contain the step.
    for (const label of [{ step: { step, iteration }, ...attempt }, attempt]) {
      const text = await endOf(join(folder, logName(label, hasWon)));
      if (text !== undefined) return text;
    }
  }
  return undefined;
}

function outcomeOf({ steps }: RunRecord, name: AttemptName): AttemptOutcome | undefined {
  const step = steps.find((it) => it.step === name.step && it.iteration === name.iteration);
  const rows = step === undefined ? [] : unpackAttempts(step.attempts);
  return rows.find(
    ({ phase, task, attempt }) =>
      phase === name.phase && task === name.task && attempt === name.attempt,
  )?.outcome;
}

/** Whether the folder still has the output of this run, and no later run has replaced it. */
async function isOutputOf(
  { submittedMs, endedMs = 0 }: RunRecord,
  folder: string,
): Promise<boolean> {
  try {
    const manifest = parseManifest(await readFile(join(folder, SUCCESS_FILE), "utf8"));
    const finishedMs = Date.parse(manifest?.finished ?? "");
    return finishedMs >= submittedMs - TOLERANCE_MS && finishedMs <= endedMs + TOLERANCE_MS;
  } catch {
    return false;
  }
}

async function endOf(path: string): Promise<string | undefined> {
  let file: FileHandle | undefined;
  try {
    file = await open(path);
    const { size } = await file.stat();
    const bytes = Buffer.alloc(Math.min(size, LOG_BYTES_MAX));
    const { bytesRead } = await file.read(bytes, 0, bytes.length, size - bytes.length);
    return bytes.toString("utf8", 0, bytesRead);
  } catch {
    return undefined;
  } finally {
    await file?.close();
  }
}
