/**
 * Converts the cluster's status, and requests to replace a master, to and from protocol buffers.
 */

import type { Incarnation, JobId, MemberId, Term, WorkerName } from "../../../base/ids.ts";
import { SLOTS_MAX, WORKERS_MAX } from "../../../base/limits.ts";
import * as wire from "../generated/sheaf/v1/cluster.ts";
import { BUSY_MINUTES_MAX, LINE_CHARS_MAX, MEMBERS_MAX, PAGE_JOBS_MAX } from "../limits.ts";
import {
  incarnationFromWire,
  jobFromWire,
  memberFromWire,
  termFromWire,
  workerFromWire,
} from "./attempt.ts";
import { address, choice, count, ifDefined, list, numberOf, text } from "./checks.ts";
import { emptyMessageCodec, messageCodec } from "./message-codec.ts";
import { machineFromWire } from "./metrics.ts";

/** The state of the cluster, as one master knows it. */
export interface ClusterStatus {
  readonly leader: MemberId | undefined;
  readonly term: Term;
  readonly members: readonly MemberStatus[];
  readonly workers: readonly WorkerStatus[];
  readonly version: string;
  /** The last entry in the log of the master that answers. */
  readonly lastIndex: number;
  /** The last entry that this master knows to be committed. */
  readonly commitIndex: number;
  /** The last entry that the snapshot of this master covers. */
  readonly snapshotIndex: number;
  /** The clock of the master that answers, in milliseconds since 1970. */
  readonly nowMs?: number;
  /** Since when this master leads, if it does. */
  readonly leaderSinceMs?: number;
  /** The slot usage in each minute of the last hour, the oldest first. */
  readonly busy?: readonly BusySlots[];
  readonly waits?: readonly WaitingJob[];
}

/** The average numbers of busy slots and of all slots during one minute. */
export interface BusySlots {
  readonly running: number;
  readonly slots: number;
}

/** A job that has to wait, and the reason. */
export interface WaitingJob {
  readonly job: JobId;
  readonly name: string;
  /** The waiting work, for display: `72 maps`. */
  readonly what: string;
  /** The missing resource, for display: `a slot`. */
  readonly forWhat: string;
  readonly sinceMs: number;
}

export type MemberRole = "unknown" | "leader" | "follower" | "candidate" | "learner";

export interface MemberStatus {
  readonly member: MemberId;
  /** "host:port". */
  readonly address: string;
  readonly role: MemberRole;
  readonly isReachable: boolean;
  /** The last log entry that the member is known to have. */
  readonly matchIndex: number;
  /** The time since it last answered; absent if it is reachable. */
  readonly silentMs?: number;
}

export type WorkerStanding = "live" | "suspect" | "lost" | "excluded";

export interface WorkerStatus {
  readonly worker: WorkerName;
  readonly incarnation: Incarnation;
  /** "host:port". */
  readonly address: string;
  readonly state: WorkerStanding;
  readonly slots: number;
  readonly running: number;
  /** The time since the worker last answered a ping. */
  readonly silentMs: number;
  readonly host: string;
  readonly rack: string;
  /** Why it is excluded; empty if it is not. */
  readonly reason: string;
  /** See `MachineLoad`. */
  readonly load?: number;
  readonly memory?: number;
  readonly disk?: number;
  /** The jobs in its busy slots, one entry for each slot. */
  readonly jobs?: readonly JobId[];
}

/** The replacement of one master by another. */
export interface Replacement {
  readonly old: MemberId;
  readonly new: MemberId;
  /** The address of the new master, "host:port". */
  readonly newAddress: string;
}

const ROLES: Readonly<Record<MemberRole, wire.MemberRole>> = {
  unknown: wire.MemberRole.UNSPECIFIED,
  leader: wire.MemberRole.LEADER,
  follower: wire.MemberRole.FOLLOWER,
  candidate: wire.MemberRole.CANDIDATE,
  learner: wire.MemberRole.LEARNER,
};

const STATES: Readonly<Record<WorkerStanding, wire.WorkerState>> = {
  live: wire.WorkerState.LIVE,
  suspect: wire.WorkerState.SUSPECT,
  lost: wire.WorkerState.LOST,
  excluded: wire.WorkerState.EXCLUDED,
};

function statusToWire(status: ClusterStatus): wire.StatusResponse {
  return {
    leaderId: status.leader,
    term: status.term,
    members: status.members.map(memberStatusToWire),
    workers: status.workers.map(workerStatusToWire),
    version: status.version,
    lastIndex: status.lastIndex,
    commitIndex: status.commitIndex,
    snapshotIndex: status.snapshotIndex,
    nowMs: status.nowMs ?? 0,
    leaderSinceMs: status.leaderSinceMs,
    busy: (status.busy ?? []).map((minute) => ({ ...minute })),
    waits: (status.waits ?? []).map(({ job, ...rest }) => ({ jobId: job, ...rest })),
  };
}

