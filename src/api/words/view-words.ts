/**
 * Finds the words of a `ByteView` one after the other. `words` falls back to this class if the
 * WebAssembly kernel cannot find them.
 *
 * Text is read character by character. If it is not normalized (NFC), the search continues in a
 * normalized copy.
 */

import { isUtf8 } from "node:buffer";
import { ByteView } from "../../base/bytes/byte-view.ts";
import { BEGINS_WORD, IN_WORD, kindOf, MAY_NORMALIZE } from "./word-characters.ts";

/** The letters of ASCII, by byte. */
export const ASCII_LETTERS: Uint8Array = Uint8Array.from({ length: 256 }, (_, code) =>
  /^[a-z]$/i.test(String.fromCharCode(code)) ? 1 : 0,
);

/** One object is the iterable, the iterator and its result, to avoid allocations. */
export class ViewWords {
  done = false;
  /** All words share one view. */
  readonly value: ByteView;
  #position: number;
  #end: number;
  readonly #table: Uint8Array | undefined;
  /** Whether the remaining bytes were normalized, or turned out to be invalid UTF-8. */
  #isNormalized = false;

  /**
   * `table` has a 1 for each byte that is part of a word, and a 0 for the others. Without a table,
   * the words are the same as those of `TextWords`.
   */
  constructor({ bytes, start, end }: ByteView, table: Uint8Array | undefined) {
    this.value = new ByteView(bytes, start, start);
    this.#position = start;
    this.#end = end;
    this.#table = table;
  }

  [Symbol.iterator](): this {
    return this;
  }

  next(): this {
    const isFound = this.#table === undefined ? this.#findInText() : this.#findByTable(this.#table);
    return isFound ? this : this.return();
  }

  return(): this {
    this.done = true;
    this.#position = this.#end;
    return this;
  }

  #findByTable(table: Uint8Array): boolean {
    const { bytes } = this.value;
    const end = this.#end;
    let at = this.#position;
    while (at < end && table[bytes[at]!] === 0) at++;
    const start = at;
    while (at < end && table[bytes[at]!] === 1) at++;
    return this.#setWord(start, at);
  }

  #findInText(): boolean {
    const { bytes } = this.value;
    const end = this.#end;
    let at = this.#position;
    while (at < end) {
      const character = characterAt(bytes, at, end);
      if ((character & BEGINS_WORD) !== 0) break;
      at += character >> SIZE_SHIFT;
    }
    const start = at;
    while (at < end) {
      const character = characterAt(bytes, at, end);
      if ((character & IN_WORD) === 0) break;
      if ((character & MAY_NORMALIZE) !== 0 && !this.#isNormalized) {
        this.#normalizeFrom(start);
        return this.#findInText();
      }
      at += character >> SIZE_SHIFT;
    }
    return this.#setWord(start, at);
  }

  /**
   * Sets the current word. Returns false for an empty word, which means that the text has ended.
   */
  #setWord(start: number, end: number): boolean {
    this.#position = end;
    this.value.start = start;
    this.value.end = end;
    return end > start;
  }

  /** Normalizes the bytes from `start` on, if they are valid text. */
  #normalizeFrom(start: number): void {
    this.#isNormalized = true;
    this.#position = start;
    const left = this.value.bytes.subarray(start, this.#end);
    if (!isUtf8(left)) return;
    const text = left.toString("utf8");
    const normalized = text.normalize();
    if (normalized === text) return;
    this.value.bytes = Buffer.from(normalized);
    this.#position = 0;
    this.#end = this.value.bytes.length;
  }
}

/** `characterAt` returns `(size in bytes << SIZE_SHIFT) | kind`. */
const SIZE_SHIFT = 4;
/** An invalid byte. It counts as a letter, because its encoding is unknown. */
const INVALID_BYTE = BEGINS_WORD | IN_WORD | (1 << SIZE_SHIFT);
const ASCII_LETTER = INVALID_BYTE;
const OTHER_ASCII = 1 << SIZE_SHIFT;

/** The kind and the size of the character that begins at `at`. */
function characterAt(bytes: Buffer, at: number, end: number): number {
  const lead = bytes[at]!;
  if (lead < 0x80) return ASCII_LETTERS[lead] === 1 ? ASCII_LETTER : OTHER_ASCII;
  if (lead >= 0xe0) return longCharacterAt(bytes, at, end);
  if (lead < 0xc2 || at + 2 > end) return INVALID_BYTE;
  const low = bytes[at + 1]! ^ 0x80;
  return low < 0x40 ? kindOf(((lead & 0x1f) << 6) | low) | (2 << SIZE_SHIFT) : INVALID_BYTE;
}

function longCharacterAt(bytes: Buffer, at: number, end: number): number {
  const lead = bytes[at]!;
  const size = lead < 0xf0 ? 3 : 4;
  if (lead > 0xf4 || at + size > end) return INVALID_BYTE;
  let point = lead & (0x7f >> size);
  for (let i = 1; i < size; i++) {
    const low = bytes[at + i]! ^ 0x80;
    if (low >= 0x40) return INVALID_BYTE;
    point = (point << 6) | low;
  }
  const isSurrogate = point >= 0xd800 && point < 0xe000;
  const isShortest = point >= (size === 3 ? 0x800 : 0x10000);
  if (isSurrogate || !isShortest || point > 0x10ffff) return INVALID_BYTE;
  return kindOf(point) | (size << SIZE_SHIFT);
}
