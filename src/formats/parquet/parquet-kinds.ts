/** The types in which a job can read a Parquet column. */

export const PARQUET_KINDS = [
  "string",
  "int",
  "number",
  "float",
  "bigint",
  "boolean",
  "date",
  "bytes",
  "json",
] as const;

export type ParquetKind = (typeof PARQUET_KINDS)[number];
