/**
 * What a slow call has returned in an earlier run, so that it need not be paid for twice. A run
 * with a cache has a journal for each function that makes such calls.
 */

import type { RecordOrigin } from "../../api/results/failure.ts";

/** The result of a call, and what it has counted. */
export interface CallOutcome {
  readonly value: unknown;
  readonly counts: Readonly<Record<string, number>>;
}

/** A call as the journal knows it. */
export interface JournalCall {
  /** Undefined if the call has to be made. */
  readonly earlier: CallOutcome | undefined;
  /** Copies the outcome at once, so it may be changed afterwards. */
  note(outcome: CallOutcome): void;
}

/** Finds the call with this argument, which comes from that record. It never rejects. */
export type CallJournal = (origin: RecordOrigin, argument: unknown) => Promise<JournalCall>;
