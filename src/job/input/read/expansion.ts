/**
 * Bounds what one input file unpacks to. Memory does not depend on that size, but time does, and a
 * small file of several layers can expand to petabytes. No single layer of gzip, zstd, xz, lz4 or
 * snappy can reach the bound.
 */

import { EXPANDED_BYTES_FREE, EXPANSION_MAX } from "../../../base/limits.ts";
import type { InputFile } from "../input.ts";
import { expandsTooMuch } from "../input-error.ts";
import type { ByteSource } from "./byte-source.ts";

/** Counts the bytes of each layer of a file. The files of an archive are in the same layer. */
export class Expansion {
  readonly #file: InputFile;
  readonly #bytesMax: number;
  readonly #bytes: number[] = [];

  constructor(file: InputFile) {
    this.#file = file;
    this.#bytesMax = Math.max(EXPANDED_BYTES_FREE, file.sizeBytes * EXPANSION_MAX);
  }

  /** A source with the same bytes, which throws when its layer has too many. */
  bounded(source: ByteSource, depth: number): ByteSource {
    const count = (bytes: number): number => {
      this.#bytes[depth] = (this.#bytes[depth] ?? 0) + bytes;
      if (this.#bytes[depth] > this.#bytesMax) throw expandsTooMuch(this.#file);
      return bytes;
    };
    return {
      get position() {
        return source.position;
      },
      read(target, start, end) {
        const read = source.read(target, start, end);
        return typeof read === "number" ? count(read) : read.then(count);
      },
      verify: () => source.verify(),
      close: () => source.close(),
    };
  }
}
