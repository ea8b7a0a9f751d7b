/**
 * The cells of a CSV: how a value becomes text, and which text is quoted (RFC 4180). A cell without
 * a value is empty, and an empty text is `""`, so that a reader can tell them apart.
 */

import { SheafError } from "../../../base/error.ts";
import { FineDate } from "../../../base/fine-date.ts";
import { show } from "../../../base/wording/show.ts";
import { Decimal } from "../../../types/decimal.ts";
import type { Cell } from "../../rows/table.ts";
import { spreadsheetText } from "./spreadsheet-text.ts";

/** How cells are written. */
export interface CellStyle {
  readonly separator: string;
  readonly decimalComma: boolean;
  /**
   * Which strings are protected from being reinterpreted by a spreadsheet: all (true), only strings
   * that look like formulas ("formulas"), or none (false).
   */
  readonly spreadsheet: boolean | "formulas";
}

/** Spreadsheets keep this many digits of a number; the others become 0. */
const SPREADSHEET_DIGITS = 15;

/**
 * Returns the function that gives a cell as it is written; `alone` marks the only cell of a row.
 */
export function cellSpeller(style: CellStyle): (cell: Cell, alone: boolean) => string {
  const special = quotedPattern(style.separator);
  return (cell, alone) => {
    const text = cellText(cell, style);
    // Readers skip empty lines, so a row of one empty cell needs the quotes.
    if (text === undefined) return alone ? '""' : "";
    return special.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
  };
}

/**
 * Matches text that must be quoted. This includes text with white space at its start or end, which
 * some readers would remove.
 */
export function quotedPattern(separator: string): RegExp {
  const escaped = separator.replace(/[\\\]^-]/g, "\\$&");
  return new RegExp(`["\\r\\n${escaped}]|^\\s|\\s$|^$`);
}

function cellText(cell: Cell, style: CellStyle): string | undefined {
  switch (typeof cell) {
    case "string":
      return style.spreadsheet === false ? cell : guarded(cell, style.spreadsheet);
    case "number":
      return numberText(String(cell), style);
    case "bigint":
      return numberText(String(cell), style);
    case "boolean":
      return String(cell);
    case "undefined":
      return undefined;
    default:
      if (cell === null) return undefined;
      if (cell instanceof Decimal) return numberText(cell.toString(), style);
      if (cell instanceof Date && !Number.isNaN(cell.getTime())) return dateText(cell, style);
      throw notCell(cell);
  }
}

function guarded(text: string, spreadsheet: true | "formulas"): string {
  return spreadsheetText(text, spreadsheet === true ? "all" : spreadsheet);
}

function numberText(digits: string, { decimalComma, spreadsheet }: CellStyle): string {
  if (spreadsheet === true && /^-?\d+$/.test(digits) && digits.length > SPREADSHEET_DIGITS) {
    return spreadsheetText(digits);
  }
  return decimalComma ? digits.replace(".", ",") : digits;
}

/**
 * ISO 8601 in UTC. Spreadsheets recognise a date only without the letters: `2024-03-01 12:30:00`.
 * They keep no microseconds.
 */
function dateText(date: Date, { spreadsheet }: CellStyle): string {
  const isFine = date instanceof FineDate && spreadsheet !== true;
  const text = isFine ? date.toJSON() : date.toISOString();
  if (spreadsheet === false) return text;
  return text.replace(/T00:00:00\.000Z$|\.000Z$|Z$/, "").replace("T", " ");
}

function notCell(cell: unknown): SheafError {
  return new SheafError(
    "VALUE_INVALID",
    `csvOutput() cannot write ${show(cell)} into a cell: it must be text, a number, true or ` +
      'false, a valid Date, or null. Use "row" to define the cells, such as row: (key, value) => ' +
      "[key, value.total].",
  );
}
