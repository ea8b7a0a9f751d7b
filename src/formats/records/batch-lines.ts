/**
 * Writes the rows of a batch as lines of CSV or NDJSON. Texts are copied as bytes, and no record is
 * made. The bytes are those that the records would give.
 */

import { type Batch, type Column, type TextColumn, valueAt } from "../../api/batch.ts";
import type { ByteWriter } from "../../base/bytes/bytes.ts";
import { writePlainNumber } from "../csv/write/plain-cells.ts";

export interface LineStyle {
  /** The fields in their order, each with the bytes that stand before its value. */
  readonly fields: readonly (readonly [name: string, before: Uint8Array])[];
  readonly end: Uint8Array;
  /** The byte around each text; 0 for none. */
  readonly quote: number;
  /** 1 for each byte with which a text is not copied as it is. */
  readonly special: Uint8Array;
  /** Writes any other value. */
  readonly write: (part: ByteWriter, value: unknown, name: string) => void;
}

/** False, and nothing written, if a column has values that might be refused. */
export function appendLines(part: ByteWriter, batch: Batch, style: LineStyle): boolean {
  const { fields, end } = style;
  const columns = fields.map(([name]) => batch.columns[batch.names.indexOf(name)]);
  if (!columns.every((column) => column !== undefined && isData(column, batch.rows))) return false;
  for (const row of batch.rows) {
    for (let index = 0; index < columns.length; index++) {
      const column = columns[index]!;
      const field = fields[index]!;
      append(part, field[1]);
      if (column.kind === "number" && Number.isFinite(column.values[row]))
        writePlainNumber(part, column.values[row]!);
      else if (column.kind !== "text" || !copyText(part, column, row, style))
        style.write(part, valueAt(column, row), field[0]);
    }
    append(part, end);
  }
  return true;
}

/** The latest time that a `Date` can have. */
const TIME_MAX = 8.64e15;

function isData(column: Column, rows: Int32Array): boolean {
  if (column.kind === "values") return column.isPrimitive === true;
  return column.kind !== "date" || !rows.some((row) => Math.abs(column.values[row]!) > TIME_MAX);
}

function append(part: ByteWriter, bytes: Uint8Array): void {
  for (let i = 0; i < bytes.length; i++) part.writeByte(bytes[i]!);
}

function copyText(part: ByteWriter, column: TextColumn, row: number, style: LineStyle): boolean {
  const { bytes: from, places, codes } = column;
  const { quote, special } = style;
  const place = 2 * (codes === undefined ? row : codes[row]!);
  const start = places[place]!;
  const end = start + places[place + 1]!;
  // In a CSV, white space at either end needs quotes, and may have several bytes.
  if (end <= start || (quote === 0 && !(isVisible(from[start]!) && isVisible(from[end - 1]!))))
    return false;
  part.reserve(end - start + 2);
  const { bytes } = part;
  let at = part.position;
  if (quote !== 0) bytes[at++] = quote;
  for (let i = start; i < end; i++) {
    const byte = from[i]!;
    if (special[byte] === 1) return false;
    bytes[at++] = byte;
  }
  if (quote !== 0) bytes[at++] = quote;
  part.position = at;
  return true;
}

function isVisible(byte: number): boolean {
  return byte > 0x20 && byte < 0x7f;
}

/** A table for `LineStyle.special`: the control characters, and the first bytes of these. */
export function specialBytes(...signs: string[]): Uint8Array {
  const special = new Uint8Array(256).fill(1, 0, 0x20);
  for (const sign of signs) special[Buffer.from(sign)[0]!] = 1;
  return special;
}
