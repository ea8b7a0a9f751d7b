/** The disks of this machine as a store. */

import { realpathSync, statSync } from "node:fs";
import { copyFile, readdir, rename, stat } from "node:fs/promises";
import { setImmediate } from "node:timers/promises";
import { systemPath, textOfBytes } from "../../../base/paths/path-bytes.ts";
import { withSlashes } from "../../../base/paths/slashes.ts";
import { removeQuietly } from "../../commit/folders.ts";
import { LocalFile } from "../../read/local-file.ts";
import type { FileFacts, Store } from "../store.ts";
import { findLocalFiles } from "./find-local-files.ts";
import { FolderCommitter } from "./folder-committer.ts";
import { LocalOutputFile } from "./local-output-file.ts";
import { removeFile, replaceFile } from "./replace-file.ts";
import { writeIfAbsent } from "./write-if-absent.ts";

export const store: Store = {
  find: findLocalFiles,
  async *list(folder) {
    // Each folder of a table is searched for a log, and a failing `readdir` is slow.
    if (!statSync(systemPath(folder), { throwIfNoEntry: false })) return await setImmediate();
    for (const name of await readdir(systemPath(folder))) {
      yield { name, facts: async () => factsOf(await stat(systemPath(`${folder}/${name}`))) };
    }
  },
  async look(path) {
    const stats = await stat(systemPath(path)).catch(() => undefined);
    return stats?.isFile() ? factsOf(stats) : undefined;
  },
  open: (file, start) => new LocalFile(file, start),
  realFolder(folder) {
    try {
      // The folder was just listed, so the thread pool would cost more than the call.
      const real = realpathSync.native(systemPath(`${folder}/`), "buffer");
      return withSlashes(textOfBytes(real)).replace(/\/$/, "");
    } catch {
      return folder;
    }
  },
  writer: {
    async write(path, file) {
      await copyFile(file.path, `${path}.partial`);
      await rename(`${path}.partial`, path);
    },
    replace: replaceFile,
    claim: (path) => writeIfAbsent(path, Buffer.alloc(0)),
    removeFile,
    remove: removeQuietly,
    committer: (options) => new FolderCommitter(options),
    outputFile: (path, options) => new LocalOutputFile(path, options),
  },
};

function factsOf({ size, mtimeMs }: { size: number; mtimeMs: number }): FileFacts {
  return { sizeBytes: size, modifiedMs: mtimeMs };
}
