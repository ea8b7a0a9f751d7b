/**
 * Isolates records from each other in jobs that may skip bad records: a record's output and counts
 * take effect only after map has returned. If map throws, the record is tried once more at once. If
 * it throws again, the record is skipped and stored in `_bad/`.
 */

import type { RecordReader } from "../../../api/input.ts";
import type { RecordOrigin, SkippedRecord } from "../../../api/results/failure.ts";
import { messageOf } from "../../../base/error.ts";
import { BadRecords } from "../../../files/commit/bad-records.ts";
import type { PartitionOf } from "../../shuffle/partition-of.ts";
import type { AttemptContext } from "../attempt-context.ts";
import type { RecordSink } from "../emit/record-sink.ts";
import { isCausedByRecord, RecordFailure, TooManyBadRecords } from "../record-failure.ts";
import { HeldRecords } from "./held-records.ts";
import { RecordSaver } from "./saved-record.ts";

const TRIES = 2;

/** The fields of an attempt's spec that a guard uses. */
interface GuardedSpec {
  readonly memoryBytes: number;
  readonly kind: "map" | "reduce";
  readonly task: number;
  readonly skip: readonly SkippedRecord[];
  readonly skipsLeft: number;
}

/** The dependencies of a guard. */
export interface GuardParts {
  /** Set in the caller's thread, where a second try would see what the first has changed. */
  readonly triesOnce?: boolean;
  /** Set if no function can change its record. */
  readonly isPure?: boolean;
  readonly spec: GuardedSpec;
  readonly reader: Pick<RecordReader<unknown, unknown>, "content">;
  readonly sink: RecordSink;
  readonly context: AttemptContext;
  /** The partitioner of the sink. It may be the user's function, and throw. */
  readonly partitionOf: PartitionOf | undefined;
}

/** The bytes of a record, or undefined if there are more than `bytesMax`. */
export type ContentOf = (bytesMax: number) => Uint8Array | undefined;

export class RecordGuard implements RecordSink {
  /** Whether the job may skip records. If not, nothing is buffered. */
  readonly isActive: boolean;
  readonly bad: BadRecords;
  readonly saver: RecordSaver;
  /** How many records this attempt has skipped because they failed in it. */
  failedCount = 0;
  /** The error of the last skipped record. It is shown if the job has skipped too many. */
  lastFailure: RecordFailure | undefined;
  /** How often a record is tried. */
  readonly tries: number;
  readonly #spec: GuardedSpec;
  readonly #reader: GuardParts["reader"];
  readonly #sink: RecordSink;
  readonly #context: AttemptContext;
  readonly #knownErrors: ReadonlyMap<number, string>;
  readonly #held: HeldRecords;

  constructor(parts: GuardParts) {
    const { spec, reader, sink, context } = parts;
    this.bad = new BadRecords({ phase: spec.kind, task: spec.task });
    this.tries = parts.triesOnce ? 1 : TRIES;
    this.saver = new RecordSaver(!parts.triesOnce && !parts.isPure);
    this.#spec = spec;
    this.#reader = reader;
    this.#sink = sink;
    this.#held = new HeldRecords({
      memoryBytes: spec.memoryBytes,
      partitionOf: parts.partitionOf,
      advice:
        "while it may still be skipped. Run without --skip-bad-records, or emit less for one record.",
    });
    this.#context = context;
    this.#knownErrors = new Map(spec.skip.map(({ ordinal, error }) => [ordinal, error]));
    this.isActive = maySkipRecords(spec);
  }

  /** How many more records may fail in this attempt. */
  get skipsLeft(): number {
    return this.#spec.skipsLeft - this.failedCount;
  }

  /**
   * The error of a record that must be skipped because it crashed earlier attempts; undefined for
   * other records.
   */
  fatalErrorOf(ordinal: number): string | undefined {
    return this.#knownErrors.get(ordinal);
  }

  /**
   * Skips a record that the scheduler has listed as bad, and has already counted. `contentOf`
   * returns its bytes; by default, the bytes of the reader's current record.
   */
  skip(origin: RecordOrigin, error: string, contentOf?: ContentOf): void {
    this.bad.add(origin, error, contentOf ?? ((bytesMax) => this.#reader.content(bytesMax)));
  }

  /** Skips a record that failed too often. Throws if the attempt has skipped too many. */
  skipFailed(origin: RecordOrigin, error: unknown, contentOf?: ContentOf): void {
    const failure = new RecordFailure(origin, error);
    if (!isCausedByRecord(error)) throw failure;
    if (this.skipsLeft === 0) throw new TooManyBadRecords(origin, error);
    this.failedCount++;
    this.lastFailure = failure;
    this.skip(origin, messageOf(error), contentOf);
  }

  /** Runs the user's function for one record, and keeps its output and counts if it succeeds. */
  async attempt(call: () => void | Promise<void>, originNow: () => RecordOrigin): Promise<void> {
    for (let tries = 1; ; tries++) {
      this.#held.clear();
      this.#context.save();
      try {
        const waiting = call();
        if (waiting !== undefined) await waiting;
        break;
      } catch (error) {
        if (!this.mayRetry(error, tries, originNow)) return;
      }
    }
    this.#held.releaseTo(this.#sink);
  }

  /** Undoes the counts of a try that has failed. After the last try, it skips the record. */
  mayRetry(error: unknown, tries: number, originNow: () => RecordOrigin): boolean {
    this.#context.rollback();
    if (!isCausedByRecord(error)) throw error;
    if (tries >= this.tries) this.skipFailed(originNow(), error);
    else this.#context.rollbackJoins();
    return tries < this.tries;
  }

  collect(
    keyBytes: Buffer,
    keyStart: number,
    keyEnd: number,
    valueBytes: Buffer,
    valueStart: number,
    valueEnd: number,
  ): void {
    this.#held.collect(keyBytes, keyStart, keyEnd, valueBytes, valueStart, valueEnd);
  }

  collectNumber(keyBytes: Buffer, keyStart: number, keyEnd: number, amount: number): void {
    this.#held.collectNumber(keyBytes, keyStart, keyEnd, amount);
  }
}

/** Whether an attempt may skip records. */
export function maySkipRecords({
  skip,
  skipsLeft,
}: Pick<GuardedSpec, "skip" | "skipsLeft">): boolean {
  return skipsLeft > 0 || skip.length > 0;
}
