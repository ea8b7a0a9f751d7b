/**
 * Turns the lines of scripts into records of the shuffle or of a part, and records into lines.
 * In the shuffle, a record is the key and the value of a line. If the job has an order, it is:
 *
 *     key     [the order's bytes][key]
 *     value   [the length of the order's bytes, in 4 bytes][value]
 */

import { ByteWriter } from "../../base/bytes/bytes.ts";
import { PartWriter } from "../../files/commit/part/part-writer.ts";
import type { WrittenPart } from "../../files/commit/part/written.ts";
import { MapOutputCollector } from "../shuffle/collect/map-output-collector.ts";
import type { RecordSource } from "../shuffle/record-source.ts";
import type { MapTaskSpec } from "../task/task-spec.ts";
import { KeyFields } from "./key-fields.ts";
import { KeyedLines, LF } from "./lines.ts";
import type { LineKey, StreamJob } from "./stream-job.ts";

const LENGTH_BYTES = 4;

/** Collects lines as a map output. */
export class ShuffledLines {
  readonly collector: MapOutputCollector;
  readonly #lines: KeyedLines;
  readonly #fields: KeyFields;
  readonly #partitions: number;
  /** Set if the job has an order. */
  readonly #record: ByteWriter | undefined;
  /** The collector asks for a record's partition while it takes the record. */
  #partition = 0;

  constructor(job: StreamJob, spec: MapTaskSpec, onSpill: (spills: number) => void) {
    const partitionOf = spec.partitions > 1 ? () => this.#partition : undefined;
    this.collector = new MapOutputCollector({ ...spec, partitionOf, onSpill });
    this.#lines = new KeyedLines(job.mapKey);
    this.#fields = new KeyFields(job);
    this.#partitions = spec.partitions;
    this.#record = job.order.length > 0 ? new ByteWriter() : undefined;
  }

  add(bytes: Buffer): void {
    const [lines, record, partitions] = [this.#lines, this.#record, this.#partitions];
    for (lines.enter(bytes); lines.next(); ) {
      const { start, keyEnd, valueStart, end } = lines;
      if (partitions > 1)
        this.#partition = this.#fields.partitionOf(bytes, start, keyEnd, partitions);
      if (record === undefined) {
        this.collector.collect(bytes, start, keyEnd, bytes, valueStart, end);
        continue;
      }
      record.position = 0;
      this.#fields.writeOrder(record, bytes, start, keyEnd);
      const orderBytes = record.position;
      record.writeBytes(bytes, start, keyEnd);
      const middle = record.position;
      record.reserve(LENGTH_BYTES);
      record.position = record.bytes.writeUInt32LE(orderBytes, middle);
      record.writeBytes(bytes, valueStart, end);
      this.collector.collect(record.bytes, 0, middle, record.bytes, middle, record.position);
    }
  }
}

/** Reads sorted records as lines. The separator follows each key, also before an empty value. */
export class RecordLines {
  records = 0;
  /** The number of different keys, as far as the source tells them apart. */
  groups = 0;
  readonly #separator: Buffer;
  readonly #hasOrder: boolean;

  constructor({ order }: StreamJob, separator: string) {
    this.#separator = Buffer.from(separator);
    this.#hasOrder = order.length > 0;
  }

  /** Appends lines until the writer has `bytesMax`. Returns false at the end of the source. */
  fill(source: RecordSource, writer: ByteWriter, bytesMax: number): boolean {
    while (writer.position < bytesMax) {
      if (!source.next()) return false;
      this.records++;
      if (!source.sameKey) this.groups++;
      let { keyStart, valueStart } = source;
      if (this.#hasOrder) {
        keyStart += source.valueBytes.readUInt32LE(valueStart);
        valueStart += LENGTH_BYTES;
      }
      writer.writeBytes(source.keyBytes, keyStart, source.keyEnd);
      writeShort(writer, this.#separator);
      if (valueStart < source.valueEnd)
        writer.writeBytes(source.valueBytes, valueStart, source.valueEnd);
      writer.writeByte(LF);
    }
    return true;
  }
}

/** Writes lines as Hadoop's TextOutputFormat does: a line without a value gets a separator. */
export class PartLines {
  readonly part: PartWriter;
  records = 0;
  readonly #lines: KeyedLines;
  readonly #separator: Buffer;
  readonly #keepsSeparator: boolean;

  constructor(path: string, { compression, outputSeparator }: StreamJob, key: LineKey) {
    this.part = new PartWriter(path, compression);
    this.#lines = new KeyedLines(key);
    this.#separator = Buffer.from(outputSeparator);
    this.#keepsSeparator = outputSeparator === key.separator;
  }

  add(bytes: Buffer): void {
    const [lines, { part }] = [this.#lines, this];
    const { writer } = part;
    // Lines that stay as they are get copied together.
    let from = 0;
    for (lines.enter(bytes); lines.next(); ) {
      this.records++;
      const { keyEnd, end } = lines;
      if (keyEnd === end || !this.#keepsSeparator) {
        writer.writeBytes(bytes, from, keyEnd);
        writeShort(writer, this.#separator);
        from = lines.valueStart;
      }
      // The bytes of gzip depend on where blocks end, and that must not depend on the pipe.
      if (writer.position + end + 1 - from < part.blockBytes) continue;
      writer.writeBytes(bytes, from, end + 1);
      from = end + 1;
      part.flushIfLarge();
    }
    writer.writeBytes(bytes, from, bytes.length);
  }

  finish(): WrittenPart {
    return { ...this.part.finish(), records: this.records };
  }
}

function writeShort(writer: ByteWriter, bytes: Buffer): void {
  for (let at = 0; at < bytes.length; at++) writer.writeByte(bytes[at]!);
}