function workerStatusToWire(status: WorkerStatus): wire.WorkerStatus {
  const { worker, state, silentMs, load, memory, disk, jobs = [], ...rest } = status;
  return {
    ...rest,
    workerName: worker,
    state: numberOf(state, STATES),
    silentMs: Math.round(silentMs),
    machine: load === undefined ? undefined : { load, memory: memory ?? 0, disk },
    jobIds: [...jobs],
  };
}

function statusFromWire(status: wire.StatusResponse): ClusterStatus {
  const { leaderId } = status;
  return {
    leader: leaderId === undefined ? undefined : memberFromWire("leader_id", leaderId),
    term: termFromWire("term", status.term),
    members: membersFromWire(status.members),
    workers: list("workers", status.workers, WORKERS_MAX, workerStatusFromWire),
    version: text("version", status.version),
    lastIndex: count("last_index", status.lastIndex),
    commitIndex: count("commit_index", status.commitIndex),
    snapshotIndex: count("snapshot_index", status.snapshotIndex),
    // Masters of an older version do not send these fields.
    ...(status.nowMs > 0 && {
      nowMs: count("now_ms", status.nowMs),
      ...ifDefined("leaderSinceMs", status.leaderSinceMs),
      busy: list("busy", status.busy, BUSY_MINUTES_MAX, (_, minute) => ({ ...minute })),
      waits: list("waits", status.waits, PAGE_JOBS_MAX, waitingFromWire),
    }),
  };
}

function waitingFromWire(field: string, waiting: wire.WaitingJob): WaitingJob {
  return {
    job: jobFromWire(`${field}.job_id`, waiting.jobId),
    name: text(`${field}.name`, waiting.name),
    what: text(`${field}.what`, waiting.what),
    forWhat: text(`${field}.for_what`, waiting.forWhat),
    sinceMs: count(`${field}.since_ms`, waiting.sinceMs),
  };
}

function memberStatusToWire(status: MemberStatus): wire.MemberStatus {
  const { member, role, ...rest } = status;
  return { silentMs: undefined, ...rest, memberId: member, role: numberOf(role, ROLES) };
}

function membersFromWire(members: readonly wire.MemberStatus[]): MemberStatus[] {
  return list("members", members, MEMBERS_MAX, (field, status) => ({
    member: memberFromWire(`${field}.member_id`, status.memberId),
    address: address(`${field}.address`, status.address),
    role: choice(`${field}.role`, status.role, ROLES),
    isReachable: status.isReachable,
    matchIndex: count(`${field}.match_index`, status.matchIndex),
    ...ifDefined("silentMs", status.silentMs),
  }));
}

function workerStatusFromWire(field: string, status: wire.WorkerStatus): WorkerStatus {
  return {
    worker: workerFromWire(`${field}.worker_name`, status.workerName),
    incarnation: incarnationFromWire(`${field}.incarnation`, status.incarnation),
    address: address(`${field}.address`, status.address),
    state: choice(`${field}.state`, status.state, STATES),
    slots: count(`${field}.slots`, status.slots, SLOTS_MAX),
    running: count(`${field}.running`, status.running, SLOTS_MAX),
    silentMs: count(`${field}.silent_ms`, status.silentMs),
    host: text(`${field}.host`, status.host),
    rack: text(`${field}.rack`, status.rack),
    reason: text(`${field}.reason`, status.reason, LINE_CHARS_MAX),
    ...machineFromWire(`${field}.machine`, status.machine),
    ...(status.jobIds.length > 0 && {
      jobs: list(`${field}.job_ids`, status.jobIds, SLOTS_MAX, jobFromWire),
    }),
  };
}

function replacementToWire(replacement: Replacement): wire.ReplaceRequest {
  return {
    oldMemberId: replacement.old,
    newMemberId: replacement.new,
    newAddress: replacement.newAddress,
  };
}

function replacementFromWire(request: wire.ReplaceRequest): Replacement {
  return {
    old: memberFromWire("old_member_id", request.oldMemberId),
    new: memberFromWire("new_member_id", request.newMemberId),
    newAddress: address("new_address", request.newAddress),
  };
}

export const statusRequestCodec = emptyMessageCodec(wire.StatusRequest, {});

export const statusCodec = messageCodec<ClusterStatus, wire.StatusResponse>(
  wire.StatusResponse,
  statusToWire,
  statusFromWire,
);

export const replaceCodec = messageCodec<Replacement, wire.ReplaceRequest>(
  wire.ReplaceRequest,
  replacementToWire,
  replacementFromWire,
);

export const replacedCodec = messageCodec<readonly MemberStatus[], wire.ReplaceResponse>(
  wire.ReplaceResponse,
  (members) => ({ members: members.map(memberStatusToWire) }),
  ({ members }) => membersFromWire(members),
);
