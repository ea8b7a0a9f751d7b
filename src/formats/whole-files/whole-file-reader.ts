/**
 * Reads whole files, one after another, for `files()`.
 */

import type { InputFile, RecordReader, Split } from "../../api/input.ts";
import { MovingPosition } from "../../api/moving-position.ts";
import { excerptOf } from "../../files/encodings/decode-text.ts";
import { recordTooLarge } from "../../files/input-error.ts";
import { BlockReader } from "../../files/read/block-reader.ts";
import type { Reading } from "../../files/read/byte-source.ts";
import { contentOf } from "../../files/read/record-content.ts";

/** Makes the value of a record from the bytes of a file. The next file overwrites these bytes. */
export interface FileDecoder<V> {
  readonly empty: V;
  /** The asynchronous work that must be done before `decode`, if there is any. */
  prepare?(file: InputFile, bytes: Buffer): Promise<void> | undefined;
  /** Throws `RECORD_INVALID`. */
  decode(file: InputFile, bytes: Buffer): V;
  excerpt(bytes: Buffer): string;
}

export class WholeFileReader<V> implements RecordReader<string, V> {
  key = "";
  value: V;
  readonly position = new MovingPosition();
  /** A file was read and `next` has not returned it yet. */
  #isReady = false;
  #content: Buffer = Buffer.alloc(0);
  #tooLarge = false;
  #file: InputFile | undefined;
  readonly #bytes: BlockReader;
  readonly #decoder: FileDecoder<V>;
  readonly #fileBytesMax: number;
  readonly #blockBytes: number;

  constructor(split: Split, decoder: FileDecoder<V>, fileBytesMax: number, reading: Reading) {
    this.value = decoder.empty;
    this.#decoder = decoder;
    this.#fileBytesMax = fileBytesMax;
    this.#blockBytes = reading.blockBytes;
    // One byte more than the largest file, to see that a file is larger.
    const bufferBytesMax = Math.max(reading.blockBytes, fileBytesMax + 1);
    this.#bytes = new BlockReader(split, reading, reading.blockBytes, bufferBytesMax);
  }

  get bytesRead(): number {
    return this.#bytes.bytesRead;
  }

  next(): boolean {
    if (!this.#isReady) return false;
    this.#isReady = false;
    const file = this.#file!;
    this.key = file.name;
    this.value = this.#decoder.empty;
    if (this.#tooLarge) {
      const option = "files({ fileBytesMax })";
      throw recordTooLarge(file, "file", 0, this.#fileBytesMax, option);
    }
    this.value = this.#decoder.decode(file, this.#content);
    return true;
  }

  fill(): boolean | Promise<boolean> {
    this.#isReady = false;
    const segment = this.#bytes.nextSegment();
    if (segment === undefined) return false;
    const { file } = segment;
    // If a file is too large, only its beginning is read, for the error message.
    this.#tooLarge = file.compression === "none" && file.sizeBytes > this.#fileBytesMax;
    const isKnown = file.compression === "none" && !this.#tooLarge;
    this.#bytes.openNext(
      0,
      isKnown ? Math.max(this.#blockBytes, file.sizeBytes) : this.#blockBytes,
    );
    this.#file = file;
    this.position.moveToBlock(file, 0);
    return this.#readFile();
  }

  excerpt(charsMax: number): string {
    // A character has at most 4 bytes.
    const shown = this.#content.subarray(0, 4 * (charsMax + 1));
    return excerptOf(this.#decoder.excerpt(shown), charsMax);
  }

  content(bytesMax: number): Uint8Array | undefined {
    const { length } = this.#content;
    return this.#tooLarge ? undefined : contentOf(this.#content, 0, length, bytesMax);
  }

  close(): void {
    this.#isReady = false;
    this.#bytes.close();
  }

  #readFile(): boolean | Promise<boolean> {
    const bytes = this.#bytes;
    for (;;) {
      if (bytes.segment === undefined) return false;
      this.#tooLarge ||= bytes.end > this.#fileBytesMax;
      if (bytes.atFileEnd || (this.#tooLarge && bytes.end > 0)) {
        this.#content = bytes.buffer.subarray(0, bytes.end);
        bytes.finishSegment();
        this.#isReady = true;
        if (this.#tooLarge) return true;
        const preparing = this.#decoder.prepare?.(this.#file!, this.#content);
        return preparing === undefined ? true : preparing.then(() => this.#isReady);
      }
      const wait = bytes.more();
      if (wait !== undefined) return wait.then(() => this.#readFile());
    }
  }
}

/** Files as bytes. They are copied, because the next file overwrites the buffer. */
export class BytesOfFile implements FileDecoder<Uint8Array> {
  readonly empty = new Uint8Array(0);

  decode(_file: InputFile, bytes: Buffer): Uint8Array {
    return new Uint8Array(bytes);
  }

  excerpt(bytes: Buffer): string {
    return bytes.toString("utf8");
  }
}
