/**
 * Messages for a user who follows a job when the leader is lost. They name the new leader or, if no
 * master answers, say that the job may still be running.
 */

import { SheafError } from "../../base/error.ts";
import type { JobId } from "../../base/ids.ts";
import type { LeaderChange } from "../../cluster/client/resumed-stream.ts";
import { type ClusterFlags, howToFollow } from "../flags/cluster-flags.ts";
import { isExpected } from "../report-error.ts";

/** `Lost the leader 10.0.0.1:7077 (nothing listens there); following 10.0.0.2:7077.` */
export function leaderChangeInWords({ lost, reason, following }: LeaderChange): string {
  if (following === lost) return `The leader ${lost} was out of reach (${reason}), and is back.`;
  return `Lost the leader ${lost} (${reason}); following ${following}.`;
}

/** If only the connection was lost, appends the command that follows the job again. */
export function withFollowAdvice(thrown: unknown, job: JobId, flags: ClusterFlags): unknown {
  if (!isExpected(thrown) || thrown.code !== "CLUSTER_UNREACHABLE") return thrown;
  const advice = `The job ${job} may still be running. ${howToFollow(job, flags)}`;
  return new SheafError("CLUSTER_UNREACHABLE", `${thrown.message}\n\n${advice}`, {
    cause: thrown,
  });
}
