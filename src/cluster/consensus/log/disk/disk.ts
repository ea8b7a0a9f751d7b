/**
 * The disk as the storage uses it: one flat folder, and every operation on it. `FolderDisk` is a
 * real folder. Tests and the simulator have disks of their own, with injected faults.
 *
 * What a disk guarantees: the bytes of a file are durable after its `sync()`. The creation,
 * renaming and removal of files is durable after `syncFolder()`. Before that, a crash may keep any
 * part of these changes, sector by sector. A failed call rejects with the error of the operating
 * system, whose `code` is the reason (`ENOSPC`, `EIO`, ...).
 */

import { assert } from "../../../../base/assert.ts";
import { NEW_SUFFIX } from "../file-names.ts";

/**
 * How a file is opened: only for reading, also for writing, or as a new file that must not exist
 * yet.
 */
export type OpenMode = "read" | "write" | "create";

/** An open file. */
export interface DiskFile {
  size(): Promise<number>;
  /**
   * Reads into `target`, from `offset` on. Resolves to the number of bytes read, which is smaller
   * than `target` only at the end of the file.
   */
  read(target: Uint8Array, offset: number): Promise<number>;
  /** Writes all bytes. After a rejection, any part of them may have been written. */
  write(bytes: Uint8Array, offset: number): Promise<void>;
  truncate(sizeBytes: number): Promise<void>;
  /** Makes all earlier writes durable. After a rejection, it is unknown which of them are. */
  sync(): Promise<void>;
  close(): Promise<void>;
}

export interface Disk {
  /** The path of the folder, for messages. */
  readonly path: string;
  list(): Promise<readonly string[]>;
  open(name: string, mode: OpenMode): Promise<DiskFile>;
  /** Renames a file, and replaces a file that already has the new name. */
  rename(from: string, to: string): Promise<void>;
  unlink(name: string): Promise<void>;
  /** Makes the creation, renaming and removal of files durable. */
  syncFolder(): Promise<void>;
}

const NAME = /^[a-z][a-z0-9.-]{0,99}$/;

/** Every disk calls this first, so that no name leads out of the folder. */
export function checkName(name: string): void {
  assert(NAME.test(name) && !name.includes(".."), `"${name}" is the name of a file in its folder`);
}

/** Writes a file atomically: after a crash, it is either complete, or as it was before. */
export async function replaceFile(
  disk: Disk,
  name: string,
  write: (file: DiskFile) => Promise<void>,
): Promise<void> {
  const temporary = name + NEW_SUFFIX;
  const file = await createAnew(disk, temporary);
  try {
    await write(file);
    await file.sync();
  } finally {
    await file.close();
  }
  await disk.rename(temporary, name);
  await disk.syncFolder();
}

/** Creates a file. If a crash has left a file of that name, it is removed first. */
export async function createAnew(disk: Disk, name: string): Promise<DiskFile> {
  if ((await disk.list()).includes(name)) await disk.unlink(name);
  return disk.open(name, "create");
}

/** Removes files in this order, durably. */
export async function removeFiles(disk: Disk, names: readonly string[]): Promise<void> {
  for (const name of names) await disk.unlink(name);
  if (names.length > 0) await disk.syncFolder();
}
