/**
 * Reads a compressed file whose decompressor is a generator. The generator reads more of the file
 * only after its earlier output was used, so memory is bounded.
 */

import type { InputFile } from "../../api/input.ts";
import { messageOf, SheafError } from "../../base/error.ts";
import { corrupt, unreadableFormat } from "../input-error.ts";
import type { ByteSource } from "../read/byte-source.ts";
import { StoredBytes } from "./stored-bytes.ts";
import { Unsupported } from "./unsupported.ts";

/**
 * Decompresses all streams of a file, one after another. Each piece is valid until the next one is
 * asked for. Throws an error that says what is wrong with damaged data.
 */
export type Unpack = (stored: StoredBytes) => AsyncGenerator<Uint8Array, void>;

export class UnpackedSource implements ByteSource {
  readonly #file: InputFile;
  readonly #stored: ByteSource;
  readonly #pieces: AsyncGenerator<Uint8Array, void>;
  #piece: Uint8Array = new Uint8Array();
  #at = 0;
  #isClosed = false;

  /** `load` loads the decompressor. It is called when the first bytes are read. */
  constructor(file: InputFile, stored: ByteSource, load: () => Promise<Unpack>) {
    this.#file = file;
    this.#stored = stored;
    this.#pieces = unpackWith(load, stored);
  }

  get position(): number {
    return this.#stored.position;
  }

  read(target: Buffer, start: number, end: number): number | Promise<number> {
    if (this.#at < this.#piece.length) return this.#copy(target, start, end);
    return this.#next().then(() => this.#copy(target, start, end));
  }

  verify(): void {
    this.#stored.verify();
  }

  close(): void {
    this.#isClosed = true;
    this.#stored.close();
    // The memory of a decoder in WebAssembly is not garbage collected.
    this.#pieces.return().catch(() => undefined);
  }

  #copy(target: Buffer, start: number, end: number): number {
    if (this.#isClosed) return 0;
    const piece = this.#piece.subarray(this.#at, this.#at + end - start);
    target.set(piece, start);
    this.#at += piece.length;
    return piece.length;
  }

  /** Goes on to the next piece that is not empty, or to the end. */
  async #next(): Promise<void> {
    this.#at = 0;
    try {
      do {
        this.#piece = (await this.#pieces.next()).value ?? END;
      } while (this.#piece.length === 0 && this.#piece !== END);
    } catch (error) {
      if (this.#isClosed) return;
      if (error instanceof SheafError) throw error;
      if (error instanceof Unsupported) throw unreadableFormat(this.#file, error.content);
      throw corrupt(this.#file, messageOf(error), error);
    }
  }
}

/** Stands for the end of the file. */
const END = new Uint8Array();

async function* unpackWith(
  load: () => Promise<Unpack>,
  stored: ByteSource,
): AsyncGenerator<Uint8Array, void> {
  const unpack = await load();
  yield* unpack(new StoredBytes(stored));
}
