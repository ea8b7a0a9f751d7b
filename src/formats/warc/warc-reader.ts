/**
 * Reads the records of WARC files. A record is returned when all of it is in memory. Records of
 * types that the job does not read are skipped.
 *
 * What always holds: a record belongs to the segment in which it begins.
 */

import {
  type InputFile,
  isRemote,
  type Position,
  type RecordReader,
  type Split,
} from "../../api/input.ts";
import { MovingPosition } from "../../api/moving-position.ts";
import { assert } from "../../base/assert.ts";
import type { SheafError } from "../../base/error.ts";
import { counted } from "../../base/wording/numbers.ts";
import { excerptOf } from "../../files/encodings/decode-text.ts";
import { recordInvalid, recordTooLarge } from "../../files/input-error.ts";
import { BlockReader } from "../../files/read/block-reader.ts";
import type { Reading } from "../../files/read/byte-source.ts";
import { contentOf } from "../../files/read/record-content.ts";
import { ArchivedRecord, type Shared } from "./archived-record.ts";
import { findRecordStart } from "./find-record.ts";
import { namesZstd } from "./http-message.ts";
import { afterLineEnds, HEADER_BYTES_MAX, nextRecord, parseWarcHeader } from "./warc-header.ts";
import type { WarcRecord } from "./warc-record.ts";

export interface WarcSettings {
  /** The types of the records that are read; all if undefined. */
  readonly types: ReadonlySet<string> | undefined;
  readonly recordBytesMax: number;
}

const ADVICE =
  "Check that the file is a complete WARC file, or skip the record with --skip-bad-records.";

/** The advice for a file that begins with something else, such as a page beside the archive. */
const ADVICE_FOR_OTHERS =
  "If it is not a WARC file, name only the archives, with a pattern such as 'crawl/*.warc.gz'.";

export class WarcReader implements RecordReader<Position, WarcRecord> {
  readonly key = new MovingPosition();
  readonly position = this.key;
  #value: WarcRecord | undefined;
  #file: InputFile | undefined;
  /** The place of the current record in the buffer. */
  #start = 0;
  #end = 0;
  /** How many of the next bytes belong to the last record, and must be skipped. */
  #passed = 0;
  /** Whether the reader has hit invalid bytes, and is searching for the next record. */
  #isLost = false;
  /** The size of the content that is being skipped, if it is of a record that is not wanted. */
  #unwantedBytes = 0;
  readonly #shared: Shared = { cutCount: 0, cutUrl: "", knowsCuts: false };
  /** Whether the next record names zstd, whose decoder is not loaded yet. */
  #lacksZstd = false;
  readonly #bytes: BlockReader;
  readonly #settings: WarcSettings;

  constructor(split: Split, settings: WarcSettings, reading: Reading) {
    const { blockBytes } = reading;
    // A header has to fit, even if its record is too large.
    const bufferBytesMax = Math.max(blockBytes, settings.recordBytesMax, HEADER_BYTES_MAX);
    this.#bytes = new BlockReader(split, reading, blockBytes, bufferBytesMax);
    this.#settings = settings;
  }

