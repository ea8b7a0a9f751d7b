/**
 * The bounds of a replica, which options can change. The Raft core and the log have their own
 * (raft/limits.ts, storage/limits.ts).
 */

const MIB = 1024 * 1024;

export interface ReplicaLimits {
  /** Commands that were proposed and are not applied yet. */
  readonly proposalsMax: number;
  /** Bytes of the proposed commands that the core has no room for yet. */
  readonly waitingBytesMax: number;
  /** Waiting reads. */
  readonly readsMax: number;
  /**
   * Chunks of snapshots that wait to be read from the disk and sent. If there are more, the new
   * ones are dropped.
   */
  readonly chunksWaitingMax: number;
  /** How long work may occupy the event loop at once. */
  readonly sliceMs: number;
  /**
   * No snapshot is due before the log has grown by this weight. An entry's weight is its size plus
   * a fixed overhead; see log-growth.ts.
   */
  readonly snapshotBytesMin: number;
  /** A snapshot is due at the latest when the log has grown by this weight, plus a random part. */
  readonly snapshotBytesMax: number;
  /** The weight of the last entries, which stay in the log after a snapshot. */
  readonly tailBytes: number;
}

export const REPLICA_LIMITS: ReplicaLimits = {
  proposalsMax: 20_000,
  waitingBytesMax: 64 * MIB,
  readsMax: 10_000,
  chunksWaitingMax: 256,
  sliceMs: 10,
  snapshotBytesMin: 8 * MIB,
  snapshotBytesMax: 256 * MIB,
  tailBytes: 4 * MIB,
};
