/**
 * Reads records of text that are not lines: paragraphs, log entries with their stack traces, mails
 * of a mailbox. Each record is found in the buffer by a `RecordEnds`, then decoded as a whole.
 *
 * What always holds: a record belongs to the segment in which it begins. A file's first record
 * begins at the start of the file. Every other record begins where the previous record ends.
 */

import { isAscii, isUtf8 } from "node:buffer";
import { BATCH_ROWS_USUAL, type Batch, type BatchReader, rowRange } from "../../../api/batch.ts";
import type { Position, RecordReader, Split } from "../../../api/input.ts";
import { MovingPosition } from "../../../api/moving-position.ts";
import { forgetTexts } from "../../../api/words/known-text.ts";
import { ByteView } from "../../../base/bytes/byte-view.ts";
import type { SheafError } from "../../../base/error.ts";
import { noteFastPath } from "../../../base/fast-paths.ts";
import { excerptOf } from "../../../files/encodings/decode-text.ts";
import { recordTooLarge } from "../../../files/input-error.ts";
import type { Reading } from "../../../files/read/byte-source.ts";
import { contentOf } from "../../../files/read/record-content.ts";
import { invalidText } from "./invalid-text.ts";
import { lineEnd } from "./line-blocks.ts";
import { type LineDecoder, lineDecoder, UTF8 } from "./line-decoder.ts";
import { LineFilter } from "./line-filter.ts";
import type { RecordEnds } from "./record-ends.ts";
import { CARRIAGE_RETURN, TextBytes } from "./text-bytes.ts";
import type { TextSettings } from "./text-settings.ts";

/** The kind of data at the start of the unread bytes. */
type State =
  | "outside" // no segment is open
  | "file start" // what comes before the first record
  | "other record" // what is left of a record that is not wanted, or too large
  | "record";

/** Makes the value of each record. */
export interface RecordValues<V> {
  readonly value: V;
  /** Whether every byte sequence is valid. Then `text` is empty unless a pattern is tested. */
  readonly takesAnyByte: boolean;
  set(buffer: Buffer, start: number, end: number, text: string): void;
}

const NAMES = ["line"];

export class TextRecordReader<V> implements RecordReader<Position, V>, BatchReader {
  readonly batches?: BatchReader;
  readonly key = new MovingPosition();
  readonly position = this.key;
  #state: State = "outside";
  /** The place of the current record in the buffer. */
  #start = 0;
  #end = 0;
  /** How many of the unread bytes were searched for the end of the record. */
  #searchedBytes = 0;
  /** Where the first record of the segment begins at the earliest. */
  #from = 0;
  /** Whether the next record is the first one of its file. */
  #isFirst = false;
  #decoder: LineDecoder = UTF8;
  /** The advice for errors about invalid text; computed at the first such error. */
  #advice: string | undefined;
  #lacksAdvice = false;
  /** Those of the latest batch: the start and the length of each record in the buffer. */
  #places: Int32Array | undefined;
  /** False until the next `fill` once the buffer has shown a CR or invalid UTF-8. */
  #mayBePlain: boolean | undefined;
  readonly #needsText: boolean;
  readonly #bytes: TextBytes;
  readonly #ends: RecordEnds;
  readonly #values: RecordValues<V>;
  readonly #filter: LineFilter | undefined;
  readonly #settings: TextSettings;
  readonly #reading: Reading;