  get value(): WarcRecord {
    assert(this.#value !== undefined, "a value is read after next() was true");
    return this.#value;
  }

  get bytesRead(): number {
    return this.#bytes.bytesRead;
  }

  get warnings(): readonly string[] {
    const { cutCount, cutUrl, knowsCuts } = this.#shared;
    if (cutCount === 0 || knowsCuts) return [];
    return [
      `The job got only the beginning of ${counted(cutCount, "page")}, such as ` +
        `${excerptOf(cutUrl, 200)}: the archive has no more. page.isTruncated identifies them.`,
    ];
  }

  next(): boolean {
    const bytes = this.#bytes;
    while (bytes.segment !== undefined && this.#atRecord()) {
      const { buffer, start, end } = bytes;
      const header = parseWarcHeader(buffer, start, end);
      if (header === "more" && !bytes.atFileEnd) return false;
      if (typeof header === "string") throw this.#noRecord();
      const { types, recordBytesMax } = this.#settings;
      const contentEnd = header.contentStart + header.contentBytes;
      const isWanted = types === undefined || types.has(header.fields.get("warc-type") ?? "");
      if (isWanted && contentEnd > end && contentEnd - start <= recordBytesMax) {
        if (!bytes.atFileEnd) return false;
        this.#moveTo(start, end);
        bytes.start = end;
        throw this.#cut(end - header.contentStart, header.contentBytes);
      }
      if (isWanted && this.#shared.unzstd === undefined && contentEnd <= end) {
        this.#lacksZstd = namesZstd(buffer.subarray(header.contentStart, contentEnd));
        if (this.#lacksZstd) return false;
      }
      this.#moveTo(start, Math.min(contentEnd, end));
      this.#passed = contentEnd - start;
      this.#unwantedBytes = isWanted ? 0 : header.contentBytes;
      if (!isWanted) continue;
      if (contentEnd - start > recordBytesMax) throw this.#tooLarge();
      this.#value = new ArchivedRecord(header, buffer, recordBytesMax, this.#shared);
      return true;
    }
    if (!this.#isUnwantedCut()) return false;
    const contentBytes = this.#unwantedBytes;
    this.#unwantedBytes = 0;
    const lacking = bytes.offset + this.#passed - this.#fileEnd;
    this.#start = this.#end;
    throw this.#cut(contentBytes - lacking, contentBytes);
  }

  fill(): boolean | Promise<boolean> {
    if (this.#shared.textOfPage === undefined) {
      return import("./page-text.ts").then(({ textOfPage }) => {
        this.#shared.textOfPage = textOfPage;
        return this.fill();
      });
    }
    if (this.#lacksZstd) return this.#loadZstd();
    const bytes = this.#bytes;
    for (;;) {
      if (bytes.segment === undefined) {
        if (!this.#openNext()) return false;
      } else if (this.#isUnwantedCut()) {
        return true;
      } else if (bytes.offset + this.#passed >= bytes.limit || this.#isAtEnd()) {
        bytes.finishSegment();
      } else {
        const wait = bytes.more();
        return wait === undefined ? true : wait.then(() => true);
      }
    }
  }

  excerpt(charsMax: number): string {
    const { buffer } = this.#bytes;
    const shownEnd = Math.min(this.#end, this.#start + 4 * (charsMax + 1));
    return excerptOf(buffer.toString("utf8", this.#start, shownEnd), charsMax);
  }

  content(bytesMax: number): Uint8Array | undefined {
    return contentOf(this.#bytes.buffer, this.#start, this.#end, bytesMax);
  }

  close(): void {
    this.#start = 0;
    this.#end = 0;
    this.#bytes.close();
  }

  async #loadZstd(): Promise<true> {
    const { loadUnzstd } = await import("../../files/unpack/zstd-wasm.ts");
    this.#shared.unzstd = await loadUnzstd();
    this.#lacksZstd = false;
    return true;
  }

  /** The size of the file's content; infinite until the end of a compressed file is reached. */
  get #fileEnd(): number {
    const { atFileEnd, offset, start, end } = this.#bytes;
    if (atFileEnd) return offset + end - start;
    return this.#file!.compression === "none" ? this.#file!.sizeBytes : Number.POSITIVE_INFINITY;
  }

  /** Whether the file ends within the record that is being skipped. */
  #isUnwantedCut(): boolean {
    if (this.#unwantedBytes === 0 || this.#bytes.segment === undefined) return false;
    return this.#bytes.offset + this.#passed > this.#fileEnd;
  }

  #openNext(): boolean {
    const segment = this.#bytes.nextSegment();
    if (segment === undefined) return false;
    const { file, start } = segment;
    this.#file = file;
    this.#passed = 0;
    this.#unwantedBytes = 0;
    this.#isLost = false;
    // `findRecordStart` reads the header of every record, which would take a request for each on S3. So
    // one segment reads the whole file there.
    const isWhole = isRemote(file);
    if (isWhole && start > 0) this.#bytes.skipNext();
    else this.#bytes.openNext(start === 0 ? 0 : findRecordStart(file, start), undefined, isWhole);
    return true;
  }

  #isAtEnd(): boolean {
    const { atFileEnd, start, end } = this.#bytes;
    return atFileEnd && start === end;
  }

  /** Moves to the next record; false if more bytes are needed, or it belongs to another segment. */
  #atRecord(): boolean {
    const bytes = this.#bytes;
    const passed = Math.min(this.#passed, bytes.end - bytes.start);
    bytes.start += passed;
    this.#passed -= passed;
    if (this.#passed > 0) return false;
    if (this.#isLost) {
      bytes.start = nextRecord(bytes.buffer, bytes.start, bytes.end);
      const shownEnd = Math.min(bytes.end, bytes.start + "WARC/".length);
      if (bytes.buffer.toString("latin1", bytes.start, shownEnd) === "WARC/") {
        this.#isLost = false;
      } else {
        if (bytes.atFileEnd) bytes.start = bytes.end;
        return false;
      }
    }
    bytes.start = afterLineEnds(bytes.buffer, bytes.start, bytes.end);
    return bytes.start < bytes.end && bytes.offset < bytes.limit;
  }

  /** Makes buffer[start, end) the current record. */
  #moveTo(start: number, end: number): void {
    this.#start = start;
    this.#end = end;
    this.key.moveToBlock(this.#file!, this.#bytes.offset);
  }

  /** The error for bytes that are not a record. The reader then searches for the next record. */
  #noRecord(): SheafError {
    const { buffer, start, end, atFileEnd } = this.#bytes;
    this.#moveTo(start, Math.min(end, start + 80));
    const isCut = atFileEnd && parseWarcHeader(buffer, start, end) === "more";
    this.#isLost = true;
    // The search must not find this place again.
    this.#bytes.start = isCut ? end : start + 1;
    const why = isCut ? "the file ends in its header" : "it has no valid WARC header";
    const { offset } = this.key;
    const advice = offset === 0 && !isCut ? ADVICE_FOR_OTHERS : ADVICE;
    return recordInvalid(this.#file!, "record", offset, why, advice);
  }

  #cut(bytes: number, contentBytes: number): SheafError {
    const why = `the file ends after ${bytes} of its ${contentBytes} bytes`;
    return recordInvalid(this.#file!, "record", this.key.offset, why, ADVICE);
  }

  #tooLarge(): SheafError {
    const { recordBytesMax } = this.#settings;
    const option = "warc({ recordBytesMax })";
    return recordTooLarge(this.#file!, "record", this.key.offset, recordBytesMax, option);
  }
}
