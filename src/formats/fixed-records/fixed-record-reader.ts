/**
 * Reads records of a fixed length.
 */

import type { InputFile, Position, RecordReader, Split } from "../../api/input.ts";
import { MovingPosition } from "../../api/moving-position.ts";
import { ByteView } from "../../base/bytes/byte-view.ts";
import type { SheafError } from "../../base/error.ts";
import { excerptOf } from "../../files/encodings/decode-text.ts";
import { recordInvalid } from "../../files/input-error.ts";
import { BlockReader } from "../../files/read/block-reader.ts";
import type { Reading } from "../../files/read/byte-source.ts";
import { contentOf } from "../../files/read/record-content.ts";

export class FixedRecordReader implements RecordReader<Position, ByteView> {
  readonly key = new MovingPosition();
  readonly position = this.key;
  readonly value = new ByteView(Buffer.alloc(0));
  /** Whole records that `next` has not returned yet: [#next, #end) of the buffer. */
  #next = 0;
  #end = 0;
  /** The current block is the end of a file, and holds less than a record. */
  #isIncomplete = false;
  #file: InputFile | undefined;
  readonly #recordBytes: number;
  readonly #bytes: BlockReader;

  constructor(split: Split, recordBytes: number, reading: Reading) {
    const bufferBytes = Math.max(reading.blockBytes, recordBytes);
    this.#recordBytes = recordBytes;
    this.#bytes = new BlockReader(split, reading, bufferBytes, bufferBytes);
  }

  get bytesRead(): number {
    return this.#bytes.bytesRead;
  }

  next(): boolean {
    const from = this.#next;
    if (from >= this.#end) return false;
    const to = from + this.#recordBytes;
    this.#next = to;
    this.value.start = from;
    this.value.end = to;
    this.key.at = from;
    if (this.#isIncomplete) throw this.#incomplete();
    return true;
  }

  fill(): boolean | Promise<boolean> {
    this.#bytes.start = this.#end;
    return this.#readRecords();
  }

  excerpt(charsMax: number): string {
    const { bytes, start, end } = this.value;
    // A character has at most 4 bytes.
    const shownEnd = Math.min(end, start + 4 * (charsMax + 1));
    return excerptOf(bytes.toString("utf8", start, shownEnd), charsMax);
  }

  content(bytesMax: number): Uint8Array | undefined {
    const { bytes, start, end } = this.value;
    return contentOf(bytes, start, end, bytesMax);
  }

  close(): void {
    this.#next = 0;
    this.#end = 0;
    this.#bytes.close();
  }

  #readRecords(): boolean | Promise<boolean> {
    const bytes = this.#bytes;
    for (;;) {
      if (bytes.segment === undefined && !this.#openNext()) {
        this.#next = 0;
        this.#end = 0;
        return false;
      }
      if (bytes.offset >= bytes.limit) {
        bytes.finishSegment();
      } else if (bytes.end - bytes.start >= this.#recordBytes) {
        this.#setWholeRecords();
        return true;
      } else if (!bytes.atFileEnd) {
        const wait = bytes.more();
        if (wait !== undefined) return wait.then(() => this.#readRecords());
      } else if (bytes.start === bytes.end) {
        bytes.finishSegment();
      } else {
        this.#setRecords(bytes.end, true);
        return true;
      }
    }
  }

  #openNext(): boolean {
    const segment = this.#bytes.nextSegment();
    if (segment === undefined) return false;
    this.#file = segment.file;
    this.#bytes.openNext(this.#recordAtOrAfter(segment.start));
    return true;
  }

  #recordAtOrAfter(offset: number): number {
    return Math.ceil(offset / this.#recordBytes) * this.#recordBytes;
  }

  /** Gives `next` the whole records in the buffer, without those that begin after the segment. */
  #setWholeRecords(): void {
    const { start, end, offset, limit } = this.#bytes;
    const whole = Math.floor((end - start) / this.#recordBytes) * this.#recordBytes;
    const inSegment = this.#recordAtOrAfter(limit) - offset;
    this.#setRecords(start + Math.min(whole, inSegment), false);
  }

  #setRecords(end: number, isIncomplete: boolean): void {
    const { buffer, start, offset } = this.#bytes;
    this.key.moveToBlock(this.#file!, offset - start);
    this.value.bytes = buffer;
    this.value.start = start;
    this.value.end = start;
    this.#next = start;
    this.#end = end;
    this.#isIncomplete = isIncomplete;
  }

  #incomplete(): SheafError {
    this.value.end = this.#end;
    return recordInvalid(
      this.#file!,
      "record",
      this.key.offset,
      `the file ends after ${this.value.length} of its ${this.#recordBytes} bytes`,
      "Check that the file is complete, and that fixedRecords({ bytes }) is its record length.",
    );
  }
}
