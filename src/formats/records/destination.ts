/**
 * How one output of a dataset is written. The process that plans the run decides it from the
 * program and the output's name. It is plain data, because each task gets it.
 */

import type { WriteOptions } from "../../api/dataset/write.ts";

/** What the program says about a field, before any record is seen. */
export interface KnownField {
  readonly name: string;
  /** Its type as `columns` of an input would name it, such as "int?"; undefined if unknown. */
  readonly type: string | undefined;
}

export interface Destination {
  /** The output's name in `outputs()`; empty for an only output. */
  readonly name: string;
  /** "records" are for a program that reads the results of `run()`. */
  readonly format: WriteOptions<never>["format"] | "sink" | "records";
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
}
