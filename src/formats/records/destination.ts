/**
 * How one output of a dataset is written. The process that plans the run decides it from the
 * program and the output's name. It is plain data, because each task gets it.
 */

import type { CsvStyle } from "../../api/csv-style.ts";
import type { OutputColumnType, WriteFormat } from "../../api/dataset/write-options.ts";
import { jobInvalid, type SheafError } from "../../base/error.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import type { DataType, Field } from "../../types/data-type.ts";

export interface Destination {
  /** The output's name in `outputs()`; empty for an only output. */
  readonly name: string;
  /**
   * "records" are for a program that reads the results of `run()`. Standard output is a "table" on
   * a terminal, and otherwise "piped": CSV if all records are flat, or else NDJSON.
   */
  readonly format: WriteFormat | "table" | "piped" | "sink" | "records";
  /** Whether the parts are joined into one file. */
  readonly isOneFile: boolean;
  /** A writer gets the records of one folder one after the other, and never again later. */
  readonly partitionBy: readonly string[];
  /** What the plan knows about the records. */
  readonly schema: DataType;
  /** The fields whose twins are written in their place. */
  readonly verbatim?: readonly string[];
  /**
   * Whether a writer must know the shapes of all records before it begins, as for the header of a
   * CSV. Then the records are stored first, and written by another step, unless a shuffle can
   * bring it the shapes.
   */
  readonly needsShapes: boolean;
  /** Absent in an earlier version's work, whose graph a replay must build again. */
  readonly mayShuffleShapes?: boolean;
  /** The types that `write({ columns })` states. */
  readonly columns?: readonly (readonly [name: string, type: OutputColumnType])[];
  /** The columns of the table whose partitions it replaces. See `table-types.ts`. */
  readonly tableFields?: readonly Field[] | undefined;
  /** How a CSV is written, and whether a format of text is compressed. */
  readonly style?: CsvStyle;
}

/** Whether each column of a format has one type. */
export function isTyped(format: Destination["format"]): boolean {
  return format === "parquet" || format === "arrow" || format === "arrows";
}

/** Whether a format names its columns before its first record. */
export function isTabular(format: Destination["format"]): boolean {
  return isTyped(format) || format === "csv" || format === "tsv" || format === "xlsx";
}

/** The maximum number of files of a run's outputs. */
export const OUTPUT_FILES_MAX = 100_000;

export function tooManyFiles(): SheafError {
  return jobInvalid(
    `Cannot write more than ${withCommas(OUTPUT_FILES_MAX)} files, and each partition takes at ` +
      "least one. Give partitionBy fields with fewer values, such as a day in place of a time.",
  );
}
