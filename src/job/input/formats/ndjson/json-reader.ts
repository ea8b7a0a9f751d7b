/**
 * Reads the records of JSON files: parses each line that `json-source.ts` gives, and checks the
 * value by the schema, if there is one.
 */

import { SheafError } from "../../../../base/error.ts";
import { jsonFault } from "../../../json-fault.ts";
import type { Schema } from "../../../params.ts";
import type { Position, RecordReader, Split } from "../../input.ts";
import { recordInvalid } from "../../input-error.ts";
import { TextReader } from "../../lines/text-reader.ts";
import type { TextSettings } from "../../lines/text-settings.ts";
import type { Reading } from "../../read/byte-source.ts";
import { checkRecord } from "../../record-schema.ts";
import { mayHoldBigIntegers, parseExactly } from "./exact-integers.ts";
import { type JsonColumns, PropertyFault } from "./json-columns.ts";
import { jsonReading } from "./json-source.ts";
import { KnownLines } from "./known-lines.ts";
import type { LayoutFinder } from "./layout-finder.ts";

const SPACE = 0x20;
const BIG_ADVICE = " Integers beyond 2^53 - 1 come as bigint: see ndjson({ bigIntegers }).";

export const BIG_INTEGERS = ["bigint", "string", "number", "error"] as const;

/** The options of `ndjson()`, with defaults filled in. */
export interface JsonSettings {
  readonly schema: Schema<unknown, unknown> | undefined;
  /** The properties that the job reads; undefined if it reads whole values. */
  readonly columns?: JsonColumns | undefined;
  readonly integers: (typeof BIG_INTEGERS)[number];
  /** Undefined if all files are NDJSON. */
  readonly finder: LayoutFinder | undefined;
  readonly text: TextSettings;
}

export class JsonReader implements RecordReader<Position, unknown> {
  value: unknown;
  readonly key: Position;
  readonly position: Position;
  readonly #lines: TextReader;
  readonly #settings: JsonSettings;
  readonly #known: KnownLines | undefined;
  /** The index of the next line among those that the kernel (`#known`) has read. */
  #line = 0;
  /** Whether the current lines may have integers that a number would round; found on first use. */
  #mayRound: boolean | undefined;
  /** An error at the end of a file. `next` throws it after the last record of the file. */
  #failure: SheafError | undefined;

  constructor(split: Split, settings: JsonSettings, reading: Reading) {
    const { finder, text, columns } = settings;
    const files = finder === undefined ? reading : jsonReading(reading, finder, split);
    this.#known = columns && new KnownLines(columns, text.lineBytesMax);
    this.#lines = new TextReader(split, text, files);
    this.#lines.taker = this.#known;
    this.#settings = settings;
    this.key = this.#lines.key;
    this.position = this.#lines.position;
  }

  get bytesRead(): number {
    return this.#lines.bytesRead;
  }

  next(): boolean {
    const known = this.#known;
    while (known !== undefined && this.#line < known.count) {
      const line = this.#line++;
      this.#lines.moveToTaken(known.startOf(line));
      const value = known.valueOf(line);
      if (value !== undefined) {
        this.value = value;
        return true;
      }
      if (this.#read(this.#lines.decodeTaken())) return true;
    }
    return this.#nextDecoded();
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
    this.value = this.#checked(this.#hasBigIntegers ? this.#parseExactly(line) : this.#parse(line));
    return true;
  }

  fill(): boolean | Promise<boolean> {
    this.#leavePiece();
    try {
      const filled = this.#lines.fill();
      if (typeof filled === "boolean") return filled;
      return filled.catch((error: unknown) => this.#keepFailure(error));
    } catch (error) {
      return this.#keepFailure(error);
    }
  }

  excerpt(charsMax: number): string {
    return this.#lines.excerpt(charsMax);
  }

  content(bytesMax: number): Uint8Array | undefined {
    return this.#lines.content(bytesMax);
  }

  close(): void {
    this.#failure = undefined;
    this.#leavePiece();
    this.#lines.close();
  }

  #leavePiece(): void {
    this.#mayRound = undefined;
    this.#line = 0;
    if (this.#known !== undefined) this.#known.count = 0;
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

  #parse(line: string): unknown {
    try {
      return JSON.parse(line);
    } catch {
      throw this.#notJson(line);
    }
  }

  #parseExactly(line: string): unknown {
    let tooBig: string | undefined;
    let value: unknown;
    try {
      value = parseExactly(line, (digits) => {
        if (this.#settings.integers === "bigint") return BigInt(digits);
        tooBig = digits;
        return digits;
      });
    } catch {
      throw this.#notJson(line);
    }
    if (tooBig === undefined || this.#settings.integers === "string") return value;
    throw this.#invalid(
      `a number would round its integer ${tooBig}`,
      'Read it with ndjson({ bigIntegers: "bigint" }) or ndjson({ bigIntegers: "string" }).',
    );
  }

  #notJson(text: string): SheafError {
    const { column, what } = jsonFault(text);
    const isLine = this.#what === "line";
    return this.#invalid(
      `it is not JSON: ${what} at ${isLine ? "column" : "character"} ${column}`,
      isLine ? "Each line has to hold one whole JSON value." : "Correct the record.",
    );
  }

  /** Applies the schema or the columns to a parsed value. */
  #checked(value: unknown): unknown {
    const { schema, columns } = this.#settings;
    if (schema !== undefined) return this.#check(schema, value);
    if (columns === undefined) return value;
    const picked = columns.valueOf(value);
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
