/**
 * Collects the records that a map attempt emits, and writes them as a map output: a file with R
 * sorted regions. Records are kept in the slot's memory. When that is full, they are sorted,
 * combined and written as a spill. At the end, the rest is written too, and these runs are merged.
 *
 * What always holds: the memory stays within its budget. Without a spill, every record is written
 * once. After `finish`, only the output is on the disk, and after `discard`, nothing is.
 */

import { join } from "node:path";
import type { KnownField } from "../../../api/words/known-field.ts";
import type { KnownWord } from "../../../api/words/known-text.ts";
import { assert } from "../../../base/assert.ts";
import { attemptUse } from "../../../base/attempt-use.ts";
import { ByteWriter } from "../../../base/bytes/bytes.ts";
import { RUN_BLOCK_BYTES } from "../../../base/limits.ts";
import { atOnce, type Pacer, type Sliced } from "../../../base/pacer.ts";
import {
  borrowSlotMemory,
  returnSlotMemory,
  type SlotMemory,
} from "../../../kernels/slot-memory.ts";
import { FOUND_FIELDS, type TablePlaces, tablePlaces } from "../../../kernels/table-places.ts";
import { TEXT_BYTES_MAX, type WordFinder } from "../../../kernels/word-finder.ts";
import type { NumberCombineOption } from "../combine-option.ts";
import { emptyMapOutput, type MapOutput } from "../map-output.ts";
import { MergePasses, mergeInto } from "../merge/merge-passes.ts";
import { arenaBytesFor } from "../merge/merge-plan.ts";
import { hashPartitionOf, type PartitionOf } from "../partition-of.ts";
import { RunFiller } from "../run-file/run-filler.ts";
import { RunWriter, removeRun } from "../run-file/run-writer.ts";
import type { CollectorOptions } from "./collector-options.ts";
import { CombinedRecords } from "./combined-records.ts";
import { NumberTable } from "./number-table.ts";
import { RecordBuffer } from "./record-buffer.ts";
import { DISTINCT_SHARE_MAX, recordBytesMaxFor, recordTooLarge } from "./record-limit.ts";
import type { SortedRecords } from "./sorted-records.ts";
import { TextKeys } from "./text-keys.ts";

const FITS = "a quarter of the memory fits into all of it";
/** The size of a number in `outputBytes`. It is fixed, because numbers are combined unencoded. */
const NUMBER_BYTES = 8;

/** The counters are complete after `finish`. */
export class MapOutputCollector {
  readonly #options: CollectorOptions;
  readonly #path: string;
  readonly #partitions: number;
  /** A user's partitioner is called even if there is only one partition, to check its result. */
  readonly #partitionOf: PartitionOf | undefined;
  readonly #recordBytesMax: number;
  readonly memory: SlotMemory;
  /** Set if the job combines numbers. */
  readonly #numberOption: NumberCombineOption | undefined;
  readonly #places: TablePlaces | undefined;
  /** Keys that were emitted as strings and are not in the table yet. */
  readonly #keys: TextKeys | undefined;
  /** See `RecordSink`. False if a word may exceed the record limit: `emit` must throw at once. */
  readonly takesAnyOrder: boolean = false;
  /** Either the buffer or the table holds the records that were not spilled yet. */
  #buffer: RecordBuffer | undefined;
  #table: NumberTable | undefined;
  readonly #value = new ByteWriter(64);
  readonly #filler: RunFiller;
  readonly #merges: MergePasses;
  readonly #spilled: MapOutput[] = [];
  /** The run that is being written, if any. */
  #run: RunWriter | undefined;
  #isOpen = true;
  /** How many numbers were collected since the last spill. */
  #amounts = 0;
  /** The total length of their keys. */
  #amountKeyBytes = 0;

  /** The number of records that were collected. */
  outputRecords = 0;
  /** The bytes of these records; a number that is combined counts as eight bytes. */
  outputBytes = 0;
  /** Bytes of the map output. */
  materializedBytes = 0;
  /** Records written to the disk: in spills, intermediate merges and the map output. */
  spilledRecords = 0;
  combineInputRecords = 0;
  combineOutputRecords = 0;

  constructor(options: CollectorOptions) {
    const { partitions, memoryBytes, recordsBytesMax, combine, directory, fileName } = options;
    assert(partitions >= 1, "a map output has at least one region");
    this.#options = options;
    this.#path = join(directory, fileName);
    this.#partitions = partitions;
    const byHash = partitions > 1 ? hashPartitionOf(partitions) : undefined;
    this.#partitionOf = options.partitionOf ?? byHash;
    this.#recordBytesMax = recordBytesMaxFor(memoryBytes);
    this.memory = borrowSlotMemory(arenaBytesFor(memoryBytes));
    this.#numberOption = combine?.kind === "number" ? combine : undefined;
    this.#places = tablePlaces();
    if (combine?.kind === "number") {
      const { fold, writeKey } = combine;
      const takesAnyText = this.#recordBytesMax >= TEXT_BYTES_MAX;
      this.takesAnyOrder = fold === "sum" && takesAnyText;
      const fieldFold = typeof fold === "string" && takesAnyText ? fold : undefined;
      this.#keys = writeKey && new TextKeys(this, writeKey, fieldFold);
      this.#table = new NumberTable(this.memory, combine.fold);
    } else {
      this.#buffer = new RecordBuffer(this.memory, partitions, this.#partitionOf, recordsBytesMax);
    }
    this.#filler = new RunFiller(combine);
    this.#merges = new MergePasses({ directory, fileName, memoryBytes, filler: this.#filler });
  }

