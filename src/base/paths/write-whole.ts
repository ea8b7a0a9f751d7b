/** Atomic writes for the files of the history and of the cache. */

import { renameSync, rmSync, writeFileSync } from "node:fs";

/**
 * Writes a file that only its owner can read. The bytes go to `draft` first, so readers of `path`
 * never see a partial file.
 */
export function writeWhole(path: string, draft: string, bytes: Uint8Array): void {
  try {
    writeFileSync(draft, bytes, { mode: 0o600 });
    renameSync(draft, path);
  } catch (error) {
    rmSync(draft, { force: true });
    throw error;
  }
}
