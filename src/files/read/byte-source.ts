/**
 * The interface for reading the bytes of an input file. Record readers use it for local files,
 * compressed files and objects on S3 alike.
 *
 * What always holds: a source returns the bytes that the file had when the job was planned, or
 * throws.
 */

import type { InputFile } from "../../api/input.ts";

/** Reads the bytes of one file in order, from the offset at which it was opened. */
export interface ByteSource {
  /**
   * Reads the next bytes into target[start, end) and returns their number; 0 only at the end of the
   * file, or after `close`. If it returns a promise, the caller must not touch `target` until that
   * settles.
   */
  read(target: Buffer, start: number, end: number): number | Promise<number>;
  /**
   * Starts to fetch the first bytes ahead of the first `read`, for files that are read over the
   * network.
   */
  prefetch?(): void;
  /**
   * Whether the file turned out not to be splittable; set at the latest by the first read. The
   * first segment of the file then reads all of it. It may have more bytes than the file.
   */
  readonly readsWholeFile?: boolean;
  /** The offset reached in the file as it is stored, for progress. */
  readonly position: number;
  /** Throws `INPUT_CHANGED` if the content of the file has changed since the job was planned. */
  verify(): void;
  /** Releases everything; allowed at any time. A read that is running then returns 0. */
  close(): void;
}

/**
 * Opens a file at `start`, which is 0 for a compressed file. It will be read up to `end`, and
 * perhaps a little further.
 */
export type OpenSource = (file: InputFile, start: number, end: number) => ByteSource;

/** How record readers read files. Tests use small blocks and sources of their own. */
export interface Reading {
  readonly blockBytes: number;
  readonly open: OpenSource;
}
