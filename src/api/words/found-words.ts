/**
 * Iterates over the words that a WebAssembly kernel has found in ASCII text
 * (`kernels/word-finder.ts`). The kernel also looks up each word in the combiner's hash table, and
 * returns the index of the word's running total. So `emit` can count a repeated word without
 * another lookup.
 *
 * What always holds: if the kernel searches another text before this one is finished, as in nested
 * loops, JavaScript reads the rest of this text.
 */

import { ByteView } from "../../base/bytes/byte-view.ts";
import { FOUND_FIELDS } from "../../kernels/table-places.ts";
import type { WordFinder } from "../../kernels/word-finder.ts";
import { forgetWord, type KnownWord, lastLine, lastWord, noteWord } from "./known-text.ts";
import { TextWords } from "./text-words.ts";
import { ASCII_LETTERS, ViewWords } from "./view-words.ts";

/** The value of `#version` before the kernel has searched, and while JavaScript reads the words. */
const NOT_FOUND = -1;

/** One object is the iterable, the iterator and its result, to avoid allocations. */
export class FoundWords implements KnownWord {
  done = false;
  /** The current word. If the text is a `ByteView`, one view is reused for all its words. */
  value: string | ByteView | undefined = undefined;
  bytes: Buffer;
  end: number;
  /** The index of the current word in `finder.found`. */
  index = -1;
  readonly #text: string | undefined;
  readonly #table: Uint8Array | undefined;
  readonly finder: WordFinder;
  /** `#next` is valid only while `finder.version` has this value. */
  #version = NOT_FOUND;
  #next = 0;
  #textStart = 0;
  #textEnd = 0;
  /** Iterates over the remaining words, if JavaScript reads them. */
  #fallback: Iterator<string | ByteView> | undefined;

  /** `table` marks the bytes that words consist of. Without it, words consist of letters. */
  constructor(finder: WordFinder, text: string | ByteView, table?: Uint8Array) {
    this.finder = finder;
    this.#table = table;
    if (typeof text === "string") {
      this.#text = text;
      this.bytes = finder.buffer;
      this.end = 0;
    } else {
      this.#text = undefined;
      this.bytes = text.bytes as Buffer;
      this.end = text.end;
      this.#textStart = text.start;
      this.#textEnd = text.end;
    }
  }

  [Symbol.iterator](): this {
    return this;
  }

  next(): this {
    const finder = this.finder;
    if (this.#version !== finder.version) return this.#nextSlowly();
    const { found } = finder;
    const at = this.#next;
    const start = found[at]!;
    if (start >= this.#textEnd) return this.return();
    const end = found[at + 1]!;
    this.index = at;
    this.#next = at + FOUND_FIELDS;
    this.end = end;
    const text = this.#text;
    if (text === undefined) {
      const view = this.value as ByteView;
      view.start = start;
      view.end = end;
      return this;
    }
    this.value = text.slice(start - this.#textStart, end - this.#textStart);
    return this;
  }

  return(): this {
    this.done = true;
    this.#version = NOT_FOUND;
    return this;
  }

  /**
   * Finds the words. Returns the index of the first word in `finder.found`, or -1 if the caller
   * must read the words with `next`.
   */
  find(): number {
    if (this.#version !== NOT_FOUND || this.#fallback !== undefined || this.done) return -1;
    const finder = this.finder;
    const text = this.#text;
    const table = this.#table ?? ASCII_LETTERS;
    let first: number;
    // This search may overwrite the bytes of `lastWord`, and its entry in `finder.found`.
    forgetWord();
    if (text === undefined) {
      first = finder.findInBlock(this.#textStart, this.#textEnd, table, this.#table === undefined);
    } else if (text === lastLine.value && lastLine.bytes === finder.block) {
      this.#textStart = lastLine.start;
      this.#textEnd = lastLine.end;
      first = finder.findInBlock(lastLine.start, lastLine.end, table, true);
    } else {
      this.#textStart = 0;
      this.#textEnd = text.length;
      first = finder.findInText(text, table);
    }
    if (first === -1) {
      this.#readInJavaScript(0);
      return -1;
    }
    this.bytes = finder.buffer;
    this.#version = finder.version;
    this.#next = first;
    return first;
  }

  get start(): number {
    return this.finder.found[this.index]!;
  }

  get totalIndex(): number {
    return this.finder.found[this.index + 2]!;
  }

  get tableVersion(): number {
    return this.finder.tableVersion;
  }

  /** The length of the text, if it is a string. */
  get textLength(): number | undefined {
    return this.#text?.length;
  }

  /** The end of the text in `bytes`. */
  get textEnd(): number {
    return this.#textEnd;
  }

  /** The slow path of `next`: the finder has not searched this text yet, or has moved on. */
  #nextSlowly(): this {
    if (this.done) return this;
    if (this.#fallback === undefined) {
      if (this.#version !== NOT_FOUND) {
        this.#readInJavaScript(this.end - this.#textStart);
      } else if (this.find() !== -1) {
        if (this.#text === undefined) this.value = new ByteView(this.bytes, 0, 0);
        noteWord(this);
        return this.next();
      }
    }
    const { done, value } = this.#fallback!.next();
    if (done === true) return this.return();
    this.value = value;
    return this;
  }

  /** Switches to JavaScript for the words from this index of the text on. */
  #readInJavaScript(from: number): void {
    if (lastWord === this) forgetWord();
    this.#version = NOT_FOUND;
    const text = this.#text;
    if (text !== undefined) {
      this.#fallback = new TextWords(text.slice(from));
    } else {
      const rest = new ByteView(this.bytes, this.#textStart + from, this.#textEnd);
      this.#fallback = new ViewWords(rest, this.#table) as unknown as Iterator<ByteView>;
    }
  }
}
