/**
 * Find the bytes of substrings while a loop runs. Each leaves starts and lengths in its `places`.
 * It calls `stop` if strings would be faster, or if a substring has half of a surrogate pair.
 */

import { isWellFormed } from "../../../../../api/codec/wtf8.ts";
import { grown } from "../../../../../base/bytes/key-table.ts";
import { noteFastPath } from "../../../../../base/fast-paths.ts";
import { isSpace, type Search, searchFor } from "../runtime/text-functions.ts";
import { type AsciiMatcher, asciiMatcher } from "./ascii-matcher.ts";
import type { TextBytes } from "./text-bytes.ts";

type Stop = () => never;

/** V8 skips through a longer text faster, and a repeated group would take much of the stack. */
const MATCHED_BYTES_MAX = 1024;
/** A match with indices costs what so many matches on bytes save. */
const SLOW_MATCH_COST = 8;
const DEBT_MAX = 2048 * SLOW_MATCH_COST;

export class Captures {
  readonly places: Int32Array;
  readonly matches: AsciiMatcher["matches"];
  readonly #pattern: RegExp;
  readonly #withIndices: RegExp;
  readonly #stop: Stop;
  #debt = 0;

  constructor(pattern: RegExp, stop: Stop) {
    const { names, matches } = asciiMatcher(pattern)!;
    this.places = new Int32Array(2 * names.length);
    this.matches = matches;
    this.#pattern = pattern;
    this.#withIndices = new RegExp(pattern.source, `${pattern.flags}d`);
    this.#stop = stop;
    noteFastPath("matched bytes", 1);
  }

  /** Whether the matcher takes this text. */
  takes(text: TextBytes, start: number, length: number): boolean {
    const isFit = length <= MATCHED_BYTES_MAX && text.isAscii(start, start + length);
    this.#debt = isFit ? Math.max(0, this.#debt - 1) : this.#debt + SLOW_MATCH_COST;
    if (this.#debt > DEBT_MAX) this.#stop();
    return isFit && length >= 0;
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
    return isFound ? this.places.length >> 1 : -1;
  }

  #findInString(text: string | undefined, start: number): boolean {
    const match = this.#withIndices.exec(text!);
    for (const [at, range] of match?.indices?.entries() ?? []) {
      const [before, own] = [text?.slice(0, range?.[0] ?? 0), match![at] ?? ""];
      if (before === undefined || !isWellFormed.call(own)) return this.#stop();
      this.places[2 * at] = start + Buffer.byteLength(before);
      this.places[2 * at + 1] = range ? Buffer.byteLength(own) : -1;
    }
    return match !== null;
  }
}

/** `find` returns the number of parts, up to `countMax`. */
export abstract class Parts {
  places: Int32Array = new Int32Array(64);
  readonly #countMax: number;

  constructor(countMax: number) {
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

  constructor(separator: string, countMax: number) {
    super(countMax);
    this.#search = searchFor(Buffer.from(separator));
    this.#separatorBytes = Buffer.byteLength(separator);
  }

  find({ bytes }: TextBytes, start: number, length: number): number {
    const end = start + length;
    for (let from = start, count = 0; ; ) {
      const found = this.#search(bytes, from, end);
      if (!this.note(count++, from, found < 0 ? end : found) || found < 0) return count;
      from = found + this.#separatorBytes;
    }
  }
}

export class PartsByPattern extends Parts {
  readonly #separator: Captures;
  /** With it, `split` also gives the separators. */
  readonly #capturing: RegExp;
  readonly #stop: Stop;

  constructor(separator: RegExp, countMax: number, stop: Stop) {
    super(countMax);
    this.#separator = new Captures(separator, stop);
    this.#capturing = new RegExp(`(${separator.source})`, separator.flags);
    this.#stop = stop;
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
      if (!isWellFormed.call(part)) this.#stop();
      const end = from + Buffer.byteLength(part);
      if (at % 2 === 0 && !this.note(count++, from, end)) break;
      from = end;
    }
    return count;
  }
}

/** The methods of strings with these names. Each returns the length. */
export class Range {
  start = 0;
  readonly #stop: Stop;

  constructor(stop: Stop) {
    this.#stop = stop;
  }

  slice(text: TextBytes, start: number, length: number, from = 0, to?: number): number {
    const end = start + length;
    const first = text.offsetOf(start, end, Math.trunc(from) || 0);
    const last = to === undefined ? end : text.offsetOf(start, end, Math.trunc(to) || 0);
    if (first < 0 || last < 0) this.#stop();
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
    if (first === end || (bytes[first]! | bytes[end - 1]!) < 0x80) return end - first;
    const whole = text.read(first, end - first)!;
    const trimmed = whole.trim();
    if (trimmed.length === whole.length) return end - first;
    this.start = end - Buffer.byteLength(whole.trimStart());
    return Buffer.byteLength(trimmed);
  }
}
