/**
 * The error for a table that `csv()` cannot read at all. `xlsx()` finds its tables with the same
 * rules, so their messages take the words of the format from here.
 */

import type { InputFile } from "../../api/input.ts";
import { UnreadableContent } from "../../files/input-error.ts";

/** A CSV file, or a sheet of a workbook. */
export interface TableFile extends InputFile {
  readonly sheet?: string;
}

/** The function that reads a table, as its messages name it. */
export type TableFormat = "csv" | "xlsx";

export function termsOf({ sheet }: TableFile): { format: TableFormat; line: "line" | "row" } {
  return sheet === undefined ? { format: "csv", line: "line" } : { format: "xlsx", line: "row" };
}

/** `why` completes the sentence, and `advice` is a sentence of its own. */
export function unreadableCsv(file: TableFile, why: string, advice: string): UnreadableContent {
  const { sheet, path } = file;
  const table = sheet === undefined ? `${path} as CSV` : `the sheet "${sheet}" of ${path}`;
  return new UnreadableContent(file, `Cannot read ${table}: ${why}. ${advice}`);
}
