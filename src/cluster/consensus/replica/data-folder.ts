/**
 * The data folder of a member, with its lock and its log. A new folder gets a new log, and an
 * intact one is opened. If the folder is damaged, the member gets the lost data from the other
 * members. If they have no majority without this member, the folder is refused.
 */

import { SheafError } from "../../../base/error.ts";
import type { MemberId } from "../../../base/ids.ts";
import type { Disk } from "../log/disk/disk.ts";
import { FolderDisk } from "../log/disk/folder-disk.ts";
import { type FolderLock, lockFolder } from "../log/disk/folder-lock.ts";
import type { DurableLog } from "../log/durable-log.ts";
import type { Fault, FolderCondition } from "../log/folder-condition.ts";
import type { MemberIdentity } from "../log/identity.ts";
import type { StorageLimits } from "../log/limits.ts";
import { beginRecovery } from "../log/opening/begin-recovery.ts";
import { createLog } from "../log/opening/create-log.ts";
import { openLog } from "../log/opening/open-log.ts";
import { isMajority } from "../raft/election/quorum.ts";
import type { Membership } from "../raft/log/log-entry.ts";
import { membersOf } from "../raft/membership/membership.ts";

/** The member that the log belongs to, and how to create a new log. */
export interface ReplicaLogOptions {
  readonly identity: MemberIdentity;
  /** The initial membership of the group. It is empty for a member that joins an existing group. */
  readonly membership: Membership;
  readonly limits?: Partial<StorageLimits>;
}

/** A log that its member can use, and the condition in which its folder was found. */
export interface OpenedLog {
  readonly log: DurableLog;
  readonly condition: FolderCondition;
}

/** A folder that this process owns, with its log. */
export class DataFolder implements OpenedLog {
  readonly log: DurableLog;
  readonly condition: FolderCondition;
  readonly #lock: FolderLock;

  private constructor({ log, condition }: OpenedLog, lock: FolderLock) {
    this.log = log;
    this.condition = condition;
    this.#lock = lock;
  }

  /**
   * @throws SheafError `DATA_IN_USE`, `DATA_MISMATCH`, `NO_SPACE`, and `DATA_FAILED`, also if lost
   * data cannot be fetched from other members.
   */
  static async open(path: string, options: ReplicaLogOptions): Promise<DataFolder> {
    const disk = await FolderDisk.make(path);
    const lock = await lockFolder(path);
    try {
      return new DataFolder(await openReplicaLog(disk, options), lock);
    } catch (thrown) {
      await lock.release();
      throw thrown;
    }
  }

  /** Closes the log and releases the folder. The replica must be closed before. */
  async close(): Promise<void> {
    try {
      await this.log.close();
    } finally {
      await this.#lock.release();
    }
  }
}

/**
 * Opens the log on a disk that no other process uses, or creates one.
 *
 * @throws SheafError as `DataFolder.open` does, except `DATA_IN_USE`.
 */
export async function openReplicaLog(disk: Disk, options: ReplicaLogOptions): Promise<OpenedLog> {
  const { log, condition } = await openLog(disk, options.identity, options.limits);
  return { log: log ?? (await createOrRecover(disk, options, condition)), condition };
}

function createOrRecover(
  disk: Disk,
  { identity, membership, limits }: ReplicaLogOptions,
  condition: FolderCondition,
): Promise<DurableLog> {
  const { member } = identity;
  if (condition.kind === "damaged") {
    // The last membership in the log is more recent than the one that this process was started
    // with.
    const { voters } = condition.membership ?? membership;
    const isNeeded = voters.length > 0 && !isMajority(voters, (voter) => voter !== member);
    if (isNeeded) throw unrecoverable(disk.path, condition.faults, voters);
    return beginRecovery(disk, identity, membership, limits);
  }
  const [first, ...others] = membersOf(membership);
  const isAlone = first === member && others.length === 0;
  // A new folder may replace one that was lost. So the member starts in recovery, and the consensus
  // core finds out whether the group is new.
  if (!isAlone) return beginRecovery(disk, identity, membership, limits);
  return createLog(disk, identity, membership, limits);
}

function unrecoverable(
  path: string,
  [fault]: readonly Fault[],
  voters: readonly MemberId[],
): SheafError {
  const what = fault === undefined ? "it is damaged" : `${fault.file} ${fault.what}`;
  const why =
    voters.length === 1
      ? "this master is the only one of its group"
      : `the other masters are not a majority of ${voters.join(" and ")}`;
  return new SheafError(
    "DATA_FAILED",
    `Cannot start with the data in ${path}: ${what}, and ${why}, so the lost data cannot be fetched. ` +
      `"sheaf doctor ${path}" lists all damage. Restore the folder from a backup, or start the group with ` +
      "empty folders, which loses its jobs.",
    { data: { path } },
  );
}
