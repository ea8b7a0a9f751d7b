/**
 * Opens an input file, on this machine or in a remote store. `task/read/content-reader.ts` opens a
 * file first, to detect its compression. It hands the open source to the record reader through
 * `openNextWith`.
 */

import { type InputFile, isRemote } from "../../api/input.ts";
import { assert } from "../../base/assert.ts";
import { INPUT_BLOCK_BYTES } from "../../base/limits.ts";
import { remoteStoreOf } from "../stores/remote-stores.ts";
import { decompress } from "../unpack/decompress.ts";
import type { ByteSource, Reading } from "./byte-source.ts";
import { LocalFile } from "./local-file.ts";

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
  return isRemote(file) ? new RemoteFile(file, start, end) : new LocalFile(file, start);
}

/** A file of a store whose code may still have to be loaded. */
class RemoteFile implements ByteSource {
  readonly #start: number;
  readonly #opening: Promise<ByteSource>;
  #source: ByteSource | undefined;

  constructor(file: InputFile, start: number, end: number) {
    this.#start = start;
    this.#opening = remoteStoreOf(file.path).then((store) => {
      assert(store !== undefined, `this version of Sheaf has a store for ${file.path}`);
      this.#source = store.open(file, start, end);
      return this.#source;
    });
    // A read reports the failure.
    this.#opening.catch(() => undefined);
  }

  get position(): number {
    return this.#source?.position ?? this.#start;
  }

  read(target: Buffer, start: number, end: number): number | Promise<number> {
    if (this.#source !== undefined) return this.#source.read(target, start, end);
    return this.#opening.then((source) => source.read(target, start, end));
  }

  prefetch(): void {
    this.#whenOpen((source) => source.prefetch?.());
  }

  verify(): void {
    this.#source?.verify();
  }

  close(): void {
    this.#whenOpen((source) => source.close());
  }

  #whenOpen(use: (source: ByteSource) => void): void {
    if (this.#source !== undefined) use(this.#source);
    else this.#opening.then(use).catch(() => undefined);
  }
}
