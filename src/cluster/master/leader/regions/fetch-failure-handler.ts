/**
 * Handles the reports of reduces that could not fetch a region.
 */

import { workerId } from "../../../../base/ids.ts";
import { FetchFailures } from "../../../../engine/scheduler/liveness/fetch-failures.ts";
import type { FetchFailed } from "../../../rpc/wire/from-worker.ts";
import { incarnationOf } from "../../state/cluster-state.ts";
import type { LeaderContext } from "../leader-context.ts";
import type { WorkerRoster } from "../workers/worker-roster.ts";
import type { WorkerSession } from "../workers/worker-session.ts";
import type { RegionAnnouncer } from "./region-announcer.ts";

export class FetchFailureHandler {
  readonly #context: LeaderContext;
  readonly #roster: WorkerRoster;
  readonly #regions: RegionAnnouncer;
  readonly #failures = new FetchFailures();

  constructor(context: LeaderContext, roster: WorkerRoster, regions: RegionAnnouncer) {
    this.#context = context;
    this.#roster = roster;
    this.#regions = regions;
  }

  /**
   * Decides whether to retry the fetch or to rerun the map. The decision applies to all reduces.
   */
  failed({ incarnation }: WorkerSession, { producer, reason, message }: FetchFailed): void {
    const { job, phase, task, attempt } = producer;
    const { scheduler } = this.#context.state;
    const state = scheduler.jobs.get(job);
    if (state === undefined || phase !== "map") return;
    const report = { job, task, attempt, reducer: workerId(incarnation), reason };
    const decision = this.#failures.decide(scheduler, report, (worker) =>
      this.#roster.sessions.has(incarnationOf(worker)),
    );
    if (decision === "known") return;
    // The failure may have been temporary: the reduce gets the same location again.
    if (decision === "try-again") return this.#regions.announceOne(state, task);
    this.#context.logEvent("map-output-lost", `A map output is lost: ${message}`);
    this.#context.propose({ type: "lose-map-output", job, task, attempt });
  }
}
