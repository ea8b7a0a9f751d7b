/**
 * Writes the records of one task to parts of a dataset's output, in the format of its destination.
 * One part is open at a time, so the memory does not grow with the number of partitions.
 */

import type { Batch } from "../../api/batch.ts";
import { assert } from "../../base/assert.ts";
import { frameBytes } from "../../files/commit/part/file-frame.ts";
import { PartWriter } from "../../files/commit/part/part-writer.ts";
import { fieldNames, isWideDecimal, memberOf } from "../../types/data-type.ts";
import { wholeShapes } from "../rows/record-shapes.ts";
import { isTwin } from "../rows/twins.ts";
import { AllShapes, nothingLeft } from "./all-shapes.ts";
import {
  type Destination,
  isTabular,
  isTyped,
  OUTPUT_FILES_MAX,
  tooManyFiles,
} from "./destination.ts";
import { hasSizedHead, SIZE_DIGITS } from "./join-records.ts";
import { PartitionFolders } from "./partition-folder.ts";
import { projected } from "./projection.ts";
import type { PartEncoder, PlacedColumns, RecordEncoder } from "./record-encoder.ts";
import { rowOf, unwritable } from "./record-values.ts";
import { csvEncoder, jsonEncoder, ndjsonEncoder, textEncoder } from "./text-encoders.ts";

/** A part that is being written. */
export interface OpenPart {
  readonly path: string;
  complete(facts: { records: number; bytes: number; crc32: string; folder?: string }): void;
}

export interface RecordWriterOptions {
  readonly destination: Destination;
  /** If the destination needs shapes: the `summary()` of each task's `Shapes`, in order. */
  readonly shapes: readonly unknown[];
  /** Among how many tasks a hash has divided the folders of `partitionBy`; 1 by default. */
  readonly tasks?: number | undefined;
  /** Names a new file. */
  readonly openPart: () => OpenPart;
}

export interface RecordWriter {
  /** Throws `VALUE_INVALID` if `write` would, and writes nothing. */
  check(record: unknown): void;
  write(record: unknown): void;
  /** How many of its first rows go to one folder. `writeBatch` takes no more at once. */
  rowsInFolder(batch: Batch): number;
  /** Writes all records of a batch. False if it took none: the caller then gives them to `write`. */
  writeBatch(batch: Batch, placed?: PlacedColumns): boolean;
  /** Completes the parts. */
  finish(): void;
  /** Closes the files after a failure. It never throws. */
  discard(): void;
}

/** @throws SheafError `JOB_INVALID` if the records together have no schema in this format. */
export async function openRecordWriter(options: RecordWriterOptions): Promise<RecordWriter> {
  const { destination } = options;
  const shapes = new AllShapes(destination, options.shapes);
  const encoder = await encoderOf(destination, shapes, destination.partitionBy);
  // A part without records has no folder, so it has the columns of folders itself.
  const whole =
    destination.partitionBy.length === 0 ? encoder : await encoderOf(destination, shapes, []);
  return new PartsWriter(options, projected(encoder, destination, shapes.isFlat), whole);
}

async function encoderOf(
  { format, isOneFile, schema, style = {} }: Destination,
  shapes: AllShapes,
  without: readonly string[],
): Promise<RecordEncoder<unknown>> {
  assert(format !== "sink" && format !== "records", "a record writer writes a format of files");
  if (format === "table") return (await import("./terminal-table.ts")).tableEncoder();
  if (format === "text") return textEncoder(without);
  if (format === "json") return jsonEncoder(without);
  if (format === "ndjson" || (format === "piped" && !shapes.isFlat)) return ndjsonEncoder(without);
  const names = shapes.names().filter((name) => !without.includes(name));
  if (names.length === 0 && without.length > 0 && shapes.hasFields) throw nothingLeft();
  if (format === "xlsx")
    return (await import("../xlsx/xlsx-records.ts")).xlsxEncoder(names, isOneFile);
  if (!isTyped(format)) {
    const decimals = names.filter((name) => isWideDecimal(memberOf(schema, name)));
    return csvEncoder(names, format === "tsv" ? { separator: "\t", ...style } : style, decimals);
  }
  // Readers refuse a file without columns.
  const columns = shapes.columns(names.length === 0 ? ["value"] : names);
  if (format !== "parquet") {
    const { arrowEncoder } = await import("../arrow/arrow-records.ts");
    return arrowEncoder(columns, format === "arrows" && !isOneFile);
  }
  const { footerMetadata, parquetEncoder } = await import("../parquet/write/parquet-records.ts");
  return parquetEncoder(columns, await footerMetadata(columns));
}

interface CurrentPart {
  readonly file: OpenPart;
  readonly folder: string;
  readonly writer: PartWriter;
  readonly encoder: PartEncoder<unknown>;
  records: number;
}

