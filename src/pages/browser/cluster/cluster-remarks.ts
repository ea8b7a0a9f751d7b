/** Describes the problems of a cluster, one sentence each. The page shows the first three. */

import { durationInWords } from "../../../base/wording/duration.ts";
import { counted } from "../../../base/wording/numbers.ts";
import type { RichText } from "../../../history/finding.ts";
import type { LedCluster } from "../../api.ts";
import { percent } from "../words/numbers.ts";

const DISK_FULL_MIN = 0.9;

export function remarksOn({ members, workers, waits = [] }: LedCluster): readonly RichText[] {
  const live = workers.filter(({ state }) => state === "live");
  if (live.length === 0) {
    const waiting = new Set(waits.map(({ job }) => job)).size;
    const jobs =
      waiting === 0 ? "" : `, so ${counted(waiting, "job")} ${waiting === 1 ? "waits" : "wait"}`;
    return [
      [{ strong: `No worker is here${jobs}.` }],
      ["Start one on any machine that sees the same files:"],
    ];
  }
  const remarks: RichText[] = [];
  for (const { worker } of workers.filter(({ state }) => state === "excluded"))
    remarks.push([
      { strong: `${worker} gets no tasks` },
      ", because attempts get lost there and not elsewhere.",
    ]);
  for (const { worker, silentMs } of workers.filter(({ state }) => state === "suspect"))
    remarks.push([{ strong: `${worker} has not answered for ${durationInWords(silentMs)}.` }]);
  for (const { member, silentMs } of members.filter(({ isReachable }) => !isReachable)) {
    const since = silentMs === undefined ? "does not answer" : silence(silentMs);
    remarks.push([`Master ${member} ${since}; the others go on without it.`]);
  }
  for (const { worker, disk = 0 } of live)
    if (disk > DISK_FULL_MIN) remarks.push([`The disk of ${worker} is ${percent(disk)} full.`]);
  return remarks.length > 0 ? remarks : [[{ strong: "All masters and workers are healthy." }]];
}

function silence(ms: number): string {
  return `has not answered for ${durationInWords(ms)}`;
}
