/**
 * Makes each record all or nothing in a task that may skip bad records. A record goes through its
 * functions first, while what reaches a sink is only checked and held. If nothing throws, the sinks
 * get it. So a skipped record leaves no trace in any branch. The same holds for each of several
 * pairs that a broadcast join makes of a record.
 */

import { jsonText } from "../../../api/json/json-text.ts";
import type { RecordOrigin } from "../../../api/results/failure.ts";
import { SheafError } from "../../../base/error.ts";
import { RECORD_EXCERPT_CHARS_MAX } from "../../../base/limits.ts";
import { withCommas } from "../../../base/wording/numbers.ts";
import type { AttemptContext } from "../../task/attempt-context.ts";
import type { RecordGuard } from "../../task/map/record-guard.ts";
import { type SavedRecord, saverOfBranch } from "../../task/map/saved-record.ts";
import { isCausedByRecord, RecordFailure, SharedFailure } from "../../task/record-failure.ts";
import type { Push, Sink } from "./flow-task.ts";

/** The most results of one record that are held. */
export const HELD_RECORDS_MAX = 2_000_000;

/** A record of the task's input, from which a later record comes. */
export interface Origin extends RecordOrigin {
  /** Its bytes, for `_bad/`. */
  readonly content?: Uint8Array | undefined;
  /** If set, `excerpt` is empty: only a record that fails needs one (`shownOf`). */
  readonly laterExcerpt?: ((charsMax: number) => string) | undefined;
}

/** What a message says about it. */
export function shownOf({ ordinal, file, offset, excerpt, laterExcerpt }: Origin): RecordOrigin {
  try {
    return { ordinal, file, offset, excerpt: laterExcerpt?.(RECORD_EXCERPT_CHARS_MAX) ?? excerpt };
  } catch {
    return { ordinal, file, offset, excerpt };
  }
}

/** What a task tells about its input. */
export interface UnitSource {
  /** Undefined if the task skips no records. */
  readonly guard: RecordGuard | undefined;
  /** The origin of the reader's current record. */
  readonly current: () => Origin;
}

interface BadPair {
  /** Its original values as JSON, for `_bad/`. */
  readonly content: Uint8Array | undefined;
  readonly error: unknown;
}

export class RecordUnits {
  readonly isGuarded: boolean;
  /** Whether calls have to begin before the next record is read. */
  mustWait = false;
  /** Whether no further record can change the task's output. */
  isDone = false;
  /** How many records were read until then. */
  neededRecords = Number.POSITIVE_INFINITY;
  readonly #context: AttemptContext;
  readonly #source: UnitSource;
  /** Sinks and their records, in turn; undefined if sinks get their records at once. */
  #held: unknown[] | undefined;
  /** Those of the current record. They are noted only if it is kept. */
  readonly #badPairs: BadPair[] = [];
  /** If set, what is held of a record is a `SavedRecord`. */
  #savesHeld = false;
  #resumed: Origin | undefined;

  constructor(context: AttemptContext, source: UnitSource) {
    this.#context = context;
    this.#source = source;
    this.isGuarded = source.guard !== undefined;
  }

  /** Called before the first record, if a function may change one that a sink has got. */
  saveHeld(): void {
    this.#savesHeld = true;
  }

