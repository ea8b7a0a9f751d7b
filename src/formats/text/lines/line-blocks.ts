/**
 * Cuts the segments of a split into blocks of whole lines, for the readers of text.
 *
 * What always holds: a line belongs to the segment [start, end) in which it begins, and a line
 * begins at 0 or after a "\n". So each line is read once, no matter how its file was cut into
 * segments. In a file whose lines end in "\r" alone, `TextBytes` makes each of these a "\n".
 */

import type { InputFile, Split } from "../../../api/input.ts";
import type { StreamedEncoding } from "../../../files/encodings/utf8-source.ts";
import type { Reading } from "../../../files/read/byte-source.ts";
import { CARRIAGE_RETURN, NEWLINE, type Opened, TextBytes, type TextRules } from "./text-bytes.ts";

/** Which lines are valid. */
export interface LineRules extends TextRules {
  readonly lineBytesMax: number;
}

/** The kind of data at the start of the unread bytes. */
type State =
  | "outside" // no segment is open
  | "file start" // what comes before the first line
  | "lines" // a line of the segment
  | "other line"; // what is left of a line that began before the segment, or is too long

/**
 * The result of a step: a block is ready, the split has ended, more bytes are needed, or the caller
 * must wait for a promise.
 */
type Step = "block" | "end" | "more" | Promise<void>;

/** A block is `buffer[start, end)`; its last line may lack a "\n". */
export class LineBlocks {
  start = 0;
  end = 0;
  /** The offset of `buffer[start]` in its file (decompressed). */
  offset = 0;
  /**
   * Whether the block is the beginning of a line above the limit. The rest of the line is skipped.
   */
  tooLong = false;
  #state: State = "outside";
  #isLastOfSegment = false;
  /**
   * The number of unread bytes that were already searched for a "\n". A long line may arrive in
   * thousands of pieces, and each byte should be searched once.
   */
  #searchedBytes = 0;
  readonly #bytes: TextBytes;
  readonly #lineBytesMax: number;

  constructor(split: Split, reading: Reading, rules: LineRules) {
    const { blockBytes } = reading;
    const { lineBytesMax } = rules;
    // The buffer can hold a line of the maximum length with its "\r\n".
    const bufferBytesMax = Math.max(blockBytes, lineBytesMax + 2);
    this.#bytes = new TextBytes(split, reading, bufferBytesMax, rules);
    this.#lineBytesMax = lineBytesMax;
  }

  get file(): InputFile | undefined {
    return this.#bytes.file;
  }

  /** The offset of the file's first line, after a byte order mark or leading zeros; else 0. */
  get afterMark(): number {
    return this.#bytes.afterMark;
  }

  /** The encoding of the file, if its lines are converted to UTF-8. */
  get convertedFrom(): StreamedEncoding | undefined {
    return this.#bytes.convertedFrom;
  }

  /** The buffer of the current block; the next block may be in another one. */
  get buffer(): Buffer {
    return this.#bytes.buffer;
  }

  get bytesRead(): number {
    return this.#bytes.bytesRead;
  }

  /** Moves to the next block, which has at least one line; false at the end of the split. */
  fill(): boolean | Promise<boolean> {
    this.#bytes.start = this.end;
    return this.#readBlock();
  }

