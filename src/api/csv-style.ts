/** The options with which `csvOutput()` and a dataset's `write()` write a CSV, and their checks. */

import { show } from "../base/wording/show.ts";
import { flag, oneOf, optionInvalid } from "./format-options.ts";

const BYTE_ORDER_MARK = "\uFEFF";
const SEPARATOR = /^[^"\r\n\p{L}\p{N}]$/u;

/** The names of the options in `CsvStyle`. */
export const CSV_STYLE = [
  "header",
  "separator",
  "lineEnd",
  "decimalComma",
  "spreadsheet",
  "gzip",
] as const;

/** How the rows of a CSV are written. */
export interface CsvStyle {
  /** Whether each file begins with the names of the columns; true by default. */
  readonly header?: boolean;
  /** One character; `","` by default, or `";"` with `decimalComma`. */
  readonly separator?: string;
  /** `"\n"` by default, or `"\r\n"` with `spreadsheet`, as RFC 4180 has it. */
  readonly lineEnd?: "\n" | "\r\n";
  /** Writes 1,5 and not 1.5, as spreadsheets in many languages expect it. */
  readonly decimalComma?: boolean;
  /**
   * Writes for Excel, LibreOffice and Google Sheets, which read a cell as if it had been typed.
   * With `true`, text stays text:
   *
   * - Text that would become a formula, a number or a date gets an apostrophe before it:
   *   `'=HYPERLINK(...)`, `'007`, `'2024-03`. Most spreadsheets show the apostrophe, and other
   *   programs that read the file get it, too.
   * - Integers of more than 15 digits become such text, because spreadsheets round them.
   *
   * With `"formulas"`, only formulas get the apostrophe: `007` becomes 7, and `2024-03` a date.
   *
   * In both cases the file begins with a byte order mark, so that Excel shows umlauts. Some
   * programs take the mark for a part of the first column's name. Dates are written without the
   * letters of ISO 8601, in UTC: `2024-03-01 12:30:00`.
   */
  readonly spreadsheet?: boolean | "formulas";
  /** Compress the parts with gzip; their names end with `.gz`. */
  readonly gzip?: boolean;
}

/** A style with its defaults. */
export interface CsvDialect extends Required<Omit<CsvStyle, "gzip">> {
  /** What a file begins with, before its header. */
  readonly mark: string;
}

/** @throws SheafError `JOB_INVALID` for wrong options of `call`. */
export function csvDialect(call: string, options: CsvStyle): CsvDialect {
  const spreadsheet = spreadsheetOf(call, options.spreadsheet);
  const decimalComma = flag(call, "decimalComma", options.decimalComma);
  const separator = options.separator ?? (decimalComma ? ";" : ",");
  if (!SEPARATOR.test(separator)) {
    throw optionInvalid(
      call,
      `separator ${show(separator)} cannot be used: it is one character, such as ";", and no quote, ` +
        "line break, letter or digit.",
    );
  }
  const lineEnds = spreadsheet !== false ? (["\r\n", "\n"] as const) : (["\n", "\r\n"] as const);
  const lineEnd = oneOf<"\n" | "\r\n">(call, "lineEnd", options.lineEnd, lineEnds);
  const header = options.header === undefined || flag(call, "header", options.header);
  const mark = spreadsheet === false ? "" : BYTE_ORDER_MARK;
  return { header, separator, lineEnd, decimalComma, spreadsheet, mark };
}

function spreadsheetOf(call: string, value: CsvStyle["spreadsheet"]): boolean | "formulas" {
  if (value === undefined || typeof value === "boolean" || value === "formulas") {
    return value ?? false;
  }
  throw optionInvalid(call, `spreadsheet ${show(value)} must be true, false or "formulas".`);
}
