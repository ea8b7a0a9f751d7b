/**
 * The public API of Sheaf. Users may import what this file exports, and nothing else. Its comments
 * are the headings of docs/reference/api.md, which scripts/docs.ts generates from this file and the
 * docstrings.
 */

// Jobs

export { defineJob, type Job, type JobDefinition } from "./job/job.ts";
export {
  outputOf,
  type Pipeline,
  pipeline,
  type RepeatOptions,
  type StepProgress,
} from "./job/pipeline.ts";

// Inputs

export { csv } from "./job/input/formats/csv/csv.ts";
export type {
  CsvColumn,
  CsvColumnType,
  CsvColumnTypes,
  CsvOptions,
  CsvValue,
} from "./job/input/formats/csv/csv-types.ts";
export {
  type FilesBytesOptions,
  type FilesOptions,
  files,
} from "./job/input/formats/files/files.ts";
export {
  type FixedRecordsOptions,
  fixedRecords,
} from "./job/input/formats/fixed-records/fixed-records.ts";
export type {
  NdjsonColumn,
  NdjsonColumns,
  NdjsonColumnType,
  NdjsonValue,
} from "./job/input/formats/ndjson/json-columns.ts";
export { type NdjsonOptions, ndjson } from "./job/input/formats/ndjson/ndjson.ts";
export {
  type ParquetColumn,
  type ParquetColumns,
  type ParquetColumnType,
  type ParquetOptions,
  type ParquetValue,
  parquet,
} from "./job/input/formats/parquet/parquet.ts";
export {
  type BatchSourceOptions,
  type SourceFile,
  type SourceOptions,
  type SourcePieces,
  source,
} from "./job/input/formats/source/source.ts";
export type { Records, SourcePosition } from "./job/input/formats/source/source-reader.ts";
export { type TextBytesOptions, type TextOptions, text } from "./job/input/formats/text/text.ts";
export { type WarcOptions, warc } from "./job/input/formats/warc/warc.ts";
export type { WarcRecord } from "./job/input/formats/warc/warc-record.ts";
export type { InputFormat, InputPiece, Position } from "./job/input/input.ts";
export { located } from "./job/input/located.ts";

// Bytes instead of text

export { ByteView } from "./base/bytes/byte-view.ts";
export { distinctWords } from "./job/input/words/distinct-words.ts";
export {
  letters,
  nonSpace,
  type WordBytes,
  type WordBytesOptions,
  wordBytes,
  words,
} from "./job/input/words/words.ts";

// Codecs

export { compareUtf8 } from "./base/bytes/compare-utf8.ts";
export { array } from "./job/codec/array.ts";
export { bigint } from "./job/codec/bigint.ts";
export { boolean } from "./job/codec/boolean.ts";
export { bytes } from "./job/codec/bytes.ts";
export type { Codec, Decoded, Encodable, KeyCodec } from "./job/codec/codec.ts";
export { date } from "./job/codec/date.ts";
export { type FloatOptions, float } from "./job/codec/float.ts";
export { grouped } from "./job/codec/grouped.ts";
export { int } from "./job/codec/int.ts";
export { json } from "./job/codec/json.ts";
export { nothing } from "./job/codec/nothing.ts";
export { optional } from "./job/codec/optional.ts";
export { string } from "./job/codec/string.ts";
export { structured } from "./job/codec/structured.ts";
export { tuple } from "./job/codec/tuple.ts";

// Map, combine and reduce

export {
  type Aggregate,
  type AggregateOptions,
  aggregate,
} from "./job/aggregates/aggregate.ts";
export { average } from "./job/aggregates/average.ts";
export { count } from "./job/aggregates/count.ts";
export { type QuantileOptions, quantile } from "./job/aggregates/quantile.ts";
export {
  countDistinct,
  distinct,
  first,
  last,
  type Selection,
} from "./job/aggregates/selection.ts";
export { type Rank, type TopN, topN } from "./job/aggregates/top-n.ts";
export type { CallOptions } from "./job/calls.ts";
export type { AttemptLabel, Context } from "./job/context.ts";
export {
  type Combiner,
  type Emit,
  type GroupCombiner,
  type Identity,
  identity,
  type MapFunction,
  max,
  min,
  type NumberFold,
  type ReduceFunction,
  type Reducer,
  sum,
} from "./job/functions.ts";
export type { RawParams, Schema, SchemaIssue, SchemaResult } from "./job/params.ts";

// Partitioners

export {
  type HashPartitioner,
  hash,
  hashOf,
  type Partitioner,
  type RangePartitioner,
  range,
} from "./job/partitioner.ts";

// Outputs

export { type BytesOutputOptions, bytesOutput } from "./job/output/bytes-output.ts";
export {
  type CsvColumns,
  type CsvRows,
  type CsvStyle,
  csvOutput,
} from "./job/output/csv/csv-output.ts";
export { jsonOutput } from "./job/output/json-output.ts";
export { type NdjsonOutputOptions, ndjsonOutput } from "./job/output/ndjson-output.ts";
export type {
  BuiltinOutput,
  FileFrame,
  OutputCodecs,
  OutputFormat,
  OutputSink,
  PartFile,
  RecordFormatter,
  SinkPart,
} from "./job/output/output.ts";
export type { ParquetCells, ParquetOutputKind } from "./job/output/parquet/column-kinds.ts";
export {
  type ParquetOutputColumns,
  type ParquetRows,
  parquetOutput,
} from "./job/output/parquet/parquet-output.ts";
export { type SinkOutputOptions, sinkOutput } from "./job/output/sink-output.ts";
export type { Cell, TableFormat } from "./job/output/table.ts";
export { type TextOutputOptions, textOutput } from "./job/output/text-output.ts";

// Custom formats

export type { ByteReader, ByteWriter } from "./base/bytes/bytes.ts";

// Running a job from a program

export { type ErrorCode, type ErrorData, SheafError } from "./base/error.ts";
export type { Counters, TaskCounter } from "./job/counters.ts";
export type { Failure, RecordOrigin } from "./job/failure.ts";
export type {
  AttemptEnded,
  JobEnded,
  JobEvent,
  JobResult,
  JobStarted,
  LeftOut,
  Part,
  PhaseProgress,
  Progress,
  SlowRecord,
  StepEnded,
  StepLabel,
  StepStarted,
  Warning,
} from "./job/report.ts";
export type { JobRecords, RecordsOptions } from "./local/run-for-records.ts";
export { run } from "./local/run-lazily.ts";
export type { RunOptions } from "./run/options.ts";
export type { JobSource } from "./run/resolve-job.ts";
