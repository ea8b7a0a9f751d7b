/**
 * Opens an input file, on this machine, on S3 or on HDFS. `task/read/content-reader.ts` opens a
 * file first, to detect its compression. It hands the open source to the record reader through
 * `openNextWith`.
 */

import { type InputFile, isRemote } from "../../api/input.ts";
import { INPUT_BLOCK_BYTES } from "../../base/limits.ts";
import { decompress } from "../unpack/decompress.ts";
import type { ByteSource, Reading } from "./byte-source.ts";
import { LocalFile } from "./local-file.ts";
import { ObjectSource } from "./remote/object-source.ts";

/** How all input formats read files: in blocks of the usual size. */
export const READING: Reading = { blockBytes: INPUT_BLOCK_BYTES, open: openSource };

/** Sources that are already open. The next `openSource` of their file returns them. */
const nextSources = new WeakMap<InputFile, ByteSource>();

/** Makes the next `openSource` of this file in this thread return `source`. */
export function openNextWith(file: InputFile, source: ByteSource): void {
  nextSources.set(file, source);
}

/**
 * Opens a file at `start`, to read it up to `end` or a little further. A compressed file is always
 * read from its beginning.
 */
export function openSource(file: InputFile, start: number, end = file.sizeBytes): ByteSource {
  const source = nextSources.get(file);
  // That source begins at the start of the file, so a reader that begins elsewhere cannot use it.
  if (source !== undefined && (start === 0 || file.compression !== "none")) {
    nextSources.delete(file);
    return source;
  }
  if (file.compression === "none") return openStored(file, start, end);
  return decompress(file, openStored(file, 0, file.sizeBytes));
}

/** Opens a file without decompressing it. */
export function openStored(file: InputFile, start: number, end: number): ByteSource {
  return isRemote(file) ? new ObjectSource(file, start, end) : new LocalFile(file, start);
}
