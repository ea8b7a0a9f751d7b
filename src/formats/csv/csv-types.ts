/**
 * The types of `csv()` that its users see.
 */

import type { ColumnValue, TypeName } from "../../types/type-names.ts";

/** The type of a column. With a question mark, cells may be empty, and are then `undefined`. */
export type CsvColumnType = TypeName | `${TypeName}?`;

/** A column of `csv({ columns })` that has a different name in the file. */
export interface CsvColumn {
  /** Its name in the file, or its number, from 1. */
  readonly column: string | number;
  readonly type: CsvColumnType;
}

/** The columns that a job reads, with their types. */
export type CsvColumnTypes = Readonly<Record<string, CsvColumnType | CsvColumn>>;

/** The value of a cell in a column that is declared as C. */
export type CsvValue<C> = ColumnValue<C>;

/** Options of `csv()`. Those that are not given are detected from the head of each file. */
export interface CsvOptions {
  /** The character between fields: `"\t"` for TSV; `"blanks"` for any number of blanks. */
  readonly separator?: string;
  /** The quote character, or false to disable quoting. */
  readonly quote?: string | false;
  /**
   * The character that escapes a quote inside a quoted field, if quotes are not doubled: `"\\"`;
   * false for none. With `quote: false`, it escapes as in the dumps of PostgreSQL and MySQL.
   */
  readonly escape?: string | false;
  /**
   * Whether the files have a header line, or its line number, from 1; `"first"` if the files are
   * parts of a table, and only the first has one.
   */
  readonly header?: boolean | number | "first";
  /** Whether each row begins with a cell that the header does not name, as R writes it. */
  readonly rowNames?: boolean;
  /** If true, missing trailing cells are empty, and extra cells are ignored. */
  readonly ragged?: boolean;
  /** The comment prefix, such as `"#"`; false if there are none. */
  readonly comment?: string | false;
  /** Whether rows with a label such as `Total` or `North Total` are skipped or read. */
  readonly totals?: "skip" | "keep";
  /**
   * Additional lines to skip, such as `/^Printed by/`. With false, repeated headers, units, lines
   * of dashes and footers are read as rows. So are a CSV's rows of empty cells, if all declared
   * columns are nullable.
   */
  readonly skip?: RegExp | false;
  /** The encoding of the files, as a `TextDecoder` label: `"windows-1252"`. */
  readonly encoding?: string;
  /** The decimal separator. */
  readonly decimal?: "." | ",";
  /** If false, a cell such as `01067` is a bad record unless its column is a `"string"`. */
  readonly leadingZeros?: boolean;
  /** The order of the day and the month in dates such as 01/02/2024. */
  readonly dates?: "dd/mm/yyyy" | "mm/dd/yyyy" | "yy/mm/dd";
  /** The zone for timestamps without one, such as `"Europe/Berlin"`; UTC by default. */
  readonly timeZone?: string;
  /** The words for true and for false, in any case. */
  readonly booleans?: readonly [string, string];
  /** Additional strings that represent a missing value. */
  readonly empty?: readonly string[];
  /** If true, rows also have the columns that `columns` does not name, as strings. */
  readonly others?: boolean;
  /** If true, a cell that a dataset passes unchanged to a CSV output keeps its text. */
  readonly keepText?: boolean;
  /** The maximum length of a row in bytes; 2 MB by default, at most 256 MB. */
  readonly rowBytesMax?: number;
}
