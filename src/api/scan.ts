/** What the planner learns from the reader of a table, and what it lets the reader skip. */

/** What a format guarantees about its records. It reads them without any code of the user's. */
export type RecordGuarantee =
  | "string"
  /** Any value without getters. */
  | "data"
  | {
      /** As the program declares them: `{ id: "int?" }`. */
      readonly columns: Readonly<Record<string, string>>;
      /** Set if records have further fields: exactly those of the table's schema, strings, or any. */
      readonly others: "stored" | "texts" | "any" | undefined;
    };

/** The `others` of a format's guarantee. */
export function otherFieldsOf({
  guarantee,
}: {
  readonly guarantee?: RecordGuarantee | undefined;
}): string | undefined {
  return typeof guarantee === "object" ? guarantee.others : undefined;
}

export type Bound = number | bigint | string | boolean | Date;

/** What statistics say about a field in some rows, in terms of the values that functions get. */
export interface Zone {
  /** Undefined if all values are missing. The values have the type of these bounds. */
  readonly bounds: readonly [min: Bound, max: Bound] | undefined;
  readonly mayBeMissing: boolean;
  /** NaN lies outside the bounds. */
  readonly mayBeNaN: boolean;
}

export const ALL_MISSING: Zone = { bounds: undefined, mayBeMissing: true, mayBeNaN: false };

/** The zone of a field that has this value in all rows. */
export function constantZone(value: unknown): Zone | undefined {
  if (value === undefined) return ALL_MISSING;
  if (!isBound(value)) return undefined;
  return { bounds: [value, value], mayBeMissing: false, mayBeNaN: false };
}

export function isBound(value: unknown): value is Bound {
  if (typeof value === "number" || value instanceof Date) return !Number.isNaN(Number(value));
  return /^(bigint|string|boolean)$/.test(typeof value);
}

/** What a file's metadata says about its rows, and about some of its fields. */
export interface FileStatistics {
  readonly rows: number;
  /** For each field, one for each part of the file. Undefined for a part without statistics. */
  readonly zones: ReadonlyMap<string, readonly (Zone | undefined)[]>;
  /** About how many bytes it takes to read these fields of a few rows. */
  readonly seekBytes: number;
}

/** The bytes [start, end) of a file. */
export type ByteRange = readonly [start: number, end: number];

/** Which of some rows may pass a predicate. It is "some" wherever that is not known. */
export type Verdict = "none" | "some" | "all";

/** Lets a reader skip rows. The rows that it gives need not pass the predicate. */
export interface ScanFilter {
  readonly fields: readonly string[];
  judge(zones: ReadonlyMap<string, Zone | undefined>): Verdict;
  /** They apply to the rows of batches. */
  readonly tests?: () => readonly ColumnTest[];
  /** The reader adds to these during `fill`. A row group counts in the split where it begins. */
  readonly counts: { skippedRows: number; skippedGroups: number; groups: number };
}

/** Rules out rows by one field. It has a function, which never throws, or a bitmap. */
export interface ColumnTest {
  readonly field: string;
  readonly passes?: (value: unknown) => boolean;
  /** Has the bit of each number that passes. These are integers from 0 on. */
  readonly bitmap?: Int32Array;
}
