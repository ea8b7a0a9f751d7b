/** What the reader and the writer of workbooks share: the options, Excel's limits, and cell names. */

import type { InputFile } from "../../api/input.ts";
import { UnreadableContent } from "../../files/input-error.ts";
import type { CsvSettings } from "../csv/layout/csv-layout.ts";

export const SHEET_ROWS_MAX = 1_048_576;
export const SHEET_COLUMNS_MAX = 16_384;
export const CELL_CHARS_MAX = 32_767;
/** Excel shows this many digits of a number, and drops the others when a cell is edited. */
export const SHEET_DIGITS = 15;
/** The serial number of 1970-01-01 in the 1900 date system. */
export const EPOCH_SERIAL = 25_569;
/** The serial number of 1900-03-01. The 1900 date system counts a February 29 before it. */
export const MARCH_1900_SERIAL = 61;

export interface XlsxSettings extends CsvSettings {
  readonly sheet: string | RegExp | undefined;
  readonly merged: "repeat" | "first" | undefined;
}

/** `A` for 0, `AA` for 26. */
export function columnLetters(index: number): string {
  const last = String.fromCharCode(65 + (index % 26));
  return index < 26 ? last : columnLetters(Math.floor(index / 26) - 1) + last;
}

/** The index of the column in a reference such as `AA7`. */
export function columnIndex(reference: string): number {
  let number = 0;
  for (let at = 0; reference.charCodeAt(at) >= 65; at++)
    number = 26 * number + (reference.charCodeAt(at) & 31);
  return number - 1;
}

/** `why` completes the sentence, and `advice` is a sentence of its own. */
export function unreadableWorkbook(file: InputFile, why: string, advice: string) {
  return new UnreadableContent(file, `Cannot read ${file.path} as a workbook: ${why}. ${advice}`);
}

/** The error for a workbook in which the job must choose one of these visible sheets. */
export class SheetQuestion extends UnreadableContent {
  readonly sheets: readonly string[];

  constructor(file: InputFile, why: string, advice: string, sheets: readonly string[]) {
    super(file, unreadableWorkbook(file, why, advice).message);
    this.sheets = sheets;
  }
}
