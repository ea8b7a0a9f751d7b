/** The formats of a dataset that are lines of text: CSV, NDJSON, JSON and text itself. */

import { type CsvStyle, csvDialect } from "../../api/csv-style.ts";
import type { FileFrame } from "../../api/output.ts";
import { cellSpeller } from "../csv/write/csv-cell.ts";
import { JSON_FRAME } from "../json/json-output.ts";
import { rowValues } from "../rows/make-row.ts";
import type { Cell } from "../rows/table.ts";
import type { RecordEncoder } from "./record-encoder.ts";
import { dateText, recordJson, rowJson } from "./record-json.ts";
import { isNested, kindOf, rowOf, unwritable } from "./record-values.ts";

function lineEncoder(
  encode: (record: unknown) => string,
  frame?: FileFrame,
): RecordEncoder<string> {
  return { frame, encode, open: () => ({ append: (part, line) => part.writeText(line) }) };
}

/** The fields in `without` are in the names of folders. */
export function ndjsonEncoder(without: readonly string[]): RecordEncoder<string> {
  const json = jsonWithout(without);
  return lineEncoder((record) => `${json(record)}\n`);
}

export function jsonEncoder(without: readonly string[]): RecordEncoder<string> {
  return {
    frame: JSON_FRAME,
    encode: jsonWithout(without),
    open() {
      let lineStart = "\n";
      return {
        append(part, text) {
          part.writeText(lineStart + text);
          lineStart = ",\n";
        },
      };
    },
  };
}

function jsonWithout(without: readonly string[]): (record: unknown) => string {
  return without.length === 0 ? recordJson : (record) => rowJson(rowOf(record), without);
}

/** A record is one value, or has one field. */
export function textEncoder(without: readonly string[]): RecordEncoder<string> {
  return lineEncoder((record) => {
    if (typeof record === "string") return `${record}\n`;
    const kind = kindOf(record, "");
    const values =
      kind === "object"
        ? Object.entries(record as object).flatMap(([name, of]) =>
            without.includes(name) ? [] : [of],
          )
        : [record];
    if (values.length === 1 && !isNested(kindOf(values[0], "")))
      return `${plainText(values[0], "")}\n`;
    throw unwritable(
      record,
      "",
      "a line of text is one value. Make the line with .map((record) => `...`), or write CSV or NDJSON.",
    );
  });
}

/** A value as people read it: a date as ISO 8601, bytes as base64, a list or an object as JSON. */
export function plainText(value: unknown, field: string): string {
  const kind = kindOf(value, field);
  if (kind === "null") return "";
  if (kind === "date") return dateText(value as Date);
  if (kind === "bytes") return recordJson(value).slice(1, -1);
  return isNested(kind) ? recordJson(value, field) : String(value);
}

export function csvEncoder(names: readonly string[], style: CsvStyle): RecordEncoder<string> {
  const dialect = csvDialect("write()", style);
  const { separator, lineEnd, decimalComma, spreadsheet } = dialect;
  const spell = cellSpeller(dialect);
  const isAlone = names.length === 1;
  const areNumbersPlain = !decimalComma && spreadsheet === false && !".+-".includes(separator);
  const areDatesPlain = spreadsheet === false && !".+-:".includes(separator);
  const valuesOf = rowValues(names);
  const lineOf = (values: readonly unknown[]): string => {
    let line = "";
    for (let index = 0; index < values.length; index++) {
      const value = values[index];
      if (index > 0) line += separator;
      if (typeof value === "number" && areNumbersPlain) line += String(value);
      else if (value instanceof Date && areDatesPlain) line += plainText(value, names[index]!);
      else line += spell(typeof value === "string" ? value : cellOf(value, names[index]!), isAlone);
    }
    return line + lineEnd;
  };
  const header = dialect.header && names.length > 0 ? lineOf(names) : "";
  return lineEncoder((record) => lineOf(valuesOf(rowOf(record))), { head: dialect.mark + header });
}

function cellOf(value: unknown, field: string): Cell {
  const kind = kindOf(value, field);
  return kind === "bytes" || isNested(kind) ? plainText(value, field) : (value as Cell);
}
