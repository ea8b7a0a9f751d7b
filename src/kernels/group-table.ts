/**
 * The table of groups of one channel (`assembly/groups.ts`). It has a share of the slot's
 * room for groups. Entries grow from its beginning, and slots from its end:
 *
 *     [the table's numbers][states of a new group][entries ...            ... slots][codes]
 */

import { clearBytes } from "../base/bytes/copy-bytes.ts";
import { code } from "./generated/groups.ts";
import { LIST, SLICE_ROWS, SLOTS_BYTES } from "./row-lists.ts";
import type { MemoryArea, SlotMemory } from "./slot-memory.ts";

interface Functions {
  lookUp(...numbers: number[]): number;
  fillSlots(table: number, first: number): void;
}

const [END, SLOTS, SHIFT, COUNT, STATES_BYTES] = [0, 1, 2, 3, 4];
const NUMBERS_BYTES = 32;
const SLOT_BYTES = 8;
export const ENTRY_HEAD_BYTES = 8;
const SLOT_BITS_MIN = 12;
/** With at most so many groups for each slot, nearly every key is in one of two slots. */
const LOAD_MAX = 0.4;
/** A table that combines little is kept at this size, within the processor's caches. */
const SHRUNK_BYTES = 256 * 1024;
/** Whether a table combines is first judged after so many keys. */
const TRIAL_KEYS = 300_000;
/** The list of codes takes at most 16 MiB, and an eighth of the table's room. */
const CODES_MAX = 2 ** 22;

/** From this size on, a table may be stale. Every so many keys are looked at for that. */
const [STALE_BYTES_MIN, HIT_STRIDE] = [768 * 1024, 16];

export class GroupTable {
  /** The address of the first entry. */
  readonly first: number;
  readonly statesBytes: number;
  /** The address of a list with room for an entry's address for so many codes of keys. */
  readonly codes: number;
  readonly codesMax: number;
  /** How often it was emptied. */
  clears = 0;
  /** How many keys were looked up since the table was empty. */
  keys = 0;
  /** Whether it was full, and nearly every key had a group of its own. */
  combinesLittle = false;
  /** Of the keys that `noteHits` has looked at: all, and those whose entry was old. */
  #hits = 0;
  #oldHits = 0;
  /** How many groups `clear` has removed. */
  #cleared = 0;
  readonly #bytes: Buffer;
  readonly #functions: Functions;
  readonly #numbers: Int32Array;
  readonly #start: number;
  readonly #limit: number;

  private constructor(memory: SlotMemory, start: number, end: number, initial: readonly number[]) {
    this.#bytes = Buffer.from(memory.buffer);
    this.#functions = memory.kernel<Functions>(code)!;
    this.#numbers = new Int32Array(memory.buffer, start, NUMBERS_BYTES / 4);
    this.#start = start;
    this.codesMax = Math.min(CODES_MAX, 2 * Math.floor((end - start) / 64));
    this.codes = end - 4 * this.codesMax;
    // The slot after the last one is read too, and stays free.
    this.#limit = this.codes - SLOT_BYTES;
    this.statesBytes = 8 * initial.length;
    this.first = start + NUMBERS_BYTES + this.statesBytes;
    new Float64Array(memory.buffer, start + NUMBERS_BYTES, initial.length).set(initial);
    this.#numbers[STATES_BYTES] = this.statesBytes;
    this.clear(SLOT_BITS_MIN);
  }

  /**
   * A table whose new groups have these states. Undefined if the area is too small for a slice of
   * rows, or has no kernels.
   */
  static of(
    { memory, start, end }: MemoryArea,
    initial: readonly number[],
  ): GroupTable | undefined {
    if (end - start < 2 * sliceBytes(8 * initial.length) || !memory.kernel(code)) return undefined;
    return new GroupTable(memory, start, end, initial);
  }

  get count(): number {
    return this.#numbers[COUNT]!;
  }

  /** How many groups it has had, also before it was emptied. */
  get added(): number {
    return this.#cleared + this.count;
  }

