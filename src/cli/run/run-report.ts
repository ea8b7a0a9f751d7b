/**
 * `sheaf run --report`: writes the page of a run into one file after the run, whether it succeeded
 * or not.
 */

import { rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { messageOf, usage } from "../../base/error.ts";
import { fileAbove } from "../../base/paths/file-above.ts";
import { makeFolders } from "../../base/paths/make-folders.ts";
import { renameWhenFree } from "../../base/paths/rename.ts";
import { spellOneLine } from "../../base/wording/controls.ts";
import { isRemoteUrl } from "../../files/stores/remote-stores.ts";
import type { HistoryPlace } from "../../history/history-folder.ts";
import type { RunRecord } from "../../history/run-record.ts";
import type { RunSource } from "../../history/run-source.ts";
import { localRuns } from "../../history/store/local-runs.ts";
import { withoutRecords } from "../../history/without-records.ts";
import type { PastRun } from "../../pages/api.ts";
import { reportOf } from "../../pages/report/report.ts";
import { pastOf } from "../../pages/run-list.ts";
import type { Dependencies } from "../dependencies.ts";
import { paint, themeFor } from "../display/theme.ts";
import type { RunFlags } from "../flags/run-flags.ts";

type ReportFlags = Pick<RunFlags, "report" | "noRecords" | "json" | "quiet">;

/** The time limit for reading the run's record, and for listing earlier runs. */
const READ_MS = 30_000;

/** Throws `USAGE` before the run starts if `--report` cannot name a file. */
export function checkReport(path: string, cwd: string): void {
  if (path === "") throw usage("--report takes a file, not an empty name.");
  if (path.startsWith("-"))
    throw usage(`--report takes a file, not "${path}". If it is one, write "./${path}".`);
  if (isRemoteUrl(path.toLowerCase().replace(/:\/*/, "://")))
    throw usage(`--report writes a file on this machine, and cannot write ${path}.`);
  const file = fileAbove(resolve(cwd, path));
  if (file !== undefined)
    throw usage(`--report cannot write ${path}: ${file} is a file, not a folder.`);
  if (isFolder(path, cwd))
    throw usage(`--report takes a file, and ${path} is a folder: add a name, such as report.html.`);
}

function isFolder(path: string, cwd: string): boolean {
  try {
    return statSync(resolve(cwd, path), { throwIfNoEntry: false })?.isDirectory() === true;
  } catch (error) {
    throw usage(`--report cannot write ${path}: ${messageOf(error)}`);
  }
}

/**
 * Writes the report and prints its path. If writing fails, it prints a warning, and the result of
 * the run does not change.
 */
export async function writeReport(
  path: string,
  record: RunRecord,
  flags: ReportFlags,
  place: HistoryPlace | undefined,
  dependencies: Dependencies,
): Promise<void> {
  await write(path, async () => record, localRuns(place?.folder), flags, dependencies);
}

/** As `writeReport`, for a run whose record is stored on the masters of a cluster. */
export async function writeReportOf(
  id: string,
  runs: RunSource,
  flags: ReportFlags,
  dependencies: Dependencies,
): Promise<void> {
  const read = async (): Promise<RunRecord> => {
    const record = await runs.read(id, AbortSignal.timeout(READ_MS));
    if (record === undefined) throw new Error(`the masters have no record of ${id}.`);
    return record;
  };
  await write(flags.report!, read, runs, flags, dependencies);
}

async function write(
  path: string,
  read: () => Promise<RunRecord>,
  runs: RunSource,
  flags: ReportFlags,
  { cwd, stderr, env }: Dependencies,
): Promise<void> {
  const theme = themeFor(stderr, env);
  try {
    const record = await read();
    const shown = flags.noRecords === true ? withoutRecords(record) : record;
    const html = reportOf(shown, { past: await earlierRuns(record, runs) });
    writeWhole(resolve(cwd, path), html);
  } catch (thrown) {
    const words = `Cannot write the report ${path}: ${messageOf(thrown)}`;
    stderr.write(`${paint(theme, "warning", "warning:")} ${spellOneLine(words)}\n`);
    return;
  }
  if (flags.json === true || flags.quiet === true) return;
  stderr.write(`\n  report   ${paint(theme, "strong", spellOneLine(path))}\n`);
}

/** Returns the earlier runs of the same job; none if the history cannot be read. */
async function earlierRuns(record: RunRecord, source: RunSource): Promise<readonly PastRun[]> {
  try {
    const runs = await source.list(AbortSignal.timeout(READ_MS));
    return pastOf(runs, [record])[record.name] ?? [];
  } catch {
    return [];
  }
}

/** Writes the file atomically: an older report stays until the new one is complete. */
function writeWhole(path: string, html: string): void {
  makeFolders(dirname(path));
  const draft = `${path}.${process.pid}.tmp`;
  try {
    writeFileSync(draft, html);
    renameWhenFree(draft, path);
  } catch (error) {
    rmSync(draft, { force: true });
    throw error;
  }
}