  /** Whether a line of the block may be above the limit. Never false if one is. */
  mayHoldLongLine(): boolean {
    if (this.tooLong) return true;
    const { buffer, end } = this;
    let from = this.start;
    while (end - from > this.#lineBytesMax) {
      const newline = buffer.lastIndexOf(NEWLINE, from + this.#lineBytesMax);
      if (newline < from) return true;
      from = newline + 1;
    }
    return false;
  }

  /** Returns the last line end within `bytes` of `from`; if there is none, the next line end. */
  pieceEnd(from: number, bytes: number): number {
    const { buffer, end, tooLong } = this;
    if (tooLong || from + bytes >= end) return end;
    const last = buffer.lastIndexOf(NEWLINE, from + bytes - 1);
    if (last >= from) return last + 1;
    const first = buffer.indexOf(NEWLINE, from + bytes);
    return first === -1 || first >= end ? end : first + 1;
  }

  /** The offset of `buffer[index]` in its file. */
  offsetOf(index: number): number {
    return this.offset + index - this.start;
  }

  /** Returns the `Position.offset` of the line that begins at `buffer[index]`. */
  lineOffset(index: number): number {
    const offset = this.offsetOf(index);
    return offset === this.afterMark ? 0 : offset;
  }

  /** Where the line at this offset of the file is in the buffer; see `lineEnd`. */
  lineAt(offset: number, dropped: number): [from: number, to: number] {
    const { buffer, end } = this;
    const from = this.start + offset - this.offset;
    const newline = buffer.indexOf(NEWLINE, from);
    const to = newline === -1 || newline >= end ? end : newline + 1;
    return [from, lineEnd(buffer, from, to, dropped)];
  }

  close(): void {
    this.#state = "outside";
    this.start = 0;
    this.end = 0;
    this.#bytes.close();
  }

  #readBlock(): boolean | Promise<boolean> {
    for (;;) {
      const step = this.#step();
      if (step === "block") return true;
      if (step === "end") {
        this.start = 0;
        this.end = 0;
        this.#bytes.start = this.#bytes.end;
        return false;
      }
      const wait = step === "more" ? this.#bytes.more() : step;
      if (wait !== undefined) return wait.then(() => this.#readBlock());
    }
  }

  #step(): Step {
    for (;;) {
      switch (this.#state) {
        case "outside": {
          const opened = this.#bytes.openText();
          if (opened === "end") return "end";
          if (typeof opened !== "string") return opened.then((awaited) => this.#enter(awaited));
          this.#enter(opened);
          break;
        }
        case "file start":
          if (!this.#bytes.begin()) return "more";
          this.#state = "lines";
          break;
        case "other line":
          if (!this.#skipLine()) return "more";
          break;
        case "lines": {
          const step = this.#cutBlock();
          if (step !== "end") return step;
          this.#finishSegment();
        }
      }
    }
  }

  #enter(opened: Opened): void {
    this.#isLastOfSegment = false;
    const states: Readonly<Record<Opened, State>> = {
      start: "file start",
      inside: "other line",
      line: "lines",
      nothing: "outside",
      end: "outside",
    };
    this.#state = states[opened];
  }

  #finishSegment(): void {
    this.#state = "outside";
    this.#bytes.finishSegment();
  }

  /** Skips all bytes before the next line; false if that needs more bytes. */
  #skipLine(): boolean {
    const bytes = this.#bytes;
    const newline = this.#newlineFrom(bytes.start);
    bytes.start = newline === -1 ? bytes.end - bytes.pendingBytes : newline + 1;
    if (bytes.offset >= bytes.limit) this.#finishSegment();
    else if (newline !== -1) this.#state = "lines";
    else if (bytes.atFileEnd) this.#finishSegment();
    else return false;
    return true;
  }

  /** Makes a block of the whole lines in the buffer; "end" after the last line of the segment. */
  #cutBlock(): Step {
    const bytes = this.#bytes;
    const { buffer, start, end } = bytes;
    if (this.#isLastOfSegment) return "end";
    if (start === end) return bytes.atFileEnd ? "end" : "more";
    // The last line of the segment is the one that contains the segment's last byte. If that byte
    // is part of a skipped byte order mark, it is the first line after the mark.
    const lastByte = start + (bytes.limit - bytes.offset) - 1;
    const from = start + this.#searchedBytes;
    const lastNewline = lastByte < end ? this.#newlineFrom(Math.max(from, lastByte)) : -1;
    this.#isLastOfSegment = lastNewline !== -1 || bytes.atFileEnd;
    if (lastNewline !== -1) return this.#setBlock(lastNewline + 1);
    if (bytes.atFileEnd) return this.#setBlock(end);
    const newline = buffer.subarray(from, end).lastIndexOf(NEWLINE);
    if (newline !== -1) return this.#setBlock(from + newline + 1);
    this.#searchedBytes = end - start - bytes.pendingBytes;
    if (end - start < this.#lineBytesMax + 2) return "more";
    this.#state = "other line";
    this.#setBlock(end - bytes.pendingBytes);
    this.tooLong = true;
    return "block";
  }

  #setBlock(blockEnd: number): "block" {
    this.start = this.#bytes.start;
    this.end = blockEnd;
    this.offset = this.#bytes.offset;
    this.tooLong = false;
    this.#searchedBytes = 0;
    return "block";
  }

  /** The index of the first "\n" in the unread bytes from `from` on, or -1. */
  #newlineFrom(from: number): number {
    // Limited to the unread bytes, because the buffer may have many old bytes behind them.
    const newline = this.#bytes.buffer.subarray(from, this.#bytes.end).indexOf(NEWLINE);
    return newline === -1 ? -1 : from + newline;
  }
}

/**
 * The character that is removed from the end of a line if a "\n" follows it: "\r". If only "\n"
 * ends a line, it is -1, which equals no character. So readers need a single comparison in both
 * cases.
 */
export function beforeNewline(exact: boolean): number {
  return exact ? -1 : CARRIAGE_RETURN;
}

/**
 * The end of the line in buffer[from, to), without its "\n" and the character `dropped` before it.
 */
export function lineEnd(buffer: Buffer, from: number, to: number, dropped: number): number {
  if (to === from || buffer[to - 1] !== NEWLINE) return to;
  return to - 1 > from && buffer[to - 2] === dropped ? to - 2 : to - 1;
}
