/**
 * Reads all files of a member's data folder, and changes nothing. assess-folder.ts then decides
 * from the result whether data is lost.
 */

import type { Disk } from "../disk/disk.ts";
import { parseFileName, RECOVERY_FILE, STATE_FILE } from "../file-names.ts";
import { identityTag, type MemberIdentity } from "../identity.ts";
import { type RecoveryNote, readNote } from "../recovery-note.ts";
import { LogReplay } from "../segments/log-replay.ts";
import { type SegmentScan, scanSegment } from "../segments/segment-scan.ts";
import { type SnapshotScan, scanSnapshot } from "../snapshots/snapshot-scan.ts";
import { type Mark, readState, type StateReading } from "../state-file.ts";

/** Everything that was found in a folder. */
export interface Survey {
  readonly names: readonly string[];
  readonly state: StateReading | undefined;
  /** `"damaged"`: the recovery note exists, but cannot be read. */
  readonly recovery: RecoveryNote | "damaged" | undefined;
  /** All snapshots: complete, damaged, or partly received. */
  readonly snapshots: readonly SnapshotScan[];
  /** The segments of the current log. */
  readonly segments: readonly SegmentScan[];
  readonly replay: LogReplay;
}

/** @throws SheafError `DATA_MISMATCH` for the folder of another member or format. */
export async function surveyFolder(disk: Disk, identity: MemberIdentity): Promise<Survey> {
  const tag = identityTag(identity);
  const names = [...(await disk.list())].sort();
  const state = names.includes(STATE_FILE) ? await readState(disk, identity) : undefined;
  const hasNote = names.includes(RECOVERY_FILE);
  const recovery = hasNote ? ((await readNote(disk, tag)) ?? "damaged") : undefined;
  const firstSequence = typeof recovery === "object" ? recovery.fromSequence : 0;
  const snapshots: SnapshotScan[] = [];
  const found: SegmentScan[] = [];
  for (const name of names) {
    const parsed = parseFileName(name);
    if (parsed.kind === "snapshot" || parsed.kind === "incoming") {
      snapshots.push(await scanSnapshot(disk, name, parsed, tag));
    } else if (parsed.kind === "segment" && parsed.sequence >= firstSequence) {
      found.push(await scanSegment(disk, parsed.sequence, tag));
    }
  }
  const segments = chainOf(found, state?.mark);
  const replay = new LogReplay(segments, state?.mark);
  return { names, state, recovery, snapshots, segments, replay };
}

/**
 * Selects the segments of the current log. It begins with the last segment that starts a new log,
 * or whose predecessor was removed. Older segments are normally left over from a removal that a
 * crash interrupted. If they are not, the missing entries show as a gap in the indices.
 */
function chainOf(found: readonly SegmentScan[], mark: Mark | undefined): readonly SegmentScan[] {
  // A crash interrupted the creation of this segment: it has no valid record, and the state file
  // does not list it as durable.
  const isUnfinished = ({ header, sequence, found: ranges }: SegmentScan): boolean =>
    header === undefined &&
    ranges.every(({ record }) => record === undefined) &&
    (mark?.segment ?? Infinity) < sequence;
  const finished = found.slice(0, found.findLastIndex((segment) => !isUnfinished(segment)) + 1);
  const first = finished.findLastIndex(
    ({ header }, i) =>
      header !== undefined && header.previous?.sequence !== finished[i - 1]?.sequence,
  );
  return finished.slice(Math.max(0, first));
}
