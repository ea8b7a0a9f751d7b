/**
 * A job of `sheaf stream`, whose mapper and reducer are commands that speak the protocol of Hadoop
 * Streaming. It is plain data, and the default export of a module that the command makes.
 *
 *     map      split ─▶ mapper ─▶ shuffle (─▶ combiner ─▶ shuffle), or a part
 *     reduce   regions ─▶ merge ─▶ reducer ─▶ part
 */

/** How a line divides into a key and a value. */
export interface LineKey {
  readonly separator: string;
  /** The key ends before this occurrence of the separator. Without it, the line is the key. */
  readonly fields: number;
}

/** A range of a key, as in `sort -k`. Fields and characters count from 1. */
export interface KeyRange {
  readonly firstField: number;
  readonly firstChar: number;
  /** 0 for the end of the key. */
  readonly lastField: number;
  /** 0 for the end of the field. */
  readonly lastChar: number;
  readonly isNumeric: boolean;
  readonly isReverse: boolean;
}

export interface StreamJob {
  readonly kind: "stream";
  /** Commands for `/bin/sh`. */
  readonly mapper: string;
  readonly combiner?: string | undefined;
  /** Without it, the sorted records are the output. */
  readonly reducer?: string | undefined;
  /** Whether the mapper's lines are the output, unsorted. */
  readonly isMapOnly: boolean;
  readonly mapKey: LineKey;
  readonly reduceKey: LineKey;
  /** Between a key and its value: in the input of a reducer or a combiner, and in the output. */
  readonly inputSeparator: string;
  readonly outputSeparator: string;
  /** Between the fields of a key, for `order` and `partitionBy`. */
  readonly fieldSeparator: string;
  /** Empty if keys are sorted by their bytes. */
  readonly order: readonly KeyRange[];
  /** Empty if the whole key decides the partition. */
  readonly partitionBy: readonly KeyRange[];
  readonly compression: "none" | "gzip";
  readonly mayExitWithError: boolean;
  readonly mayLeaveInput: boolean;
  /** Hadoop's properties. Scripts get them as variables. */
  readonly properties: Readonly<Record<string, string>>;
  /** For the run to show. */
  readonly warnings: readonly string[];
}

/** The `work` of the job's step. */
export interface StreamWork {
  readonly maps: number;
  readonly partitions: number;
  /** Where map tasks write parts, if there are no reduce tasks. */
  readonly location: string;
}
