/**
 * Starts the recovery of a member that has lost acknowledged data.
 */

import { assert } from "../../../../base/assert.ts";
import { term } from "../../../../base/ids.ts";
import type { Membership } from "../../raft/log/log-entry.ts";
import type { Disk } from "../disk/disk.ts";
import type { DurableLog } from "../durable-log.ts";
import { identityTag, type MemberIdentity } from "../identity.ts";
import type { StorageLimits } from "../limits.ts";
import { writeNote } from "../recovery-note.ts";
import { createState, type Vote } from "../state-file.ts";
import { StorageStatus } from "../storage-status.ts";
import { assessFolder, newestOf } from "./assess-folder.ts";
import { writeInitialSnapshot } from "./create-log.ts";
import { nextSequenceOf } from "./leftovers.ts";
import { openLog } from "./open-log.ts";
import { type Survey, surveyFolder } from "./survey.ts";

/**
 * Begins the recovery in a folder that `openLog` has found damaged or new. A new folder may replace
 * the lost disk of a member that was in use. `membership` is the group's initial membership, and is
 * used if the folder has no later one. It is empty for a member that joins a group. The resulting
 * log has `isRecovering` set until `persist({ recovered: true })`, even after crashes. Until then
 * the member must not vote (`RaftOptions.recovering`). The only member of a group must not do this,
 * because no other member has the data that it has lost.
 *
 * The newest complete snapshot is kept, and so are the term and the vote if they can be read. All
 * entries are fetched from the group again, because even undamaged ones may be invalid: the damaged
 * part may have held the record that truncates them. The old segments stay in the folder until the
 * recovery has ended.
 *
 * @throws SheafError `DATA_MISMATCH`, `NO_SPACE`, `DATA_FAILED`. After a crash, call it again.
 */
export async function beginRecovery(
  disk: Disk,
  identity: MemberIdentity,
  membership: Membership,
  limits: Partial<StorageLimits> = {},
): Promise<DurableLog> {
  await new StorageStatus(disk.path).attempt("begin a recovery", async () => {
    const survey = await surveyFolder(disk, identity);
    assert(assessFolder(survey).kind !== "intact", "a recovery begins only if data is lost");
    // The recovery note is written first. Whenever a crash happens after that, the member knows
    // that it must not vote.
    const note = { fromSequence: nextSequenceOf(survey.names) };
    await writeNote(disk, identityTag(identity), note);
    await createState(disk, identity, knownVote(survey));
    // The snapshot is written last, as in `createLog`: a folder with a snapshot has everything else
    // too.
    if (newestOf(survey) === undefined) await writeInitialSnapshot(disk, identity, membership);
  });
  const { log } = await openLog(disk, identity, limits);
  assert(log !== undefined, "the folder is intact after its recovery has begun");
  return log;
}

/** The highest term found anywhere, and the vote in it, if that is known. */
function knownVote(survey: Survey): Vote {
  const { state, replay } = survey;
  const logTerm = Math.max(replay.entries.at(-1)?.term ?? 0, newestOf(survey)?.meta.term ?? 0);
  if (state?.vote !== undefined && state.vote.term >= logTerm) return state.vote;
  return { term: term(logTerm), votedFor: undefined };
}
