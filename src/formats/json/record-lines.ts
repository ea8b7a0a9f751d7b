/**
 * Turns a JSON document of many records into NDJSON while it is read: the bytes of the records
 * stay, and every byte between them becomes a "\n". So the reader of NDJSON reads arrays too, with
 * the same limits, messages and bad records.
 *
 * What always holds: no byte changes its place, so a record has the offset that it has in the file.
 * Where two records touch, there is no byte for a "\n": the caller gets these places in `joints`.
 * A document of any size needs only the memory of this object, and may arrive in pieces of any
 * size.
 */

import { noteFastPath } from "../../base/fast-paths.ts";
import { code } from "../../kernels/generated/json-documents.ts";
import { currentSlotMemory } from "../../kernels/slot-memory.ts";
import { Staging } from "../../kernels/staging.ts";
import { JsonPath } from "./json-path.ts";

const TAB = 0x09;
const NEWLINE = 0x0a;
/**
 * Replaces a line break within a string. JSON allows neither of them there, so the record stays
 * invalid.
 */
const VERTICAL_TAB = 0x0b;
const CARRIAGE_RETURN = 0x0d;
/** Begins a text in a JSON text sequence (RFC 7464). */
const RECORD_SEPARATOR = 0x1e;
const SPACE = 0x20;
const QUOTE = 0x22;
const COMMA = 0x2c;
const OPEN_ARRAY = 0x5b;
const BACKSLASH = 0x5c;
const CLOSE_ARRAY = 0x5d;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;

/** Where the next byte is. */
type State =
  | "top" // outside all arrays and objects
  | "search" // in an object, before or after the array that holds the records
  | "between" // in the array that holds the records, or between values that are records
  | "scalar" // in a record that is a number, a word or a string
  | "nested" // in a record that is an array or an object
  | "lost"; // after a byte that is not allowed in its place

/** Which values of a document are records. */
export type RecordPlace =
  /** Each top-level value. */
  | { readonly each: "value" }
  /** Each element of the top-level array, or of the array at path `array` in a top-level object. */
  | { readonly each: "element"; readonly array: readonly string[] };

/** What is wrong with a document, apart from its records, and at which byte. */
export interface DocumentFault {
  readonly what: string;
  readonly offset: number;
}

export class RecordLines {
  /** Undefined if nothing is wrong so far. */
  fault: DocumentFault | undefined;
  /** The indexes in the last rewritten bytes at which a record directly follows another. */
  joints: number[] = [];
  /** Whether the last byte has closed a record. */
  #hasClosed = false;
  /** The offset of the next byte in the file. */
  #offset = 0;
  #state: State;
  /** In a record: the number of arrays and objects that are open. */
  #depth = 0;
  #inString = false;
  #isEscaped = false;
  readonly #place: RecordPlace;
  readonly #path: JsonPath | undefined;

  readonly #unitBytes: number;

  /** Each byte that `rewrite` gets stands for `unitBytes` bytes of the file. */
  constructor(place: RecordPlace, unitBytes = 1) {
    this.#unitBytes = unitBytes;
    this.#place = place;
    this.#state = this.#outside;
    if (place.each === "element" && place.array.length > 0) this.#path = new JsonPath(place.array);
  }

  /** Rewrites the document's next bytes in place. `offset` is the file offset of bytes[start]. */
  rewrite(bytes: Uint8Array, start: number, end: number, offset: number): void {
    this.joints = [];
    const passRecords = stagedRecords(bytes, start, end);
    let at = start;
    while (at < end) {
      this.#offset = offset + (at - start) * this.#unitBytes;
      switch (this.#state) {
        case "nested": {
          const passed = this.#depth === 0 && passRecords ? passRecords(at) : at;
          if (passed > at) this.#closeRecord();
          at = passed > at ? passed : this.#passNested(bytes, at, end);
          break;
        }
        case "scalar":
          at = this.#passScalar(bytes, at, end);
          break;
        case "between":
          at = this.#passBetween(bytes, at, end);
          break;
        case "top":
          at = this.#passTop(bytes, at, end);
          break;
        case "search":
          at = this.#search(bytes, at, end);
          break;
        case "lost":
          bytes.fill(NEWLINE, at, end);
          at = end;
      }
    }
    this.#offset = offset + (end - start) * this.#unitBytes;
  }

  /** Call this at the end of the document. It checks that the document is complete. */
  finish(): void {
    const isWhole = this.#place.each === "value" || this.#state === "top" || this.#state === "lost";
    if (!isWhole) this.#addFault("the file ends before its array does", 0);
  }

  #addFault(what: string, distance: number): void {
    this.fault ??= { what, offset: this.#offset + distance * this.#unitBytes };
  }

