/** Appends the `sheaf replay` command to the error of a job that has failed on a cluster. */

import type { AttemptEnded } from "../../api/results/report.ts";
import { SheafError } from "../../base/error.ts";
import type { JobId } from "../../base/ids.ts";
import { canReplay, replayCommandLine } from "../../history/replay-command.ts";
import { type ClusterFlags, flagsInWords } from "../flags/cluster-flags.ts";
import { isExpected } from "../report-error.ts";

/** Adds the command if `last`, the last failure of the job, was caused by a record of the input. */
export function withReplayAdvice(
  thrown: unknown,
  job: JobId,
  last: AttemptEnded | undefined,
  flags: ClusterFlags,
): unknown {
  if (!isExpected(thrown) || last === undefined || last.retry) return thrown;
  if (!canReplay({ isLocal: false, inputs: [] }, last, last.failure)) return thrown;
  const command = `${replayCommandLine({ id: job }, last)}${flagsInWords(flags)}`;
  const advice = `To run this record alone again, in a debugger if you like: ${command}`;
  const { code, message, data } = thrown;
  return new SheafError(code, `${message}\n\n${advice}`, { ...(data && { data }), cause: thrown });
}
