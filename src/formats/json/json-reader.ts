/**
 * Reads the records of JSON files: parses each line that `json-source.ts` gives, and checks the
 * value by the schema, if there is one.
 */

import type { Batch, BatchReader, LookedAt } from "../../api/batch.ts";
import type { Position, RecordReader, Split } from "../../api/input.ts";
import { jsonFault } from "../../api/json/json-fault.ts";
import type { Schema } from "../../api/params.ts";
import { SheafError } from "../../base/error.ts";
import { JSON_DEPTH_MAX } from "../../base/limits.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import { excerptOf } from "../../files/encodings/decode-text.ts";
import { recordInvalid } from "../../files/input-error.ts";
import type { Reading } from "../../files/read/byte-source.ts";
import { contentOf } from "../../files/read/record-content.ts";
import { checkRecord } from "../rows/record-schema.ts";
import { PIECE_BYTES } from "../text/lines/line-texts.ts";
import { TextReader } from "../text/lines/text-reader.ts";
import { AddedBreaks } from "./added-breaks.ts";
import { isTooDeep, joinedStarts } from "./brackets.ts";
import { hasWords, mayHoldBigIntegers, parseExactly, withoutWords } from "./exact-integers.ts";
import { JsonBatches } from "./json-batches.ts";
import { FolderValues, PropertyFault } from "./json-columns.ts";
import type { JsonSettings } from "./json-settings.ts";
import { jsonReading } from "./json-source.ts";
import { anyColumns, NameFinder } from "./seen-names.ts";

const SPACE = 0x20;
/** Each batch has a fixed cost, and lines of JSON are long. */
const BATCH_PIECE_BYTES = 1024 * 1024;
const LONG_DIGITS = /\d{16}/;
const BIG_ADVICE = " Integers beyond 2^53 - 1 come as bigint: see ndjson({ bigIntegers }).";

/** A line of several values, and the one that is the current record. */
interface JoinedLine {
  readonly line: string;
  readonly starts: readonly number[];
  next: number;
  text: string;
  /** How many bytes of the line are before `text`. */
  offset: number;
}

export class JsonReader implements RecordReader<Position, unknown> {
  value: unknown;
  readonly key: Position;
  readonly position: Position;
  readonly batches: BatchReader | undefined;
  readonly #lines: TextReader;
  readonly #settings: JsonSettings;
  #batches: JsonBatches;
  readonly #finder: NameFinder | undefined;
  /** The finder's names, for which `#batches` were made. */
  #seen: LookedAt | undefined;
  /** Whether records are just the columns of `#batches`. */
  readonly #hasColumns: boolean;
  /** Whether batches pay even if their lines have unknown names. */
  readonly #looksAtColumns: boolean;
  /** The index of the next line among those that the kernel (`#batches`) has read. */
  #line = 0;
  /** That of the latest batch's first row. */
  #batchLine = 0;
  /** Grows with each line that needs no parsing, and shrinks with each other one. */
  #credit: number;
  /** Whether lines become columns. Pieces then double, until their lists have too many items. */
  #grows = false;
  #pieceBytesMax = BATCH_PIECE_BYTES;
  /** Whether the current lines may have integers that a number would round; found on first use. */
  #mayRound: boolean | undefined;
  /** An error at the end of a file. `next` throws it after the last record of the file. */
  #failure: SheafError | undefined;
  /** Whether a record had `NaN` or `Infinity`. Looking for them is faster than failing on them. */
  #expectsWords = false;
  #joined: JoinedLine | undefined;
  readonly #breaks = new AddedBreaks();
  readonly #folders: FolderValues | undefined;

