/**
 * The words of a string, in order. For ASCII text this takes a third of the time of a regular
 * expression. `word-characters.ts` defines what a word is.
 */

import { BEGINS_WORD, IN_WORD, kindOf, MAY_NORMALIZE } from "./word-characters.ts";

const ASCII_END = 0x80;
const BASIC_END = 0x10000;
/** For each ASCII code: 1 if the character is a letter. */
const ASCII_LETTERS = Uint8Array.from({ length: ASCII_END }, (_, code) =>
  /[a-z]/i.test(String.fromCharCode(code)) ? 1 : 0,
);

/** One object is the iterable, the iterator and its result, to avoid allocations. */
export class TextWords implements IterableIterator<string> {
  done = false;
  value = "";
  #text: string;
  #next = 0;
  /** Whether the rest of the text is in NFC. `next` normalizes it only when it may be needed. */
  #isNormalized = false;

  constructor(text: string) {
    this.#text = text;
  }

  [Symbol.iterator](): this {
    return this;
  }

  // Returns itself as the result. It needs a cast, because `IteratorResult` is a union type.
  next(): IteratorResult<string, undefined> {
    let text = this.#text;
    let end = text.length;
    let at = this.#next;
    // The inner loop is only for ASCII, which is nearly all of most texts.
    for (;;) {
      let code = 0;
      for (; at < end; at++) {
        code = text.charCodeAt(at);
        if (code >= ASCII_END || ASCII_LETTERS[code] !== 0) break;
      }
      if (at >= end) {
        this.done = true;
        this.#next = end;
        return this as unknown as IteratorResult<string, undefined>;
      }
      if (code < ASCII_END) break;
      const point = text.codePointAt(at)!;
      if ((kindOf(point) & BEGINS_WORD) !== 0) break;
      at += point < BASIC_END ? 1 : 2;
    }
    let start = at;
    for (;;) {
      let code = 0;
      for (; at < end; at++) {
        code = text.charCodeAt(at);
        if (code >= ASCII_END || ASCII_LETTERS[code] === 0) break;
      }
      if (at >= end || code < ASCII_END) break;
      const point = text.codePointAt(at)!;
      const kind = kindOf(point);
      if ((kind & IN_WORD) === 0) break;
      if ((kind & MAY_NORMALIZE) !== 0 && !this.#isNormalized) {
        // The whole rest of the text is normalized, because most of its words will have such
        // characters.
        text = text.slice(start).normalize();
        this.#text = text;
        this.#isNormalized = true;
        end = text.length;
        start = 0;
        at = 0;
      } else {
        at += point < BASIC_END ? 1 : 2;
      }
    }
    this.#next = at;
    this.value = text.slice(start, at);
    return this as unknown as IteratorResult<string, undefined>;
  }
}
