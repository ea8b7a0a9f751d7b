/**
 * Collects computed texts as a dictionary column, for as long as few of them differ. Groups and
 * later expressions then work on codes.
 */

import { BATCH_ROWS_MAX, type Column, type TextColumn } from "../../../../api/batch.ts";
import { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { KeyTable } from "../../../../base/bytes/key-table.ts";
import { interned } from "../../../../base/compiled.ts";
import { SHORT_BYTES_MAX, ShortTexts } from "./short-texts.ts";
import type { TextBytes } from "./text-bytes.ts";

const CHARS_MAX = 64;
/** A `Map` interns each new string that it looks up, which takes longer than hashing so many. */
const HASHED_CHARS_MAX = 12;
/** More of them are copied faster than they are looked up. */
const SUBSTRINGS_MAX = 4096;
/** An entry takes a microsecond, so these decide whether further ones are worth it. */
const JUDGED_ENTRIES = 1024;
const SHORT_BITS = 13;
/** See `codeOfParts`. */
export const PARTS_MAX = 3;
/** The parts of a text are remembered after its template, and before its code. */
const NOTED = 2 + PARTS_MAX;

export const NOTED_PERIODS = 16_384;

export class ResultDictionary {
  readonly codes: Int32Array = new Int32Array(BATCH_ROWS_MAX);
  /** Set once a value did not fit. */
  isFull = false;
  readonly #byText = new Map<unknown, number>();
  /** The texts that have come as bytes, and their codes. */
  readonly #byBytes = new KeyTable();
  readonly #codesByBytes: number[] = [];
  #short: ShortTexts | undefined;
  readonly #byEntry = new WeakMap<Int32Array, Map<object, Int32Array>>();
  readonly #byPeriod = new WeakMap<object, Float64Array>();
  readonly #lastTexts: unknown[];
  readonly #lastCodes: Int32Array;
  #lastParts: unknown[] | undefined;
  readonly #texts: (string | undefined)[] = [];
  readonly #bytes = new ByteWriter();
  readonly #places: Int32Array;
  #column: TextColumn | undefined;
  #followsDictionary = false;

  /** `entriesMax` is a power of two. */
  constructor(entriesMax = 16_384) {
    this.#lastTexts = new Array(entriesMax).fill("");
    this.#lastCodes = new Int32Array(entriesMax).fill(-1);
    this.#places = new Int32Array(2 * entriesMax);
  }

  /** Throws if the value does not fit. */
  codeOf(text: unknown): number {
    if (typeof text !== "string" || text.length > HASHED_CHARS_MAX) return this.#find(text);
    let hash = 0;
    for (let i = 0; i < text.length; i++) hash = Math.imul(hash + text.charCodeAt(i), 0x9e3779b1);
    return this.codeBy(hash >>> 16, text);
  }

  #find(text: unknown): number {
    return this.#byText.get(text) ?? this.#add(text);
  }

  /** The same for a text that is bytes. */
  codeOfBytes(text: TextBytes, start: number, length: number): number {
    if (length < 0) return this.codeOf(undefined);
    if (length === 0 || length > SHORT_BYTES_MAX) return this.#codeOfAnyBytes(text, start, length);
    this.#short ??= new ShortTexts(SHORT_BITS);
    const code = this.#short.find(text.view, start, length);
    return code < 0 ? this.#short.note(this.#codeOfAnyBytes(text, start, length)) : code;
  }

  #codeOfAnyBytes(text: TextBytes, start: number, length: number): number {
    const number = this.#byBytes.add(text.bytes, start + length, start);
    if (number === SUBSTRINGS_MAX) this.#refuse();
    if (number === this.#codesByBytes.length)
      this.#codesByBytes.push(this.codeOf(text.read(start, length)));
    return this.#codesByBytes[number]!;
  }

  /**
   * For a text that follows from an entry of the dictionary with these places: by entry, its code
   * plus 1, which the caller notes. `outcome` stands for how the text is made.
   */
  codesByEntry(places: Int32Array, outcome: object): Int32Array {
    this.#followsDictionary = true;
    if (!this.#byEntry.has(places)) this.#byEntry.set(places, new Map());
    const tables = this.#byEntry.get(places)!;
    if (!tables.has(outcome)) tables.set(outcome, new Int32Array(places.length / 2));
    return tables.get(outcome)!;
  }

  /** The same for a text that follows from a day or another period: pairs of that and its code. */
  codesByPeriod(outcome: object): Float64Array {
    if (!this.#byPeriod.has(outcome))
      this.#byPeriod.set(outcome, new Float64Array(2 * NOTED_PERIODS).fill(Number.NaN));
    return this.#byPeriod.get(outcome)!;
  }

  /** As `codeOf` without hashing, for a text that mostly follows from `key`. */
  codeBy(key: number, text: unknown): number {
    const place = key & (this.#lastCodes.length - 1);
    if (this.#lastTexts[place] !== text || this.#lastCodes[place]! < 0) {
      this.#lastCodes[place] = this.#find(text);
      this.#lastTexts[place] = text;
    }
    return this.#lastCodes[place]!;
  }

  /**
   * For a text that follows from these primitives: the code that was last noted for them, or -1.
   * `key` is an integer that mostly follows from them too. The loops of several layouts share a
   * dictionary, so `template` stands for how the text is made.
   */
  codeOfParts(key: number, template: object, a: unknown, b: unknown, c: unknown): number {
    const noted = this.#lastParts;
    if (noted === undefined) return -1;
    for (let at = this.#placeOf(key), left = 2; left > 0; left--, at += NOTED)
      if (
        noted[at] === template &&
        noted[at + 1] === a &&
        noted[at + 2] === b &&
        noted[at + 3] === c
      )
        return noted[at + NOTED - 1] as number;
    return -1;
  }

  /** As `codeOf`. `parts` are the template, and those of `codeOfParts`. */
  noteParts(text: unknown, key: number, ...parts: unknown[]): number {
    const code = this.codeOf(text);
    this.#lastParts ??= new Array(NOTED * (this.#lastCodes.length + 1)).fill(undefined);
    const noted = this.#lastParts;
    const first = this.#placeOf(key);
    if (noted[first] !== undefined)
      for (let at = first; at < first + NOTED; at++) noted[at + NOTED] = noted[at];
    for (let at = 0; at < parts.length; at++) noted[first + at] = parts[at];
    noted[first + NOTED - 1] = code;
    return code;
  }

  /** The first of the two places that a key may have in `#lastParts`. */
  #placeOf(key: number): number {
    return NOTED * ((Math.imul(key, 0x9e3779b1) >>> 16) & (this.#lastCodes.length - 1));
  }

  #refuse(): never {
    this.isFull = true;
    throw new RangeError("The dictionary is full.");
  }

  #add(text: unknown): number {
    const { size } = this.#byText;
    const fits =
      text === undefined ||
      text === null ||
      (typeof text === "string" && text.length <= CHARS_MAX && text.isWellFormed());
    if (!fits || size === this.#lastCodes.length) this.#refuse();
    if (size === JUDGED_ENTRIES && this.isTooVaried) this.#refuse();
    const [bytes, start] = [this.#bytes, this.#bytes.position];
    const own = typeof text === "string" ? interned(text) : undefined;
    bytes.writeText(own ?? "");
    this.#byText.set(own ?? text, size);
    this.#texts.push(own);
    this.#places[2 * size] = start;
    this.#places[2 * size + 1] = own === undefined ? -1 : bytes.position - start;
    // A dictionary that was handed on never changes.
    this.#column = undefined;
    return size;
  }

  /**
   * Whether it would overflow, by Chao's lower bound from the texts that `codes` has once and
   * twice. The entries of another dictionary may just come in turn.
   */
  get isTooVaried(): boolean {
    const [counts, { codes }] = [new Int32Array(this.#texts.length), this];
    for (let row = 0; row < codes.length; row++) if (codes[row]! > 0) counts[codes[row]!]!++;
    const seen = (times: number) => counts.filter((it) => it === times).length;
    return (
      !this.#followsDictionary && seen(1) ** 2 / (2 * seen(2) + 2) > 2 * this.#lastCodes.length
    );
  }

  /** It has `undefined` for null. */
  texts(): TextColumn {
    this.#column ??= this.#encode();
    return { ...this.#column };
  }

  take(): Column {
    const [nonNull, { codes }, ofNull] = [this.texts(), this, this.#byText.get(null)];
    if (ofNull === undefined) return nonNull;
    const at = (row: number) => (codes[row] === ofNull ? null : nonNull.at(row));
    return { kind: "values", at, isPrimitive: true, nonNull };
  }

  #encode(): TextColumn {
    const [texts, { codes }] = [this.#texts, this];
    return {
      kind: "text",
      bytes: this.#bytes.written(),
      places: this.#places.subarray(0, 2 * texts.length),
      codes,
      at: (row) => texts[codes[row]!],
    };
  }
}
