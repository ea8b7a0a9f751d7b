/**
 * Reads the lines of a split as strings. Many lines are decoded at once, as a piece, because each
 * call of a decoder is expensive. Each line is then a slice of its piece.
 *
 * In V8, a slice of 13 characters or more keeps its whole piece in memory: a job that keeps a line
 * may keep 64 KiB with it. Therefore pieces are much smaller than the blocks in which files are
 * read.
 */

import { isAscii, isUtf8 } from "node:buffer";
import type { Batch, BatchReader } from "../../../api/batch.ts";
import type { InputFile, Position, RecordReader, Split } from "../../../api/input.ts";
import { type DecodedLines, MovingPosition } from "../../../api/moving-position.ts";
import { forgetTexts, type KnownText, noteLine } from "../../../api/words/known-text.ts";
import type { SheafError } from "../../../base/error.ts";
import { excerptOf } from "../../../files/encodings/decode-text.ts";
import type { Reading } from "../../../files/read/byte-source.ts";
import { contentOf } from "../../../files/read/record-content.ts";
import { LineBatches } from "./line-batches.ts";
import { beforeNewline, LineBlocks, lineEnd } from "./line-blocks.ts";
import { type LineDecoder, lineDecoder, UTF8 } from "./line-decoder.ts";
import { LineFaults } from "./line-faults.ts";
import { LineFilter } from "./line-filter.ts";
import { PIECE_BYTES } from "./line-texts.ts";
import { LOOKED_AT_UNITS } from "./lost-line-ends.ts";
import type { LineTaker, TextSettings } from "./text-settings.ts";

/** How much of a line that cannot be decoded is kept, for messages. */
const BAD_LINE_BYTES_MAX = 4096;

export class TextReader implements RecordReader<Position, string>, BatchReader, KnownText {
  readonly batches: BatchReader = this;
  readonly key = new MovingPosition();
  readonly position = this.key;
  value = "";
  /**
   * The place of the current line in its block. If the piece is ASCII, these are the bytes of the
   * line (see `words/known-text.ts`).
   */
  bytes: Buffer = Buffer.alloc(0);
  start = 0;
  end = 0;
  /** The bytes of the lines that `fill` has decoded. */
  pieceBytes: Buffer = this.bytes;
  pieceBytesMax: number;
  /** May take a piece's lines as bytes, undecoded. `next` skips them; see `moveToTaken`. */
  taker: LineTaker | undefined;
  /** If `taker` took the piece: the piece's offset in the block's `ArrayBuffer`. Else -1. */
  #takenStart = -1;
  /** The text of the current piece. */
  #text = "";
  /** The start of the next line in `#text`. */
  #next = 0;
  /** The start of the piece in the block. */
  #pieceStart = 0;
  #batches: LineBatches | undefined;
  /** A line of at most this many UTF-16 units cannot be above the limit. */
  #safeUnits = 0;
  /** A line of at most this many UTF-16 units is not checked at all. */
  #uncheckedUnits = 0;
  /** Makes the error of a line that cannot be read. Such a line is a piece of its own. */
  #failure: (() => SheafError) | undefined;
  /** The start of the bytes in the block that are not decoded yet. */
  #undecoded = 0;
  /** The block has invalid UTF-8 before this place, so lines up to here are decoded one by one. */
  #mixedUntil = 0;
  /** The character that is removed before a "\n"; -1 for none. */
  readonly #dropped: number;
  #decoder: LineDecoder = UTF8;
  /** Set until the decoder is loaded. */
  #loading: Promise<LineDecoder> | undefined;
  readonly #faults: LineFaults;
  readonly #blocks: LineBlocks;
  readonly #filter: LineFilter | undefined;
  readonly #settings: TextSettings;

