/** What the leader's log says about jobs. It quotes no error, because that may show a record. */

import { show } from "../../../../base/wording/show.ts";
import type { ClusterEffect } from "../../state/cluster-effect.ts";
import type { ClusterJob } from "../../state/cluster-state.ts";
import type { LeaderContext } from "../leader-context.ts";

export function logJobEffect({ logEvent }: LeaderContext, effect: ClusterEffect): void {
  if (effect.type === "job-accepted") logEvent(effect.type, `${titleOf(effect.job)} is accepted.`);
  if (effect.type === "job-restarted")
    logEvent(effect.type, `${titleOf(effect.job)}: ${effect.message}`);
  if (effect.type !== "job-finished") return;
  const { job } = effect.run;
  const code = job.standing === "failed" ? ` (${job.ended?.event.error?.code})` : "";
  logEvent("job-ended", `${titleOf(job)} has ended: ${job.standing}${code}.`);
}

export function titleOf({ id, spec }: ClusterJob): string {
  return `Job ${id} (${show(spec.name)})`;
}
