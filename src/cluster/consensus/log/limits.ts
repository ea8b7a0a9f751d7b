/**
 * The bounds of the storage. `PAYLOAD_BYTES_MAX` is part of the file format, because readers reject
 * larger records. The others may change from version to version.
 */

const KIB = 1024;
const MIB = 1024 * KIB;

/** The maximum size of one entry's data. A record that claims to have more is damaged. */
export const PAYLOAD_BYTES_MAX = 64 * MIB;
/** The size of one read, when a whole file is read. */
export const READ_BYTES = 1 * MIB;
/** The largest unit that a disk loses at once. */
export const PAGE_BYTES = 4096;
/** A buffer that has grown beyond this is released after use. */
export const BUFFER_BYTES_KEPT = 4 * MIB;
/**
 * A snapshot file is synced whenever this many bytes are unsynced. A single long fsync at its end
 * would delay the fsyncs of the log.
 */
export const SNAPSHOT_DIRTY_BYTES_MAX = 8 * MIB;
/** The maximum length of a cluster's name. */
export const CLUSTER_CHARS_MAX = 64;

/** Tests lower these bounds, to reach them quickly. */
export interface StorageLimits {
  /**
   * The size at which a segment ends and a new one begins. A segment may exceed it by one batch.
   */
  readonly segmentBytes: number;
  /** How many zeros are written at a time after the end of the log; see segment-writer.ts. */
  readonly preallocationBytes: number;
  /** The size of a batch that shares one fsync. A larger request is written alone. */
  readonly batchBytesMax: number;
  /** How many calls of `persist` may wait for the disk. */
  readonly requestsWaitingMax: number;
}

export const STORAGE_LIMITS: StorageLimits = {
  segmentBytes: 16 * MIB,
  preallocationBytes: 1 * MIB,
  batchBytesMax: 8 * MIB,
  requestsWaitingMax: 10_000,
};
