/**
 * What a leader knows about one other member, and how it sends to that member:
 *
 * - `probe`: the leader does not know how far the logs match. It sends one append at a time, until
 *   one is accepted.
 * - `replicate`: the leader knows how far the logs match. It sends appends without waiting for
 *   answers (dissertation, 10.2.2), within the window of `inFlight`.
 * - `snapshot`: the entries that the member needs are compacted. The leader sends a snapshot, and
 *   no appends.
 *
 * What always holds: `matchIndex < nextIndex`; `matchIndex` only increases (Raft, figure 2), except
 * for a member that returns without its log (see recovery.ts).
 */

import { type LogIndex, logIndex } from "../../../../base/ids.ts";
import { maxIndex, NO_INDEX } from "../log/log-entry.ts";
import type { CatchUp } from "../membership/catch-up.ts";
import type { SnapshotTransfer } from "../snapshot/snapshot-transfer.ts";
import type { InFlight } from "./in-flight.ts";

export type SendMode =
  /**
   * `isWaiting`: the probe has not been answered. The answer to a later heartbeat resets this,
   * because the probe may be lost.
   */
  | { readonly kind: "probe"; isWaiting: boolean }
  | { readonly kind: "replicate"; readonly inFlight: InFlight }
  | { readonly kind: "snapshot"; readonly transfer: SnapshotTransfer };

export class PeerProgress {
  /**
   * The member's log matches the leader's up to here, and is durable (Raft, figure 2: matchIndex).
   */
  matchIndex: LogIndex = NO_INDEX;
  /** The next entry to send (Raft, figure 2: nextIndex). */
  nextIndex: LogIndex;
  mode: SendMode = { kind: "probe", isWaiting: false };
  /**
   * When the member answered last, in ticks of the leader. Before the first answer, this is when
   * the leader began to send to it.
   */
  lastAnswerTick: number;
  /** The latest round of reads in which the member confirmed the leader (dissertation, 6.4). */
  confirmedRound = 0;
  /**
   * The member lost its log, and counts towards no majority until it has the entry at `index` (see
   * recovery.ts).
   */
  recovery: { readonly id: number; readonly index: LogIndex } | undefined;
  /** Only for a learner. */
  catchUp: CatchUp | undefined;
  /**
   * For a removed member: the leader sends to it until this tick, so that it learns of its removal.
   */
  sendUntilTick: number | undefined;

  constructor(nextIndex: LogIndex, tick: number) {
    this.nextIndex = nextIndex;
    this.lastAnswerTick = tick;
  }

  /** Switches to one append at a time, from an entry where the logs may match. */
  probeFrom(nextIndex: LogIndex): void {
    this.mode = { kind: "probe", isWaiting: false };
    this.nextIndex = maxIndex(nextIndex, logIndex(this.matchIndex + 1));
  }

  replicate(inFlight: InFlight): void {
    this.mode = { kind: "replicate", inFlight };
    this.nextIndex = logIndex(this.matchIndex + 1);
  }

  sendSnapshot(transfer: SnapshotTransfer): void {
    this.mode = { kind: "snapshot", transfer };
    this.nextIndex = logIndex(transfer.snapshot.meta.index + 1);
  }

  /** Records that the member's log matches up to `index`. */
  acknowledge(index: LogIndex): void {
    this.matchIndex = maxIndex(this.matchIndex, index);
    this.nextIndex = maxIndex(this.nextIndex, logIndex(index + 1));
    if (this.mode.kind === "replicate") this.mode.inFlight.acknowledge(index);
  }

  /**
   * Whether a rejection contains new information. A late one does not: it answers an append before
   * the last probe, or is about entries that match by now.
   */
  isNewRejection(rejectedIndex: LogIndex): boolean {
    if (rejectedIndex <= this.matchIndex || this.mode.kind === "snapshot") return false;
    return this.mode.kind === "replicate" || rejectedIndex === this.nextIndex - 1;
  }

  /** Resets the progress of a member that lost its log. */
  forget(): void {
    this.matchIndex = NO_INDEX;
    this.mode = { kind: "probe", isWaiting: false };
  }
}
