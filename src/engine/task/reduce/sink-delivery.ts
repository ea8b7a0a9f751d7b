/**
 * Hands the results of a reduce attempt to the job's own sink. They are in a private file until the
 * reduce is done: see `sink-output.ts`.
 */

import { join } from "node:path";
import type { ErasedDefinition } from "../../../api/job.ts";
import type { OutputSink, SinkPart } from "../../../api/output.ts";
import { whileWriting } from "../../../base/attempt-use.ts";
import { ByteReader } from "../../../base/bytes/bytes.ts";
import { removeQuietly } from "../../../files/commit/folders.ts";
import { PartWriter } from "../../../files/commit/part/part-writer.ts";
import type { Written } from "../../../files/commit/part/written.ts";
import type { RunRegion } from "../../../files/commit/region.ts";
import { RunReader } from "../../shuffle/run-file/run-reader.ts";
import { RunWriter } from "../../shuffle/run-file/run-writer.ts";
import { SharedFailure } from "../record-failure.ts";
import type { ReduceTaskSpec } from "../task-spec.ts";

/** A batch ends when it has this many bytes, even if it has fewer records than the job asks for. */
const BATCH_BYTES_MAX = 4 * 1024 * 1024;

/** The fields of an attempt's spec that the delivery uses. */
export type DeliveringAttempt = Pick<
  ReduceTaskSpec,
  "outputPath" | "directory" | "fileName" | "run" | "task" | "attempt"
> & {
  /** The output's name, if the run has several. */
  readonly outputName?: string | undefined;
};

/** Implements `ReduceSink`. */
export class SinkDelivery {
  readonly #attempt: DeliveringAttempt;
  readonly #job: ErasedDefinition;
  readonly #sink: OutputSink<unknown, unknown>;
  readonly #onAlive: () => void;
  readonly #records: RunWriter;

  /** `onAlive` is called for each batch, to show that the attempt is alive. */
  constructor(
    attempt: DeliveringAttempt,
    job: ErasedDefinition,
    sink: OutputSink<unknown, unknown>,
    onAlive: () => void,
  ) {
    this.#attempt = attempt;
    this.#job = job;
    this.#sink = sink;
    this.#onAlive = onAlive;
    this.#records = new RunWriter(join(attempt.directory, `${attempt.fileName}.results`));
  }

  write(
    keyBytes: Buffer,
    keyStart: number,
    keyEnd: number,
    valueBytes: Buffer,
    valueStart: number,
    valueEnd: number,
  ): void {
    this.#records.write(keyBytes, keyStart, keyEnd, valueBytes, valueStart, valueEnd, false);
  }

  async finish(): Promise<Written> {
    const { outputPath, outputName, run, task, attempt } = this.#attempt;
    const region = this.#records.endRegion();
    this.#records.finish();
    const results = { path: this.#records.path, ...region };
    const id = outputName ? `${run}-${outputName}-${task}` : `${run}-${task}`;
    const part: SinkPart = { id, run, partition: task, attempt };
    const batches = this.#batches(results);
    try {
      await whileWriting(Promise.resolve(this.#sink.write(batches, part)));
    } catch (error) {
      // No single record is to blame, so skipping one would not help.
      throw new SharedFailure(error);
    } finally {
      await batches.return(undefined);
      removeQuietly(results.path);
    }
    const file = new PartWriter(outputPath, "none").finish();
    return { kind: "part", part: { ...file, records: region.records } };
  }

  async *#batches(results: RunRegion): AsyncGenerator<(readonly [unknown, unknown])[], undefined> {
    if (results.lengthBytes === 0) return;
    const { key, result } = this.#job;
    const [keyReader, valueReader] = [new ByteReader(), new ByteReader()];
    const records = new RunReader(results.path, results);
    try {
      let batch: (readonly [unknown, unknown])[] = [];
      let bytes = 0;
      while (records.next()) {
        keyReader.reset(records.keyBytes, records.keyStart, records.keyEnd);
        valueReader.reset(records.valueBytes, records.valueStart, records.valueEnd);
        batch.push([key.readLast(keyReader), result.readLast(valueReader)]);
        bytes += records.keyEnd - records.keyStart + records.valueEnd - records.valueStart;
        if (batch.length < this.#sink.batchRecords && bytes < BATCH_BYTES_MAX) continue;
        this.#onAlive();
        yield batch;
        batch = [];
        bytes = 0;
      }
      if (batch.length > 0) yield batch;
    } finally {
      records.close();
    }
  }

  discard(): void {
    this.#records.discard();
  }
}
