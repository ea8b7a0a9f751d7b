/**
 * Texts of a page or a dictionary, as the bytes that the file has. A string is made when somebody
 * asks for it, and for a dictionary only once.
 */

import { constants, isAscii, isUtf8 } from "node:buffer";
import type { TextColumn } from "../../api/batch.ts";
import { kernelOf } from "../../kernels/page-memory.ts";
import type { ByteArrays } from "./pages/decode-values.ts";

/** V8 copies a shorter part of a string. A longer one would keep the whole string in memory. */
const SLICE_CHARS_MAX = 12;
/** A call of Node takes about as long as to copy so many bytes into a string. */
const CALL_BYTES = 512;
/** Longer texts that follow each other are cut from a string of this size. */
const WINDOW_BYTES = 1024;

export class Texts {
  readonly bytes: Buffer;
  /** Where each text begins, and its length; -1 for none. */
  readonly places: Int32Array;
  readonly #isAscii: boolean;
  /** All bytes as one string. To cut it is several times as fast as to call Node for a text. */
  #all: string | undefined;
  #window = "";
  #windowStart = 0;
  #calls = 0;
  #strings: (string | undefined)[] | undefined;

  constructor(bytes: Buffer, places: Int32Array, areAscii: boolean) {
    this.bytes = bytes;
    this.places = places;
    this.#isAscii = areAscii;
  }

  /** Of a dictionary: the strings that were made so far. */
  get strings(): (string | undefined)[] {
    this.#strings ??= new Array<undefined>(this.places.length / 2).fill(undefined);
    return this.#strings;
  }

  make(index: number, isEntry: boolean): string | undefined {
    const start = this.places[2 * index]!;
    const length = this.places[2 * index + 1]!;
    if (length < 0) return undefined;
    if (!this.#isAscii) return this.bytes.toString(undefined, start, start + length);
    if (length > SLICE_CHARS_MAX && !isEntry) return this.#fromWindow(start, start + length);
    const isRare = this.#all === undefined && this.#calls++ * CALL_BYTES < this.bytes.length;
    if (isRare) return this.bytes.toString("latin1", start, start + length);
    this.#all ??= this.bytes.toString("latin1");
    return this.#all.slice(start, start + length);
  }

  #fromWindow(start: number, end: number): string {
    const known = this.#windowStart + this.#window.length;
    if (start < this.#windowStart || end > known) {
      const follows = Math.abs(start - known) + end - start < WINDOW_BYTES / 4;
      this.#window = this.bytes.toString("latin1", start, follows ? start + WINDOW_BYTES : end);
      this.#windowStart = start;
    }
    return this.#window.slice(start - this.#windowStart, end - this.#windowStart);
  }
}

export class TextPiece implements TextColumn {
  readonly kind = "text";
  readonly bytes: Buffer;
  readonly places: Int32Array;
  readonly codes: Int32Array | undefined;
  readonly texts: Texts;
  readonly mayLack: boolean;

  constructor(texts: Texts, codes: Int32Array | undefined, mayLack: boolean) {
    this.bytes = texts.bytes;
    this.places = texts.places;
    this.codes = codes;
    this.texts = texts;
    this.mayLack = mayLack;
  }

  at(row: number): string | undefined {
    const { codes, texts } = this;
    if (codes === undefined) return texts.make(row, false);
    const code = codes[row]!;
    const { strings } = texts;
    strings[code] ??= texts.make(code, true);
    return strings[code];
  }

  lacks(row: number): boolean {
    return this.places[2 * (this.codes?.[row] ?? row) + 1]! < 0;
  }
}

/**
 * The byte arrays [from, to) as texts; undefined if one is none. Their places are written to the
 * beginning of `places`.
 */
export function textsOf(
  { bytes: page, bounds, gap }: ByteArrays,
  from: number,
  to: number,
  places: Int32Array,
): Texts | undefined {
  const first = bounds[from]!;
  const bytes = page.subarray(first, bounds[to]);
  if (bytes.length > constants.MAX_STRING_LENGTH) return undefined;
  const count = to - from;
  const lengthBits = placeArrays(bounds.subarray(from, to + 1), gap, places);
  // All texts are checked at once. Meanwhile the lengths between them must look like ASCII.
  const hidesLengths = gap > 0 && lengthBits >= 0x80;
  if (hidesLengths) writeLengths(bytes, places, count, 0);
  const areAscii = isAscii(bytes);
  const areTexts = areAscii || (isUtf8(bytes) && (gap > 0 || beginWhole(bytes, places, count)));
  if (hidesLengths) writeLengths(bytes, places, count, -1);
  return areTexts ? new Texts(bytes, places, areAscii) : undefined;
}

/** Returns the bits that any length has. */
export function placeArrays(bounds: Int32Array, gap: number, places: Int32Array): number {
  const kernel = kernelOf(bounds, places);
  if (kernel)
    return kernel.placeTexts(bounds.byteOffset, bounds.length - 1, gap, places.byteOffset);
  let lengthBits = 0;
  for (let i = 0; i < bounds.length - 1; i++) {
    const start = bounds[i]! + gap;
    const length = bounds[i + 1]! - start;
    places[2 * i] = start - bounds[0]!;
    places[2 * i + 1] = length;
    lengthBits |= length;
  }
  return lengthBits;
}

function writeLengths(bytes: Buffer, places: Int32Array, count: number, mask: number): void {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  for (let i = 0; i < count; i++)
    view.setInt32(places[2 * i]! - 4, places[2 * i + 1]! & mask, true);
}

/** Whether no text begins within a character. */
function beginWhole(bytes: Buffer, places: Int32Array, count: number): boolean {
  for (let i = 0; i < count; i++) if (((bytes[places[2 * i]!] ?? 0) & 0xc0) === 0x80) return false;
  return true;
}
