/**
 * `fixedRecords()`: records of a fixed length, as in sort benchmarks and binary dumps. The value is
 * a view of the block that was read. A record belongs to the segment [start, end) in which it
 * begins, so a file may be cut anywhere.
 */

import { checkArity } from "../../api/arity.ts";
import { byteCount, checkNames } from "../../api/format-options.ts";
import type { InputFormat, Position } from "../../api/input.ts";
import type { ByteView } from "../../base/bytes/byte-view.ts";
import { jobInvalid } from "../../base/error.ts";
import { READING } from "../../files/read/open-source.ts";
import { FixedRecordReader } from "./fixed-record-reader.ts";

/** Options of `fixedRecords()`. */
export interface FixedRecordsOptions {
  /** The length of a record in bytes, at most 256 MB. */
  readonly bytes: number;
}

/**
 * Reads records of a fixed length. The key of a record is its position, and the value is a
 * {@link ByteView} of the record's bytes, valid only during the call of `map`. No record is cut,
 * whatever the split size. Files whose names end in `.gz` or `.zst` are decompressed.
 *
 * Bad records: `RECORD_INVALID` for an incomplete record at the end of a file, if the size of the
 * file is not a multiple of `bytes`.
 *
 * @throws SheafError `JOB_INVALID` for a missing or invalid length, or an unknown option.
 * @example
 * ```ts
 * import { bytes, defineJob, fixedRecords, identity } from "sheaf";
 *
 * // Sorts records by their first ten bytes.
 * export default defineJob({
 *   input: fixedRecords({ bytes: 100 }),
 *   intermediate: { key: bytes(), value: bytes() },
 *   map(_position, record, emit) {
 *     emit(record.slice(0, 10), record.slice(10));
 *   },
 *   reduce: identity,
 * });
 * ```
 */
export function fixedRecords(options: FixedRecordsOptions): InputFormat<Position, ByteView> {
  checkArity("fixedRecords()", arguments, 1);
  const recordBytes = byteCount("fixedRecords()", "bytes", options?.bytes, 0);
  if (recordBytes === 0) {
    throw jobInvalid("fixedRecords() needs a length: fixedRecords({ bytes: 100 }).");
  }
  checkNames("fixedRecords()", options, ["bytes"]);
  return {
    name: `fixedRecords({ bytes: ${recordBytes} })`,
    splittable: true,
    open: (split) => new FixedRecordReader(split, recordBytes, READING),
  };
}
