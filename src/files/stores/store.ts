/**
 * The interface of a store: a disk, S3, HDFS. A new store is a folder that exports a {@link Store}
 * as `store`, and a line in the table of `remote-stores.ts`. It may not import that table, or a file
 * that does. `stores.test.ts` checks what all stores have in common.
 *
 * What always holds: outside of this folder, no code depends on what a URL begins with.
 */

import type { InputFile, InputPiece } from "../../api/input.ts";
import type { Part } from "../../api/results/report.ts";
import type { OutputFile, OutputFileOptions } from "../commit/one-file/output-file.ts";
import type { OutputCommitter, OutputCommitterOptions } from "../commit/output-committer.ts";
import type { PartUpload } from "../commit/part/written.ts";
import type { FoundInput } from "../find/file-names.ts";
import type { LeftOutNames } from "../find/left-out-names.ts";
import type { RepeatedFiles } from "../find/repeated-files.ts";
import type { OpenSource } from "../read/byte-source.ts";

/** Each path is a URL of the store, or an absolute path on a disk. */
export interface Store {
  /** Finds the files that an input names. @throws SheafError `INPUT_MISSING` if there are none. */
  find(pattern: string, listing: Listing): Promise<FoundInput>;
  /** The entries of a folder, in no order. A store without folders gives all files below it. */
  list(folder: string): AsyncIterable<FolderEntry>;
  /** Undefined if there is no such file. */
  look(path: string): Promise<FileFacts | undefined>;
  /** Reads a range of a file that `find`, `list` or `look` has described. */
  readonly open: OpenSource;
  /** Missing if the store can only be read. */
  readonly writer?: StoreWriter;
  /** Refuses a URL before it is stored or shown. @throws SheafError `USAGE`. */
  check?(url: string): void;
  /** Whether a file's `etag` changes with its content. Without this method, it always does. */
  tellsVersion?(file: InputFile): boolean;
  /** The one name of a folder that has several. */
  realFolder?(folder: string): string | Promise<string>;
  /** What a client sends with a job, so that workers reach the same store. It holds no secret. */
  environment?(env: Readonly<Record<string, string | undefined>>): Record<string, string>;
  /** Asks where files are stored. The function names the hosts and racks of a piece. */
  locate?(files: readonly InputFile[], signal: AbortSignal | undefined): Promise<Locate>;
}

export interface StoreWriter {
  /** Copies a file of this machine to `path`, where it appears whole. */
  write(path: string, file: LocalBytes): Promise<void>;
  /**
   * Atomically puts a staged file of this store, or an empty one, in the place of `path`, and makes
   * its folders. A process that takes over may repeat it.
   */
  replace(path: string, staged?: StagedFile): Promise<void>;
  /**
   * Creates a file unless it exists, and says whether it has. Missing if the store's committer
   * needs no lock, because it writes a manifest only if that has not changed.
   */
  claim?(path: string): boolean | Promise<boolean>;
  /** The name of the part in a new partition, without its ending; `part-00000` by default. */
  readonly partitionStem?: string;
  /**
   * The entries that the first manifest of a table needs, so that these files of it stay visible.
   * Missing if the store's readers do not follow a manifest.
   */
  partsToKeep?(table: string, files: readonly string[]): Promise<readonly Part[]>;
  /** Makes a folder that only its owner can enter. Missing if `write` needs no folder. */
  makePrivateFolder?(url: string): Promise<void>;
  /** Removes a file, if it exists. @throws SheafError `OUTPUT_FAILED`. */
  removeFile(path: string): Promise<void>;
  /** Removes a folder with its files, within a short time. It never throws. */
  remove(folder: string): void | Promise<void>;
  /** The store's way to publish a folder of parts. */
  committer(options: OutputCommitterOptions): OutputCommitter;
  /** The store's way to publish one file. */
  outputFile(path: string, options: OutputFileOptions): OutputFile;
  /** Uploads a part that only its committer makes visible. Missing if attempts write in place. */
  uploadPart?(url: string, file: LocalBytes): Promise<PartUpload>;
  /** Splits a URL, so that two URLs can be compared. Missing on a disk. */
  place?(url: string): { readonly root: string; readonly key: string };
}

export interface StagedFile {
  readonly path: string;
  readonly bytes: number;
}

export type Locate = (piece: InputPiece) => string[];

/** What tells one version of a file from another. Each remote file has an `etag`. */
export type FileFacts = Pick<
  InputFile,
  "sizeBytes" | "modifiedMs" | "etag" | "mirror" | "snapshot"
>;

export interface FolderEntry {
  readonly name: string;
  facts(): FileFacts | Promise<FileFacts>;
}

/** State that the listings of all patterns share. */
export interface Listing {
  readonly cwd: string;
  /** The number of files that the previous patterns named. */
  readonly first: number;
  readonly leftOut: LeftOutNames;
  readonly repeated: RepeatedFiles;
}

/** A file on this machine that is uploaded. */
export interface LocalBytes {
  readonly path: string;
  readonly bytes: number;
  /** Called after each piece, so that a slow upload does not count as a hanging task. */
  readonly onAlive: () => void;
}
