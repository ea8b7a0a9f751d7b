/**
 * Makes records of the rows of a workbook. A text cell is converted as in `csv()`. Any other cell has
 * its value already, so the way in which the text cells spell numbers and dates cannot change it.
 */

import type { InputFile, Segment } from "../../api/input.ts";
import { SheafError } from "../../base/error.ts";
import { copyDate } from "../../base/fine-date.ts";
import { counted } from "../../base/wording/numbers.ts";
import { show } from "../../base/wording/show.ts";
import { type DataType, structOf, UNKNOWN } from "../../types/data-type.ts";
import { typeNamed } from "../../types/type-names.ts";
import {
  BadCell,
  cellValue,
  isCode,
  isEmptyCell,
  isEmptyWord,
  isNumberOrDate,
  lostZero,
  type Spelling,
} from "../csv/cells/cell-values.ts";
import { withoutCurrency } from "../csv/cells/currencies.ts";
import { isFull, isTotalLabel } from "../csv/lines/line-forms.ts";
import { declaredType } from "../rows/columns.ts";
import type { RowBlock } from "../rows/lazy-reader.ts";
import { type Row, rowMaker } from "../rows/make-row.ts";
import type { Cell } from "./sheet-cells.ts";
import { type SheetRow, sheetRows } from "./sheet-rows.ts";
import { findTables, lineOf, type SheetTable, sheetNames, textsOf } from "./sheet-table.ts";
import { Workbook } from "./workbook.ts";
import { columnLetters, SHEET_DIGITS, type XlsxSettings } from "./xlsx-settings.ts";

type Column = SheetTable["columns"][number];

const UNCOMPUTED = new BadCell(
  "has a formula without a saved result",
  "Recalculate the workbook in a spreadsheet, and save it.",
);

export async function* readSheets(
  { file }: Segment,
  settings: XlsxSettings,
  warn: (message: string) => void,
): AsyncGenerator<RowBlock, void> {
  const book = await Workbook.open(file);
  const { tables, others } = await findTables(book, settings);
  if (others.length > 0) {
    const read = `read the sheet "${tables[0]!.sheet.name}", and skipped ${sheetNames(others)}`;
    warn(`${file.name}: ${read}; xlsx({ sheet }) chooses sheets`);
  }
  for (const table of tables) {
    const noted = new Map<RowKind, number[]>();
    const recordOf = recordMaker(file, table, settings);
    let above: SheetRow | undefined;
    for await (const block of sheetRows(book, table.sheet)) {
      const rows = block.rows.flatMap((row) => {
        const kind = kindOf(row, above, table, settings);
        if (kind === "data") above = row;
        if (kind in NOTES) (noted.get(kind) ?? noted.set(kind, []).get(kind)!).push(row.number);
        return kind === "data" || kind === "doubt" || kind === "other header" ? { row, kind } : [];
      });
      yield {
        length: rows.length,
        bytesRead: block.offset,
        offsetAt: (index) => rows[index]!.row.number,
        recordAt: (index) => recordOf(rows[index]!.row, rows[index]!.kind),
        storedAt: (index) => Array.from(rows[index]!.row.cells, (cell) => cell?.text ?? null),
      };
    }
    for (const [kind, numbers] of noted) {
      const rows =
        numbers.length > 3 ? counted(numbers.length, "row") : `row ${numbers.join(", ")}`;
      warn(`${file.name}, sheet "${table.sheet.name}": ${NOTES[kind]!(rows)}`);
    }
  }
}

type RowKind =
  "data" | "empty" | "doubt" | "header" | "other header" | "title" | "totals" | "other";

const NOTES: Partial<Record<RowKind, (rows: string) => string>> = {
  title: (rows) => `skipped ${rows} above the table; xlsx({ header }) says where it begins`,
  totals: (rows) => `skipped ${rows} as totals; xlsx({ totals: "keep" }) reads totals`,
  other: (rows) => `skipped ${rows} as a repeated header, a note or a footer; see xlsx({ skip })`,
  doubt: (rows) => `read ${rows}, which may be totals; use xlsx({ totals: "skip" }) or "keep"`,
};