  constructor(split: Split, settings: TextSettings, reading: Reading, pieceBytes = PIECE_BYTES) {
    const { lineBytesMax, encoding, invalid, exact, matching } = settings;
    const decoder = lineDecoder(encoding);
    if (decoder instanceof Promise) this.#loading = decoder;
    else this.#decoder = decoder;
    const isUtf8 = decoder === UTF8;
    this.#blocks = new LineBlocks(split, reading, {
      lineBytesMax,
      keepsMark: exact || !isUtf8,
      exact,
      takesAnyByte: !isUtf8 || invalid === "replace",
      encoding,
    });
    this.#dropped = beforeNewline(exact);
    this.#filter = matching && new LineFilter(matching, isUtf8 ? "utf-8" : encoding!, pieceBytes);
    this.#settings = settings;
    this.#faults = new LineFaults(this.#blocks, settings);
    this.pieceBytesMax = pieceBytes;
  }

  get file(): InputFile | undefined {
    return this.#blocks.file;
  }

  get bytesRead(): number {
    return this.#blocks.bytesRead;
  }

  next(): boolean {
    const filter = this.#filter;
    do {
      if (!this.#nextLine()) return false;
    } while (filter !== undefined && !filter.matches(this.value));
    return true;
  }

  #nextLine(): boolean {
    const text = this.#text;
    const from = this.#next;
    if (from >= text.length) return this.#nextTaken() || this.#endPiece();
    const newline = text.indexOf("\n", from);
    let to = newline;
    if (newline === -1) {
      // Only the last line of a file has no "\n". A "\r" at its end is part of it.
      to = text.length;
      this.#next = to;
    } else {
      this.#next = newline + 1;
      if (to > from && text.charCodeAt(to - 1) === this.#dropped) to--;
    }
    this.key.at = from;
    if (to - from > this.#uncheckedUnits) this.#checkLine(text.slice(from, to));
    this.value = text.slice(from, to);
    this.start = this.#pieceStart + from;
    this.end = this.#pieceStart + to;
    return true;
  }

  #nextTaken(): boolean {
    const row = this.#takenStart === -1 ? -1 : (this.#batches?.nextRow() ?? -1);
    if (row === -1) return false;
    this.showRow(row);
    this.value = this.decodeTaken();
    return true;
  }

  nextBatch(rowsMax: number): Batch | undefined {
    if (this.#filter !== undefined) return undefined;
    if (this.#batches === undefined) this.#beginBatches();
    if (this.#takenStart === -1) return undefined;
    const batch = this.#batches!.nextBatch(rowsMax, this.#uncheckedUnits);
    if (batch !== undefined) this.showRow(batch.rows.at(-1)!);
    return batch;
  }

  /** From here on, pieces are taken as bytes; also the current one, if it is still unread. */
  #beginBatches(): void {
    const isUtf8 = this.#decoder === UTF8 && this.#loading === undefined;
    this.taker = this.#batches = new LineBatches(this.#dropped, isUtf8);
    if (this.#text !== "" && this.#next === 0) this.#takePiece(this.#pieceStart);
  }

  showRow(row: number): void {
    this.moveToTaken(this.#batches!.startOf(row));
  }

  /** Moves to the taken line that begins at this offset in the memory of the block. */
  moveToTaken(start: number): void {
    this.key.at = start - this.#takenStart;
  }

  /** Decodes the current taken line. Throws if `next` would refuse the line. */
  decodeTaken(): string {
    const line = this.#takenLine();
    if (line.length > this.#uncheckedUnits) this.#checkLine(line);
    return line;
  }

  #takenLine(): string {
    return this.#blocks.buffer.toString("utf8", ...this.#place);
  }

  fill(): boolean | Promise<boolean> {
    forgetTexts();
    this.#takenStart = -1;
    if (this.#loading !== undefined) {
      return this.#loading.then((decoder) => {
        this.#decoder = decoder;
        this.#loading = undefined;
        return this.fill();
      });
    }
    if (this.#undecoded < this.#blocks.end) return this.#decodePiece();
    const filled = this.#blocks.fill();
    if (typeof filled === "boolean") return this.#enterBlock(filled);
    return filled.then((awaited) => this.#enterBlock(awaited));
  }

  excerpt(charsMax: number): string {
    return excerptOf(this.#takenStart === -1 ? this.value : this.#takenLine(), charsMax);
  }

  content(bytesMax: number): Uint8Array | undefined {
    const { buffer, tooLong } = this.#blocks;
    return tooLong ? undefined : contentOf(buffer, ...this.#place, bytesMax);
  }

  close(): void {
    forgetTexts();
    this.#blocks.close();
    this.#takenStart = -1;
    this.#text = "";
    this.#failure = undefined;
    this.#undecoded = 0;
  }

  #enterBlock(filled: boolean): boolean | Promise<boolean> {
    const { buffer, start, end } = this.#blocks;
    this.#undecoded = start;
    this.#mixedUntil = 0;
    this.key.afterMark = this.#blocks.afterMark;
    if (!filled) return false;
    this.#filter?.enterBlock(buffer, start, end, this.#allLinesValid());
    return this.#decodePiece();
  }

  /** Whether no line of the block is a bad record. */
  #allLinesValid(): boolean {
    const { buffer, start, end } = this.#blocks;
    if (this.#blocks.mayHoldLongLine()) return false;
    if (this.#decoder.takesAnyByte || this.#settings.invalid === "replace") return true;
    return this.#decoder === UTF8 && isUtf8(buffer.subarray(start, end));
  }

  /** Ends a piece; throws if the piece is a line that cannot be read. */
  #endPiece(): false {
    const failure = this.#failure;
    if (failure === undefined) return false;
    this.#failure = undefined;
    throw failure();
  }

  /**
   * Decodes the next lines of the block as a piece. It returns true, or a promise if it must first
   * compute the advice for an error about invalid text.
   */
  #decodePiece(): true | Promise<true> {
    const { buffer, tooLong, end } = this.#blocks;
    const { invalid, lineBytesMax } = this.#settings;
    const filter = this.#filter;
    const from = filter === undefined ? this.#undecoded : filter.nextLine(this.#undecoded);
    if (from === end) return this.#skipBlock();
    const isMixed = from < this.#mixedUntil;
    const wanted = (filter ?? this.#batches)?.pieceBytes ?? this.pieceBytesMax;
    const to = this.#blocks.pieceEnd(from, isMixed ? 1 : wanted);
    const bytes = buffer.subarray(from, to);
    this.pieceBytes = bytes;
    this.#undecoded = to;
    if (tooLong) {
      this.#setBadLine(from, to, () => this.#faults.tooLarge(this.#blocks.lineOffset(from)));
    } else if (!isMixed && this.#takePiece(from)) {
      return true;
    } else if (isAscii(bytes)) {
      this.#setPiece(from, bytes.toString("latin1"), lineBytesMax);
      this.#noteAsciiPiece(buffer, from);
    } else if (this.#setDecodedPiece(from, bytes)) {
      return true;
    } else if (!isMixed) {
      this.#undecoded = from;
      this.#mixedUntil = to;
      return this.#decodePiece();
    } else if (lineEnd(buffer, from, to, this.#dropped) - from > lineBytesMax) {
      this.#setBadLine(from, to, () => this.#faults.tooLarge(this.#blocks.lineOffset(from)));
    } else if (invalid === "replace") {
      this.#setPiece(from, this.#decoder.replace(bytes), Number.POSITIVE_INFINITY);
    } else {
      this.#setBadLine(from, to, () => this.#faults.invalid(from, bytes, this.#decoder.name));
      return this.#faults.findAdvice(buffer.subarray(from, end));
    }
    return true;
  }

  /** False if `taker` takes none of `pieceBytes`, which begin here. */
  #takePiece(from: number): boolean {
    const taken = this.taker?.take(this.pieceBytes) ?? 0;
    if (taken === 0) return false;
    this.#setPiece(from, "", Math.floor(this.#settings.lineBytesMax / 4));
    this.#takenStart = this.pieceBytes.byteOffset;
    this.#undecoded = from + taken;
    return true;
  }

  /** Makes a piece of lines that are not all ASCII; false if a part of them is invalid. */
  #setDecodedPiece(from: number, bytes: Buffer): boolean {
    const text = this.#decoder.decode(bytes);
    if (text === undefined) return false;
    const { lineBytesMax } = this.#settings;
    if (this.#decoder.isSingleByte) this.#setPiece(from, text, lineBytesMax);
    // A UTF-16 unit takes at most 4 bytes in any encoding.
    else this.#setPiece(from, text, Math.floor(lineBytesMax / 4), { text, bytes });
    return true;
  }

  /** Lets `words` use the bytes of this piece. `value` is empty until its first line is read. */
  #noteAsciiPiece(buffer: Buffer, from: number): void {
    this.value = "";
    this.bytes = buffer;
    this.start = from;
    this.end = from;
    noteLine(this);
  }

  #setPiece(from: number, text: string, safeUnits: number, lines?: DecodedLines): void {
    this.key.moveToBlock(this.#blocks.file!, this.#blocks.offsetOf(from), lines);
    this.#text = text;
    this.#next = 0;
    this.#pieceStart = from;
    this.#safeUnits = safeUnits;
    this.#uncheckedUnits = this.#settings.exact ? safeUnits : Math.min(safeUnits, LOOKED_AT_UNITS);
  }

  /** Skips the rest of the block, which has no matching line. */
  #skipBlock(): true {
    this.#text = "";
    this.#undecoded = this.#blocks.end;
    return true;
  }

  /** Makes a piece of a single line that cannot be read. */
  #setBadLine(from: number, to: number, failure: () => SheafError): void {
    const { buffer } = this.#blocks;
    const shown = Math.min(to, from + BAD_LINE_BYTES_MAX);
    const line = buffer.subarray(from, lineEnd(buffer, from, shown, this.#dropped));
    this.value = this.#decoder.replace(line);
    this.key.moveToBlock(this.#blocks.file!, this.#blocks.offsetOf(from));
    this.#text = "";
    this.#next = 0;
    this.#failure = failure;
  }

  get #place(): [from: number, to: number] {
    return this.#blocks.lineAt(this.key.byte, this.#dropped);
  }

  #checkLine(line: string): void {
    const [start, end] = line.length > this.#safeUnits ? this.#place : [0, 0];
    const fault = this.#faults.of(line, end - start, this.key);
    if (fault === undefined) return;
    forgetTexts();
    this.value = line.slice(0, BAD_LINE_BYTES_MAX);
    throw fault;
  }
}