class PartsWriter implements RecordWriter {
  readonly #options: RecordWriterOptions;
  readonly #encoder: RecordEncoder<unknown>;
  readonly #emptyEncoder: RecordEncoder<unknown>;
  readonly #folders: PartitionFolders | undefined;
  /** The columns, if they come from the program and not from the records. */
  readonly #names: ReadonlySet<string> | undefined;
  #part: CurrentPart | undefined;
  #files = 0;

  constructor(
    options: RecordWriterOptions,
    encoder: RecordEncoder<unknown>,
    emptyEncoder: RecordEncoder<unknown>,
  ) {
    const { partitionBy, format, schema, needsShapes } = options.destination;
    const hasColumns = (isTabular(format) || format === "piped") && !needsShapes;
    const names = hasColumns ? fieldNames(schema) : undefined;
    this.#names = names && new Set(names);
    this.#options = options;
    this.#encoder = encoder;
    this.#emptyEncoder = emptyEncoder;
    this.#folders = partitionBy.length === 0 ? undefined : new PartitionFolders(partitionBy);
  }

  check(record: unknown): void {
    this.#checkFields(record);
    this.#folders?.of(rowOf(record));
    this.#encoder.encode(record);
  }

  /** A function may have added a field to a record whose columns were fixed in the plan. */
  #checkFields(record: unknown): void {
    const names = this.#names;
    if (names === undefined) return;
    for (const name in rowOf(record)) {
      if (names.has(name) || isTwin(name)) continue;
      const why =
        "the output has no such column, because a function has changed its record. Add the field with map().";
      throw unwritable(rowOf(record)[name], name, why);
    }
  }

  write(record: unknown): void {
    this.#checkFields(record);
    const folder = this.#folders === undefined ? "" : this.#folders.of(rowOf(record));
    const encoded = this.#encoder.encode(record);
    const part = this.#part?.folder === folder ? this.#part : this.#open(folder, this.#encoder);
    part.encoder.append(part.writer.writer, encoded);
    part.writer.flushIfLarge();
    part.records++;
  }

  rowsInFolder(batch: Batch): number {
    return this.#folders?.rowsInFolder(batch) ?? batch.rows.length;
  }

  writeBatch(given: Batch, placed?: PlacedColumns): boolean {
    if (given.rows.length === 0) return true;
    if (this.#names && !given.names.every((name) => this.#names!.has(name) || isTwin(name)))
      return false;
    const own = this.#takesAsTable(given) ? { ...given, recordAt: undefined } : given;
    const [folder, batch] = this.#folders ? (this.#folders.ofBatch(own) ?? []) : ["", own];
    if (batch === undefined) return false;
    const part = this.#part?.folder === folder ? this.#part! : this.#open(folder!, this.#encoder);
    if (batch.recordAt && !part.encoder.takesRecordAt) return false;
    const room = { placed, blocks: part.writer };
    if (part.encoder.appendBatch?.(part.writer.writer, batch, room) !== true) return false;
    part.writer.flushIfLarge();
    part.records += batch.rows.length;
    return true;
  }

  /** Whether the shapes of its records make no difference. */
  #takesAsTable({ recordAt }: Batch): boolean {
    const { format, partitionBy } = this.#options.destination;
    const shapes = isTabular(format) ? wholeShapes(recordAt?.some) : undefined;
    return shapes?.all.every((it) => partitionBy.every((name) => it.includes(name))) === true;
  }

  finish(): void {
    if (this.#files === 0) this.#open("", this.#emptyEncoder);
    this.#complete();
  }

  discard(): void {
    this.#part?.writer.discard();
  }

  #open(folder: string, { frame, open }: RecordEncoder<unknown>): CurrentPart {
    this.#complete();
    const { destination, openPart, tasks = 1 } = this.#options;
    // A task with far more than its share stops the run, before all tasks have filled the disk.
    const share = (1.25 * OUTPUT_FILES_MAX) / tasks + 100;
    if (++this.#files > Math.min(OUTPUT_FILES_MAX, share)) throw tooManyFiles();
    const compression = destination.style?.gzip === true ? "gzip" : "none";
    const size = hasSizedHead(destination)
      ? frameBytes(frame?.head, compression).length
      : undefined;
    const prefix = size?.toString().padStart(SIZE_DIGITS, "0");
    const file = openPart();
    const writer = new PartWriter(file.path, compression, { ...frame, prefix });
    this.#part = { file, folder, writer, encoder: open(), records: 0 };
    return this.#part;
  }

  #complete(): void {
    if (this.#part === undefined) return;
    const { file, folder, writer, encoder, records } = this.#part;
    encoder.finish?.(writer.writer);
    file.complete({ records, folder, ...writer.finish() });
    this.#part = undefined;
  }
}
