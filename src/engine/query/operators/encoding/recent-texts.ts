/**
 * The strings that a field has had lately. Finding one is quicker than making it, and V8 hashes it
 * only once if it becomes the key of a `Map`.
 */

import { readWtf8 } from "../../../../api/codec/wtf8.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";

const SLOT_BITS = 8;
/** Comparing a longer text costs as much as making it. */
const TEXT_BYTES_MAX = 40;
/** If this many misses come with fewer hits, it rests for so many texts. */
const MISSES_MAX = 512;
const RESTING_READS = 64 * MISSES_MAX;

export class RecentTexts {
  /** Only ASCII, so a code unit is a byte. */
  readonly #texts: string[] = new Array<string>(1 << SLOT_BITS).fill("");
  #hits = 0;
  #misses = 0;
  #resting = 0;

  /** As `readWtf8`. */
  read(bytes: Buffer, start: number, end: number): string {
    const length = end - start;
    if (this.#resting > 0 || length > TEXT_BYTES_MAX) {
      if (this.#resting > 0) this.#resting--;
      return readWtf8(bytes, start, end);
    }
    let hash = 0;
    for (let i = start; i < end; i++) hash = (Math.imul(hash, 31) + bytes[i]!) | 0;
    const slot = Math.imul(hash, 0x9e3779b1) >>> (32 - SLOT_BITS);
    const text = this.#texts[slot]!;
    if (text.length !== length) return this.#made(slot, bytes, start, end);
    for (let i = 0; i < length; i++)
      if (text.charCodeAt(i) !== bytes[start + i]) return this.#made(slot, bytes, start, end);
    if (++this.#hits === RESTING_READS) {
      noteFastPath("recent texts", this.#hits);
      this.#hits = this.#misses = 0;
    }
    return text;
  }

  #made(slot: number, bytes: Buffer, start: number, end: number): string {
    const text = readWtf8(bytes, start, end);
    if (text.length === end - start) this.#texts[slot] = text;
    if (++this.#misses === MISSES_MAX) {
      if (this.#hits < MISSES_MAX) this.#resting = RESTING_READS;
      this.#hits = this.#misses = 0;
    }
    return text;
  }
}
