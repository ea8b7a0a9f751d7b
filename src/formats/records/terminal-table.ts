/**
 * A dataset's records as a table for people, for `-o -` on a terminal. Each task keeps the cells of
 * its first records, and the parts are joined into a table of the first records of all.
 */

import { spellOneLine } from "../../base/wording/controls.ts";
import { counted } from "../../base/wording/numbers.ts";
import { readPart } from "../../files/commit/one-file/join-parts.ts";
import type { StoredPart } from "../../files/commit/one-file/output-file.ts";
import type { RecordEncoder } from "./record-encoder.ts";
import { kindOf } from "./record-values.ts";
import { plainText } from "./text-encoders.ts";

const ROWS_MAX = 100;
const COLUMNS_MAX = 100;
const CELL_CHARS_MAX = 200;
/** Columns are narrowed to fit the terminal, but not below this. */
const WIDTH_MIN = 12;
const GAP = "  ";

type TableCell = readonly [name: string, text: string, isNumber: boolean];

export function tableEncoder(): RecordEncoder<string> {
  let rows = 0;
  return {
    encode: (record) => (rows < ROWS_MAX ? `${JSON.stringify(cellsOf(record))}\n` : ""),
    open: () => ({
      append(part, line) {
        part.writeText(line);
        rows++;
      },
    }),
  };
}

function cellsOf(record: unknown): TableCell[] {
  const hasFields = kindOf(record, "") === "object" || Array.isArray(record);
  const entries = Object.entries(hasFields ? (record as object) : { value: record });
  return entries.slice(0, COLUMNS_MAX + 1).map(([name, value]) => {
    const text = plainText(value, name);
    const shown = value instanceof Date ? text.replace(/T00:00:00\.000Z$|\.000(?=Z$)/, "") : text;
    const isNumber = /int|float|decimal/.test(kindOf(value, name));
    return [name.slice(0, CELL_CHARS_MAX), shown.slice(0, CELL_CHARS_MAX + 1), isNumber];
  });
}

/** Joins the parts into the table, for a terminal with `width` columns. */
export async function* joinTable(
  parts: readonly StoredPart[],
  width: number,
): AsyncGenerator<Uint8Array> {
  const rows: TableCell[][] = [];
  for (const { path, bytes, records } of parts) {
    if (rows.length >= ROWS_MAX || records === 0) continue;
    const blocks: Buffer[] = [];
    for await (const block of readPart({ path, bytes }, 0, bytes)) blocks.push(Buffer.from(block));
    const lines = Buffer.concat(blocks).toString().trimEnd().split("\n");
    rows.push(...lines.slice(0, ROWS_MAX - rows.length).map((line) => JSON.parse(line)));
  }
  const records = parts.reduce((sum, part) => sum + part.records, 0);
  yield Buffer.from(`${tableLines(rows, records, width).join("\n")}\n`);
}

function tableLines(rows: readonly TableCell[][], records: number, width: number): string[] {
  if (records === 0) return ["No records."];
  const names = [...new Set(rows.flatMap((row) => row.map(([name]) => name)))];
  const all = names.slice(0, COLUMNS_MAX).map((name) => {
    const cells = rows.map((row) => row.find(([own]) => own === name));
    const texts = [name, ...cells.map((cell) => cell?.[1] ?? "")].map(spellOneLine);
    const isNumber = cells.every((cell) => cell === undefined || cell[1] === "" || cell[2]);
    return { texts, isNumber, width: Math.min(CELL_CHARS_MAX, Math.max(...texts.map(widthOf))) };
  });
  const total = (): number => all.reduce((sum, column) => sum + column.width + GAP.length, 0);
  while (total() - GAP.length > width) {
    // A number that is cut would be another number.
    const [widest] = all.filter(({ isNumber }) => !isNumber).sort((a, b) => b.width - a.width);
    if (widest !== undefined && widest.width > WIDTH_MIN) widest.width--;
    else if (all.length > 1) all.pop();
    else break;
  }
  const lineOf = (cell: (column: (typeof all)[number]) => string): string =>
    all.map(cell).join(GAP).trimEnd();
  const lines = Array.from({ length: rows.length + 1 }, (_, row) =>
    lineOf((column) => fitted(column.texts[row]!, column.width, column.isNumber)),
  );
  lines.splice(
    1,
    0,
    lineOf((column) => "─".repeat(column.width)),
  );
  const left = [
    ...(records > rows.length ? [counted(records - rows.length, "more record")] : []),
    ...(names.length > all.length ? [counted(names.length - all.length, "more column")] : []),
  ];
  if (left.length > 0) lines.push(`${left.join(" and ")}. To get all, name a file: -o result.csv`);
  return lines;
}

function fitted(text: string, width: number, isRight: boolean): string {
  let shown = text;
  if (widthOf(text) > width) {
    const characters = [...text].slice(0, width);
    while (widthOf(characters.join("")) >= width) characters.pop();
    shown = `${characters.join("")}…`;
  }
  const padding = " ".repeat(width - widthOf(shown));
  return isRight ? padding + shown : shown + padding;
}

const WIDE = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Hangul}\p{Emoji_Presentation}！-｠]/gu;

/** The columns that a text takes on a terminal. */
function widthOf(text: string): number {
  return [...text.replace(/\p{Mn}|\p{Cf}/gu, "").replace(WIDE, "  ")].length;
}
