/**
 * What a `Set` or a `Map` does with strings. V8 interns each new string that one of them is asked
 * for or given, which takes 130 to 160 ns for a word. A table of our own takes 30 ns.
 */

import { noteFastPath } from "../../../../base/fast-paths.ts";

/** So many items are compared with each other. */
const FEW_ITEMS = 16;
const HASHED_ITEMS_MAX = 2 ** 16;
/** Of a longer string, the length and the last characters are hashed. */
const HASHED_CHARS_MAX = 256;
/** With more, the strings end alike or were chosen to collide, and V8's table takes over. */
const PROBES_MAX = 64;
const SPREAD = 0x9e3779b1;

/** A hash table with linear probing, at most half full. */
export class StringTable {
  /** In the order in which they were first added. */
  readonly strings: string[] = [];
  /** Each has 0, or the place of a string, counted from 1. */
  readonly #slots: Int32Array;
  readonly #shift: number;

  /** `room` may hold anything. */
  constructor(capacity: number, room?: Int32Array) {
    this.#shift = Math.clz32(capacity) - 1;
    const length = 2 ** (32 - this.#shift);
    this.#slots = room?.fill(0, 0, length) ?? new Int32Array(length);
  }

  /** False if an item is no string, or if too many collide. */
  addAll(items: readonly unknown[]): boolean {
    for (let i = 0; i < items.length; i++) {
      const item = items[i];
      const slot = typeof item === "string" ? this.#slotOf(item) : -1;
      if (slot < 0) return false;
      if (this.#slots[slot] === 0) this.#slots[slot] = this.strings.push(item as string);
    }
    return true;
  }

  /** Counted from 1; 0 if it is missing. */
  placeOf(key: unknown): number {
    const slot = typeof key === "string" ? this.#slotOf(key) : -1;
    return slot < 0 ? 0 : this.#slots[slot]!;
  }

  /** The slot that has the string, or else the free one where it belongs, or else -1. */
  #slotOf(text: string): number {
    let hash = text.length;
    for (let at = Math.max(0, text.length - HASHED_CHARS_MAX); at < text.length; at++)
      hash = Math.imul(hash ^ (hash >>> 15) ^ (text.charCodeAt(at) << 8), SPREAD);
    for (let probes = 0; probes < PROBES_MAX; probes++) {
      const slot = ((hash >>> this.#shift) + probes) & (-1 >>> this.#shift);
      const place = this.#slots[slot]!;
      if (place === 0 || this.strings[place - 1] === text) return slot;
    }
    return -1;
  }
}

let room: Int32Array | undefined;

/** `[...new Set(items)]`. */
export function distinctItems(items: Iterable<unknown>): unknown[] {
  if (!Array.isArray(items) || items.length >= HASHED_ITEMS_MAX) return [...new Set(items)];
  return (items.length > FEW_ITEMS ? hashed(items) : compared(items)) ?? [...new Set(items)];
}

function compared(items: readonly unknown[]): unknown[] | undefined {
  const all: unknown[] = [];
  for (let i = 0; i < items.length; i++) {
    const item = items[i];
    // A set has NaN once, and 0 for -0.
    if (Number.isNaN(item) || Object.is(item, -0)) return undefined;
    let at = 0;
    while (at < all.length && all[at] !== item) at++;
    if (at === all.length) all.push(item);
  }
  return all;
}

function hashed(items: readonly unknown[]): string[] | undefined {
  if (typeof items[0] !== "string") return undefined;
  room ??= new Int32Array(2 * HASHED_ITEMS_MAX);
  const table = new StringTable(items.length, room);
  if (!table.addAll(items)) return undefined;
  noteFastPath("hashed strings", items.length);
  return table.strings;
}

/** Replaces `get` and `has` of a map whose keys are all strings. The map must never change. */
export function addQuickLookups(map: ReadonlyMap<unknown, unknown>): void {
  if (typeof map.keys().next().value !== "string") return;
  const table = new StringTable(map.size);
  if (!table.addAll([...map.keys()])) return;
  const values = [undefined, ...map.values()];
  Object.defineProperties(map, {
    get: { value: (key: unknown) => values[table.placeOf(key)] },
    has: { value: (key: unknown) => table.placeOf(key) > 0 },
  });
}
