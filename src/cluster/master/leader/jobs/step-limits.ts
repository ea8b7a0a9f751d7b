/**
 * The masters keep the outcome of each step until its job ends, so that a new leader runs none
 * again. These limits bound that memory. A job that passes one fails with advice.
 */

import { messageOf } from "../../../../base/error.ts";
import { withCommas } from "../../../../base/wording/numbers.ts";
import { sizeInWords } from "../../../../base/wording/size.ts";
import { STEP_RUNS_MAX } from "../../../rpc/limits.ts";
import type { KeptOutcome } from "../../state/cluster-command.ts";
import type { ClusterJob } from "../../state/cluster-state.ts";

/** The lists of files of a job's ended steps. A run between two steps takes about 30 bytes. */
const FILES_BYTES_MAX = 128 * 1024 * 1024;
const FEWER_ROUNDS = "Write the result of fewer rounds, and let another job continue from there.";

/** Says why the masters cannot keep the outcome of a step. Undefined if they can. */
export function whyNotKept({ steps }: ClusterJob, { files }: KeptOutcome): string | undefined {
  if (files === undefined) return undefined;
  if (steps.length >= STEP_RUNS_MAX) {
    return `A job on a cluster may run ${withCommas(STEP_RUNS_MAX)} steps. ${FEWER_ROUNDS}`;
  }
  const bytes = steps.reduce(
    (sum, { outcome }) => sum + (outcome.files?.length ?? 0),
    files.length,
  );
  if (bytes <= FILES_BYTES_MAX) return undefined;
  return (
    `The lists of the files that the job's steps have written take more than ` +
    `${sizeInWords(FILES_BYTES_MAX)}, which is all that the masters keep. ${FEWER_ROUNDS}`
  );
}

/** The message for an outcome that is too large for an entry of the log. */
export function tooLargeForLog(thrown: unknown): string {
  return (
    `A step has written more files than the masters can list. ${messageOf(thrown)} Give ` +
    "partitionBy fields with fewer values, or ask for fewer tasks, with a larger --split-size."
  );
}
