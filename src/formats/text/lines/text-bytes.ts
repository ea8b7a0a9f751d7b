/**
 * Normalizes the bytes of text files for the line readers. The head of a file (its first bytes)
 * decides which of these rules apply:
 *
 * - In a file whose lines end in "\r" alone, as old Macs and Excel for Mac write them, each such
 *   "\r" becomes a "\n".
 * - UTF-16 and ISO-2022-JP become UTF-8. The first segment reads all of such a file.
 * - In a WARC file, segments begin and end between records, so that a job can remember a record's
 *   header while it reads the lines of its content.
 *
 * What always holds: the rules depend only on the file, not on the segment that is read. So every
 * line is in one segment, and all segments have the same lines.
 */

import { type InputFile, isRemote, type Segment, type Split } from "../../../api/input.ts";
import {
  headAsUtf8,
  type StreamedEncoding,
  streamedEncoding,
  Utf8Source,
} from "../../../files/encodings/utf8-source.ts";
import { utf16Advice } from "../../../files/encodings/utf16-advice.ts";
import { notText } from "../../../files/input-error.ts";
import { BlockReader } from "../../../files/read/block-reader.ts";
import type { Reading } from "../../../files/read/byte-source.ts";
import { HEAD_BYTES, readHead } from "../../../files/read/file-head.ts";
import { findRecordStart } from "../../warc/find-record.ts";

export const NEWLINE = 0x0a;
export const CARRIAGE_RETURN = 0x0d;
/** The size of a UTF-8 byte order mark. */
const MARK_BYTES = 3;

/** How text is read, and which text is valid. */
export interface TextRules {
  /** Whether a byte order mark at the start of a file is part of its first line. */
  readonly keepsMark: boolean;
  /**
   * Whether only "\n" ends a line, and all other bytes are part of it: zeros at the start of a
   * file, and each "\r".
   */
  readonly exact: boolean;
  /**
   * Whether a line may have any bytes. Then only a byte order mark reveals a wrongly read UTF-16
   * file.
   */
  readonly takesAnyByte: boolean;
  /**
   * The encoding of the bytes: lines in UTF-16 and ISO-2022-JP are converted to UTF-8. If it is
   * undefined, that is done for files whose first bytes show that they are UTF-16.
   */
  readonly encoding?: string | undefined;
  /**
   * Whether a split may begin within a record of a WARC file, because the job's records are not
   * lines.
   */
  readonly cutsArchives?: boolean;
}

/** Where the unread bytes begin after `openText`. */
export type Opened =
  | "start" // the beginning of a file: call `begin`
  | "inside" // the byte before the segment, and the segment
  | "line" // a line
  | "nothing" // another segment reads this segment's lines
  | "end"; // there is no segment left

export class TextBytes extends BlockReader {
  file: InputFile | undefined;
  /** The offset of the file's first line, after a byte order mark or leading zeros; else 0. */
  afterMark = 0;
  /** The encoding of the file, if its lines are converted to UTF-8. */
  convertedFrom: StreamedEncoding | undefined;
  /**
   * The number of bytes at the end of the buffer that are not ready to be used: 1 if the last one
   * is a "\r", and it is not known yet whether a "\n" follows.
   */
  pendingBytes = 0;
  #hasCrLines = false;
  /** The next step of `begin`. */
  #state: "head" | "format" | "zeros" | "done" = "done";
  readonly #reading: Reading;
  readonly #rules: TextRules;
  readonly #bufferBytesMax: number;

  constructor(split: Split, reading: Reading, bufferBytesMax: number, rules: TextRules) {
    super(split, reading, reading.blockBytes, bufferBytesMax);
    this.#reading = reading;
    this.#rules = rules;
    this.#bufferBytesMax = bufferBytesMax;
  }

