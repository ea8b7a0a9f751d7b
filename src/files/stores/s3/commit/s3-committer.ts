/**
 * Commits a job's output to S3, where objects cannot be renamed and folders cannot be replaced.
 * Attempts upload their parts as multipart uploads, which are not objects until they are completed.
 * Only this committer completes them: when each partition has a winning attempt, it completes the
 * winners' uploads. Then it writes the manifest, on condition that no other run has written a
 * manifest meanwhile. That write is the commit.
 *
 * What always holds: a reader that follows the manifest sees either the old output or the new one,
 * never a mixture. The names of parts contain the id of their run, so two runs never overwrite each
 * other's parts. Old parts are removed only after the new manifest is written.
 */

import {
  type Manifest,
  manifestText,
  parseManifest,
  runOfPart,
} from "../../../../api/results/manifest.ts";
import type { Part } from "../../../../api/results/report.ts";
import { assert } from "../../../../base/assert.ts";
import { SheafError, usage } from "../../../../base/error.ts";
import { inParallel } from "../../../../base/in-parallel.ts";
import { KEPT_INPUT_BYTES_MAX, MANIFEST_BYTES_MAX } from "../../../../base/limits.ts";
import type { PartMove, SettledAttempt } from "../../../commit/base-committer.ts";
import type { OutputFile } from "../../../commit/one-file/output-file.ts";
import type {
  OutputCommitter,
  OutputCommitterOptions,
  StepRuns,
} from "../../../commit/output-committer.ts";
import { partStem, stepRunsName } from "../../../commit/part/part-name.ts";
import {
  CLEAR_MS_MAX,
  type KeptFolder,
  REQUESTS_AT_ONCE,
  RemoteCommitter,
} from "../../../commit/remote-committer.ts";
import { openObject } from "../s3-ranges.ts";
import { planningPolicy } from "../s3-settings.ts";
import { S3Store } from "../s3-store.ts";
import { parseS3Url, type S3Location, s3Url } from "../s3-url.ts";
import { inheritedParts } from "./s3-inherited-parts.ts";
import {
  clearLeftovers,
  collectPages,
  type LeftoverOptions,
  removeBelow,
  removeFolder,
} from "./s3-leftovers.ts";
import { moveManifestBeside, readStoredManifest } from "./s3-manifest.ts";
import { checkS3Output } from "./s3-output-check.ts";
import { S3OutputLayout } from "./s3-output-layout.ts";
import { publishManifest } from "./s3-publish.ts";
import { RunMarker } from "./s3-run-marker.ts";

export class S3Committer extends RemoteCommitter implements OutputCommitter {
  readonly #options: OutputCommitterOptions;
  readonly #layout: S3OutputLayout;
  readonly #store: S3Store;
  readonly #marker: RunMarker;
  /** The uploads of losing attempts. */
  readonly #losers: { readonly location: S3Location; readonly uploadId: string }[] = [];
  /** By partition, the number of attempts that may have begun an upload without reporting it. */
  readonly #openUploads = new Map<number, number>();
  #isOver = false;

  constructor(options: OutputCommitterOptions, store = new S3Store({ role: "write" })) {
    const layout = new S3OutputLayout(parseS3Url(options.output));
    super(s3Url(layout.at("")).replace(/\/$/, ""), options);
    this.#options = options;
    this.#store = store;
    this.#layout = layout;
    this.#marker = new RunMarker(this.#store, this.#layout.marker(options.jobId));
  }

