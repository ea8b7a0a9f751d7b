/**
 * Merges regions with a WebAssembly kernel (`kernels/assembly/merge.ts`). The kernel returns
 * batches of *places*: the offsets of each record's key and value (`record-batches.ts`). The
 * current block of each region is in the slot's memory:
 *
 *     area   [the key that was merged last | room for a key | block of region 0 | ...]
 *
 * What always holds: the records and errors are the same as with `mergeSources` over
 * `RunReader`s.
 */

import { attemptUse } from "../../../base/attempt-use.ts";
import { KEY_BYTES_MAX, MERGE_RUNS_MAX, MIB } from "../../../base/limits.ts";
import type { RunRegion } from "../../../files/commit/region.ts";
import { code } from "../../../kernels/generated/merge.ts";
import { MERGE_SCRATCH } from "../../../kernels/scratch.ts";
import type { MemoryArea, SlotMemory } from "../../../kernels/slot-memory.ts";
import { PLACE_WORDS, type RecordBatches } from "../record-batches.ts";
import type { RecordSource } from "../record-source.ts";
import { RegionBlocks } from "../run-file/region-blocks.ts";
import { RunFiles } from "../run-file/run-files.ts";
import { RunReader } from "../run-file/run-reader.ts";
import { MERGE_MEMORY_SHARE } from "./merge-plan.ts";

/** The maximum number of records in a batch, unless the merge reads ahead. */
export const BATCH_RECORDS = 1024;
/** If it does, a batch is meant to have this size, and each region may buffer as much. */
const [LARGE_BATCH_RECORDS, LARGE_BATCH_BYTES] = [8192, MIB];

export interface MergeOptions {
  /** Several merges may use the same files, one after another; closing any merge closes them. */
  readonly files?: RunFiles;
  /**
   * A batch ends when a region's buffer is refilled. With this, a buffer holds several blocks,
   * which pays where each batch passes many operators.
   */
  readonly readsAhead?: boolean | undefined;
}

interface MergeKernel {
  readonly stoppedAt: { readonly value: number };
  readonly isDamaged: { readonly value: number };
  readonly keys: { readonly value: number };
  open(scratch: number, runs: number, recordsMax: number, keyRoom: number): void;
  firstPlace(): number;
  setBlock(run: number, start: number, end: number): number;
  start(): void;
  resume(hasEnded: boolean): void;
  merge(count: number): number;
}

export class BatchedMerge implements RecordSource, RecordBatches {
  readonly memory: SlotMemory;
  /** The address of a spare buffer that fits the longest key. The batches' consumer may use it. */
  readonly keyRoom: number;
  readonly #kernel: MergeKernel;
  readonly #regions: readonly RunRegion[];
  readonly #files: RunFiles;
  readonly #blocks: RegionBlocks[] = [];
  /** For each region, the number of records in the blocks before the current one. */
  readonly #records: Float64Array;
  /** The records and the bytes of all regions. */
  readonly #recordsTotal: number;
  readonly #lengthBytes: number;
  #hasBegun = false;
  /** Indexes in `places`: the record that `next` will read, and the end of the batch. */
  #next = 0;
  #end = 0;
  /** All of the slot's memory. Places are offsets in it. */
  readonly bytes: Buffer;
  readonly places: Int32Array;
  readonly first: number;
  records = 0;
  sameKey = false;
  staysValid = false;
  readonly keyBytes: Buffer;
  keyStart = 0;
  keyEnd = 0;
  readonly valueBytes: Buffer;
  valueStart = 0;
  valueEnd = 0;

