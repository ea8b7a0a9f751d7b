/**
 * The side files of attempts: their bad records and console output, as files in a folder. Each is
 * written under a temporary ("private") name, and gets its final name when its attempt has won. The
 * console output of a failed attempt gets its final name at once, because it may explain the
 * failure.
 */

import { existsSync, mkdirSync, readdirSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { AttemptLabel } from "../../api/context.ts";
import type { BadRecord } from "../../api/results/failure.ts";
import type { StepLabel } from "../../api/results/report.ts";
import { renameWhenFree } from "../../base/paths/rename.ts";
import { writeBadRecords } from "./bad-records.ts";
import { outputError } from "./output-error.ts";

const BAD_RECORDS_FOLDER = "_bad";
const LOGS_FOLDER = "_logs";
export const SIDE_FOLDERS = [BAD_RECORDS_FOLDER, LOGS_FOLDER] as const;
const PRIVATE_NAME = /\.attempt-\d+$/;

/** An attempt with side files. `step` is set if the job has several steps. */
export interface SideFileLabel extends AttemptLabel {
  readonly step?: StepLabel;
}

/** The bad records and the console output of an attempt. */
export interface AttemptSideFiles {
  readonly bad: readonly BadRecord[];
  /** The attempt's console output; usually empty. */
  readonly log: string;
  /** Whether the attempt ended without a result. */
  readonly hasFailed?: boolean;
}

/**
 * The limit for the logs of all failed attempts together. A job may skip thousands of records, and
 * each may cost two failed attempts.
 */
const FAILED_LOGS_CHARS_MAX = 64 * 1024 * 1024;

export class SideFiles {
  readonly #folder: string;
  /**
   * The files with private names. Nearly all attempts have none, and asking a network file system
   * about each of ten thousand attempts would take longer than the rest of the commit.
   */
  readonly #private: Set<string>;
  /** The private files that another process has left. */
  readonly #adopted: readonly string[];
  #failedLogsChars = 0;

  /**
   * Makes the folders in `folder`, or takes over the files that are there.
   *
   * @throws SheafError `OUTPUT_FAILED` or `NO_SPACE`.
   */
  constructor(folder: string) {
    this.#folder = folder;
    try {
      for (const name of SIDE_FOLDERS) mkdirSync(join(folder, name), { recursive: true });
      this.#adopted = SIDE_FOLDERS.flatMap((name) => privateFiles(join(folder, name)));
      this.#private = new Set(this.#adopted);
    } catch (error) {
      throw outputError("make a folder in", folder, error);
    }
  }

  /**
   * Writes the side files of an attempt, under names that contain the attempt's number. Returns
   * their paths.
   */
  write(attempt: SideFileLabel, { bad, log, hasFailed = false }: AttemptSideFiles): string[] {
    if (hasFailed) return this.#writeFailed(attempt, log);
    const written: string[] = [];
    if (bad.length > 0) {
      const path = this.#badRecordsPath(attempt);
      writeBadRecords(path, bad);
      written.push(path);
    }
    if (log !== "") {
      const path = this.#logPath(attempt);
      writeLog(path, log);
      written.push(path);
    }
    for (const path of written) this.#private.add(path);
    return written;
  }

  /** Writes the log of a failed attempt, `_logs/map-00003.attempt-0.log` for example. */
  #writeFailed(attempt: SideFileLabel, log: string): string[] {
    this.#failedLogsChars += log.length;
    if (log === "" || this.#failedLogsChars > FAILED_LOGS_CHARS_MAX) return [];
    const path = join(this.#folder, logName(attempt, false));
    writeLog(path, log);
    return [path];
  }

  /** Gives the files of an attempt their final names. */
  commit(attempt: SideFileLabel): void {
    for (const path of [this.#badRecordsPath(attempt), this.#logPath(attempt)]) {
      if (!this.#private.has(path)) continue;
      try {
        renameWhenFree(path, path.replace(PRIVATE_NAME, ""));
      } catch (error) {
        throw outputError("commit", path, error);
      }
      this.#private.delete(path);
    }
  }

  /**
   * Removes files that were not committed, and empty folders. Returns the names of the remaining
   * files by folder.
   */
  finish(): { folder: string; names: string[] }[] {
    this.#commitAdopted();
    const kept: { folder: string; names: string[] }[] = [];
    for (const folder of SIDE_FOLDERS) {
      const path = join(this.#folder, folder);
      const names = removePrivate(path);
      if (names.length === 0) rmdirSync(path);
      else kept.push({ folder, names });
    }
    return kept;
  }

  /**
   * Commits files that a dead process has left. This process does not know which attempts won in
   * the finished pipeline steps. But only successful attempts have private files, so any attempt's
   * files are correct for its task.
   */
  #commitAdopted(): void {
    for (const path of this.#adopted) {
      const name = path.replace(PRIVATE_NAME, "");
      if (this.#private.has(path) && !existsSync(name)) renameWhenFree(path, name);
    }
  }

  /** `_bad/map-00003.ndjson` once committed. */
  #badRecordsPath(attempt: SideFileLabel): string {
    return join(this.#folder, BAD_RECORDS_FOLDER, privateName(attempt, "ndjson"));
  }

  /** `_logs/map-00003.log` once committed. */
  #logPath(attempt: SideFileLabel): string {
    return join(this.#folder, LOGS_FOLDER, privateName(attempt, "log"));
  }
}

/** The path of an attempt's console output in the output folder, after the run. */
export function logName(attempt: SideFileLabel, hasWon: boolean): string {
  const ending = hasWon ? "log" : `attempt-${attempt.attempt}.log`;
  return join(LOGS_FOLDER, `${stemOf(attempt)}.${ending}`);
}

function privateFiles(folder: string): string[] {
  return readdirSync(folder)
    .filter((name) => PRIVATE_NAME.test(name))
    .map((name) => join(folder, name));
}

function writeLog(path: string, log: string): void {
  try {
    writeFileSync(path, log);
  } catch (error) {
    throw outputError("write", path, error);
  }
}

function privateName(attempt: SideFileLabel, extension: string): string {
  return `${stemOf(attempt)}.${extension}.attempt-${attempt.attempt}`;
}

function stemOf({ step, phase, task }: SideFileLabel): string {
  const prefix = step === undefined ? "" : `step-${step.step}.${step.iteration}-`;
  return `${prefix}${phase}-${String(task).padStart(5, "0")}`;
}

/** Removes the files that still have private names. Returns the names of the remaining files. */
function removePrivate(folder: string): string[] {
  const names = readdirSync(folder);
  for (const name of names) {
    if (PRIVATE_NAME.test(name)) rmSync(join(folder, name), { force: true });
  }
  return names.filter((name) => !PRIVATE_NAME.test(name));
}
