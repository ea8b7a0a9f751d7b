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

import { type Manifest, manifestText, SUCCESS_FILE } from "../../../../api/results/manifest.ts";
import type { Part } from "../../../../api/results/report.ts";
import { assert } from "../../../../base/assert.ts";
import { inParallel } from "../../../../base/in-parallel.ts";
import { KEPT_INPUT_BYTES_MAX } from "../../../../base/limits.ts";
import type { PartMove, SettledAttempt } from "../../../commit/base-committer.ts";
import type {
  OutputCommitter,
  OutputCommitterOptions,
  StepRuns,
} from "../../../commit/output-committer.ts";
import { stepRunsName } from "../../../commit/part/part-name.ts";
import type { UploadTarget } from "../../../commit/part/written.ts";
import {
  CLEAR_MS_MAX,
  type KeptFolder,
  REQUESTS_AT_ONCE,
  RemoteCommitter,
} from "../../../commit/remote-committer.ts";
import { openHdfsFile } from "../hdfs-ranges.ts";
import { HdfsStore, privatePath } from "../hdfs-store.ts";
import { type HdfsLocation, parseHdfsUrl } from "../hdfs-url.ts";
import { manifestIn, moveManifestBeside } from "./hdfs-manifest.ts";
import { checkHdfsOutput, holdsOnlyOutput } from "./hdfs-output-check.ts";
import { clearAbandoned, HdfsStaging } from "./hdfs-staging.ts";
import { stagingGone, uploadStem } from "./hdfs-upload.ts";

export class HdfsCommitter extends RemoteCommitter implements OutputCommitter {
  readonly #options: OutputCommitterOptions;
  readonly #location: HdfsLocation;
  readonly #store: HdfsStore;
  readonly #staging: HdfsStaging;
  #isOver = false;

  constructor(options: OutputCommitterOptions) {
    const location = parseHdfsUrl(options.output);
    const store = new HdfsStore(location, { role: "write" });
    super(store.url(location.path), options);
    this.#options = options;
    this.#location = location;
    this.#store = store;
    this.#staging = new HdfsStaging(store, location.path, options.jobId);
  }

  /** Checks the output. Before that, it removes the files of dead runs with this output. */
  async check(inputs: readonly string[]): Promise<void> {
    const store = new HdfsStore(this.#location, { role: "write", failsFast: true });
    const { overwrite, file, table } = this.#options;
    const { path } = this.#location;
    // If the NameNode does not answer, this call fails first, and its error names the output.
    await store.status(path);
    await clearAbandoned(store, path).catch(() => undefined);
    await file?.check(inputs, () => []);
    await checkHdfsOutput(store, path, {
      shown: this.output,
      overwrite,
      inputs,
      isTable: table !== undefined,
    });
  }

  async prepare(workDirectory: string): Promise<void> {
    await this.makeFolder(workDirectory);
    await this.#staging.make();
  }

  async resume(workDirectory: string): Promise<boolean> {
    if (!(await this.#staging.adopt())) return false;
    await this.makeFolder(workDirectory, openHdfsFile);
    return true;
  }

  async published(): Promise<Manifest | undefined> {
    const { jobId, file } = this.#options;
    const found = await manifestIn(this.#store, this.#location.path);
    const manifest = found?.run === jobId ? found : file && (await this.#publishedFile());
    if (manifest === undefined) return undefined;
    await this.#settleManifest(manifest);
    await this.#end();
    return manifest;
  }

  /** For a single-file output: if the file is published, also publishes its manifest folder. */
  async #publishedFile(): Promise<Manifest | undefined> {
    const manifest = await manifestIn(this.#store, this.#staging.at("new"));
    if (manifest === undefined || !(await this.isFilePlaced(manifest))) return undefined;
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

  protected async keep(name: string, body: Buffer): Promise<void> {
    await this.#staging.write(name, body);
  }

  protected async kept(folder: string): Promise<KeptFolder> {
    const path = this.#staging.at(folder);
    return [this.#store.url(path), await this.#store.entries(path)];
  }

  uploadTarget(partition: number): UploadTarget {
    return { url: this.#store.url(this.#newAt(this.partName(partition))) };
  }

  /** The uploads of other attempts are removed with the staging folder. */
  protected settle({ upload }: SettledAttempt): void {
    assert(upload !== undefined, "a part for HDFS was uploaded by its attempt");
  }

  async commitJob(manifest: Manifest): Promise<void> {
    this.assertListsAllParts(manifest);
    const { file, amend } = this.#options;
    await this.#nameParts();
    await this.uploadSideFiles(
      (folder, name, body) => this.#staging.write(`new/${folder}/${name}`, body),
      (folder) => this.#staging.makeInNew(folder),
    );
    const urlOf = (name: string) => this.#store.url(this.#newAt(name));
    const fullManifest = await (amend?.(manifest) ??
      this.joinParts(manifest, urlOf, this.#staging.path));
    await this.#staging.write(`new/${SUCCESS_FILE}`, Buffer.from(manifestText(fullManifest)));
    if (file === undefined) {
      await this.#publish();
      await this.#settleManifest(manifest);
    } else {
      await file.place(fullManifest.file!, this.#staging.path);
      await this.#publishFolderBeside(fullManifest);
    }
    await this.#end();
  }

  async abort(): Promise<void> {
    if (this.isPrepared) await this.#end();
  }

  protected async moveParts(moves: readonly PartMove[]): Promise<void> {
    const paths = moves.map(({ name }) => name.split("/"));
    for (let depth = 1; paths.some(({ length }) => length > depth); depth++) {
      const folders = paths.flatMap((path) =>
        path.length > depth ? [path.slice(0, depth).join("/")] : [],
      );
      await inParallel([...new Set(folders)], REQUESTS_AT_ONCE, (name) =>
        this.#staging.makeInNew(name),
      );
    }
    await inParallel(moves, REQUESTS_AT_ONCE, async ({ from, name, bytes }) => {
      if (bytes === 0) await this.#staging.write(`new/${name}`, Buffer.alloc(0));
      else await this.#namePart(parseHdfsUrl(from).path, { name, bytes });
    });
  }

  async #nameParts(): Promise<void> {
    await inParallel([...this.winners.values()], REQUESTS_AT_ONCE, async ({ part, upload }) => {
      if (upload === undefined) return;
      await this.#namePart(privatePath(uploadStem(this.#newAt(part.name)), upload.uploadId), part);
    });
  }

  async #namePart(source: string, { name, bytes }: Pick<Part, "name" | "bytes">): Promise<void> {
    const target = this.#newAt(name);
    if ((await this.#store.rename(source, target, true)) === "done") return;
    // An earlier master may have renamed it.
    if ((await this.#store.status(target))?.sizeBytes !== bytes) throw stagingGone(this.output);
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

  async #settleManifest(manifest: Manifest): Promise<void> {
    const { path } = this.#location;
    await this.settleManifest(manifest, () =>
      moveManifestBeside(cleanupStore(this.#location), path),
    );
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
