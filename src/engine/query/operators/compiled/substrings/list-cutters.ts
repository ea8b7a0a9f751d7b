/** The cutters (`cutters.ts`) that give lists of any length. */

import { grown } from "../../../../../base/bytes/key-table.ts";
import type { TextBytes } from "../../batches/text-bytes.ts";
import { type Search, searchFor } from "../runtime/text-functions.ts";
import { byteMatcher, hasGivenUp, singleOf } from "./byte-matcher.ts";
import { Captures, Cutter, type Stop } from "./cutters.ts";
import type { ByteClass } from "./matcher-writer.ts";

/** A longer text may have long parts, whose ends Node finds faster. */
const WORDWISE_BYTES_MAX = 1024;

/** `find` returns the number of parts, up to `countMax`. */
export abstract class Parts extends Cutter {
  places: Int32Array = new Int32Array(64);
  protected readonly countMax: number;

  constructor(countMax: number, stop: Stop) {
    super(stop);
    this.countMax = Math.min(countMax, 2 ** 29);
  }

  abstract find(text: TextBytes, start: number, length: number): number;

  /** Returns whether further parts are read. */
  protected note(index: number, start: number, end: number): boolean {
    if (2 * index === this.places.length) this.places = grown(this.places, 4 * index);
    this.places[2 * index] = start;
    this.places[2 * index + 1] = end - start;
    return index + 1 < this.countMax;
  }
}

/** If the separator is a byte of a class of ASCII, it tests four bytes at a time. */
abstract class Split extends Parts {
  /** A byte plus one of these has its highest bit set from a bound of a range on. */
  readonly #bounds: Int32Array | undefined;
  /** Takes their place if there are more than two ranges, as in `\W`: that bit for each byte. */
  readonly #table: Uint8Array | undefined;
  readonly #isRun: boolean;
  readonly #takesAnyText: boolean;

  constructor(of: ByteClass | undefined, takesAnyText: boolean, countMax: number, stop: Stop) {
    super(countMax, stop);
    const [one, other = one, more] = of?.ranges ?? [];
    const bounds = one && [...one, ...other!];
    this.#table = more && tableOf(of!);
    this.#bounds = bounds && Int32Array.from(bounds, (it) => (128 - it) * 0x01010101);
    this.#isRun = of?.isRun === true;
    this.#takesAnyText = takesAnyText;
    this.places = new Int32Array(2 * (WORDWISE_BYTES_MAX + 1));
  }

  protected abstract findAny(text: TextBytes, start: number, length: number): number;

  find(text: TextBytes, start: number, length: number): number {
    const bounds = this.#bounds;
    const end = (start + length) | 0;
    if (bounds === undefined || length > WORDWISE_BYTES_MAX || end + 4 > text.bytes.length)
      return this.findAny(text, start, length);
    const { view } = text;
    const { places, countMax } = this;
    const isRun = this.#isRun;
    const table = this.#table;
    const a = bounds[0]!;
    const b = bounds[1]!;
    const c = bounds[2]!;
    const d = bounds[3]!;
    let from = start | 0;
    let count = 0;
    let all = 0;
    for (let at = from; at < end && count < countMax; at = (at + 4) | 0) {
      const word = view.getInt32(at, true);
      const low = word & 0x7f7f7f7f;
      const within = table
        ? bitsIn(table, low)
        : ((low + a) & ~(low + b)) | ((low + c) & ~(low + d));
      let hits = within & ~word & 0x80808080;
      all |= word;
      for (; hits !== 0; hits &= hits - 1) {
        const found = (at + ((31 - Math.clz32(hits ^ (hits - 1))) >> 3)) | 0;
        if (found >= end) break;
        places[count << 1] = from;
        places[(count << 1) | 1] = found - from;
        if (found > from || count === 0 || isRun === false) count = (count + 1) | 0;
        from = (found + 1) | 0;
      }
    }
    if ((all & 0x80808080) !== 0 && !this.#takesAnyText) return this.findAny(text, start, length);
    this.charge(false);
    places[count << 1] = from;
    places[(count << 1) | 1] = end - from;
    return Math.min(countMax, count + 1);
  }
}

function tableOf({ ranges }: ByteClass): Uint8Array {
  const table = new Uint8Array(0x80);
  for (const [first, end] of ranges) table.fill(0x80, first, end);
  return table;
}

/** The entries for the four bytes of a word, each in the place of its byte. */
function bitsIn(table: Uint8Array, word: number): number {
  const low = table[word & 0xff]! | (table[(word >> 8) & 0xff]! << 8);
  return low | (table[(word >> 16) & 0xff]! << 16) | (table[word >> 24]! << 24);
}

export class PartsByText extends Split {
  readonly #search: Search;
  readonly #separatorBytes: number;

  constructor(separator: string, countMax: number, stop: Stop) {
    const bytes = Buffer.from(separator);
    const only: ByteClass = { ranges: [[bytes[0]!, bytes[0]! + 1]], isRun: false };
    super(bytes.length === 1 ? only : undefined, true, countMax, stop);
    this.#search = searchFor(bytes);
    this.#separatorBytes = bytes.length;
  }

