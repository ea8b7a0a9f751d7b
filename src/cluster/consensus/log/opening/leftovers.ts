/**
 * Finds the files in a folder that are no longer needed, because they are damaged or were left by a
 * crash.
 */

import type { StoredSnapshot } from "../../raft/snapshot/stored-snapshot.ts";
import { parseFileName, snapshotName } from "../file-names.ts";
import type { SnapshotHead } from "../snapshots/snapshot-file.ts";
import type { SnapshotScan } from "../snapshots/snapshot-scan.ts";
import type { Survey } from "./survey.ts";

export interface SortedFiles {
  /** Files to remove, in this order. */
  readonly useless: readonly string[];
  /** Segments from before a recovery. They stay until the recovery has ended. */
  readonly abandoned: readonly string[];
  /** A partly received snapshot, if the transfer can continue and is still useful. */
  readonly incoming: SnapshotHead | undefined;
}

export function sortFiles(survey: Survey, newest: StoredSnapshot): SortedFiles {
  const { names, recovery, segments, snapshots } = survey;
  const incoming = snapshots
    .filter(({ kind, head }) => kind === "incoming" && canBeCompleted(head, newest))
    .at(-1);
  const inUse = new Set([snapshotName("snapshot", newest.meta), incoming?.name]);
  const log = new Set(segments.map(({ sequence }) => sequence));
  const firstSequence = typeof recovery === "object" ? recovery.fromSequence : 0;
  const useless: string[] = [];
  const abandoned: string[] = [];
  for (const name of names) {
    const parsed = parseFileName(name);
    const { kind } = parsed;
    if (kind === "new") useless.push(name);
    if ((kind === "snapshot" || kind === "incoming") && !inUse.has(name)) useless.push(name);
    if (kind !== "segment" || log.has(parsed.sequence)) continue;
    (parsed.sequence < firstSequence ? abandoned : useless).push(name);
  }
  return { useless, abandoned, incoming: incoming?.head };
}

/** A sequence number that is higher than that of any segment in the folder. */
export function nextSequenceOf(names: readonly string[]): number {
  const sequences = names.map((name) => {
    const parsed = parseFileName(name);
    return parsed.kind === "segment" ? parsed.sequence : 0;
  });
  return Math.max(0, ...sequences) + 1;
}

function canBeCompleted(head: SnapshotScan["head"], newest: StoredSnapshot): boolean {
  if (head === undefined || head.snapshot.meta.index <= newest.meta.index) return false;
  const { snapshot, received } = head;
  if (received.sizeBytes < snapshot.sizeBytes) return true;
  return received.sizeBytes === snapshot.sizeBytes && received.checksum === snapshot.checksum;
}
