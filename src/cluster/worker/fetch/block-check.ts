/**
 * Verifies a region while it arrives, in pieces of any size: it follows the blocks
 * (`shuffle/run-file/run-format.ts`) and compares each with its checksum. So every region on the
 * disk has been verified, and damage can be traced to the worker that sent the region.
 */

import { crc32 } from "node:zlib";
import { BLOCK_HEADER_BYTES } from "../../../engine/shuffle/run-file/run-format.ts";

export class BlockCheck {
  readonly #blockBytesMax: number;
  /** The two numbers of the current block's header, as far as it has arrived. */
  #length = 0;
  #expectedCrc = 0;
  #headerBytes = 0;
  #payloadLeft = 0;
  #crc = 0;
  /** Bytes taken so far. */
  #offset = 0;

  /**
   * `blockBytesMax` is the size of the largest block, header included. The reader reserves memory
   * for that size, so a larger block is an error.
   */
  constructor(blockBytesMax: number) {
    this.#blockBytesMax = blockBytesMax;
  }

  /** Takes the next piece. Returns what is wrong with the region so far, or undefined. */
  add(piece: Uint8Array): string | undefined {
    for (let at = 0; at < piece.length;) {
      if (this.#payloadLeft === 0) {
        at = this.#addHeader(piece, at);
        if (this.#headerBytes < BLOCK_HEADER_BYTES) break;
        this.#payloadLeft = this.#length >>> 0;
        this.#crc = 0;
        if (!this.#isPossibleLength(this.#payloadLeft)) {
          const place = `begins before byte ${this.#offset + at}`;
          return `a block of impossible length (${this.#payloadLeft}) ${place}`;
        }
      }
      const end = Math.min(piece.length, at + this.#payloadLeft);
      this.#crc = crc32(piece.subarray(at, end), this.#crc);
      this.#payloadLeft -= end - at;
      at = end;
      if (this.#payloadLeft > 0) break;
      this.#headerBytes = 0;
      if (this.#crc !== this.#expectedCrc >>> 0) {
        return `the block that ends at byte ${this.#offset + at} does not match its checksum`;
      }
    }
    this.#offset += piece.length;
    return undefined;
  }

  /** Whether the bytes so far end at the end of a block. */
  get isWhole(): boolean {
    return this.#payloadLeft === 0 && this.#headerBytes === 0;
  }

  #addHeader(piece: Uint8Array, at: number): number {
    const end = Math.min(piece.length, at + BLOCK_HEADER_BYTES - this.#headerBytes);
    for (let i = at; i < end; i++) {
      // Both are little-endian: each byte enters at the top, and four bytes replace a number.
      if (this.#headerBytes++ < 4) this.#length = (this.#length >>> 8) | (piece[i]! << 24);
      else this.#expectedCrc = (this.#expectedCrc >>> 8) | (piece[i]! << 24);
    }
    return end;
  }

  #isPossibleLength(bytes: number): boolean {
    return bytes > 0 && bytes + BLOCK_HEADER_BYTES <= this.#blockBytesMax;
  }
}
