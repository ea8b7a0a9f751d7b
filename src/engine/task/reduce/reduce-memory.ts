/**
 * The slot's memory during a reduce attempt:
 *
 *     arena   [write buffer of the part file | current block of each merged region]
 */

import { PART_BLOCK_BYTES } from "../../../files/commit/part/part-writer.ts";
import {
  borrowSlotMemory,
  type MemoryArea,
  READ_BEYOND_BYTES,
  returnSlotMemory,
  type SlotMemory,
} from "../../../kernels/slot-memory.ts";
import { arenaBytesFor } from "../../shuffle/merge/merge-plan.ts";

export class ReduceMemory {
  readonly #memory: SlotMemory;
  readonly forPart: MemoryArea;
  readonly forMerge: MemoryArea;

  constructor(memoryBytes: number) {
    const memory = borrowSlotMemory(arenaBytesFor(memoryBytes));
    const start = memory.arenaOffset;
    const middle = start + PART_BLOCK_BYTES;
    this.#memory = memory;
    this.forPart = { memory, start, end: middle - READ_BEYOND_BYTES };
    this.forMerge = { memory, start: middle, end: start + memory.lengthBytes };
  }

  return(): void {
    returnSlotMemory(this.#memory);
  }
}
