/**
 * Makes the rows that `map` gets: objects with the columns that the job names, each cell converted
 * to its column's type. Other columns are not decoded.
 */

import { copyDate } from "../../../base/fine-date.ts";
import { show } from "../../../base/wording/show.ts";
import { type TimeZone, zoneNamed } from "../../../types/time-zones.ts";
import { DAY_MS } from "../../../types/times.ts";
import { type MakeRow, type Row, rowMaker } from "../../rows/make-row.ts";
import { hasLeadingZero, plainNumber, plainTime } from "../../rows/plain-cells.ts";
import { type Template, templateOf } from "../cells/cell-templates.ts";
import type { CellTexts } from "../cells/cell-text.ts";
import {
  BadCell,
  cellValue,
  isCode,
  isEmptyCell,
  isNumberKind,
  lostZero,
  type Spelling,
} from "../cells/cell-values.ts";
import { amountIn, withoutCurrency } from "../cells/currencies.ts";
import { type CsvGrammar, isQuoted } from "../csv-grammar.ts";
import type { CsvLayout } from "../layout/csv-layout.ts";
import type { FoundColumn, TextColumn } from "../layout/find-columns.ts";
import { FIELD_ENDS } from "./find-rows.ts";
import type { RowFault } from "./row-fault.ts";
import type { RowFinder } from "./row-finder.ts";

const LETTER_N = 0x4e;
const BACKSLASH = 0x5c;

export class RowDecoder {
  /** What is wrong with the last row; undefined if nothing is. */
  fault: RowFault | undefined;
  readonly #columns: readonly (FoundColumn | TextColumn)[];
  /** The values of the row, in the order of the columns. */
  readonly #values: unknown[];
  readonly #makeRow: MakeRow;
  readonly #texts: CellTexts;
  readonly #grammar: CsvGrammar;
  readonly #spelling: Spelling;
  /** The byte of the decimal sign; -1 if it is not known. */
  readonly #decimal: number;
  /** Whether the job leaves the `empty` option unset, which the fast paths require. */
  readonly #hasDefaultEmpty: boolean;
  readonly #refusesCodes: boolean;
  readonly #zone: TimeZone | undefined;

  constructor(columns: readonly (FoundColumn | TextColumn)[], texts: CellTexts, layout: CsvLayout) {
    const { spelling, grammar } = layout;
    this.#columns = columns;
    this.#values = columns.map(() => undefined);
    this.#makeRow = rowMaker(columns.map(({ name }) => name));
    this.#texts = texts;
    this.#grammar = grammar;
    this.#spelling = spelling;
    this.#hasDefaultEmpty = spelling.empty === undefined;
    this.#refusesCodes = spelling.refusesCodes === true;
    this.#zone = spelling.timeZone ? zoneNamed(spelling.timeZone) : undefined;
    this.#decimal = spelling.decimal?.charCodeAt(0) ?? -1;
  }

  /** Decodes the row with this index, which begins at bytes[start]. */
  decode(bytes: Uint8Array, start: number, { table, stride }: RowFinder, row: number): Row {
    this.fault = undefined;
    const ends = row * stride + FIELD_ENDS;
    const values = this.#values;
    for (let index = 0; index < values.length; index++) {
      const column = this.#columns[index]!;
      const { field, folder } = column;
      let value: unknown;
      if (folder !== undefined) {
        value = folder.value instanceof Date ? copyDate(folder.value) : folder.value;
      } else if (field !== -1) {
        const from = field === 0 ? start : table[ends + field - 1]! + 1;
        value = this.cell(column, bytes, from, table[ends + field]!);
      }
      values[index] = value;
    }
    return this.#makeRow(values);
  }

  /** The value of the cell in bytes[from, end). A bad one sets `fault`. */
  cell(column: FoundColumn | TextColumn, bytes: Uint8Array, from: number, end: number): unknown {
    const hasQuotes = isQuoted(bytes, from, end, this.#grammar);
    switch (column.kind) {
      case "text":
        return this.#text(column.name, from, end, hasQuotes);
      case "string": {
        // A text that stands for an empty cell begins with one of these: `NULL`, `NA`, `\N`.
        const first = bytes[from];
        const isPlain = first !== LETTER_N && first !== BACKSLASH && this.#hasDefaultEmpty;
        const text = isPlain ? this.#text(column.name, from, end, hasQuotes) : "";
        if (text !== "") return text;
        break;
      }
      case "int":
      case "number":
      case "float": {
        if (this.#refusesCodes && hasLeadingZero(bytes, from)) break;
        const decimal = column.kind === "int" ? -1 : this.#decimal;
        const isPlain = !hasQuotes && this.#hasDefaultEmpty;
        const number = isPlain ? plainNumber(bytes, from, end, decimal) : Number.NaN;
        if (!Number.isNaN(number)) return number;
        break;
      }
      case "date":
      case "day": {
        const zone = column.kind === "date" ? this.#zone : undefined;
        const quote = Number(hasQuotes && bytes[from] === bytes[end - 1]);
        const time = plainTime(bytes, from + quote, end - quote, this.#spelling.dates, !zone);
        const fits = column.kind === "date" ? !Number.isNaN(time) : time % DAY_MS === 0;
        if (fits && this.#hasDefaultEmpty) return new Date(zone?.instantOf(time) ?? time);
        break;
      }
    }
    const text = this.#text(column.name, from, end, hasQuotes);
    return text === undefined ? undefined : this.#value(column, text, hasQuotes);
  }

  /** For the shape of the valid number or date in bytes[from, end). */
  template(column: FoundColumn, bytes: Uint8Array, from: number, end: number): Template {
    const text = this.#text(column.name, from, end, isQuoted(bytes, from, end, this.#grammar))!;
    return templateOf(bytes.subarray(from, end), text, column, this.#spelling);
  }

  #value(column: FoundColumn, text: string, isQuoted: boolean): unknown {
    const { name, kind, isOptional } = column;
    if (isEmptyCell(text, isQuoted, kind, this.#spelling)) {
      if (isOptional) return undefined;
      const what = text === "" ? "empty" : `${show(text)}, which stands for an empty cell`;
      return this.#fail(name, `is ${what}`, `If it may be, write "${kind}?" and get undefined.`);
    }
    if (this.#refusesCodes && kind !== "string" && isCode(text)) {
      const { why, advice } = lostZero(text);
      return this.#fail(name, why, advice);
    }
    const currency = this.#spelling.currencies?.get(name);
    const value = cellValue(withoutCurrency(text, currency), kind, this.#spelling);
    if (!(value instanceof BadCell)) return value;
    const other = isNumberKind(kind) ? amountIn(text)?.currency : undefined;
    if (other === undefined || other === currency) return this.#fail(name, value.why, value.advice);
    return this.#fail(
      name,
      `is ${show(text)}, and not all of its cells are in this currency`,
      'Read it as "string", and tell the currencies apart in map.',
    );
  }

  #text(name: string, from: number, end: number, hasQuotes: boolean): string | undefined {
    try {
      return hasQuotes ? this.#texts.quoted(from, end) : this.#texts.plain(from, end);
    } catch (error) {
      if (!(error instanceof TypeError)) throw error;
      return this.#fail(
        name,
        "has bytes that are invalid in the file's encoding",
        `If the file has another encoding, name it, as in csv({ encoding: "windows-1252" }).`,
      );
    }
  }

  #fail(name: string, why: string, advice: string): undefined {
    this.fault ??= { why: `the column "${name}" ${why}`, advice };
    return undefined;
  }
}
