/**
 * Opens the log of a folder, or says why that is not possible. `createLog` creates a log in a new
 * folder. `beginRecovery` restarts a member whose folder is damaged. The caller must hold the lock
 * of the folder (folder-lock.ts) until the log is closed.
 */

import { assert } from "../../../../base/assert.ts";
import { type LogEntry, NO_INDEX, type SnapshotMeta } from "../../raft/log/log-entry.ts";
import { type Disk, removeFiles } from "../disk/disk.ts";
import { DurableLog } from "../durable-log.ts";
import { segmentName } from "../file-names.ts";
import type { FolderCondition } from "../folder-condition.ts";
import { identityTag, type MemberIdentity } from "../identity.ts";
import { STORAGE_LIMITS, type StorageLimits } from "../limits.ts";
import type { LogReplay, LogTail } from "../segments/log-replay.ts";
import type { SegmentRange } from "../segments/log-writer.ts";
import type { SegmentScan } from "../segments/segment-scan.ts";
import { SnapshotFile, type SnapshotHead } from "../snapshots/snapshot-file.ts";
import { type IncomingFile, SnapshotStore } from "../snapshots/snapshot-store.ts";
import { StateFile } from "../state-file.ts";
import { StorageStatus } from "../storage-status.ts";
import { assessFolder, newestOf } from "./assess-folder.ts";
import { nextSequenceOf, sortFiles } from "./leftovers.ts";
import { type Survey, surveyFolder } from "./survey.ts";

/** The condition of a folder, and its log if the log can be used. */
export type Opening =
  | { readonly condition: Extract<FolderCondition, { kind: "intact" }>; readonly log: DurableLog }
  | {
      readonly condition: Extract<FolderCondition, { kind: "new" | "damaged" }>;
      readonly log: undefined;
    };

/**
 * Reads and verifies the whole folder, and opens its log if all acknowledged data is there. A torn
 * tail is removed, which `condition` reports. A damaged folder is not changed.
 *
 * @throws SheafError `DATA_MISMATCH` for a folder of another member or format; `NO_SPACE`,
 * `DATA_FAILED`.
 */
export function openLog(
  disk: Disk,
  identity: MemberIdentity,
  limits: Partial<StorageLimits> = {},
): Promise<Opening> {
  const status = new StorageStatus(disk.path);
  return status.attempt("open the log", async () => {
    const survey = await surveyFolder(disk, identity);
    const condition = assessFolder(survey);
    if (condition.kind !== "intact") return { condition, log: undefined };
    return { condition, log: await openIntact(disk, identity, limits, survey) };
  });
}

async function openIntact(
  disk: Disk,
  identity: MemberIdentity,
  limits: Partial<StorageLimits>,
  survey: Survey,
): Promise<DurableLog> {
  const { state, segments, replay, recovery, names } = survey;
  const { tail } = replay;
  const newest = newestOf(survey);
  assert(state?.vote !== undefined && newest !== undefined, "an intact folder has all its parts");
  const tag = identityTag(identity);
  const { abandoned, useless, incoming } = sortFiles(survey, newest);
  await disk.syncFolder();
  await removeFiles(disk, useless);
  if (tail !== undefined) await mendTail(disk, tail);
  const entries = entriesAfter(newest.meta, replay);
  const last = entries?.at(-1) ?? newest.meta;
  const commitIndex = state.mark?.commitIndex ?? NO_INDEX;
  const mark = { segment: tail?.segment ?? 0, offset: tail?.end ?? 0, commitIndex };
  const stateFile = await StateFile.open(disk, identity, state.vote, mark);
  const transfer = incoming && (await resume(disk, tag, incoming));
  const status = new StorageStatus(disk.path);
  const snapshots = new SnapshotStore({ disk, tag, status }, newest, transfer);
  const allLimits = { ...STORAGE_LIMITS, ...limits };
  const parts = { disk, tag, limits: allLimits, state: stateFile, snapshots };
  return new DurableLog(parts, status, entries ?? [], {
    isRecovering: recovery !== undefined,
    segments: segments.map(rangeOf),
    abandoned,
    end: entries && tail && { sequence: tail.segment, endOffset: tail.end },
    nextSequence: nextSequenceOf(names),
    last,
  });
}

/**
 * Removes everything after the end of the log, and rewrites the last bytes, because they may not be
 * durable. A sync alone is not enough. If the previous process ended because an fsync had failed,
 * the kernel may keep those bytes in its cache and regard them as clean, although the disk never
 * got them. A sync then succeeds, and the next power failure loses them ("Can Applications Recover
 * from fsync Failures?", ATC'20, 3). Writing the bytes again makes them dirty again.
 */
async function mendTail(disk: Disk, { segment, frontier, end }: LogTail): Promise<void> {
  const file = await disk.open(segmentName(segment), "write");
  try {
    if ((await file.size()) === end && frontier === end) return;
    const bytes = Buffer.alloc(end - frontier);
    await file.read(bytes, frontier);
    await file.write(bytes, frontier);
    await file.truncate(end);
    await file.sync();
  } finally {
    await file.close();
  }
}

/**
 * The entries after a snapshot. `undefined` if the log does not reach the snapshot, or has a
 * different entry at its index. That happens if a member crashes after it has installed a snapshot,
 * and before it has restarted the log at that snapshot.
 */
function entriesAfter(
  { index, term }: SnapshotMeta,
  replay: LogReplay,
): readonly LogEntry[] | undefined {
  if (replay.termAt(index) !== term) return undefined;
  return replay.entries.slice(index - replay.base.index);
}

async function resume(
  disk: Disk,
  tag: number,
  { snapshot, received }: SnapshotHead,
): Promise<IncomingFile> {
  return { snapshot, file: await SnapshotFile.receive(disk, tag, snapshot, received) };
}

function rangeOf({ sequence, header, found }: SegmentScan): SegmentRange {
  const indices = found.map(({ record }) => record?.header.index ?? 0);
  return { sequence, lastIndex: indices.reduce((a, b) => Math.max(a, b), header?.base.index ?? 0) };
}
