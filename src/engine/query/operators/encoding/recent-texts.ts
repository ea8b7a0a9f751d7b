/**
 * The strings that a field has had lately. Finding one is quicker than making it, and V8 hashes it
 * only once if it becomes the key of a `Map`.
 */

import { readWtf8 } from "../../../../api/codec/wtf8.ts";
import { ByteViews } from "../../../../base/bytes/byte-views.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";

const SLOT_BITS = 8;
/** Comparing a longer text costs as much as making it. */
const TEXT_BYTES_MAX = 40;
/** A longer text is first compared with the latest one, which may spare its hash. */
const SHORT_BYTES_MAX = 12;
const KEY_WORDS = 1 + TEXT_BYTES_MAX / 4;
const SPREAD = 0x9e3779b1 | 0;
/** If this many misses come with fewer hits, it rests for so many texts. */
const MISSES_MAX = 512;
const RESTING_READS = 64 * MISSES_MAX;

/** All fields share it, since it keeps its buffers in memory. */
const views = new ByteViews();

export class RecentTexts {
  /** For each text: its length in bytes, its last word, and its other words. */
  readonly #keys = new Int32Array(KEY_WORDS << SLOT_BITS);
  readonly #texts: string[] = new Array<string>(1 << SLOT_BITS).fill("");
  #latest = 0;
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
    const view = views.of(bytes);
    let last = 0;
    if (length >= 4) last = view.getInt32(end - 4, true);
    else for (let at = start; at < end; at++) last = (last << 8) | view.getUint8(at);
    // The key of a group is the same in all its records.
    const repeats = length > SHORT_BYTES_MAX && this.#isLatest(view, start, end, last);
    if (!repeats && !this.#enter(view, start, end, last)) return this.#made(bytes, start, end);
    if (++this.#hits === RESTING_READS) {
      noteFastPath("recent texts", this.#hits);
      this.#hits = this.#misses = 0;
    }
    return this.#texts[this.#latest]!;
  }

  #isLatest(view: DataView, start: number, end: number, last: number): boolean {
    const keys = this.#keys;
    let place = KEY_WORDS * this.#latest;
    if (keys[place++] !== end - start || keys[place++] !== last) return false;
    for (let at = start; at < end - 4; at += 4)
      if (keys[place++] !== view.getInt32(at, true)) return false;
    return true;
  }

  /** Makes its slot the latest one. Returns whether it was there already. */
  #enter(view: DataView, start: number, end: number, last: number): boolean {
    let hash = Math.imul(last, SPREAD);
    for (let at = start; at < end - 4; at += 4)
      hash = Math.imul((hash >>> 15) ^ hash ^ view.getInt32(at, true), SPREAD);
    this.#latest = hash >>> (32 - SLOT_BITS);
    const keys = this.#keys;
    let place = KEY_WORDS * this.#latest;
    let differs = exchange(keys, place++, end - start) | exchange(keys, place++, last);
    for (let at = start; at < end - 4; at += 4)
      differs |= exchange(keys, place++, view.getInt32(at, true));
    return differs === 0;
  }

  #made(bytes: Buffer, start: number, end: number): string {
    const text = readWtf8(bytes, start, end);
    this.#texts[this.#latest] = text;
    if (++this.#misses === MISSES_MAX) {
      if (this.#hits < MISSES_MAX) this.#resting = RESTING_READS;
      this.#hits = this.#misses = 0;
    }
    return text;
  }
}

/** Returns 0 if the word was there already. */
function exchange(words: Int32Array, place: number, word: number): number {
  const old = words[place]!;
  words[place] = word;
  return old ^ word;
}
