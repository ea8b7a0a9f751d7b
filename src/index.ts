/**
 * The public API of Sheaf. Users may import what this file exports, and nothing else. Its comments
 * name the pages of docs/reference/api/, which scripts/docs.ts generates from this file and the
 * docstrings.
 */

// Datasets

export type { CsvStyle } from "./api/csv-style.ts";
export type {
  AnyDataset,
  Dataset,
  DatasetOf,
  Groups,
  MapCallOptions,
  QueryOptions,
  Scope,
  Side,
} from "./api/dataset/dataset.ts";
export type { By, FieldOf, Key, KeyPart, Order } from "./api/dataset/fields.ts";
export { type FromOptions, from, resource, withParams } from "./api/dataset/from.ts";
export type { Fold, Measure, Measures } from "./api/dataset/measures.ts";
export type { Distance, FrameMeasures, WindowMeasures } from "./api/dataset/windows.ts";
export { outputs } from "./api/dataset/write.ts";
export type {
  Output,
  OutputColumnKind,
  OutputColumnType,
  WriteFormat,
  WriteOptions,
} from "./api/dataset/write-options.ts";

// Jobs

export { defineJob, type Job, type JobDefinition } from "./api/job.ts";
export {
  outputOf,
  type Pipeline,
  pipeline,
  type RepeatOptions,
  type StepProgress,
} from "./api/pipeline.ts";

// Inputs

export { type Dependencies, dependsOn } from "./api/depends-on.ts";
export type { InputFormat, InputPiece, Position } from "./api/input.ts";
export { located } from "./api/located.ts";
export {
  type FixedRecordsOptions,
  fixedRecords,
} from "./formats/fixed-records/fixed-records.ts";
export {
  type BatchSourceOptions,
  type SourceFile,
  type SourceOptions,
  type SourcePieces,
  source,
} from "./formats/source/source.ts";
export type { Records, SourcePosition } from "./formats/source/source-reader.ts";
export { type TextBytesOptions, type TextOptions, text } from "./formats/text/text.ts";
export { type WarcOptions, warc } from "./formats/warc/warc.ts";
export type { WarcRecord } from "./formats/warc/warc-record.ts";
export {
  type FilesBytesOptions,
  type FilesOptions,
  files,
} from "./formats/whole-files/files.ts";

// Column types

export { dayIn, monthIn, weekIn } from "./api/calendar.ts";
export { Decimal, type DecimalLike } from "./types/decimal.ts";
export type { TypeName } from "./types/type-names.ts";

// Inputs with columns

export { arrow } from "./formats/arrow/arrow.ts";
export { csv } from "./formats/csv/csv.ts";
export type {
  CsvColumn,
  CsvColumnType,
  CsvColumnTypes,
  CsvOptions,
  CsvValue,
} from "./formats/csv/csv-types.ts";
export type {
  NdjsonColumn,
  NdjsonColumns,
  NdjsonColumnType,
  NdjsonValue,
} from "./formats/json/json-columns.ts";
export { type NdjsonOptions, ndjson } from "./formats/json/ndjson.ts";
export {
  type ParquetColumn,
  type ParquetColumns,
  type ParquetColumnType,
  type ParquetOptions,
  type ParquetValue,
  parquet,
} from "./formats/parquet/parquet.ts";
export { type XlsxOptions, xlsx } from "./formats/xlsx/xlsx.ts";

// Bytes instead of text

export { distinctWords } from "./api/words/distinct-words.ts";
export {
  letters,
  nonSpace,
  type WordBytes,
  type WordBytesOptions,
  wordBytes,
  words,
} from "./api/words/words.ts";
export { ByteView } from "./base/bytes/byte-view.ts";

// Codecs

export { array } from "./api/codec/array.ts";
export { bigint } from "./api/codec/bigint.ts";
export { boolean } from "./api/codec/boolean.ts";
export { bytes } from "./api/codec/bytes.ts";
export type { Codec, Decoded, Encodable, KeyCodec } from "./api/codec/codec.ts";
export { date } from "./api/codec/date.ts";
export { type FloatOptions, float } from "./api/codec/float.ts";
export { grouped } from "./api/codec/grouped.ts";
export { int } from "./api/codec/int.ts";
export { json } from "./api/codec/json.ts";
export { nothing } from "./api/codec/nothing.ts";
export { optional } from "./api/codec/optional.ts";
export { string } from "./api/codec/string.ts";
export { structured } from "./api/codec/structured.ts";
export { tuple } from "./api/codec/tuple.ts";
export { compareUtf8 } from "./base/bytes/compare-utf8.ts";

// Map, combine and reduce

export {
  type Aggregate,
  type AggregateOptions,
  aggregate,
} from "./api/aggregates/aggregate.ts";
export { average } from "./api/aggregates/average.ts";
export { count } from "./api/aggregates/count.ts";
export { type QuantileOptions, quantile } from "./api/aggregates/quantile.ts";
export {
  countDistinct,
  distinct,
  first,
  last,
  type Selection,
} from "./api/aggregates/selection.ts";
export { type Rank, type TopN, topN } from "./api/aggregates/top-n.ts";
export type { CallOptions } from "./api/calls.ts";
export type { AttemptLabel, Context } from "./api/context.ts";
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
} from "./api/functions.ts";
export type { RawParams, Schema, SchemaIssue, SchemaResult } from "./api/params.ts";

// Partitioners

export {
  type HashPartitioner,
  hash,
  hashOf,
  type Partitioner,
  type RangePartitioner,
  range,
} from "./api/partitioner.ts";

// Outputs

export type {
  BuiltinOutput,
  FileFrame,
  OutputCodecs,
  OutputFormat,
  OutputSink,
  PartFile,
  RecordFormatter,
  SinkPart,
} from "./api/output.ts";
export {
  type CsvColumns,
  type CsvRows,
  csvOutput,
} from "./formats/csv/write/csv-output.ts";
export { type BytesOutputOptions, bytesOutput } from "./formats/fixed-records/bytes-output.ts";
export { jsonOutput } from "./formats/json/json-output.ts";
export { type NdjsonOutputOptions, ndjsonOutput } from "./formats/json/ndjson-output.ts";
export type { ParquetCells, ParquetOutputKind } from "./formats/parquet/write/column-kinds.ts";
export {
  type ParquetOutputColumns,
  type ParquetRows,
  parquetOutput,
} from "./formats/parquet/write/parquet-output.ts";
export type { Cell, TableFormat } from "./formats/rows/table.ts";
export { type SinkOutputOptions, sinkOutput } from "./formats/sink/sink-output.ts";
export { type TextOutputOptions, textOutput } from "./formats/text/text-output.ts";

// Custom formats

export type { ByteReader, ByteWriter } from "./base/bytes/bytes.ts";

// Running a job from a program

export type { Counters, TaskCounter } from "./api/results/counters.ts";
export type { Failure, RecordOrigin } from "./api/results/failure.ts";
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
  StepCall,
  StepDescription,
  StepEnded,
  StepInput,
  StepLabel,
  StepOperator,
  StepStarted,
  Warning,
} from "./api/results/report.ts";
export { type ErrorCode, type ErrorData, SheafError } from "./base/error.ts";
export type { GivenInputs, NamedInputs } from "./engine/plan/input/given-inputs.ts";
export type { RunOptions } from "./engine/plan/options.ts";
export type { ClusterOptions, SparkOptions } from "./engine/plan/remote-options.ts";
export type { JobSource } from "./engine/plan/resolve-job.ts";
export type { DatasetRecords, JobRecords, RecordsOptions } from "./local/run-for-records.ts";
export { run } from "./run.ts";
