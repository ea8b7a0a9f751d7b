/**
 * A `KeyTable` that takes many keys at once. After some thousand, it moves its arrays to a memory of
 * its own (`key-memory.ts`), where a kernel does the work:
 *
 *     [a thread's room][keys ...][offsets][slots][the rooms of other threads]
 *
 * To grow, it puts new offsets and slots after the old ones, whose place the keys then take.
 */

import { viewOf } from "../base/bytes/byte-views.ts";
import { bytesOf, clearBytes, copyBytes } from "../base/bytes/copy-bytes.ts";
import { sharedCopy } from "../base/bytes/cross-thread.ts";
import { hashView } from "../base/bytes/hash.ts";
import { KeyTable } from "../base/bytes/key-table.ts";
import { noteFastPath } from "../base/fast-paths.ts";
import { MIB } from "../base/limits.ts";
import { KeyMemory, type KeyRanges, ROOM_BYTES } from "./key-memory.ts";
import { READ_BEYOND_BYTES } from "./slot-memory.ts";
import type { WebAssemblyMemory } from "./web-assembly.ts";

/** For fewer keys, the calls of the kernel take longer than a loop. */
const BATCH_KEYS_MIN = 48;
/** So many lookups take about as long as it does to set up a memory. */
const LOOKUPS_MIN = 2048;
const RESERVED_BYTES_MAX = 64 * MIB;

export interface SharedKeys {
  readonly count: number;
  readonly keys: Uint8Array;
  readonly slots: Int32Array;
  readonly offsets: Int32Array;
  /** Set if the arrays are in it. */
  readonly memory: WebAssemblyMemory | undefined;
}

export class BatchKeyTable extends KeyTable {
  #memory: KeyMemory | undefined;
  /** Until it moves to a memory. Infinite once it has tried. */
  #lookupsLeft = LOOKUPS_MIN;
  /** How much of the room for keys its former slots have used since it was empty. */
  #formerBytes = 0;