  /** The number of runs that were written because memory was full. */
  get spills(): number {
    return this.#spilled.length;
  }

  /** Copies an encoded record. Throws `RECORD_TOO_LARGE`, or the errors of a spill. */
  collect(
    keyBytes: Buffer,
    keyStart: number,
    keyEnd: number,
    valueBytes: Buffer,
    valueStart: number,
    valueEnd: number,
  ): void {
    assert(this.#numberOption === undefined, "numbers that are folded come through collectNumber");
    this.#checkSize(keyEnd - keyStart + (valueEnd - valueStart));
    this.#put(keyBytes, keyStart, keyEnd, valueBytes, valueStart, valueEnd);
  }

  /** Has the records in memory, unless the table of numbers has them. */
  get buffer(): RecordBuffer | undefined {
    return this.#buffer;
  }

  /** Adds a number to its key's total, for a combiner of kind "number". Throws as `collect`. */
  collectNumber(bytes: Buffer, start: number, end: number, amount: number): void {
    this.#checkSize(end - start);
    if (this.#table?.add(bytes, start, end, amount) !== true) {
      if (this.#table !== undefined) this.#spill();
      // The spill may have replaced the table by a buffer.
      if (this.#table === undefined) this.#putNumber(bytes, start, end, amount);
      else assert(this.#table.add(bytes, start, end, amount), FITS);
    }
    this.noteAdded(1, end - start);
  }

  /** As `collectNumber`, for a word that a kernel has looked up; false without a valid index. */
  collectKnown(word: KnownWord, amount: number): boolean {
    if (word.totalIndex === 0 || word.tableVersion !== this.#places?.version) return false;
    this.#table!.addAt(word.totalIndex, amount);
    this.noteAdded(1, word.end - word.start);
    return true;
  }

  /** As `collectNumber`, for a key that the reader has interned; false if the key is refused. */
  collectField(field: KnownField, amount: number): boolean {
    return this.#keys?.fields?.add(field, amount) === true;
  }

  /**
   * As `collectNumber`, but queues a string key for a later batch; false if it cannot be queued.
   * This changes the order in which numbers are combined, so it is done only for sums.
   */
  collectText(key: string, amount: number): boolean {
    return this.#table?.isSum === true && this.#keys?.add(key, amount) === true;
  }

  /** Updates the counters for numbers that were just collected. */
  noteAdded(keys: number, keyBytes: number): void {
    this.#amounts += keys;
    this.#amountKeyBytes += keyBytes;
  }

  /** Adds an amount to each of the found words; see `RecordSink`. */
  collectFound(finder: WordFinder, first: number, end: number, amount: number): void {
    const { found, buffer } = finder;
    for (let at = first; found[at]! < end; at += FOUND_FIELDS) {
      const next = this.#table?.isSum === true ? finder.addFound(at, end, amount) : at;
      if (next > at) this.noteAdded((next - at) / FOUND_FIELDS, finder.addedBytes);
      at = next;
      if (found[at]! >= end) return;
      this.collectNumber(buffer, found[at]!, found[at + 1]!, amount);
    }
  }

  #checkSize(bytes: number): void {
    if (bytes > this.#recordBytesMax) throw recordTooLarge(bytes, this.#options.memoryBytes);
  }

  #put(
    keyBytes: Buffer,
    keyStart: number,
    keyEnd: number,
    valueBytes: Buffer,
    valueStart: number,
    valueEnd: number,
  ): void {
    const buffer = this.#buffer!;
    if (buffer.add(keyBytes, keyStart, keyEnd, valueBytes, valueStart, valueEnd)) return;
    this.#spill();
    assert(buffer.add(keyBytes, keyStart, keyEnd, valueBytes, valueStart, valueEnd), FITS);
  }

  /** Adds a number as a record, after the table was replaced by a buffer. */
  #putNumber(bytes: Buffer, start: number, end: number, amount: number): void {
    assert(this.#numberOption !== undefined, "numbers are folded only by a combiner of numbers");
    const value = this.#value;
    value.position = 0;
    this.#numberOption.writeValue(value, amount, bytes, start, end);
    this.#put(bytes, start, end, value.bytes, 0, value.position);
  }

  /**
   * Writes the map output and removes all temporary files. Nothing can be collected afterwards.
   * Without records no file is written, because creating it would be most of such a task's work.
   */
  finish(): MapOutput {
    return atOnce(this.finishing(undefined));
  }

  *finishing(pacer: Pacer | undefined): Sliced<MapOutput> {
    assert(this.#isOpen, "a map output is finished once");
    this.#keys?.flush();
    if (this.#isEmpty) {
      this.#close();
      return emptyMapOutput(this.#path, this.#partitions);
    }
    const runs = this.#spilled.length === 0 ? [] : [...this.#spilled, this.#writeRun()];
    const left = yield* this.#merges.limitRuns(runs, pacer);
    const run = this.#openRun(this.#path);
    if (left.length === 0) this.#writeSorted(run);
    else yield* mergeInto(run, left, this.#filler, pacer);
    const output = run.finish();
    this.#run = undefined;
    this.#merges.discard();
    this.#close();
    for (const { lengthBytes } of output.regions) this.materializedBytes += lengthBytes;
    this.spilledRecords += run.records + this.#merges.spilledRecords;
    this.combineInputRecords += this.#filler.combineInputRecords;
    this.combineOutputRecords += this.#filler.combineOutputRecords;
    return output;
  }

  /**
   * Removes all files, the map output too. May be called at any time, also after a failure. The
   * counters then cover the records that were collected so far.
   */
  discard(): void {
    // If a run is open, the records in memory were already counted for it.
    if (this.#isOpen && this.#run === undefined) this.#count();
    this.#run?.discard();
    this.#run = undefined;
    this.#merges.discard();
    removeRun(this.#path);
    this.#close();
  }

  get #isEmpty(): boolean {
    return (this.#table?.count ?? this.#buffer!.count) === 0 && this.#spilled.length === 0;
  }

  #close(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    // If the table was never sorted, the kernels still point to it.
    this.#places?.detach();
    returnSlotMemory(this.memory);
  }

  #openRun(path: string): RunWriter {
    this.#run = new RunWriter(path, RUN_BLOCK_BYTES, this.memory);
    return this.#run;
  }

  #spill(): void {
    assert(this.#isOpen, "nothing is collected after the end");
    this.#spilled.push(this.#writeRun());
    this.#options.onSpill?.(this.#spilled.length);
  }

  /** Moves the records in memory to a temporary run. */
  #writeRun(): MapOutput {
    // Decided first, because writing the records resets `#amounts`.
    const keepsTable =
      this.#table !== undefined && this.#table.count <= this.#amounts * DISTINCT_SHARE_MAX;
    const path = `${this.#path}.spill-${this.#spilled.length}`;
    this.#merges.own(path);
    const run = this.#openRun(path);
    this.#writeSorted(run);
    const written = run.finish();
    this.#run = undefined;
    this.spilledRecords += run.records;
    this.#clear(keepsTable);
    return written;
  }

  /** Clears the memory. If the table does not combine enough, it is replaced by a record buffer. */
  #clear(keepsTable: boolean): void {
    if (keepsTable) this.#table!.clear();
    else if (this.#buffer !== undefined) this.#buffer.clear();
    else {
      this.#table = undefined;
      const bytesMax = this.#options.recordsBytesMax;
      this.#buffer = new RecordBuffer(this.memory, this.#partitions, this.#partitionOf, bytesMax);
    }
  }

  /** Writes the records in memory as the regions of a run. */
  #writeSorted(run: RunWriter): void {
    this.#count();
    const sorted = this.#sorted();
    // The entries of the table are already combined.
    const combined = this.#buffer?.areCombined ? this.#buffer.count : 0;
    const mustCombine = !this.#table && combined === 0 && this.#options.combine !== undefined;
    this.combineInputRecords += combined;
    this.combineOutputRecords += combined;
    for (let partition = 0; partition < this.#partitions; partition++) {
      if (mustCombine) this.#filler.fill(sorted.source(partition), run);
      else sorted.writeTo(run, partition);
      run.endRegion();
    }
  }

  #sorted(): SortedRecords | CombinedRecords {
    if (this.#table === undefined) return this.#buffer!.sort();
    const totals = this.#table.sort(this.#partitions, this.#partitionOf);
    return new CombinedRecords(totals, this.#numberOption!.writeValue);
  }

  /** Adds the records in memory to the counters, before they are written or dropped. */
  #count(): void {
    attemptUse.noteMemory(this.#table?.usedBytes ?? this.#buffer!.usedBytes);
    if (this.#numberOption === undefined) {
      this.outputRecords += this.#buffer!.count;
      this.outputBytes += this.#buffer!.recordBytes;
      return;
    }
    this.outputRecords += this.#amounts;
    this.outputBytes += this.#amountKeyBytes + this.#amounts * NUMBER_BYTES;
    if (this.#table !== undefined) {
      this.combineInputRecords += this.#amounts;
      this.combineOutputRecords += this.#table.count;
    }
    this.#amounts = 0;
    this.#amountKeyBytes = 0;
  }
}
