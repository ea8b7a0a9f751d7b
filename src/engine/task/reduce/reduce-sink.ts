/**
 * Writes the records of a reduce attempt, to a part file of the job's output or to a run that the
 * next step reads. Both are private to the attempt until it is committed.
 */

import type { ErasedDefinition } from "../../../api/job.ts";
import type { OutputFormat, RecordFormatter } from "../../../api/output.ts";
import { ByteReader } from "../../../base/bytes/bytes.ts";
import { PartWriter } from "../../../files/commit/part/part-writer.ts";
import { STORED_RECORDS } from "../../../files/commit/part/stored-records.ts";
import type { Written } from "../../../files/commit/part/written.ts";
import { textOutput } from "../../../formats/text/text-output.ts";
import type { MemoryArea } from "../../../kernels/slot-memory.ts";
import type { RecordBatches } from "../../shuffle/record-batches.ts";
import { RunWriter } from "../../shuffle/run-file/run-writer.ts";
import type { ReduceTaskSpec } from "../task-spec.ts";
import { type DeliveringAttempt, SinkDelivery } from "./sink-delivery.ts";
import { TextBatches } from "./text-batches.ts";

export interface ReduceSink {
  /** Adds a record. Its key and its value are encoded by `writeLast` of their codecs. */
  write(
    keyBytes: Buffer,
    keyStart: number,
    keyEnd: number,
    valueBytes: Buffer,
    valueStart: number,
    valueEnd: number,
  ): void;
  /** Adds the current batch. Absent if each record must be added by itself. */
  readonly writeBatch?: ((batches: RecordBatches, records: number) => void) | undefined;
  finish(): Written | Promise<Written>;
  discard(): void;
}

/** The fields of an attempt's spec that a sink uses. */
export type SinkSpec = Pick<ReduceTaskSpec, "output" | "asRecords"> & DeliveringAttempt;

/**
 * Opens the sink of an attempt. `onAlive` is called during a long `finish`, to show that the
 * attempt is alive. `area` is a write buffer in the slot's memory; it is given if a WebAssembly
 * kernel may write the part file.
 */
export async function openSink(
  spec: SinkSpec,
  job: ErasedDefinition,
  params: unknown,
  onAlive: () => void,
  area?: MemoryArea,
): Promise<ReduceSink> {
  if (spec.output === "step") return new StepSink(spec.outputPath);
  const format = spec.asRecords ? STORED_RECORDS : (job.output?.(params) ?? textOutput());
  await format.load?.();
  return format.sink === undefined
    ? new PartSink(spec.outputPath, job, format, area)
    : new SinkDelivery(spec, job, format.sink, onAlive);
}

class PartSink implements ReduceSink {
  #records = 0;
  readonly #part: PartWriter;
  readonly #formatter: RecordFormatter;
  readonly #key = new ByteReader();
  readonly #value = new ByteReader();
  readonly writeBatch: ReduceSink["writeBatch"];

  constructor(
    path: string,
    { key, result: value }: ErasedDefinition,
    format: OutputFormat<unknown, unknown>,
    area?: MemoryArea,
  ) {
    const formatter = format.formatter({ key, value });
    this.#formatter = formatter;
    const room = area && Buffer.from(area.memory.buffer, area.start, area.end - area.start);
    const part = new PartWriter(path, format.compression, format.frame, room);
    this.#part = part;
    const texts = area && TextBatches.of(area.memory, { key, value }, formatter, part);
    if (texts === undefined) return;
    this.writeBatch = (batches, records) => {
      texts.write(batches, records);
      this.#records += records;
    };
  }

  write(
    keyBytes: Buffer,
    keyStart: number,
    keyEnd: number,
    valueBytes: Buffer,
    valueStart: number,
    valueEnd: number,
  ): void {
    this.#key.reset(keyBytes, keyStart, keyEnd);
    this.#value.reset(valueBytes, valueStart, valueEnd);
    const { writer } = this.#part;
    const start = writer.position;
    try {
      this.#formatter.write(writer, this.#key, this.#value);
    } catch (error) {
      // The user's code may catch the error and emit another value, so an incomplete line must be
      // removed.
      writer.position = start;
      throw error;
    }
    this.#records++;
    this.#part.flushIfLarge();
  }

  finish(): Written {
    this.#formatter.finish?.(this.#part.writer);
    return { kind: "part", part: { ...this.#part.finish(), records: this.#records } };
  }

  discard(): void {
    this.#part.discard();
  }
}

class StepSink implements ReduceSink {
  readonly #run: RunWriter;

  constructor(path: string) {
    this.#run = new RunWriter(path);
  }

  write(
    keyBytes: Buffer,
    keyStart: number,
    keyEnd: number,
    valueBytes: Buffer,
    valueStart: number,
    valueEnd: number,
  ): void {
    this.#run.write(keyBytes, keyStart, keyEnd, valueBytes, valueStart, valueEnd);
  }

  finish(): Written {
    const region = this.#run.endRegion();
    this.#run.finish();
    return { kind: "step", run: { path: this.#run.path, ...region } };
  }

  discard(): void {
    this.#run.discard();
  }
}
