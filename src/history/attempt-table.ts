/**
 * The attempts of a step as rows of numbers, for the web pages. A job may have hundreds of
 * thousands, so they are packed: most attempts take about ten bytes.
 *
 *     [unit: ms of one tick] [then, slot by slot, in the order of their starts:]
 *     [attempts of the slot] for each attempt: [head: bits] [columns that the head names]
 *
 * All numbers are LEB128. A column that is absent is 0. Browsers run this code, too.
 */

import { NumberReader, NumberWriter } from "../base/bytes/packed-numbers.ts";

/** How an attempt ended. `killed`: another attempt had won, or its slot was needed. */
export type AttemptOutcome = "succeeded" | "failed" | "lost" | "killed" | "running";

const OUTCOMES: readonly AttemptOutcome[] = ["succeeded", "failed", "lost", "killed", "running"];

/**
 * How an attempt spent its time, in milliseconds. The parts follow each other in this order, except
 * that garbage is collected in between.
 */
export interface AttemptTimes {
  /** Waiting for maps that had not ended. Only reduce attempts wait. */
  readonly waitMs: number;
  /** Fetching regions from other machines. */
  readonly fetchMs: number;
  /** Reading, calling the job's functions, sorting and merging; without `gcMs`. */
  readonly runMs: number;
  /** Collecting garbage. */
  readonly gcMs: number;
  /** Writing or uploading the part. */
  readonly writeMs: number;
}

/** One attempt, as the pages show it. */
export interface AttemptRow extends AttemptTimes {
  /** The index of its slot among all slots of the step: see `StepRecord.workers`. */
  readonly slot: number;
  readonly phase: "map" | "reduce";
  readonly task: number;
  readonly attempt: number;
  readonly outcome: AttemptOutcome;
  readonly isBackup: boolean;
  /** When the attempt started, counted from the start of the step. */
  readonly startMs: number;
  /** The number of sorted runs that the attempt wrote because its memory was full. */
  readonly spills: number;
  /** The most memory that its buffers took; 0 if unknown. */
  readonly memoryBytes: number;
  /** The number of later attempts that `mergeAttempts` has merged into this row. */
  readonly others?: number;
}

/**
 * The optional columns, which are stored only if they are not 0. Each has a bit in the row's head
 * that marks it as present.
 */
const OPTIONAL = {
  attempt: 1 << 5,
  waitMs: 1 << 6,
  fetchMs: 1 << 7,
  gcMs: 1 << 8,
  writeMs: 1 << 9,
  spills: 1 << 10,
  memoryBytes: 1 << 11,
  others: 1 << 12,
} as const;
const IS_REDUCE = 1 << 3;
const IS_BACKUP = 1 << 4;
const OUTCOME_MASK = 7;
/**
 * A step is divided into at most this many ticks, so a long step needs no more bytes than a short
 * one.
 */
const TICKS_MAX = 100_000;
const MEMORY_UNIT_BYTES = 1024 * 1024;

/** When an attempt ended, counted from the start of the step. */
export function endMsOf(row: AttemptRow): number {
  return row.startMs + row.waitMs + row.fetchMs + row.runMs + row.gcMs + row.writeMs;
}

/** How long an attempt worked. The time that a reduce waits for maps does not count. */
export function tookMsOf(row: AttemptTimes): number {
  return row.fetchMs + row.runMs + row.gcMs + row.writeMs;
}

/** Packs the attempts of a step. Times are rounded to a hundred-thousandth of the step's time. */
export function packAttempts(rows: readonly AttemptRow[]): Uint8Array<ArrayBuffer> {
  const wholeMs = rows.reduce((most, row) => Math.max(most, endMsOf(row)), 0);
  const unitMs = Math.max(1, Math.ceil(wholeMs / TICKS_MAX));
  const writer = new NumberWriter();
  writer.number(unitMs);
  const sorted = [...rows].sort((a, b) => a.slot - b.slot || a.startMs - b.startMs);
  for (let at = 0, slot = 0; at < sorted.length; slot++) {
    let end = at;
    while (sorted[end]?.slot === slot) end++;
    writer.number(end - at);
    let lastTicks = 0;
    for (; at < end; at++) lastTicks = packRow(writer, sorted[at]!, unitMs, lastTicks);
  }
  return writer.take();
}

/**
 * Returns the start of the attempt, in ticks. The next start is packed as the difference from it.
 */
function packRow(writer: NumberWriter, row: AttemptRow, unitMs: number, lastTicks: number): number {
  const start = Math.max(lastTicks, ticksOf(row.startMs, unitMs));
  const { attempt, spills, others = 0 } = row;
  const wait = ticksOf(row.waitMs, unitMs);
  const fetch = ticksOf(row.fetchMs, unitMs);
  const gc = ticksOf(row.gcMs, unitMs);
  const write = ticksOf(row.writeMs, unitMs);
  const memory = Math.ceil(row.memoryBytes / MEMORY_UNIT_BYTES);
  // In the order of their bits.
  const optional = [attempt, wait, fetch, gc, write, spills, memory, others];
  let head = OUTCOMES.indexOf(row.outcome);
  if (row.phase === "reduce") head |= IS_REDUCE;
  if (row.isBackup) head |= IS_BACKUP;
  for (let i = 0; i < optional.length; i++) if (optional[i]! > 0) head |= OPTIONAL.attempt << i;
  writer.number(head);
  writer.number(start - lastTicks);
  writer.number(row.task);
  writer.number(ticksOf(row.runMs, unitMs));
  for (let i = 0; i < optional.length; i++) if (optional[i]! > 0) writer.number(optional[i]!);
  return start;
}

function ticksOf(ms: number, unitMs: number): number {
  return ms > 0 ? Math.round(ms / unitMs) : 0;
}

/** The inverse of `packAttempts`. The rows are sorted by slot, then by start time. */
export function unpackAttempts(packed: Uint8Array): AttemptRow[] {
  const reader = new NumberReader(packed);
  const rows: AttemptRow[] = [];
  const unitMs = reader.number();
  for (let slot = 0; !reader.isAtEnd; slot++) {
    let start = 0;
    for (let left = reader.number(); left > 0; left--) {
      const head = reader.number();
      start += reader.number();
      const task = reader.number();
      const runMs = reader.number() * unitMs;
      // A column is read only if its bit is set. Otherwise it is 0.
      const row: AttemptRow = {
        slot,
        phase: (head & IS_REDUCE) === 0 ? "map" : "reduce",
        task,
        outcome: OUTCOMES[head & OUTCOME_MASK] ?? "lost",
        isBackup: (head & IS_BACKUP) !== 0,
        startMs: start * unitMs,
        runMs,
        attempt: head & OPTIONAL.attempt && reader.number(),
        waitMs: head & OPTIONAL.waitMs && reader.number() * unitMs,
        fetchMs: head & OPTIONAL.fetchMs && reader.number() * unitMs,
        gcMs: head & OPTIONAL.gcMs && reader.number() * unitMs,
        writeMs: head & OPTIONAL.writeMs && reader.number() * unitMs,
        spills: head & OPTIONAL.spills && reader.number(),
        memoryBytes: head & OPTIONAL.memoryBytes && reader.number() * MEMORY_UNIT_BYTES,
      };
      rows.push((head & OPTIONAL.others) === 0 ? row : { ...row, others: reader.number() });
    }
  }
  return rows;
}