  /**
   * Opens the next segment. If it begins inside its file, it is read from `offset` on; by default,
   * from the byte before the segment.
   */
  openText(offset?: number): Opened | Promise<Opened> {
    const segment = this.nextSegment();
    if (segment === undefined) return "end";
    if (segment.start === 0 && this.#bufferBytesMax >= HEAD_BYTES) {
      return this.#open(segment);
    }
    const head = readHead(segment.file, this.#reading);
    if (!(head instanceof Promise)) return this.#open(segment, head, offset);
    return head.then((awaited) => {
      // The reader may have been closed meanwhile.
      return this.nextSegment() === segment ? this.#open(segment, awaited, offset) : "end";
    });
  }

  /**
   * Moves to the first line of a file: past a byte order mark, and past the leading zeros of a
   * truncated log. Returns false if more bytes are needed.
   *
   * @throws SheafError `INPUT_UNREADABLE` for a file in UTF-16 that is read as something else.
   */
  begin(): boolean {
    if (this.#state === "head") {
      if (!this.#has(HEAD_BYTES)) return false;
      this.#applyHead(
        this.buffer.subarray(this.start, Math.min(this.end, this.start + HEAD_BYTES)),
      );
    }
    if (this.#state === "format") {
      if (!this.#has(MARK_BYTES)) return false;
      this.#checkFormat();
    }
    return this.#state === "done" || this.#skipZeros();
  }

  override more(): Promise<void> | undefined {
    if (!this.#hasCrLines) return super.more();
    const readyBytes = this.end - this.start - this.pendingBytes;
    const wait = super.more();
    if (wait !== undefined) return wait.then(() => this.#replaceFrom(this.start + readyBytes));
    this.#replaceFrom(this.start + readyBytes);
    return undefined;
  }

  /**
   * Opens the next segment. `head` is the head of its file; undefined if the segment begins with
   * it.
   */
  #open(segment: Segment, head?: Buffer, offset = segment.start - 1): Opened {
    const { file, start } = segment;
    this.file = file;
    this.afterMark = 0;
    this.pendingBytes = 0;
    this.convertedFrom = undefined;
    this.#hasCrLines = false;
    this.#state = start > 0 ? "done" : "head";
    if (head === undefined) {
      this.openNext(0);
      return "start";
    }
    // If a file is converted or refused, its first segment reads all of it, or throws the error.
    if (start > 0 && (this.#refusal(head) ?? streamedEncoding(this.#rules.encoding, head))) {
      this.skipNext();
      return "nothing";
    }
    if (start > 0 && this.#isArchive(head)) return this.#openArchive(segment);
    // The byte before the segment shows whether a line begins at its start.
    this.openNext(Math.max(0, offset));
    if (start === 0) this.#applyHead(head);
    else this.#hasCrLines = this.#endsLinesWithCr(head);
    return start === 0 ? "start" : "inside";
  }

  /** Opens a segment that begins inside a WARC file at its first record. */
  #openArchive({ file, start, end }: Segment): Opened {
    const first = recordAfter(file, start);
    if (first >= end) {
      this.skipNext();
      return "nothing";
    }
    this.openNext(first);
    this.limit = recordAfter(file, end);
    return "line";
  }

  /** Sets the encoding and the line ends from the file's head. Only for a file's first segment. */
  #applyHead(head: Buffer): void {
    this.#state = "format";
    const encoding = streamedEncoding(this.#rules.encoding, head);
    if (encoding !== undefined) {
      this.convertedFrom = encoding;
      this.convert((unread, rest) => new Utf8Source(unread, rest, encoding));
    } else if (this.#isArchive(head)) {
      this.limit = recordAfter(this.file!, this.limit);
    }
    const text = encoding === undefined ? head : headAsUtf8(head, encoding);
    this.#hasCrLines = this.#endsLinesWithCr(text);
    if (this.#hasCrLines) this.#replaceFrom(this.start);
  }

  #endsLinesWithCr(head: Buffer): boolean {
    // This is cheap, because most files have a "\n" near their start.
    return !this.#rules.exact && !head.includes(NEWLINE) && head.includes(CARRIAGE_RETURN);
  }

  /** Whether the file is a WARC file that is cut between its records. */
  #isArchive(head: Buffer): boolean {
    const mayBeCut = this.file!.compression === "none" && this.#rules.cutsArchives !== true;
    return mayBeCut && head.toString("latin1", 0, 5) === "WARC/";
  }

  #has(bytes: number): boolean {
    return this.end - this.start >= bytes || this.atFileEnd;
  }

  /** The reason why the file cannot be read with the job's options, or undefined. */
  #refusal(head: Buffer): string | undefined {
    return this.#rules.takesAnyByte ? utf16Advice(head) : undefined;
  }

  #checkFormat(): void {
    const { keepsMark, exact } = this.#rules;
    const head = this.buffer.subarray(this.start, Math.min(this.end, this.start + MARK_BYTES));
    const format = this.#refusal(head);
    if (format !== undefined) throw notText(this.file!, format);
    const isMark = head[0] === 0xef && head[1] === 0xbb && head[2] === 0xbf;
    if (isMark && !keepsMark) {
      this.start += MARK_BYTES;
      this.afterMark = MARK_BYTES;
    }
    this.#state = head[0] === 0 && !exact ? "zeros" : "done";
  }

  #skipZeros(): boolean {
    while (this.start < this.end && this.buffer[this.start] === 0) this.start++;
    if (this.start === this.end && !this.atFileEnd) return false;
    this.afterMark = this.offset;
    this.#state = "done";
    return true;
  }

  /** Makes each "\r" a "\n", unless a "\n" follows it. */
  #replaceFrom(from: number): void {
    const bytes = this.buffer.subarray(from, this.end);
    this.pendingBytes = 0;
    for (let at = 0; ; at++) {
      at = bytes.indexOf(CARRIAGE_RETURN, at);
      if (at === -1) return;
      const isLast = at === bytes.length - 1;
      if (isLast && !this.atFileEnd) this.pendingBytes = 1;
      else if (isLast || bytes[at + 1] !== NEWLINE) bytes[at] = NEWLINE;
    }
  }
}

/**
 * The offset of the first record at `offset` or after it. For a remote file the search would take
 * one request per record, so its first segment reads the whole file.
 */
function recordAfter(file: InputFile, offset: number): number {
  return isRemote(file) || offset >= file.sizeBytes
    ? file.sizeBytes
    : findRecordStart(file, offset);
}
