/**
 * Bounds what one input file unpacks to. Memory does not depend on that size, but time does, and a
 * small file of several layers can expand to petabytes. No single layer of gzip, zstd, xz, lz4 or
 * snappy can reach the bound. A job may take minutes to get there, so a file that begins to expand
 * far is first unpacked without the job, which takes seconds.
 */

import type { InputFile } from "../../api/input.ts";
import { EXPANDED_BYTES_FREE, EXPANSION_MAX } from "../../base/limits.ts";
import { expandsTooMuch } from "../input-error.ts";
import type { ByteSource } from "../read/byte-source.ts";

/** A file is tried when it has expanded by this factor, which one layer of gzip cannot reach. */
const TRIED_EXPANSION = 1100;
const TRIED_BYTES_MIN = 4 * 1024 * 1024;

/** Counts the bytes of each layer of a file. The files of an archive are in the same layer. */
export class Expansion {
  readonly #file: InputFile;
  readonly #bytesMax: number;
  readonly #bytes: number[] = [];

  #isExceeded = false;
  readonly #triedBytes: number;
  #unpackAll: ((expansion: Expansion) => Promise<void>) | undefined;

  /** `unpackAll` reads the whole file once more, within the bound that it is given. */
  constructor(file: InputFile, unpackAll?: (expansion: Expansion) => Promise<void>) {
    this.#unpackAll = unpackAll;
    this.#triedBytes = Math.max(TRIED_BYTES_MIN, file.sizeBytes * TRIED_EXPANSION);
    this.#file = file;
    this.#bytesMax = Math.max(EXPANDED_BYTES_FREE, file.sizeBytes * EXPANSION_MAX);
  }

  /** A source with the same bytes, which throws when its layer has too many. */
  bounded(source: ByteSource, depth: number): ByteSource {
    const count = (bytes: number): number | Promise<number> => {
      this.#bytes[depth] = (this.#bytes[depth] ?? 0) + bytes;
      this.#isExceeded ||= this.#bytes[depth] > this.#bytesMax;
      if (this.#isExceeded) throw expandsTooMuch(this.#file);
      const isDue = this.#unpackAll !== undefined && this.#bytes[depth] > this.#triedBytes;
      return isDue ? this.#try().then(() => bytes) : bytes;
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

  async #try(): Promise<void> {
    const unpackAll = this.#unpackAll!;
    this.#unpackAll = undefined;
    const trial = new Expansion(this.#file);
    // Any other fault is left to the reader, which meets it in its place.
    await unpackAll(trial).catch(() => undefined);
    if (trial.#isExceeded) throw expandsTooMuch(this.#file);
  }
}
