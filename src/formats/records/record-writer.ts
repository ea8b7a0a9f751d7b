/**
 * Writes the records of one task to parts of a dataset's output, in the format of its destination.
 */

import { jsonText } from "../../api/json/json-text.ts";
import { PartWriter } from "../../files/commit/part/part-writer.ts";
import type { Destination } from "./destination.ts";

/** A part that is being written. */
export interface OpenPart {
  readonly path: string;
  complete(facts: { records: number; bytes: number; crc32: string; folder?: string }): void;
}

export interface RecordWriterOptions {
  readonly destination: Destination;
  /** If the destination needs shapes: the `summary()` of each task's `Shapes`, in order. */
  readonly shapes: readonly unknown[];
  /** Names a new file. */
  readonly openPart: () => OpenPart;
}

export interface RecordWriter {
  /** Throws `VALUE_INVALID` if `write` would, and writes nothing. */
  check(record: unknown): void;
  write(record: unknown): void;
  /** Completes the parts. */
  finish(): void;
  /** Closes the files after a failure. It never throws. */
  discard(): void;
}

export async function openRecordWriter({ openPart }: RecordWriterOptions): Promise<RecordWriter> {
  const file = openPart();
  const part = new PartWriter(file.path, "none");
  let records = 0;
  return {
    check: (record) => void jsonText(record),
    write(record) {
      part.writer.writeText(`${jsonText(record)}\n`);
      part.flushIfLarge();
      records++;
    },
    finish: () => file.complete({ records, ...part.finish() }),
    discard: () => part.discard(),
  };
}
