/**
 * Reads the lines of a split as views of the block that was read. Nothing is copied, and text is
 * decoded only to test a pattern. All lines share one view, which moves from line to line.
 */

import type { Position, RecordReader, Split } from "../../../api/input.ts";
import { MovingPosition } from "../../../api/moving-position.ts";
import { forgetTexts } from "../../../api/words/known-text.ts";
import { ByteView } from "../../../base/bytes/byte-view.ts";
import type { SheafError } from "../../../base/error.ts";
import { excerptOf } from "../../../files/encodings/decode-text.ts";
import { recordTooLarge } from "../../../files/input-error.ts";
import type { Reading } from "../../../files/read/byte-source.ts";
import { contentOf } from "../../../files/read/record-content.ts";
import { ByteSearch } from "../../../kernels/text-search.ts";
import { beforeNewline, LineBlocks } from "./line-blocks.ts";
import { LineFilter } from "./line-filter.ts";
import { LineTexts, PIECE_BYTES } from "./line-texts.ts";
import { holdsLines, LOOKED_AT_UNITS, lostLineEnds } from "./lost-line-ends.ts";
import { CARRIAGE_RETURN, NEWLINE } from "./text-bytes.ts";

/** The options of a `LineViewReader`. */
export interface LineViewSettings {
  /** Whether only "\n" ends a line, and a byte order mark is part of the first line. */
  readonly exact: boolean;
  readonly lineBytesMax: number;
  /** Only lines that match are records; all lines by default. */
  readonly matching?: RegExp | undefined;
  /** The option that raises `lineBytesMax`, for messages. */
  readonly limitOption: string;
}

export class LineViewReader implements RecordReader<Position, ByteView> {
  readonly key = new MovingPosition();
  readonly position = this.key;
  readonly value = new ByteView(Buffer.alloc(0));
  #buffer: Buffer = this.value.bytes;
  #search = new ByteSearch(this.#buffer);
  /** Lines that `next` has not returned yet: #buffer[#next, #end). */
  #next = 0;
  #end = 0;
  /** The character that is removed before a "\n"; -1 for none. */
  readonly #dropped: number;
  readonly #lineBytesMax: number;
  /** Lines up to this size skip `#checkLine`. */
  readonly #uncheckedBytes: number;
  readonly #blocks: LineBlocks;
  readonly #filter: LineFilter | undefined;
  /** The texts of the lines, for the filter. */
  readonly #texts: LineTexts;
  readonly #settings: LineViewSettings;

  constructor(
    split: Split,
    settings: LineViewSettings,
    reading: Reading,
    pieceBytes: number = PIECE_BYTES,
  ) {
    const { lineBytesMax, exact, matching } = settings;
    this.#blocks = new LineBlocks(split, reading, {
      lineBytesMax,
      keepsMark: exact,
      exact,
      takesAnyByte: true,
    });
    this.#dropped = beforeNewline(exact);
    this.#filter = matching && new LineFilter(matching, "utf-8", pieceBytes);
    this.#texts = new LineTexts(this.#dropped);
    this.#lineBytesMax = lineBytesMax;
    this.#uncheckedBytes = exact ? lineBytesMax : Math.min(lineBytesMax, LOOKED_AT_UNITS);
    this.#settings = settings;
  }

  get bytesRead(): number {
    return this.#blocks.bytesRead;
  }

  next(): boolean {
    const filter = this.#filter;
    if (filter === undefined) return this.#nextLine();
    const texts = this.#texts;
    do {
      const isDecoded = this.#next < texts.end;
      if (!isDecoded) this.#next = filter.nextLine(this.#next);
      if (!this.#nextLine()) return false;
      if (!isDecoded) {
        texts.decode(this.#buffer, this.value.start, this.#next, filter.pieceBytes, this.#end);
      }
    } while (!filter.matches(texts.next()));
    return true;
  }

  #nextLine(): boolean {
    const from = this.#next;
    const end = this.#end;
    if (from >= end) return false;
    let to = this.#search.find(NEWLINE, from, end);
    if (to === end) {
      // Only the last line of a file has no "\n". A "\r" at its end is part of it.
      this.#next = end;
    } else {
      this.#next = to + 1;
      if (to > from && this.#buffer[to - 1] === this.#dropped) to--;
    }
    const view = this.value;
    view.start = from;
    view.end = to;
    this.key.at = from;
    if (to - from > this.#uncheckedBytes) this.#checkLine(from, to);
    return true;
  }

  /** Throws for a line that is above the limit, or in which "\r" seems to end lines. */
  #checkLine(from: number, to: number): void {
    const isTooLarge = to - from > this.#lineBytesMax;
    if (!isTooLarge) {
      if (this.#settings.exact) return;
      const line = this.#buffer.subarray(from, to);
      if (!line.includes(CARRIAGE_RETURN) || !holdsLines(line.toString())) return;
    }
    // The decoded texts would be one line behind from here on, so the next lines are decoded again.
    this.#texts.end = 0;
    throw isTooLarge ? this.#tooLarge() : lostLineEnds(this.#blocks.file!, this.key.offset);
  }

  fill(): boolean | Promise<boolean> {
    forgetTexts();
    const filled = this.#blocks.fill();
    if (typeof filled === "boolean") return this.#enterBlock(filled);
    return filled.then((awaited) => this.#enterBlock(awaited));
  }

  excerpt(charsMax: number): string {
    const { bytes, start, end } = this.value;
    const shownEnd = Math.min(end, start + 4 * (charsMax + 1));
    return excerptOf(bytes.toString("utf8", start, shownEnd), charsMax);
  }

  content(bytesMax: number): Uint8Array | undefined {
    const { bytes, start, end } = this.value;
    return this.#blocks.tooLong ? undefined : contentOf(bytes, start, end, bytesMax);
  }

  close(): void {
    forgetTexts();
    this.#blocks.close();
    this.#end = 0;
  }

  #enterBlock(filled: boolean): boolean {
    const { buffer, start, end, offset, file } = this.#blocks;
    this.#buffer = buffer;
    this.#search = new ByteSearch(buffer);
    this.value.bytes = buffer;
    this.value.start = start;
    this.value.end = start;
    this.#next = start;
    this.#end = filled ? end : start;
    this.#texts.end = 0;
    if (!filled) return false;
    this.key.moveToBlock(file!, offset - start);
    this.key.afterMark = this.#blocks.afterMark;
    this.#filter?.enterBlock(buffer, start, end, !this.#blocks.mayHoldLongLine());
    return true;
  }

  #tooLarge(): SheafError {
    const { lineBytesMax, limitOption } = this.#settings;
    return recordTooLarge(this.#blocks.file!, "line", this.key.offset, lineBytesMax, limitOption);
  }
}
