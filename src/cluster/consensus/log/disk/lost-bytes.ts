/**
 * Reads files that may have unreadable sectors. The check of a damaged data folder needs every byte
 * that can still be read.
 */

import { systemCodeOf } from "../../../../base/error.ts";
import { PAGE_BYTES } from "../limits.ts";
import type { DiskFile } from "./disk.ts";

/** Fills unreadable pages. It is neither a valid record kind nor zero, which means free space. */
const LOST_BYTE = 0xff;

/**
 * Reads into `target`, from `offset` on, and fills it with zeros after the end of the file. If one
 * sector is unreadable, a disk fails the whole read with EIO. Then the read is repeated page by
 * page, and unreadable pages are filled with `LOST_BYTE`.
 */
export async function readThrough(file: DiskFile, target: Buffer, offset: number): Promise<void> {
  try {
    target.fill(0, await file.read(target, offset));
  } catch (error) {
    if (systemCodeOf(error) !== "EIO") throw error;
    if (target.length <= PAGE_BYTES) {
      target.fill(LOST_BYTE);
      return;
    }
    for (let at = 0; at < target.length; at += PAGE_BYTES) {
      await readThrough(file, target.subarray(at, at + PAGE_BYTES), offset + at);
    }
  }
}
