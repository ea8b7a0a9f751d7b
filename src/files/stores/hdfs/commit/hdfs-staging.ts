/**
 * The staging folder of a run, beside its output on HDFS. It holds every file that the run writes:
 *
 *     .NAME.sheaf-RUN/owner          the process of the run; written again each minute
 *     .NAME.sheaf-RUN/new/           the output, until one rename publishes it
 *     .NAME.sheaf-RUN/old/           the output that it replaces, from just before that rename
 *     .NAME.sheaf-RUN/...            uploads, data between pipeline steps, state for a new master
 *
 * What always holds: `old` is removed only after `new` is published. If a run dies between the two
 * renames, the next run with this output puts `old` back.
 */

import { randomUUID } from "node:crypto";
import { posix } from "node:path";
import { outputAppeared } from "../../../commit/output-error.ts";
import { isDead, ownerText, RENEWAL_MS } from "../../../commit/run-owner.ts";
import type { HdfsStore } from "../hdfs-store.ts";
import { nameUpload, stagingGone } from "./hdfs-upload.ts";

const OWNER_BYTES_MAX = 16 * 1024;
/**
 * A staging folder gets this suffix before it is removed, so that its run can no longer change it.
 */
const CLAIMED = ".ended";
const RUN_AND_ENDING = /^[0-9a-f]{16}(?:\.ended)?$/;

export class HdfsStaging {
  readonly path: string;
  readonly #store: HdfsStore;
  readonly #output: string;
  #renewal: NodeJS.Timeout | undefined;

  constructor(store: HdfsStore, output: string, run: string) {
    this.#store = store;
    this.#output = output;
    this.path = posix.join(posix.dirname(output), prefixOf(output) + run);
  }

  /** The path of an entry. */
  at(name: string): string {
    return `${this.path}/${name}`;
  }

  async make(): Promise<void> {
    await this.#store.makeFolder(this.at("new"));
    await this.#own();
  }

  /** Takes over the folder from another process. Returns false if it has no subfolder `new`. */
  async adopt(): Promise<boolean> {
    if ((await this.#store.status(this.at("new"))) === undefined) return false;
    await this.#own();
    return true;
  }

  /** Writes a small file atomically. If `replaces` is false and the file exists, returns false. */
  async write(name: string, body: Buffer, replaces = true): Promise<boolean> {
    const { path } = await this.#store.upload(this.at("upload"), () => [body]);
    // Only the folders of side files are created here. If `new` is missing, it was published, and
    // must not be created again.
    const [store, target] = [this.#store, this.at(name)];
    const outcome = name.startsWith("_")
      ? await nameUpload(store, path, target, replaces)
      : await store.rename(path, target, replaces);
    if (outcome === "missing") throw stagingGone(this.#store.url(this.#output));
    return outcome === "done";
  }

  /**
   * Makes a folder in `new`, by a rename. A direct `MKDIRS` would recreate `new` if another master
   * has already published it.
   */
  async makeInNew(name: string): Promise<void> {
    const made = this.at(`new.${randomUUID()}`);
    await this.#store.makeFolder(made);
    await this.#store.rename(made, this.at(`new/${name}`));
  }

  /**
   * Makes `new` the output. It also succeeds if another master has published the same run. After an
   * error, `remove` puts an old output back.
   *
   * @throws SheafError `OUTPUT_EXISTS` if the output holds data and `mayReplace` returns false.
   */
  async publish(mayReplace: () => Promise<boolean>): Promise<void> {
    const [store, output] = [this.#store, this.#output];
    const fresh = await store.status(this.at("new"));
    if (fresh === undefined) throw stagingGone(store.url(output));
    const found = await store.status(output);
    if (found?.id === fresh.id) return;
    if (found !== undefined) {
      if (!found.isFolder) throw outputAppeared(store.url(output));
      await store.setPermission(this.at("new"), found.permission).catch(() => undefined);
      if (await mayReplace()) await store.rename(output, this.at("old"));
      else if (!(await store.removeIfEmpty(output))) throw outputAppeared(store.url(output));
    }
    const outcome = await store.rename(this.at("new"), output);
    if (outcome === "done" || (await store.status(output))?.id === fresh.id) return;
    throw (outcome === "taken" ? outputAppeared : stagingGone)(store.url(output));
  }

  /** Stops renewing the file `owner`, and removes the folder by using `store`. */
  async remove(store: HdfsStore): Promise<void> {
    clearInterval(this.#renewal);
    await clear(store, this.path, this.#output);
  }

  async #own(): Promise<void> {
    const write = () => this.write("owner", Buffer.from(ownerText()));
    await write();
    // If a renewal fails, the next one tries again.
    this.#renewal ??= setInterval(() => void write().catch(() => undefined), RENEWAL_MS).unref();
  }
}

/**
 * Removes the staging folders of dead runs, and restores an output that such a run has moved away.
 */
export async function clearAbandoned(store: HdfsStore, output: string): Promise<void> {
  const [parent, prefix] = [posix.dirname(output), prefixOf(output)];
  // Names are listed in order, so a large folder is not read to its end.
  for await (const page of store.list(parent, prefix)) {
    for (const { name, modifiedMs } of page) {
      if (!name.startsWith(prefix)) return;
      if (!RUN_AND_ENDING.test(name.slice(prefix.length))) continue;
      const path = posix.join(parent, name);
      try {
        // Each renewal of `owner` updates the modification time of the folder.
        const ageMs = store.requests.nowMs - modifiedMs;
        const owner = async () =>
          String((await store.read(`${path}/owner`, OWNER_BYTES_MAX)) ?? "");
        const isOver = name.endsWith(CLAIMED) || isDead("", ageMs) || isDead(await owner(), ageMs);
        if (isOver) await clear(store, path, output);
      } catch {
        // The folder may belong to another user. Leaving it only wastes space.
      }
    }
  }
}

async function clear(store: HdfsStore, staging: string, output: string): Promise<void> {
  const path = staging.endsWith(CLAIMED) ? staging : staging + CLAIMED;
  if (path !== staging && (await store.rename(staging, path)) === "taken") return;
  const has = async (name: string) => (await store.status(`${path}/${name}`)) !== undefined;
  if ((await has("old")) && (await has("new"))) {
    // If other data is at the output path now, the old output stays in the staging folder.
    if ((await store.rename(`${path}/old`, output)) === "taken") return;
  }
  await store.remove(path);
}

function prefixOf(output: string): string {
  return `.${posix.basename(output)}.sheaf-`;
}
