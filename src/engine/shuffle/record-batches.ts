/**
 * Encoded records that are read many at a time. Each record has a *place*, which is five numbers:
 * the start and end of its key in `bytes`, the start and end of its value, and 1 if its key is
 * known to equal the previous record's key.
 */

export const PLACE_WORDS = 5;

export interface RecordBatches {
  /** Replaces the current batch by the next one; returns its number of records, 0 at the end. */
  nextBatch(): number;
  readonly bytes: Buffer;
  readonly places: Int32Array;
  /** Where the places of the current batch begin in `places`. */
  readonly first: number;
  /** How many records of the current batch begin a new key. */
  readonly keys: number;
  /** How many records were merged so far. */
  readonly records: number;
}
