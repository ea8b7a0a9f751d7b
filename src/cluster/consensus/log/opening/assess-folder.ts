/**
 * Decides from the scan of a data folder (survey.ts) whether all acknowledged data is there.
 *
 * A fault is covered if something else makes up for it: the other copy of the vote, or a snapshot
 * that contains the damaged entries. With any other fault, the folder is damaged. The folder also
 * counts as damaged if it is unclear whether a fault lost data.
 */

import type { Membership } from "../../raft/log/log-entry.ts";
import { decodeMembership } from "../../raft/membership/membership.ts";
import type { StoredSnapshot } from "../../raft/snapshot/stored-snapshot.ts";
import { RECOVERY_FILE, STATE_FILE, segmentName } from "../file-names.ts";
import type { Fault, FolderCondition, TornTail } from "../folder-condition.ts";
import { completeSnapshotOf } from "../snapshots/snapshot-scan.ts";
import type { Survey } from "./survey.ts";

/**
 * The faults of a folder. `losses` have lost data; the data of `covered` faults exists elsewhere.
 */
interface Faults {
  readonly losses: Fault[];
  readonly covered: Fault[];
}

export function assessFolder(survey: Survey): FolderCondition {
  if (isNew(survey)) return { kind: "new" };
  const newest = newestOf(survey);
  const faults: Faults = { losses: [], covered: [...survey.replay.faults] };
  checkSnapshots(survey, newest, faults);
  checkVote(survey, newest, faults);
  checkMark(survey, faults);
  checkLog(survey, newest, faults);
  if (survey.recovery === "damaged") {
    faults.losses.push({ file: RECOVERY_FILE, what: "is damaged" });
  }
  const { losses, covered } = faults;
  if (losses.length > 0) {
    const membership = lastMembershipOf(survey, newest);
    return { kind: "damaged", faults: [...losses, ...covered], membership };
  }
  const isRecovering = survey.recovery !== undefined;
  return { kind: "intact", isRecovering, tornTail: tornTailOf(survey), covered };
}

/** The newest complete snapshot. */
export function newestOf({ snapshots }: Survey): StoredSnapshot | undefined {
  const complete = snapshots.map(completeSnapshotOf).filter((snapshot) => snapshot !== undefined);
  return complete.sort((a, b) => b.meta.index - a.meta.index)[0];
}

/** The membership in effect, committed or not (dissertation, 4.1). */
function lastMembershipOf(
  { replay }: Survey,
  newest: StoredSnapshot | undefined,
): Membership | undefined {
  const index = newest?.meta.index ?? 0;
  const last = replay.entries.findLast(
    (entry) => entry.kind === "membership" && entry.index > index,
  );
  return (last && decodeMembership(last.data)) ?? newest?.meta.membership;
}

/**
 * A folder still counts as new if a crash interrupted its creation, or the beginning of a recovery
 * in a new folder.
 */
function isNew({ state, snapshots, segments }: Survey): boolean {
  const isStateNew = state === undefined || (state.vote?.term === 0 && state.mark?.segment === 0);
  return isStateNew && snapshots.length === 0 && segments.length === 0;
}

function checkSnapshots(
  { snapshots }: Survey,
  newest: StoredSnapshot | undefined,
  { losses, covered }: Faults,
): void {
  for (const scan of snapshots) {
    // `checkLog` decides whether an older snapshot and the log make up for it.
    const isDamaged = scan.kind === "snapshot" && completeSnapshotOf(scan) === undefined;
    if (isDamaged) covered.push({ file: scan.name, what: "is damaged" });
  }
  if (newest === undefined)
    losses.push({ file: "snapshot-*", what: "is missing: there is no complete one" });
}

function checkVote(
  { state, replay }: Survey,
  newest: StoredSnapshot | undefined,
  { losses, covered }: Faults,
): void {
  const file = STATE_FILE;
  if (state?.vote === undefined) {
    losses.push({
      file,
      what: state === undefined ? "is missing" : "has lost the term and the vote",
    });
    return;
  }
  const { term } = state.vote;
  const logTerm = Math.max(replay.entries.at(-1)?.term ?? 0, newest?.meta.term ?? 0);
  if (term < logTerm)
    losses.push({ file, what: `has term ${term}, but the log has term ${logTerm}` });
  if (!state.hasBothVotes) covered.push({ file, what: "has lost one of two copies of the vote" });
  if (!state.isIdentityValid)
    covered.push({ file, what: "no longer says which master it belongs to" });
}

function checkMark({ state, segments, replay }: Survey, { losses, covered }: Faults): void {
  if (state === undefined) return;
  if (state.mark === undefined) {
    // The mark (state-file.ts) says how far the log was durable. Without it, a torn tail may be a
    // batch that was acknowledged.
    const isNeeded = (replay.tail?.tornBytes ?? 0) > 0;
    (isNeeded ? losses : covered).push({
      file: STATE_FILE,
      what: "has lost its record of what is committed",
    });
    return;
  }
  const { segment } = state.mark;
  const last = segments.at(-1)?.sequence ?? 0;
  if (segment > last) losses.push({ file: segmentName(segment), what: "is missing" });
}

/**
 * Checks that all entries after the snapshot are there. The damage itself has already been recorded
 * as a covered fault.
 */
function checkLog(
  { state, replay, segments }: Survey,
  newest: StoredSnapshot | undefined,
  { losses }: Faults,
): void {
  if (segments.length === 0) return;
  const { base, isLost } = replay;
  const index = newest?.meta.index ?? 0;
  const lastIndex = Math.max(index, replay.lastIndex);
  const commitIndex = state?.mark?.commitIndex ?? 0;
  const file = "segment-*";
  if (isLost) losses.push({ file, what: "has lost entries at its end" });
  else if (base.index > index) {
    losses.push({ file, what: `has lost entries ${index + 1} to ${base.index}` });
  } else if (base.index === index && base.term === undefined) {
    losses.push({ file, what: `has lost the term of entry ${index}, after which it begins` });
  } else if (lastIndex < commitIndex) {
    const what = `has lost entries ${lastIndex + 1} to ${commitIndex}, which were committed`;
    losses.push({ file, what });
  }
}

function tornTailOf({ replay: { tail } }: Survey): TornTail | undefined {
  if (tail === undefined || tail.tornBytes === 0) return undefined;
  return { file: segmentName(tail.segment), offset: tail.end, lostBytes: tail.tornBytes };
}