  async check(inputs: readonly string[]): Promise<void> {
    const store = new S3Store({ role: "write", policy: planningPolicy() });
    const { overwrite, file, table } = this.#options;
    if (table !== undefined && this.#layout.beside === undefined) {
      throw usage(`Cannot replace partitions of the whole bucket ${this.output}. Name a prefix.`);
    }
    await file?.check(inputs, () => []);
    const isTable = table !== undefined;
    await checkS3Output(store, this.#layout, { shown: this.output, overwrite, inputs, isTable });
  }

  async prepare(workDirectory: string): Promise<void> {
    await this.makeFolder(workDirectory);
    await this.#marker.write();
    // Leftovers that cannot be removed only take space.
    await this.#clear({ isOver: false }).catch(() => undefined);
  }

  async resume(workDirectory: string): Promise<boolean> {
    if (!(await this.#marker.exists())) return false;
    await this.#marker.write();
    await this.makeFolder(workDirectory, openObject);
    return true;
  }

  async published(): Promise<Manifest | undefined> {
    const { jobId, file } = this.#options;
    const found = await readStoredManifest(this.#store, this.#layout);
    const isPublished = found?.manifest?.run === jobId;
    const manifest = isPublished ? found.manifest : file && (await this.#publishedFile());
    if (manifest === undefined) return undefined;
    this.#isOver = true;
    if (file !== undefined) await this.#removeJoined(manifest).catch(() => undefined);
    // This has a time limit, because the caller waits for the answer. The next run removes the
    // rest.
    await this.#clear({ isOver: true, includesUnmarked: true }, storeWithTimeLimit()).catch(
      () => undefined,
    );
    await this.settleManifest(manifest, () =>
      moveManifestBeside(storeWithTimeLimit(), this.#layout, jobId),
    );
    return manifest;
  }

  /**
   * For a single-file output: writes the manifest if a process published the file and died before
   * it wrote the manifest. Returns undefined if the file is not in place.
   */
  async #publishedFile(): Promise<Manifest | undefined> {
    const planned = await this.#store.read(this.#plannedManifest, MANIFEST_BYTES_MAX);
    const manifest = planned && parseManifest(planned.text);
    if (manifest === undefined || !(await this.isFilePlaced(manifest))) return undefined;
    await publishManifest(this.#store, this.#layout, manifest, true);
    return manifest;
  }

  async keepInput(input: Buffer): Promise<boolean> {
    return await this.#store.write(this.#inputLocation, input, { absent: true });
  }

  async keptInput(): Promise<string | undefined> {
    return (await this.#store.read(this.#inputLocation, KEPT_INPUT_BYTES_MAX))?.text;
  }

  /** `open` makes nothing, because a folder on S3 is only a prefix of keys. */
  get stepRuns(): StepRuns {
    const urlOf = (name: string) => s3Url(this.#layout.intermediate(this.#options.jobId, name));
    return { open: (step) => urlOf(stepRunsName(step)), remove: removeFolder };
  }

  protected async keep(name: string, body: Buffer): Promise<void> {
    await this.#store.write(this.#layout.intermediate(this.#options.jobId, name), body);
  }

  protected async kept(folder: string): Promise<KeptFolder> {
    const location = this.#layout.intermediate(this.#options.jobId, `${folder}/`);
    const objects = await collectPages(this.#store.list(location));
    const files = objects.map((each) => ({ ...each, name: each.key.slice(location.key.length) }));
    return [s3Url(location).slice(0, -1), files];
  }

  uploadTarget(partition: number): S3Location {
    this.#openUploads.set(partition, (this.#openUploads.get(partition) ?? 0) + 1);
    return this.#partLocation(partition);
  }

  protected settle({ partition, upload, won }: SettledAttempt): void {
    assert(upload !== undefined, "a part for S3 was uploaded by its attempt");
    if (upload.isOnly) this.#openUploads.set(partition, this.#openUploads.get(partition)! - 1);
    if (won !== undefined) return;
    this.#losers.push({ location: this.#partLocation(partition), uploadId: upload.uploadId });
  }

  protected async moveParts(moves: readonly PartMove[]): Promise<void> {
    await inParallel(moves, REQUESTS_AT_ONCE, async ({ from, name, bytes }) => {
      const to = this.#layout.at(name);
      if (bytes === 0) await this.#store.write(to, Buffer.alloc(0));
      else await this.#store.uploads.copy(parseS3Url(from), to, bytes);
    });
  }

  async commitJob(manifest: Manifest): Promise<void> {
    this.assertListsAllParts(manifest);
    const { overwrite, jobId, file, amend } = this.#options;
    await this.uploadSideFiles((folder, name, body) =>
      this.#store.write(this.#layout.sideFile(jobId, folder, name), body),
    );
    await inParallel(this.#uploads, REQUESTS_AT_ONCE, ({ location, uploadId, pieces, bytes }) =>
      this.#store.uploads.finish(location, uploadId, pieces, bytes),
    );
    if (!(await this.#marker.exists())) throw this.#declaredDeadError();
    const fullManifest = file === undefined ? manifest : await this.#publishFile(file, manifest);
    const inherited = overwrite && !file && !amend ? await this.#inherited() : undefined;
    // From here on the parts must stay, unless it is certain that no manifest lists them.
    this.#isOver = true;
    const publication = await publishManifest(
      this.#store,
      this.#layout,
      fullManifest,
      overwrite,
      amend,
    );
    const { outcome, replaced } = publication;
    if (outcome !== "published") {
      this.#isOver = false;
      throw outcome;
    }
    await this.#removeOld(replaced?.parts ?? inherited).catch(() => undefined);
    if (file !== undefined) await this.#removeJoined(fullManifest).catch(() => undefined);
    await this.#abortUploads().catch(() => undefined);
    // On one machine, only a dataset has intermediate objects: the parts that were adopted.
    if (manifest.run !== undefined || amend || this.#uploads.length < this.winners.size) {
      await removeBelow(this.#layout.intermediate(jobId, ""));
    }
    await this.settleManifest(manifest, () => moveManifestBeside(this.#store, this.#layout, jobId));
    this.#marker.close();
    await this.#store.remove(this.#layout.marker(jobId)).catch(() => undefined);
  }

  async abort(): Promise<void> {
    this.#marker.close();
    if (this.#isOver || !this.isPrepared) return;
    this.#isOver = true;
    const store = storeWithTimeLimit();
    try {
      this.#losers.push(...this.#uploads);
      this.winners.clear();
      await this.#abortUploads(store);
      await this.#clear({ isOver: true }, store);
    } catch {
      // The next run with this output removes the rest, which it recognises by the id of this run.
    }
  }

  async #clear(how: Omit<LeftoverOptions, "run">, store = this.#store): Promise<void> {
    await clearLeftovers(store, this.#layout, { run: this.#options.jobId, ...how });
  }

  /** The uploads of the winners. */
  get #uploads() {
    return [...this.winners].flatMap(([partition, { part, upload }]) =>
      upload ? [{ ...upload, location: this.#partLocation(partition), bytes: part.bytes }] : [],
    );
  }

  /** Aborts all uploads of this run except the winners' uploads. */
  async #abortUploads(store = this.#store): Promise<void> {
    await inParallel(this.#losers.splice(0), REQUESTS_AT_ONCE, ({ location, uploadId }) =>
      store.uploads.abort(location, uploadId),
    );
    const open = [...this.#openUploads].filter(([, attempts]) => attempts > 0);
    // An attempt that died may have begun an upload. The uploads are listed by complete keys,
    // because some servers do not list them by prefix.
    await inParallel(open, REQUESTS_AT_ONCE, async ([partition]) => {
      const location = this.#partLocation(partition);
      for (const { key, uploadId } of await collectPages(store.uploads.list(location))) {
        if (key === location.key) await store.uploads.abort(location, uploadId);
      }
    });
  }

  /** The parts that the commit replaces if the prefix has no manifest. */
  async #inherited(): Promise<Part[]> {
    const objects = await collectPages(this.#store.list(this.#layout.at("")));
    const hasManifest = objects.some(({ key }) => key === this.#layout.manifest.key);
    const parts = hasManifest ? [] : await inheritedParts(this.#store, this.#layout, objects);
    return parts.filter(({ name }) => runOfPart(name) !== this.#options.jobId);
  }

  /** Removes the parts and side files of the old output, after it was replaced. */
  async #removeOld(old: readonly Part[] = []): Promise<void> {
    if (old.length === 0) return;
    const runs = new Set(old.map(({ name }) => runOfPart(name)));
    const objects = await collectPages(this.#store.list(this.#layout.at("")));
    const names = new Set(old.map(({ name }) => name));
    const stale = objects.filter(({ key }) => {
      const entry = this.#layout.entryOf(key);
      if (entry.kind === "side file") return runs.has(entry.run);
      return names.has(this.#layout.nameOf(key));
    });
    const { bucket } = this.#layout;
    await inParallel(stale, REQUESTS_AT_ONCE, ({ key }) => this.#store.remove({ bucket, key }));
  }

  /** Joins the parts into one object. Returns the manifest with that object added. */
  async #publishFile(file: OutputFile, manifest: Manifest): Promise<Manifest> {
    const urlOf = (name: string) => s3Url(this.#layout.at(name));
    const fullManifest = await this.joinParts(manifest, urlOf, this.partsFolder);
    await this.#store.write(this.#plannedManifest, Buffer.from(manifestText(fullManifest)));
    await file.place(fullManifest.file!, this.partsFolder);
    return fullManifest;
  }

  /** Removes the parts that were joined into one object. */
  async #removeJoined({ parts }: Manifest): Promise<void> {
    await inParallel(parts, REQUESTS_AT_ONCE, ({ name }) =>
      this.#store.remove(this.#layout.at(name)),
    );
    await this.#store.remove(this.#plannedManifest);
  }

  #declaredDeadError(): SheafError {
    return new SheafError(
      "OUTPUT_FAILED",
      `Cannot commit the output at ${this.output}: this run was stopped for so long that ` +
        "another run with the same output removed its parts. Run the job again.",
      { data: { path: this.output } },
    );
  }

  /** For a single-file output: where the manifest is kept until the file is published. */
  get #plannedManifest(): S3Location {
    return this.#layout.intermediate(this.#options.jobId, "manifest");
  }

  get #inputLocation(): S3Location {
    return this.#layout.intermediate(this.#options.jobId, "input");
  }

  protected override partStem(partition: number): string {
    return `${partStem(partition)}-${this.#options.jobId}`;
  }

  #partLocation(partition: number): S3Location {
    return this.#layout.at(this.partName(partition));
  }
}

/** A store whose requests are aborted after `CLEAR_MS_MAX`. */
function storeWithTimeLimit(): S3Store {
  const signal = AbortSignal.timeout(CLEAR_MS_MAX);
  return new S3Store({ role: "write", policy: planningPolicy(), signal });
}
