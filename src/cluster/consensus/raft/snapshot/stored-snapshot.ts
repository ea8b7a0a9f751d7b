/**
 * Describes a stored snapshot by its metadata and by the size and checksum of its bytes. The
 * consensus core never sees the bytes. It only decides which member needs which part; the code
 * around it reads and writes the bytes.
 */

import type { SnapshotMeta } from "../log/log-entry.ts";

/** A complete snapshot that is durable on some member. */
export interface StoredSnapshot {
  readonly meta: SnapshotMeta;
  readonly sizeBytes: number;
  /**
   * The checksum of all its bytes. Two members may encode the same state as different bytes. So if
   * a new leader continues the transfer of a former leader, the transfer only resumes if index,
   * term, size and checksum are the same.
   */
  readonly checksum: number;
}

/** Whether two descriptions stand for the same bytes. */
export function isSameSnapshot(a: StoredSnapshot, b: StoredSnapshot): boolean {
  return (
    a.meta.index === b.meta.index &&
    a.meta.term === b.meta.term &&
    a.sizeBytes === b.sizeBytes &&
    a.checksum === b.checksum
  );
}
