/**
 * What the committers of remote stores share. Parts and side files (bad records and logs) are
 * written to a folder on this machine. On a cluster, side files are also kept in the store under
 * temporary names, so that a new master finds them if this master dies.
 */

import { readFileSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { join, relative } from "node:path";
import { assert } from "../../base/assert.ts";
import { inParallel } from "../../base/in-parallel.ts";
import { withSlashes } from "../../base/paths/slashes.ts";
import type { OpenSource } from "../read/byte-source.ts";
import { BaseCommitter } from "./base-committer.ts";
import type { OutputCommitterOptions } from "./output-committer.ts";
import { download } from "./own-object.ts";
import { type AttemptSideFiles, SIDE_FOLDERS, type SideFileLabel } from "./side-files.ts";

export const REQUESTS_AT_ONCE = 16;
/** The time limit for removing leftovers, because the user waits for it. */
export const CLEAR_MS_MAX = 20_000;

/** The URL of a folder in the store, and its files. */
export type KeptFolder = readonly [string, readonly { name: string; sizeBytes: number }[]];

export abstract class RemoteCommitter extends BaseCommitter {
  constructor(folder: string, options: OutputCommitterOptions) {
    assert(/^[0-9a-f]{16}$/.test(options.jobId), "a run's id has 16 hexadecimal digits");
    super(folder, options);
  }

  override async preserve(attempt: SideFileLabel, files: AttemptSideFiles): Promise<void> {
    for (const path of this.sideFiles.write(attempt, files)) {
      await this.keep(withSlashes(relative(this.partsFolder, path)), readFileSync(path));
    }
  }

  /** Stores a side file, such as `_logs/NAME`, where readers of the output do not see it. */
  protected abstract keep(name: string, body: Buffer): Promise<unknown>;

  /** Lists what `keep` has stored in a folder such as `_logs`. */
  protected abstract kept(folder: string): Promise<KeptFolder>;

  /** Makes the folder on this machine. With `open`, it gets the side files of a dead process. */
  protected async makeFolder(workDirectory: string, open?: OpenSource): Promise<void> {
    const local = join(workDirectory, "output");
    await mkdir(local);
    for (const folder of open === undefined ? [] : SIDE_FOLDERS) {
      await mkdir(join(local, folder));
      const [url, files] = await this.kept(folder);
      await inParallel(files, REQUESTS_AT_ONCE, async ({ name, sizeBytes }) => {
        const from = { path: `${url}/${name}`, offset: 0, lengthBytes: sizeBytes };
        await download(from, join(local, folder, name), open!);
      });
    }
    this.useFolders(local);
  }

  /** Uploads the side files that belong to the output. `begin` is called for each folder. */
  protected async uploadSideFiles(
    write: (folder: string, name: string, body: Buffer) => Promise<unknown>,
    begin?: (folder: string) => Promise<void>,
  ): Promise<void> {
    for (const { folder, names } of this.sideFiles.finish()) {
      await begin?.(folder);
      await inParallel(names, REQUESTS_AT_ONCE, (name) =>
        write(folder, name, readFileSync(join(this.partsFolder, folder, name))),
      );
    }
  }
}
