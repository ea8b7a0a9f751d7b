/**
 * The small persistent state of a member, each part in a page of its own:
 *
 *     page 0      who the member is, and the format of the folder
 *     page 1, 2   its term and its vote, twice
 *     page 3      the mark: how far the log is durable
 *
 * **The vote** is not stored in the log, because it is needed most when the log is damaged. A
 * change writes and syncs one copy, then writes and syncs the other one. After that, the member may
 * send messages that depend on the change. So a crash damages at most one copy, and the other copy
 * has every vote that was sent. If one copy is lost later, the remaining one is just as new. So the
 * copy with the higher version is always right.
 *
 * **The mark** says how far the log was durable, and what was known to be committed. It is written
 * after each fsync of the log, but not synced itself. So after a power failure it may be too low,
 * but never too high. Each record of the log says how far the log was durable before that record,
 * but not whether the record itself is durable. So only the mark tells whether the last batch was
 * acknowledged.
 */

import { SheafError } from "../../../base/error.ts";
import { type HardState, NO_INDEX, NO_TERM } from "../raft/log/log-entry.ts";
import { type Disk, type DiskFile, replaceFile } from "./disk/disk.ts";
import { STATE_FILE } from "./file-names.ts";
import { identityTag, type MemberIdentity } from "./identity.ts";
import { readPage, writePage } from "./record/page.ts";
import { fileSeedOf } from "./record/record.ts";

/**
 * The format of all files in the folder, and of the commands and snapshots in them. Raise it also
 * when a property in a command or snapshot is renamed, because a reader would silently miss a value
 * with the old name.
 */
const FORMAT = 2;

const IDENTITY_PAGE = 0;
const VOTE_PAGES = [1, 2] as const;
const MARK_PAGE = 3;
/**
 * The checksum of the identity page does not depend on the member, so that the page can be read
 * before the member is known.
 */
const IDENTITY_SEED = fileSeedOf(STATE_FILE, 0);

export type Vote = Pick<HardState, "term" | "votedFor">;

/** Everything before `offset` in this segment was durable. */
export interface Mark {
  /** 0 if there is no segment yet. */
  readonly segment: number;
  readonly offset: number;
  readonly commitIndex: HardState["commitIndex"];
}

/** The content of the first page. */
interface Owner extends MemberIdentity {
  readonly format: number;
}

/** A copy of the vote. Each change has a higher version. */
interface VoteCopy extends Vote {
  readonly version: number;
}

/** What was read from the file; `undefined` for damaged parts. */
export interface StateReading {
  readonly vote: VoteCopy | undefined;
  readonly mark: Mark | undefined;
  readonly isIdentityValid: boolean;
  readonly hasBothVotes: boolean;
}

export const NO_VOTE: Vote = { term: NO_TERM, votedFor: undefined };
const NO_MARK: Mark = { segment: 0, offset: 0, commitIndex: NO_INDEX };

/** Reads the file. @throws SheafError `DATA_MISMATCH` if it belongs to another member. */
export async function readState(disk: Disk, identity: MemberIdentity): Promise<StateReading> {
  const file = await disk.open(STATE_FILE, "read");
  try {
    const fileSeed = fileSeedOf(STATE_FILE, identityTag(identity));
    const owner = await readPage<Owner>(file, IDENTITY_SEED, IDENTITY_PAGE);
    if (owner !== undefined) checkOwner(disk.path, owner, identity);
    const votes: VoteCopy[] = [];
    for (const page of VOTE_PAGES) {
      const copy = await readPage<VoteCopy>(file, fileSeed, page);
      if (copy !== undefined) votes.push(copy);
    }
    return {
      vote: votes.sort((a, b) => b.version - a.version)[0],
      mark: await readPage<Mark>(file, fileSeed, MARK_PAGE),
      isIdentityValid: owner !== undefined,
      hasBothVotes: votes.length === VOTE_PAGES.length,
    };
  } finally {
    await file.close();
  }
}

