/**
 * Commits a job's output to a folder on HDFS. Attempts upload their parts to the staging folder
 * under temporary names. When each partition has a winning attempt, the committer moves the
 * winners' files to the subfolder `new`, and adds the side files (bad records and logs) and the
 * manifest. One rename then makes `new` the output.
 *
 * What always holds: readers see the old output or the new output, never a mixture. With
 * `--overwrite` there is no output for a moment, because HDFS cannot rename onto a folder with
 * files.
 */

import { readFileSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { join, relative } from "node:path";
import {
  type Manifest,
  manifestText,
  parseManifest,
  SUCCESS_FILE,
} from "../../../../api/results/manifest.ts";
import type { Part } from "../../../../api/results/report.ts";
import { assert } from "../../../../base/assert.ts";
import { inParallel } from "../../../../base/in-parallel.ts";
import { KEPT_INPUT_BYTES_MAX, MANIFEST_BYTES_MAX } from "../../../../base/limits.ts";
import { withSlashes } from "../../../../base/paths/slashes.ts";
import type { OutputFile } from "../../../commit/one-file/output-file.ts";
import type {
  OutputCommitter,
  OutputCommitterOptions,
  StepRuns,
} from "../../../commit/output-committer.ts";
import { download } from "../../../commit/own-object.ts";
import { attemptPartName, partName, stepRunsName } from "../../../commit/part/part-name.ts";
import type { UploadTarget, WrittenPart } from "../../../commit/part/written.ts";
import {
  type AttemptSideFiles,
  SIDE_FOLDERS,
  type SideFileLabel,
  SideFiles,
} from "../../../commit/side-files.ts";
import { openHdfsFile } from "../hdfs-ranges.ts";
import { HdfsStore, privatePath } from "../hdfs-store.ts";
import { type HdfsLocation, parseHdfsUrl } from "../hdfs-url.ts";
import { checkHdfsOutput, holdsOnlyOutput } from "./hdfs-output-check.ts";
import { clearAbandoned, HdfsStaging } from "./hdfs-staging.ts";
import { stagingGone, uploadStem } from "./hdfs-upload.ts";

const REQUESTS_AT_ONCE = 16;
/** The time limit for removing files, because the user waits for it. */
const CLEAR_MS_MAX = 20_000;

export class HdfsCommitter implements OutputCommitter {
  readonly output: string;
  readonly folderBeside: string | undefined;
  readonly #options: OutputCommitterOptions;
  readonly #location: HdfsLocation;
  readonly #store: HdfsStore;
  readonly #staging: HdfsStaging;
  readonly #winners = new Map<number, { readonly part: Part; readonly uploadId: string }>();
  /** The folder on this machine, for side files and the parts of local attempts. */
  #directory: string | undefined;
  #sideFiles: SideFiles | undefined;
  #isOver = false;

  constructor(options: OutputCommitterOptions) {
    assert(/^[0-9a-f]{16}$/.test(options.jobId), "a run's id has 16 hexadecimal digits");
    this.#options = options;
    this.#location = parseHdfsUrl(options.output);
    this.#store = new HdfsStore(this.#location, { role: "write" });
    this.#staging = new HdfsStaging(this.#store, this.#location.path, options.jobId);
    const folder = this.#store.url(this.#location.path);
    this.output = options.file?.output ?? folder;
    this.folderBeside = options.file && folder;
  }

  /** Checks the output. Before that, it removes the files of dead runs with this output. */
  async check(inputs: readonly string[]): Promise<void> {
    const store = new HdfsStore(this.#location, { role: "write", failsFast: true });
    const { overwrite, file } = this.#options;
    const { path } = this.#location;
    // If the NameNode does not answer, this call fails first, and its error names the output.
    await store.status(path);
    await clearAbandoned(store, path).catch(() => undefined);
    await file?.check(inputs, () => []);
    await checkHdfsOutput(store, path, { shown: this.output, overwrite, inputs });
  }

  async prepare(workDirectory: string): Promise<void> {
    await this.#makeFolder(workDirectory);
    this.#sideFiles = new SideFiles(this.partsFolder);
    await this.#staging.make();
  }

  async resume(workDirectory: string): Promise<boolean> {
    if (!(await this.#staging.adopt())) return false;
    await this.#makeFolder(workDirectory);
    for (const folder of SIDE_FOLDERS) {
      await mkdir(join(this.partsFolder, folder));
      const path = this.#staging.at(folder);
      const entries = await this.#store.entries(path);
      await inParallel(entries, REQUESTS_AT_ONCE, async ({ name, sizeBytes: lengthBytes }) => {
        const from = { path: this.#store.url(`${path}/${name}`), offset: 0, lengthBytes };
        await download(from, join(this.partsFolder, folder, name), openHdfsFile);
      });
    }
    this.#sideFiles = new SideFiles(this.partsFolder);
    return true;
  }

  async published(): Promise<Manifest | undefined> {
    const { jobId, file } = this.#options;
    const found = await this.#manifestIn(this.#location.path);
    const manifest = found?.run === jobId ? found : file && (await this.#publishedFile(file));
    if (manifest !== undefined) await this.#end();
    return manifest;
  }

  /** For a single-file output: if the file is published, also publishes its manifest folder. */
  async #publishedFile(file: OutputFile): Promise<Manifest | undefined> {
    const manifest = await this.#manifestIn(this.#staging.at("new"));
    if (manifest?.file === undefined || !(await file.isPlaced(manifest.file))) return undefined;
    await this.#publishFolderBeside(manifest);
    return manifest;
  }

  async keepInput(input: Buffer): Promise<boolean> {
    return await this.#staging.write("input", input, false);
  }

  async keptInput(): Promise<string | undefined> {
    return (await this.#store.read(this.#staging.at("input"), KEPT_INPUT_BYTES_MAX))?.toString();
  }

  get stepRuns(): StepRuns {
    return {
      // The first upload makes the folder.
      open: (step) => this.#store.url(this.#staging.at(stepRunsName(step))),
      remove: removeFolder,
    };
  }

  async preserve(attempt: SideFileLabel, files: AttemptSideFiles): Promise<void> {
    for (const path of this.sideFiles.write(attempt, files)) {
      await this.#staging.write(withSlashes(relative(this.partsFolder, path)), readFileSync(path));
    }
  }

  get partsFolder(): string {
    assert(this.#directory !== undefined, "an output is prepared before it is written");
    return this.#directory;
  }

  get sideFiles(): SideFiles {
    assert(this.#sideFiles !== undefined, "an output is prepared before it is written");
    return this.#sideFiles;
  }

  partPath(partition: number, attempt: number): string {
    return join(this.partsFolder, attemptPartName(partition, attempt));
  }

  uploadTarget(partition: number): UploadTarget {
    return { url: this.#store.url(this.#newAt(partName(partition, this.#options.compression))) };
  }

  /** The uploads of other attempts are removed with the staging folder. */
  commitTask(partition: number, _attempt: number, written: WrittenPart): Part {
    const { upload, records, bytes, crc32 } = written;
    assert(upload !== undefined, "a part for HDFS was uploaded by its attempt");
    if (!this.#winners.has(partition)) {
      const part = { name: partName(partition, this.#options.compression), records, bytes, crc32 };
      this.#winners.set(partition, { part, uploadId: upload.uploadId });
    }
    return this.#winners.get(partition)!.part;
  }

  get parts(): Part[] {
    return [...this.#winners].sort(([a], [b]) => a - b).map(([, { part }]) => part);
  }

  async commitJob(manifest: Manifest): Promise<void> {
    assert(manifest.parts.length === this.#winners.size, "the manifest lists every committed part");
    const { file } = this.#options;
    await this.#nameParts();
    await this.#addSideFiles();
    const stored = manifest.parts.map((part) => {
      return { ...part, path: this.#store.url(this.#newAt(part.name)) };
    });
    const joined = await file?.join(stored, this.#staging.path);
    const fullManifest = joined === undefined ? manifest : { ...manifest, file: joined };
    await this.#staging.write(`new/${SUCCESS_FILE}`, Buffer.from(manifestText(fullManifest)));
    if (joined === undefined) {
      await this.#publish();
    } else {
      await file!.place(joined, this.#staging.path);
      await this.#publishFolderBeside(fullManifest);
    }
    await this.#end();
  }

  async abort(): Promise<void> {
    if (this.#directory !== undefined) await this.#end();
  }

  async #nameParts(): Promise<void> {
    await inParallel([...this.#winners.values()], REQUESTS_AT_ONCE, async ({ part, uploadId }) => {
      const target = this.#newAt(part.name);
      const upload = privatePath(uploadStem(target), uploadId);
      if ((await this.#store.rename(upload, target, true)) === "done") return;
      // An earlier master may have renamed it.
      const found = await this.#store.status(target);
      if (found?.sizeBytes !== part.bytes) throw stagingGone(this.output);
    });
  }

  async #addSideFiles(): Promise<void> {
    for (const { folder, names } of this.sideFiles.finish()) {
      await this.#staging.makeInNew(folder);
      await inParallel(names, REQUESTS_AT_ONCE, async (name) => {
        const body = readFileSync(join(this.partsFolder, folder, name));
        await this.#staging.write(`new/${folder}/${name}`, body);
      });
    }
  }

  async #publish(): Promise<void> {
    const { overwrite } = this.#options;
    const { path } = this.#location;
    await this.#staging.publish(
      async () => overwrite && (await holdsOnlyOutput(this.#store, path)),
    );
  }

  /** Publishes the folder beside the output file, without the parts. The file must be in place. */
  async #publishFolderBeside({ parts }: Manifest): Promise<void> {
    try {
      const remove = ({ name }: Part) => this.#store.remove(this.#newAt(name));
      await inParallel(parts, REQUESTS_AT_ONCE, remove);
      await this.#publish();
    } catch {
      // The output is whole and in place. Only the folder with its manifest is missing.
    }
  }

  /** Removes the staging folder. If that fails, the next run with this output does it. */
  async #end(): Promise<void> {
    if (this.#isOver) return;
    this.#isOver = true;
    await this.#staging.remove(cleanupStore(this.#location)).catch(() => undefined);
  }

  async #manifestIn(folder: string): Promise<Manifest | undefined> {
    const bytes = await this.#store.read(`${folder}/${SUCCESS_FILE}`, MANIFEST_BYTES_MAX);
    return bytes && parseManifest(bytes.toString());
  }

  async #makeFolder(workDirectory: string): Promise<void> {
    this.#directory = join(workDirectory, "output");
    await mkdir(this.#directory);
  }

  #newAt(name: string): string {
    return this.#staging.at(`new/${name}`);
  }
}

/** See `StoreWriter.remove`. */
export async function removeFolder(url: string): Promise<void> {
  const location = parseHdfsUrl(url);
  const removing = cleanupStore(location).remove(location.path);
  await removing.catch(() => undefined);
}

function cleanupStore(location: HdfsLocation): HdfsStore {
  const signal = AbortSignal.timeout(CLEAR_MS_MAX);
  return new HdfsStore(location, { role: "write", failsFast: true, signal });
}
