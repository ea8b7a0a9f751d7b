/**
 * Processes the Readys of the Raft core, one after the other. A Ready is a batch of data to
 * persist, messages to send and entries to apply; raft/ready.ts gives the order. Every input wakes
 * the loop, which runs in the next turn of the event loop. So inputs that arrive together are
 * processed together. Inputs that arrive while a Ready is being processed go into the next one.
 *
 * What always holds: a message is sent only after the data that it depends on is durable; one Ready
 * is processed at a time; after `stop` no new one is started.
 */

import type { LogIndex } from "../../../base/ids.ts";
import type { LogEntry } from "../raft/log/log-entry.ts";
import type { Message, OutgoingMessage } from "../raft/message.ts";
import type { Raft } from "../raft/raft.ts";
import type { Ready } from "../raft/ready.ts";
import { Applier, loadSnapshot } from "./applier.ts";
import type { Leadership } from "./leadership.ts";
import type { LogGrowth } from "./log-growth.ts";
import type { ReplicaParts } from "./options.ts";
import type { OwnSnapshots } from "./own-snapshots.ts";
import type { Proposals } from "./proposals.ts";
import type { Reads } from "./reads.ts";
import type { SnapshotSource } from "./snapshot-source.ts";
import type { Transport } from "./transport.ts";

/** The parts that take part in processing a Ready. */
export interface LoopParts {
  readonly raft: Raft;
  readonly transport: Transport;
  readonly leadership: Leadership;
  readonly growth: LogGrowth;
  readonly proposals: Proposals;
  readonly reads: Reads;
  readonly source: SnapshotSource;
  readonly snapshots: OwnSnapshots;
}

export class ReadyLoop {
  readonly #parts: ReplicaParts;
  readonly #loopParts: LoopParts;
  readonly #applier: Applier;
  #isWoken = false;
  #isStopped = false;
  #running: Promise<void> | undefined;

  constructor(parts: ReplicaParts, loopParts: LoopParts) {
    this.#parts = parts;
    this.#loopParts = loopParts;
    this.#applier = new Applier(parts, (entry) => this.#applied(entry));
  }

  /** Called after every input. */
  wake(): void {
    if (this.#isWoken || this.#isStopped) return;
    this.#isWoken = true;
    this.#parts.clock.soon(() => {
      this.#isWoken = false;
      if (!this.#isStopped) this.#turn();
    });
  }

  /** Starts no further work. */
  stop(): void {
    this.#isStopped = true;
  }

  /** Resolves when the current work is done. */
  async idle(): Promise<void> {
    await this.#running;
  }

  #turn(): void {
    try {
      this.#loopParts.reads.ask();
      if (this.#running !== undefined) this.#send(this.#loopParts.raft.takeMessages());
      else {
        this.#running = this.#run().finally(() => {
          this.#running = undefined;
        });
      }
    } catch (thrown) {
      this.#parts.fail(thrown);
    }
  }

  async #run(): Promise<void> {
    const { raft, snapshots } = this.#loopParts;
    try {
      while (!this.#isStopped) {
        if (snapshots.isDue) await snapshots.step();
        if (this.#isStopped || !raft.hasReady()) break;
        await this.#process(raft.ready());
      }
    } catch (thrown) {
      this.#parts.fail(thrown);
    }
  }

  async #process(ready: Ready): Promise<void> {
    const { raft, leadership, proposals, reads } = this.#loopParts;
    const { persist, softState } = ready;
    // This comes first, so that this member does not act as the leader while it applies another
    // leader's entries.
    if (softState !== undefined && leadership.update(softState)) {
      proposals.leadershipLost(leadership.known);
    }
    this.#send(ready.messages);
    if (persist !== undefined) {
      this.#logged(persist.entries);
      const { isSnapshotDamaged } = await this.#parts.log.persist(persist);
      if (isSnapshotDamaged) this.#damaged();
      if (persist.recovered) this.#parts.recovered();
    }
    this.#send(ready.messagesAfterPersist);
    if (persist?.snapshot !== undefined) await this.#load(persist.snapshot.meta.index);
    await this.#applier.apply(ready.committed);
    for (const outcome of ready.reads) reads.ended(outcome);
    raft.advance();
    proposals.proposeWaiting();
  }

  #logged(entries: readonly LogEntry[]): void {
    const { onLogged } = this.#parts;
    if (onLogged === undefined) return;
    for (const { kind, data } of entries) if (kind === "command") onLogged(data);
  }

  #damaged(): void {
    this.#loopParts.raft.snapshotDamaged();
    this.#parts.trouble("A received snapshot is damaged. It is fetched again.");
  }

  async #load(index: LogIndex): Promise<void> {
    await loadSnapshot(this.#parts, index);
    this.#loopParts.growth.restart(index, this.#parts.log.snapshot.sizeBytes);
  }

  #applied(entry: LogEntry): void {
    const { growth, leadership, proposals } = this.#loopParts;
    growth.applied(entry);
    leadership.applied(entry);
    proposals.applied(entry, leadership.known);
  }

  #send(messages: readonly (Message | OutgoingMessage)[]): void {
    for (const message of messages) {
      if ("byteCount" in message) this.#loopParts.source.send(message);
      else this.#loopParts.transport.send(message);
    }
  }
}
