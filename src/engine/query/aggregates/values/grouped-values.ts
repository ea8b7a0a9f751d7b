/**
 * The values that the plain path holds for `quantile`, `countDistinct` or `list`. Each is
 * two 32-bit words. They are appended as they come, and ordered by group once, when the first
 * state is written. Within a group they keep their order.
 */

import { ByteViews } from "../../../../base/bytes/byte-views.ts";
import type { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { grown } from "../../../../base/bytes/key-table.ts";
import type { WordSet } from "./word-set.ts";

/** A value and its group, and its place once they are ordered. */
const VALUE_BYTES = 20;
/** More values at once would only save the bytes of their groups' keys, and miss the caches. */
export function heldValuesMax(groups: number): number {
  return Math.max(510 * 1024, 8 * groups);
}

const LOOP_VALUES_MAX = 32;

/** The size at which the values of a group continue in another record of the shuffle. */
export const PIECE_BYTES: number = 32 * 1024;

export class GroupedValues {
  /** After `open`, the group's values are the pairs [at, end) of `words`. */
  words: Int32Array = new Int32Array(0);
  at = 0;
  end = 0;
  /** [group][low][high] for each value. */
  #added: Int32Array = new Int32Array(3 * 256);
  #count = 0;
  #lastGroup = 0;
  #view: DataView | undefined;
  #starts: Int32Array | undefined;

  /** Infinite once it is time to send them. */
  get sizeBytes(): number {
    const most = heldValuesMax(this.#lastGroup);
    return this.#count < most ? VALUE_BYTES * this.#count : Number.POSITIVE_INFINITY;
  }

  clear(): void {
    this.#count = this.#lastGroup = this.at = this.end = 0;
    this.#starts = undefined;
  }

  add(group: number, low: number, high: number): void {
    const at = 3 * this.#count++;
    if (at === this.#added.length) this.#added = grown(this.#added, at + 3);
    const added = this.#added;
    added[at] = group;
    added[at + 1] = low;
    added[at + 2] = high;
    if (group > this.#lastGroup) this.#lastGroup = group;
  }

  /** No value may be added afterwards. */
  open(group: number): void {
    this.#starts ??= this.#order();
    const hasValues = group <= this.#lastGroup;
    this.at = hasValues ? this.#starts[group]! : 0;
    this.end = hasValues ? this.#starts[group + 1]! : 0;
  }

  /** Appends the next values of the open group. */
  write(count: number, to: ByteWriter): void {
    to.reserve(8 * count);
    if (count > LOOP_VALUES_MAX)
      to.bytes.set(new Uint8Array(this.words.buffer, 8 * this.at, 8 * count), to.position);
    else copyWords(this.words, 2 * this.at, 2 * count, views.of(to.bytes), to.position);
    to.position += 8 * count;
    this.at += count;
  }

  /** Shortens the open group. If it is opened again, it still has the same different values. */
  dropRepeated(seen: WordSet): void {
    if (this.#view?.buffer !== this.words.buffer) this.#view = new DataView(this.words.buffer);
    seen.addAll(this.#view, 8 * this.at, 8 * this.end);
    if (this.at + seen.count < this.end)
      this.words.set(seen.words.subarray(0, 2 * seen.count), 2 * this.at);
    this.end = this.at + seen.count;
    seen.clear();
  }

  #order(): Int32Array {
    const starts = new Int32Array(this.#lastGroup + 3);
    if (this.words.length < 2 * this.#count) this.words = new Int32Array(this.#added.length);
    countGroups(this.#added, this.#count, starts);
    for (let i = 1; i < starts.length; i++) starts[i]! += starts[i - 1]!;
    scatter(this.#added, this.#count, starts, this.words);
    return starts;
  }
}

const views = new ByteViews();

function countGroups(added: Int32Array, count: number, starts: Int32Array): void {
  for (let at = 0; at < 3 * count; at += 3) starts[added[at]! + 2]!++;
}

function scatter(added: Int32Array, count: number, starts: Int32Array, words: Int32Array): void {
  for (let at = 0; at < 3 * count; at += 3) {
    const to = 2 * starts[added[at]! + 1]!++;
    words[to] = added[at + 1]!;
    words[to + 1] = added[at + 2]!;
  }
}

function copyWords(words: Int32Array, first: number, count: number, to: DataView, at: number) {
  for (let i = 0; i < count; i++) to.setInt32(at + 4 * i, words[first + i]!, true);
}
