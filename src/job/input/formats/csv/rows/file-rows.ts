/**
 * Converts the rows of one file to values, according to its layout. It checks how many fields a row
 * has, leaves out empty rows, and decodes the columns that the job names.
 */

import { counted } from "../../../../../base/wording/numbers.ts";
import { CellTexts } from "../cells/cell-text.ts";
import { BLANK, CR, DRAWN_LINE, LF, TAB } from "../csv-grammar.ts";
import type { CsvLayout } from "../layout/csv-layout.ts";
import { BROKEN, FIELD_ENDS, FIELDS } from "./find-rows.ts";
import type { TextColumn } from "./known-cells.ts";
import { RowDecoder } from "./row-decoder.ts";
import type { RowFault } from "./row-fault.ts";
import type { RowFinder } from "./row-finder.ts";
import type { RowSchema } from "./schema-rows.ts";

export class FileRows {
  value: unknown;
  /** What is wrong with the last row; undefined if nothing is. */
  fault: RowFault | undefined;
  readonly layout: CsvLayout;
  /** How many fields of a row `findRows` must locate: up to the last column that the job reads. */
  readonly columns: number;
  readonly #texts: CellTexts;
  readonly #decoder: RowDecoder;
  readonly #check: RowSchema["check"] | undefined;

  constructor(layout: CsvLayout, schema: RowSchema | undefined) {
    const { encoding, columns, names } = layout;
    const read = columns.length > 0 ? columns : names.map(asText);
    this.layout = layout;
    this.columns = Math.max(0, ...read.map(({ field }) => field)) + 1;
    this.#texts = new CellTexts(layout, encoding.decode);
    this.#decoder = new RowDecoder(read, this.#texts, layout);
    this.#check = schema?.check;
  }

  /** Starts a new batch: the rows in bytes[start, end), which `found` has located. */
  enter(bytes: Buffer, start: number, end: number, found: RowFinder): void {
    this.#texts.enter(bytes, start, end);
    this.#decoder.enter(found);
  }

  /**
   * Reads the row with this index, which is in bytes[start, end). Returns false if the row gives no
   * value, because it is skipped or bad.
   */
  read(bytes: Buffer, start: number, end: number, found: RowFinder, index: number): boolean {
    const { names } = this.layout;
    const { table } = found;
    const base = index * found.stride;
    const fields = table[base + FIELDS]!;
    this.fault = undefined;
    if (fields === 0) return false;
    const first = bytes[start]!;
    if (first === this.layout.grammar.separator || first === BLANK || first === TAB) {
      if (this.#isEmpty(bytes, start, end)) return false;
    }
    if (fields !== names.length) {
      if (fields === 1 && DRAWN_LINE.test(bytes.toString("latin1", start, end))) return false;
      this.fault = this.#faultOfFields(bytes, start, end, fields);
      if (this.fault !== undefined) return false;
      this.#addEmptyFields(table, base + FIELD_ENDS, fields);
    }
    // If files were joined, the header occurs again between their rows.
    const { header } = this.layout;
    if (end - start === header.length && header.equals(bytes.subarray(start, end))) return false;
    const row = this.#decoder.decode(bytes, start, found, index, fields >= names.length);
    this.fault = this.#decoder.fault;
    if (this.fault !== undefined) return false;
    if (this.#check === undefined) {
      this.value = row;
      return true;
    }
    const checked = this.#check(row);
    if ("why" in checked) {
      this.fault = checked;
      return false;
    }
    this.value = checked.value;
    return true;
  }

  /** Whether a row has nothing but separators, as spreadsheets write empty rows. */
  #isEmpty(bytes: Buffer, start: number, end: number): boolean {
    const { separator } = this.layout.grammar;
    for (let at = start; at < end; at++) {
      const byte = bytes[at];
      const isNothing =
        byte === separator || byte === BLANK || byte === TAB || byte === LF || byte === CR;
      if (!isNothing) return false;
    }
    return true;
  }

  /** Checks a row whose field count differs from the column count; undefined if it is valid. */
  #faultOfFields(bytes: Buffer, start: number, end: number, fields: number): RowFault | undefined {
    const { names, fieldsMin, grammar } = this.layout;
    const { separator } = grammar;
    if ((fields & BROKEN) !== 0) {
      return {
        why: "text follows the closing quote of a field",
        advice:
          "A quote within quotes is written twice. If quotes are text in this file, say so: " +
          "csv({ quote: false }).",
      };
    }
    const isMore = fields > names.length;
    if (isMore ? this.#endsEmpty(bytes, start, end, fields - names.length) : fields >= fieldsMin) {
      return undefined;
    }
    const sign = separator === TAB ? "a tab" : `"${String.fromCharCode(separator)}"`;
    return {
      why: `it has ${counted(fields, "field")}, and the file has ${counted(names.length, "column")}`,
      advice: `Correct it. A field with ${sign}, or a line break, has to be in quotes.`,
    };
  }

  /** Adds empty fields to the table for the last columns, if the row does not have them. */
  #addEmptyFields(table: Int32Array, ends: number, fields: number): void {
    const last = table[ends + fields - 1]!;
    for (let field = fields; field < this.columns; field++) {
      table[ends + field] = last;
    }
  }

  /** Whether at least `count` fields at the end of a row are empty. */
  #endsEmpty(bytes: Buffer, start: number, end: number, count: number): boolean {
    const { separator } = this.layout.grammar;
    let separators = 0;
    for (let at = end - 1; at >= start && separators < count; at--) {
      const byte = bytes[at];
      if (byte === separator) separators++;
      else if (byte !== BLANK && byte !== LF && byte !== CR) return false;
    }
    return separators === count;
  }
}

function asText(name: string, field: number): TextColumn {
  return { name, field, kind: "text" };
}
