/**
 * Finds the jobs that are waiting, and the reason: they wait for their turn to be planned on this
 * master, for the listing of their input, or for a slot.
 */

import { counted } from "../../../base/wording/numbers.ts";
import { idleCount, type JobState } from "../../../engine/scheduler/state.ts";
import { PAGE_JOBS_MAX } from "../../rpc/limits.ts";
import type { WaitingJob } from "../../rpc/wire/cluster.ts";
import type { Leader } from "../leader/leader.ts";
import { type ClusterJob, runningSteps } from "../state/cluster-state.ts";

type Wait = Pick<WaitingJob, "what" | "forWhat" | "sinceMs">;

/** The jobs that wait, in the order of their submission. */
export function waitsOf(leader: Leader): WaitingJob[] {
  const waits: WaitingJob[] = [];
  for (const job of leader.state.jobs.values()) {
    const wait = waits.length < PAGE_JOBS_MAX ? waitOf(leader, job) : undefined;
    if (wait !== undefined) waits.push({ job: job.id, name: job.spec.name, ...wait });
  }
  return waits;
}

/** Returns undefined if no part of the job is waiting. */
export function waitOf(leader: Leader, job: ClusterJob): Wait | undefined {
  const active = leader.activeJob(job.id);
  if (active === undefined) return undefined;
  const { running, submittedMs: sinceMs } = job;
  const planning = (forWhat: string): Wait => ({ what: "the job", forWhat, sinceMs });
  if (active.isQueued()) return planning("another job to end: the master has no memory to plan it");
  if (active.samples.size > 0 && running.length === 0) return planning("a sample of its input");
  if (running.length === 0 && job.steps.length === 0) return planning("the list of its input");
  for (const { step, tasks } of runningSteps(leader.state, job)) {
    const what = idleWork(tasks);
    const forWhat = what && whyNoSlot(leader, tasks);
    if (what === undefined || forWhat === undefined) continue;
    return { what, forWhat, sinceMs: step.journal?.beganMs ?? sinceMs };
  }
  return undefined;
}

/** Describes the idle tasks that could run now. Reduces that wait for maps do not count. */
function idleWork({ map, reduce, mapsBeforeReduces }: JobState): string | undefined {
  if (idleCount(map) > 0) return counted(idleCount(map), "map");
  if (map.completed < mapsBeforeReduces || idleCount(reduce) === 0) return undefined;
  return counted(idleCount(reduce), "reduce");
}

/** Says why the tasks have no slot. Undefined if slots are free: the tasks will get them soon. */
function whyNoSlot({ state, planner }: Leader, step: JobState): string | undefined {
  const { excluded } = planner;
  const { live } = state.scheduler.workers;
  const out = new Set(excluded.map(({ worker }) => worker));
  let [slots, running] = [0, 0];
  for (const worker of live.values()) {
    if (out.has(worker.name)) continue;
    slots += worker.slots;
    running += Math.min(worker.slots, worker.running.size);
  }
  if (slots === 0) return live.size === 0 ? "a worker" : "a worker that is not excluded";
  if (running < slots) return undefined;
  const others = [...state.scheduler.active.values()].filter((other) => other !== step);
  const isBehind = others.some(
    (other) => other.priority > step.priority && idleWork(other) !== undefined,
  );
  return isBehind ? `jobs of a higher priority than its ${step.priority}` : "a slot";
}