  /** The state at the beginning of a document. */
  get #outside(): "between" | "top" {
    return this.#place.each === "value" ? "between" : "top";
  }

  #closeRecord(): void {
    this.#state = "between";
    this.#hasClosed = this.#place.each === "value";
  }

  /** Moves to the end of an array or object that is a record. */
  #passNested(bytes: Uint8Array, start: number, end: number): number {
    let at = start;
    let depth = this.#depth;
    let inString = this.#inString;
    if (this.#isEscaped) {
      this.#isEscaped = false;
      if (bytes[at] === NEWLINE) bytes[at] = VERTICAL_TAB;
      at++;
    }
    while (at < end) {
      if (inString) {
        let byte = bytes[at]!;
        while (byte !== QUOTE && byte !== BACKSLASH && byte !== NEWLINE && ++at < end) {
          byte = bytes[at]!;
        }
        if (at === end) break;
        if (byte === QUOTE) inString = false;
        else if (byte === NEWLINE) bytes[at] = VERTICAL_TAB;
        else if (++at < end && bytes[at] === NEWLINE) bytes[at] = VERTICAL_TAB;
        at++;
        continue;
      }
      const byte = bytes[at++]!;
      if (byte === QUOTE) inString = true;
      // Most bytes are digits, commas and colons.
      else if (byte > QUOTE && byte < OPEN_ARRAY) continue;
      else if (byte === NEWLINE || byte === CARRIAGE_RETURN) bytes[at - 1] = SPACE;
      else if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) depth++;
      else if ((byte === CLOSE_OBJECT || byte === CLOSE_ARRAY) && --depth === 0) {
        this.#closeRecord();
        break;
      }
    }
    this.#depth = depth;
    this.#inString = inString;
    // An escape has two bytes, and the second may not be here yet.
    this.#isEscaped = at > end;
    return Math.min(at, end);
  }

  #passScalar(bytes: Uint8Array, start: number, end: number): number {
    for (let at = start; at < end; at++) {
      const byte = bytes[at]!;
      if (this.#inString) {
        if (byte === NEWLINE) bytes[at] = VERTICAL_TAB;
        if (byte === QUOTE && !this.#isEscaped) this.#inString = false;
        this.#isEscaped = byte === BACKSLASH && !this.#isEscaped;
      } else if (byte === QUOTE) {
        this.#inString = true;
      } else if (isSeparator(byte) || (byte === CLOSE_ARRAY && this.#place.each === "element")) {
        this.#state = "between";
        return at;
      }
    }
    return end;
  }

  /** Moves to the next record, or to the end of the array. */
  #passBetween(bytes: Uint8Array, start: number, end: number): number {
    const isAfterRecord = this.#hasClosed;
    this.#hasClosed = false;
    for (let at = start; at < end; at++) {
      const byte = bytes[at]!;
      if (isSeparator(byte)) {
        bytes[at] = NEWLINE;
      } else if (byte === CLOSE_ARRAY && this.#place.each === "element") {
        bytes[at] = NEWLINE;
        this.#state = this.#path === undefined ? "top" : "search";
        return at + 1;
      } else {
        const isNested = byte === OPEN_OBJECT || byte === OPEN_ARRAY;
        if (isNested && isAfterRecord && at === start) this.joints.push(at);
        this.#depth = 0;
        this.#inString = false;
        this.#state = isNested ? "nested" : "scalar";
        return at;
      }
    }
    return end;
  }

  /** Moves into the next array or object at the top. */
  #passTop(bytes: Uint8Array, start: number, end: number): number {
    const opening = this.#path === undefined ? OPEN_ARRAY : OPEN_OBJECT;
    for (let at = start; at < end; at++) {
      const byte = bytes[at]!;
      bytes[at] = NEWLINE;
      if (byte === opening) {
        this.#state = this.#path === undefined ? "between" : "search";
        this.#path?.enter();
        return at + 1;
      }
      if (isSeparator(byte) && byte !== COMMA) continue;
      const expected = this.#path === undefined ? "an array" : "an object";
      this.#addFault(`${expected} was expected`, at - start);
      this.#state = "lost";
      return at + 1;
    }
    return end;
  }

  /** Moves to the array that the path names, or to the end of the object at the top. */
  #search(bytes: Uint8Array, start: number, end: number): number {
    const path = this.#path!;
    for (let at = start; at < end; at++) {
      const found = path.next(bytes[at]!);
      bytes[at] = NEWLINE;
      if (found === "more") continue;
      this.#state = found === "array" ? "between" : "top";
      if (found === "end" && !path.wasFound) {
        this.#addFault(`the object that ends here has no array ${path.name}`, at - start);
      }
      return at + 1;
    }
    return end;
  }
}

interface Functions {
  passRecords(from: number, end: number): number;
}

/** Its result rewrites whole records from an index on, with a kernel, and returns their end. */
function stagedRecords(bytes: Uint8Array, start: number, end: number) {
  const staging = Staging.begin(end - start, end);
  if (staging === undefined) return undefined;
  const { passRecords } = currentSlotMemory()!.kernel<Functions>(code)!;
  const copy = staging.put(bytes.subarray(0, end));
  return (from: number): number => {
    const passed = passRecords(copy + from, copy + end) - copy;
    staging.get(copy + from, bytes.subarray(from, passed));
    noteFastPath("document bytes", passed - from);
    return passed;
  };
}

function isSeparator(byte: number): boolean {
  return (
    byte === SPACE ||
    byte === NEWLINE ||
    byte === COMMA ||
    byte === CARRIAGE_RETURN ||
    byte === TAB ||
    byte === RECORD_SEPARATOR
  );
}