/** `above` is the last row of data. */
function kindOf(
  row: SheetRow,
  above: SheetRow | undefined,
  table: SheetTable,
  settings: XlsxSettings,
): RowKind {
  const { layout, left, firstHeaderRow } = table;
  if (row.number <= layout.lines) return row.number < firstHeaderRow ? "title" : "header";
  if (row.isSum && settings.totals !== "keep") return "totals";
  const texts = textsOf(row, left, layout.names.length);
  if (!texts.some(isFull)) return row.cells.some((it) => it && isFull(it.text)) ? "other" : "empty";
  const kind = layout.otherLines.kindOf(lineOf(texts), texts);
  if (!kind && above && settings.skip !== false && beginsTable(row, above)) return "other header";
  if (kind === undefined || kind === "other header") return kind ?? "data";
  return kind === "CSV_TOTAL_LINES" ? "totals" : kind === "CSV_DOUBTFUL_ROWS" ? "doubt" : "other";
}

/** Whether a row comes after a gap, and has only words, some of them below numbers or dates. */
function beginsTable({ number, cells }: SheetRow, above: SheetRow): boolean {
  if (number === above.number + 1 || cells.filter(Boolean).length < 2) return false;
  const isWord = ({ type, text }: Cell) =>
    type === "text" && !isNumberOrDate(text) && !isEmptyWord(text);
  const isBelowValue = (at: number) => /^(number|date)$/.test(above.cells[at]?.type ?? "");
  return cells.every((it) => !it || isWord(it)) && cells.some((it, at) => it && isBelowValue(at));
}

function recordMaker(file: InputFile, table: SheetTable, settings: XlsxSettings) {
  const { sheet, columns, left, isUsed } = table;
  const make = rowMaker(columns.map(({ name }) => name));
  const valueIn = cellReader(table.spelling, settings);
  const readsAllCells = settings.hasOthers && settings.only === undefined;
  return ({ number, cells }: SheetRow, kind: RowKind): Row => {
    const refused = (at: number, why: string, advice: string) => {
      const place = `in the sheet "${sheet.name}" (cell ${columnLetters(at)}${number})`;
      const isTotal = cells.some((it) => it && isTotalLabel(it.text));
      const way = isTotal ? ' If it is a row of totals: xlsx({ totals: "skip" }).' : "";
      const message = `Cannot read the row ${place} of ${file.path}: ${why}. ${advice}${way}`;
      return new SheafError("RECORD_INVALID", message, {
        data: { file: file.path, offset: number },
      });
    };
    if (kind === "other header") {
      const advice = "Give each table its own sheet. If it is data, use xlsx({ skip: false }).";
      throw refused(left, "it is the header of another table", advice);
    }
    const stray = readsAllCells ? cells.findIndex((it, at) => it && !isUsed[at - left]) : -1;
    if (stray !== -1) {
      const advice = "Give its column a header, or name the columns to read: xlsx({ columns }).";
      throw refused(stray, "it has a value outside the table", advice);
    }
    return make(
      columns.map((column) => {
        const { name, field, folder } = column;
        if (folder) return folder.value instanceof Date ? copyDate(folder.value) : folder.value;
        const value = field === -1 ? undefined : valueIn(cells[left + field], column);
        if (!(value instanceof BadCell)) return value;
        throw refused(left + field, `the column "${name}" ${value.why}`, value.advice);
      }),
    );
  };
}

