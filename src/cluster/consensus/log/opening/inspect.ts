/**
 * Reads the contents of a data folder without changing it, for `sheaf doctor`. The member must not
 * run meanwhile.
 */

import type { HardState, SnapshotMeta } from "../../raft/log/log-entry.ts";
import type { Disk } from "../disk/disk.ts";
import { parseFileName, STATE_FILE } from "../file-names.ts";
import type { FolderCondition } from "../folder-condition.ts";
import type { MemberIdentity } from "../identity.ts";
import type { LogReplay } from "../segments/log-replay.ts";
import { readOwner, type Vote } from "../state-file.ts";
import { assessFolder, newestOf } from "./assess-folder.ts";
import { type Survey, surveyFolder } from "./survey.ts";

export interface Inspection {
  readonly condition: FolderCondition;
  /**
   * `undefined` if the folder does not say which member it belongs to, because then nothing else
   * can be verified.
   */
  readonly contents: Contents | undefined;
}

export interface Contents {
  readonly identity: MemberIdentity;
  readonly vote: Vote | undefined;
  /** The stored commit index; it may lag behind. */
  readonly commitIndex: HardState["commitIndex"] | undefined;
  readonly log: LogContents;
  readonly snapshot: (SnapshotMeta & { readonly sizeBytes: number }) | undefined;
  readonly incoming: IncomingContents | undefined;
}

/** The entries that can be read. */
export interface LogContents {
  /** One more than `lastIndex` if there are none. */
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly lastTerm: number | undefined;
  readonly segments: number;
  readonly sizeBytes: number;
}

/** A snapshot that is being received. */
export interface IncomingContents {
  readonly index: number;
  readonly receivedBytes: number;
  readonly sizeBytes: number;
}

/**
 * @throws SheafError `DATA_MISMATCH` for a folder of another format; errors of the operating system
 * are passed on.
 */
export async function inspectFolder(disk: Disk): Promise<Inspection> {
  const names = await disk.list();
  const isUsed = names.some((name) => {
    const { kind } = parseFileName(name);
    return kind !== "unknown" && kind !== "owner" && kind !== "new";
  });
  if (!isUsed) return { condition: { kind: "new" }, contents: undefined };
  const identity = names.includes(STATE_FILE) ? await readOwner(disk) : undefined;
  if (identity === undefined) {
    const what = names.includes(STATE_FILE)
      ? "no longer says which master it belongs to"
      : "is missing";
    return {
      condition: { kind: "damaged", faults: [{ file: STATE_FILE, what }], membership: undefined },
      contents: undefined,
    };
  }
  const survey = await surveyFolder(disk, identity);
  return { condition: assessFolder(survey), contents: contentsOf(identity, survey) };
}

function contentsOf(identity: MemberIdentity, survey: Survey): Contents {
  const { state, snapshots, segments, replay } = survey;
  const newest = newestOf(survey);
  const incoming = snapshots.findLast(({ kind, head }) => kind === "incoming" && head)?.head;
  return {
    identity,
    vote: state?.vote,
    commitIndex: state?.mark?.commitIndex,
    log: {
      ...entriesOf(replay, newest?.meta.index ?? 0),
      segments: segments.length,
      sizeBytes: segments.reduce((bytes, { sizeBytes }) => bytes + sizeBytes, 0),
    },
    snapshot: newest && { ...newest.meta, sizeBytes: newest.sizeBytes },
    incoming: incoming && {
      index: incoming.snapshot.meta.index,
      receivedBytes: incoming.received.sizeBytes,
      sizeBytes: incoming.snapshot.sizeBytes,
    },
  };
}

/** The entries after the snapshot. */
function entriesOf(
  replay: LogReplay,
  snapshotIndex: number,
): Pick<LogContents, "firstIndex" | "lastIndex" | "lastTerm"> {
  const firstIndex = Math.max(replay.base.index, snapshotIndex) + 1;
  const lastIndex = Math.max(replay.lastIndex, firstIndex - 1);
  return { firstIndex, lastIndex, lastTerm: replay.termAt(lastIndex) };
}
