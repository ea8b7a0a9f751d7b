/**
 * Writes and reads integers from 0 to 2^53 as LEB128: 7 bits per byte, the lowest first, so a small
 * number takes one byte. Browsers run this code, too.
 */

import { assert } from "../assert.ts";

/** The bytes that the largest number takes. */
const NUMBER_BYTES_MAX = 8;

export class NumberWriter {
  #bytes: Uint8Array<ArrayBuffer>;
  #length = 0;

  constructor(initialBytes = 1024) {
    this.#bytes = new Uint8Array(Math.max(initialBytes, NUMBER_BYTES_MAX));
  }

  number(value: number): void {
    assert(Number.isSafeInteger(value) && value >= 0, "a packed number is whole and not negative");
    if (this.#length + NUMBER_BYTES_MAX > this.#bytes.length) {
      const larger = new Uint8Array(this.#bytes.length * 2);
      larger.set(this.#bytes);
      this.#bytes = larger;
    }
    let rest = value;
    for (; rest > 127; rest = Math.floor(rest / 128))
      this.#bytes[this.#length++] = (rest % 128) + 128;
    this.#bytes[this.#length++] = rest;
  }

  /** Returns a copy of the bytes written so far, and empties the writer. */
  take(): Uint8Array<ArrayBuffer> {
    const taken = this.#bytes.slice(0, this.#length);
    this.#length = 0;
    return taken;
  }
}

export class NumberReader {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#bytes.length;
  }

  number(): number {
    let value = 0;
    for (let scale = 1; ; scale *= 128) {
      const byte = this.#bytes[this.#at++];
      assert(byte !== undefined, "packed numbers are complete");
      if (byte < 128) return value + byte * scale;
      value += (byte - 128) * scale;
    }
  }
}
