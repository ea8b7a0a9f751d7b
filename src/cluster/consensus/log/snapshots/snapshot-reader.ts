/**
 * Reads a complete snapshot piece by piece. The file stays open, so it can be read to its end even
 * if a newer snapshot replaces it meanwhile. Its bytes were verified when the folder was opened. To
 * be sure that they are still intact, compare the checksum of all bytes, as the receiver of a
 * transfer does.
 */

import type { StoredSnapshot } from "../../raft/snapshot/stored-snapshot.ts";
import type { DiskFile } from "../disk/disk.ts";
import type { StorageStatus } from "../storage-status.ts";
import { SNAPSHOT_BYTES_OFFSET } from "./snapshot-file.ts";

export class SnapshotReader {
  readonly snapshot: StoredSnapshot;
  readonly #file: DiskFile;
  readonly #status: StorageStatus;

  constructor(snapshot: StoredSnapshot, file: DiskFile, status: StorageStatus) {
    this.snapshot = snapshot;
    this.#file = file;
    this.#status = status;
  }

  /**
   * Reads `bytesMax` bytes from `offset` on, or fewer at the end. The caller owns the returned
   * bytes.
   */
  read(offset: number, bytesMax: number): Promise<Uint8Array> {
    const length = Math.max(0, Math.min(bytesMax, this.snapshot.sizeBytes - offset));
    return this.#status.attempt("read a snapshot", async () => {
      const bytes = Buffer.alloc(length);
      await this.#file.read(bytes, SNAPSHOT_BYTES_OFFSET + offset);
      return bytes;
    });
  }

  /** Must be called once. Until then, the file takes up disk space even after it was replaced. */
  close(): Promise<void> {
    return this.#file.close();
  }
}
