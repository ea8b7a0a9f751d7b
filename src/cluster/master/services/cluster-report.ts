/**
 * The status of the cluster's masters and workers, for `sheaf cluster`.
 */

import { type JobId, type MemberId, ownerOf } from "../../../base/ids.ts";
import { WORKERS_MAX } from "../../../base/limits.ts";
import { packageFacts } from "../../../base/package-facts.ts";
import type { WorkerState } from "../../../engine/scheduler/state.ts";
import type { RaftStatus } from "../../consensus/raft/status.ts";
import { TICK_MS_DEFAULT } from "../../consensus/replica/options.ts";
import type {
  ClusterStatus,
  MemberRole,
  MemberStatus,
  WorkerStatus,
} from "../../rpc/wire/cluster.ts";
import type { Group } from "../group/group.ts";
import type { Leader } from "../leader/leader.ts";
import { exclusionInWords } from "../leader/workers/worker-health.ts";
import { incarnationOf } from "../state/cluster-state.ts";
import { waitsOf } from "./waiting-jobs.ts";

/** If the cluster has more slots than this, the status omits which job runs in each slot. */
const SLOTS_WITH_JOBS_MAX = 50_000;

/** The master that reports the status. */
export interface ReportedMaster {
  readonly group: Group;
  /** The address that this master listens on, "host:port". */
  readonly listensOn: () => string;
}

/**
 * The status of all masters and workers. A master that does not lead reports only what it knows
 * itself.
 */
export function clusterStatusOf(master: ReportedMaster): ClusterStatus {
  const { currentLeader, replica } = master.group.self;
  const { raft, snapshot } = replica.status();
  const { leader } = currentLeader;
  return {
    leader: currentLeader.known.leader,
    term: raft.term,
    members: membersOf(master, raft),
    workers: leader === undefined ? [] : workersOf(leader),
    version: packageFacts().version,
    lastIndex: raft.lastIndex,
    commitIndex: raft.commitIndex,
    snapshotIndex: snapshot.index,
    nowMs: Date.now(),
    ...(leader !== undefined && {
      leaderSinceMs: leader.sinceMs,
      busy: master.group.self.slotMinutes.minutes,
      waits: waitsOf(leader),
    }),
  };
}

function membersOf(
  { group, listensOn }: ReportedMaster,
  { role, lastIndex, membership, peers }: RaftStatus,
): MemberStatus[] {
  const { addresses, id: member, currentLeader } = group.self;
  const roleOf = (id: MemberId): MemberRole =>
    membership.learners.includes(id) ? "learner" : "follower";
  const own = addresses.textOf(member);
  const self: MemberStatus = {
    member,
    address: own === "" ? listensOn() : own,
    role: role === "leader" ? "leader" : role === "follower" ? roleOf(member) : "candidate",
    isReachable: true,
    matchIndex: lastIndex,
  };
  if (currentLeader.leader === undefined) return [self];
  // Raft still sends to a removed member for a moment.
  const all = [...membership.voters, ...membership.learners];
  const others = peers
    .filter(({ id }) => all.includes(id))
    .map(
      ({ id, isResponsive, silentTicks, matchIndex }): MemberStatus => ({
        member: id,
        address: addresses.textOf(id),
        role: roleOf(id),
        isReachable: isResponsive,
        matchIndex,
        ...(!isResponsive && { silentMs: silentTicks * TICK_MS_DEFAULT }),
      }),
    );
  return [self, ...others].sort((a, b) => a.member - b.member);
}

/** The jobs in the worker's slots, one entry for each slot. */
function jobsOn({ running, slots }: WorkerState): JobId[] {
  return [...running].slice(0, slots).map(({ job }) => ownerOf(job));
}

function workersOf(leader: Leader): WorkerStatus[] {
  const excluded = new Map(leader.planner.excluded.map((each) => [each.worker, each]));
  const withJobs = leader.state.scheduler.workers.slots <= SLOTS_WITH_JOBS_MAX;
  const statusOfWorker = (
    worker: WorkerState,
    answeredMs: number,
    isLost: boolean,
  ): WorkerStatus => {
    const { name, address, slots, host, rack } = worker;
    const incarnation = incarnationOf(worker.id);
    const session = leader.roster.sessions.get(incarnation);
    const exclusion = isLost ? undefined : excluded.get(name);
    const liveState =
      exclusion !== undefined ? "excluded" : session === undefined ? "suspect" : "live";
    return {
      worker: name,
      incarnation,
      address,
      slots,
      host,
      rack,
      state: isLost ? "lost" : liveState,
      // Short attempts may wait at the worker for a slot.
      running: Math.min(slots, session?.attemptCount ?? 0),
      silentMs: Math.max(0, leader.nowMs - answeredMs),
      reason: exclusion === undefined ? "" : exclusionInWords(exclusion, leader.nowMs),
      ...session?.machine,
      ...(withJobs && worker.running.size > 0 && { jobs: jobsOn(worker) }),
    };
  };
  const { live } = leader.state.scheduler.workers;
  const all = [
    ...[...live.values()].map((worker) =>
      statusOfWorker(worker, leader.roster.answeredMs(incarnationOf(worker.id)), false),
    ),
    ...[...leader.roster.lost.values()].map(({ worker, answeredMs }) =>
      statusOfWorker(worker, answeredMs, true),
    ),
  ];
  // An answer holds at most `WORKERS_MAX` workers, so lost workers may be left out.
  return all.slice(0, WORKERS_MAX);
}
