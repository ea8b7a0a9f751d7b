/** `replace` and `replaceAll` on the bytes of a text, for a literal or a class of characters. */

import { ByteWriter } from "../../../../../base/bytes/bytes.ts";

/** One character, or a run of them, as in `/\s+/g` or `/[^a-z]/g`. */
const ONE_CLASS = /^(?:\[(?:[^\]\\]|\\.)+]|\\[dsw\W]|\\[DSWnrt]|[^\\^$[()|])(\+)?$/;
const ASCII = 128;
/** V8 searches faster, but a call and each match take it as long as a loop over so many bytes. */
const CALL_BYTES = 40;
const SAVED_BYTES_MAX = 64 * 1024;
const TEXT_BYTES_MAX = 1024;

const replaced = new ByteWriter();

export class Replacer {
  /** The same on a string. */
  readonly ofString: (text: string) => string;
  /** By byte: 1 if a match may begin with it. */
  readonly #begins = new Uint8Array(ASCII);
  /** The rest of a literal. */
  readonly #rest: Buffer;
  readonly #by: Buffer;
  readonly #takesRuns: boolean;
  readonly #isGlobal: boolean;
  #savedBytes = SAVED_BYTES_MAX;

  /** Whether it can stand for a call of this method with these arguments. */
  static takes(name: string, [pattern, by, ...more]: readonly unknown[]): boolean {
    if (!/^replace(All)?$/.test(name) || more.length > 0) return false;
    if (!isAscii(by) || by.includes("$")) return false;
    if (!(pattern instanceof RegExp)) return isAscii(pattern) && pattern !== "";
    return /^gi?$/.test(pattern.flags) && ONE_CLASS.test(pattern.source);
  }

  constructor(name: "replace" | "replaceAll", pattern: string | RegExp, by: string) {
    const isLiteral = typeof pattern === "string";
    this.ofString = (text) => text[name](pattern, by);
    for (let byte = 0; byte < ASCII; byte++) {
      const text = String.fromCharCode(byte);
      this.#begins[byte] = Number(isLiteral ? pattern[0] === text : text.search(pattern) === 0);
    }
    this.#rest = Buffer.from(isLiteral ? pattern.slice(1) : "");
    this.#by = Buffer.from(by);
    this.#takesRuns = !isLiteral && ONE_CLASS.exec(pattern.source)![1] !== undefined;
    this.#isGlobal = !isLiteral || name === "replaceAll";
  }

  /** False once the texts have proved to be long with few matches, or beyond ASCII. */
  get pays(): boolean {
    return this.#savedBytes > 0;
  }

  /** Changes the text from `start` to the writer's position. False if it must be a string. */
  ofBytes(text: ByteWriter, start: number): boolean {
    const { bytes, position: end } = text;
    const begins = this.#begins;
    const rest = this.#rest;
    const by = this.#by;
    this.#savedBytes -= end - start;
    if (end - start > TEXT_BYTES_MAX) return false;
    replaced.reserve((end - start) * Math.max(1, by.length));
    const to = replaced.bytes;
    let length = 0;
    let matches = 0;
    for (let at = start; at < end; ) {
      const byte = bytes[at++]!;
      if (byte >= ASCII) return false;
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
    this.#savedBytes = Math.min(SAVED_BYTES_MAX, this.#savedBytes + CALL_BYTES * (1 + matches));
    if (matches === 0) return true;
    text.position = start;
    text.writeBytes(to, 0, length);
    return true;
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
