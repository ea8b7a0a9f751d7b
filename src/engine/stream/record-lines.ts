/**
 * Turns sorted records into the lines that a reducer or a combiner reads. The separator follows
 * each key, also before an empty value. `stream-records.ts` shows the layout of a record.
 */

import { ByteWriter } from "../../base/bytes/bytes.ts";
import { code } from "../../kernels/generated/fields.ts";
import type { MemoryArea } from "../../kernels/slot-memory.ts";
import { GroupCounter } from "../shuffle/groups/group-counter.ts";
import type { MergedRuns } from "../shuffle/merge/merge-runs.ts";
import { PLACE_WORDS, type RecordBatches } from "../shuffle/record-batches.ts";
import type { RecordSource } from "../shuffle/record-source.ts";
import { type FieldsKernel, FORMS } from "../task/reduce/text-batches.ts";
import { LF } from "./lines.ts";
import type { StreamJob } from "./stream-job.ts";
import { LENGTH_BYTES, writeShort } from "./stream-records.ts";

/** A little less than a pipe holds. */
const BLOCK_BYTES = 60 * 1024;
const PLACE_BYTES = 4 * PLACE_WORDS;

/** Its methods yield blocks of whole lines. Each is valid until the next one. */
export class RecordLines {
  records = 0;
  groups = 0;
  readonly #separator: Buffer;
  readonly #hasOrder: boolean;

  constructor({ order }: StreamJob, separator: string) {
    this.#separator = Buffer.from(separator);
    this.#hasOrder = order.length > 0;
  }

  /** A kernel writes the lines into `area`, if they are just the keys and the values. */
  ofMerge({ records, batches }: MergedRuns, area: MemoryArea): Iterable<Buffer> {
    const kernel = area.memory.kernel<FieldsKernel>(code);
    const isPlain = !this.#hasOrder && this.#separator.length === 1;
    return isPlain && batches && kernel ? this.#ofBatches(batches, kernel, area) : this.of(records);
  }

  *of(source: RecordSource): Iterable<Buffer> {
    const [writer, counter] = [new ByteWriter(2 * BLOCK_BYTES), new GroupCounter(undefined)];
    for (let hasMore = true; hasMore; writer.position = 0) {
      hasMore = this.#fill(source, writer, counter);
      if (writer.position > 0) yield writer.bytes.subarray(0, writer.position);
    }
  }

  #fill(source: RecordSource, writer: ByteWriter, counter: GroupCounter): boolean {
    while (writer.position < BLOCK_BYTES) {
      if (!source.next()) return false;
      this.records++;
      if (counter.note(source)) this.groups++;
      let { keyStart, valueStart } = source;
      if (this.#hasOrder) {
        keyStart += source.valueBytes.readUInt32LE(valueStart);
        valueStart += LENGTH_BYTES;
      }
      writer.writeBytes(source.keyBytes, keyStart, source.keyEnd);
      writeShort(writer, this.#separator);
      writer.writeBytes(source.valueBytes, valueStart, source.valueEnd);
      writer.writeByte(LF);
    }
    return true;
  }

  *#ofBatches(batches: RecordBatches, kernel: FieldsKernel, area: MemoryArea): Iterable<Buffer> {
    const { bytes, places, first } = batches;
    const full = area.start + BLOCK_BYTES;
    kernel.format(FORMS.bytes, FORMS.bytes, this.#separator[0]!, LF);
    let at = area.start;
    for (let count = batches.nextBatch(); count > 0; count = batches.nextBatch()) {
      this.records += count;
      this.groups += batches.keys;
      const end = 4 * first + count * PLACE_BYTES;
      for (let place = 4 * first; place < end;) {
        place = kernel.write(place, end, at, full, area.end);
        at = kernel.written.value;
        if (at < full && place === end) break;
        const isTooLong = at < full;
        yield bytes.subarray(area.start, at);
        at = area.start;
        if (!isTooLong) continue;
        const [key, keyEnd, value, valueEnd] = places.subarray(place / 4);
        const fields = [bytes.subarray(key, keyEnd), bytes.subarray(value, valueEnd)] as const;
        yield Buffer.concat([fields[0], this.#separator, fields[1], Buffer.of(LF)]);
        place += PLACE_BYTES;
      }
    }
    yield bytes.subarray(area.start, at);
  }
}