function cellReader(spelling: Spelling, { merged }: XlsxSettings) {
  const plain: Spelling = { ...spelling, decimal: ".", dates: undefined };
  const missing = (column: Column, what: string) =>
    column.kind === "text" || column.isOptional
      ? undefined
      : new BadCell(`is ${what}`, `If it may be, write "${column.kind}?" and get undefined.`);
  return (cell: Cell | undefined, column: Column): unknown => {
    if (cell === undefined || (cell.mergedIn && merged === "first"))
      return missing(column, "empty");
    const [{ type, text, number, mergedIn }, { kind, name }] = [cell, column];
    if (mergedIn && type === "number" && merged === undefined) {
      return new BadCell(
        `has a number that is merged across ${mergedIn}, and a sum would count it in each row`,
        'Say which rows have it: xlsx({ merged: "repeat" }) or xlsx({ merged: "first" }).',
      );
    }
    if (type === "uncomputed") return UNCOMPUTED;
    const isEmpty =
      type === "text"
        ? isEmptyCell(text, true, kind === "text" ? "string" : kind, spelling)
        : type === "error" && (text === "#N/A" || spelling.empty?.has(text));
    if (isEmpty) return missing(column, `${show(text)}, which stands for an empty cell`);
    if (type === "error") {
      const advice = `Correct it, or read it as an empty cell: xlsx({ empty: ["${text}"] }).`;
      return new BadCell(`has the error ${show(text)}`, advice);
    }
    if (type === "boolean" && (kind === "text" || kind === type)) return text === "true";
    if (kind === "text") {
      if (type === "date") return cellValue(text, type, plain);
      return type === "number" ? number : text;
    }
    if (spelling.refusesCodes && kind !== "string" && isCode(text)) return lostZero(text);
    if (type === "text")
      return cellValue(withoutCurrency(text, spelling.currencies?.get(name)), kind, spelling);
    if (number === undefined) return cellValue(text, kind, plain);
    if (kind === "number" || kind === "float" || kind === "float64") return number;
    if (kind === "int" && type === "number" && Number.isSafeInteger(number)) return number + 0;
    if (Math.abs(number) > Number.MAX_SAFE_INTEGER && kind !== "float32") {
      return new BadCell(
        `is ${text}, but a spreadsheet keeps only ${SHEET_DIGITS} digits of a number`,
        'Store such values as text, or read the column as "number".',
      );
    }
    const isDigits = type === "code" && typeNamed(kind).family === "number";
    return cellValue(isDigits ? String(number) : text, kind, plain);
  };
}

/** `sales.xlsx: sheet "Orders", header in row 3`. */
export async function describeXlsx(file: InputFile, settings: XlsxSettings): Promise<string> {
  const { tables } = await findTables(await Workbook.open(file), settings);
  if (tables[0] === undefined) return `${file.name}: no values`;
  const { headerLine, isHeaderDoubtful, columns } = tables[0].layout;
  const missing = columns.filter(({ field, folder }) => field === -1 && folder === undefined);
  const facts = [
    `sheet${tables.length > 1 ? "s" : ""} ${sheetNames(tables.map(({ sheet }) => sheet))}`,
    headerLine === undefined ? "no header" : `header in row ${headerLine}`,
    ...missing.map(({ column }) => `no column "${column}"`),
  ];
  const doubt = isHeaderDoubtful
    ? `; if row ${headerLine} is data, use xlsx({ header: false })`
    : "";
  return `${file.name}: ${facts.join(", ")}${doubt}`;
}

/** The columns of the first workbook, in their order. */
export async function xlsxSchema(
  files: readonly InputFile[],
  settings: XlsxSettings,
): Promise<DataType> {
  const file = files.find(({ sizeBytes }) => sizeBytes > 0);
  const { hasOthers, columns } = settings;
  // An object has the names that are integers first, so `columns` cannot state their order.
  if (!file || !(hasOthers || columns.some(({ name }) => /^\d+$/.test(name)))) return UNKNOWN;
  try {
    const [table] = (await findTables(await Workbook.open(file), settings)).tables;
    const fields = table?.columns
      .toSorted((a, b) => (a.field >>> 0) - (b.field >>> 0))
      .map(({ name, kind }) => ({ name, type: kind === "text" ? UNKNOWN : declaredType(kind) }));
    return fields ? structOf(fields, hasOthers) : UNKNOWN;
  } catch (error) {
    // The task that reads the file reports what is wrong with it.
    if (error instanceof SheafError) return UNKNOWN;
    throw error;
  }
}
