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

import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import {
  type Manifest,
  manifestText,
  parseManifest,
  runOfPart,
} from "../../../../api/results/manifest.ts";
import type { Part } from "../../../../api/results/report.ts";
import { assert } from "../../../../base/assert.ts";
import { SheafError } from "../../../../base/error.ts";
import { inParallel } from "../../../../base/in-parallel.ts";
import { KEPT_INPUT_BYTES_MAX, MANIFEST_BYTES_MAX } from "../../../../base/limits.ts";
import type { OutputFile } from "../../../commit/one-file/output-file.ts";
import type { OutputCommitter, OutputCommitterOptions } from "../../../commit/output-committer.ts";
import type { PartUpload, WrittenPart } from "../../../commit/part/written.ts";
import {
  type AttemptSideFiles,
  type SideFileLabel,
  SideFiles,
} from "../../../commit/side-files.ts";
import { planningPolicy } from "../s3-settings.ts";
import { S3Store } from "../s3-store.ts";
import { parseS3Url, type S3Location, s3Url } from "../s3-url.ts";
import { clearLeftovers, collectPages, type LeftoverOptions } from "./s3-leftovers.ts";
import { readStoredManifest } from "./s3-manifest.ts";
import { checkS3Output } from "./s3-output-check.ts";
import { partName, S3OutputLayout } from "./s3-output-layout.ts";
import { publishManifest } from "./s3-publish.ts";
import { RunMarker } from "./s3-run-marker.ts";
import { S3SideFiles } from "./s3-side-files.ts";
import { S3StepRuns } from "./s3-step-runs.ts";

const REQUESTS_AT_ONCE = 16;
/** The time limit for removing leftovers, because the user waits for it. */
const CLEAR_MS_MAX = 20_000;

/** The part of a winning attempt, and the upload that will become its object. */
interface Winner {
  readonly part: Part;
  readonly upload: PartUpload;
}

export class S3Committer implements OutputCommitter {
  readonly output: string;
  readonly folderBeside: string | undefined;
  readonly #options: OutputCommitterOptions;
  readonly #layout: S3OutputLayout;
  readonly #store: S3Store;
  readonly #marker: RunMarker;
  readonly #winners = new Map<number, Winner>();
  /** The uploads of losing attempts. */
  readonly #losers: { readonly location: S3Location; readonly uploadId: string }[] = [];
  /** By partition, the number of attempts that may have begun an upload without reporting it. */
  readonly #openUploads = new Map<number, number>();
  #directory: string | undefined;
  #sideFiles: SideFiles | undefined;
  #isOver = false;