  constructor(split: Split, settings: JsonSettings, reading: Reading) {
    const { finder, text, columns, lookedAt } = settings;
    const files =
      finder === undefined ? reading : jsonReading(reading, finder, split, this.#breaks);
    this.#folders = columns && new FolderValues(columns);
    const hasBatches = columns ? !columns.hasOthers : lookedAt !== undefined;
    this.#settings = settings;
    this.#finder = lookedAt && NameFinder.of(lookedAt);
    this.#batches = this.#newBatches();
    this.#hasColumns = columns?.hasOthers === false;
    this.#looksAtColumns = this.#hasColumns || (lookedAt?.size ?? 0) > 0;
    this.#lines = new TextReader(split, text, files);
    this.batches = hasBatches ? this : undefined;
    this.#lines.taker = this.#batches;
    this.#credit = this.#looksAtColumns ? 10_000 : 100;
    this.key = this.#lines.key;
    this.position = this.#lines.position;
    this.#lines.key.corrected = (offset) => {
      const added = this.#breaks.has(this.#lines.file) ? this.#breaks.before(offset) : 0;
      return offset - added + (this.#joined?.offset ?? 0);
    };
  }

  #newBatches(): JsonBatches {
    const [{ text, columns, lookedAt, inner }, seen] = [this.#settings, this.#finder?.names];
    this.#seen = seen;
    const parse = (json: string): unknown =>
      LONG_DIGITS.test(json) ? this.#parseExactly(json, false) : JSON.parse(json);
    const parser = lookedAt
      ? { parse, whole: { lookedAt, recordAt: this.#recordAt, seen } }
      : { parse, inFolder: this.#inFolder, inner };
    const read = columns?.hasOthers === false ? columns : anyColumns(seen ?? lookedAt);
    return new JsonBatches(read, text.lineBytesMax, parser);
  }

  readonly #inFolder = (index: number) => this.#folders!.of(this.#lines.file!, index);

  readonly #recordAt = (row: number): unknown => {
    this.showRow(row);
    this.#readTaken(this.#batchLine + row);
    return this.value;
  };

  get bytesRead(): number {
    return this.#lines.bytesRead;
  }

  next(): boolean {
    if (this.#joined !== undefined && this.#nextJoined(this.#joined)) return true;
    const known = this.#batches;
    while (this.#line < known.count) {
      const line = this.#line++;
      this.#lines.moveToTaken(known.startOf(line));
      const value = this.#hasColumns ? known.valueOf(line) : undefined;
      if (value !== undefined) {
        this.#grows = true;
        this.value = value;
        return true;
      }
      if (this.#readTaken(line)) return true;
    }
    return this.#nextDecoded();
  }

  /** As `#read`, for the current one of the kernel's lines. */
  #readTaken(line: number): boolean {
    const value = this.#hasColumns ? undefined : this.#batches.wholeOf(line);
    if (!this.#looksAtColumns) this.#earn(value === undefined ? -1 : 1);
    if (value !== undefined)
      this.value = this.#checked(value, this.#settings.columns ? this.#lines.decodeTaken() : "");
    else if (!this.#read(this.#lines.decodeTaken())) return false;
    this.#finder?.noteRecord(this.value);
    return true;
  }

  /** Where most whole values have to be parsed, the kernel would only add its time. */
  #earn(lines: number): void {
    this.#credit += lines;
    if (!this.#hasColumns) this.#lines.taker = this.#credit > 0 ? this.#batches : undefined;
  }

  nextBatch(rowsMax: number): Batch | undefined {
    if (!this.#looksAtColumns && !this.#seen) return undefined;
    const batch = this.#joined ? undefined : this.#batches.batchFrom(this.#line, rowsMax);
    this.#earn(batch?.rows.length ?? (this.#looksAtColumns ? -1 : 0));
    this.#grows = this.#credit > 0;
    if (batch === undefined) return undefined;
    this.#batchLine = this.#line;
    this.#line += batch.rows.length;
    this.showRow(batch.rows.length - 1);
    return batch;
  }

  showRow(row: number): void {
    this.#lines.moveToTaken(this.#batches.startOf(this.#batchLine + row));
  }

  #nextDecoded(): boolean {
    while (this.#lines.next()) if (this.#read(this.#lines.value)) return true;
    const failure = this.#failure;
    if (failure === undefined) return false;
    this.#failure = undefined;
    throw failure;
  }

  /** Makes a line the current record; false if it is blank. */
  #read(line: string): boolean {
    // For an empty line, this compares NaN, which gives false.
    if (!(line.charCodeAt(0) > SPACE) && line.trim() === "") return false;
    const value = this.#parse(line);
    if (value !== undefined) {
      this.value = this.#checked(value, line);
      return true;
    }
    // With `each: "line"`, the job has said that a line is one value.
    const mayBeJoined = this.#settings.finder !== undefined && this.#joined === undefined;
    const starts = mayBeJoined ? joinedStarts(line) : undefined;
    if (starts === undefined) throw this.#notJson(line);
    this.#joined = { line, starts, next: 0, text: line.slice(0, starts[0]), offset: 0 };
    return this.#nextJoined(this.#joined);
  }

  #nextJoined(joined: JoinedLine): boolean {
    const { line, starts } = joined;
    if (joined.next === starts.length) {
      this.#joined = undefined;
      return false;
    }
    joined.offset += Buffer.byteLength(joined.text);
    joined.text = line.slice(starts[joined.next], starts[++joined.next]);
    return this.#read(joined.text);
  }

  fill(): boolean | Promise<boolean> {
    const size = this.#lines.pieceBytesMax;
    if (this.#batches.isCrowded) this.#pieceBytesMax = Math.max(PIECE_BYTES, size / 2);
    this.#lines.pieceBytesMax = this.#grows ? Math.min(this.#pieceBytesMax, 2 * size) : PIECE_BYTES;
    this.#finder?.revise(this.#batches.count);
    if (this.#finder?.names !== this.#seen) this.#lines.taker = this.#batches = this.#newBatches();
    this.#leavePiece();
    if (this.#breaks.has(this.#lines.file)) this.#breaks.pass(this.#lines.key.byte);
    try {
      const filled = this.#lines.fill();
      if (typeof filled === "boolean") return filled;
      return filled.catch((error: unknown) => this.#keepFailure(error));
    } catch (error) {
      return this.#keepFailure(error);
    }
  }

  excerpt(charsMax: number): string {
    const text = this.#joined?.text;
    return text === undefined ? this.#lines.excerpt(charsMax) : excerptOf(text, charsMax);
  }

  content(bytesMax: number): Uint8Array | undefined {
    if (this.#joined === undefined) return this.#lines.content(bytesMax);
    const bytes = Buffer.from(this.#joined.text);
    return contentOf(bytes, 0, bytes.length, bytesMax);
  }

  close(): void {
    this.#failure = undefined;
    this.#leavePiece();
    this.#lines.close();
  }

  #leavePiece(): void {
    this.#mayRound = undefined;
    this.#joined = undefined;
    this.#line = 0;
    this.#batches.count = 0;
  }

  get #hasBigIntegers(): boolean {
    this.#mayRound ??=
      this.#settings.integers !== "number" && mayHoldBigIntegers(this.#lines.pieceBytes);
    return this.#mayRound;
  }

  /**
   * Keeps the error of a document that does not end correctly. `next` throws it as a bad record.
   */
  #keepFailure(error: unknown): true {
    const isBadRecord = error instanceof SheafError && error.code === "RECORD_INVALID";
    if (!isBadRecord) throw error;
    this.#failure = error;
    return true;
  }

  /** The value of a text; undefined if it is not JSON. */
  #parse(line: string): unknown {
    if (line.length > JSON_DEPTH_MAX && isTooDeep(line)) {
      const why = `it nests more than ${withCommas(JSON_DEPTH_MAX)} arrays and objects`;
      throw this.#invalid(why, "Correct the record, or skip it with --skip-bad-records.");
    }
    if (this.#expectsWords && hasWords(line)) return this.#parseExactly(line, true);
    let value: unknown;
    try {
      value = this.#hasBigIntegers ? this.#parseExactly(line, false) : JSON.parse(line);
    } catch (error) {
      if (error instanceof SheafError) throw error;
    }
    if (value !== undefined || !hasWords(line)) return value;
    this.#expectsWords = true;
    return this.#parseExactly(line, true);
  }

  #parseExactly(line: string, takesWords: boolean): unknown {
    const { integers } = this.#settings;
    let tooBig: string | undefined;
    let value: unknown;
    const make = (digits: string): unknown => {
      if (integers === "bigint") return BigInt(digits);
      if (integers === "number") return Number(digits);
      tooBig = digits;
      return digits;
    };
    try {
      value = parseExactly(line, make, takesWords);
    } catch {
      return undefined;
    }
    if (tooBig === undefined || integers === "string") return value;
    throw this.#invalid(
      `a number would round its integer ${tooBig}`,
      'Read it with ndjson({ bigIntegers: "bigint" }) or ndjson({ bigIntegers: "string" }).',
    );
  }

  #notJson(text: string): SheafError {
    const { column, what } = jsonFault(withoutWords(text));
    const isLine = this.#what === "line";
    return this.#invalid(
      `it is not JSON: ${what} at ${isLine ? "column" : "character"} ${column}`,
      isLine ? "Each line must contain one complete JSON value." : "Correct the record.",
    );
  }

  /** Applies the schema or the columns to a parsed value. */
  #checked(value: unknown, line: string): unknown {
    const { schema, columns } = this.#settings;
    if (schema !== undefined) return this.#check(schema, value);
    if (columns === undefined) return value;
    const picked = columns.valueOf(value, this.#inFolder, line);
    if (picked instanceof PropertyFault) throw this.#invalid(picked.why, picked.advice);
    return picked;
  }

  #check(schema: Schema<unknown, unknown>, value: unknown): unknown {
    const checked = checkRecord(schema, value, "ndjson(schema)");
    if ("value" in checked) return checked.value;
    const isBig = this.#hasBigIntegers && this.#settings.integers === "bigint";
    throw this.#invalid(
      `it does not match the schema: ${checked.issues}`,
      `Correct the ${this.#what}, or the schema of ndjson(schema).${isBig ? BIG_ADVICE : ""}`,
    );
  }

  /** The word for a record of the current file in messages. */
  get #what(): "line" | "record" {
    return this.#settings.finder?.isDocument(this.#lines.file!) === true ? "record" : "line";
  }

  #invalid(why: string, advice: string): SheafError {
    return recordInvalid(this.#lines.file!, this.#what, this.position.offset, why, advice);
  }
}
