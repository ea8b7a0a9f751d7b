/**
 * Gives the lines of a piece as batches with one column. A kernel finds them, their bytes stay in
 * the block, and strings are made only of those that a function asks for.
 */

import { isAscii, isUtf8 } from "node:buffer";
import { BATCH_ROWS_USUAL, type Batch, rowRange, type TextColumn } from "../../../api/batch.ts";
import { type KnownText, noteLine } from "../../../api/words/known-text.ts";
import { noteFastPath } from "../../../base/fast-paths.ts";
import { code } from "../../../kernels/generated/gather-texts.ts";
import { LINE_PLACES_SCRATCH as SCRATCH } from "../../../kernels/scratch.ts";
import { memoryOf } from "../../../kernels/slot-memory.ts";
import { textColumn } from "../../rows/column-texts.ts";
import { PIECE_BYTES } from "./line-texts.ts";
import type { LineTaker } from "./text-settings.ts";

const NAMES = ["line"];
/** Each batch has a fixed cost. A larger piece would not fit the second-level cache. */
const PIECE_BYTES_MAX = 512 * 1024;

interface Functions {
  findLines(from: number, to: number, dropped: number, places: number, most: number): number;
  readonly linesEnd: { readonly value: number };
  readonly longestLine: { readonly value: number };
}

export class LineBatches implements LineTaker, KnownText {
  /** The size of the next piece. */
  pieceBytes: number = PIECE_BYTES;
  /** The line that was last asked for, and its place in the block, so that `words` finds its bytes. */
  value: string | undefined;
  bytes: Buffer = Buffer.alloc(0);
  start = 0;
  end = 0;
  readonly #dropped: number;
  readonly #isUtf8: boolean;
  #lines: TextColumn | undefined;
  #next = 0;
  #count = 0;
  #longest = 0;
  /** How many strings were made of the latest piece. */
  #strings = 0;

  /** `dropped` is the character that is removed before a "\n"; -1 for none. */
  constructor(dropped: number, isUtf8Text: boolean) {
    this.#dropped = dropped;
    this.#isUtf8 = isUtf8Text;
  }

  take(bytes: Buffer): number {
    const [memory, isPlain, size] = [memoryOf(bytes), isAscii(bytes), this.pieceBytes];
    const kernel = memory?.kernel<Functions>(code);
    this.pieceBytes = PIECE_BYTES;
    if (!memory || !kernel || !(isPlain || (this.#isUtf8 && isUtf8(bytes)))) return 0;
    const [from, to] = [bytes.byteOffset, bytes.byteOffset + bytes.length];
    // The strings of a large piece would outlive V8's young generation.
    const mayGrow = 2 * this.#strings < this.#count;
    this.#count = kernel.findLines(from, to, this.#dropped, SCRATCH.offset, BATCH_ROWS_USUAL);
    this.#longest = kernel.longestLine.value;
    this.#next = this.#strings = 0;
    this.bytes = memory.block;
    this.value = undefined;
    this.#lines = this.#columnOf(new Int32Array(memory.buffer, SCRATCH.offset, 2 * this.#count));
    if (isPlain) noteLine(this);
    const taken = kernel.linesEnd.value - from;
    if (mayGrow)
      this.pieceBytes =
        this.#count < BATCH_ROWS_USUAL ? Math.min(PIECE_BYTES_MAX, 2 * size) : taken;
    noteFastPath("found lines", this.#count);
    return taken;
  }

  #columnOf(places: Int32Array): TextColumn {
    const { bytes, at: textAt } = textColumn(Buffer.from(places.buffer), places);
    const block = this.bytes.byteOffset;
    const at = (row: number) => {
      this.#strings++;
      this.start = places[2 * row]! - block;
      this.end = this.start + places[2 * row + 1]!;
      this.value = textAt(row);
      return this.value;
    };
    return { kind: "text", bytes, places, at };
  }

  /** The address of a line. */
  startOf(row: number): number {
    return this.#lines!.places[2 * row]!;
  }

  /** Moves past one line, and returns its row; -1 after the last. */
  nextRow(): number {
    return this.#next < this.#count ? this.#next++ : -1;
  }

  /** A line of more than `bytesMax` needs checks, and so ends a batch. */
  nextBatch(rowsMax: number, bytesMax: number): Batch | undefined {
    const [first, limit] = [this.#next, Math.min(this.#count, this.#next + rowsMax)];
    if (this.#longest <= bytesMax) this.#next = limit;
    while (this.#next < limit && this.#lines!.places[2 * this.#next + 1]! <= bytesMax) this.#next++;
    if (this.#next === first) return undefined;
    return { names: NAMES, columns: [this.#lines!], rows: rowRange(first, this.#next) };
  }
}
