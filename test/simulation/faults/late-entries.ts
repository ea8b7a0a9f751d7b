/**
 * Entries to a follower are delayed until the leader has removed them from its log and sends a
 * snapshot instead. When the snapshot has fully arrived, those entries arrive that were sent before
 * their commitment was known. They reach further than the snapshot, and do not say that they are
 * committed.
 */

import type { Append, Message } from "../../../src/cluster/consensus/raft/message.ts";
import type { Cluster } from "../cluster/cluster.ts";
import type { Interceptor } from "../cluster/directory.ts";
import type { SimulatedMaster } from "../cluster/simulated-master.ts";
import type { FaultSequence } from "./fault-sequence.ts";

/** Some are sent again with each heartbeat, so the latest are enough. */
const HELD_MAX = 200;

export class LateEntries implements FaultSequence, Interceptor {
  readonly #cluster: Cluster;
  readonly #untilMs: number;
  readonly #follower: SimulatedMaster | undefined;
  readonly #held: { readonly append: Append; readonly deliver: () => void }[] = [];

  constructor(cluster: Cluster, untilMs: number) {
    this.#cluster = cluster;
    this.#untilMs = untilMs;
    const { directory, masters } = cluster;
    this.#follower = masters.find((master) => master !== directory.leader && master.host.isUp);
    directory.interceptors.add(this);
  }

  takes(message: Message, deliver: () => void): boolean {
    if (message.to !== this.#follower?.member || message.type !== "append") return false;
    // An append without entries is a probe. Its answer tells the leader that the entries are
    // missing.
    if (message.entries.length === 0) return false;
    this.#held.push({ append: message, deliver });
    if (this.#held.length > HELD_MAX) this.#held.shift();
    return true;
  }

  isOver(): boolean {
    const { world, directory } = this.#cluster;
    const incarnation = this.#follower?.incarnation;
    const incoming = incarnation?.replica.status().raft.incoming;
    const isThere = incoming !== undefined && incoming.receivedBytes === incoming.sizeBytes;
    if (!isThere && world.nowMs < this.#untilMs && this.#follower !== undefined) return false;
    directory.interceptors.delete(this);
    if (!isThere) return true;
    const late = this.#held.filter(({ append }) => append.commitIndex < incoming.index);
    incarnation!.process.run(() => {
      for (const { deliver } of late) deliver();
    });
    return true;
  }
}
