/**
 * Makes the lists and objects of a JSON text that the kernel has validated. `JSON.parse` looks up
 * every name and short string in V8's string table, and needs the text as a string first. Here the
 * names of an object follow a trie of *shapes*, and a generated literal makes the object.
 *
 * What always holds: the value is that of `JSON.parse`, with Python's `NaN` and `Infinity` as
 * numbers, or undefined, and then the caller parses.
 */

import { readAscii } from "../../api/codec/wtf8.ts";
import { viewOf } from "../../base/bytes/byte-views.ts";
import { EXACT_POWERS } from "../../types/decimal.ts";
import { type MakeRow, rowMaker } from "../rows/make-row.ts";

const [SPACE, QUOTE, MINUS, POINT, ZERO, COLON] = [32, 34, 45, 46, 48, 58] as const;
const [OPEN_LIST, BACKSLASH, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT] = [91, 92, 93, 123, 125];
const [LETTER_E, LETTER_F, LETTER_N, LETTER_T, CASE_BIT] = [101, 102, 110, 116, 32] as const;
const CAPITAL_I = 73;

/** So many digits are exact as a double, so one division rounds correctly. */
const DIGITS_MAX = 15;
/** Objects that are used as maps would make shapes without end. */
const [SHAPES_MAX, BRANCHES_MAX, MAKERS_MAX, GAP_BYTES_MAX] = [512, 8, 48, 128];
/** It stops trying after so many more values that it has left than values that it has made. */
const MISSES_MAX = 256;

/** The first properties of an object. */
class Shape {
  readonly names: readonly string[];
  /** The bytes before the last value, from the `{` or `,` to the colon. */
  readonly gap: DataView;
  readonly gapBytes: number;
  readonly longer: Shape[] = [];
  /** The root for the objects within the last value. */
  inner: Shape | undefined;
  make: MakeRow | undefined;
  /** For a root: the values of the object that is being read. */
  readonly values: unknown[] = [];

  constructor(names: readonly string[] = [], gap: Uint8Array = new Uint8Array(0)) {
    this.names = names;
    this.gap = viewOf(gap);
    this.gapBytes = gap.length;
  }
}

export class NestedValues {
  readonly #bytes: Buffer;
  readonly #view: DataView;
  readonly #top = new Shape();
  /** The end of the latest value. */
  #at = 0;
  #shapes = 0;
  #makers = 0;
  #misses = 0;

  /** `bytes` must go on for 128 after each text, since a gap may be compared with these. */
  constructor(bytes: Buffer) {
    this.#bytes = bytes;
    this.#view = viewOf(bytes);
  }

  /** The value that begins here. Undefined if it has a long integer, or too varied names. */
  read(start: number): unknown {
    if (this.#misses === MISSES_MAX) return undefined;
    const value = this.#value(start, this.#top);
    if (value === undefined) this.#misses++;
    else if (this.#misses > 0) this.#misses--;
    return value;
  }

  /** `owner` ends with the property that holds the value. */
  #value(start: number, owner: Shape): unknown {
    const at = this.#afterSpace(start);
    const byte = this.#bytes[at]!;
    if (byte === QUOTE) return this.#text(at);
    if (byte < COLON) return this.#bytes[at + 1] === CAPITAL_I ? this.#word(at) : this.#number(at);
    if (byte === OPEN_LIST) return this.#list(at, owner);
    if (byte === OPEN_OBJECT) {
      owner.inner ??= new Shape();
      return this.#object(at, owner.inner);
    }
    if (byte < LETTER_F) return this.#word(at);
    this.#at = at + (byte === LETTER_F ? 5 : 4);
    return byte === LETTER_N ? null : byte === LETTER_T;
  }

  /** `NaN`, `Infinity` or `-Infinity`. */
  #word(start: number): number {
    const byte = this.#bytes[start];
    const word = byte === MINUS ? -Infinity : byte === CAPITAL_I ? Infinity : Number.NaN;
    this.#at = start + String(word).length;
    return word;
  }

