/** What a format defines to write the records of a dataset; `record-writer.ts` does the rest. */

import type { Batch, TextColumn } from "../../api/batch.ts";
import type { FileFrame } from "../../api/output.ts";
import type { ByteWriter } from "../../base/bytes/bytes.ts";
import type { SlotMemory } from "../../kernels/slot-memory.ts";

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
  appendBatch?(part: ByteWriter, batch: Batch, room: BatchRoom): boolean;
  /** Set if `appendBatch` may also get batches that have `recordAt`. */
  readonly takesRecordAt?: boolean;
  finish?(part: ByteWriter): void;
}

export interface BatchRoom {
  /** Undefined without kernels. */
  readonly placed: PlacedColumns | undefined;
  /** Each block is compressed alone, so it must end after the same record as without batches. */
  readonly blocks: { readonly blockBytes: number; flushIfLarge(): void };
}

/** Gives the addresses of a batch's columns in the slot's memory; undefined if there is no room. */
export interface PlacedColumns {
  readonly memory: SlotMemory;
  /** The address of the rows that were entered. */
  readonly rows: number;
  enter(rows: Int32Array): void;
  place(view: ArrayBufferView): number | undefined;
  placeRows(values: Float64Array | BigInt64Array | Int32Array): number | undefined;
  placeColumn(codes: Int32Array): number | undefined;
  /** The addresses of the bytes, the places and the codes. */
  placeTexts(column: TextColumn): (number | undefined)[];
}
