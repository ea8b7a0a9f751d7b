/**
 * Doubles the combiner's hash table in place (`number-table.ts` has the layout of its slots).
 *
 * First, all entries are marked as unplaced. Then each entry moves to the first slot of its probe
 * sequence that has no placed entry. If that slot has an unplaced entry, the two are swapped, and
 * the displaced entry moves next. So the probe sequence of a placed entry never crosses a free
 * slot.
 */

import { hashOfShort } from "../../../base/bytes/key-hash.ts";

export const SLOT_WORDS = 4;
/** Set in an entry's second word until the entry has moved to its new slot. */
const UNPLACED = 0x40000000;

/** Rehashes a table of `slots` slots into twice as many. Slot 0 is at `top`, the others below. */
export function rehash(words: Int32Array, numbers: Float64Array, top: number, slots: number): void {
  const mask = 2 * slots - 1;
  for (let slot = 0; slot < slots; slot++) {
    const at = top - slot * SLOT_WORDS + 1;
    if (words[at] !== 0) words[at]! |= UNPLACED;
  }
  for (let slot = 0; slot < slots; slot++) {
    const at = top - slot * SLOT_WORDS;
    while ((words[at + 1]! & UNPLACED) !== 0) {
      const low = words[at]!;
      const tag = words[at + 1]! & ~UNPLACED;
      let target = hashOf(low, tag) & mask;
      while (isPlaced(words[top - target * SLOT_WORDS + 1]!)) target = (target + 1) & mask;
      const to = top - target * SLOT_WORDS;
      const number = numbers[(at >> 1) + 1]!;
      // Swaps both slots. The target slot is free or has an unplaced entry, and may be this slot
      // itself.
      words[at] = words[to]!;
      words[at + 1] = words[to + 1]!;
      numbers[(at >> 1) + 1] = numbers[(to >> 1) + 1]!;
      words[to] = low;
      words[to + 1] = tag;
      numbers[(to >> 1) + 1] = number;
    }
  }
}

/** The hash of a key, with at least the bits that a table's mask uses. */
function hashOf(low: number, tag: number): number {
  return tag < 0 ? tag : hashOfShort(low, tag);
}

function isPlaced(tag: number): boolean {
  return tag !== 0 && (tag & UNPLACED) === 0;
}