  protected findAny(text: TextBytes, start: number, length: number): number {
    const { bytes } = text;
    const end = start + length;
    for (let from = start, count = 0; ;) {
      const found = this.#search(bytes, from, end);
      if (!this.note(count++, from, found < 0 ? end : found) || found < 0) return count;
      from = found + this.#separatorBytes;
    }
  }
}

export class PartsByPattern extends Split {
  readonly #separator: Captures;
  /** With it, `split` also gives the separators. */
  readonly #capturing: RegExp;

  constructor(separator: RegExp, countMax: number, stop: Stop) {
    super(byteMatcher(separator)!.onlyClass, false, countMax, stop);
    this.#separator = new Captures(separator, stop);
    this.#capturing = new RegExp(`(${separator.source})`, separator.flags);
  }

  protected findAny(text: TextBytes, start: number, length: number): number {
    if (!this.#separator.fits(length)) return this.#findInString(text.read(start, length)!, start);
    this.charge(false);
    const { matches, places } = this.#separator;
    const end = start + length;
    for (let from = start, count = 0; ; from = places[0]! + places[1]!) {
      const isFound = matches(text.view, from, end, places);
      if (hasGivenUp(places)) return this.#findInString(text.read(start, length)!, start);
      if (!this.note(count++, from, isFound ? places[0]! : end) || !isFound) return count;
    }
  }

  #findInString(text: string, start: number): number {
    let [from, count] = [start, 0];
    this.charge(true);
    for (const [at, part] of text.split(this.#capturing).entries()) {
      if (!part.isWellFormed()) this.stop();
      const end = from + Buffer.byteLength(part);
      if (at % 2 === 0 && !this.note(count++, from, end)) break;
      from = end;
    }
    return count;
  }
}

/** Parts that are taken from another list. */
export class KeptParts {
  places: Int32Array = new Int32Array(64);

  set(index: number, start: number, length: number): void {
    if (2 * index === this.places.length) this.places = grown(this.places, 4 * index);
    this.places[2 * index] = start;
    this.places[2 * index + 1] = length;
  }

  /** The method of arrays, for whole numbers. Returns the length. */
  slice(places: Int32Array, first: number, count: number, from = 0, to: number = count): number {
    const end = first + (to < 0 ? count + to : Math.min(to, count));
    let kept = 0;
    for (let at = first + (from < 0 ? Math.max(0, count + from) : from); at < end; at++)
      this.set(kept++, places[2 * at]!, places[2 * at + 1]!);
    return kept;
  }
}

/** The matches of a global pattern. Each is a list in `captures`, or without these its text. */
export class Matches extends Parts {
  readonly captures: KeptParts | undefined;
  readonly #single: Captures;
  readonly #pattern: RegExp;
  readonly #withIndices: RegExp;

  constructor(pattern: RegExp, hasCaptures: boolean, stop: Stop) {
    super(Infinity, stop);
    this.captures = hasCaptures ? new KeptParts() : undefined;
    this.#single = new Captures(singleOf(pattern)!, stop);
    this.#pattern = pattern;
    this.#withIndices = new RegExp(pattern.source, `${pattern.flags}d`);
  }

  /** Without captures, it is -1 if there is no match. */
  find(text: TextBytes, start: number, length: number): number {
    if (this.#pattern.lastIndex !== 0) this.stop();
    const count =
      this.#findInBytes(text, start, length) ??
      this.#findInString(text.read(start, length)!, start);
    return count > 0 || this.captures ? count : -1;
  }

  #findInBytes({ view }: TextBytes, start: number, length: number): number | undefined {
    if (!this.#single.fits(length)) return undefined;
    const { matches, places } = this.#single;
    const end = start + length;
    let count = 0;
    for (let at = start; matches(view, start, end, places, at); at = places[0]! + places[1]!) {
      if (hasGivenUp(places)) return undefined;
      this.#add(count++, places);
    }
    this.charge(false);
    return count;
  }

  #add(index: number, places: Int32Array): void {
    const { captures } = this;
    if (captures === undefined) return void this.note(index, places[0]!, places[0]! + places[1]!);
    const size = places.length >> 1;
    this.note(index, index * size, (index + 1) * size);
    for (let at = 0; at < size; at++)
      captures.set(index * size + at, places[2 * at]!, places[2 * at + 1]!);
  }

  #findInString(text: string, start: number): number {
    const single = this.#single;
    let [count, byte, index] = [0, start, 0];
    this.charge(true);
    for (const match of text.matchAll(this.#withIndices)) {
      // Such a text is slow for each of its matches.
      this.charge(true);
      single.place(match, byte, index);
      this.#add(count++, single.places);
      [byte, index] = [single.places[0]!, match.index];
    }
    return count;
  }
}

/** `join`. Mostly the parts lie in the text as they are joined. */
export function joinParts(
  text: TextBytes,
  places: Int32Array,
  first: number,
  count: number,
  separator: string,
): string {
  const code = separator.length === 1 ? separator.charCodeAt(0) : 0x80;
  let joined = "";
  for (let at = 2 * first, last = 2 * (first + count - 1); at <= last; at += 2) {
    const start = places[at]!;
    let end = start + places[at + 1]!;
    for (; at < last && end >= start && code < 0x80 && text.bytes[end] === code; at += 2) {
      if (places[at + 2] !== end + 1 || places[at + 3]! < 0) break;
      end += 1 + places[at + 3]!;
    }
    joined += (text.read(start, end - start) ?? "") + (at < last ? separator : "");
  }
  return joined;
}