  override get sizeBytes(): number {
    return super.sizeBytes + Math.max(0, this.#formerBytes - this.keys.position);
  }

  override clear(): void {
    this.#formerBytes = 0;
    super.clear();
  }

  /** The size of its memory, which `clear` keeps. */
  get heldBytes(): number {
    return this.#memory?.memory.buffer.byteLength ?? this.keys.bytes.length + this.slots.byteLength;
  }

  /** Makes room for so many keys like its own, so that it need not grow step by step. */
  reserve(count: number): void {
    if (4 * count <= this.slots.length) return;
    if (count >= this.#lookupsLeft) this.#moveIn();
    const bytes = Math.ceil((1.25 * this.keys.position * count) / Math.max(1, this.count));
    this.makeRoom(count - this.count, Math.min(bytes, RESERVED_BYTES_MAX));
  }

  /** As `find`, for these ascending rows. `to` is indexed by row, and may be `keys.starts`. */
  findAll(keys: KeyRanges, rows: Int32Array, to: Int32Array): void {
    this.#lookUp(keys, rows, to, false);
  }

  /** As `findAll`, but it adds the keys that are new. */
  addAll(keys: KeyRanges, rows: Int32Array, to: Int32Array): void {
    this.#lookUp(keys, rows, to, true);
  }

  #lookUp(keys: KeyRanges, rows: Int32Array, to: Int32Array, adds: boolean): void {
    if (rows.length < BATCH_KEYS_MIN) return this.#lookUpEach(keys, rows, to, adds);
    this.#lookupsLeft -= rows.length;
    if (this.#lookupsLeft <= 0) this.#moveIn();
    for (let rest = rows; rest.length > 0;) {
      if (this.#memory === undefined) return this.#lookUpEach(keys, rest, to, adds);
      const staged = this.#memory.stage(keys, rest);
      const some = rest.subarray(0, staged.length || 1);
      if (adds) this.makeRoom(staged.length, this.#memory.stagedBytes);
      if (this.#memory && staged.length > 0) this.#lookUpStaged(this.#memory, some, to, adds);
      else this.#lookUpEach(keys, some, to, adds);
      rest = rest.subarray(some.length);
    }
  }

  #lookUpEach({ bytes, starts, ends }: KeyRanges, rows: Int32Array, to: Int32Array, adds: boolean) {
    for (let i = 0; i < rows.length; i++) {
      const row = rows[i]!;
      if (adds) to[row] = this.add(bytes, ends[row]!, starts[row]);
      else to[row] = this.find(bytes, starts[row]!, ends[row]!);
    }
  }

  #lookUpStaged(memory: KeyMemory, rows: Int32Array, to: Int32Array, adds: boolean): void {
    const { slots, offsets } = this;
    this.count = memory.kernel.lookUp(
      memory.slice,
      rows.length,
      slots.byteOffset,
      slots.byteLength - 8,
      offsets.byteOffset,
      ROOM_BYTES,
      this.count,
      Number(adds),
    );
    this.keys.position = offsets[this.count]!;
    memory.takeResults(rows, to);
    noteFastPath("key table", rows.length);
  }

  #moveIn(): void {
    const keys = this.keys.written();
    this.#lookupsLeft = Number.POSITIVE_INFINITY;
    this.#memory = KeyMemory.open();
    if (this.#place(this.slots.length, this.keys.bytes.length)) this.keys.bytes.set(keys);
  }

  protected override grow(slotWords: number, keyBytes: number): void {
    const { slots, keys } = this;
    const wanted = keyBytes > keys.bytes.length ? Math.max(keyBytes, 2 * keys.position) : 0;
    const free = slots.byteOffset + slots.byteLength - ROOM_BYTES;
    if (this.#place(slotWords, Math.max(wanted, free))) this.#formerBytes += slots.byteLength;
    else super.grow(slotWords, keyBytes);
  }

  protected override shrink(slotWords: number): void {
    if (!this.#place(slotWords, 8 * slotWords)) super.shrink(slotWords);
  }

  /** Puts its offsets and slots after room for so many bytes of keys. False without a memory. */
  #place(slotWords: number, keyBytes: number): boolean {
    const offsetsAt = ROOM_BYTES + 64 * Math.ceil((keyBytes + READ_BEYOND_BYTES) / 64);
    const slotsAt = offsetsAt + slotWords + 64;
    const end = slotsAt + 4 * slotWords;
    if (!this.#memory?.growTo(end)) this.#memory = undefined;
    if (this.#memory === undefined) return false;
    const [{ kernel, memory }, old] = [this.#memory, bytesOf(this.slots)];
    const bytes = Buffer.from(memory.buffer);
    copyBytes(bytesOf(this.offsets), 0, 4 * (this.count + 1), bytes, offsetsAt);
    if (this.count > 0 && old.length === 4 * slotWords)
      copyBytes(old, 0, old.length, bytes, slotsAt);
    else {
      clearBytes(bytes, slotsAt, end);
      const oldEnd = old.byteOffset + (this.count > 0 ? old.length : 0);
      kernel.rehash(old.byteOffset, oldEnd, slotsAt, 4 * slotWords - 8);
    }
    this.keys.bytes = bytes.subarray(ROOM_BYTES, ROOM_BYTES + keyBytes);
    this.offsets = new Int32Array(memory.buffer, offsetsAt, slotWords / 4 + 1);
    this.slots = new Int32Array(memory.buffer, slotsAt, slotWords);
    return true;
  }

  /** For other threads. It may not be changed afterwards. */
  share(): SharedKeys {
    if (this.count > 0 && Number.isFinite(this.#lookupsLeft)) this.#moveIn();
    const { count, slots, offsets } = this;
    const [keys, memory] = [this.keys.written(), this.#memory?.memory];
    if (memory) return { count, keys, slots, offsets, memory };
    const copies = { slots: sharedCopy(slots), offsets: sharedCopy(offsets) };
    return { count, keys: sharedCopy(keys), ...copies, memory };
  }

  /** Replaces its keys. It may not be changed afterwards. */
  adopt({ count, keys, slots, offsets, memory }: SharedKeys): void {
    [this.count, this.slots, this.offsets] = [count, slots, offsets];
    this.keys.bytes = Buffer.from(keys.buffer, keys.byteOffset, keys.length);
    this.keys.position = keys.length;
    this.#memory = memory && KeyMemory.open(memory);
    this.#lookupsLeft = Number.POSITIVE_INFINITY;
  }
}

let hasher: KeyMemory | undefined;

/** Sets `to[row]` to the `hashView` of each of these ascending rows. */
export function hashAll(keys: KeyRanges, rows: Int32Array, to: Int32Array): void {
  if (rows.length >= LOOKUPS_MIN) hasher ??= KeyMemory.open();
  let rest = rows;
  while (hasher && rest.length >= BATCH_KEYS_MIN) {
    const staged = hasher.stage(keys, rest);
    if (staged.length === 0) break;
    hasher.takeResults(staged, to);
    noteFastPath("key hashes", staged.length);
    rest = rest.subarray(staged.length);
  }
  const view = viewOf(keys.bytes);
  for (const row of rest) to[row] = hashView(view, keys.starts[row]!, keys.ends[row]!);
}
