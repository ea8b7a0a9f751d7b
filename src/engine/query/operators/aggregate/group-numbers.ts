/**
 * Numbers the entries of a partial aggregate's table (`group-states.ts`) for its accumulators. The
 * last state of an entry is its number plus 1, once an accumulator has needed it.
 */

import { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { KeyTable } from "../../../../base/bytes/key-table.ts";
import { ENTRY_HEAD_BYTES } from "../../../../kernels/group-table.ts";
import { LIST, SLICE_ROWS } from "../../../../kernels/row-lists.ts";
import type { StateSender, TableParts } from "./state-sender.ts";

/** About the size of an accumulator's state for one group. */
const STATE_BYTES = 32;

export class GroupNumbers {
  count = 0;
  /**
   * Keys such as `null` and `undefined` are one group with two entries, whose records may take
   * turns. While this is set, the first entry gets all values. It changes only in an empty table.
   */
  joinsEntries = false;
  readonly #parts: TableParts;
  readonly #sender: StateSender;
  readonly #doubles: Float64Array;
  readonly #groups = new Int32Array(SLICE_ROWS);
  /** The keys of the shuffle, the first entry's number for each, and that number for each entry. */
  readonly #keys = new KeyTable();
  readonly #firsts: number[] = [];
  readonly #joined: number[] = [];
  readonly #entries: number[] = [];

  constructor(parts: TableParts, sender: StateSender) {
    this.#parts = parts;
    this.#sender = sender;
    this.#doubles = new Float64Array(parts.rows.memory.buffer);
  }

  /** With the states of the accumulators. */
  get sizeBytes(): number {
    let bytes = this.#keys.sizeBytes;
    for (const accumulator of this.count > 0 ? this.#parts.accumulators : [])
      if (accumulator !== undefined) bytes += accumulator.extraBytes + this.count * STATE_BYTES;
    return bytes;
  }

  /** Those of the rows that were just looked up. */
  ofRows(count: number): Int32Array {
    const joined = this.joinsEntries ? this.#joined : undefined;
    const [{ words }, doubles, groups] = [this.#parts.rows, this.#doubles, this.#groups];
    const offset = ENTRY_HEAD_BYTES + this.#parts.table.statesBytes - 8;
    for (let i = 0; i < count; i++) {
      const entry = words[(LIST.entries >> 2) + i]!;
      const at = (entry + offset) >> 3;
      doubles[at] ||= this.#start(entry);
      groups[i] = joined ? joined[doubles[at]! - 1]! : doubles[at]! - 1;
    }
    return groups;
  }

  /** The address of a list with the entries that get the values of those rows. */
  entriesOfRows(count: number): number {
    if (!this.joinsEntries) return LIST.entries;
    const [groups, { words }] = [this.ofRows(count), this.#parts.rows];
    for (let i = 0; i < count; i++) words[(LIST.chosen >> 2) + i] = this.#entries[groups[i]!]!;
    return LIST.chosen;
  }

  #start(entry: number): number {
    for (const accumulator of this.#parts.accumulators) accumulator?.start(this.count);
    if (this.joinsEntries) {
      key.position = 0;
      this.#sender.writeKey(key, entry);
      const { count } = this.#keys;
      const number = this.#keys.add(key.bytes, key.position);
      if (number === count) this.#firsts[number] = this.count;
      else
        for (const accumulator of this.#parts.accumulators) accumulator?.leaveEmpty?.(this.count);
      this.#entries[this.count] = entry;
      this.#joined[this.count] = this.#firsts[number]!;
    }
    return ++this.count;
  }

  clear(): void {
    this.#keys.clear();
    this.count = 0;
  }
}

const key = new ByteWriter();
