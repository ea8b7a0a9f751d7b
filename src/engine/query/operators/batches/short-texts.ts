/** Remembers the codes of short texts by their bytes, in front of a hash table. */

export const SHORT_BYTES_MAX = 12;

/** A text has one place, which it takes from any other. */
export class ShortTexts {
  /** For each place: three words of the bytes, and one of the code and the length. */
  readonly #words: Int32Array;
  readonly #shift: number;
  /** Where the latest text that was not found has its code, and its length. */
  #missed = 0;
  #length = 0;

  /** It has 2 to the power of `bits` places. */
  constructor(bits: number) {
    this.#words = new Int32Array(4 << bits);
    this.#shift = 32 - bits;
  }

  /** For 1 to `SHORT_BYTES_MAX` bytes. After -1, the caller may `note` the code. */
  find(view: DataView, start: number, length: number): number {
    // These three overlap, and together have all bytes.
    const last = length < 4 ? length - 1 : length - 4;
    const a = length < 4 ? view.getUint8(start) : view.getInt32(start, true);
    const b =
      length < 4 ? view.getUint8(start + (last >> 1)) : view.getInt32(start + (last >> 1), true);
    const c = length < 4 ? view.getUint8(start + last) : view.getInt32(start + last, true);
    const hash = Math.imul(a, 0x85ebca6b) ^ Math.imul(b ^ (b >>> 13), 0xc2b2ae35) ^ c ^ (c >>> 19);
    const at = 4 * (Math.imul(hash, 0x9e3779b1) >>> this.#shift);
    const words = this.#words;
    const isSame = words[at] === a && words[at + 1] === b && words[at + 2] === c;
    if (isSame && (words[at + 3]! & 15) === length) return words[at + 3]! >> 4;
    words[at] = a;
    words[at + 1] = b;
    words[at + 2] = c;
    words[at + 3] = 0;
    this.#missed = at + 3;
    this.#length = length;
    return -1;
  }

  /** Returns the code. */
  note(code: number): number {
    this.#words[this.#missed] = (code << 4) | this.#length;
    return code;
  }

  clear(): void {
    this.#words.fill(0);
  }
}
