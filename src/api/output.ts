/**
 * Output formats: how a record is written into a part, and whether the part is compressed. The task
 * layer writes, names and commits the parts.
 */

import type { ByteReader, ByteWriter } from "../base/bytes/bytes.ts";
import type { Codec } from "./codec/codec.ts";
import { checkNames, flag, oneOf, optionInvalid } from "./format-options.ts";

/**
 * Appends one record to a part. It reads the encoded key and value. If it throws, it may have
 * appended a piece of the record; a caller that continues must first set `part.position` back.
 */
export interface RecordFormatter {
  write(part: ByteWriter, key: ByteReader, value: ByteReader): void;
  /** Appends any bytes that follow the last record. */
  finish?(part: ByteWriter): void;
}

/** The codecs of the records that a format writes. */
export interface OutputCodecs<K, V> {
  readonly key: Codec<K, never>;
  readonly value: Codec<V, never>;
}

/**
 * An output format for records with keys of type K and values of type V, as `textOutput()`,
 * `csvOutput()`, `ndjsonOutput()`, `jsonOutput()`, `parquetOutput()`, `bytesOutput()` and
 * `sinkOutput()` return it. A job can define its own.
 *
 * @example
 * ```ts
 * import { bytes, defineJob, fixedRecords, identity, type OutputFormat, range } from "sheaf";
 *
 * // Writes the bytes of the key, then those of the value, without separators.
 * const asTheyAre: OutputFormat<Uint8Array, Uint8Array> = {
 *   name: "asTheyAre",
 *   compression: "none",
 *   formatter: ({ key, value }) => ({
 *     write(part, keyReader, valueReader) {
 *       key.writeText(part, keyReader);
 *       value.writeText(part, valueReader);
 *     },
 *   }),
 * };
 *
 * export default defineJob({
 *   input: fixedRecords({ bytes: 100 }),
 *   intermediate: { key: bytes(), value: bytes() },
 *   partition: range(),
 *   map: (_position, record, emit) => emit(record.slice(0, 10), record.slice(10)),
 *   reduce: identity,
 *   output: asTheyAre,
 * });
 * ```
 */
export interface OutputFormat<K, V> {
  /** The name shown in messages: `textOutput()`. */
  readonly name: string;
  /** How parts are compressed; with gzip they are named `part-00000.gz`. */
  readonly compression: "none" | "gzip";
  /**
   * The text of a file around its records, such as the header of a CSV. Absent if there is none.
   */
  readonly frame?: FileFrame;
  /**
   * Whether the output is one file, and not a folder of parts, if its name has an extension such as
   * `.csv`. By default it is a folder, whatever its name.
   */
  readonly isFile?: boolean;
  /** The file extension of parts with `partEndings`, such as "csv"; "bin" by default. */
  readonly ending?: string;
  /** Loads what the format needs. It is awaited before `formatter` is called. */
  load?(): Promise<void>;
  /** Joins the files of parts into one. By default, their records follow each other in `frame`. */
  join?(parts: readonly PartFile[]): AsyncIterable<Uint8Array>;
  /** Takes the results instead of the parts, which are then empty: see `sinkOutput`. */
  readonly sink?: OutputSink<K, V>;
  /** Returns a formatter that uses the job's codecs. Called once per attempt. */
  formatter(codecs: OutputCodecs<K, V>): RecordFormatter;
}

/** The complete file of a part, for `OutputFormat.join`. */
export interface PartFile {
  readonly records: number;
  /** The size of the file. */
  readonly bytes: number;
  /** Reads the bytes from `start` to `end`. Each block is valid until the next one. */
  read(start: number, end: number): AsyncIterable<Uint8Array>;
}

/** Takes the results of a job, one partition at a time. */
export interface OutputSink<K, V> {
  write(
    batches: AsyncIterable<readonly (readonly [key: K, value: V])[]>,
    part: SinkPart,
  ): Promise<void> | void;
  /** The maximum number of records in a batch. */
  readonly batchRecords: number;
}

/** A partition whose results are written to a sink, and the attempt that writes them. */
export interface SinkPart {
  /**
   * Identifies the part: the run and the partition. It is the same for each attempt, also after the
   * masters of a cluster have changed, and it differs between runs.
   */
  readonly id: string;
  /** Identifies the run. On a cluster, it is the id of the job. */
  readonly run: string;
  /** The index of the partition, from 0. */
  readonly partition: number;
  /** The number of the attempt, from 0. Several may write at the same time. */
  readonly attempt: number;
}

/**
 * The text of a file around its records. Each part has its own frame; a joined file has only one.
 */
export interface FileFrame {
  /** Before the first record. */
  readonly head?: string;
  /** After the last record. */
  readonly tail?: string;
  /** Between the records of two parts, where they are joined into one file. */
  readonly between?: string;
}

/**
 * The return type of `textOutput()` and all other built-in output formats: a format that is
 * also a function of the params. The function returns the format itself.
 *
 * The call signature is only for type inference. It makes TypeScript infer the job's key and value
 * types first, so that `key` and `value` have their types in `textOutput({ line: (key, value) =>
 * ... })`.
 */
export interface BuiltinOutput<K, V> extends OutputFormat<K, V> {
  (params: unknown): OutputFormat<K, V>;
}

/** Makes a built-in format callable; see `BuiltinOutput`. */
export function builtinOutput<K, V>(format: OutputFormat<K, V>): BuiltinOutput<K, V> {
  const { name, compression, frame, isFile, ending, sink, load, join } = format;
  const callable = Object.assign((): OutputFormat<K, V> => format, {
    compression,
    ...(frame !== undefined && { frame }),
    ...(isFile !== undefined && { isFile }),
    ...(ending !== undefined && { ending }),
    ...(sink !== undefined && { sink }),
    ...(load !== undefined && { load }),
    ...(join !== undefined && { join }),
    formatter: (codecs: OutputCodecs<K, V>) => format.formatter(codecs),
  });
  return Object.freeze(Object.defineProperty(callable, "name", { value: name, enumerable: true }));
}

/**
 * Checks the options of `textOutput` and `ndjsonOutput`, which take either `only` or a function.
 */
export function checkFieldOptions(
  call: string,
  options: object,
  functionField: "line" | "record",
): void {
  checkNames(call, options, ["gzip", "only", functionField]);
  const fields = options as {
    readonly only?: "keys" | "values";
    readonly line?: unknown;
    readonly record?: unknown;
  };
  oneOf(call, "only", fields.only, ["keys", "values"]);
  const custom = fields[functionField];
  if (custom === undefined) return;
  if (typeof custom !== "function") {
    throw optionInvalid(call, `"${functionField}" must be a function of (key, value).`);
  }
  if (fields.only !== undefined) {
    throw optionInvalid(call, `"only" and "${functionField}" cannot be used together; remove one.`);
  }
}

/** The compression that the option `gzip` asks for; refuses any value that is not a boolean. */
export function gzipOption(call: string, { gzip }: { readonly gzip?: boolean }): "none" | "gzip" {
  return flag(call, "gzip", gzip) ? "gzip" : "none";
}
