/**
 * Gives WebAssembly kernels access to the combiner's hash table, which holds a running total for
 * each key (`shuffle/collect/number-table.ts`). A kernel looks up a key and returns its *place*:
 * the index of its total in `SlotMemory.numbers`. A place is valid until the table moves its
 * entries.
 */

import { code } from "./generated/number-table.ts";
import { WORDS_SCRATCH } from "./scratch.ts";
import { currentSlotMemory, PerMemory, type SlotMemory } from "./slot-memory.ts";

/** The functions of `assembly/number-table.ts`, which take addresses. */
export interface TableKernel {
  endOfAscii(from: number, to: number): number;
  lookUpWords(
    state: number,
    from: number,
    to: number,
    base: number,
    byteClass: number,
    found: number,
    work: number,
  ): number;
  lookUpKeys(
    state: number,
    text: number,
    lengths: number,
    count: number,
    base: number,
    found: number,
    work: number,
  ): void;
  addFound(state: number, found: number, end: number, amount: number): number;
  addAmounts(state: number, found: number, end: number, amounts: number): number;
}

/** A lookup gives three numbers per key: its start, its end and its place (0 for a missing key). */
export const FOUND_FIELDS = 3;

/** The address of the table's state, which tells the kernels where the table is. */
export const STATE: number = WORDS_SCRATCH.offset;
export const STATE_BYTES = 48;
const MASK = 0;
const TOP = 1;
const ARENA = 2;
const ADDED_BYTES = 3;
/** 16 zero bytes, which serve as one empty slot while no table is attached. */
const NO_SLOT = STATE + 32;

/**
 * The last version that this thread has assigned. A table gets a new version whenever its entries
 * move.
 */
let versions = 0;

export class TablePlaces {
  readonly kernel: TableKernel;
  /** Places that were found with another version are not valid. */
  version = 0;
  readonly #state: Int32Array;
  readonly #arena: number;

  constructor(memory: SlotMemory, kernel: TableKernel) {
    this.kernel = kernel;
    this.#state = new Int32Array(memory.buffer, STATE, STATE_BYTES / 4);
    this.#arena = memory.arenaOffset;
    this.detach();
  }

  /**
   * Makes the kernels use the table that has `mask + 1` slots, with slot 0 at `top` in the arena.
   */
  attach(mask: number, top: number): void {
    this.#state[MASK] = mask;
    this.#state[TOP] = this.#arena + top;
    this.#state[ARENA] = this.#arena;
    this.version = ++versions;
  }

  /** Makes the kernels use an empty table, in which they find no key. */
  detach(): void {
    this.attach(0, NO_SLOT - this.#arena);
  }

  /** The total length of the keys that the last `addFound` or `addAmounts` has counted. */
  get addedBytes(): number {
    return this.#state[ADDED_BYTES]!;
  }
}

const instances = new PerMemory((memory) => {
  const kernel = memory.kernel<TableKernel>(code);
  return kernel && new TablePlaces(memory, kernel);
});

/** That of the running attempt; undefined if there are no kernels. */
export function tablePlaces(): TablePlaces | undefined {
  return instances.of(currentSlotMemory());
}
