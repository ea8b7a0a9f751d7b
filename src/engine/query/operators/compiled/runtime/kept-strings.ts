/** Bounds the strings that all memos of one loop keep together. */

import { MIB } from "../../../../../base/limits.ts";

const BYTES_MAX = 32 * MIB;
const HEADER_BYTES = 32;

/** The share of one memo. Those of a loop get the same `total`. */
export class KeptStrings {
  readonly #total: { bytes: number };
  #bytes = 0;

  constructor(total: { bytes: number }) {
    this.#total = total;
  }

  /** False if there is no room for a string whose characters take so many bytes. */
  take(bytes: number): boolean {
    if (this.#total.bytes > BYTES_MAX) return false;
    this.#total.bytes += HEADER_BYTES + bytes;
    this.#bytes += HEADER_BYTES + bytes;
    return true;
  }

  release(): void {
    this.#total.bytes -= this.#bytes;
    this.#bytes = 0;
  }
}
