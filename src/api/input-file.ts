/** An input file as planning has found it. Other code imports these names from `input.ts`. */

/** The compression formats that Sheaf reads. */
export type Packing =
  | "gzip"
  | "zstd"
  | "bzip2"
  | "xz"
  | "lz4"
  | "snappy"
  | "brotli"
  | "deflate"
  | "deflate-raw"
  | "hadoop-lz4"
  | "hadoop-snappy";

/**
 * How a file is compressed. In a plan, this is "none", "gzip" or "zstd", according to the name of
 * the file, because earlier versions know only these. The reader of the file detects the actual
 * compression from the content.
 */
export type Compression = "none" | Packing;

/**
 * An input file, as it was when the job was planned. Bytes that were appended later are not read.
 */
export interface InputFile {
  /**
   * Where to open it: an absolute path, a URL on S3 or HDFS, or the `file:` URL of a file
   * whose path is not UTF-8.
   */
  readonly path: string;
  /** The name that the job sees: see `Position.path`. */
  readonly name: string;
  /** The index of the file in the input, from 0. */
  readonly index: number;
  readonly sizeBytes: number;
  /** With `sizeBytes`, shows whether the file was written to after planning. */
  readonly modifiedMs: number;
  readonly compression: Compression;
  /**
   * Whether the content can be read as it is stored, so that the file may be cut into segments.
   * False for a compressed file, an archive, or a file that cannot be read: these are one segment.
   * Undefined if planning has not read the file. Then its reader finds out.
   */
  readonly isPlain?: boolean;
  /**
   * With `inodeChangedMs`, shows whether another file of the same size and time has replaced this
   * one. Both are valid only on the machine that planned the job, because another machine may see
   * other numbers.
   */
  readonly inode?: number;
  /** The time at which the inode was changed (ctime). */
  readonly inodeChangedMs?: number;
  /**
   * A hash of the first and last bytes. It shows whether the file has only grown since planning
   * (`files/read/fingerprint.ts`).
   */
  readonly fingerprint?: number;
  /** Shows whether a remote file is still the planned one: its ETag on S3, its inode on HDFS. */
  readonly etag?: string;
  /** Where a URL redirected to: that URL if it is no secret, otherwise its hash. @internal */
  readonly mirror?: string;
  /** The saved response of a web server, valid only in the process that planned. @internal */
  readonly snapshot?: { readonly descriptor: number; readonly identity: string };
  /** See `InputFormat.cutPoints`. @internal */
  readonly cutPoints?: readonly number[];
  /**
   * For a file of a Delta table: what stands in for the folders of `path`, as in `run=1//day=7`.
   * After `//` are the partition in the log, and other folders below the input. @internal
   */
  readonly partition?: string;
  /** For an archive: the pattern of its files that are input, as in `export.zip/*.csv`. */
  readonly members?: string;
  /**
   * Set if the size says nothing about the content, as below `/proc`
   * (`files/read/unsized-file.ts`).
   */
  readonly isUnsized?: boolean;
}

/** Whether a file is read over the network, so that reading is asynchronous. */
export function isRemote(file: InputFile): boolean {
  return file.etag !== undefined;
}

/** The bytes of several files or splits. */
export function sizeOf(all: readonly { readonly sizeBytes: number }[]): number {
  return all.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
}

/** Returns a cache key for a file. The key changes when the file's content does. */
export function contentKey(file: InputFile): string {
  const { path, sizeBytes, modifiedMs, etag, inode, inodeChangedMs } = file;
  return JSON.stringify([path, sizeBytes, modifiedMs, etag, inode, inodeChangedMs]);
}

/** The compression of a file with this name. */
export function compressionOf(name: string): Compression {
  if (/\.gz$/i.test(name)) return "gzip";
  return /\.zst$/i.test(name) ? "zstd" : "none";
}

/** Whether a file may be cut into several segments, as far as planning knows. */
export function mayBeCut({ compression, isPlain }: InputFile): boolean {
  return compression === "none" && isPlain !== false;
}

/** For another machine, on which the file may have another inode. */
export function withoutInode(file: InputFile): InputFile {
  const { inode: _inode, inodeChangedMs: _changedMs, ...others } = file;
  return others;
}

/**
 * Marks a file as plain, for a format that reads files as they are stored
 * (`InputFormat.takesStored`). Only a file whose name says that it is compressed stays unmarked.
 */
export function asStored(file: InputFile): InputFile {
  const isStored = file.compression === "none" && !file.isUnsized && file.members === undefined;
  return isStored ? { ...file, isPlain: true } : file;
}
