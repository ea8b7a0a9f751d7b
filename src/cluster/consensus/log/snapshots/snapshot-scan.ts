/**
 * Reads the whole file of a snapshot, and checks whether its bytes match its description.
 */

import { crc32 } from "node:zlib";
import { isSameSnapshot, type StoredSnapshot } from "../../raft/snapshot/stored-snapshot.ts";
import type { Disk, DiskFile } from "../disk/disk.ts";
import { readThrough } from "../disk/lost-bytes.ts";
import { READ_BYTES } from "../limits.ts";
import { readPage } from "../record/page.ts";
import {
  type ReceivedPart,
  SNAPSHOT_BYTES_OFFSET,
  type SnapshotHead,
  snapshotSeed,
} from "./snapshot-file.ts";

/** The result of reading the file of a snapshot. */
export interface SnapshotScan {
  readonly name: string;
  readonly kind: "snapshot" | "incoming";
  /** The description and the verified part; `undefined` if the file is damaged. */
  readonly head: SnapshotHead | undefined;
}

/** The snapshot, if the file is complete. */
export function completeSnapshotOf({ kind, head }: SnapshotScan): StoredSnapshot | undefined {
  if (kind !== "snapshot" || head === undefined) return undefined;
  const received = { meta: head.snapshot.meta, ...head.received };
  return isSameSnapshot(received, head.snapshot) ? head.snapshot : undefined;
}

export async function scanSnapshot(
  disk: Disk,
  name: string,
  parsed: { readonly kind: SnapshotScan["kind"]; readonly index: number; readonly term: number },
  tag: number,
): Promise<SnapshotScan> {
  const { kind } = parsed;
  const file = await disk.open(name, "read");
  try {
    const head = await readPage<SnapshotHead>(file, snapshotSeed(parsed, tag), 0);
    const isValid = head !== undefined && (await isIntact(file, head.received));
    return { name, kind, head: isValid ? head : undefined };
  } finally {
    await file.close();
  }
}

/** Whether all received bytes are there and match their checksum. */
async function isIntact(file: DiskFile, { sizeBytes, checksum }: ReceivedPart): Promise<boolean> {
  const end = SNAPSHOT_BYTES_OFFSET + sizeBytes;
  if ((await file.size()) < end) return false;
  let sum = 0;
  for (let at = SNAPSHOT_BYTES_OFFSET; at < end; at += READ_BYTES) {
    const bytes = Buffer.alloc(Math.min(READ_BYTES, end - at));
    await readThrough(file, bytes, at);
    sum = crc32(bytes, sum);
  }
  return sum === checksum;
}