  /** How the operators before a sink give it a record. */
  entryOf(sink: Sink): Push {
    if (!this.isGuarded) return sink.push;
    const saver = saverOfBranch();
    return (record) => {
      const held = this.#held;
      if (held === undefined) return sink.push(record);
      if (held.length >= 2 * HELD_RECORDS_MAX) throw tooManyHeld();
      sink.check(record);
      held.push(sink, this.#savesHeld ? saver.save(record) : record);
    };
  }

  /** Pushes a record, so that either all sinks get their share of it or none does. */
  run(push: Push, record: unknown): void {
    const held: unknown[] = [];
    this.#held = held;
    try {
      push(record);
      for (const { content, error } of this.#badPairs)
        this.skip({ ...this.origin(), content }, error);
    } finally {
      this.#held = undefined;
      if (this.#badPairs.length > 0) this.#badPairs.length = 0;
    }
    try {
      for (let i = 0; i < held.length; i += 2)
        (held[i] as Sink).push(this.#savesHeld ? (held[i + 1] as SavedRecord)() : held[i + 1]);
    } catch (error) {
      throw isCausedByRecord(error) ? new SharedFailure(error) : error;
    }
  }

  /**
   * Within `run`: pushes the pairs of a record, and skips those that fail. The planner chooses
   * which side probes, so a bad row of the other side must not take good pairs with it. If all
   * fail, the record itself is bad.
   */
  runPairs(push: Push, matches: readonly number[], pairOf: (match: number) => unknown): void {
    const { skipsLeft } = this.#source.guard!;
    let [isKept, last] = [false, undefined as { error: unknown } | undefined];
    for (const match of matches) {
      const make = () => pairOf(match);
      last = this.#tryPair(push, make);
      if (last === undefined) isKept = true;
      // One more than may be skipped ends the task.
      else if (this.#badPairs.length <= skipsLeft)
        this.#badPairs.push({ ...last, content: jsonOf(make) });
    }
    if (!isKept) throw last!.error;
  }

  #tryPair(push: Push, make: () => unknown): { error: unknown } | undefined {
    const [held, bad] = [this.#held!, this.#badPairs];
    const [heldCount, badCount] = [held.length, bad.length];
    const { JOIN_INPUT_RECORDS, JOIN_OUTPUT_RECORDS } = this.#context.task;
    for (let tries = 1; ; tries++) {
      try {
        this.#context.countUnlessFailing(() => push(make()));
        return undefined;
      } catch (error) {
        if (!isCausedByRecord(error) || held.length >= 2 * HELD_RECORDS_MAX) throw error;
        [held.length, bad.length] = [heldCount, badCount];
        if (tries >= this.#source.guard!.tries) return { error };
        Object.assign(this.#context.task, { JOIN_INPUT_RECORDS, JOIN_OUTPUT_RECORDS });
      }
    }
  }

  /** Wraps a function that gets the rows of a batch, at most one for each input record. */
  readonly eachOf =
    (push: Push, hasFailed: () => boolean): Push =>
    (record) => {
      const { guard, current } = this.#source;
      if (this.isDone) return;
      if (guard === undefined) return push(record);
      const saved = guard.saver.save(record, false);
      for (let tries = hasFailed() ? 2 : 1; ; tries++) {
        this.#context.save();
        try {
          return this.run(push, tries === 1 ? record : saved());
        } catch (error) {
          if (!guard.mayRetry(error, tries, () => shownOf(current()))) return;
        }
      }
    };

  /** The input record from which the record that is being pushed comes. */
  origin(): Origin {
    return this.#resumed ?? this.#source.current();
  }

  /** Pushes a record that has waited for a call. */
  resume(origin: Origin, push: Push, record: unknown): void {
    this.#resumed = origin;
    try {
      if (!this.isGuarded) return push(record);
      this.#context.save();
      this.run(push, record);
    } catch (error) {
      if (!isCausedByRecord(error)) throw error;
      if (!this.isGuarded) throw new RecordFailure(shownOf(origin), error);
      this.#context.rollback();
      this.skip(origin, error);
    } finally {
      this.#resumed = undefined;
    }
  }

  /** Notes a bad record. Throws if the task has skipped too many. */
  skip(origin: Origin, error: unknown): void {
    const { content } = origin;
    const contentOf = (bytesMax: number) =>
      content && content.length <= bytesMax ? content : undefined;
    this.#source.guard!.skipFailed(shownOf(origin), error, contentOf);
  }
}

/** For `_bad/`. Undefined if it has no JSON, since within a task a record may be any value. */
export function jsonOf(record: () => unknown): Buffer | undefined {
  try {
    return Buffer.from(jsonText(record()));
  } catch {
    return undefined;
  }
}

/** The error for a record or a group that gives more results than can be held. */
export function tooManyHeld(): SheafError {
  return new SheafError(
    "RECORD_TOO_LARGE",
    `One record or group gave more than ${withCommas(HELD_RECORDS_MAX)} results, which cannot be held ` +
      "back while it may still be skipped. Run without --skip-bad-records.",
  );
}
