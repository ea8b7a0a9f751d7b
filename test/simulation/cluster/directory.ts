/**
 * Finds masters, and the region servers of workers, by their addresses.
 */

import type { Message } from "../../../src/cluster/consensus/raft/message.ts";
import type { SimulatedMaster } from "./simulated-master.ts";
import type { SimulatedWorker } from "./simulated-worker.ts";

/** Delays some messages between masters, just before they arrive. */
export interface Interceptor {
  /** Whether it delays a message. It then calls `deliver` to deliver it. */
  takes(message: Message, deliver: () => void): boolean;
}

export class Directory {
  readonly masters = new Map<string, SimulatedMaster>();
  readonly workers = new Map<string, SimulatedWorker>();
  readonly interceptors = new Set<Interceptor>();

  /** The masters that believe that they lead. */
  get leaders(): SimulatedMaster[] {
    return [...this.masters.values()].filter(({ incarnation }) => incarnation?.leads === true);
  }

  /** The leader of the latest term. */
  get leader(): SimulatedMaster | undefined {
    const termOf = ({ incarnation }: SimulatedMaster) =>
      incarnation?.replica.status().raft.term ?? 0;
    return this.leaders.sort((a, b) => termOf(b) - termOf(a))[0];
  }
}
