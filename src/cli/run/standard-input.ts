/**
 * `-` as an input of `sheaf run` and `sheaf peek`: standard input. It is first copied to a file in a
 * work folder, because a task that fails reads its input again, and several tasks read at once. The
 * file is removed when the command ends.
 */

import { createWriteStream } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { pipeline } from "node:stream/promises";
import { pathToFileURL } from "node:url";
import type { JobResult } from "../../api/results/report.ts";
import { messageOf, SheafError, systemCodeOf, usage } from "../../base/error.ts";
import { findJobFile } from "../../engine/bundle/job-file.ts";
import type { JobModule } from "../../engine/bundle/module-text.ts";
import { throwIfCancelled } from "../../engine/plan/cancellation.ts";
import { withPaths } from "../../engine/plan/input/given-inputs.ts";
import type { RunOptions } from "../../engine/plan/options.ts";
import { makeWorkDirectory, removeWorkDirectory } from "../../engine/plan/work-directory.ts";
import type { Dependencies } from "../dependencies.ts";
import type { DisplayHooks } from "./show-run.ts";

/** The name of the file, which the job and messages show. */
const NAME = "standard input";
/** After this time, the command tells the user that it is still reading standard input. */
const NOTE_MS = 2000;

/** The arguments of `runOnStandardInput`. */
export interface StandardInputRun {
  readonly job: JobModule;
  readonly inputs: RunOptions["inputs"];
  readonly workDirectory: string | undefined;
  readonly hooks: Pick<DisplayHooks, "signal" | "onEvent" | "note">;
  /** Runs the job, with these options instead of its own. */
  readonly runOn: (options: Pick<RunOptions, "inputs" | "onEvent">) => Promise<JobResult>;
}

/** Runs a job that has `-` among its inputs. */
export async function runOnStandardInput(
  { job, inputs, workDirectory, hooks, runOn }: StandardInputRun,
  dependencies: Dependencies,
): Promise<JobResult> {
  const { signal, note } = hooks;
  // Standard input may take hours, and cannot be read again after a mistyped name.
  if (typeof job === "string" && dependencies.stdin().isTTY !== true)
    await findJobFile(job, dependencies.cwd);
  const copying = {
    workDirectory,
    signal,
    onWait: () => note("Reading standard input. The job begins when it ends."),
    example: "cat logs/*.log | sheaf run JOB - -o DIR",
  };
  return await withStandardInput(copying, dependencies, ({ url, shown }) =>
    runOn({
      inputs: withPaths(inputs, (input) => (input === "-" ? url : input)),
      onEvent: (event) => hooks.onEvent(withTexts(event, shown)),
    }),
  );
}

/** How standard input is copied. */
interface Copying {
  readonly workDirectory?: string | undefined;
  readonly signal?: AbortSignal;
  /** Called once if standard input does not end soon. */
  readonly onWait: () => void;
  /** A command that pipes something into this one. */
  readonly example: string;
}

/** The temporary copy of standard input. */
interface StandardInputFile {
  /** An input that `findInputFiles` finds, whatever characters its path has. */
  readonly url: string;
  /** Replaces the file's path in a message by "standard input". */
  readonly shown: (text: string) => string;
}

/** Copies standard input to a file, which exists until `use` has ended. */
export async function withStandardInput<T>(
  { workDirectory, signal, onWait, example }: Copying,
  { cwd, stdin, every, atExit }: Dependencies,
  use: (file: StandardInputFile) => Promise<T>,
): Promise<T> {
  const stream = stdin();
  if (stream.isTTY === true) {
    throw usage(`Standard input is a terminal. Pipe the input into the command: ${example}`);
  }
  const folder = makeWorkDirectory(resolve(cwd, workDirectory ?? tmpdir()));
  const remove = () => removeWorkDirectory(folder);
  const forget = atExit(remove);
  const path = join(folder.path, NAME);
  const shown = (text: string) => text.replaceAll(path, NAME);
  try {
    const stop = every(NOTE_MS, () => {
      stop();
      onWait();
    });
    try {
      await pipeline(stream, createWriteStream(path), signal === undefined ? {} : { signal });
    } catch (error) {
      if (signal !== undefined) throwIfCancelled(signal);
      throw notCopied(folder.path, error);
    } finally {
      stop();
    }
    return await use({ url: pathToFileURL(path).href, shown });
  } catch (error) {
    if (!(error instanceof SheafError)) throw error;
    const { code, message, data, cause } = error;
    throw new SheafError(code, shown(message), { data: withTexts(data, shown), cause });
  } finally {
    forget();
    remove();
  }
}

function notCopied(folder: string, error: unknown): SheafError {
  const isFull = systemCodeOf(error) === "ENOSPC";
  return new SheafError(
    isFull ? "NO_SPACE" : "INPUT_UNREADABLE",
    `Cannot copy standard input to a file in ${folder}: ${messageOf(error)}. ` +
      "Choose another place with --work-dir, or write the input to a file and name that.",
    { cause: error },
  );
}

/** Makes a deep copy of plain data, and applies `change` to each string. */
function withTexts<T>(value: T, change: (text: string) => string): T {
  const copy = (inner: unknown): unknown => {
    if (typeof inner === "string") return change(inner);
    if (Array.isArray(inner)) return inner.map(copy);
    if (typeof inner !== "object" || inner === null) return inner;
    return Object.fromEntries(Object.entries(inner).map(([name, field]) => [name, copy(field)]));
  };
  return copy(value) as T;
}
