/**
 * Commits `replace: "partitions"` in any store. A partition is one file, and every store replaces a
 * file atomically, so each new part takes the name of the old one. The store's own committer works
 * in the folder beside the table: it stages the parts, and then publishes the table's manifest.
 *
 * What always holds: the table has no temporary file, and each partition is its old or its new
 * file, whenever the process dies. The table as a whole does not change atomically.
 */

import { setTimeout } from "node:timers/promises";
import { type Manifest, PART_NAME, SUCCESS_FILE } from "../../../api/results/manifest.ts";
import type { Part } from "../../../api/results/report.ts";
import { assert } from "../../../base/assert.ts";
import { SheafError } from "../../../base/error.ts";
import { inParallel } from "../../../base/in-parallel.ts";
import type { Store, StoreWriter } from "../../stores/store.ts";
import { folderBeside } from "../one-file/folder-beside.ts";
import type {
  AdoptedPart,
  OutputCommitter,
  OutputCommitterOptions,
  StepRuns,
  TableLayout,
} from "../output-committer.ts";
import { partStem } from "../part/part-name.ts";
import { REQUESTS_AT_ONCE } from "../remote-committer.ts";
import type { SideFiles } from "../side-files.ts";
import { filesOfTable, folderOf, manifestOfTable } from "./stored-table.ts";

type Committer = OutputCommitter;

const LOCK_POLL_MS = 100;
const LOCK_HELD_MS_MAX = 15_000;
const LOCK_TRIES_MAX = 3000;

export class PartitionsCommitter implements OutputCommitter {
  readonly output: string;
  readonly folderBeside: string;
  parts: Part[] = [];
  readonly #store: Store;
  readonly #writer: StoreWriter;
  readonly #layout: TableLayout;
  /** A committer of the whole table, which only checks it. */
  readonly #whole: Committer;
  readonly #beside: Committer;
  /** Where each part is staged, by its name. */
  readonly #staged = new Map<string, string>();

  constructor(
    store: Store,
    writer: StoreWriter,
    layout: TableLayout,
    options: OutputCommitterOptions,
  ) {
    this.#store = store;
    this.#writer = writer;
    this.#layout = layout;
    this.#whole = writer.committer({ ...options, overwrite: true, table: layout });
    this.output = this.#whole.output;
    this.folderBeside = folderBeside(this.output);
    const amend = (manifest: Manifest) => this.#withAllParts(manifest);
    this.#beside = writer.committer({
      ...options,
      output: this.folderBeside,
      overwrite: true,
      amend,
    });
  }

  async check(inputs: readonly string[], code?: () => Iterable<string>): Promise<void> {
    await this.#whole.check(inputs, code);
    await filesOfTable(this.#store, this.output, this.#layout);
    await this.#beside.check(inputs, code);
  }

  async adoptParts(adopted: readonly AdoptedPart[]): Promise<void> {
    const filled = adopted.filter(({ records }) => records > 0);
    const names = new Map<string, string | undefined>();
    for (const { folder } of filled) {
      const why = 'several values, such as null and "", share it. Give them one form with map()';
      if (names.has(folder)) throw this.#refusal(folder, why);
      names.set(folder, undefined);
    }
    for (const name of await filesOfTable(this.#store, this.output, this.#layout)) {
      const folder = folderOf(name);
      const why = "it has several files, which cannot be replaced atomically. Remove it first";
      if (names.get(folder) !== undefined) throw this.#refusal(folder, why);
      if (names.has(folder)) names.set(folder, name);
    }
    const stem = this.#writer.partitionStem ?? partStem(0);
    this.parts = filled.map(({ path, folder, ending, records, bytes, crc32 }) => {
      const name = names.get(folder) ?? `${folder}/${stem}${ending}`;
      assert(PART_NAME.test(name), "a part stays inside the output");
      this.#staged.set(name, path);
      return { name, records, bytes, crc32 };
    });
  }

  #refusal(folder: string, why: string): SheafError {
    const message = `Cannot replace the partition ${folder} of ${this.output}: ${why}.`;
    return new SheafError("OUTPUT_FAILED", message, { data: { path: this.output } });
  }

  async commitJob(manifest: Manifest): Promise<void> {
    try {
      await inParallel(this.parts, REQUESTS_AT_ONCE, ({ name, bytes }) =>
        this.#writer.replace(`${this.output}/${name}`, { path: this.#staged.get(name)!, bytes }),
      );
      await this.#inTurn(() => this.#beside.commitJob({ ...manifest, parts: [] }));
      await this.#markComplete();
    } catch (error) {
      if (!(error instanceof SheafError)) throw error;
      const { code, message, data } = error;
      const state = "Some partitions may be replaced already. Run the job again to replace all.";
      throw new SheafError(code, `${message} ${state}`, { data, cause: error });
    }
  }

  /**
   * Runs publish the manifest one at a time, because each builds on the last. A lock that stays
   * the same for long is that of a dead run. Breaking a live one can lose entries, but no data.
   */
  async #inTurn(publish: () => void | Promise<void>): Promise<void> {
    const [writer, lock] = [this.#writer, `${this.folderBeside}.lock`];
    if (writer.claim === undefined) return await publish();
    let [holder, sinceMs] = ["", 0];
    for (let tries = 0; tries < LOCK_TRIES_MAX && !(await writer.claim(lock)); tries++) {
      const found = JSON.stringify(await this.#store.look(lock));
      if (found !== holder) [holder, sinceMs] = [found, performance.now()];
      if (performance.now() - sinceMs > LOCK_HELD_MS_MAX) await writer.remove(lock);
      else await setTimeout(LOCK_POLL_MS);
    }
    try {
      await publish();
    } finally {
      await writer.remove(lock);
    }
  }

  /** Lists the new parts, and those of the last manifest that nobody has removed since. */
  async #withAllParts(manifest: Manifest): Promise<Manifest> {
    const old = (await manifestOfTable(this.#store, this.output))?.parts ?? [];
    const present = new Set(await filesOfTable(this.#store, this.output, this.#layout));
    const kept = old.filter(({ name }) => present.has(name) && !this.#staged.has(name));
    return { ...manifest, parts: [...kept, ...this.parts] };
  }

  /** An empty `_SUCCESS` sends readers to the manifest beside the table. */
  async #markComplete(): Promise<void> {
    const path = `${this.output}/${SUCCESS_FILE}`;
    if ((await this.#store.look(path))?.sizeBytes !== 0) await this.#writer.replace(path);
  }

  async published(): Promise<Manifest | undefined> {
    const manifest = await this.#beside.published();
    if (manifest !== undefined) await this.#markComplete();
    return manifest;
  }

  readonly prepare: Committer["prepare"] = (folder) => this.#beside.prepare(folder);
  readonly resume: Committer["resume"] = (folder) => this.#beside.resume(folder);
  readonly keepInput: Committer["keepInput"] = (input) => this.#beside.keepInput(input);
  readonly keptInput: Committer["keptInput"] = () => this.#beside.keptInput();
  readonly preserve: Committer["preserve"] = (...all) => this.#beside.preserve(...all);
  readonly abort: Committer["abort"] = () => this.#beside.abort();
  readonly partPath = onlyAdopted;
  readonly uploadTarget = onlyAdopted;
  readonly commitTask = onlyAdopted;

  get sideFiles(): SideFiles {
    return this.#beside.sideFiles;
  }

  get stepRuns(): StepRuns {
    return this.#beside.stepRuns;
  }

  get partsFolder(): string {
    return this.#beside.partsFolder;
  }
}

function onlyAdopted(): never {
  assert(false, "the parts of a dataset are adopted");
}
