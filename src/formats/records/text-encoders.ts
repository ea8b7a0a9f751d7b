/** The formats of a dataset that are lines of text: CSV, NDJSON, JSON and text itself. */

import { type Batch, NO_COLUMN, type TextColumn } from "../../api/batch.ts";
import { type CsvStyle, csvDialect } from "../../api/csv-style.ts";
import { ByteWriter } from "../../base/bytes/bytes.ts";
import { writePlainNumber } from "../../base/bytes/number-text.ts";
import { noteFastPath } from "../../base/fast-paths.ts";
import { decimalOf } from "../../types/decimal.ts";
import { cellSpeller } from "../csv/write/csv-cell.ts";
import { writeJsonCell, writePlainText } from "../csv/write/plain-cells.ts";
import { JSON_FRAME } from "../json/json-output.ts";
import { encodedColumn } from "../rows/encoded-column.ts";
import { rowValues } from "../rows/make-row.ts";
import type { Cell } from "../rows/table.ts";
import { BatchLines } from "./batch-lines.ts";
import { JsonLeaves } from "./json-leaves.ts";
import { JsonLines } from "./json-lines.ts";
import type { BatchRoom, RecordEncoder } from "./record-encoder.ts";
import { dateText, recordJson, rowJson, writeJson } from "./record-json.ts";
import { isNested, kindOf, rowOf, unwritable } from "./record-values.ts";

const LINE_FEED = 0x0a;

const appendText = (part: ByteWriter, text: string): void => part.writeText(text);

/** The fields in `without` are in the names of folders. */
export function ndjsonEncoder(without: readonly string[]): RecordEncoder<string> {
  const json = jsonWithout(without);
  const lines = new JsonLines(writeJson);
  const appendBatch = (part: ByteWriter, batch: Batch, room: BatchRoom): boolean =>
    lines.append(part, leavesOf(batch), batch.rows, room);
  return {
    encode: (record) => `${json(record)}\n`,
    open: () => ({ append: appendText, appendBatch, takesRecordAt: true }),
  };
}

function leavesOf(batch: Batch, before?: TextColumn): JsonLeaves {
  const leaves = new JsonLeaves(batch.rows);
  if (before) leaves.addCell({ kind: "written", texts: before });
  if (batch.recordAt === undefined) leaves.addFields(batch);
  else leaves.add({ kind: "values", at: batch.recordAt });
  return leaves;
}

export function jsonEncoder(without: readonly string[]): RecordEncoder<string> {
  const lines = new JsonLines(writeJson, "");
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
        appendBatch(part, batch, room) {
          const { rows } = batch;
          const starts = encodedColumn(rows, (to, row) =>
            to.writeText(row === rows[0] ? lineStart : ",\n"),
          );
          if (!lines.append(part, leavesOf(batch, starts), rows, room)) return false;
          lineStart = ",\n";
          return true;
        },
        takesRecordAt: true,
      };
    },
  };
}

function jsonWithout(without: readonly string[]): (record: unknown) => string {
  return without.length === 0 ? recordJson : (record) => rowJson(rowOf(record), without);
}

/** A record is one value, or has one field. */
export function textEncoder(without: readonly string[]): RecordEncoder<string> {
  const encode = (record: unknown): string => {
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
  };
  return { encode, open: () => ({ append: appendText, appendBatch: appendLines }) };
}

/** For records whose only field is a string. */
function appendLines(part: ByteWriter, { columns, rows }: Batch, { blocks }: BatchRoom): boolean {
  if (columns.length !== 1 || columns[0]!.kind !== "text") return false;
  const { bytes, places, codes } = columns[0]!;
  for (let i = 0; i < rows.length; i++)
    if (places[2 * (codes ? codes[rows[i]!]! : rows[i]!) + 1]! < 0) return false;
  for (let i = 0; i < rows.length; i++) {
    const at = 2 * (codes ? codes[rows[i]!]! : rows[i]!);
    part.writeBytes(bytes, places[at]!, places[at]! + places[at + 1]!);
    part.writeByte(LINE_FEED);
    blocks.flushIfLarge();
  }
  noteFastPath("written lines", rows.length);
  return true;
}