  constructor(
    split: Split,
    settings: TextSettings,
    ends: RecordEnds,
    values: RecordValues<V>,
    reading: Reading,
  ) {
    const { lineBytesMax, encoding, exact, invalid, matching } = settings;
    const decoder = lineDecoder(encoding);
    const hasUtf8 = decoder === UTF8;
    const bufferBytesMax = Math.max(reading.blockBytes, lineBytesMax + 3 + ends.aheadBytes);
    this.#bytes = new TextBytes(split, reading, bufferBytesMax, {
      keepsMark: exact || !hasUtf8,
      exact,
      takesAnyByte: !hasUtf8 || invalid === "replace" || values.takesAnyByte,
      encoding,
      cutsArchives: true,
    });
    this.#ends = ends;
    this.#values = values;
    this.#needsText = !values.takesAnyByte || matching !== undefined;
    this.#filter = matching && new LineFilter(matching, "utf-8");
    this.#settings = settings;
    this.#reading = reading;
    if (hasUtf8 && !values.takesAnyByte && matching === undefined) this.batches = this;
  }

  get value(): V {
    return this.#values.value;
  }

  get bytesRead(): number {
    return this.#bytes.bytesRead;
  }

  next(): boolean {
    while (this.#findRecord()) {
      const text = this.#needsText ? this.#text() : "";
      if (text === undefined) {
        if (this.#advice !== undefined) throw this.#invalidText(this.#advice);
        return this.#findAgain();
      }
      if (this.#filter === undefined || this.#filter.matches(text)) {
        this.#values.set(this.#bytes.buffer, this.#start, this.#end, text);
        return true;
      }
    }
    return false;
  }

  /** A record that needs a check or a change of its line ends, and a file's last, are left to `next`. */
  nextBatch(rowsMax: number): Batch | undefined {
    if (this.#state !== "record" || this.#searchedBytes > 0 || this.#lacksAdvice) return undefined;
    const [bytes, ends, { exact, lineBytesMax }] = [this.#bytes, this.#ends, this.#settings];
    const { buffer, start: first } = bytes;
    this.#mayBePlain ??= exact || !buffer.subarray(first, bytes.end).includes(CARRIAGE_RETURN);
    if (!this.#mayBePlain) return undefined;
    this.#places ??= new Int32Array(2 * BATCH_ROWS_USUAL);
    const [places, limit] = [this.#places, first + bytes.limit - bytes.offset];
    const most = Math.min(rowsMax, BATCH_ROWS_USUAL);
    let [count, start] = [0, first];
    for (; count < most && start < limit && ends.find(start); start = ends.next) {
      if (ends.contentEnd - start > lineBytesMax) break;
      places[2 * count] = start;
      places[2 * count++ + 1] = ends.contentEnd - start;
    }
    this.#mayBePlain = isUtf8(buffer.subarray(first, start));
    if (count === 0 || !this.#mayBePlain) return undefined;
    bytes.start = start;
    this.showRow(count - 1);
    noteFastPath("found records", count);
    const at = (row: number) =>
      buffer.toString("utf8", places[2 * row]!, places[2 * row]! + places[2 * row + 1]!);
    const column = { kind: "text", bytes: buffer, places, at } as const;
    return { names: NAMES, columns: [column], rows: rowRange(0, count) };
  }

  showRow(row: number): void {
    const start = this.#places![2 * row]!;
    this.#enterRecord(start, start + this.#places![2 * row + 1]!);
  }

  async fill(): Promise<boolean> {
    forgetTexts();
    this.#mayBePlain = undefined;
    if (this.#lacksAdvice) return await this.#findAdvice();
    this.#decoder = await lineDecoder(this.#settings.encoding);
    this.#ends.decoder = this.#decoder;
    const bytes = this.#bytes;
    for (;;) {
      if (this.#state === "outside") {
        if (!(await this.#openNext())) return false;
      } else if (this.#isSegmentOver()) {
        this.#state = "outside";
        bytes.finishSegment();
      } else {
        await bytes.more();
        if (this.#state !== "file start" || bytes.begin()) {
          if (this.#state === "file start") this.#state = "record";
          this.#enterBytes();
          return true;
        }
      }
    }
  }

  excerpt(charsMax: number): string {
    const shownEnd = Math.min(this.#end, this.#start + 4 * (charsMax + 1));
    const shown = this.#bytes.buffer.subarray(this.#start, shownEnd);
    return excerptOf(this.#decoder.replace(shown), charsMax);
  }

  content(bytesMax: number): Uint8Array | undefined {
    if (this.#state === "other record") return undefined;
    return contentOf(this.#bytes.buffer, this.#start, this.#end, bytesMax);
  }

  close(): void {
    this.#state = "outside";
    this.#bytes.close();
  }

  /** Gives the search the bytes that it has not seen yet. */
  #enterBytes(): void {
    const { buffer, start, end, pendingBytes, atFileEnd } = this.#bytes;
    this.#ends.enter(buffer, start + this.#searchedBytes, end - pendingBytes, atFileEnd);
  }

  async #openNext(): Promise<boolean> {
    const segment = this.#bytes.nextSegment();
    if (segment === undefined) return false;
    const { file, start } = segment;
    const from = start === 0 ? 0 : await this.#ends.offsetBefore(file, start, this.#reading);
    const opened = await this.#bytes.openText(from);
    this.#searchedBytes = 0;
    this.#from = start;
    this.#isFirst = opened === "start";
    if (opened === "start") this.#state = "file start";
    if (opened === "inside") this.#state = "other record";
    return opened !== "end";
  }

  /** Whether the next record belongs to another segment, or the file has ended. */
  #isSegmentOver(): boolean {
    const { segment, offset, limit, atFileEnd, start, end } = this.#bytes;
    if (segment === undefined) return true;
    // The first record belongs to the first segment, even if a hole in the file comes before it and
    // is longer than the segment.
    return (offset >= limit && !this.#isFirst) || (atFileEnd && start === end);
  }

  /** Finds the next record in the buffer; false if more bytes are needed. */
  #findRecord(): boolean {
    const bytes = this.#bytes;
    const ends = this.#ends;
    while (this.#state === "record" || this.#state === "other record") {
      if (this.#isSegmentOver()) return false;
      const { start, end, atFileEnd } = bytes;
      const isWanted = this.#state === "record";
      if (ends.find(start + this.#searchedBytes)) {
        bytes.start = ends.next;
        this.#searchedBytes = 0;
        if (isWanted) return this.#enterRecord(start, ends.contentEnd);
        if (bytes.offset >= this.#from) this.#state = "record";
      } else if (atFileEnd) {
        bytes.start = end;
        const contentEnd = this.#settings.exact
          ? end
          : lineEnd(bytes.buffer, start, end, CARRIAGE_RETURN);
        if (!isWanted || (contentEnd === start && !this.#settings.exact)) return false;
        return this.#enterRecord(start, contentEnd);
      } else if (!isWanted) {
        bytes.start = ends.searched;
        return false;
      } else {
        this.#searchedBytes = ends.searched - start;
        if (this.#searchedBytes <= this.#settings.lineBytesMax + 2) return false;
        this.#state = "other record";
        this.#searchedBytes = 0;
        bytes.start = ends.searched;
        return this.#enterRecord(start, end);
      }
    }
    return false;
  }

  /** Makes buffer[start, end) the current record. */
  #enterRecord(start: number, end: number): true {
    const bytes = this.#bytes;
    this.#isFirst = false;
    this.#start = start;
    this.#end = end;
    this.key.moveToBlock(bytes.file!, bytes.offset - (bytes.start - start));
    this.key.afterMark = bytes.afterMark;
    const { lineBytesMax, limitOption } = this.#settings;
    if (end - start <= lineBytesMax) return true;
    throw recordTooLarge(bytes.file!, "record", this.key.offset, lineBytesMax, limitOption);
  }

  /** The text of the current record; undefined if it is invalid. */
  #text(): string | undefined {
    const bytes = this.#bytes.buffer.subarray(this.#start, this.#end);
    const { invalid, exact } = this.#settings;
    let text = isAscii(bytes) ? bytes.toString("latin1") : this.#decoder.decode(bytes);
    if (invalid === "replace" || this.#values.takesAnyByte) text ??= this.#decoder.replace(bytes);
    return exact ? text : text?.replaceAll("\r\n", "\n");
  }

  #invalidText(advice: string): SheafError {
    return invalidText({
      file: this.#bytes.file!,
      what: "record",
      text: this.#bytes.buffer.subarray(this.#start, this.#end),
      offset: this.key.offset,
      byteOffset: this.key.byte,
      encoding: this.#bytes.convertedFrom ?? this.#decoder.name,
      advice,
    });
  }

  /**
   * Rewinds to the start of the current record, so that `fill` can compute the advice for its error
   * message before `next` finds it again.
   */
  #findAgain(): false {
    this.#lacksAdvice = true;
    this.#bytes.start = this.#start;
    this.#state = "record";
    this.#searchedBytes = 0;
    this.#isFirst = true;
    return false;
  }

  async #findAdvice(): Promise<true> {
    const { invalidAdvice } = this.#settings;
    const record = Buffer.from(this.#bytes.buffer.subarray(this.#start, this.#end));
    this.#advice = typeof invalidAdvice === "string" ? invalidAdvice : await invalidAdvice(record);
    this.#lacksAdvice = false;
    this.#enterBytes();
    return true;
  }
}

/** The value of a record as a string. */
export class RecordText implements RecordValues<string> {
  value = "";
  readonly takesAnyByte = false;

  set(_buffer: Buffer, _start: number, _end: number, text: string): void {
    this.value = text;
  }
}

/** The value of a record as a view of its bytes. */
export class RecordView implements RecordValues<ByteView> {
  readonly value = new ByteView(Buffer.alloc(0));
  readonly takesAnyByte = true;

  set(buffer: Buffer, start: number, end: number): void {
    this.value.bytes = buffer;
    this.value.start = start;
    this.value.end = end;
  }
}
