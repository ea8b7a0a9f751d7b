/**
 * A cutter finds the bytes of substrings while a loop runs. It calls `stop` if strings would be
 * faster, or if a substring has half of a surrogate pair.
 */

import { noteFastPath } from "../../../../../base/fast-paths.ts";
import type { TextBytes } from "../../batches/text-bytes.ts";
import { isSpace } from "../runtime/text-functions.ts";
import { type ByteMatcher, byteMatcher, hasGivenUp, singleOf } from "./byte-matcher.ts";

export type Stop = () => never;

/** A string finds an index that is further into a text faster. */
export const NEAR_BYTES = 128;
/** A slow text costs what so many others save. */
const SLOW_COST = 8;
const DEBT_MAX = 2048 * SLOW_COST;

export abstract class Cutter {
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
  readonly matches: ByteMatcher["matches"];
  readonly #pattern: RegExp;
  readonly #withIndices: RegExp;
  readonly #matcher: ByteMatcher;

  constructor(pattern: RegExp, stop: Stop) {
    super(stop);
    this.#matcher = byteMatcher(pattern)!;
    const { names, matches } = this.#matcher;
    this.places = new Int32Array(2 * names.length);
    this.matches = matches;
    this.#pattern = pattern;
    this.#withIndices = new RegExp(pattern.source, `${pattern.flags}d`);
    noteFastPath("matched bytes", 1);
  }

  /** Whether the matcher takes a text of this length. */
  fits(length: number): boolean {
    return length <= this.#matcher.bytesMax;
  }

  /** Undefined if the text must be a string. */
  #matchBytes(text: TextBytes, start: number, length: number): boolean | undefined {
    if (length < 0) return undefined;
    const isFit = this.fits(length);
    const isFound = isFit && this.matches(text.view, start, start + length, this.places);
    const isSlow = !isFit || hasGivenUp(this.places);
    this.charge(isSlow);
    return isSlow ? undefined : isFound;
  }

  test(text: TextBytes, start: number, length: number): boolean {
    return this.#matchBytes(text, start, length) ?? this.#pattern.test(text.read(start, length)!);
  }

  /** The number of captures with the whole match, or -1 without a match. */
  find(text: TextBytes, start: number, length: number): number {
    const isFound =
      this.#matchBytes(text, start, length) ?? this.#findInString(text.read(start, length), start);
    return isFound ? this.places.length >> 1 : -1;
  }

  #findInString(text: string | undefined, start: number): boolean {
    const match = this.#withIndices.exec(text!);
    if (match && text === undefined) this.stop();
    if (match) this.place(match, start, 0);
    return match !== null;
  }

  /** Sets `places` to those of a match with indices, whose text has this byte at this index. */
  place(match: RegExpExecArray, byte: number, index: number): void {
    for (const [at, range] of match.indices!.entries()) {
      const [before, own] = [match.input.slice(index, range?.[0] ?? 0), match[at] ?? ""];
      if (!own.isWellFormed()) this.stop();
      this.places[2 * at] = byte + Buffer.byteLength(before);
      this.places[2 * at + 1] = range ? Buffer.byteLength(own) : -1;
    }
  }
}

/** `text.replace(pattern, "")` for a prefix or a suffix, as with `/^www\./` or `/^"|"$/g`. */
export class Stripper extends Cutter {
  start = 0;
  readonly #pattern: RegExp;
  readonly #single: RegExp;
  readonly #captures: Captures;

  static takes(pattern: RegExp): boolean {
    const matcher = byteMatcher(singleOf(pattern) ?? pattern);
    return matcher?.isAtEdge === true && !matcher.mayBeEmpty;
  }

  constructor(pattern: RegExp, stop: Stop) {
    super(stop);
    this.#pattern = pattern;
    this.#single = singleOf(pattern) ?? pattern;
    this.#captures = new Captures(this.#single, stop);
  }

  /** Returns the length. */
  strip(text: TextBytes, start: number, length: number): number {
    if (!this.#captures.fits(length)) return this.#stripString(text.read(start, length)!, start);
    const { matches, places } = this.#captures;
    const end = start + length;
    this.charge(false);
    this.start = start;
    while (matches(text.view, start, end, places, this.start)) {
      if (hasGivenUp(places)) return this.#stripString(text.read(start, length)!, start);
      if (places[0] !== start) return places[0]! - this.start;
      this.start += places[1]!;
      if (!this.#pattern.global) break;
    }
    return end - this.start;
  }

  #stripString(text: string, start: number): number {
    this.charge(true);
    const match = this.#single.exec(text);
    const [prefix, rest] = [match?.index === 0 ? match[0] : "", text.replace(this.#pattern, "")];
    if (!rest.isWellFormed()) this.stop();
    this.start = start + Buffer.byteLength(prefix);
    return Buffer.byteLength(rest);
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
