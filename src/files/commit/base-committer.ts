/**
 * What all committers do in the same way: they record which attempt of each partition has won, keep
 * the side files, and join the parts of an output that is one file. Each store adds its own way to
 * publish.
 */

import { join } from "node:path";
import { belongsBeside, type Manifest, PART_NAME } from "../../api/results/manifest.ts";
import type { Part } from "../../api/results/report.ts";
import { assert } from "../../base/assert.ts";
import { folderBeside } from "./one-file/folder-beside.ts";
import type { AdoptedPart, OutputCommitterOptions } from "./output-committer.ts";
import { attemptPartName, partEnding, partStem } from "./part/part-name.ts";
import type { PartUpload, WrittenPart } from "./part/written.ts";
import { type AttemptSideFiles, type SideFileLabel, SideFiles } from "./side-files.ts";

/** The part of a winning attempt and, in a remote store, the upload that will become this part. */
interface Winner {
  readonly part: Part;
  readonly upload: PartUpload | undefined;
}

type BaseOptions = Pick<OutputCommitterOptions, "compression" | "ending" | "file" | "amend">;

/** `OutputCommitter` describes the public members. */
export abstract class BaseCommitter {
  readonly output: string;
  folderBeside: string | undefined;
  /** By partition. */
  protected readonly winners = new Map<number, Winner>();
  /** Where the adopted parts of one file are, by name. They are joined from there. */
  readonly #sources = new Map<string, string>();
  readonly #options: BaseOptions;
  #prepared: { readonly partsFolder: string; readonly sideFiles: SideFiles } | undefined;

  /** `folder` is the output folder as messages show it. */
  constructor(folder: string, options: BaseOptions) {
    this.#options = options;
    this.output = options.file?.output ?? folder;
    this.folderBeside = options.file && folder;
  }

  get parts(): Part[] {
    return [...this.winners].sort(([a], [b]) => a - b).map(([, { part }]) => part);
  }

  get partsFolder(): string {
    assert(this.#prepared !== undefined, "an output is prepared before it is written");
    return this.#prepared.partsFolder;
  }

  get sideFiles(): SideFiles {
    assert(this.#prepared !== undefined, "an output is prepared before it is written");
    return this.#prepared.sideFiles;
  }

  preserve(attempt: SideFileLabel, files: AttemptSideFiles): void | Promise<void> {
    this.sideFiles.write(attempt, files);
  }

  partPath(partition: number, attempt: number): string {
    return join(this.partsFolder, attemptPartName(partition, attempt));
  }

  commitTask(partition: number, attempt: number, written: WrittenPart): Part {
    const { upload, records, bytes, crc32 } = written;
    const winner = this.winners.get(partition)?.part;
    const part = { name: this.partName(partition), records, bytes, crc32 };
    this.settle({ partition, attempt, upload, won: winner === undefined ? part : undefined });
    if (winner === undefined) this.winners.set(partition, { part, upload });
    return winner ?? part;
  }

  async adoptParts(parts: readonly AdoptedPart[]): Promise<void> {
    const counts = new Map<string, number>();
    const moves = parts.map(({ path, folder, ending, records, bytes, crc32 }, index): PartMove => {
      const number = counts.get(folder) ?? 0;
      counts.set(folder, number + 1);
      const name = `${folder === "" ? "" : `${folder}/`}${this.partStem(number)}${ending}`;
      assert(PART_NAME.test(name), "a part stays inside the output");
      this.winners.set(index, { part: { name, records, bytes, crc32 }, upload: undefined });
      return { from: path, name, bytes };
    });
    if (this.#options.file === undefined) await this.moveParts(moves);
    else for (const { from, name } of moves) this.#sources.set(name, from);
  }

  /** Gives adopted parts their names. Another process may have done that for some of them. */
  protected abstract moveParts(moves: readonly PartMove[]): void | Promise<void>;

  /** Keeps the file or the upload of a winner, and discards that of another attempt. */
  protected abstract settle(attempt: SettledAttempt): void;

  protected partName(partition: number): string {
    const { compression, ending } = this.#options;
    return this.partStem(partition) + partEnding(compression, ending);
  }

  protected partStem(partition: number): string {
    return partStem(partition);
  }

  /** If the published manifest belongs beside the output, calls `move`, which may fail. */
  protected async settleManifest(manifest: Manifest, move: () => Promise<boolean>): Promise<void> {
    if (this.#options.amend !== undefined) return;
    // The output is complete also with its manifest inside.
    if (belongsBeside(manifest) && (await move().catch(() => false))) {
      this.folderBeside = folderBeside(this.output);
    }
  }

  protected get isPrepared(): boolean {
    return this.#prepared !== undefined;
  }

  /** Names the folders on this machine, and takes over the side files that are there. */
  protected useFolders(partsFolder: string, sideFolder = partsFolder): void {
    this.#prepared = { partsFolder, sideFiles: new SideFiles(sideFolder) };
  }

  /** If the output is one file, joins the parts in `folder`, and adds the file to the manifest. */
  protected async joinParts(
    manifest: Manifest,
    pathOf: (name: string) => string,
    folder: string,
  ): Promise<Manifest> {
    const parts = manifest.parts.map((part) => {
      return { ...part, path: this.#sources.get(part.name) ?? pathOf(part.name) };
    });
    const file = await this.#options.file?.join(parts, folder);
    return file === undefined ? manifest : { ...manifest, file };
  }

  /** Whether a process that wrote this manifest has put its one file in place before it died. */
  protected async isFilePlaced(manifest: Manifest | undefined): Promise<boolean> {
    return manifest?.file !== undefined && (await this.#options.file!.isPlaced(manifest.file));
  }

  protected assertListsAllParts({ parts }: Manifest): void {
    assert(parts.length === this.winners.size, "the manifest lists every committed part");
  }
}

/** An adopted part: its path or URL, and its name in the output. */
export interface PartMove {
  readonly from: string;
  readonly name: string;
  readonly bytes: number;
}

export interface SettledAttempt {
  readonly partition: number;
  readonly attempt: number;
  readonly upload: PartUpload | undefined;
  /** Its part; undefined if another attempt has won. */
  readonly won: Part | undefined;
}
