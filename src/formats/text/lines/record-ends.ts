/**
 * Finds the ends of records that are not single lines. Such a record ends at a delimiter, or before
 * the first line of the next record.
 *
 * What always holds: where a record ends depends only on the file, not on where the search begins.
 */

import { isAscii } from "node:buffer";
import type { InputFile } from "../../../api/input.ts";
import { offHeapBuffer } from "../../../base/bytes/off-heap.ts";
import type { Reading } from "../../../files/read/byte-source.ts";
import { type LineDecoder, UTF8 } from "./line-decoder.ts";
import { CARRIAGE_RETURN } from "./text-bytes.ts";

/** How many bytes of a line the pattern of `firstLine` is tested on. */
const TESTED_BYTES = 64 * 1024;
/** How many bytes before a segment are read at first, to find where a search may begin. */
const WINDOW_BYTES = 1024;
const BEYOND_ASCII = /[\x80-\xff]/;

export interface RecordEnds {
  /** Decodes the lines that a pattern is tested on. */
  decoder: LineDecoder;
  /** How far a search has to see beyond the end of a record. */
  readonly aheadBytes: number;
  /** The end of the record's content, after `find` has returned true. */
  readonly contentEnd: number;
  /** The start of the next record, after `find` has returned true. */
  readonly next: number;
  /** Where to continue the search when there are more bytes, after `find` has returned false. */
  readonly searched: number;
  /** The offset, before a segment, at which the search for the segment's records must begin. */
  offsetBefore(file: InputFile, start: number, reading: Reading): number | Promise<number>;
  /** Sets the bytes that `find` searches. `isAtEnd` is true if the file ends with them. */
  enter(buffer: Buffer, start: number, end: number, isAtEnd: boolean): void;
  /** Finds the first end of a record from `from` on. */
  find(from: number): boolean;
}

/** Records that end with a delimiter, such as "\n\n". */
export class DelimiterEnds implements RecordEnds {
  decoder = UTF8;
  readonly aheadBytes: number;
  contentEnd = 0;
  next = 0;
  searched = 0;
  /** Matches the delimiter in bytes that were decoded as latin1. */
  readonly #pattern: RegExp;
  /** The bytes of the delimiter, if it may overlap itself, as in a row of blank lines. */
  readonly #overlapping: ReadonlySet<number> | undefined;
  #text = "";
  #start = 0;

  /** Unless `exact`, a "\n" in the delimiter stands for "\r\n" too. */
  constructor(delimiter: string, encoding: BufferEncoding, exact: boolean) {
    const bytes = Buffer.from(exact ? delimiter : delimiter.replaceAll("\r\n", "\n"), encoding);
    const text = bytes.toString("latin1");
    const source = text.replace(/[\\^$.*+?()[\]{}|/]/g, "\\$&");
    this.#pattern = new RegExp(exact ? source : source.replaceAll("\n", "\r?\n"), "g");
    this.aheadBytes = exact ? bytes.length : bytes.length + text.split("\n").length - 1;
    const isOverlapping = bytes.some((_, at) => at > 0 && text.startsWith(text.slice(at)));
    if (isOverlapping) this.#overlapping = new Set([...bytes, CARRIAGE_RETURN]);
  }

  /**
   * If the delimiter may overlap itself, the search has to begin at a byte that is not part of a
   * delimiter. Otherwise a search that begins among three blank lines could take the last two for
   * the delimiter, instead of the first two.
   */
  offsetBefore(file: InputFile, start: number, reading: Reading): number | Promise<number> {
    const offset = Math.max(0, start - this.aheadBytes);
    return this.#overlapping === undefined
      ? offset
      : this.#startOfDelimiters(file, offset, reading);
  }

  enter(buffer: Buffer, start: number, end: number): void {
    this.#text = buffer.toString("latin1", start, end);
    this.#start = start;
  }

  find(from: number): boolean {
    this.#pattern.lastIndex = from - this.#start;
    const found = this.#pattern.exec(this.#text);
    if (found === null) {
      // The last bytes may be the beginning of a delimiter.
      const end = this.#start + this.#text.length;
      this.searched = Math.max(from, end - this.aheadBytes + 1);
      return false;
    }
    this.contentEnd = this.#start + found.index;
    this.next = this.#start + this.#pattern.lastIndex;
    return true;
  }

