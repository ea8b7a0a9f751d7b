/**
 * Checks the output of a job before its first task runs. Every way to run a job calls this, on one
 * machine and on a cluster.
 */

import type { InputFile } from "../../api/input.ts";
import { STANDARD_STREAM } from "../../files/commit/one-file/standard-output.ts";
import type { OutputCommitter } from "../../files/commit/output-committer.ts";
import { refuseOutputInInput, whyOutputIsInput } from "../../files/commit/output-in-input.ts";
import { packageOf } from "../bundle/bundle-plugin.ts";
import type { JobBundle } from "../bundle/job-bundle.ts";
import { sourcesOf } from "../bundle/source-map.ts";
import { unlessCancelled } from "./cancellation.ts";

/** A job's output, and the files that it must not overwrite. */
export interface OutputToCheck {
  readonly committer: OutputCommitter;
  /** The output, as the user named it. */
  readonly output: string;
  /** The inputs, as the user named them. */
  readonly inputs: readonly string[];
  /** The files that were found for the inputs. */
  readonly files: readonly InputFile[];
  /** The job, whose source files must not be overwritten either. */
  readonly bundle: JobBundle;
  /** The name of a part in the output; undefined if the output is one file. */
  readonly partName: string | undefined;
  /** See `BoundProgram`. */
  readonly partPaths: readonly string[] | undefined;
  readonly warn: (message: string) => void;
  readonly cwd: string;
  readonly signal: AbortSignal | undefined;
}

/**
 * Refuses an output that would replace existing data, the job's input or the job's code. Also
 * refuses an output that the next run would read as input.
 *
 * @throws SheafError `USAGE`, `OUTPUT_EXISTS` or `CANCELLED`.
 */
export async function checkOutput(checked: OutputToCheck): Promise<void> {
  const { committer, output, inputs, files, bundle, partName, cwd, signal } = checked;
  const paths = files.map((file) => file.path);
  const checking = Promise.resolve(committer.check(paths, () => codeFiles(bundle)));
  await unlessCancelled(checking, signal);
  if (output === STANDARD_STREAM) return;
  await refuseOutputInInput({ output, partName, patterns: inputs, cwd });
  // A pattern that matches only by the parts' ending or folders is mostly used for one run.
  for (const path of checked.partPaths ?? []) {
    const why = await whyOutputIsInput({ output, partName: path, patterns: inputs, cwd });
    if (why !== undefined) return checked.warn(`${output}: ${why}`);
  }
}

/** One file stands for its package, which may have thousands. */
function codeFiles(bundle: JobBundle): Iterable<string> {
  const { files } = sourcesOf(bundle);
  return new Map(Array.from(files, (file) => [packageOf(file) ?? file, file])).values();
}
