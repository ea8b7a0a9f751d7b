/**
 * Decodes symbols of a canonical Huffman code: shorter codes come first, and codes of one length
 * are in the order of their symbols.
 */

import type { Bits } from "./bits.ts";

const BITS_MAX = 20;
/** Codes of up to this length are found with one table lookup. */
const TABLE_BITS = 10;

export class HuffmanCodes {
  /** The length of the longest code. */
  static readonly bitsMax = BITS_MAX;
  /**
   * Indexed by the next `TABLE_BITS` bits: symbol * 32 + length of its code; 0 for a longer code.
   */
  readonly #table = new Uint16Array(1 << TABLE_BITS);
  /** Indexed by length: the last code of this length, plus one. */
  readonly #ends = new Int32Array(BITS_MAX + 1);
  /** Indexed by length: the number to add to a code to get the index of its symbol. */
  readonly #offsets = new Int32Array(BITS_MAX + 1);
  /** The symbols in the order of their codes. */
  readonly #symbols: Uint16Array;

  /** `lengths` has the length of the code of each symbol, from 1 to `bitsMax`. */
  constructor(lengths: Uint8Array) {
    this.#symbols = new Uint16Array(lengths.length);
    let code = 0;
    let place = 0;
    for (let length = 1; length <= BITS_MAX; length++) {
      code *= 2;
      this.#offsets[length] = place - code;
      for (let symbol = 0; symbol < lengths.length; symbol++) {
        if (lengths[symbol] !== length) continue;
        this.#symbols[place++] = symbol;
        const shift = TABLE_BITS - length;
        if (shift >= 0) this.#table.fill(symbol * 32 + length, code << shift, (code + 1) << shift);
        code++;
      }
      this.#ends[length] = code;
    }
  }

  /** Reads the next symbol. */
  next(bits: Bits): number {
    const found = this.#table[bits.peek(TABLE_BITS)]!;
    if (found !== 0) {
      bits.skip(found & 31);
      return found >> 5;
    }
    const next = bits.peek(BITS_MAX);
    for (let length = TABLE_BITS + 1; length <= BITS_MAX; length++) {
      const code = next >> (BITS_MAX - length);
      if (code >= this.#ends[length]!) continue;
      bits.skip(length);
      return this.#symbols[code + this.#offsets[length]!]!;
    }
    throw new Error("its data is damaged");
  }
}