  /**
   * Searches backwards from `offset` for a byte that is not part of a delimiter. Returns the offset
   * after it.
   */
  async #startOfDelimiters(file: InputFile, offset: number, reading: Reading): Promise<number> {
    for (let bytes = WINDOW_BYTES, end = offset; end > 0; bytes *= 16) {
      const start = Math.max(0, end - bytes);
      const window = await readBytes(file, start, end, reading);
      const last = window.findLastIndex((byte) => !this.#overlapping!.has(byte));
      if (last !== -1) return start + last + 1;
      end = start;
    }
    return 0;
  }
}

async function readBytes(
  file: InputFile,
  start: number,
  end: number,
  { open }: Reading,
): Promise<Buffer> {
  const source = open(file, start, end);
  try {
    const bytes = offHeapBuffer(end - start);
    let length = 0;
    while (length < bytes.length) {
      const count = await source.read(bytes, length, bytes.length);
      if (count === 0) break;
      length += count;
    }
    return bytes.subarray(0, length);
  } finally {
    source.close();
  }
}

/** Records that begin with a line in which a pattern is found. */
export class FirstLineEnds implements RecordEnds {
  decoder = UTF8;
  readonly aheadBytes = TESTED_BYTES;
  contentEnd = 0;
  next = 0;
  searched = 0;
  readonly #pattern: RegExp;
  readonly #dropped: number;
  #buffer: Buffer = Buffer.alloc(0);
  /** The bytes from `#start` on, as latin1. One decode is faster than one per line. */
  #text = "";
  #isAscii = true;
  #start = 0;
  #end = 0;
  #isAtEnd = false;

  /** `dropped` is the character that is removed before a "\n"; -1 for none. */
  constructor(pattern: RegExp, dropped: number) {
    this.#pattern = new RegExp(pattern.source, pattern.flags.replace(/[dg]/g, ""));
    this.#dropped = dropped;
  }

  offsetBefore(_file: InputFile, start: number): number {
    return start - 1;
  }

  enter(buffer: Buffer, start: number, end: number, isAtEnd: boolean): void {
    const bytes = buffer.subarray(start, end);
    this.#text = bytes.toString("latin1");
    this.#isAscii = isAscii(bytes);
    this.#start = start;
    this.#buffer = buffer;
    this.#end = end;
    this.#isAtEnd = isAtEnd;
  }

  find(from: number): boolean {
    const buffer = this.#buffer;
    let newline = this.#newlineFrom(from);
    while (newline !== -1 && newline + 1 < this.#end) {
      const line = newline + 1;
      const lineEnd = this.#newlineFrom(line);
      const end = Math.min(lineEnd === -1 ? this.#end : lineEnd, line + TESTED_BYTES);
      const isWhole = lineEnd !== -1 || end - line === TESTED_BYTES || this.#isAtEnd;
      if (!isWhole) break;
      if (this.#begins(line, end)) {
        const hasDropped = buffer[newline - 1] === this.#dropped;
        this.contentEnd = hasDropped ? newline - 1 : newline;
        this.next = line;
        return true;
      }
      newline = lineEnd;
    }
    this.searched = newline === -1 ? this.#end : newline;
    return false;
  }

  #newlineFrom(from: number): number {
    const at = this.#text.indexOf("\n", from - this.#start);
    return at === -1 ? -1 : this.#start + at;
  }

  #begins(start: number, end: number): boolean {
    const hasDropped = end > start && this.#buffer[end - 1] === this.#dropped;
    const lineEnd = hasDropped ? end - 1 : end;
    const bytes = this.#text.slice(start - this.#start, lineEnd - this.#start);
    const isPlain = this.#isAscii || !BEYOND_ASCII.test(bytes);
    const line = isPlain ? bytes : this.decoder.replace(this.#buffer.subarray(start, lineEnd));
    // A sticky pattern would continue where its last match ended.
    this.#pattern.lastIndex = 0;
    return this.#pattern.test(line);
  }
}
