/**
 * Groups the records of buckets of any size, and without kernels. It defines the order of a hash
 * shuffle (`packs.ts`). A *round* numbers as many keys as fit in memory, in the order of their first
 * records, and writes their records as runs that are sorted by these numbers. The records of other
 * keys wait in a file for the next round.
 */

import { join } from "node:path";
import { ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { grown, KeyTable } from "../../../../base/bytes/key-table.ts";
import { type MergedRuns, mergeRuns } from "../../../shuffle/merge/merge-runs.ts";
import { RunWriter } from "../../../shuffle/run-file/run-writer.ts";
import type { FlowTask } from "../flow-task.ts";
import { KeptValues } from "../shuffle/kept-values.ts";

/** A held record is sorted as one double: its key's number, times this, plus its own index. */
const HELD_MAX = 2 ** 22;
/** That double, and the record's start. */
const HELD_BYTES = 12;

export type GroupingTask = Pick<FlowTask, "spec" | "progress" | "context">;

/** Its records are `[u8 length of the key][key][value]`. */
export class SpillingGroups {
  readonly #task: GroupingTask;
  readonly #bytesMax: number;
  readonly #keys = new KeyTable();
  readonly #held = new ByteWriter();
  #starts = new Int32Array(16);
  #order = new Float64Array(16);
  #count = 0;
  #rounds = 0;
  #runs: RunWriter | undefined;
  #merged: MergedRuns | undefined;
  /** The records for the next round, and those that this one reads. */
  #waiting: KeptValues | undefined;
  #resumed: KeptValues | undefined;

  constructor(task: GroupingTask) {
    this.#task = task;
    this.#bytesMax = task.spec.memoryBytes / 8;
  }

  get #name(): string {
    return `${this.#task.spec.fileName}.groups-${this.#rounds}`;
  }

  add(bytes: Buffer, start: number, end: number): void {
    const [keys, held, keyEnd] = [this.#keys, this.#held, start + 1 + bytes[start]!];
    const isFull = keys.sizeBytes > this.#bytesMax;
    const key = isFull ? keys.find(bytes, start + 1, keyEnd) : keys.add(bytes, keyEnd, start + 1);
    this.#task.progress.showAlive();
    if (key < 0) {
      this.#waiting ??= new KeptValues(join(this.#task.spec.directory, `${this.#name}-next`), 0);
      this.#task.context.task.SPILLED_RECORDS++;
      return this.#waiting.add(bytes, start, end);
    }
    if (this.#count === HELD_MAX || held.position + HELD_BYTES * this.#count > this.#bytesMax)
      this.#spill();
    const index = this.#count++;
    held.writeBytes(bytes, start, end);
    this.#order = grown(this.#order, this.#count);
    this.#starts = grown(this.#starts, this.#count + 1);
    this.#order[index] = key * HELD_MAX + index;
    this.#starts[this.#count] = held.position;
  }

  /** Goes through the held records, with the number of each one's key. */
  *#sorted(record: ByteReader): Generator<number> {
    for (const both of this.#order.subarray(0, this.#count).sort()) {
      const index = both % HELD_MAX;
      record.reset(this.#held.bytes, this.#starts[index]!, this.#starts[index + 1]!);
      yield (both - index) / HELD_MAX;
    }
    this.#count = this.#held.position = 0;
  }

  #spill(): void {
    const [key, record] = [Buffer.alloc(4), new ByteReader()];
    this.#runs ??= new RunWriter(join(this.#task.spec.directory, this.#name));
    this.#task.context.task.SPILLED_RECORDS += this.#count;
    for (const number of this.#sorted(record))
      this.#runs.write(
        key,
        0,
        key.writeUInt32BE(number),
        record.bytes,
        record.position,
        record.end,
      );
    this.#runs.endRegion();
  }

  /** Moves `record` to each one, group by group. Afterwards, other buckets may be added. */
  *records(record: ByteReader): Generator<unknown> {
    while (this.#keys.count > 0) {
      yield* this.#runs === undefined ? this.#sorted(record) : this.#mergedRuns(record);
      this.#keys.clear();
      this.#rounds++;
      [this.#resumed, this.#waiting] = [this.#waiting, undefined];
      this.#resumed?.rewind();
      while (this.#resumed?.next(record)) this.add(record.bytes, record.position, record.end);
      this.#resumed?.clear();
    }
  }

  *#mergedRuns(record: ByteReader): Generator<undefined> {
    this.#spill();
    const [{ path, regions }, { directory }] = [this.#runs!.finish(), this.#task.spec];
    const options = {
      memoryBytes: 2 * this.#bytesMax,
      directory,
      fileName: this.#name,
    };
    this.#merged = mergeRuns(
      regions.map((region) => ({ path, ...region })),
      options,
    );
    for (const { records } = this.#merged; records.next();) {
      record.reset(records.valueBytes, records.valueStart, records.valueEnd);
      yield;
    }
    this.#removeRuns();
  }

  #removeRuns(): void {
    this.#merged?.close();
    this.#runs?.discard();
    this.#merged = this.#runs = undefined;
  }

  /** Removes its files. */
  close(): void {
    this.#removeRuns();
    this.#waiting?.clear();
    this.#resumed?.clear();
  }
}