  #afterSpace(start: number): number {
    let at = start;
    while (this.#bytes[at]! <= SPACE) at++;
    return at;
  }

  #list(start: number, owner: Shape): unknown[] | undefined {
    const list: unknown[] = [];
    let at = this.#afterSpace(start + 1);
    if (this.#bytes[at] !== CLOSE_LIST) at = start;
    while (this.#bytes[at] !== CLOSE_LIST) {
      const item = this.#value(at + 1, owner);
      if (item === undefined) return undefined;
      list.push(item);
      at = this.#afterSpace(this.#at);
    }
    this.#at = at + 1;
    return list;
  }

  #object(start: number, root: Shape): object | undefined {
    const { values } = root;
    let shape: Shape | undefined = root;
    let at = this.#afterSpace(start + 1);
    if (this.#bytes[at] !== CLOSE_OBJECT) at = start;
    for (let count = 0; this.#bytes[at] !== CLOSE_OBJECT; count++) {
      shape = this.#known(shape, at) ?? this.#learn(shape, at);
      if (shape === undefined) return undefined;
      const value = this.#value(at + shape.gapBytes, shape);
      if (value === undefined) return undefined;
      values[count] = value;
      at = this.#afterSpace(this.#at);
    }
    this.#at = at + 1;
    if (shape.make === undefined && this.#makers++ < MAKERS_MAX) shape.make = rowMaker(shape.names);
    return shape.make?.(values);
  }

  /** A gap has at least four bytes, so its last word may overlap the one before. */
  #known({ longer }: Shape, at: number): Shape | undefined {
    const view = this.#view;
    for (let branch = 0; branch < longer.length; branch++) {
      const { gap, gapBytes } = longer[branch]!;
      const last = gapBytes - 4;
      let i = 0;
      while (i < last && view.getInt32(at + i, true) === gap.getInt32(i, true)) i += 4;
      if (i >= last && view.getInt32(at + last, true) === gap.getInt32(last, true))
        return longer[branch];
    }
    return undefined;
  }

  #learn({ names, longer }: Shape, at: number): Shape | undefined {
    if (longer.length === BRANCHES_MAX || this.#shapes === SHAPES_MAX) return undefined;
    const name = this.#text(this.#afterSpace(at + 1));
    const end = this.#afterSpace(this.#at) + 1;
    if (end - at > GAP_BYTES_MAX) return undefined;
    this.#shapes++;
    longer.push(new Shape([...names, name], new Uint8Array(this.#bytes.subarray(at, end))));
    return longer.at(-1);
  }

  #text(start: number): string {
    const bytes = this.#bytes;
    let at = start + 1;
    let bits = 0;
    let isEscaped = false;
    for (let byte = bytes[at]!; byte !== QUOTE; byte = bytes[++at]!) {
      bits |= byte;
      if (byte !== BACKSLASH) continue;
      isEscaped = true;
      at++;
    }
    this.#at = at + 1;
    if (isEscaped) return JSON.parse(bytes.toString("utf8", start, at + 1)) as string;
    return bits < 0x80 ? readAscii(bytes, start + 1, at) : bytes.toString("utf8", start + 1, at);
  }

  #number(start: number): number | undefined {
    const bytes = this.#bytes;
    const first = bytes[start] === MINUS ? start + 1 : start;
    let at = first;
    let point = -1;
    let digits = 0;
    for (; ; at++) {
      const digit = bytes[at]! - ZERO;
      if (digit >= 0 && digit <= 9) digits = digits * 10 + digit;
      else if (digit === POINT - ZERO) point = at;
      else break;
    }
    const isLong = at - first > DIGITS_MAX;
    if ((bytes[at]! | CASE_BIT) === LETTER_E) {
      at += 2;
      while ((bytes[at]! - ZERO) >>> 0 <= 9) at++;
    } else if (!isLong) {
      this.#at = at;
      const size = point < 0 ? digits : digits / EXACT_POWERS[at - point - 1]!;
      return first === start ? size : -size;
    } else if (point < 0) return undefined;
    this.#at = at;
    return Number(bytes.toString("latin1", start, at));
  }
}
