/**
 * `sheaf doctor`: describes a master's data folder or a job's output, and checks it for damage. It
 * reads every byte and changes none. There is no repair, because damaged bytes at the end of a log
 * may be an entry that the other masters rely on.
 */

import { statSync } from "node:fs";
import { join, resolve } from "node:path";
import { messageOf, SheafError, systemCodeOf, usage } from "../../base/error.ts";
import { FolderDisk } from "../../cluster/consensus/log/disk/folder-disk.ts";
import { checkUnused } from "../../cluster/consensus/log/disk/folder-lock.ts";
import { LOG_FOLDER } from "../../cluster/consensus/log/file-names.ts";
import { inspectFolder } from "../../cluster/consensus/log/opening/inspect.ts";
import { BUNDLES_FOLDER, BundleFolder } from "../../cluster/master/bundle-folder.ts";
import type { Dependencies } from "../dependencies.ts";
import { writeLines } from "../display/table.ts";
import { EXIT_DONE, EXIT_FAILED } from "../exit-code.ts";
import { doctorLines, type Examined, isHealthy } from "./doctor-lines.ts";
import { examineOutput, holdsOutput } from "./doctor-output.ts";

/** The flags as commander returns them. */
export interface DoctorFlags {
  readonly json?: boolean;
}

/**
 * Runs the command and returns the exit code: 1 for damage. Throws `USAGE`, `INPUT_MISSING`, ...
 */
export async function doctorCommand(
  folder: string | undefined,
  flags: DoctorFlags,
  { cwd, stdout, env }: Pick<Dependencies, "cwd" | "stdout" | "env">,
): Promise<number> {
  if (folder === undefined || folder === "") {
    throw usage("No folder was given. Usage: sheaf doctor DIR [options]");
  }
  const named = resolve(cwd, folder);
  if (holdsOutput(named)) return examineOutput(named, flags, { stdout, env });
  const path = logFolderOf(named);
  if (!isFolder(path)) {
    throw new SheafError("INPUT_MISSING", `Cannot examine ${path}: there is no such folder.`, {
      data: { path },
    });
  }
  const examined = await examine(path, join(named, BUNDLES_FOLDER));
  if (flags.json === true) stdout.write(`${JSON.stringify(doctorJson(path, examined))}\n`);
  else writeLines(stdout, env, doctorLines(path, examined));
  return isHealthy(examined) ? EXIT_DONE : EXIT_FAILED;
}

/** Returns the log subfolder if `path` is a master's data folder, and otherwise `path` itself. */
function logFolderOf(path: string): string {
  const below = join(path, LOG_FOLDER);
  return isFolder(below) ? below : path;
}

/** Also false if the path leads to or through a file. */
function isFolder(path: string): boolean {
  try {
    return statSync(path).isDirectory();
  } catch (error) {
    if (["ENOENT", "ENOTDIR"].includes(systemCodeOf(error) ?? "")) return false;
    throw unreadable(path, error);
  }
}

/** Examines the log, and the stored code of jobs if there is any. */
async function examine(path: string, bundlesPath: string): Promise<Examined> {
  try {
    // A file that a running master is writing would look damaged.
    await checkUnused(path);
    const inspection = await inspectFolder(new FolderDisk(path));
    if (!isFolder(bundlesPath)) return { ...inspection, bundles: [] };
    const bundles = await BundleFolder.open(new FolderDisk(bundlesPath));
    return { ...inspection, bundles: await bundles.damaged() };
  } catch (error) {
    if (error instanceof SheafError) throw error;
    throw unreadable(path, error);
  }
}

function unreadable(path: string, cause: unknown): SheafError {
  return new SheafError(
    "INPUT_UNREADABLE",
    `Cannot examine ${path}: ${messageOf(cause)}. Run it as the user that runs the master.`,
    { data: { path }, cause },
  );
}

/** The object that `--json` prints. Missing values are `null`. */
function doctorJson(folder: string, examined: Examined): object {
  const { condition, contents, bundles } = examined;
  const isIntact = condition.kind === "intact";
  return {
    folder,
    verdict: condition.kind,
    healthy: isHealthy(examined),
    recovering: isIntact && condition.isRecovering,
    faults: condition.kind === "damaged" ? condition.faults : [],
    covered: isIntact ? condition.covered : [],
    damagedBundles: bundles,
    tornTail: (isIntact && condition.tornTail) || null,
    cluster: contents?.identity.cluster ?? null,
    member: contents?.identity.member ?? null,
    term: contents?.vote?.term ?? null,
    votedFor: contents?.vote?.votedFor ?? null,
    commitIndex: contents?.commitIndex ?? null,
    log: contents?.log ?? null,
    snapshot: contents?.snapshot ?? null,
    incoming: contents?.incoming ?? null,
  };
}
