/**
 * Commits a job's output to a folder. Attempts write to a staging folder under temporary names. The
 * winning attempt's file is moved to the subfolder `new` under its final name, and publishing
 * renames that subfolder to the output folder.
 *
 * What always holds: an incomplete output never looks complete. Before publishing, there is only
 * the staging folder, whose name begins with a dot. The manifest (`_SUCCESS`) is written to it when
 * all parts are there, and one rename makes parts and manifest appear together. If the output
 * folder itself cannot be replaced, the manifest is moved last. So a `_SUCCESS` in the output
 * folder means that all parts are there, whenever the process dies. The next job with this output
 * cleans up after a dead process: it restores an old output that had been moved away, and removes
 * the staging folder. Files are not synced to the disk. After a power failure, `sheaf doctor`
 * checks them by size and checksum.
 */

import { existsSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import {
  belongsBeside,
  type Manifest,
  manifestText,
  SUCCESS_FILE,
} from "../../../api/results/manifest.ts";
import { assert } from "../../../base/assert.ts";
import { SheafError, systemCodeOf } from "../../../base/error.ts";
import { show } from "../../../base/wording/show.ts";
import { BaseCommitter, type PartMove, type SettledAttempt } from "../../commit/base-committer.ts";
import { makeFolder, removeEmptyFolders, removeQuietly } from "../../commit/folders.ts";
import type { OutputFile } from "../../commit/one-file/output-file.ts";
import type {
  OutputCommitter,
  OutputCommitterOptions,
  StepRuns,
} from "../../commit/output-committer.ts";
import { outputError } from "../../commit/output-error.ts";
import { FolderStepRuns } from "../../commit/step-runs.ts";
import { isRemoteUrl } from "../remote-stores.ts";
import { canonicalPath, checkOutputFolder } from "./check-folder.ts";
import {
  folderOutside,
  manifestFolderOf,
  moveManifestBeside,
  removeBeside,
  storedManifest,
} from "./manifest-beside.ts";
import { holdsOldOutput, NEW_FOLDER, publish } from "./output-publish.ts";
import {
  ATTEMPTS_FOLDER,
  adoptStaging,
  clearAbandoned,
  findStaging,
  makeStaging,
  removeStaging,
  type Staging,
} from "./output-staging.ts";
import { refuseMountPoint } from "./replace-file.ts";
import { writeIfAbsent } from "./write-if-absent.ts";

/** This file in the staging folder lists the input files from which the job was planned. */
const INPUT_FILE = "input";

/** Call `check`, `prepare`, `commitTask` for each part, and then `commitJob` or `abort`. */
export class FolderCommitter extends BaseCommitter implements OutputCommitter {
  readonly #options: OutputCommitterOptions;
  readonly #output: string;
  readonly #cwd: string;
  #staging: Staging | undefined;

  constructor(options: OutputCommitterOptions) {
    assert(/^[\w.-]+$/.test(options.jobId), "a job's id can stand in a file name");
    const output = canonicalPath(options.output);
    super(output, options);
    this.#options = options;
    this.#output = output;
    this.#cwd = options.cwd ?? process.cwd();
  }

  /**
   * First cleans up after dead jobs with this output. It returns a promise only if it has to wait.
   */
  check(inputs: readonly string[], code?: () => Iterable<string>): void | Promise<void> {
    const clearing = clearAbandoned(this.#output);
    if (clearing === undefined) return this.#check(inputs, code);
    return clearing.then(() => this.#check(inputs, code));
  }

  #check(inputs: readonly string[], code: () => Iterable<string> = () => []): void | Promise<void> {
    const { output: shown, overwrite, file } = this.#options;
    if (file !== undefined) return file.check(inputs, code);
    if (this.#options.table !== undefined) refuseMountPoint(this.#output);
    const files = inputs.filter((path) => !isRemoteUrl(path));
    checkOutputFolder({
      output: this.#output,
      shown,
      overwrite,
      inputs: files,
      code,
      cwd: this.#cwd,
    });
  }

  /** Makes the staging folder. @throws SheafError `OUTPUT_FAILED` or `NO_SPACE`. */
  prepare(): void {
    assert(this.#staging === undefined, "an output is prepared once");
    this.#staging = makeStaging(this.#output, this.#options.jobId, this.#cwd);
    this.useFolders(join(this.#staging.path, ATTEMPTS_FOLDER), this.#path(""));
  }

  resume(): boolean {
    assert(this.#staging === undefined, "an output is prepared once");
    this.#staging = adoptStaging(this.#output, this.#options.jobId);
    if (this.#staging === undefined) return false;
    this.useFolders(join(this.#staging.path, ATTEMPTS_FOLDER), this.#path(""));
    return true;
  }

  published(): Manifest | undefined | Promise<Manifest | undefined> {
    const manifest = storedManifest(manifestFolderOf(this.#output));
    const { jobId, file } = this.#options;
    // Compared by id, because the clocks of two masters cannot tell which output is newer.
    if (manifest?.run !== jobId) return file && this.#publishedFile();
    if (file !== undefined) this.#removeJoined(manifest);
    try {
      // The output is published, so this only removes the rest of the staging folder.
      adoptStaging(this.#output, jobId)?.owner.close();
    } catch {
      // The next job with this output removes it.
    }
    if (belongsBeside(manifest) && this.#options.amend === undefined) this.#moveManifest();
    return manifest;
  }

  #moveManifest(): void {
    if (moveManifestBeside(this.#output)) this.folderBeside = folderOutside(this.#output);
  }

  /** For a single-file output: if the file is published, also publishes its manifest folder. */
  async #publishedFile(): Promise<Manifest | undefined> {
    const { path } = findStaging(this.#output, this.#options.jobId);
    const manifest = path === undefined ? undefined : storedManifest(join(path, NEW_FOLDER));
    if (manifest === undefined || !(await this.isFilePlaced(manifest))) return undefined;
    this.#staging = adoptStaging(this.#output, this.#options.jobId);
    if (this.#staging !== undefined) this.#publishFolderBeside(manifest);
    return manifest;
  }

  keepInput(input: Buffer): boolean {
    return writeIfAbsent(join(this.#staged().path, INPUT_FILE), input);
  }

  keptInput(): string | undefined {
    try {
      return readFileSync(join(this.#staged().path, INPUT_FILE), "latin1");
    } catch (error) {
      if (systemCodeOf(error) === "ENOENT") return undefined;
      throw outputError("read from", this.#staged().path, error);
    }
  }

  get stepRuns(): StepRuns {
    return new FolderStepRuns(this.#staged().path);
  }

  uploadTarget(): undefined {
    return undefined;
  }

  protected settle({ partition, attempt, won }: SettledAttempt): void {
    const path = this.partPath(partition, attempt);
    if (won === undefined) {
      rmSync(path, { force: true });
      return;
    }
    const { name, bytes } = won;
    const size = this.#rename(path, this.#path(name));
    assert(size === bytes, `${name} has the ${bytes} bytes that were written, not ${size}`);
  }

  protected moveParts(moves: readonly PartMove[]): void {
    const folders = new Map<string, string>();
    for (const { from, name, bytes } of moves) {
      const folder = dirname(this.#path(name));
      const twin = folders.get(folded(folder));
      if (twin !== folder) makeFolder(folder);
      if (twin !== undefined && twin !== folder) this.#refuseOneFolder(twin, folder);
      folders.set(folded(folder), folder);
      const size = this.#rename(from, this.#path(name));
      assert(size === bytes, `${name} has the ${bytes} bytes that were written, not ${size}`);
    }
  }

  /** The disks of macOS and Windows take names for one that differ only in case. */
  #refuseOneFolder(a: string, b: string): void {
    if (statSync(a, { bigint: true }).ino !== statSync(b, { bigint: true }).ino) return;
    const [first, second] = [a, b].map((path) => show(relative(this.#path(""), path)));
    throw new SheafError(
      "OUTPUT_FAILED",
      `Cannot write the partitions ${first} and ${second}: this file system treats them as one ` +
        "folder. Give their values one spelling with map(), for example with toLowerCase().",
    );
  }

  /**
   * Renames a file and returns its size. A file that already has its final name stays as it is.
   */
  #rename(path: string, name: string): number {
    try {
      if (!existsSync(path) && existsSync(name)) return statSync(name).size;
      const { size } = statSync(path);
      renameSync(path, name);
      return size;
    } catch (error) {
      throw outputError("commit", path, error);
    }
  }

  commitJob(manifest: Manifest): void | Promise<void> {
    this.assertListsAllParts(manifest);
    const { file, amend } = this.#options;
    if (amend !== undefined) {
      return amend(manifest).then((amended) => {
        this.#complete(amended);
        this.#publish();
      });
    }
    if (file !== undefined) return this.#publishFile(file, manifest);
    const isTable = belongsBeside(manifest);
    this.#complete(manifest);
    this.#publish();
    if (isTable) this.#moveManifest();
    else if (this.#options.overwrite) removeBeside(this.#output);
  }

  async #publishFile(file: OutputFile, manifest: Manifest): Promise<void> {
    const { path } = this.#staged();
    const fullManifest = await this.joinParts(manifest, (name) => this.#path(name), path);
    this.#complete(fullManifest);
    await file.place(fullManifest.file!, path);
    this.#publishFolderBeside(fullManifest);
  }

  /** For a single-file output: publishes the manifest folder, after the file itself. */
  #publishFolderBeside(manifest: Manifest): void {
    try {
      this.#publish();
      this.#removeJoined(manifest);
    } catch (error) {
      // The output is whole and in place. Only the folder with its manifest is missing.
      if (!(error instanceof SheafError)) throw error;
    }
  }

  /** Removes the parts that were joined into a file. */
  #removeJoined({ parts }: Manifest): void {
    for (const { name } of parts) removeQuietly(join(this.#output, name));
  }

  /** Completes the new output in the staging folder with its side files and its manifest. */
  #complete(manifest: Manifest): void {
    try {
      this.sideFiles.finish();
      writeFileSync(this.#path(SUCCESS_FILE), manifestText(manifest));
    } catch (error) {
      throw outputError("complete the output in", this.#staged().path, error);
    }
  }

  #publish(): void {
    const staging = this.#staged();
    publish({
      staging: staging.path,
      output: this.#output,
      overwrite: this.#options.overwrite,
      keepFolder: staging.inside,
    });
    this.#staging = undefined;
    removeStaging(staging);
  }

  abort(): void {
    const staging = this.#staging;
    this.#staging = undefined;
    if (staging === undefined) return;
    if (holdsOldOutput(staging.path)) {
      staging.owner.close();
      return;
    }
    removeStaging(staging);
    const { madeParent } = staging;
    if (madeParent !== undefined) removeEmptyFolders(dirname(this.#output), madeParent);
  }

  #staged(): Staging {
    assert(this.#staging !== undefined, "an output is prepared before it is written");
    return this.#staging;
  }

  #path(name: string): string {
    return join(this.#staged().path, NEW_FOLDER, name);
  }
}

function folded(path: string): string {
  return path.normalize().toLowerCase();
}
