/** Notes on the types that `sheaf eval` has inferred, where the user may expect others. */

import { show } from "../../base/wording/show.ts";
import { isCode, isEmptyWord, isNumberOrDate } from "../../formats/csv/cells/cell-values.ts";
import { amountIn } from "../../formats/csv/cells/currencies.ts";
import { finerNanos, timeOf } from "../../formats/csv/cells/date-cells.ts";
import { possibleVersion } from "../peek/column-kinds.ts";
import type { PeekedColumn } from "../peek/peeked-file.ts";

const UNPADDED_DATE = /^(\d\.\d\d?|\d\d\.\d)\.\d\d$/;
/** Percentages and times of day. */
const MEASURED = /^(-?[\d.]+ ?%|\d+(:\d\d){1,2})$/;
const FORMS = {
  number: (cell: string) => /^[-+]?[\d.,]+$/.test(amountIn(cell)?.number ?? cell),
  date: (cell: string) =>
    !/^\d+$/.test(cell) &&
    (["dmy", "mdy"] as const).some((it) => Number.isFinite(timeOf(cell, it))),
};
const DECLARE = "save the query with --print-job and read the column as";

type Rows = readonly Record<string, string | undefined>[];

/** It is shown only for an expression that names the column. */
export type NoteOnUse = readonly [column: string, note: string];

/** Says why a column that has mostly numbers or dates is read as text, and so sorts as text. */
export function strayNote({ name, kind }: PeekedColumn, rows: Rows): NoteOnUse[] {
  if (!kind.startsWith("string")) return [];
  const cells = rows.map((row) => (row[name] ?? "").trim()).filter((it) => !isEmptyWord(it));
  const start = `The column ${show(name)} is read as text`;
  for (const [what, fits] of Object.entries(FORMS)) {
    const strays = cells.filter((cell) => !fits(cell));
    if (strays.length > 0 && strays.length <= cells.length / 2)
      return [[name, `${start}, because ${show(strays[0])} is not a ${what}.`]];
  }
  const sorted = cells.every((it) => MEASURED.test(it)) ? cells.toSorted() : [];
  const at = sorted.findIndex((it, i) => parseFloat(it) > parseFloat(sorted[i + 1] ?? ""));
  if (at < 0) return [];
  return [[name, `${start}, so ${show(sorted[at])} is less than ${show(sorted[at + 1])}.`]];
}

/** Warns that 3.10 is read as a number, or 1.2.10 as a date. */
export function versionNote({ name, kind }: PeekedColumn, rows: Rows): NoteOnUse[] {
  const cells = rows.map((row) => row[name] ?? "");
  const number = kind.startsWith("number") && possibleVersion(cells);
  const date = kind.startsWith("date") && cells.find((it) => UNPADDED_DATE.test(it));
  if (!number && !date) return [];
  const how = number ? `numbers, so ${number} equals ${Number(number)}` : `dates, such as ${date}`;
  const advice = `If these are versions, ${DECLARE} "string".`;
  return [[name, `The column ${show(name)} is read as ${how}. ${advice}`]];
}

export function nanosNote({ name, kind }: PeekedColumn, rows: Rows): string[] {
  const isFine = (row: Rows[number]) => finerNanos(row[name] ?? "") % 1000 !== 0;
  if (!kind.startsWith("date") || !rows.some(isFine)) return [];
  const advice = `To keep them, ${DECLARE} "timestamp(ns,UTC)".`;
  return [`The column ${show(name)} is read as dates, which drop nanoseconds. ${advice}`];
}

/** Says why a column of a workbook that seems to hold numbers or dates is read as text. */
export function textNote(
  column: PeekedColumn,
  rows: readonly Record<string, unknown>[],
): NoteOnUse[] {
  const cells = rows.flatMap((row) => row[column.name] ?? []);
  const isValue = (cell: string) => isNumberOrDate(amountIn(cell)?.number ?? cell);
  const areValues = cells.length > 0 && cells.map(String).every(isValue);
  if (!areValues || !column.kind.startsWith("string")) return [];
  const note = `The column ${show(column.name)} is read as text, because the workbook stores it so.`;
  return [[column.name, note]];
}

/** Says why a column that has only numbers is read as text. */
export function codeNote(name: string, cells: readonly string[]): string[] {
  const code = cells.find(isCode);
  if (code === undefined || !cells.every((cell) => /^[-\s'\d.]*$/.test(cell))) return [];
  return [`The column ${show(name)} is read as text, because ${show(code)} begins with a zero.`];
}

export function renameNote([name, file]: readonly [string, string]): NoteOnUse {
  const doubt = "It has new columns, so this one may have been renamed.";
  return [name, `${show(file)} has no column ${show(name)}, so its values are missing. ${doubt}`];
}
