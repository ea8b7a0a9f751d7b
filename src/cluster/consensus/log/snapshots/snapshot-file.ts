/**
 * The file of a snapshot: a header page that describes the snapshot, followed by its bytes.
 *
 * For a snapshot of this member's own state, the page is written last. For a received one, it is
 * written at the start, and updated after each fsync with the number of durable bytes. So the
 * transfer can continue after a crash. When everything is durable, the file gets its final name.
 *
 * The bytes are written with many small fsyncs, because one long fsync at the end would delay the
 * fsyncs of the log.
 */

import { crc32 } from "node:zlib";
import type { SnapshotMeta } from "../../raft/log/log-entry.ts";
import type { StoredSnapshot } from "../../raft/snapshot/stored-snapshot.ts";
import { createAnew, type Disk, type DiskFile } from "../disk/disk.ts";
import { NEW_SUFFIX, snapshotName } from "../file-names.ts";
import { PAGE_BYTES, SNAPSHOT_DIRTY_BYTES_MAX } from "../limits.ts";
import { writePage } from "../record/page.ts";
import { fileSeedOf } from "../record/record.ts";

/** The offset of the first byte of the snapshot. */
export const SNAPSHOT_BYTES_OFFSET = PAGE_BYTES;

/** The part of a snapshot that is in the file: its first `sizeBytes` bytes, and their checksum. */
export interface ReceivedPart {
  readonly sizeBytes: number;
  readonly checksum: number;
}

/** The content of the header page. */
export interface SnapshotHead {
  readonly snapshot: StoredSnapshot;
  readonly received: ReceivedPart;
}

/**
 * The seed for the checksum of the header page. It uses the file's final name, even while the file
 * has a temporary name.
 */
export function snapshotSeed(meta: { readonly index: number; readonly term: number }, tag: number) {
  return fileSeedOf(snapshotName("snapshot", meta), tag);
}

export class SnapshotFile {
  readonly meta: SnapshotMeta;
  readonly #disk: Disk;
  readonly #file: DiskFile;
  readonly #name: string;
  readonly #fileSeed: number;
  #received: ReceivedPart;
  #durableBytes: number;
  #isClosed = false;

  private constructor(
    disk: Disk,
    file: DiskFile,
    { name, fileSeed, meta }: { name: string; fileSeed: number; meta: SnapshotMeta },
    received: ReceivedPart,
  ) {
    this.#disk = disk;
    this.#file = file;
    this.#name = name;
    this.#fileSeed = fileSeed;
    this.meta = meta;
    this.#received = received;
    this.#durableBytes = received.sizeBytes;
  }

  /** Begins a snapshot of this member's own state. */
  static async create(disk: Disk, tag: number, meta: SnapshotMeta): Promise<SnapshotFile> {
    const name = snapshotName("snapshot", meta) + NEW_SUFFIX;
    const description = { name, fileSeed: snapshotSeed(meta, tag), meta };
    const file = await createAnew(disk, name);
    return new SnapshotFile(disk, file, description, { sizeBytes: 0, checksum: 0 });
  }

  /** Begins to receive a snapshot, or resumes after the `received` part. */
  static async receive(
    disk: Disk,
    tag: number,
    { meta }: StoredSnapshot,
    received?: ReceivedPart,
  ): Promise<SnapshotFile> {
    const name = snapshotName("incoming", meta);
    const description = { name, fileSeed: snapshotSeed(meta, tag), meta };
    const file = await (received ? disk.open(name, "write") : createAnew(disk, name));
    return new SnapshotFile(disk, file, description, received ?? { sizeBytes: 0, checksum: 0 });
  }

  get received(): ReceivedPart {
    return this.#received;
  }

  /** Describes the snapshot that consists of the bytes so far. */
  get stored(): StoredSnapshot {
    return { meta: this.meta, ...this.#received };
  }

  /** Adds the next bytes. */
  async add(bytes: Uint8Array): Promise<void> {
    const { sizeBytes, checksum } = this.#received;
    await this.#file.write(bytes, SNAPSHOT_BYTES_OFFSET + sizeBytes);
    this.#received = {
      sizeBytes: sizeBytes + bytes.length,
      checksum: crc32(bytes, checksum),
    };
    if (this.#received.sizeBytes - this.#durableBytes > SNAPSHOT_DIRTY_BYTES_MAX) {
      await this.#sync();
    }
  }

  /** Makes the bytes so far durable, and stores their number in the page. */
  async saveProgress(snapshot: StoredSnapshot): Promise<void> {
    await this.#sync();
    await writePage(this.#file, this.#fileSeed, 0, { snapshot, received: this.#received });
  }

  /** Completes the file: makes it durable, with its final name. */
  async publish(): Promise<void> {
    await this.saveProgress(this.stored);
    await this.#sync();
    await this.close();
    await this.#disk.rename(this.#name, snapshotName("snapshot", this.meta));
    await this.#disk.syncFolder();
  }

  async remove(): Promise<void> {
    await this.close();
    await this.#disk.unlink(this.#name);
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    await this.#file.close();
  }

  async #sync(): Promise<void> {
    await this.#file.sync();
    this.#durableBytes = this.#received.sizeBytes;
  }
}
