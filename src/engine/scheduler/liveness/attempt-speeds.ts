/**
 * The measured speeds of attempts. The scheduler uses them to decide which tasks get a backup.
 */

import type { JobId } from "../../../base/ids.ts";
import type { AttemptState, Phase } from "../state.ts";

export interface AttemptSpeeds {
  /** The latest measurement of a running attempt. Undefined if there is none yet. */
  reading(attempt: AttemptState): SpeedReading | undefined;
  /**
   * The durations of the latest completed attempts of a phase, a few hundred at most, in any order.
   */
  durationsMs(job: JobId, phase: Phase): readonly number[];
  /** The input size of each of these attempts, in the same order. 0 where it is not known. */
  sizesBytes(job: JobId, phase: Phase): readonly number[];
}

/** A measurement of an attempt's progress. A share is a fraction of its input, from 0 to 1. */
export interface SpeedReading {
  readonly share: number;
  /** When the measurement began. */
  readonly startMs: number;
  /** The share that the attempt had already read when the measurement began. */
  readonly startShare: number;
  /** When the attempt last made progress. `startMs` if it never did. */
  readonly movedMs: number;
  /**
   * The largest increase of `share` between two reports. If an attempt has a few slow records, its
   * share jumps once per record.
   */
  readonly stepShare: number;
  /** The size of its input. 0 if it is not known. */
  readonly sizeBytes: number;
}
