/**
 * A cutter finds the bytes of substrings while a loop runs. It calls `stop` if strings would be
 * faster, or if a substring has half of a surrogate pair.
 */

import { isWellFormed } from "../../../../../api/codec/wtf8.ts";
import { grown } from "../../../../../base/bytes/key-table.ts";
import { noteFastPath } from "../../../../../base/fast-paths.ts";
import type { TextBytes } from "../../batches/text-bytes.ts";
import { isSpace, type Search, searchFor } from "../runtime/text-functions.ts";
import { type AsciiMatcher, asciiMatcher } from "./ascii-matcher.ts";

type Stop = () => never;

/** V8 finds a place that is further into a text faster. */
export const NEAR_BYTES = 128;
/** A longer text may have long parts, whose ends Node finds faster. */
const WORDWISE_BYTES_MAX = 1024;
/** A slow text costs what so many others save. */
const SLOW_COST = 8;
const DEBT_MAX = 2048 * SLOW_COST;

abstract class Cutter {
  protected readonly stop: Stop;
  #debt = 0;

  constructor(stop: Stop) {
    this.stop = stop;
  }

  protected charge(isSlow: boolean): void {
    if (isSlow) this.#debt += SLOW_COST;
    else if (this.#debt > 0) this.#debt--;
    if (this.#debt > DEBT_MAX) this.stop();
  }
}

export class Captures extends Cutter {
  readonly places: Int32Array;
  readonly matches: AsciiMatcher["matches"];
  readonly #pattern: RegExp;
  readonly #withIndices: RegExp;
  readonly #matcher: AsciiMatcher;
  /** Known from the first text beyond ASCII on. */
  #takesAnyText: boolean | undefined;

  constructor(pattern: RegExp, stop: Stop) {
    super(stop);
    this.#matcher = asciiMatcher(pattern)!;
    const { names, matches } = this.#matcher;
    this.places = new Int32Array(2 * names.length);
    this.matches = matches;
    this.#pattern = pattern;
    this.#withIndices = new RegExp(pattern.source, `${pattern.flags}d`);
    noteFastPath("matched bytes", 1);
  }

  /** Whether the matcher takes this text. */
  takes(text: TextBytes, start: number, length: number): boolean {
    const isFit =
      length <= this.#matcher.bytesMax &&
      (this.#takesAnyText || text.isAscii(start, start + length) || this.#askMatcher());
    this.charge(!isFit);
    return isFit && length >= 0;
  }

  #askMatcher(): boolean {
    this.#takesAnyText ??= this.#matcher.takesAnyText();
    return this.#takesAnyText;
  }

  test(text: TextBytes, start: number, length: number): boolean {
    return this.takes(text, start, length)
      ? this.matches(text.view, start, start + length, this.places)
      : this.#pattern.test(text.read(start, length)!);
  }

  /** The number of captures with the whole match, or -1 without a match. */
  find(text: TextBytes, start: number, length: number): number {
    const isFound = this.takes(text, start, length)
      ? this.matches(text.view, start, start + length, this.places)
      : this.#findInString(text.read(start, length), start);
    if (!this.#matcher.isAnchored && (isFound ? this.places[0]! - start : length) > NEAR_BYTES)
      this.charge(true);
    return isFound ? this.places.length >> 1 : -1;
  }

  #findInString(text: string | undefined, start: number): boolean {
    const match = this.#withIndices.exec(text!);
    for (const [at, range] of match?.indices?.entries() ?? []) {
      const [before, own] = [text?.slice(0, range?.[0] ?? 0), match![at] ?? ""];
      if (before === undefined || !isWellFormed.call(own)) return this.stop();
      this.places[2 * at] = start + Buffer.byteLength(before);
      this.places[2 * at + 1] = range ? Buffer.byteLength(own) : -1;
    }
    return match !== null;
  }
}

/** `find` returns the number of parts, up to `countMax`. */
export abstract class Parts extends Cutter {
  places: Int32Array = new Int32Array(64);
  readonly #countMax: number;

  constructor(countMax: number, stop: Stop) {
    super(stop);
    this.#countMax = Math.min(countMax, 2 ** 29);
  }

  abstract find(text: TextBytes, start: number, length: number): number;

  /** Returns whether further parts are read. */
  protected note(index: number, start: number, end: number): boolean {
    if (2 * index === this.places.length) this.places = grown(this.places, 4 * index);
    this.places[2 * index] = start;
    this.places[2 * index + 1] = end - start;
    return index + 1 < this.#countMax;
  }
}

export class PartsByText extends Parts {
  readonly #search: Search;
  readonly #separatorBytes: number;
  /** Its first byte, four times. */
  readonly #word: number;

  constructor(separator: string, countMax: number, stop: Stop) {
    super(countMax, stop);
    this.#search = searchFor(Buffer.from(separator));
    this.#separatorBytes = Buffer.byteLength(separator);
    this.#word = Math.imul(Buffer.from(separator)[0]!, 0x01010101);
  }

  find(text: TextBytes, start: number, length: number): number {
    // Each part beyond ASCII would be decoded alone.
    this.charge(!text.isAscii(start, start + Math.min(length, NEAR_BYTES / 4)));
    const { bytes } = text;
    const end = start + length;
    if (this.#separatorBytes === 1 && length <= WORDWISE_BYTES_MAX && end + 4 <= bytes.length)
      return this.#findByWords(text.view, start, end);
    for (let from = start, count = 0; ; ) {
      const found = this.#search(bytes, from, end);
      if (!this.note(count++, from, found < 0 ? end : found) || found < 0) return count;
      from = found + this.#separatorBytes;
    }
  }

  /** Compares four bytes at a time. */
  #findByWords(view: DataView, start: number, end: number): number {
    const separators = this.#word | 0;
    let from = start;
    let count = 0;
    for (let at = start; at < end; at += 4) {
      const word = view.getInt32(at, true) ^ separators;
      let zeros = ~(((word & 0x7f7f7f7f) + 0x7f7f7f7f) | word | 0x7f7f7f7f);
      for (; zeros !== 0; zeros &= zeros - 1) {
        const found = at + ((31 - Math.clz32(zeros ^ (zeros - 1))) >> 3);
        if (found >= end) break;
        if (!this.note(count++, from, found)) return count;
        from = found + 1;
      }
    }
    this.note(count, from, end);
    return count + 1;
  }
}

export class PartsByPattern extends Parts {
  readonly #separator: Captures;
  /** With it, `split` also gives the separators. */
  readonly #capturing: RegExp;

  constructor(separator: RegExp, countMax: number, stop: Stop) {
    super(countMax, stop);
    this.#separator = new Captures(separator, stop);
    this.#capturing = new RegExp(`(${separator.source})`, separator.flags);
  }

  find(text: TextBytes, start: number, length: number): number {
    if (!this.#separator.takes(text, start, length))
      return this.#findInString(text.read(start, length)!, start);
    const { matches, places } = this.#separator;
    const end = start + length;
    for (let from = start, count = 0; ; from = places[0]! + places[1]!) {
      const isFound = matches(text.view, from, end, places);
      if (!this.note(count++, from, isFound ? places[0]! : end) || !isFound) return count;
    }
  }

  #findInString(text: string, start: number): number {
    let [from, count] = [start, 0];
    for (const [at, part] of text.split(this.#capturing).entries()) {
      if (!isWellFormed.call(part)) this.stop();
      const end = from + Buffer.byteLength(part);
      if (at % 2 === 0 && !this.note(count++, from, end)) break;
      from = end;
    }
    return count;
  }
}

/** The methods of strings with these names. Each returns the length. */
export class Range extends Cutter {
  start = 0;

  slice(text: TextBytes, start: number, length: number, from = 0, to?: number): number {
    const end = start + length;
    const first = text.offsetOf(start, end, Math.trunc(from) || 0);
    const last = to === undefined ? end : text.offsetOf(start, end, Math.trunc(to) || 0);
    if (first < 0 || last < 0) this.stop();
    this.charge(Math.min(length, Math.abs(from) + Math.abs(to ?? 0)) > NEAR_BYTES);
    this.start = first;
    return Math.max(0, last - first);
  }

  substring(text: TextBytes, start: number, length: number, from = 0, to?: number): number {
    const one = Math.max(from || 0, 0);
    if (to === undefined) return this.slice(text, start, length, one);
    const other = Math.max(to || 0, 0);
    return this.slice(text, start, length, Math.min(one, other), Math.max(one, other));
  }

  trim(text: TextBytes, start: number, length: number): number {
    const { bytes } = text;
    let first = start;
    let end = start + length;
    while (first < end && isSpace(bytes[first]!)) first++;
    while (first < end && isSpace(bytes[end - 1]!)) end--;
    this.start = first;
    const isDone = first === end || (bytes[first]! | bytes[end - 1]!) < 0x80;
    this.charge(!isDone);
    if (isDone) return end - first;
    const whole = text.read(first, end - first)!;
    const trimmed = whole.trim();
    if (trimmed.length === whole.length) return end - first;
    this.start = end - Buffer.byteLength(whole.trimStart());
    return Buffer.byteLength(trimmed);
  }
}
