/**
 * The loop of a map attempt: it calls the user's map for each record of a split, with an `emit`
 * that works only during the call. There are two variants. The fast loop stops at the first error.
 * The guarded loop is for jobs that may skip bad records: it buffers each record's output until map
 * has returned.
 *
 * What always holds: an error that a record caused is thrown together with that record.
 */

import { BATCH_ROWS_MAX, type Batch, type BatchReader } from "../../../api/batch.ts";
import type { Emit, MapFunction } from "../../../api/functions.ts";
import type { InputFormat, RecordReader, Split } from "../../../api/input.ts";
import type { RecordOrigin } from "../../../api/results/failure.ts";
import { monotonicMs } from "../../../base/monotonic-ms.ts";
import type { AttemptContext } from "../attempt-context.ts";
import { EmitGate } from "../emit/emit-gate.ts";
import type { EmitFactory } from "../emit/emitter.ts";
import { isPromise } from "../is-promise.ts";
import { EndOfShare, type ProgressCells } from "../progress.ts";
import { isCausedByRecord, originOf, RecordFailure, UndecodableRecord } from "../record-failure.ts";
import { DoneBytes } from "./done-bytes.ts";
import type { RecordGuard } from "./record-guard.ts";
import type { SavedRecord } from "./saved-record.ts";

/**
 * Calls a job's `map` for the rows of a batch, until it returns a promise or the gate is closed.
 * Row 0 has the ordinal `base`. Afterwards `progress` has that of the last row that was mapped.
 */
export type MapRows = (
  batch: Batch,
  base: number,
  from: readonly [reader: BatchReader, position: unknown],
  emit: Emit<unknown, unknown>,
  gate: EmitGate,
) => Promise<void> | undefined;

/** How a job reads and maps batches. The format gives the same records as the job's own. */
export interface JobBatches {
  readonly format: InputFormat<unknown, unknown>;
  readonly mapRows: MapRows;
}

/** The dependencies of a map loop. */
export interface MapLoopParts {
  readonly split: Split;
  /** The ordinal (index in the split) of the first record to map. `progress` says where to end. */
  readonly start: number;
  readonly reader: RecordReader<unknown, unknown>;
  readonly map: MapFunction<unknown, unknown, unknown, unknown, unknown>;
  /** Takes batches instead of `map`, where the reader has them. Row 0 has the ordinal `base`. */
  readonly mapBatch?: ((batch: Batch, base: number) => void) | undefined;
  /** Calls `map` for the rows of such batches, if there is no `mapBatch`. */
  readonly mapRows?: MapRows | undefined;
  /** The reader adds the records that it prunes. They keep their ordinals, and count as read. */
  readonly pruned?: { readonly skippedRows: number };
  readonly emitThrough: EmitFactory;
  readonly context: AttemptContext;
  readonly progress: ProgressCells;
  readonly guard: RecordGuard;
}

/** A batch that takes longer is followed by a smaller one, so that slow records can be shared. */
const BATCH_MS_MAX = 20;

export class MapLoop {
  /**
   * How many records were read so far. This includes the records before `start`, and those that
   * could not be decoded.
   */
  records = 0;
  readonly #parts: MapLoopParts;
  #gate: EmitGate;
  #emit: Emit<unknown, unknown>;
  readonly #done: DoneBytes;
  /** The bytes before the first record to map; undefined until that record is reached. */
  #bytesBefore: number | undefined;
  #batchRows = 1;
  #pruned = 0;
  /** The rows of a batch that follow one for which map has returned a promise. */
  #rest: Batch | undefined;

  constructor(parts: MapLoopParts) {
    this.#parts = parts;
    this.#done = new DoneBytes(parts.reader, parts.split);
    if (parts.start === 0) this.#bytesBefore = 0;
    this.#gate = new EmitGate("map", parts.progress);
    this.#emit = parts.emitThrough(this.#gate);
  }