  constructor(options: OutputCommitterOptions, store = new S3Store({ role: "write" })) {
    assert(/^[0-9a-f]{16}$/.test(options.jobId), "a run's id has 16 hexadecimal digits");
    this.#options = options;
    this.#store = store;
    this.#layout = new S3OutputLayout(parseS3Url(options.output));
    const folder = s3Url(this.#layout.at("")).replace(/\/$/, "");
    this.output = options.file?.output ?? folder;
    this.folderBeside = options.file && folder;
    this.#marker = new RunMarker(this.#store, this.#layout.marker(options.jobId));
  }

  async check(inputs: readonly string[]): Promise<void> {
    const store = new S3Store({ role: "write", policy: planningPolicy() });
    const { overwrite, file } = this.#options;
    await file?.check(inputs, () => []);
    await checkS3Output(store, this.#layout, { shown: this.output, overwrite, inputs });
  }

  async prepare(workDirectory: string): Promise<void> {
    await this.#makeFolder(workDirectory);
    this.#sideFiles = new SideFiles(this.#folder());
    await this.#marker.write();
    // Leftovers that cannot be removed only take space.
    await this.#clear({ isOver: false }).catch(() => undefined);
  }

  async resume(workDirectory: string): Promise<boolean> {
    if (!(await this.#marker.exists())) return false;
    await this.#makeFolder(workDirectory);
    await this.#marker.write();
    await this.#remoteSideFiles.fetch();
    this.#sideFiles = new SideFiles(this.#folder());
    return true;
  }

  async published(): Promise<Manifest | undefined> {
    const { jobId, file } = this.#options;
    const found = await readStoredManifest(this.#store, this.#layout);
    const isPublished = found?.manifest?.run === jobId;
    const manifest = isPublished ? found.manifest : file && (await this.#publishedFile(file));
    if (manifest === undefined) return undefined;
    this.#isOver = true;
    if (file !== undefined) await this.#removeJoined(manifest).catch(() => undefined);
    // This has a time limit, because the caller waits for the answer. The next run removes the
    // rest.
    await this.#clear({ isOver: true, includesUnmarked: true }, storeWithTimeLimit()).catch(
      () => undefined,
    );
    return manifest;
  }

  /**
   * For a single-file output: writes the manifest if a process published the file and died before
   * it wrote the manifest. Returns undefined if the file is not in place.
   */
  async #publishedFile(file: OutputFile): Promise<Manifest | undefined> {
    const planned = await this.#store.read(this.#plannedManifest, MANIFEST_BYTES_MAX);
    const manifest = planned && parseManifest(planned.text);
    if (manifest?.file === undefined || !(await file.isPlaced(manifest.file))) return undefined;
    await publishManifest(this.#store, this.#layout, manifest, true);
    return manifest;
  }

  async keepInput(input: Buffer): Promise<boolean> {
    return await this.#store.write(this.#inputLocation, input, { absent: true });
  }

  async keptInput(): Promise<string | undefined> {
    return (await this.#store.read(this.#inputLocation, KEPT_INPUT_BYTES_MAX))?.text;
  }

  get partsFolder(): string {
    return this.#folder();
  }

  get stepRuns(): S3StepRuns {
    return new S3StepRuns(this.#layout, this.#options.jobId);
  }

  async preserve(attempt: SideFileLabel, files: AttemptSideFiles): Promise<void> {
    await this.#remoteSideFiles.preserve(this.sideFiles.write(attempt, files));
  }

  partPath(partition: number, attempt: number): string {
    return join(this.#folder(), `part-${partition}.attempt-${attempt}`);
  }

  uploadTarget(partition: number): S3Location {
    this.#openUploads.set(partition, (this.#openUploads.get(partition) ?? 0) + 1);
    return this.#partLocation(partition);
  }

  commitTask(partition: number, _attempt: number, written: WrittenPart): Part {
    const { upload, records, bytes, crc32 } = written;
    assert(upload !== undefined, "a part for S3 was uploaded by its attempt");
    if (upload.isOnly) this.#openUploads.set(partition, this.#openUploads.get(partition)! - 1);
    const winner = this.#winners.get(partition);
    if (winner !== undefined) {
      const location = this.#partLocation(partition);
      this.#losers.push({ location, uploadId: upload.uploadId });
      return winner.part;
    }
    const part = { name: this.#partName(partition), records, bytes, crc32 };
    this.#winners.set(partition, { part, upload });
    return part;
  }

  get parts(): Part[] {
    return [...this.#winners].sort(([a], [b]) => a - b).map(([, { part }]) => part);
  }

  async commitJob(manifest: Manifest): Promise<void> {
    assert(manifest.parts.length === this.#winners.size, "the manifest lists every committed part");
    await this.#remoteSideFiles.publish(this.sideFiles.finish());
    await this.#finishUploads();
    if (!(await this.#marker.exists())) throw this.#declaredDeadError();
    const { overwrite, jobId, file } = this.#options;
    const fullManifest = file === undefined ? manifest : await this.#publishFile(file, manifest);
    // From here on the parts must stay, unless it is certain that no manifest lists them.
    this.#isOver = true;
    const publication = await publishManifest(this.#store, this.#layout, fullManifest, overwrite);
    const { outcome, replaced } = publication;
    if (outcome !== "published") {
      this.#isOver = false;
      throw outcome;
    }
    await this.#removeOld(replaced).catch(() => undefined);
    if (file !== undefined) await this.#removeJoined(fullManifest).catch(() => undefined);
    await this.#abortUploads().catch(() => undefined);
    // Only a job on a cluster keeps the data between its pipeline steps on S3.
    if (manifest.run !== undefined) await this.stepRuns.removeAll();
    this.#marker.close();
    await this.#store.remove(this.#layout.marker(jobId)).catch(() => undefined);
  }

  async abort(): Promise<void> {
    this.#marker.close();
    if (this.#isOver || this.#directory === undefined) return;
    this.#isOver = true;
    const store = storeWithTimeLimit();
    try {
      for (const [partition, { upload }] of this.#winners) {
        this.#losers.push({ location: this.#partLocation(partition), uploadId: upload.uploadId });
      }
      this.#winners.clear();
      await this.#abortUploads(store);
      await this.#clear({ isOver: true }, store);
    } catch {
      // The next run with this output removes the rest, which it recognises by the id of this run.
    }
  }

  async #makeFolder(workDirectory: string): Promise<void> {
    this.#directory = join(workDirectory, "output");
    await mkdir(this.#directory);
  }

  async #clear(how: Omit<LeftoverOptions, "run">, store = this.#store): Promise<void> {
    await clearLeftovers(store, this.#layout, { run: this.#options.jobId, ...how });
  }

  async #finishUploads(): Promise<void> {
    await inParallel([...this.#winners], REQUESTS_AT_ONCE, async ([partition, winner]) => {
      const { uploadId, pieces } = winner.upload;
      const location = this.#partLocation(partition);
      await this.#store.uploads.finish(location, uploadId, pieces, winner.part.bytes);
    });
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

  /** Removes the parts and side files of the old output, after it was replaced. */
  async #removeOld(old: Manifest | undefined): Promise<void> {
    if (old === undefined) return;
    const runs = new Set(old.parts.map(({ name }) => runOfPart(name)));
    const objects = await collectPages(this.#store.list(this.#layout.at("")));
    const names = new Set(old.parts.map(({ name }) => name));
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
    const parts = this.parts.map((part) => {
      return { ...part, path: s3Url(this.#layout.at(part.name)) };
    });
    const fullManifest = { ...manifest, file: await file.join(parts, this.#folder()) };
    await this.#store.write(this.#plannedManifest, Buffer.from(manifestText(fullManifest)));
    await file.place(fullManifest.file, this.#folder());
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
      `Cannot put the output in place at ${this.output}: this run was stopped for so long that ` +
        "another run with the same output removed its parts. Run the job again.",
      { data: { path: this.output } },
    );
  }

  get sideFiles(): SideFiles {
    assert(this.#sideFiles !== undefined, "an output is prepared before it is written");
    return this.#sideFiles;
  }

  get #remoteSideFiles(): S3SideFiles {
    return new S3SideFiles(this.#store, this.#layout, this.#options.jobId, this.#folder());
  }

  #folder(): string {
    assert(this.#directory !== undefined, "an output is prepared before it is written");
    return this.#directory;
  }

  /** For a single-file output: where the manifest is kept until the file is published. */
  get #plannedManifest(): S3Location {
    return this.#layout.intermediate(this.#options.jobId, "manifest");
  }

  get #inputLocation(): S3Location {
    return this.#layout.intermediate(this.#options.jobId, "input");
  }

  #partName(partition: number): string {
    return partName(partition, this.#options.jobId, this.#options.compression);
  }

  #partLocation(partition: number): S3Location {
    return this.#layout.at(this.#partName(partition));
  }
}

/** A store whose requests are aborted after `CLEAR_MS_MAX`. */
function storeWithTimeLimit(): S3Store {
  const signal = AbortSignal.timeout(CLEAR_MS_MAX);
  return new S3Store({ role: "write", policy: planningPolicy(), signal });
}
