/**
 * Chooses the sheets to read, and finds the table in each. The first rows of a sheet are laid out
 * as CSV, so that the rules of `csv()` find the header, the titles, the totals and the columns.
 */

import { nearest } from "../../base/wording/suggest.ts";
import { isNumberOrDate, type Spelling } from "../csv/cells/cell-values.ts";
import { SEMICOLON } from "../csv/csv-grammar.ts";
import { WantedNames } from "../csv/layout/csv-columns.ts";
import { type CsvLayout, detectLayout } from "../csv/layout/csv-layout.ts";
import { detectSpelling } from "../csv/layout/detect-spelling.ts";
import type { FoundColumn, TextColumn } from "../csv/layout/find-columns.ts";
import { HEADER_ROWS_MAX } from "../csv/layout/head-rows.ts";
import { readColumns } from "../csv/layout/read-columns.ts";
import { type MergedRange, type SheetRow, sheetRows } from "./sheet-rows.ts";
import type { Sheet, Workbook } from "./workbook.ts";
import { SheetQuestion, unreadableWorkbook, type XlsxSettings } from "./xlsx-settings.ts";

const HEAD_ROWS_MAX = 1000;
const HEAD_CELLS_MAX = 200_000;
/** The detection sees only the beginning of a longer cell. */
const HEAD_CELL_CHARS_MAX = 500;

export interface SheetTable {
  readonly sheet: Sheet;
  /** Its lines are the rows of the sheet, and its first field is the column `left`. */
  readonly layout: CsvLayout;
  readonly left: number;
  /** The rows above it are titles. */
  readonly firstHeaderRow: number;
  readonly columns: readonly (FoundColumn | TextColumn)[];
  /** The fields that have a name, or a value in the first rows. */
  readonly isUsed: readonly boolean[];
  /** How text cells spell numbers and dates. */
  readonly spelling: Spelling;
}

interface SheetHead {
  readonly sheet: Sheet;
  readonly rows: readonly SheetRow[];
  readonly isWhole: boolean;
}

/** `others` are the sheets with values that are not read, although the job has not chosen one. */
export async function findTables(
  book: Workbook,
  settings: XlsxSettings,
): Promise<{ readonly tables: SheetTable[]; readonly others: Sheet[] }> {
  const { sheet: wanted, columns } = settings;
  const [filled, tables]: [Sheet[], SheetTable[]] = [[], []];
  const candidates: { sheet: Sheet; found: SheetTable | Error; isTable: boolean }[] = [];
  for (const sheet of wanted === undefined ? book.sheets : namedSheets(book, wanted)) {
    const head = await headOf(book, sheet);
    if (head.rows.length === 0) continue;
    if (wanted !== undefined) tables.push(await tableOf(book, head, settings));
    else filled.push(sheet);
    if (wanted !== undefined || sheet.isHidden) continue;
    const found = await tableOf(book, head, settings).catch((error: Error) => error);
    const isWide = head.rows.filter(({ cells }) => cells.filter(Boolean).length > 1).length > 1;
    const isTable = columns.length === 0 ? isWide : hasColumns(head, found, settings);
    candidates.push({ sheet, found, isTable });
  }
  if (filled.length === 0) return { tables, others: [] };
  const [chosen, second] =
    candidates.length > 1 ? candidates.filter((it) => it.isTable) : candidates;
  if (chosen === undefined || second !== undefined) {
    const what = columns.length === 0 ? "a table" : "the columns";
    const why = `${second ? "several sheets have" : "no visible sheet has"} ${what}`;
    const example = JSON.stringify((chosen?.sheet ?? filled[0]!).name);
    const advice = `Choose one with xlsx({ sheet: ${example} }) or --sheet, or several with a pattern.`;
    const visible = candidates.map(({ sheet }) => sheet.name);
    throw new SheetQuestion(book.file, why, `${listed(filled)} ${advice}`, visible);
  }
  if (chosen.found instanceof Error) throw chosen.found;
  return { tables: [chosen.found], others: filled.filter((it) => it !== chosen.sheet) };
}

/** A sheet that is refused for another reason than its columns still counts. */
function hasColumns({ rows }: SheetHead, found: SheetTable | Error, settings: XlsxSettings) {
  if (found instanceof Error) {
    const top = rows.slice(0, HEADER_ROWS_MAX).map((row) => textsOf(row, 0, row.cells.length));
    const required = settings.columns.filter(({ isOptional }) => !isOptional);
    const { count } = new WantedNames(required).find(top.map((cells) => ({ cells })));
    return count > 0 && count === required.length;
  }
  const { headerLine, columns } = found.layout;
  const isNamed = headerLine !== undefined || settings.header === false;
  return isNamed && columns.some(({ field }) => field !== -1);
}

function namedSheets({ file, sheets }: Workbook, wanted: string | RegExp): Sheet[] {
  const found = sheets.filter(({ name, isHidden }) =>
    typeof wanted === "string"
      ? name.toLowerCase() === wanted.toLowerCase()
      : !isHidden && name.search(wanted) !== -1,
  );
  if (found.length > 0) return found;
  const names = sheets.map(({ name }) => name);
  const meant = typeof wanted === "string" ? nearest(wanted, names) : undefined;
  const why = `it has no sheet ${typeof wanted === "string" ? `"${wanted}"` : `that matches ${wanted}`}`;
  throw unreadableWorkbook(file, why, meant ? `Did you mean "${meant}"?` : listed(sheets));
}