  /** The address after the last entry. */
  get end(): number {
    return this.#numbers[END]!;
  }

  /** Whether it must be emptied before the next `lookUp`. */
  isFull(): boolean {
    const { count, keys, end } = this;
    const slotsBytes = SLOT_BYTES << this.#bitsFor(count + SLICE_ROWS);
    const isFull = end + sliceBytes(this.statesBytes) + slotsBytes > this.#limit;
    if (this.combinesLittle) return isFull || end - this.first > SHRUNK_BYTES;
    // Among n equally likely keys, 300,000 are 98 % distinct if n is 7 million, which never fit.
    this.combinesLittle = count > keys * (isFull ? 0.8 : 0.98) && (isFull || keys > TRIAL_KEYS);
    // A small table also combines the keys that repeat soon, so only the others count.
    this.combinesLittle ||=
      keys > TRIAL_KEYS && count > 0.6 * keys && 50 * this.#oldHits < this.#hits;
    return isFull || this.combinesLittle;
  }

  /**
   * Finds or adds the groups of the keys that `LIST.starts` and `LIST.ends` give, and writes their
   * addresses to `LIST.entries`. Returns how many are new; their indices are in `LIST.chosen`.
   */
  lookUp(count: number): number {
    const bits = this.#bitsFor(this.count + count);
    if (bits > 32 - this.#numbers[SHIFT]!) {
      this.#freeSlots(bits);
      this.#functions.fillSlots(this.#start, this.first);
    }
    this.keys += count;
    const { starts, ends, hashes, entries, chosen } = LIST;
    const initial = this.#start + NUMBERS_BYTES;
    return this.#functions.lookUp(
      this.#start,
      count,
      starts,
      ends,
      hashes,
      entries,
      initial,
      chosen,
    );
  }

  /** Looks at the entries in `LIST.entries`, for `isFull` and `isStale`. */
  noteHits(count: number): void {
    const recent = this.end - SHRUNK_BYTES;
    for (let i = 0; recent > this.first && i < count; i += HIT_STRIDE, this.#hits++)
      if (this.#bytes.readInt32LE(LIST.entries + 4 * i) < recent) this.#oldHits++;
  }

  /**
   * Whether keys repeat, but only soon, as in an input that is clustered by them. An empty table
   * then combines as much, and stays in the processor's caches.
   */
  get isStale(): boolean {
    const isLarge = this.end - this.first > STALE_BYTES_MIN;
    return isLarge && this.count < 0.6 * this.keys && 1000 * this.#oldHits < this.#hits;
  }

  #bitsFor(groups: number): number {
    return Math.max(32 - this.#numbers[SHIFT]!, 32 - Math.clz32(groups / LOAD_MAX));
  }

  #freeSlots(bits: number): void {
    this.#numbers[SHIFT] = 32 - bits;
    this.#numbers[SLOTS] = this.#limit - (SLOT_BYTES << bits);
    clearBytes(this.#bytes, this.#numbers[SLOTS], this.#limit + SLOT_BYTES);
  }

  clear(bits: number = 32 - Math.clz32(Math.min(this.count, SHRUNK_BYTES / 16) / LOAD_MAX)): void {
    if (this.clears > 0) this.#cleared += this.count;
    this.#numbers[END] = this.first;
    this.#numbers[COUNT] = 0;
    this.keys = this.#hits = this.#oldHits = 0;
    this.clears++;
    this.#freeSlots(Math.max(SLOT_BITS_MIN, bits));
  }
}

/** The most that one slice of rows adds to the entries. */
function sliceBytes(statesBytes: number): number {
  return SLOTS_BYTES + SLICE_ROWS * (ENTRY_HEAD_BYTES + statesBytes + 8) + 64;
}

/** One of so many equal parts of an area. */
export function shareOf(
  { memory, start, end }: MemoryArea,
  share: number,
  shares: number,
): MemoryArea {
  const bytes = Math.floor((end - start) / shares / 64) * 64;
  return { memory, start: start + share * bytes, end: start + (share + 1) * bytes };
}
