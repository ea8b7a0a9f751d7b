/**
 * Reads the rows of a split. The input is read in blocks, and each block is parsed in pieces.
 * `RowFinder` finds the rows of a piece, and `next` makes an object of each.
 */

import { type Batch, type BatchReader, rowRange } from "../../../api/batch.ts";
import type { InputFile, Position, RecordReader, Segment, Split } from "../../../api/input.ts";
import { MovingPosition } from "../../../api/moving-position.ts";
import { type LineCounts, zeroTaskCounters } from "../../../api/results/counters.ts";
import type { SheafError } from "../../../base/error.ts";
import { INPUT_WARNINGS_MAX } from "../../../base/limits.ts";
import { excerptOf } from "../../../files/encodings/decode-text.ts";
import { recordTooLarge } from "../../../files/input-error.ts";
import { BlockReader } from "../../../files/read/block-reader.ts";
import type { Reading } from "../../../files/read/byte-source.ts";
import { HEAD_BYTES } from "../../../files/read/file-head.ts";
import { contentOf } from "../../../files/read/record-content.ts";
import { CR, LF } from "../csv-grammar.ts";
import type { CsvSettings } from "../layout/csv-layout.ts";
import { countLines } from "./count-lines.ts";
import { FileRows } from "./file-rows.ts";
import { LINE, NEXT } from "./find-rows.ts";
import { LateEncoding } from "./late-encoding.ts";
import { openQuoteAt } from "./open-quote.ts";
import { openSegment } from "./open-segment.ts";
import { type BadRow, invalidRow, unclosedQuote } from "./row-errors.ts";
import { RowFinder } from "./row-finder.ts";

/** Each piece has a fixed cost. A larger one would not fit the second-level cache. */
const COLUMNS_PIECE_BYTES = 512 * 1024;
/** Without columns, a piece is decoded as one string, which should fit V8's young generation. */
const PIECE_BYTES = 64 * 1024;

const UNKNOWN = -1;

export class CsvReader implements RecordReader<Position, unknown> {
  value: unknown;
  readonly key = new MovingPosition();
  readonly position = this.key;
  readonly batches: BatchReader = this;
  readonly warnings: string[] = [];
  /** Set until the open file shows its encoding. */
  #late: LateEncoding | undefined;
  /** Converts the rows of the open file to values. */
  #rows: FileRows | undefined;
  /** The rows of the piece. */
  readonly #found = new RowFinder();
  /** The index of the next row in the piece. */
  #index = 0;
  /** Where the next row begins in the block. */
  #next = 0;
  /** The current row in the block. */
  #start = 0;
  #end = 0;
  /** Rows from this offset on belong to the next split. */
  #limit = 0;
  /** The offset in the file at which the first row of the segment begins. */
  #firstOffset = 0;
  /** The lines before the segment, counted for a message; `UNKNOWN` if that would take too long. */
  #linesBefore: number | undefined;
  /** How many lines end between the first row of the segment and the current piece. */
  #lines = 0;
  /** Whether the next row is bad, and `fill` has to count the lines before it for the message. */
  #needsLine = false;
  /** The error of a row that does not end within `rowBytesMax`. `next` throws it. */
  #failure: SheafError | undefined;
  /** Whether the block begins within the line of such a row. The rest of that line is skipped. */
  #isInLine = false;
  readonly #settings: CsvSettings;
  readonly #reading: Reading;
  readonly #bytes: BlockReader;
  readonly #firstFile: InputFile | undefined;
  readonly #counts: LineCounts;

  constructor(split: Split, settings: CsvSettings, reading: Reading, counts?: LineCounts) {
    const { rowBytesMax } = settings.grammar;
    // One byte more than the longest row has to fit, because that byte shows that a row is too
    // long. The sample of a late encoding follows the row.
    const bytesMax = Math.max(reading.blockBytes, 2 * HEAD_BYTES, rowBytesMax + 2) + HEAD_BYTES;
    this.#settings = settings;
    this.#reading = reading;
    this.#firstFile = split.first;
    this.#counts = counts ?? zeroTaskCounters();
    this.#bytes = new BlockReader(split, reading, reading.blockBytes, bytesMax);
  }

  get bytesRead(): number {
    return this.#bytes.bytesRead;
  }

