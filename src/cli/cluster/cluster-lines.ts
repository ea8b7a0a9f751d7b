/** Formats the state of a cluster as tables for the terminal: masters, then workers. */

import { durationInWords } from "../../base/wording/duration.ts";
import { counted, withCommas } from "../../base/wording/numbers.ts";
import type { MasterAnswer } from "../../cluster/client/cluster-state.ts";
import type {
  ClusterStatus,
  MemberStatus,
  WorkerStanding,
  WorkerStatus,
} from "../../cluster/rpc/wire/cluster.ts";
import { type Line, span } from "../display/line.ts";
import { type Column, type DisplayCell, tableLines } from "../display/table.ts";
import type { Style } from "../display/theme.ts";

/** The state of the cluster as its leader knows it. */
export function statusLines(status: ClusterStatus): Line[] {
  const { members, workers, term, version, lastIndex, commitIndex, snapshotIndex } = status;
  const live = workers.filter(({ state }) => state === "live");
  const slots = live.reduce((sum, worker) => sum + worker.slots, 0);
  const running = live.reduce((sum, worker) => sum + worker.running, 0);
  const facts = [
    counted(members.length, "master"),
    `${counted(live.length, "live worker")}`,
    `${running} of ${counted(slots, "slot")} busy`,
    `term ${withCommas(term)}`,
    `log ${withCommas(lastIndex)}, committed ${withCommas(commitIndex)}, snapshot ${withCommas(snapshotIndex)}`,
    `Sheaf ${version}`,
  ];
  return [
    [span(facts.join(", "))],
    [],
    ...memberLines(members),
    ...(workers.length === 0 ? [] : [[], ...workerLines(workers)]),
  ];
}

const MEMBER_COLUMNS: readonly Column[] = [
  { title: "MASTER", align: "right" },
  { title: "ADDRESS" },
  { title: "ROLE" },
  { title: "REACHABLE" },
  { title: "LOG", align: "right" },
  { title: "BEHIND", align: "right" },
];

/** A master, and how many entries its log lags behind the longest known log. */
export interface LaggingMember extends MemberStatus {
  readonly behind: number;
}

/** Adds each master's lag. */
export function withLag(members: readonly MemberStatus[]): LaggingMember[] {
  const last = members.reduce((max, { matchIndex }) => Math.max(max, matchIndex), 0);
  return members.map((it) => ({ ...it, behind: last - it.matchIndex }));
}

/** The table of masters. */
export function memberLines(members: readonly MemberStatus[]): Line[] {
  const rows = withLag(members).map((it): DisplayCell[] => [
    String(it.member),
    it.address,
    it.role === "leader" ? [it.role, "strong"] : it.role,
    it.isReachable ? "yes" : ["no", "bad"],
    withCommas(it.matchIndex),
    withCommas(it.behind),
  ]);
  return tableLines(MEMBER_COLUMNS, rows);
}

const WORKER_COLUMNS: readonly Column[] = [
  { title: "WORKER" },
  { title: "STATE" },
  { title: "BUSY", align: "right" },
  { title: "HEARD", align: "right" },
  { title: "ADDRESS" },
  { title: "HOST" },
  { title: "RACK" },
  { title: "" },
];

const STYLES: Readonly<Record<WorkerStanding, Style>> = {
  live: "good",
  suspect: "warning",
  lost: "bad",
  excluded: "warning",
};

function workerLines(workers: readonly WorkerStatus[]): Line[] {
  const rows = workers.map((it): DisplayCell[] => [
    it.worker,
    [it.state, STYLES[it.state]],
    it.state === "lost" ? "-" : `${it.running}/${it.slots}`,
    `${durationInWords(it.silentMs)} ago`,
    it.address,
    it.host || "-",
    it.rack || "-",
    it.reason,
  ]);
  return tableLines(WORKER_COLUMNS, rows);
}

const ANSWER_COLUMNS: readonly Column[] = [
  { title: "ADDRESS" },
  { title: "MASTER", align: "right" },
  { title: "ROLE" },
  { title: "TERM", align: "right" },
  { title: "LOG", align: "right" },
  { title: "" },
];

/** The table for a cluster without a leader. It shows each master's own state. */
export function leaderlessLines(answers: readonly MasterAnswer[]): Line[] {
  const rows = answers.map(({ peer, status, reason }): DisplayCell[] => {
    if (status === undefined) return [peer, "-", ["no answer", "bad"], "-", "-", reason ?? ""];
    // A master that does not lead reports only itself.
    const own = status.members[0];
    const role = own?.role ?? "unknown";
    const log = own === undefined ? "-" : withCommas(own.matchIndex);
    return [peer, String(own?.member ?? "-"), role, withCommas(status.term), log, ""];
  });
  return tableLines(ANSWER_COLUMNS, rows);
}