  async run(): Promise<void> {
    const { reader, progress, guard } = this.#parts;
    await progress.follow(
      () => this.bytes,
      async () => {
        try {
          if (!(await this.#skip())) return;
          do {
            progress.setReading(false);
            await (guard.isActive ? this.#mapGuarded() : this.#mapAll());
            progress.setReading(true);
            // `fill` is called outside the loops, because the error of an unreadable file belongs
            // to no record.
          } while (this.#afterFill(await reader.fill()));
          this.#done.finish();
        } catch (error) {
          if (!(error instanceof EndOfShare)) throw error;
          this.records = error.ordinal;
        }
      },
    );
  }

  #afterFill(hasMore: boolean): boolean {
    const { pruned, progress } = this.#parts;
    const count = (pruned?.skippedRows ?? 0) - this.#pruned;
    const own = Math.max(0, progress.recordsFrom(this.records));
    if (count > own) throw new EndOfShare(this.records + own);
    this.#pruned += count;
    this.records += count;
    return hasMore;
  }

  /** The input size of the records that were mapped so far. */
  get bytes(): number {
    if (this.records < this.#parts.start) return 0;
    const { count } = this.#done;
    this.#bytesBefore ??= count;
    return count - this.#bytesBefore;
  }

  /** Skips the records that other attempts map. Returns false if no records follow them. */
  async #skip(): Promise<boolean> {
    const { start, reader, progress } = this.#parts;
    if (start === 0) return true;
    for (;;) {
      try {
        while (this.records < start && reader.next()) this.records++;
      } catch {
        // The attempt that maps this record reports that it cannot be decoded.
        this.records++;
      }
      if (this.records >= start) break;
      progress.showAlive();
      if (!this.#afterFill(await reader.fill())) return false;
    }
    // Forces a progress report at the first record to map. The report reads `bytes`, which sets
    // `#bytesBefore`.
    progress.ask();
    return true;
  }

  async #mapAll(): Promise<void> {
    try {
      this.#gate.isOpen = true;
      // When map returns a promise, the inner loop ends at that record, and starts again after the
      // wait.
      for (let waiting = this.#mapLoaded(); waiting !== undefined; waiting = this.#mapLoaded()) {
        await waiting;
        this.#renewGate();
      }
      this.#gate.close();
    } catch (error) {
      this.#gate.close();
      if (error instanceof EndOfShare || !isCausedByRecord(error)) throw error;
      const failure = this.#failureOf(error);
      const ordinal = this.records - 1;
      const isBeyondEnd = this.#parts.progress.isBeyondEnd(ordinal);
      throw isBeyondEnd && failure instanceof UndecodableRecord ? new EndOfShare(ordinal) : failure;
    }
  }

  /** Wraps an error together with the record that is blamed, which may be an earlier one. */
  #failureOf(error: unknown): RecordFailure {
    const { ordinal, records } = this.#parts.progress.read();
    // `begin` is called as soon as a record is decoded.
    if (records < this.records) return new UndecodableRecord(this.#origin(this.records - 1), error);
    return new RecordFailure(this.#origin(ordinal), error);
  }

  /** Operations that an async map has not awaited must not emit during the next record. */
  #renewGate(): void {
    this.#gate.close();
    this.#gate = new EmitGate("map", this.#parts.progress);
    this.#emit = this.#parts.emitThrough(this.#gate);
    this.#gate.isOpen = true;
  }

  #origin(ordinal: number): RecordOrigin {
    return originOf(this.#parts.reader, this.#parts.split, ordinal);
  }

  /** The hot loop: it maps all records that are in memory, until a call returns a promise. */
  #mapLoaded(): Promise<void> | undefined {
    const { map, context, progress } = this.#parts;
    const reader = this.#parts.reader.inner ?? this.#parts.reader;
    const gate = this.#gate;
    const emit = this.#emit;
    const batches = (this.#parts.mapBatch ?? this.#parts.mapRows) && reader.batches;
    const { pacer } = progress;
    let records = this.records;
    try {
      for (;;) {
        if (pacer?.isDue()) return pacer.pause();
        if (batches !== undefined) {
          this.records = records;
          try {
            const waiting = this.#mapBatches(batches, reader.key);
            if (waiting !== undefined || !gate.isOpen) return waiting;
          } finally {
            records = this.records;
          }
        }
        // The record is counted before it is read, because a record that cannot be decoded counts
        // too.
        records++;
        if (!reader.next()) {
          records--;
          return undefined;
        }
        progress.begin(records - 1);
        const result = map(reader.key, reader.value, emit, context);
        if (result !== undefined && isPromise(result)) return result;
        // The gate is closed if the engine threw an error in `emit`, even if map has caught that
        // error.
        if (!gate.isOpen) return undefined;
      }
    } finally {
      this.records = records;
    }
  }

  /** Maps batches for as long as the reader has some, until a call returns a promise. */
  #mapBatches(reader: BatchReader, position: unknown): Promise<void> | undefined {
    const { mapBatch, mapRows, progress } = this.#parts;
    for (;;) {
      const first = this.records;
      const rowsMax = Math.min(this.#batchRows, progress.recordsFrom(first));
      const batch = rowsMax > 0 ? (this.#rest ?? reader.nextBatch(rowsMax)) : undefined;
      if (batch === undefined) return undefined;
      const { length, 0: firstRow } = reader.span ?? batch.rows;
      const base = first - firstRow!;
      const began = monotonicMs();
      const stop = (): void => {
        const { ordinal } = progress.read();
        reader.showRow(ordinal - base);
        this.records = ordinal + 1;
      };
      this.#rest = undefined;
      progress.begin(first, length);
      let waiting: Promise<void> | undefined;
      try {
        if (mapBatch !== undefined) mapBatch(batch, base);
        else waiting = mapRows!(batch, base, [reader, position], this.#emit, this.#gate);
      } catch (error) {
        stop();
        throw error;
      }
      if (waiting !== undefined || !this.#gate.isOpen) {
        stop();
        const rows = batch.rows.subarray(this.records - first);
        if (rows.length > 0) this.#rest = { ...batch, rows };
        return waiting;
      }
      this.records = first + (reader.span?.length ?? length);
      const tookMs = monotonicMs() - began;
      const [isSlow, growth] = [tookMs > BATCH_MS_MAX, 8 * tookMs < BATCH_MS_MAX ? 8 : 2];
      const rows = isSlow ? Math.ceil(length / 2) : Math.max(this.#batchRows, growth * length);
      this.#batchRows = Math.min(BATCH_ROWS_MAX, rows);
      if (progress.pacer?.isDue(length)) return progress.pacer.pause();
    }
  }

  /**
   * Maps all records that are in memory. Each record's output is buffered until map has succeeded.
   */
  async #mapGuarded(): Promise<void> {
    const { reader, context, progress, guard } = this.#parts;
    for (;;) {
      if (progress.pacer?.isDue()) await progress.pacer.pause();
      // `mapBatch` skips the bad records of its batches itself.
      const batches = this.#parts.mapBatch && (reader.inner ?? reader).batches;
      this.#gate.isOpen = batches !== undefined;
      if (batches) await this.#mapBatches(batches, reader.key);
      const ordinal = this.records;
      if (progress.isBeyondEnd(ordinal)) throw new EndOfShare(ordinal);
      try {
        this.records++;
        if (!reader.next()) {
          this.records--;
          return;
        }
      } catch (error) {
        if (!isCausedByRecord(error)) throw error;
        // Trying again would not help to decode the record.
        progress.begin(ordinal);
        guard.skipFailed(this.#origin(ordinal), error);
        continue;
      }
      const knownError = guard.fatalErrorOf(ordinal);
      if (knownError !== undefined) {
        progress.skipRecord();
        guard.skip(this.#origin(ordinal), knownError);
        continue;
      }
      progress.begin(ordinal);
      let saved: SavedRecord | undefined;
      const call = () => {
        const value = saved ? saved() : reader.value;
        saved ??= guard.saver.save(value);
        return this.#mapOne(reader.key, value, context);
      };
      await guard.attempt(call, () => this.#origin(ordinal));
    }
  }

  #mapOne(key: unknown, value: unknown, context: AttemptContext): void | Promise<void> {
    const gate = this.#gate;
    gate.isOpen = true;
    let waiting: void | Promise<void>;
    try {
      waiting = this.#parts.map(key, value, this.#emit, context);
    } catch (error) {
      gate.close();
      throw error;
    }
    if (!isPromise(waiting)) return gate.close();
    return this.#mapAsync(waiting);
  }

  async #mapAsync(waiting: PromiseLike<unknown>): Promise<void> {
    try {
      await waiting;
    } finally {
      this.#renewGate();
      this.#gate.isOpen = false;
    }
  }
}
