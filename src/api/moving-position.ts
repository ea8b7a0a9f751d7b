/**
 * The position of the current record. Record readers use one object and move it from record to
 * record. The offset is computed only when it is read, because most jobs never read it, and in text
 * that is not ASCII it takes a search.
 */

import type { InputFile, Position } from "./input.ts";

const NEWLINE = 0x0a;

/** Decoded lines, together with their bytes. */
export interface DecodedLines {
  readonly text: string;
  /** The first line begins at `bytes[0]` and at `text[0]`. */
  readonly bytes: Buffer;
}

export class MovingPosition implements Position {
  path = "";
  fileIndex = 0;
  /**
   * The start of the record in its block: the index of a byte, or of a UTF-16 unit in the decoded
   * text.
   */
  at = 0;
  /**
   * The offset of the file's first record, if a byte order mark is before it. `offset` reports it
   * as 0, so that a job finds the header line of every file at offset 0.
   */
  afterMark = 0;
  /** Set by a reader whose records do not begin where its lines do: corrects an offset. */
  corrected: ((offset: number) => number) | undefined = undefined;
  /** The offset of the block in the file. */
  #base = 0;
  /** Set if the lines are not ASCII, so that a UTF-16 unit is not always one byte. */
  #lines: DecodedLines | undefined;
  /** The start of a line in the text. */
  #knownUnit = 0;
  /** The start of the same line in the bytes. */
  #knownByte = 0;

  constructor() {
    Object.defineProperties(this, SHOWN);
  }

  get offset(): number {
    const { byte } = this;
    const offset = this.corrected === undefined ? byte : this.corrected(byte);
    return offset === this.afterMark ? 0 : offset;
  }

  /**
   * The offset of the record's first byte in the file. Unlike `offset`, it counts a byte order
   * mark.
   */
  get byte(): number {
    const lines = this.#lines;
    if (lines === undefined) return this.#base + this.at;
    // A batch may go back to one of its lines.
    if (this.#knownUnit > this.at) this.#knownUnit = this.#knownByte = 0;
    // Text and bytes have the same lines. Moving by one line in both takes 40 ns.
    while (this.#knownUnit < this.at) {
      this.#knownUnit = lines.text.indexOf("\n", this.#knownUnit) + 1;
      this.#knownByte = lines.bytes.indexOf(NEWLINE, this.#knownByte) + 1;
    }
    return this.#base + this.#knownByte;
  }

  /** JSON shows the fields of `Position` instead of the private state. */
  toJSON(): Position {
    return { path: this.path, fileIndex: this.fileIndex, offset: this.offset };
  }

  /** Moves to the start of a block. `lines` is given if the text is not ASCII. */
  moveToBlock(file: InputFile, offset: number, lines?: DecodedLines): void {
    this.path = file.name;
    this.fileIndex = file.index;
    this.at = 0;
    this.#base = offset;
    this.#lines = lines;
    this.#knownUnit = 0;
    this.#knownByte = 0;
  }
}

/**
 * Jobs copy positions, and emit them. A copy gets only the enumerable properties of the object. So
 * only the fields of `Position` are enumerable, not the readers' own fields.
 */
const SHOWN: PropertyDescriptorMap = {
  at: { enumerable: false },
  afterMark: { enumerable: false },
  corrected: { enumerable: false },
  offset: {
    ...Object.getOwnPropertyDescriptor(MovingPosition.prototype, "offset"),
    enumerable: true,
  },
};
