/** The types of a dataset's `write`: its options, and what it returns. */

import type { TypeName } from "../../types/type-names.ts";
import type { CsvStyle } from "../csv-style.ts";
import type { FieldOf, KeyPart } from "./fields.ts";

/**
 * The formats that a dataset writes. `"arrow"` is an Arrow IPC file, and `"arrows"` a stream. The
 * parts of `"ndjson"` end with `.json`, as Spark's do.
 */
export type WriteFormat =
  "csv" | "tsv" | "ndjson" | "json" | "parquet" | "text" | "xlsx" | "arrow" | "arrows";

/**
 * A type of Parquet. `"int"` and `"bigint"` have 64 bits, `"number"` and `"float"` are doubles,
 * `"date"` is a time in UTC, and `"day"` a date without a time. `"string"` takes any value as its
 * text, and `"json"` as JSON.
 */
export type OutputColumnKind = TypeName;

/** The type of a column in Parquet: `"int"`, a list as `["int"]`, an object as `{ x: "int" }`. */
export type OutputColumnType =
  | OutputColumnKind
  | `${OutputColumnKind}?`
  | readonly [OutputColumnType]
  | { readonly [name: string]: OutputColumnType };

/** The options of a dataset's `write`. Those of `CsvStyle` are for CSV and TSV, but for `gzip`. */
export interface WriteOptions<T> extends CsvStyle {
  readonly format: WriteFormat;
  /** Folders such as `day=2026-01-31/`, as Hive, Spark and DuckDB read them. */
  readonly partitionBy?: readonly FieldOf<T, KeyPart>[];
  /** Replaces only the partitions that get records, and keeps the others. Needs `partitionBy`. */
  readonly replace?: "partitions";
  /**
   * For Parquet and Arrow, the types of some columns. The others keep theirs, or follow their
   * values.
   */
  readonly columns?: {
    readonly [Name in T extends KeyPart | Uint8Array
      ? "value"
      : keyof T & string]?: OutputColumnType;
  };
}

/** What a run writes. A module exports this by default, or a dataset. */
export interface Output {
  readonly kind: "output";
}
