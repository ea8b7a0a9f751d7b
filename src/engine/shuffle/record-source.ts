/**
 * A sequence of encoded records that are read one at a time, such as a run, a region or a merge.
 * The fields describe the current record. They refer to buffers of the source, and are valid until
 * the next call of `next`.
 */

export interface RecordSource {
  /** Moves to the next record; false at the end. Throws `REGION_CORRUPT`. */
  next(): boolean;
  /** True if the key is known to equal the previous one. False if it differs, or may differ. */
  readonly sameKey: boolean;
  /** True if the bytes of the current record stay valid during one more call of `next`. */
  readonly staysValid: boolean;
  readonly keyBytes: Buffer;
  readonly keyStart: number;
  readonly keyEnd: number;
  readonly valueBytes: Buffer;
  readonly valueStart: number;
  readonly valueEnd: number;
  close(): void;
}
