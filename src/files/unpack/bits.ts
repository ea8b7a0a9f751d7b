/**
 * Reads a stream of bits, the most significant bit first.
 */

/** After the end of the bytes, it returns zeros. `check` throws if that has happened. */
export class Bits {
  readonly #bytes: Uint8Array;
  readonly #end: number;
  #next: number;
  /** The bit buffer; its lowest `#left` bits are still unread. */
  #taken = 0;
  #left = 0;

  /** Reads bytes[start, end) after the first `skippedBits`. */
  constructor(bytes: Uint8Array, start: number, end: number, skippedBits = 0) {
    this.#bytes = bytes;
    this.#next = start;
    this.#end = end;
    this.read(skippedBits);
  }

  /** The offset of the next bit. */
  get bitOffset(): number {
    return this.#next * 8 - this.#left;
  }

  /** Returns the next bits, up to 24, without consuming them. */
  peek(count: number): number {
    while (this.#left < count) {
      const byte = this.#next < this.#end ? this.#bytes[this.#next]! : 0;
      this.#next++;
      this.#taken = (this.#taken << 8) | byte;
      this.#left += 8;
    }
    return (this.#taken >>> (this.#left - count)) & ((1 << count) - 1);
  }

  /** Consumes bits that `peek` has returned. */
  skip(count: number): void {
    this.#left -= count;
  }

  /** Reads the next bits, up to 24. */
  read(count: number): number {
    const value = this.peek(count);
    this.#left -= count;
    return value;
  }

  /** Throws if bits past the end were read. */
  check(): void {
    if (this.bitOffset > this.#end * 8) throw new Error("unexpected end of file");
  }
}
