/** `replace` and `replaceAll` on the bytes of a text, with constant arguments. */

import { ByteWriter } from "../../../../../base/bytes/bytes.ts";
import { mayBeWide } from "../substrings/wide-class.ts";
import { PatternSearch } from "./pattern-search.ts";

/** One character, or a run of them, as in `/\s+/g` or `/[^a-z]/g`. */
const ONE_CLASS = /^(?:\[(?:[^\]\\]|\\.)+]|\\[dsw\W]|\\[DSWnrt]|[^\\^$[()|])(\+)?$/;
const ASCII = 128;
const UNKNOWN = 2;
/** V8 searches faster, but a call and each match take it as long as a loop over so many bytes. */
const CALL_BYTES = 40;
const SAVED_BYTES_MAX = 64 * 1024;

const replaced = new ByteWriter();

interface Search {
  readonly bytesMax: number;
  /**
   * Changes the text from `start` on. Returns the bytes that a loop passes while V8 would do that;
   * -1 if the text must be a string.
   */
  replace(text: ByteWriter, start: number): number;
}

type Name = "replace" | "replaceAll";

export class Replacer {
  /** The same on a string. */
  readonly ofString: (text: string) => string;
  readonly #search: Search;
  #savedBytes = SAVED_BYTES_MAX;

  /** Whether it can stand for a call of this method with these arguments. */
  static takes(name: string, [pattern, by, ...more]: readonly unknown[]): boolean {
    if (!/^replace(All)?$/.test(name) || more.length > 0 || typeof by !== "string") return false;
    if (isLiteralOrClass(pattern, by)) return true;
    const isValid = pattern instanceof RegExp && (pattern.global || name === "replace");
    return isValid && PatternSearch.of(pattern, by) !== undefined;
  }

  constructor(name: Name, pattern: string | RegExp, by: string) {
    this.ofString = (text) => text[name](pattern, by);
    this.#search = isLiteralOrClass(pattern, by)
      ? new ByteSearch(name, pattern, by)
      : PatternSearch.of(pattern as RegExp, by)!;
  }

  /** False once the texts have proved to be long with few matches, or to need strings. */
  get pays(): boolean {
    return this.#savedBytes > 0;
  }

  /** Changes the text from `start` to the writer's position. False if it must be a string. */
  ofBytes(text: ByteWriter, start: number): boolean {
    const length = text.position - start;
    const saved = length > this.#search.bytesMax ? -1 : this.#search.replace(text, start);
    this.#savedBytes = Math.min(SAVED_BYTES_MAX, this.#savedBytes - length + Math.max(0, saved));
    return saved >= 0;
  }
}

function isLiteralOrClass(pattern: unknown, by: string): boolean {
  if (!isAscii(by) || by.includes("$")) return false;
  if (!(pattern instanceof RegExp)) return isAscii(pattern) && pattern !== "";
  return /^gi?$/.test(pattern.flags) && ONE_CLASS.test(pattern.source);
}

/** For a literal or a class of characters. */
class ByteSearch implements Search {
  readonly bytesMax = 1024;
  /** By byte: 1 if a match may begin with it, and `UNKNOWN` if V8 must decide. */
  readonly #begins = new Uint8Array(256);
  /** The rest of a literal. */
  readonly #rest: Buffer;
  readonly #by: Buffer;
  readonly #takesRuns: boolean;
  readonly #isGlobal: boolean;

  constructor(name: Name, pattern: string | RegExp, by: string) {
    const isLiteral = typeof pattern === "string";
    for (let byte = 0; byte < ASCII; byte++) {
      const text = String.fromCharCode(byte);
      this.#begins[byte] = Number(isLiteral ? pattern[0] === text : text.search(pattern) === 0);
    }
    if (!isLiteral && mayBeWide(pattern.source, pattern.flags)) this.#begins.fill(UNKNOWN, ASCII);
    this.#rest = Buffer.from(isLiteral ? pattern.slice(1) : "");
    this.#by = Buffer.from(by);
    this.#takesRuns = !isLiteral && ONE_CLASS.exec(pattern.source)![1] !== undefined;
    this.#isGlobal = !isLiteral || name === "replaceAll";
  }

  replace(text: ByteWriter, start: number): number {
    const { bytes, position: end } = text;
    const begins = this.#begins;
    const rest = this.#rest;
    const by = this.#by;
    if (rest.length === 0 && by.length === 1 && !this.#takesRuns && begins[ASCII] === 0)
      return this.#replaceInPlace(bytes, start, end);
    replaced.reserve((end - start) * Math.max(1, by.length));
    const to = replaced.bytes;
    let length = 0;
    let matches = 0;
    for (let at = start; at < end;) {
      const byte = bytes[at++]!;
      if (begins[byte] === UNKNOWN) return -1;
      if (
        begins[byte] === 0 ||
        (matches > 0 && !this.#isGlobal) ||
        !follows(bytes, at, end, rest)
      ) {
        to[length++] = byte;
        continue;
      }
      at += rest.length;
      if (this.#takesRuns) while (at < end && begins[bytes[at]!] === 1) at++;
      for (let i = 0; i < by.length; i++) to[length++] = by[i]!;
      matches++;
    }
    if (matches > 0) {
      text.position = start;
      text.writeBytes(to, 0, length);
    }
    return CALL_BYTES * (1 + matches);
  }

  #replaceInPlace(bytes: Uint8Array, start: number, end: number): number {
    const begins = this.#begins;
    let matches = 0;
    for (let at = start; at < end; at++) {
      if (begins[bytes[at]!] === 0) continue;
      bytes[at] = this.#by[0]!;
      matches++;
      if (!this.#isGlobal) break;
    }
    return CALL_BYTES * (1 + matches);
  }
}

function follows(bytes: Uint8Array, at: number, end: number, wanted: Uint8Array): boolean {
  if (at + wanted.length > end) return false;
  for (let i = 0; i < wanted.length; i++) if (bytes[at + i] !== wanted[i]) return false;
  return true;
}

function isAscii(value: unknown): value is string {
  return typeof value === "string" && Buffer.byteLength(value) === value.length;
}
