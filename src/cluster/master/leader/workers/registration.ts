/**
 * Decides whether a worker may register.
 */

import { type Incarnation, workerId } from "../../../../base/ids.ts";
import { WORKERS_MAX } from "../../../../base/limits.ts";
import { buildVersion } from "../../../../base/package-facts.ts";
import { withCommas } from "../../../../base/wording/numbers.ts";
import { incarnationStatus } from "../../../../engine/scheduler/workers.ts";
import type { Refused } from "../../../rpc/wire/from-master.ts";
import type { Register } from "../../../rpc/wire/from-worker.ts";
import type { ClusterState } from "../../state/cluster-state.ts";

/** The reason that a refused worker gets. */
type WorkerRefusal = Pick<Refused, "reason" | "message">;

/** The answer to a worker when the cluster is full. */
export const CLUSTER_FULL: WorkerRefusal = {
  reason: "full",
  message: `It has ${withCommas(WORKERS_MAX)} workers, which is the maximum.`,
};

/** Why a worker incarnation is refused. Undefined if it is not. */
export function refusalOf(
  state: ClusterState,
  incarnation: Incarnation,
  register: Register,
): WorkerRefusal | undefined {
  // Another build may partition or encode records differently.
  const version = buildVersion();
  if (register.version !== version) {
    const message = `The master has version ${version}, the worker ${register.version}. Install the same build of Sheaf on both.`;
    return { reason: "version", message };
  }
  switch (incarnationStatus(state.scheduler, workerId(incarnation), register.worker)) {
    case "superseded": {
      const message =
        `Another process has registered as ${register.worker} since then. If it was not meant to replace ` +
        "this one, give each worker its own --name.";
      return { reason: "superseded", message };
    }
    case "left":
    case "lost": {
      const message =
        "It did not answer for too long, or left. Its tasks run again on other workers.";
      return { reason: "lost", message };
    }
    default:
      return undefined;
  }
}
