/** Encodes lists, bytes and optional records from their columns, as `record-encoder.ts` would. */

import { type Column, valueAt } from "../../../../api/batch.ts";
import type { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { type RecordEncoder, SHORT_TEXT_CHARS_MAX, writeNumber } from "./record-encoder.ts";
import { PLAIN_BYTES, SHAPES, TAG } from "./record-format.ts";

type EncodeCell = (to: ByteWriter, row: number) => void;

/** No error with this place is shown. */
const NO_SITE = {};
const FLAG_TAGS = [TAG.false, TAG.true, TAG.undefined];

/** The function throws if a value is unfit. */
export function cellEncoder(column: Column, encoder: RecordEncoder): EncodeCell {
  const plainly: EncodeCell = (to, row) => encoder.write(to, valueAt(column, row), NO_SITE);
  if (column.kind === "number" || column.kind === "date") {
    const [{ values }, isDate] = [column, column.kind === "date"];
    return (to, row) => {
      if (Number.isNaN(values[row])) return to.writeByte(TAG.undefined);
      if (isDate) to.writeByte(TAG.date);
      writeNumber(to, values[row]!);
    };
  }
  if (column.kind === "text") {
    const { bytes, places, codes } = column;
    return (to, row) => {
      const at = 2 * (codes === undefined ? row : codes[row]!);
      const length = places[at + 1]!;
      if (length < 0 || length > SHORT_TEXT_CHARS_MAX) return plainly(to, row);
      to.writeByte(TAG.shortText);
      to.writeByte(length);
      to.writeBytes(bytes, places[at]!, places[at]! + length);
    };
  }
  if (column.kind !== "values") return plainly;
  const { items, inner, flags, binary } = column;
  if (binary !== undefined) {
    const { bytes, places, codes } = binary;
    return (to, row) => {
      const at = 2 * (codes === undefined ? row : codes[row]!);
      const length = places[at + 1]!;
      if (length < 0) return to.writeByte(TAG.undefined);
      to.writeByte(TAG.bytes);
      to.writeByte(PLAIN_BYTES);
      writeNumber(to, length);
      to.writeBytes(bytes, places[at]!, places[at]! + length);
    };
  }
  if (flags !== undefined) return (to, row) => to.writeByte(FLAG_TAGS[flags[row]!]!);
  if (items !== undefined) {
    const [{ places }, item] = [items, cellEncoder(items.column, encoder)];
    return (to, row) => {
      const [start, length] = [places[2 * row]!, places[2 * row + 1]!];
      if (length < 0) return plainly(to, row);
      to.writeByte(TAG.array);
      writeNumber(to, length);
      for (let at = start; at < start + length; at++) item(to, at);
    };
  }
  const shape = inner && !inner.isList ? encoder.numberOfNames(inner.names) : -1;
  if (inner === undefined || shape < 0) return plainly;
  const { names, columns, present } = inner;
  const fields = encoder.shapes[shape]!.map((it) =>
    cellEncoder(columns[names.indexOf(it)]!, encoder),
  );
  return (to, row) => {
    if (present !== undefined && present[row]! < 0) return plainly(to, row);
    to.writeByte(SHAPES | (shape >> 8));
    to.writeByte(shape & 0xff);
    for (let i = 0; i < fields.length; i++) fields[i]!(to, row);
  };
}
