/**
 * A crash or a suspension that waits for a bad moment of a machine, which chance alone would rarely
 * hit.
 */

import {
  type ClusterJob,
  type ClusterState,
  stepJobId,
} from "../../../src/cluster/master/state/cluster-state.ts";
import type { Chance } from "../../storage/support/chance.ts";
import type { Cluster } from "../cluster/cluster.ts";
import type { SimulatedMaster } from "../cluster/simulated-master.ts";
import type { SimulatedWorker } from "../cluster/simulated-worker.ts";
import { GRAPH, unpackWorkload } from "../workload/workload.ts";
import type { FaultSequence } from "./fault-sequence.ts";

/** The master for which the moment is now, if there is one. */
type Moment = (cluster: Cluster) => SimulatedMaster | undefined;

/**
 * Names have changed in a folder, and a power failure may undo some of these changes: those of one
 * replaced file, or of several.
 */
const NAMES_CHANGED: readonly Moment[] = [1, 2].map(
  (namesMin) =>
    ({ masters }) =>
      masters.find(({ host, machine }) => host.isUp && machine.changedNames > namesMin),
);

const MOMENTS: readonly Moment[] = [
  // Commands are on their way to a majority.
  ({ directory: { leader } }) =>
    (leader?.incarnation?.replica.status().proposals ?? 0) > 0 ? leader : undefined,
  // The disk has not confirmed a write yet.
  ({ directory: { leader } }) => (leader?.isSyncing === true ? leader : undefined),
  // A snapshot is being written.
  ({ masters }) =>
    masters.find(({ incarnation }) => incarnation?.replica.status().snapshot.isUnderWay === true),
  // A snapshot is being received.
  ({ masters }) =>
    masters.find(({ incarnation }) => incarnation?.replica.status().raft.incoming !== undefined),
  // All tasks of a job are completed, and its output is not published yet.
  ({ directory: { leader }, scheduling: { state }, folder }) => {
    const isBetween = [...state.jobs.values()].some(
      (job) => !job.ended && !folder.hasFolder(job.spec.output) && isDone(state, job),
    );
    return isBetween ? leader : undefined;
  },
  // The output of a job is published, and the log does not say so yet.
  ({ directory: { leader }, scheduling, folder }) => {
    const jobs = [...scheduling.state.jobs.values()];
    const isBetween = jobs.some((job) => !job.ended && folder.hasFolder(job.spec.output));
    return isBetween ? leader : undefined;
  },
  ...NAMES_CHANGED,
  // Two masters are candidates, or one that was never elected is.
  ({ masters }) =>
    masters.find(({ incarnation }) => incarnation?.replica.status().raft.role === "candidate"),
];

/** Whether the last step of a job is done, by the log. */
function isDone({ scheduler }: ClusterState, { id, spec, steps, running }: ClusterJob): boolean {
  const workload = unpackWorkload(spec.params);
  if (workload.isGraph) return steps.length === workload.steps * GRAPH.flat().length;
  const last = workload.steps - 1;
  const [current] = running;
  if (current === undefined) return steps.length > last;
  const { label } = current;
  return label.step === last && scheduler.jobs.get(stepJobId({ id }, label))?.status === "done";
}

export class ConditionalFault implements FaultSequence {
  readonly #cluster: Cluster;
  readonly #causeIfDue: () => boolean;
  readonly #untilMs: number;

  private constructor(cluster: Cluster, untilMs: number, causeIfDue: () => boolean) {
    this.#cluster = cluster;
    this.#untilMs = untilMs;
    this.#causeIfDue = causeIfDue;
  }

  /** Waits for a bad moment of a master. */
  static onMaster(
    cluster: Cluster,
    chance: Chance,
    untilMs: number,
    cause: (master: SimulatedMaster, losesPower: boolean) => void,
  ): ConditionalFault {
    const moment = chance.pick(MOMENTS);
    // The death of a process alone undoes no change of names.
    const losesPower = chance.oneIn(2) || NAMES_CHANGED.includes(moment);
    return new ConditionalFault(cluster, untilMs, () => {
      const master = moment(cluster);
      if (master !== undefined) cause(master, losesPower);
      return master !== undefined;
    });
  }

  /** Waits until a worker has written half of a reduce's output to the shared folder. */
  static onWriter(
    cluster: Cluster,
    untilMs: number,
    cause: (worker: SimulatedWorker) => void,
  ): ConditionalFault {
    return new ConditionalFault(cluster, untilMs, () => {
      const worker = cluster.workers.find(({ incarnation }) => incarnation?.isWriting === true);
      if (worker !== undefined) cause(worker);
      return worker !== undefined;
    });
  }

  isOver(): boolean {
    return this.#causeIfDue() || this.#cluster.world.nowMs > this.#untilMs;
  }
}
