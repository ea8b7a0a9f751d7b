/** What a format defines to write the records of a dataset; `record-writer.ts` does the rest. */

import type { Batch } from "../../api/batch.ts";
import type { FileFrame } from "../../api/output.ts";
import type { ByteWriter } from "../../base/bytes/bytes.ts";

/** A format. It takes two steps for a record, so that one that is refused leaves nothing behind. */
export interface RecordEncoder<Encoded> {
  readonly frame?: FileFrame | undefined;
  /** Throws `VALUE_INVALID`. The result shares nothing with the record, and lasts until the next. */
  encode(record: unknown): Encoded;
  /** Begins a part. */
  open(): PartEncoder<Encoded>;
}

export interface PartEncoder<Encoded> {
  append(part: ByteWriter, encoded: Encoded): void;
  /**
   * Appends the bytes that the records of a batch would give. False if it has appended nothing,
   * which it must do if a record may be refused.
   */
  appendBatch?(part: ByteWriter, batch: Batch): boolean;
  finish?(part: ByteWriter): void;
}
