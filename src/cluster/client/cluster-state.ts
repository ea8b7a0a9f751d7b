/**
 * Gets the state of the cluster. The leader knows all of it. If no leader can be found, each master
 * is asked for its own state, because that is when people most need to see which masters run.
 */

import { SheafError } from "../../base/error.ts";
import type { Channel } from "../rpc/client/channel.ts";
import { failureReason, isRetryable } from "../rpc/client/masters.ts";
import { stub } from "../rpc/client/stub.ts";
import { clusterService } from "../rpc/services/cluster-service.ts";
import type { ClusterStatus, MemberStatus, Replacement } from "../rpc/wire/cluster.ts";
import type { Cluster } from "./cluster.ts";

/** The answer of one master, or the reason why there is none. */
export interface MasterAnswer {
  readonly peer: string;
  readonly status: ClusterStatus | undefined;
  readonly reason: string | undefined;
}

/** The leader's view of the cluster or, without a leader, each master's own answer. */
export type ClusterOverview =
  | { readonly kind: "led"; readonly status: ClusterStatus }
  | {
      readonly kind: "leaderless";
      readonly answers: readonly MasterAnswer[];
      /** Why no leader was found: `CLUSTER_UNREACHABLE`. */
      readonly error: SheafError;
    };

/** The time limit for one master to report its own state. */
const ANSWER_MS = 2000;
/**
 * The time limit for a replacement. The new master must copy the log, which may have gigabytes,
 * before it gets its vote.
 */
const REPLACE_MS = 15 * 60_000;

/** Throws a master's error, such as `ACCESS_DENIED`. */
export async function clusterState(cluster: Cluster): Promise<ClusterOverview> {
  let leader: Channel;
  try {
    leader = await findLeader(cluster);
  } catch (error) {
    if (!(error instanceof SheafError) || error.code !== "CLUSTER_UNREACHABLE") throw error;
    const answers = await Promise.all(cluster.masters.all().map(answerOf));
    return { kind: "leaderless", answers, error };
  }
  return { kind: "led", status: await stub(clusterService, leader).status(undefined) };
}

async function answerOf(channel: Channel): Promise<MasterAnswer> {
  const { peer } = channel;
  try {
    const bounds = { deadlineMs: ANSWER_MS };
    const status = await stub(clusterService, channel).status(undefined, bounds);
    return { peer, status, reason: undefined };
  } catch (error) {
    return { peer, status: undefined, reason: failureReason(error) };
  }
}

/**
 * Asks the leader to replace a master, and waits until it is done. If the leader is lost meanwhile,
 * or steps down because it is the one to be replaced, the next leader is asked to complete the
 * replacement.
 */
export async function replaceMaster(
  cluster: Cluster,
  replacement: Replacement,
): Promise<readonly MemberStatus[]> {
  const endMs = performance.now() + REPLACE_MS;
  for (;;) {
    const leader = await findLeader(cluster);
    try {
      const deadlineMs = endMs - performance.now();
      return await stub(clusterService, leader).replace(replacement, { deadlineMs });
    } catch (thrown) {
      if (!isLeaderLost(thrown) || performance.now() >= endMs) throw thrown;
      cluster.masters.report(thrown, leader);
      await cluster.masters.pause();
    }
  }
}

/**
 * Whether the error means that the leader was lost, and not that it refused the request. A refusal
 * comes as the leader's own error, without a gRPC status in its data.
 */
function isLeaderLost(error: unknown): boolean {
  if (!isRetryable(error)) return false;
  const { code, data } = error as SheafError;
  return code === "NOT_LEADER" || data.status !== undefined;
}

/**
 * Finds the leader with a call of the job service, which only the leader answers. Every master
 * answers calls of the cluster service.
 */
async function findLeader(cluster: Cluster): Promise<Channel> {
  return await cluster.leader((jobs, bounds) =>
    jobs.listJobs({ pageSize: 1, pageToken: "" }, bounds),
  );
}