export function sheetNames(sheets: readonly Sheet[]): string {
  const names = sheets.map(({ name, isHidden }) => `"${name}"${isHidden ? " (hidden)" : ""}`);
  return [...names.slice(0, 30), ...(names.length > 30 ? ["..."] : [])].join(", ");
}

function listed(sheets: readonly Sheet[]): string {
  return `Its sheets are ${sheetNames(sheets)}.`;
}

async function headOf(book: Workbook, sheet: Sheet): Promise<SheetHead> {
  const rows: SheetRow[] = [];
  let width = 0;
  for await (const block of sheetRows(book, sheet)) {
    for (const row of block.rows) {
      width = Math.max(width, row.cells.length);
      if (rows.length === HEAD_ROWS_MAX || rows.length * width > HEAD_CELLS_MAX)
        return { sheet, rows, isWhole: false };
      rows.push(row);
    }
  }
  return { sheet, rows, isWhole: true };
}

/** The cells of a row as the detection sees them. */
export function textsOf({ cells }: SheetRow, left: number, width: number): string[] {
  const texts: string[] = [];
  for (let field = 0; field < width; field++) {
    const cell = cells[left + field];
    const text = cell?.type === "uncomputed" ? "0" : (cell?.text ?? "");
    texts.push(cell?.type === "text" ? oneLine(text) : text);
  }
  return texts;
}

function oneLine(text: string): string {
  return text.slice(0, HEAD_CELL_CHARS_MAX).replace(/\p{Cc}+/gu, " ");
}

export function lineOf(texts: readonly string[]): string {
  return texts.map((it) => (/[",<]/.test(it) ? `"${it.replaceAll('"', '""')}"` : it)).join(",");
}

async function tableOf(
  book: Workbook,
  { sheet, rows, isWhole }: SheetHead,
  settings: XlsxSettings,
): Promise<SheetTable> {
  const file = { ...book.file, sheet: sheet.name };
  // A title or a note may stand to the left of the table.
  const wide = rows.filter(({ cells }) => cells.filter(Boolean).length > 1);
  const left = Math.min(...(wide[0] ? wide : rows).map(({ cells }) => cells.findIndex(Boolean)));
  const width = Math.max(...rows.map(({ cells }) => cells.length)) - left;
  const texts = new Map(rows.map((row) => [row.number, textsOf(row, left, width)]));
  const detect = (header: XlsxSettings["header"]) => {
    const lines: string[] = [];
    for (const [number, cells] of texts) lines[number - 1] = lineOf(cells);
    const head = { bytes: Buffer.from(`${lines.join("\n")}\n`), isWhole, converted: undefined };
    // The spelling is detected below, because number and date cells say nothing about it.
    const spelling = { ...settings.spelling, decimal: ".", dates: "ymd" } as const;
    return detectLayout(file, head, { ...settings, header, spelling });
  };
  const joined = settings.header === undefined ? joinHeader(rows, texts, left) : undefined;
  const layout = await detect(joined ?? settings.header);
  const below = rows.filter(({ number }) => number > layout.lines);
  const isUsed = layout.named.map(
    (name, field) => name !== "" || below.some(({ cells }) => cells[left + field]),
  );
  const columns = readColumns(layout, settings).filter(
    ({ kind, field }) => kind !== "text" || isUsed[field] !== false,
  );
  const spelt = below.map(({ number, cells }) => ({
    line: number,
    cells: Array.from(cells.slice(left), (it) => (it?.type === "text" ? it.text : "")),
    quoted: [],
  }));
  // As between semicolons, the text 1.234 may be a fraction or a thousand.
  const grammar = { ...layout.grammar, separator: SEMICOLON };
  const spelling = detectSpelling(file, spelt, layout.columns, settings.spelling, grammar);
  const firstHeaderRow = joined ? joined - 1 : (layout.headerLine ?? Number.POSITIVE_INFINITY);
  return { sheet, layout, left, firstHeaderRow, columns, isUsed, spelling };
}

/**
 * Makes one header of two rows, if merged cells in the upper one name groups of columns: `2024`
 * above `Q1` and `Q2` gives `2024 Q1` and `2024 Q2`, unless the lower names all differ.
 * Returns the row that then has the header.
 */
function joinHeader(rows: readonly SheetRow[], texts: Map<number, string[]>, left: number) {
  const isName = (text: string) => !isNumberOrDate(text) || /^(19|20)\d\d$/.test(text);
  const index = rows.findIndex(({ cells }) => cells.filter(Boolean).length > 1);
  const [upper, lower, data] = [0, 1, 2].map((it) => rows[index + it]);
  if (!upper || lower?.number !== upper.number + 1 || !data) return undefined;
  const [groups, names] = [[...texts.get(upper.number)!], texts.get(lower.number)!];
  const spans = upper.merged.filter((it) => it.right > it.left && upper.cells[it.left]);
  const isFilled = ({ left: first, right }: MergedRange) =>
    lower.cells[first] && lower.cells[right];
  if (spans.length === 0 || !spans.every(isFilled) || !names.every(isName)) return undefined;
  if (texts.get(data.number)!.every(isName)) return undefined;
  for (const span of spans)
    groups.fill(groups[span.left - left]!, span.left - left, span.right - left + 1);
  const both = groups.map((group, field) => [...new Set([group, names[field]])].join(" ").trim());
  const areEnough = new Set(["", ...names]).size === names.length + 1;
  texts.set(lower.number, areEnough ? names : both).delete(upper.number);
  return lower.number;
}
