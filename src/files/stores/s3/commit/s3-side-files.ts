/**
 * The side files (bad records and logs) of an output on S3. They are written on the machine that
 * commits the output. On a cluster they are also stored below the output, under temporary names, so
 * that a new master finds them if this master dies.
 */

import { readFileSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { join, relative } from "node:path";
import { inParallel } from "../../../../base/in-parallel.ts";
import { withSlashes } from "../../../../base/paths/slashes.ts";
import { download } from "../../../commit/own-object.ts";
import { SIDE_FOLDERS } from "../../../commit/side-files.ts";
import { openObject } from "../s3-ranges.ts";
import type { S3Store } from "../s3-store.ts";
import { s3Url } from "../s3-url.ts";
import { collectPages } from "./s3-leftovers.ts";
import type { S3OutputLayout } from "./s3-output-layout.ts";

const REQUESTS_AT_ONCE = 16;

export class S3SideFiles {
  readonly #store: S3Store;
  readonly #layout: S3OutputLayout;
  readonly #run: string;
  /** The folder of the files on this machine. */
  readonly #folder: string;

  constructor(store: S3Store, layout: S3OutputLayout, run: string, folder: string) {
    this.#store = store;
    this.#layout = layout;
    this.#run = run;
    this.#folder = folder;
  }

  /** Stores files below the output, under names that readers of the output ignore. */
  async preserve(paths: readonly string[]): Promise<void> {
    for (const path of paths) {
      const name = withSlashes(relative(this.#folder, path));
      await this.#store.write(this.#layout.intermediate(this.#run, name), readFileSync(path));
    }
  }

  /** Downloads the files that a dead process has stored. */
  async fetch(): Promise<void> {
    const { bucket } = this.#layout;
    for (const folder of SIDE_FOLDERS) {
      const location = this.#layout.intermediate(this.#run, `${folder}/`);
      await mkdir(join(this.#folder, folder), { recursive: true });
      const objects = await collectPages(this.#store.list(location));
      await inParallel(objects, REQUESTS_AT_ONCE, async ({ key, sizeBytes }) => {
        const path = join(this.#folder, folder, key.slice(location.key.length));
        const from = { path: s3Url({ bucket, key }), offset: 0, lengthBytes: sizeBytes };
        await download(from, path, openObject);
      });
    }
  }

  /** Uploads the files that belong to the output. */
  async publish(kept: readonly { folder: string; names: readonly string[] }[]): Promise<void> {
    const files = kept.flatMap(({ folder, names }) => names.map((name) => ({ folder, name })));
    await inParallel(files, REQUESTS_AT_ONCE, async ({ folder, name }) => {
      const location = this.#layout.sideFile(this.#run, folder, name);
      await this.#store.write(location, readFileSync(join(this.#folder, folder, name)));
    });
  }
}