/** A value as people read it: a date as ISO 8601, bytes as base64, a list or an object as JSON. */
export function plainText(value: unknown, field: string): string {
  const kind = kindOf(value, field);
  if (kind === "null") return "";
  if (kind === "date") return dateText(value as Date);
  if (kind === "bytes") return recordJson(value).slice(1, -1);
  return isNested(kind) ? recordJson(value, field) : String(value);
}

/** The strings in the columns `decimals` are numbers that have too many digits. */
export function csvEncoder(
  names: readonly string[],
  style: CsvStyle,
  decimals: readonly string[] = [],
): RecordEncoder<ByteWriter> {
  const dialect = csvDialect("write()", style);
  const { separator, lineEnd, decimalComma, spreadsheet } = dialect;
  const spell = cellSpeller(dialect);
  const isAlone = names.length === 1;
  const areNumbersPlain = !decimalComma && spreadsheet === false && !".+-".includes(separator);
  const areDatesPlain = spreadsheet === false && !".+-:".includes(separator);
  const separatorUnit = separator.charCodeAt(0);
  const valuesOf = rowValues(names);
  const [line, json] = [new ByteWriter(), new ByteWriter()];
  const respelt = new Set(decimalComma || spreadsheet !== false ? decimals : []);
  const takesBatches =
    respelt.size === 0 &&
    areDatesPlain &&
    separatorUnit < 0x80 &&
    !(decimalComma && separator === ",");
  const write = (to: ByteWriter, value: unknown, name: string): void => {
    if (typeof value === "string" && respelt.size > 0 && respelt.has(name))
      to.writeText(spell(decimalIn(value), isAlone));
    else if (typeof value === "string") {
      if (spreadsheet !== false || !writePlainText(to, value, separatorUnit))
        to.writeText(spell(value, isAlone));
    } else if (typeof value === "number" && areNumbersPlain) writePlainNumber(to, value);
    else if (value instanceof Date && areDatesPlain) to.writeText(plainText(value, name));
    else if (takesBatches && isNested(kindOf(value, name))) {
      json.position = 0;
      writeJson(json, value, name);
      writeJsonCell(to, json, separatorUnit);
    } else to.writeText(spell(cellOf(value, name), isAlone));
  };
  const lineOf = (values: readonly unknown[]): ByteWriter => {
    line.position = 0;
    for (let index = 0; index < values.length; index++) {
      if (index > 0 && separatorUnit < 0x80) line.writeByte(separatorUnit);
      else if (index > 0) line.writeText(separator);
      write(line, values[index], names[index]!);
    }
    line.writeText(lineEnd);
    return line;
  };
  const lines = new BatchLines({
    fields: names.map((name, i) => [name, i === 0 ? "" : separator]),
    end: lineEnd,
    separator: separatorUnit,
    decimalComma,
    missing: spell(undefined, isAlone),
    write,
  });
  const header = dialect.header && names.length > 0 ? lineOf(names).written().toString() : "";
  return {
    frame: { head: dialect.mark + header },
    encode: (record) => lineOf(valuesOf(rowOf(record))),
    open: () => ({
      append: (part) => part.writeBytes(line.bytes, 0, line.position),
      appendBatch(part, batch, room) {
        const cells = names.map((name) => batch.columns[batch.names.indexOf(name)] ?? NO_COLUMN);
        return takesBatches && lines.append(part, cells, batch.rows, room);
      },
    }),
  };
}

/** A function may have put another string in the column, such as a code. */
function decimalIn(text: string): Cell {
  const decimal = decimalOf(text);
  return decimal?.toString() === text ? decimal : text;
}

function cellOf(value: unknown, field: string): Cell {
  const kind = kindOf(value, field);
  return kind === "bytes" || isNested(kind) ? plainText(value, field) : (value as Cell);
}
