/**
 * A hash table from 32-bit integers to the rows of a join's side. Most keys of a large side have no
 * match in a small one, so a bit for each number in their range answers first.
 */

/** The bits then take 4 MiB. */
const RANGE_MAX = 2 ** 25;

export class IntegerTable {
  readonly #keysMax: number;
  /** [key][its row + 1], with linear probing. */
  #slots = new Int32Array(4);
  #least = Number.POSITIVE_INFINITY;
  #most = Number.NEGATIVE_INFINITY;
  #bits: Int32Array | undefined;

  constructor(keysMax: number) {
    this.#keysMax = keysMax;
  }

  /** Returns the row that the key had before, or -1. */
  put(key: number, row: number): number {
    if (this.#most < this.#least)
      this.#slots = new Int32Array(2 << (32 - Math.clz32(1.5 * this.#keysMax + 1)));
    this.#least = Math.min(this.#least, key);
    this.#most = Math.max(this.#most, key);
    const slots = this.#slots;
    const slot = slotOf(slots, key);
    const before = slots[slot + 1]! - 1;
    slots[slot] = key;
    slots[slot + 1] = row + 1;
    return before;
  }

  /** Called after the last `put`. */
  finish(): void {
    const [slots, least, range] = [this.#slots, this.#least, this.#most - this.#least];
    if (!(range >= 0 && range < RANGE_MAX)) return;
    const bits = new Int32Array((range >> 5) + 1);
    for (let slot = 0; slot < slots.length; slot += 2) {
      const bit = slots[slot]! - least;
      if (slots[slot + 1] !== 0) bits[bit >> 5]! |= 1 << bit;
    }
    this.#bits = bits;
  }

  /** The row of a key, or -1. */
  get(key: number): number {
    return this.#slots[slotOf(this.#slots, key) + 1]! - 1;
  }

  /** As `get`, for these rows. A key that is no such integer gets -1; then the result is false. */
  getAll(keys: Float64Array, rows: Int32Array, found: Int32Array): boolean {
    const [slots, bits, least, most] = [this.#slots, this.#bits, this.#least | 0, this.#most | 0];
    let areIntegers = true;
    for (let i = 0; i < rows.length; i++) {
      const row = rows[i]!;
      const key = keys[row]! | 0;
      found[row] = -1;
      if (key !== keys[row]) areIntegers = false;
      else if (key < least || key > most) continue;
      else if (bits === undefined || (bits[(key - least) >> 5]! >> (key - least)) & 1)
        found[row] = slots[slotOf(slots, key) + 1]! - 1;
    }
    return areIntegers;
  }
}

function slotOf(slots: Int32Array, key: number): number {
  const mask = slots.length - 2;
  let slot = (Math.imul(key, 0x9e3779b1) >>> Math.clz32(mask)) & mask;
  while (slots[slot + 1] !== 0 && slots[slot] !== key) slot = (slot + 2) & mask;
  return slot;
}