/** The member that the folder belongs to. @throws SheafError `DATA_MISMATCH` for another format. */
export async function readOwner(disk: Disk): Promise<MemberIdentity | undefined> {
  const file = await disk.open(STATE_FILE, "read");
  try {
    const owner = await readPage<Owner>(file, IDENTITY_SEED, IDENTITY_PAGE);
    if (owner !== undefined) checkOwner(disk.path, owner, owner);
    return owner && { cluster: owner.cluster, member: owner.member };
  } finally {
    await file.close();
  }
}

/** Creates the file, with an empty mark. */
export async function createState(disk: Disk, identity: MemberIdentity, vote: Vote): Promise<void> {
  const fileSeed = fileSeedOf(STATE_FILE, identityTag(identity));
  await replaceFile(disk, STATE_FILE, async (file) => {
    await writeIdentity(file, identity);
    for (const page of VOTE_PAGES) await writePage(file, fileSeed, page, { ...vote, version: 0 });
    await writePage(file, fileSeed, MARK_PAGE, NO_MARK);
  });
}

/** The file, open for writing. */
export class StateFile {
  readonly #file: DiskFile;
  readonly #fileSeed: number;
  #version: number;
  #vote: Vote;
  #mark: Mark = NO_MARK;

  private constructor(file: DiskFile, tag: number, vote: VoteCopy) {
    this.#file = file;
    this.#fileSeed = fileSeedOf(STATE_FILE, tag);
    this.#version = vote.version;
    this.#vote = vote;
  }

  /**
   * Opens the file, and writes all of it again, with a new mark. That restores a copy that a crash
   * left old or damaged. It also repairs a copy that was only in the page cache: if an fsync of the
   * previous process failed, the kernel regards the copy as clean, but the disk may not have it.
   */
  static async open(
    disk: Disk,
    identity: MemberIdentity,
    vote: VoteCopy,
    mark: Mark,
  ): Promise<StateFile> {
    const file = await disk.open(STATE_FILE, "write");
    const opened = new StateFile(file, identityTag(identity), vote);
    try {
      await writeIdentity(file, identity);
      await opened.writeMark(mark);
      await opened.writeVote(vote);
      return opened;
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  /** The durable term and vote. */
  get vote(): Vote {
    return this.#vote;
  }

  get mark(): Mark {
    return this.#mark;
  }

  /** Makes a term and a vote durable. */
  async writeVote({ term, votedFor }: Vote): Promise<void> {
    const copy: VoteCopy = { term, votedFor, version: ++this.#version };
    for (const page of VOTE_PAGES) {
      await writePage(this.#file, this.#fileSeed, page, copy);
      await this.#file.sync();
    }
    this.#vote = { term, votedFor };
  }

  /** Writes a new mark. It need not be durable. */
  async writeMark(mark: Mark): Promise<void> {
    await writePage(this.#file, this.#fileSeed, MARK_PAGE, mark);
    this.#mark = mark;
  }

  /** Makes the mark durable, and closes the file. */
  async close(): Promise<void> {
    try {
      await this.#file.sync();
    } finally {
      await this.#file.close();
    }
  }
}

function writeIdentity(file: DiskFile, { cluster, member }: MemberIdentity): Promise<void> {
  return writePage(file, IDENTITY_SEED, IDENTITY_PAGE, { format: FORMAT, cluster, member });
}

/**
 * A folder of another member, or of another version of the format, is not damaged, so it has its
 * own error.
 */
function checkOwner(path: string, { format, cluster, member }: Owner, own: MemberIdentity): void {
  if (format !== FORMAT) {
    throw new SheafError(
      "DATA_MISMATCH",
      `Cannot use ${path}: its files are of format ${format}, and this version of Sheaf reads ` +
        `format ${FORMAT}. Use the version that wrote it.`,
      { data: { path, format } },
    );
  }
  if (cluster === own.cluster && member === own.member) return;
  throw new SheafError(
    "DATA_MISMATCH",
    `Cannot use ${path}: it is the data of member ${member} of cluster "${cluster}", not of ` +
      `member ${own.member} of "${own.cluster}". Check the folder and the member's number.`,
    { data: { path, cluster, member } },
  );
}
