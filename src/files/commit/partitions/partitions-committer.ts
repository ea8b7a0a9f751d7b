/**
 * Commits `replace: "partitions"` in any store. A partition is one file, and every store replaces a
 * file atomically, so each new part takes the name of the old one. The store's own committer works
 * in the folder beside the table: it stages the parts, and then publishes the table's manifest.
 *
 * What always holds: the table has no temporary file, and each partition is its old or its new
 * file, whenever the process dies. The table as a whole does not change atomically.
 *
 * No store replaces several files atomically, so such a partition needs `overwrite`. Its first file
 * is replaced, and then the others are removed: a crash can leave old records, but loses none.
 */

import { posix } from "node:path";
import { setTimeout } from "node:timers/promises";
import type { InputFile } from "../../../api/input.ts";
import {
  isPartName,
  type Manifest,
  PART_NAME,
  SUCCESS_FILE,
} from "../../../api/results/manifest.ts";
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
import {
  fileAt,
  filesOfTable,
  folderOf,
  likenessOf,
  manifestOfTable,
  partitionOf,
  refuseLoggedTable,
} from "./stored-table.ts";

type Committer = OutputCommitter;

const LOCK_POLL_MS = 100;
const LOCK_HELD_MS_MAX = 15_000;
const LOCK_TRIES_MAX = 3000;
/** A new column is looked for in so many files. */
const COMPARED_FILES_MAX = 1000;
const SEVERAL_FILES =
  "it has several files, which cannot be replaced atomically. With --overwrite they are replaced " +
  "one by one, and after a crash the partition may have old and new records until you run again";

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
  /** The other files of the partition that a part replaces, by its name. */
  readonly #obsolete = new Map<string, readonly string[]>();
  /** What stands in for the last manifest if the table has none of its own. */
  #inherited: readonly Part[] = [];
  readonly #overwrite: boolean;

  constructor(
    store: Store,
    writer: StoreWriter,
    layout: TableLayout,
    options: OutputCommitterOptions,
  ) {
    this.#store = store;
    this.#writer = writer;
    this.#layout = layout;
    this.#overwrite = options.overwrite;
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
    await refuseLoggedTable(
      this.output,
      await filesOfTable(this.#store, this.output, this.#layout),
    );
    await this.#beside.check(inputs, code);
  }

  async storedFile(): Promise<InputFile | undefined> {
    const names = await filesOfTable(this.#store, this.output, this.#layout);
    return (await this.#fromLast(names).next()).value;
  }

  /** Those of these files that are not empty, the last first. */
  async *#fromLast(names: readonly string[]): AsyncGenerator<InputFile, undefined> {
    for (const name of names.slice(-COMPARED_FILES_MAX).reverse()) {
      const file = await fileAt(this.#store, `${this.output}/${name}`, name);
      if (file?.sizeBytes) yield file;
    }
  }

  async adoptParts(adopted: readonly AdoptedPart[]): Promise<void> {
    const filled = adopted.filter(({ records }) => records > 0);
    const files = await filesOfTable(this.#store, this.output, this.#layout);
    const stored = this.#filesIn(filled, files);
    const kept = files.filter((name) => !stored.has(partitionOf(folderOf(name))));
    if (filled[0]) await this.#compare(filled[0], kept);
    if (this.#writer.partsToKeep) {
      if (!(await manifestOfTable(this.#store, this.output)))
        this.#inherited = await this.#writer.partsToKeep(this.output, kept);
      await this.#refuseHidden(
        filled.filter((it) => stored.get(partitionOf(it.folder))!.length === 0),
      );
    }
    const stem = this.#writer.partitionStem ?? partStem(0);
    this.parts = filled.map(({ path, folder, ending, records, bytes, crc32 }) => {
      const own = `${folder}/${stem}${ending}`;
      assert(PART_NAME.test(own), "a part stays inside the output");
      const [name = own, ...others] = stored.get(partitionOf(folder))!;
      if (others.length > 0 && !this.#overwrite) throw this.#refusal(folder, SEVERAL_FILES);
      this.#staged.set(name, path);
      this.#obsolete.set(name, others);
      return { name, records, bytes, crc32 };
    });
  }

  /** Readers follow the nearest manifest, and one inside the table would not list a new part. */
  async #refuseHidden(added: readonly AdoptedPart[]): Promise<void> {
    const around = new Map<string, string>();
    for (const { folder } of added)
      for (let at = folderOf(folder); at !== ""; at = folderOf(at)) around.set(at, folder);
    await inParallel([...around], REQUESTS_AT_ONCE, async ([at, folder]) => {
      const inner = `${this.output}/${at}`;
      if (await manifestOfTable(this.#store, inner))
        throw this.#refusal(folder, `${at} is an output of its own. Write to ${inner} instead`);
    });
  }

  /** All parts have one schema. After a takeover, the part may be in the table already. */
  async #compare({ path, folder }: AdoptedPart, kept: readonly string[]): Promise<void> {
    const { conflict } = this.#layout;
    if (conflict === undefined) return;
    const own = await fileAt(this.#store, path, folder);
    const why = own && (await conflict(this.#fromLast(kept), own));
    if (why) throw this.#refusal(folder, why);
  }

  /** The table's files in the partitions of these parts, by `partitionOf`. */
  #filesIn(parts: readonly AdoptedPart[], all: readonly string[]): Map<string, string[]> {
    const folders = parts.map(({ folder }) => folder);
    const stored = new Map<string, string[]>();
    for (const folder of folders) {
      const why = 'several values, such as null and "", share it. Give them one form with map()';
      if (stored.has(partitionOf(folder))) throw this.#refusal(folder, why);
      stored.set(partitionOf(folder), []);
    }
    const alike = new Map(folders.map((folder) => [likenessOf(folder), folder]));
    for (const name of all) {
      const folder = folderOf(name);
      const files = stored.get(partitionOf(folder));
      files?.push(name);
      // Sheaf spells each value in one way, so two of its own folders are two values.
      const twin = files || PART_NAME.test(name) ? undefined : alike.get(likenessOf(folder));
      const why = `the table has ${folder}, which may be the same value. Spell it so with map()`;
      if (twin !== undefined) throw this.#refusal(twin, why);
    }
    return stored;
  }

  async #replace({ name, bytes }: Part): Promise<void> {
    const remove = (file: string) => this.#writer.removeFile(`${this.output}/${file}`);
    const others = this.#obsolete.get(name)!;
    // On a disk, Spark keeps a checksum beside each file, and fails if that is out of date.
    for (const file of [name, ...others])
      if (!PART_NAME.test(file)) await remove(`${folderOf(file)}/.${posix.basename(file)}.crc`);
    await this.#writer.replace(`${this.output}/${name}`, { path: this.#staged.get(name)!, bytes });
    for (const file of others) await remove(file);
  }

  #refusal(folder: string, why: string): SheafError {
    const message = `Cannot replace the partition ${folder} of ${this.output}: ${why}.`;
    return new SheafError("OUTPUT_FAILED", message, { data: { path: this.output } });
  }

  async commitJob(manifest: Manifest): Promise<void> {
    try {
      // Readers that find this list of the table's files would not see the new ones.
      await this.#writer.removeFile(`${this.output}/_metadata`);
      await inParallel(this.parts, REQUESTS_AT_ONCE, (part) => this.#replace(part));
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
    const old = (await manifestOfTable(this.#store, this.output))?.parts ?? this.#inherited;
    const present = new Set(await filesOfTable(this.#store, this.output, this.#layout));
    const kept = old.filter(({ name }) => present.has(name) && !this.#staged.has(name));
    return {
      ...manifest,
      parts: [...kept, ...this.parts.filter(({ name }) => isPartName(name))],
    };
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
