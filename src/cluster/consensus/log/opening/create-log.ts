/**
 * Creates the log of a new member.
 */

import { assert } from "../../../../base/assert.ts";
import { emptyBase } from "../../raft/log/entry-log.ts";
import type { Membership } from "../../raft/log/log-entry.ts";
import type { Disk } from "../disk/disk.ts";
import type { DurableLog } from "../durable-log.ts";
import { identityTag, type MemberIdentity } from "../identity.ts";
import type { StorageLimits } from "../limits.ts";
import { SnapshotFile } from "../snapshots/snapshot-file.ts";
import { createState, NO_VOTE } from "../state-file.ts";
import { StorageStatus } from "../storage-status.ts";
import { assessFolder } from "./assess-folder.ts";
import { openLog } from "./open-log.ts";
import { surveyFolder } from "./survey.ts";

/**
 * Creates a log in a folder that `openLog` has found new. `membership` is the group's initial
 * membership. It is empty for a member that joins an existing group.
 *
 * @throws SheafError `NO_SPACE`, `DATA_FAILED`.
 */
export async function createLog(
  disk: Disk,
  identity: MemberIdentity,
  membership: Membership,
  limits: Partial<StorageLimits> = {},
): Promise<DurableLog> {
  await new StorageStatus(disk.path).attempt("make a log", async () => {
    assert(
      assessFolder(await surveyFolder(disk, identity)).kind === "new",
      "a log is created only in a new folder",
    );
    await createState(disk, identity, NO_VOTE);
    // The snapshot is written last: a folder with a snapshot has everything else too.
    await writeInitialSnapshot(disk, identity, membership);
  });
  const { log } = await openLog(disk, identity, limits);
  assert(log !== undefined, "a new log is intact");
  return log;
}

/** Writes a snapshot of the empty state, which contains the initial membership. */
export async function writeInitialSnapshot(
  disk: Disk,
  identity: MemberIdentity,
  membership: Membership,
): Promise<void> {
  const file = await SnapshotFile.create(disk, identityTag(identity), emptyBase(membership));
  await file.publish().finally(() => file.close());
}
