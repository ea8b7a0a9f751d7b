/**
 * Reads the sorted entries of the combiner's hash table (`number-table.ts`) as records: the total
 * of each key is encoded with the job's codec.
 */

import { viewOf } from "../../../base/bytes/byte-views.ts";
import { ByteWriter } from "../../../base/bytes/bytes.ts";
import type { NumberCombineOption } from "../combine-option.ts";
import type { RecordSource } from "../record-source.ts";
import { copyRecords } from "../run-file/run-filler.ts";
import type { RunWriter } from "../run-file/run-writer.ts";
import type { SortedRecords } from "./sorted-records.ts";

/** Reads one partition at a time. */
export class CombinedRecords implements RecordSource {
  readonly #totals: SortedRecords;
  readonly #view: DataView;
  readonly #writeValue: NumberCombineOption["writeValue"];
  readonly #writer = new ByteWriter();
  readonly sameKey: boolean = false;
  readonly staysValid: boolean = false;
  readonly keyBytes: Buffer;
  keyStart = 0;
  keyEnd = 0;
  valueBytes: Buffer = this.#writer.bytes;
  readonly valueStart: number = 0;
  valueEnd = 0;

  /** The value of each record in `totals` is a 64-bit float. */
  constructor(totals: SortedRecords, writeValue: NumberCombineOption["writeValue"]) {
    this.#totals = totals;
    this.keyBytes = totals.keyBytes;
    this.#view = viewOf(totals.valueBytes);
    this.#writeValue = writeValue;
  }

  /** The records of a partition. This ends the reading of the previous partition. */
  source(partition: number): RecordSource {
    this.#totals.source(partition);
    return this;
  }

  /** Appends the records of a partition to the open region of a run. */
  writeTo(run: RunWriter, partition: number): void {
    copyRecords(this.source(partition), run);
  }

  next(): boolean {
    const totals = this.#totals;
    if (!totals.next()) return false;
    this.keyStart = totals.keyStart;
    this.keyEnd = totals.keyEnd;
    const writer = this.#writer;
    writer.position = 0;
    const total = this.#view.getFloat64(totals.valueStart, true);
    this.#writeValue(writer, total, this.keyBytes, this.keyStart, this.keyEnd);
    this.valueBytes = writer.bytes;
    this.valueEnd = writer.position;
    return true;
  }

  close(): void {}
}