  private constructor(
    kernel: MergeKernel,
    regions: readonly RunRegion[],
    area: MemoryArea,
    { files = new RunFiles(), readsAhead }: MergeOptions,
  ) {
    this.#files = files;
    this.memory = area.memory;
    this.#kernel = kernel;
    this.#regions = regions;
    this.#records = new Float64Array(regions.length);
    this.#recordsTotal = regions.reduce((sum, { records }) => sum + records, 0) || 1;
    this.#lengthBytes = regions.reduce((sum, { lengthBytes }) => sum + lengthBytes, 0);
    const { buffer } = area.memory;
    this.bytes = Buffer.from(buffer);
    this.keyBytes = this.bytes;
    this.valueBytes = this.bytes;
    this.places = new Int32Array(buffer);
    const fitting = (LARGE_BATCH_BYTES * this.#recordsTotal) / this.#lengthBytes;
    const records = readsAhead ? Math.min(LARGE_BATCH_RECORDS, Math.ceil(fitting)) : BATCH_RECORDS;
    const share = (MERGE_MEMORY_SHARE * spareBytes(regions, area)) / regions.length;
    const aheadBytes = readsAhead ? Math.min(LARGE_BATCH_BYTES, Math.floor(share)) : 0;
    kernel.open(MERGE_SCRATCH.offset, regions.length, records, area.start);
    this.first = kernel.firstPlace() / 4;
    this.keyRoom = area.start + keyBytesMax(regions);
    let start = this.keyRoom + keyBytesMax(regions);
    for (const region of regions) {
      const end = start + Math.max(region.blockBytesMax, Math.min(region.lengthBytes, aheadBytes));
      const room = { bytes: this.bytes, start, end };
      this.#blocks.push(new RegionBlocks(files, region.path, region, room));
      start = end;
    }
    attemptUse.noteMemory(start - area.start);
  }

  /** Undefined if the blocks do not fit into the area, or if there are no kernels. */
  static of(
    regions: readonly RunRegion[],
    area: MemoryArea,
    options: MergeOptions = {},
  ): BatchedMerge | undefined {
    if (regions.length > MERGE_RUNS_MAX || spareBytes(regions, area) < 0) return undefined;
    const kernel = area.memory.kernel<MergeKernel>(code);
    return kernel && new BatchedMerge(kernel, regions, area, options);
  }

  /** An estimate, as if all records were of the same size. */
  get bytesRead(): number {
    const unread = (this.#end - this.#next) / PLACE_WORDS;
    const share = (this.records - unread) / this.#recordsTotal;
    return Math.floor(this.#lengthBytes * share);
  }

  next(): boolean {
    if (this.#next === this.#end && this.nextBatch() === 0) return false;
    const { places } = this;
    const at = this.#next;
    this.keyStart = places[at]!;
    this.keyEnd = places[at + 1]!;
    this.valueStart = places[at + 2]!;
    this.valueEnd = places[at + 3]!;
    this.sameKey = places[at + 4] !== 0;
    this.#next = at + PLACE_WORDS;
    this.staysValid = this.#next < this.#end;
    return true;
  }

  /** Where the place of the current record is in `places`, and where those of its batch end. */
  get unread(): readonly [current: number, end: number] {
    return [this.#next - PLACE_WORDS, this.#end];
  }

  /** Makes the record at this place of the batch the current one. */
  skipTo(place: number): void {
    this.#next = place;
    this.next();
  }

  nextBatch(): number {
    const kernel = this.#kernel;
    if (this.#hasBegun) this.#resume(kernel.stoppedAt.value);
    else this.#begin();
    let count = kernel.merge(0);
    while (this.#mayGoOn(kernel.stoppedAt.value)) {
      this.#resume(kernel.stoppedAt.value);
      count = kernel.merge(count);
    }
    this.#next = this.first;
    this.#end = this.first + count * PLACE_WORDS;
    this.records += count;
    return count;
  }

  get keys(): number {
    return this.#kernel.keys.value;
  }

  close(): void {
    this.#files.close();
    for (const blocks of this.#blocks) blocks.removeCopy();
  }

  /** Whether the batch can go on past the block at whose end the kernel has stopped. */
  #mayGoOn(run: number): boolean {
    return run >= 0 && this.#kernel.isDamaged.value === 0 && this.#blocks[run]!.isNextBuffered;
  }

  #begin(): void {
    this.#hasBegun = true;
    for (let run = 0; run < this.#regions.length; run++) this.#nextBlock(run);
    if (this.#regions.length > 0) this.#kernel.start();
    this.#checkDamage();
  }

  /**
   * Loads the next block of the run at which the kernel has stopped. `run` is -1 if there is none.
   */
  #resume(run: number): void {
    if (run < 0) return;
    this.#checkDamage();
    this.#kernel.resume(!this.#nextBlock(run));
    this.#checkDamage();
  }

  #nextBlock(run: number): boolean {
    const blocks = this.#blocks[run]!;
    const hasBlock = blocks.next();
    // A block that exceeds the region's `blockBytesMax` was read into a separate buffer.
    if (blocks.bytes !== this.bytes) this.#throwDamage(run);
    this.#records[run]! += this.#kernel.setBlock(run, blocks.start, blocks.end);
    if (!hasBlock) blocks.checkRecords(this.#records[run]!);
    return hasBlock;
  }

  #checkDamage(): void {
    if (this.#kernel.isDamaged.value !== 0) this.#throwDamage(this.#kernel.stoppedAt.value);
  }

  /** Reads a damaged region again, with a `RunReader`, whose error says what is wrong. */
  #throwDamage(run: number): never {
    const region = this.#regions[run]!;
    const reader = new RunReader(region.path, region);
    try {
      while (reader.next()) {
        // The reader throws when it reaches the damage.
      }
    } finally {
      reader.close();
    }
    throw this.#blocks[run]!.corrupt(region.offset, "its index is wrong");
  }
}

/** What is left of the area beside the keys and one block of each region. */
function spareBytes(regions: readonly RunRegion[], { start, end }: MemoryArea): number {
  const blocks = regions.reduce((sum, { blockBytesMax }) => sum + blockBytesMax, 0);
  return end - start - 2 * keyBytesMax(regions) - blocks;
}

/** The room for the longest key, which may be as long as its block. */
function keyBytesMax(regions: readonly RunRegion[]): number {
  const max = regions.reduce((max, { blockBytesMax }) => Math.max(max, blockBytesMax), 0);
  return Math.min(max, KEY_BYTES_MAX);
}