  next(): boolean {
    const rows = this.#rows;
    const found = this.#found;
    while (this.#index < found.count) {
      const index = this.#index;
      const start = this.#next;
      const base = index * found.stride;
      const end = found.table[base + NEXT]!;
      this.#start = start;
      this.#end = end;
      this.key.at = start;
      if (rows!.read(this.#bytes.buffer, start, end, found, index)) {
        this.#moveOn(end);
        this.value = rows!.value;
        return true;
      }
      const { fault } = rows!;
      if (fault !== undefined && this.#linesBefore === undefined) {
        this.#needsLine = true;
        return false;
      }
      this.#moveOn(end);
      if (fault !== undefined) {
        throw invalidRow(this.#badRow(found.table[base + LINE]), fault);
      }
    }
    const failure = this.#failure;
    if (failure === undefined) return false;
    this.#failure = undefined;
    throw failure;
  }

  nextBatch(rowsMax: number): Batch | undefined {
    const piece = this.#rows?.piece;
    const first = this.#index;
    const limit = Math.min(this.#found.count, first + rowsMax);
    const end = piece === undefined || first >= limit ? first : piece.firstLeft(first, limit);
    if (piece === undefined || end === first) return undefined;
    this.#index = end;
    this.showRow(this.#index - 1);
    this.#next = this.#end;
    return { names: piece.names, columns: piece.columns, rows: rowRange(first, this.#index) };
  }

  showRow(row: number): void {
    const { table, stride, start } = this.#found;
    this.#start = row === 0 ? start : table[(row - 1) * stride + NEXT]!;
    this.#end = table[row * stride + NEXT]!;
    this.key.at = this.#start;
  }

  fill(): boolean | Promise<boolean> {
    if (this.#needsLine) {
      this.#needsLine = false;
      return this.#countLines().then(() => true);
    }
    this.#bytes.start = this.#next;
    this.#lines += this.#found.lines;
    this.#clear();
    return this.#readPiece();
  }

  excerpt(charsMax: number): string {
    const { buffer } = this.#bytes;
    // A character has at most 4 bytes.
    const end = Math.min(this.#contentEnd(), this.#start + 4 * (charsMax + 1));
    const bytes = buffer.subarray(this.#start, end);
    return excerptOf(this.#rows?.layout.encoding.decodeAny(bytes) ?? "", charsMax);
  }

  content(bytesMax: number): Uint8Array | undefined {
    if (this.#isInLine) return undefined;
    return contentOf(this.#bytes.buffer, this.#start, this.#contentEnd(), bytesMax);
  }

  close(): void {
    this.#clear();
    this.#failure = undefined;
    this.#bytes.close();
  }

  #moveOn(end: number): void {
    this.#index++;
    this.#next = end;
  }

  /** Finds the next rows in the block, or reads more. */
  #readPiece(): boolean | Promise<boolean> {
    const { rowBytesMax } = this.#settings.grammar;
    const bytes = this.#bytes;
    for (;;) {
      if (bytes.segment === undefined) {
        const segment = bytes.nextSegment();
        if (segment === undefined) return false;
        return this.#open(segment).then(() => this.#readPiece());
      }
      const nonAscii = this.#late?.find();
      if (nonAscii !== undefined && bytes.offset < this.#limit) {
        // The rows before it go first, which leaves room in the block for the sample.
        if (!this.#isInLine && this.#findRows(nonAscii)) return true;
        return this.#detectEncoding().then(() => this.#readPiece());
      }
      if (this.#isInLine) this.#skipLine();
      const { buffer, start, end, atFileEnd } = bytes;
      if (bytes.offset >= this.#limit || (atFileEnd && start === end)) {
        this.#isInLine = false;
        bytes.finishSegment();
      } else if (!this.#isInLine && this.#findRows()) {
        return true;
      } else if (end - start <= rowBytesMax && !(atFileEnd && end < buffer.length)) {
        // At the end of the file, `more` reads nothing, but makes room for a missing line end.
        const wait = bytes.more();
        if (wait !== undefined) return wait.then(() => this.#readPiece());
      } else {
        return this.#readEndless();
      }
    }
  }

  async #open(segment: Segment): Promise<void> {
    const opened = await openSegment(
      segment,
      this.#bytes,
      this.#settings,
      this.#reading,
      this.#firstFile,
    );
    if (opened === undefined) return;
    const { layout, first, limit } = opened;
    const rows = new FileRows(layout, this.#settings, this.#counts);
    if (segment.start === 0) for (const counter of layout.above) this.#counts[counter]++;
    if (segment.start === 0 && layout.warning !== undefined) this.#warn(layout.warning);
    this.#rows = rows;
    this.#late = layout.encoding.isAssumed ? new LateEncoding(this.#bytes) : undefined;
    this.#firstOffset = first;
    this.#limit = limit;
    this.#linesBefore = segment.start === 0 ? layout.lines : undefined;
    this.#lines = 0;
    this.key.afterMark = layout.encoding.markBytes;
  }

  async #detectEncoding(): Promise<void> {
    const { file } = this.#bytes.segment!;
    const encoding = await this.#late!.detect(this.#reading);
    this.#late = undefined;
    if (encoding === undefined) return;
    this.#rows = new FileRows({ ...this.#rows!.layout, encoding }, this.#settings, this.#counts);
    this.#warn(`${file.name}: read as ${encoding.name}; csv({ encoding }) overrides this`);
  }

  #warn(message: string): void {
    if (this.warnings.length < INPUT_WARNINGS_MAX) this.warnings.push(message);
  }

  /** Fills the table with the next whole rows; false if there is none before `end` in the block. */
  #findRows(end = this.#bytes.end): boolean {
    const { buffer, start, offset, segment } = this.#bytes;
    const atFileEnd = this.#bytes.atFileEnd && end === this.#bytes.end;
    const rows = this.#rows!;
    const { grammar } = rows.layout;
    const most = rows.hasColumns ? COLUMNS_PIECE_BYTES : PIECE_BYTES;
    const limit = start + Math.min(most, this.#limit - offset, end - start);
    // The last line of a file may have no end.
    const lacksEnd = atFileEnd && end < buffer.length && buffer[end - 1] !== grammar.lineEnd;
    if (lacksEnd) buffer[end] = grammar.lineEnd;
    const found = this.#found;
    const seen = lacksEnd ? end + 1 : end;
    found.find(buffer, start, limit, seen, grammar, rows.columns);
    this.key.moveToBlock(segment!.file, offset - start);
    this.#next = start;
    if (found.count === 0) return false;
    // Without columns, a blank line is a row.
    if (rows.layout.names.length > 0) found.dropBlankLines();
    const last = (found.count - 1) * found.stride + NEXT;
    found.table[last] = Math.min(found.table[last]!, end);
    rows.enter(buffer, found);
    return true;
  }

  /**
   * Makes a bad record of a row that does not end within `rowBytesMax`. The record ends with its
   * line, so one wrong quote does not spoil the rows after it.
   */
  #readEndless(): boolean | Promise<boolean> {
    if (this.#linesBefore === undefined) {
      return this.#countLines().then(() => this.#readPiece());
    }
    const { buffer, start, end, atFileEnd } = this.#bytes;
    const { grammar } = this.#rows!.layout;
    const lineEnd = buffer.subarray(start, end).indexOf(grammar.lineEnd);
    this.#start = start;
    this.#end = lineEnd === -1 ? end : start + lineEnd + 1;
    this.#next = this.#end;
    this.key.at = start;
    this.#isInLine = lineEnd === -1 && !atFileEnd;
    const seen = Math.min(end, start + grammar.rowBytesMax);
    const quote = openQuoteAt(buffer, start, seen, grammar);
    this.#failure = quote === -1 ? this.#tooLarge() : unclosedQuote(this.#badRow(), quote);
    if (lineEnd !== -1) this.#found.lines = 1;
    return true;
  }

  /** Passes over the rest of a line that is longer than the block. */
  #skipLine(): void {
    const bytes = this.#bytes;
    const { buffer, start, end } = bytes;
    const lineEnd = buffer.subarray(start, end).indexOf(this.#rows!.layout.grammar.lineEnd);
    this.#isInLine = lineEnd === -1;
    bytes.start = lineEnd === -1 ? end : start + lineEnd + 1;
    if (lineEnd !== -1) this.#lines++;
  }

  async #countLines(): Promise<void> {
    const { file } = this.#bytes.segment!;
    const { lineEnd } = this.#rows!.layout.grammar;
    const lines = await countLines(file, this.#firstOffset, lineEnd, this.#reading);
    this.#linesBefore = lines ?? UNKNOWN;
  }

  #tooLarge(): SheafError {
    const { rowBytesMax } = this.#settings.grammar;
    const option = "csv({ rowBytesMax })";
    const { file } = this.#bytes.segment!;
    return recordTooLarge(file, "row", this.key.offset, rowBytesMax, option);
  }

  /** The current row. `lines` is how many lines of the piece end before it. */
  #badRow(lines = 0): BadRow {
    const before = this.#linesBefore ?? UNKNOWN;
    const line = before === UNKNOWN ? undefined : before + this.#lines + lines + 1;
    const place = { start: this.#start, end: this.#end, offset: this.key.offset, line };
    return { bytes: this.#bytes, layout: this.#rows!.layout, ...place };
  }

  /** The end of the current row without its line end. */
  #contentEnd(): number {
    const { buffer } = this.#bytes;
    let end = this.#end;
    while (end > this.#start && (buffer[end - 1] === LF || buffer[end - 1] === CR)) end--;
    return end;
  }

  /** Forgets the rows of the piece. */
  #clear(): void {
    this.#found.clear();
    this.#index = 0;
  }
}
