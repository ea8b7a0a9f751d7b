/**
 * Groups the records of whole buckets in the slot's room for groups, with the kernel `buckets.ts`.
 * `spilling-groups.ts` defines the result.
 *
 *     room   [cursor][places of a batch][records ...][slots]      ... [entries]
 */

import { BATCH_ROWS_USUAL } from "../../../../api/batch.ts";
import { attemptUse } from "../../../../base/attempt-use.ts";
import { clearBytes } from "../../../../base/bytes/copy-bytes.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { code } from "../../../../kernels/generated/buckets.ts";
import { READ_BEYOND_BYTES, type SlotMemory } from "../../../../kernels/slot-memory.ts";
import { PLACE_WORDS } from "../../../shuffle/record-batches.ts";
import type { RecordSource } from "../../../shuffle/record-source.ts";
import { COUNT_BYTES, headEndOf } from "./packs.ts";

const [CURSOR_BYTES, ENTRY_BYTES, SLOT_BYTES] = [16, 16, 8];
/** The kernel begins one place more than it lists. */
const PLACES_BYTES = 4 * PLACE_WORDS * (BATCH_ROWS_USUAL + 4);

type Functions = Record<"unpack" | "chain" | "list", (...numbers: number[]) => number>;

export class ChainedRecords {
  readonly bytes: Buffer;
  readonly places: Int32Array;
  /** Where the places of a batch begin in `places`. */
  readonly first: number;
  count = 0;
  readonly #functions: Functions;
  readonly #cursor: number;
  readonly #start: number;
  readonly #firstEntry: number;
  #end: number;

  constructor(memory: SlotMemory) {
    const { start, end } = memory.groupsRoom;
    this.bytes = Buffer.from(memory.buffer);
    this.places = new Int32Array(memory.buffer);
    this.first = (start + CURSOR_BYTES) / 4;
    this.#functions = memory.kernel<Functions>(code)!;
    this.#cursor = start;
    this.#end = this.#start = start + CURSOR_BYTES + PLACES_BYTES;
    this.#firstEntry = end - ENTRY_BYTES;
  }

  get sizeBytes(): number {
    return this.#end - this.#start;
  }

  /** The address of the entry that the next record gets. */
  get #nextEntry(): number {
    return this.#firstEntry - ENTRY_BYTES * this.count;
  }

  clear(): void {
    this.count = 0;
    this.#end = this.#start;
  }

  /** Adds the source's current pack, which is in the slot's memory. False if it has no room. */
  add(pack: RecordSource): boolean {
    const { valueStart, valueEnd } = pack;
    const headEnd = headEndOf(pack);
    const count = this.bytes.readUInt32LE(headEnd);
    // Unpacking replaces a record's two lengths by the map task, which takes at most as many bytes.
    const end = this.#end + valueEnd - valueStart + READ_BEYOND_BYTES;
    const slotsBytes = SLOT_BYTES * 2 ** bitsFor(this.count + count);
    if (end + slotsBytes > this.#nextEntry - ENTRY_BYTES * count) return false;
    const [records, headBytes] = [headEnd + COUNT_BYTES, headEnd - valueStart];
    const { unpack } = this.#functions;
    this.#end = unpack(records, count, valueStart, headBytes, this.#end, this.#nextEntry);
    this.count += count;
    return true;
  }

  /** Called after the last `add`. */
  chain(): void {
    const [slots, bits] = [(this.#end + SLOT_BYTES) & -SLOT_BYTES, bitsFor(this.count)];
    clearBytes(this.bytes, slots, slots + (SLOT_BYTES << bits));
    this.#functions.chain(this.#firstEntry, this.#nextEntry, slots, bits);
    this.places.set([this.#firstEntry, 0], this.#cursor / 4);
    attemptUse.noteMemory(this.sizeBytes + (SLOT_BYTES << bits) + ENTRY_BYTES * this.count);
    noteFastPath("hash shuffle", this.count);
  }

  /** Writes the places of the next records, and returns their number; 0 after the last. */
  list(): number {
    if (this.count === 0) return 0;
    return this.#functions.list(this.#cursor, this.#nextEntry, 4 * this.first, BATCH_ROWS_USUAL);
  }
}

/** At most two thirds of the slots are taken. */
function bitsFor(records: number): number {
  return 32 - Math.clz32(1.5 * records + 1);
}
