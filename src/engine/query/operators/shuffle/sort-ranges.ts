/**
 * The partitions of a sort. A boundary is a key, at which a partition begins. It may also lie among
 * the records of a hot key, which stay in the order of the input, so that the sort is stable:
 *
 *     [key][u32 split][u32 records of this key that the split has before it][SKEW_MARK]
 */

import { compareBytes } from "../../../../base/bytes/bytes.ts";
import { bytesOf, copyBytes } from "../../../../base/bytes/copy-bytes.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { KIB } from "../../../../base/limits.ts";
import { code } from "../../../../kernels/generated/ranges.ts";
import { LIST, STAGED } from "../../../../kernels/row-lists.ts";
import type { SlotMemory } from "../../../../kernels/slot-memory.ts";
import { rangePartitionOf } from "../../../shuffle/partition-of.ts";
import { SAMPLE_KEYS_MAX } from "../../../task/sample-attempt.ts";
import type { SampleWindow } from "../../../task/task-spec.ts";
import { isHot, isMarked, SKEW_MARK } from "./skew.ts";

const POSITION_BYTES = 9;

interface Sampled {
  readonly key: Buffer;
  readonly window: SampleWindow;
}

export class SortSample {
  /** In the order of the input. */
  readonly #all: Sampled[] = [];

  add(key: Buffer, window: SampleWindow): void {
    if (this.#all.length < SAMPLE_KEYS_MAX) this.#all.push({ key: Buffer.from(key), window });
  }

  get count(): number {
    return this.#all.length;
  }

  set count(count: number) {
    this.#all.length = count;
  }

  boundaries(partitions: number): Uint8Array[] {
    const all = this.#all.sort(({ key: a }, { key: b }) =>
      compareBytes(a, 0, a.length, b, 0, b.length),
    );
    const boundaries: Uint8Array[] = [];
    /** The samples [first, end) have the current key. */
    let [first, end] = [0, 0];
    for (let partition = 1; partition < partitions && all.length > 0; partition++) {
      const index = Math.floor((partition * all.length) / partitions);
      const { key, window } = all[index]!;
      if (index >= end) {
        for (first = index; all[first - 1]?.key.equals(key);) first--;
        for (end = index; all[end]?.key.equals(key);) end++;
      }
      if (index === first || !isHot(end - first, all.length, partitions)) {
        boundaries.push(Uint8Array.from(key));
        continue;
      }
      let before = 0;
      while (index - before > first && all[index - before - 1]!.window === window) before++;
      const position = Buffer.alloc(POSITION_BYTES, SKEW_MARK);
      position.writeUInt32BE(window.split.index, 0);
      position.writeUInt32BE(isWholeSplit(window) ? before * window.stride : 0, 4);
      boundaries.push(Uint8Array.from(Buffer.concat([key, position])));
    }
    return boundaries;
  }
}

/** How many records come before a piece of a file is not known. */
export function isWholeSplit({ split }: SampleWindow): boolean {
  return split.segments.every(({ run, end }) => run !== undefined || end === 0);
}

export interface SortPartitionOf {
  (bytes: Buffer, start: number, end: number): number;
  /** If set, it fills `LIST.partitions` for a slice of records that kernels have written. */
  readonly ofSlice?: (memory: SlotMemory, count: number) => void;
}

/** The boundaries are copied for each slice. */
const COPIED_BYTES_MAX = 64 * KIB;

function withKernel(byRange: SortPartitionOf, keys: readonly Uint8Array[]): SortPartitionOf {
  const starts = new Int32Array(keys.length + 1).fill(4 * keys.length + 4);
  for (const [at, key] of keys.entries()) starts[at + 1] = starts[at]! + key.length;
  if (starts.at(-1)! > COPIED_BYTES_MAX) return byRange;
  const packed = Buffer.concat([bytesOf(starts), ...keys]);
  const ofSlice = (memory: SlotMemory, count: number): void => {
    const { findRanges } = memory.kernel<{ findRanges(...numbers: number[]): void }>(code)!;
    copyBytes(packed, 0, packed.length, memory.scratch, STAGED);
    findRanges(count, LIST.starts, LIST.keyEnds, LIST.partitions, STAGED, keys.length);
    noteFastPath("sort ranges", count);
  };
  return Object.assign(byRange, { ofSlice });
}

/** For the map task of this split. It must be called once for each record, in order. */
export function sortPartitionOf(boundaries: readonly Uint8Array[], split: number): SortPartitionOf {
  /** The boundaries among this split's own records. */
  const own = new Map<number, { key: Uint8Array; before: number; seen: number }>();
  const keys = boundaries.map((boundary, index) => {
    if (!isMarked(boundary)) return boundary;
    const key = boundary.subarray(0, -POSITION_BYTES);
    const position = Buffer.from(boundary.subarray(-POSITION_BYTES));
    const [at, before] = [position.readUInt32BE(0), position.readUInt32BE(4)];
    if (at < split || (at === split && before === 0)) return key;
    if (at === split) own.set(index, { key, before, seen: 0 });
    // The key sorts before all that begins with it.
    return boundary;
  });
  const byRange = rangePartitionOf(keys);
  if (own.size === 0) return withKernel(byRange, keys);
  return (bytes, start, end) => {
    let partition = byRange(bytes, start, end);
    const next = own.get(partition);
    if (!next || compareBytes(bytes, start, end, next.key, 0, next.key.length) !== 0)
      return partition;
    const isPassed = (it: typeof next | undefined) =>
      it !== undefined && it.before <= next.seen && Buffer.compare(it.key, next.key) === 0;
    while (isPassed(own.get(partition))) partition++;
    next.seen++;
    return partition;
  };
}
