/**
 * The recovery note is a marker file, which says that a member has lost acknowledged data. It is
 * written atomically before anything else in the folder changes. It stays until the member has
 * recovered, whatever crashes happen meanwhile. As long as it exists, the member must not vote
 * (src/cluster/consensus/raft/membership/recovery.ts).
 */

import { type Disk, removeFiles, replaceFile } from "./disk/disk.ts";
import { RECOVERY_FILE } from "./file-names.ts";
import { readPage, writePage } from "./record/page.ts";
import { fileSeedOf } from "./record/record.ts";

export interface RecoveryNote {
  /** Segments with lower numbers are no longer part of the log. */
  readonly fromSequence: number;
}

/** Reads the note; `undefined` if it is damaged. */
export async function readNote(disk: Disk, tag: number): Promise<RecoveryNote | undefined> {
  const file = await disk.open(RECOVERY_FILE, "read");
  try {
    return await readPage<RecoveryNote>(file, fileSeedOf(RECOVERY_FILE, tag), 0);
  } finally {
    await file.close();
  }
}

export function writeNote(disk: Disk, tag: number, note: RecoveryNote): Promise<void> {
  const fileSeed = fileSeedOf(RECOVERY_FILE, tag);
  return replaceFile(disk, RECOVERY_FILE, (file) => writePage(file, fileSeed, 0, note));
}

/** Called when the member has recovered. */
export function removeNote(disk: Disk): Promise<void> {
  return removeFiles(disk, [RECOVERY_FILE]);
}
