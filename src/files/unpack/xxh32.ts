/**
 * The checksum xxHash32, with which lz4 protects its data.
 */

import { offHeapBuffer } from "../../base/bytes/off-heap.ts";

const PRIMES = [0x9e3779b1, 0x85ebca77, 0xc2b2ae3d, 0x27d4eb2f, 0x165667b1] as const;
const [PRIME_1, PRIME_2, PRIME_3, PRIME_4, PRIME_5] = PRIMES;
const STRIPE_BYTES = 16;

/** The checksum of bytes that come in pieces. */
export class Xxh32 {
  readonly #sums = Int32Array.of(PRIME_1 + PRIME_2, PRIME_2, 0, -PRIME_1);
  /** The bytes that do not fill a stripe yet. */
  readonly #rest = offHeapBuffer(STRIPE_BYTES);
  #restBytes = 0;
  #bytes = 0;

  add(piece: Buffer): void {
    let at = 0;
    this.#bytes += piece.length;
    if (this.#restBytes > 0) {
      at = piece.copy(this.#rest, this.#restBytes);
      this.#restBytes += at;
      if (this.#restBytes < STRIPE_BYTES) return;
      this.#addStripes(this.#rest, 0, STRIPE_BYTES);
    }
    const end = piece.length - ((piece.length - at) % STRIPE_BYTES);
    this.#addStripes(piece, at, end);
    this.#restBytes = piece.copy(this.#rest, 0, end);
  }

  /** The checksum of all pieces, as an unsigned number. */
  get value(): number {
    const [a = 0, b = 0, c = 0, d = 0] = this.#sums;
    const isLong = this.#bytes >= STRIPE_BYTES;
    let sum = isLong
      ? rotateLeft(a, 1) + rotateLeft(b, 7) + rotateLeft(c, 12) + rotateLeft(d, 18)
      : PRIME_5;
    sum = (sum + this.#bytes) | 0;
    let at = 0;
    for (; at + 4 <= this.#restBytes; at += 4) {
      const next = sum + Math.imul(this.#rest.readInt32LE(at), PRIME_3);
      sum = Math.imul(rotateLeft(next, 17), PRIME_4);
    }
    for (; at < this.#restBytes; at++) {
      sum = Math.imul(rotateLeft(sum + Math.imul(this.#rest[at]!, PRIME_5), 11), PRIME_1);
    }
    sum = Math.imul(sum ^ (sum >>> 15), PRIME_2);
    sum = Math.imul(sum ^ (sum >>> 13), PRIME_3);
    return (sum ^ (sum >>> 16)) >>> 0;
  }

  #addStripes(bytes: Buffer, start: number, end: number): void {
    let [a = 0, b = 0, c = 0, d = 0] = this.#sums;
    for (let at = start; at < end; at += STRIPE_BYTES) {
      a = round(a, bytes.readInt32LE(at));
      b = round(b, bytes.readInt32LE(at + 4));
      c = round(c, bytes.readInt32LE(at + 8));
      d = round(d, bytes.readInt32LE(at + 12));
    }
    this.#sums.set([a, b, c, d]);
  }
}

function round(sum: number, word: number): number {
  return Math.imul(rotateLeft(sum + Math.imul(word, PRIME_2), 13), PRIME_1);
}

/** Rotates the 32 bits of a number to the left. */
function rotateLeft(number: number, bits: number): number {
  return (number << bits) | (number >>> (32 - bits));
}
