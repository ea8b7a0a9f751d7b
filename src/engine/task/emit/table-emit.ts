/**
 * An `emit` that combines values in the table of groups (`kernels/group-table.ts`), which looks up
 * a slice of keys at once. The collector gets one state for each key. If the table combines little,
 * or a record is very long, the table is given up, and `emit` writes records as usual.
 *
 * What always holds: states that may be rounded are combined in the same order as without the
 * table. So it is also given up where their records would have filled the memory.
 */

import { FOLD_ROWS_MAX, type TableFold } from "../../../api/aggregates/table-fold.ts";
import type { Emit } from "../../../api/functions.ts";
import type { ErasedDefinition } from "../../../api/job.ts";
import { ByteReader, ByteWriter } from "../../../base/bytes/bytes.ts";
import { ENTRY_HEAD_BYTES, GroupTable, shareOf } from "../../../kernels/group-table.ts";
import { LIST, SLICE_ROWS, SLOTS, SLOTS_BYTES } from "../../../kernels/row-lists.ts";
import type { MapOutputCollector } from "../../shuffle/collect/map-output-collector.ts";
import { RECORD_EXTRA_BYTES } from "../../shuffle/collect/record-buffer.ts";
import { combinedFailure, foldsNumbers } from "../combine.ts";
import { SharedFailure } from "../record-failure.ts";
import { withAll } from "./emit-all.ts";
import type { EmitGate } from "./emit-gate.ts";
import { numberStates } from "./number-states.ts";

const ROWS_MAX = Math.min(SLICE_ROWS, FOLD_ROWS_MAX);
/** The rest of the room fits the longest record, for which a codec may reserve three times more. */
const SLICE_BYTES_MAX = SLOTS_BYTES / 2;
const RECORD_BYTES_MAX = SLOTS_BYTES / 8;
/** If an entry's key has a value too, the length of the real key follows. */
const LENGTH_BYTES = 2;
const STARTS = LIST.starts >> 2;
const VALUE_ENDS = LIST.groupEnds >> 2;
const ENDS = LIST.ends >> 2;
const ENTRIES = LIST.entries >> 2;
const NEW_ROWS = LIST.chosen >> 2;

/** With new functions for each attempt, V8 would compile their callers once more. */
const knownStates = new WeakMap<ErasedDefinition, TableFold | undefined>();

export class TableEmit {
  /** The records and bytes that were emitted, less those that the collector got for them. */
  records = 0;
  bytes = 0;
  readonly #job: ErasedDefinition;
  readonly #fold: TableFold;
  readonly #table: GroupTable;
  readonly #collector: MapOutputCollector;
  /** The slot's memory up to the end of the slice's room, and all of it. */
  readonly #room: Buffer;
  readonly #all: Buffer;
  readonly #words: Int32Array;
  readonly #states: Float64Array;
  readonly #writer = new ByteWriter(0);
  readonly #value = new ByteReader();
  readonly #state = new ByteWriter();
  readonly #refused = new Int32Array(ROWS_MAX);
  readonly #isOfNumbers: boolean;
  /** The rows that are not folded yet, and the address after their bytes. */
  #rows = 0;
  #end = SLOTS;
  /** What would be free in the collector if it had got all records. */
  #freeBytes = Number.POSITIVE_INFINITY;
  #isUsed = true;

