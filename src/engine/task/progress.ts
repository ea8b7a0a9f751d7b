/**
 * The progress of an attempt, in memory that two threads share. The *slot* runs the attempt and
 * writes, the *watcher* reads, and neither waits. The memory outlives the slot's thread, so it
 * shows at which record that thread died. A record's *ordinal* is its index in the task's input.
 */

import type { Pacer } from "../../base/pacer.ts";

const CELLS = ["ordinal", "records", "bytes", "spills", "steps", "reading", "late"] as const;
type Cell = (typeof CELLS)[number];

const ORDINAL = CELLS.indexOf("ordinal");
const RECORDS = CELLS.indexOf("records");
const BYTES = CELLS.indexOf("bytes");
const SPILLS = CELLS.indexOf("spills");
const STEPS = CELLS.indexOf("steps");
/** 1 while a map attempt waits for its reader to load more records, otherwise 0. */
const READING = CELLS.indexOf("reading");
const LATE = CELLS.indexOf("late");
/**
 * The cell with the ordinal at which the slot next checks for the watcher's requests. It is 0 after
 * a new request; otherwise the attempt's end, or infinite if it has no end.
 */
const CHECK_AT = CELLS.length;
/** The cell with the first ordinal that does not belong to the attempt; 0 if all belong to it. */
const END = CELLS.length + 1;

/** A snapshot of the cells for the watcher. */
export type ProgressReading = Readonly<Record<Cell, number>>;

/** Uses plain stores: a snapshot may be one record old, but no number in it is half written. */
export class ProgressCells {
  readonly memory: SharedArrayBuffer;
  /** Has the ordinal at the index 0. A hot loop may store it there, between calls of `blame`. */
  readonly ordinal: Float64Array;
  /** Set if the attempt runs in the caller's thread, and so must yield to the event loop. */
  pacer: Pacer | undefined;
  readonly #cells: Float64Array;
  readonly #onAsked: () => void;
  #bytesNow: (() => number) | undefined;

  /** `onAsked` is called by the slot, between two records or two values, after an `ask`. */
  constructor(
    memory = new SharedArrayBuffer((CELLS.length + 2) * Float64Array.BYTES_PER_ELEMENT),
    onAsked: () => void = () => undefined,
  ) {
    this.memory = memory;
    this.#cells = new Float64Array(memory);
    this.ordinal = this.#cells.subarray(ORDINAL);
    this.#onAsked = onAsked;
  }

  /** Called by the watcher: the slot will call its `onAsked` at the next record or value. */
  ask(): void {
    this.#cells[CHECK_AT] = 0;
  }

  /**
   * Called by the watcher: the attempt will stop before the record with this ordinal. If it has
   * just begun that record, it stops at the next one, and its result says so.
   */
  endAt(ordinal: number): void {
    this.#cells[END] = Number.isFinite(ordinal) ? ordinal : 0;
    this.ask();
  }

  /** Whether a record belongs to another attempt. */
  isBeyondEnd(ordinal: number): boolean {
    const end = this.#cells[END]!;
    return end !== 0 && ordinal >= end;
  }

  /** Starts a new attempt. The ordinal -1 means that no record has been begun. */
  reset(): void {
    this.#cells.fill(0, 0, LATE);
    this.#cells[ORDINAL] = -1;
  }

  /** Called before the user's function gets this record (or group). Throws `EndOfShare`. */
  begin(ordinal: number, records = 1): void {
    if (ordinal >= this.#cells[CHECK_AT]!) this.#answer(ordinal);
    this.#cells[ORDINAL] = ordinal;
    this.#cells[RECORDS] = ordinal + records;
  }

  /** How many records from this one on belong to the attempt. */
  recordsFrom(ordinal: number): number {
    return (this.#cells[END]! || Number.POSITIVE_INFINITY) - ordinal;
  }

  /** Called before the user's function gets a record of a batch that `begin` has begun. */
  blame(ordinal: number): void {
    this.#cells[ORDINAL] = ordinal;
    this.showAlive();
  }

  /**
   * Called when a record is skipped. If the thread dies before the next record begins, no record is
   * blamed.
   */
  skipRecord(): void {
    this.#cells[ORDINAL] = -1;
  }

  /**
   * Shows that the attempt is alive although no record is finished: it has read a value, or
   * spilled.
   */
  showAlive(): void {
    if (this.#cells[CHECK_AT] === 0) this.#answer(0);
    this.#cells[STEPS]!++;
  }

  /**
   * Counts a call of `emit` after its function had returned. `reset` keeps this count, because the
   * call may come from an attempt that has already succeeded.
   */
  noteLate(): void {
    this.#cells[LATE]!++;
  }

  /**
   * Runs `work`. Meanwhile `bytesNow` gives the number of input bytes that the attempt has
   * processed. It is called when the watcher asks, and at the end.
   */
  async follow(bytesNow: () => number, work: () => Promise<void>): Promise<void> {
    this.#bytesNow = bytesNow;
    try {
      await work();
      this.#updateBytes();
    } finally {
      // The closure would keep the attempt's buffers from being collected.
      this.#bytesNow = undefined;
    }
  }

  setReading(isReading: boolean): void {
    this.#cells[READING] = Number(isReading);
  }

  setSpills(spills: number): void {
    this.#cells[SPILLS] = spills;
  }

  read(): ProgressReading {
    const cells = this.#cells;
    return {
      ordinal: cells[ORDINAL]!,
      records: cells[RECORDS]!,
      bytes: cells[BYTES]!,
      spills: cells[SPILLS]!,
      steps: cells[STEPS]!,
      reading: cells[READING]!,
      late: cells[LATE]!,
    };
  }

  #answer(ordinal: number): void {
    const cells = this.#cells;
    let end: number;
    do {
      end = cells[END]!;
      cells[CHECK_AT] = end === 0 ? Number.POSITIVE_INFINITY : end;
      // The watcher may have changed `END` meanwhile.
    } while (end !== cells[END]);
    this.#updateBytes();
    if (this.isBeyondEnd(ordinal)) throw new EndOfShare(ordinal);
    this.#onAsked();
  }

  #updateBytes(): void {
    if (this.#bytesNow !== undefined) this.#cells[BYTES] = this.#bytesNow();
  }
}

/** Thrown when the next record belongs to another attempt: see `ProgressCells.endAt`. */
export class EndOfShare extends Error {
  override readonly name = "EndOfShare";
  readonly ordinal: number;

  constructor(ordinal: number) {
    super(`Record ${ordinal} belongs to another attempt.`);
    this.ordinal = ordinal;
  }
}
