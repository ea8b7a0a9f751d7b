/**
 * How one output of a dataset is written. The process that plans the run decides it from the
 * program and the output's name. It is plain data, because each task gets it.
 */

import type { CsvStyle } from "../../api/csv-style.ts";
import type { OutputColumnType, WriteFormat } from "../../api/dataset/write-options.ts";
import { jobInvalid, type SheafError } from "../../base/error.ts";
import { withCommas } from "../../base/wording/numbers.ts";

/** What the program says about a field, before any record is seen. */
export interface KnownField {
  readonly name: string;
  /** Its type as `columns` of an input would name it, such as "int?"; undefined if unknown. */
  readonly type: string | undefined;
}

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
  /** All fields of every record, in their order; undefined if only the records tell. */
  readonly fields: readonly KnownField[] | undefined;
  /**
   * Whether a writer must know the shapes of all records before it begins, as for the header of a
   * CSV. Then the records are stored first, and written by another step.
   */
  readonly needsShapes: boolean;
  /** The types that `write({ columns })` states. */
  readonly columns?: readonly (readonly [name: string, type: OutputColumnType])[];
  /** How a CSV is written, and whether a format of text is compressed. */
  readonly style?: CsvStyle;
}

/** The maximum number of files of a run's outputs. */
export const OUTPUT_FILES_MAX = 100_000;

export function tooManyFiles(): SheafError {
  return jobInvalid(
    `Cannot write more than ${withCommas(OUTPUT_FILES_MAX)} files, and each partition takes at ` +
      "least one. Give partitionBy fields with fewer values, such as a day in place of a time.",
  );
}