  private constructor(
    job: ErasedDefinition,
    fold: TableFold,
    table: GroupTable,
    collector: MapOutputCollector,
  ) {
    const { buffer } = collector.memory;
    this.#job = job;
    this.#fold = fold;
    this.#table = table;
    this.#collector = collector;
    this.#room = Buffer.from(buffer, 0, SLOTS + SLOTS_BYTES);
    this.#all = Buffer.from(buffer);
    this.#words = new Int32Array(buffer);
    this.#states = new Float64Array(buffer);
    this.#writer.bytes = this.#room;
    this.#isOfNumbers = foldsNumbers(job);
    if (this.#isOfNumbers) return;
    collector.buffer!.areCombined = true;
    if (fold.mayRound) this.#freeBytes = collector.buffer!.freeBytes;
  }

  /** Undefined if the job has no such fold, or there is no table. */
  static of(
    job: ErasedDefinition,
    params: unknown,
    collector: MapOutputCollector,
  ): TableEmit | undefined {
    // The job's own partitioner must throw while its record is mapped.
    if (typeof job.partition === "function") return undefined;
    if (!knownStates.has(job)) knownStates.set(job, numberStates(job));
    const fold = job.fold?.(params) ?? knownStates.get(job);
    // A job's records take more of the memory than a dataset's, so it gets half of the room.
    const table = fold && GroupTable.of(shareOf(collector.memory.groupsRoom, 0, 2), fold.initial);
    return table && new TableEmit(job, fold, table, collector);
  }

  /** `plain` is the usual `emit` of this gate. */
  through(gate: EmitGate, plain: Emit<unknown, unknown>): Emit<unknown, unknown> {
    return withAll((key, value) => {
      if (!gate.isOpen) throw gate.refusal();
      if (!this.#isUsed || !this.#add(key, value, gate)) plain(key, value);
    });
  }

  /** False if the table is given up, and does not have this record. */
  #add(key: unknown, value: unknown, gate: EmitGate): boolean {
    const writer = this.#writer;
    const fold = this.#fold;
    const words = this.#words;
    const row = this.#rows;
    const start = this.#end;
    writer.position = start;
    this.#job.key.writeLast(writer, key);
    words[STARTS + row] = start;
    words[ENDS + row] = writer.position;
    if (fold.encoded !== undefined) this.#encode(value, row, start);
    const { position } = writer;
    if (position - start > RECORD_BYTES_MAX || writer.bytes !== this.#room)
      return this.#giveUp(gate);
    const bytes = position - start + fold.take(value, row, this.#value);
    if (bytes + RECORD_EXTRA_BYTES > this.#freeBytes) return this.#giveUp(gate);
    this.records++;
    this.bytes += bytes;
    this.#freeBytes -= bytes + RECORD_EXTRA_BYTES;
    this.#rows = row + 1;
    this.#end = position + LENGTH_BYTES;
    if (row === ROWS_MAX - 1 || position > SLOTS + SLICE_BYTES_MAX) this.#endSlice(gate);
    return true;
  }

  #encode(value: unknown, row: number, start: number): void {
    const writer = this.#writer;
    const keyEnd = writer.position;
    this.#job.value.writeLast(writer, value);
    const end = writer.position;
    this.#value.reset(this.#room, keyEnd, end);
    this.#words[VALUE_ENDS + row] = end;
    if (this.#fold.encoded !== "in the key" || end - start > RECORD_BYTES_MAX) return;
    this.#room[end] = keyEnd - start;
    this.#room[end + 1] = (keyEnd - start) >> 8;
    this.#words[ENDS + row] = end + LENGTH_BYTES;
  }

  #guarded(gate: EmitGate, work: () => void): void {
    try {
      work();
    } catch (error) {
      this.#isUsed = false;
      gate.note(error);
      throw error;
    }
  }

  #endSlice(gate: EmitGate): void {
    this.#guarded(gate, () => this.#foldRows());
    if (this.#table.isFull()) this.#giveUp(gate);
  }

  #foldRows(): void {
    const count = this.#rows;
    this.#rows = 0;
    this.#end = SLOTS;
    const words = this.#words;
    const states = this.#states;
    const fold = this.#fold;
    const news = this.#table.lookUp(count);
    let refused = 0;
    let i = 0;
    try {
      for (let next = 0; i < count; i++) {
        const isNew = next < news && words[NEW_ROWS + next] === i;
        if (isNew) next++;
        const at = (words[ENTRIES + i]! + ENTRY_HEAD_BYTES) >> 3;
        if (!fold.fold(states, at, i, isNew)) this.#refused[refused++] = i;
      }
    } catch (error) {
      if (!(error instanceof SharedFailure) || !error.madeBy) throw new SharedFailure(error);
      throw combinedFailure(
        this.#job,
        error.cause,
        this.#all,
        words[STARTS + i]!,
        words[ENDS + i]!,
      );
    }
    if (refused > 0) this.#collector.buffer!.areCombined = false;
    for (let j = 0; j < refused; j++) {
      const index = this.#refused[j]!;
      const start = words[STARTS + index]!;
      const end = words[ENDS + index]!;
      if (fold.encoded === undefined) this.#sendState(start, end, fold.stateOf!(index));
      else this.#send(start, end, this.#all, end, words[VALUE_ENDS + index]!);
    }
  }

  #sendState(start: number, end: number, state: unknown): void {
    if (this.#isOfNumbers) {
      this.records--;
      this.bytes -= end - start + Float64Array.BYTES_PER_ELEMENT;
      return this.#collector.collectNumber(this.#all, start, end, state as number);
    }
    const writer = this.#state;
    writer.position = 0;
    try {
      this.#job.value.writeLast(writer, state);
    } catch (error) {
      throw combinedFailure(this.#job, error, this.#all, start, end);
    }
    this.#send(start, end, writer.bytes, 0, writer.position);
  }

  #send(start: number, end: number, value: Buffer, valueStart: number, valueEnd: number): void {
    this.records--;
    this.bytes -= end - start + valueEnd - valueStart;
    this.#collector.collect(this.#all, start, end, value, valueStart, valueEnd);
  }

  /** Sends the states of all keys to the collector. */
  #empty(): void {
    const table = this.#table;
    const fold = this.#fold;
    const all = this.#all;
    let start = 0;
    let end = 0;
    const send = (state: unknown): void => this.#sendState(start, end, state);
    for (let entry = table.first; entry < table.end; entry = (end + 7) & ~7) {
      start = entry + ENTRY_HEAD_BYTES + table.statesBytes;
      end = start + this.#words[(entry >> 2) + 1]!;
      if (fold.encoded === "in the key") {
        const keyEnd = start + all[end - 2]! + (all[end - 1]! << 8);
        this.#send(start, keyEnd, all, keyEnd, end - LENGTH_BYTES);
      } else fold.finish(this.#states, (entry + ENTRY_HEAD_BYTES) >> 3, send);
    }
  }

  /** Sends all that the table has to the collector. */
  finish(): void {
    if (!this.#isUsed) return;
    this.#isUsed = false;
    this.#foldRows();
    this.#empty();
  }

  #giveUp(gate: EmitGate): false {
    this.#guarded(gate, () => this.finish());
    if (this.#isOfNumbers) return false;
    const buffer = this.#collector.buffer!;
    buffer.areCombined = false;
    buffer.freeBytes = Math.min(buffer.freeBytes, this.#freeBytes);
    return false;
  }
}
