/**
 * Takes a column apart for `RowBytes`, as a value or as a key. Values that kernels do not know,
 * such as booleans and arrays, are encoded here, and kernels copy their bytes. If one is unfit, the
 * column stays one part, for which `RowBytes` has no plan; then the plain path names its record.
 */

import {
  type Column,
  type Decimals,
  FLAGS,
  itemsOf,
  NO_COLUMN,
  rowRange,
  type Shape,
  type SomeFields,
  type TextColumn,
  withoutNull,
} from "../../../../api/batch.ts";
import type { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { wordsOf } from "../../../../base/longs.ts";
import { encodedColumn, NOT_READ } from "../../../../formats/rows/encoded-column.ts";
import { codesIn, commonOrder, wholeShapes } from "../../../../formats/rows/record-shapes.ts";
import { cellEncoder } from "../encoding/cell-encoder.ts";
import { LIST_KEY, objectKeyOf, writeKey, writeSortKey } from "../encoding/keys.ts";
import type { RecordEncoder } from "../encoding/record-encoder.ts";
import { SHAPES, SMALL_NUMBERS, TAG } from "../encoding/record-format.ts";
import {
  columnNamed,
  fieldsOf,
  nearestOf,
  nullsIn,
  presentRows,
  scalarKindOf,
  someOf,
} from "./columns.ts";
import { FORM, type Form, type RowPart } from "./row-bytes.ts";

/** No error with this place is shown. */
const NO_SITE = {};

/** As this encoder would write the values of these rows. */
export function valueParts(column: Column, rows: Int32Array, encoder: RecordEncoder): RowPart[] {
  if (column === NO_COLUMN) return [Uint8Array.of(TAG.undefined)];
  if (column.kind === "values" && column.decimals?.unscaled.mayLack === false)
    return decimalParts(column.decimals, rows);
  if (column !== withoutNull(column))
    return [...valueParts(withoutNull(column), rows, encoder), ...nullParts(nullsIn(column, rows))];
  const [fields, some] = [fieldsOf(column), someOf(column)];
  const shaped = some && shapedParts(some, rows, encoder);
  if (shaped) return shaped;
  const lists = itemsOf(column) && encodedColumn(rows, cellEncoder(column, encoder));
  if (lists) return [{ column: lists, form: FORM.raw }];
  const length = fields?.columns.length ?? 0;
  if (fields?.isList && SMALL_NUMBERS + length < SHAPES) {
    const head = Uint8Array.of(TAG.array, SMALL_NUMBERS + length);
    return [head, ...fields.columns.flatMap((each) => valueParts(each, rows, encoder))];
  }
  const shape = fields && !fields.isList ? encoder.numberOfNames(fields.names) : -1;
  if (shape === -1)
    return [partOf(column, rows, FORM.value, (to, value) => encoder.write(to, value, NO_SITE))];
  // An object has the names that are integers first.
  const columns = encoder.shapes[shape]!.map((name) => columnNamed(fields!, name)!);
  const head = Uint8Array.of(SHAPES | (shape >> 8), shape);
  return [head, ...columns.flatMap((each) => valueParts(each, rows, encoder))];
}

/** A field that a record lacks is written as `undefined`, and that byte is taken back. */
function shapedParts(
  some: SomeFields,
  rows: Int32Array,
  encoder: RecordEncoder,
): RowPart[] | undefined {
  const shapes = wholeShapes(some);
  if (shapes === undefined) return undefined;
  const [{ all, codes }, found] = [shapes, codesIn(shapes, rows)];
  const order = commonOrder(found.map((code) => all[code]!));
  const bytes = Buffer.alloc(2 * all.length);
  for (const code of order ? found : []) {
    const number = encoder.numberOfNames(all[code]!);
    if (number < 0) return undefined;
    bytes.writeUInt16BE((SHAPES << 8) | number, 2 * code);
  }
  const byShape = (form: Form, lengthOf: (shape: Shape) => number): RowPart => {
    const places = Int32Array.from(all.flatMap((shape, code) => [2 * code, lengthOf(shape)]));
    return { column: { kind: "text", bytes, places, codes, at: NOT_READ }, form };
  };
  const fields = order?.flatMap((name) => {
    const parts = valueParts(columnNamed(some, name)!, rows, encoder);
    const mayLack = found.some((code) => !all[code]!.includes(name));
    return mayLack ? [...parts, byShape(FORM.undo, (it) => Number(!it.includes(name)))] : parts;
  });
  return fields && [byShape(FORM.raw, () => 2), ...fields];
}

const [NULL_BYTES, NULL_PLACES] = [Uint8Array.of(TAG.null), Int32Array.of(0, 0, 0, 1)];

/** They replace the `undefined` before them by null, where `codes` has 1. */
function nullParts(codes: Int32Array): RowPart[] {
  const column = { kind: "text", bytes: NULL_BYTES, places: NULL_PLACES, codes, at: NOT_READ };
  return [FORM.undo, FORM.raw].map((form) => ({ column: column as TextColumn, form }));
}

function decimalParts({ unscaled, scale }: Decimals, rows: Int32Array): RowPart[] {
  const values = new BigInt64Array((rows.at(-1) ?? 0) + 1);
  const words = wordsOf(values);
  for (let i = 0; i < rows.length; i++) {
    const digits = unscaled.values[rows[i]!]!;
    words[2 * rows[i]!] = digits;
    words[2 * rows[i]! + 1] = Math.floor(digits / 2 ** 32);
  }
  return [
    Uint8Array.of(TAG.decimal),
    { column: { kind: "bigint", values }, form: FORM.value },
    Uint8Array.of(SMALL_NUMBERS + scale),
  ];
}

/** As `writeSortKey` would write them. */
export function orderedKeyParts(column: Column, rows: Int32Array, isDescending = false): RowPart[] {
  const fields = fieldsOf(column);
  if (!isDescending && fields?.isList && fields.columns.every(scalarKindOf)) {
    const parts = fields.columns.map((each) => ({ column: each, form: FORM.key }));
    return [LIST_KEY.before, ...parts, LIST_KEY.after];
  }
  const form = isDescending ? FORM.descending : FORM.key;
  return [partOf(column, rows, form, (to, key) => writeSortKey(to, key, isDescending, NO_SITE))];
}

/** As `writeKey` would write them. */
export function keyParts(column: Column, rows: Int32Array): RowPart[] {
  const fields = fieldsOf(column);
  if (fields?.isList)
    return [LIST_KEY.before, ...fields.columns.flatMap((it) => keyParts(it, rows)), LIST_KEY.after];
  // A missing field changes the key of an object.
  if (!fields || presentRows(column, rows).length < rows.length)
    return [partOf(column, rows, FORM.key, (to, key) => writeKey(to, key, NO_SITE))];
  const { sorted, before, after } = objectKeyOf(fields.names);
  return [before, ...sorted.flatMap((name) => keyParts(columnNamed(fields, name)!, rows)), after];
}

function partOf(
  column: Column,
  rows: Int32Array,
  form: Form,
  write: (to: ByteWriter, value: unknown) => void,
): RowPart {
  if (column.kind !== "values" || column.longs) return { column, form };
  // Null has the key of `undefined`.
  if (column.nonNull && form !== FORM.value) return partOf(column.nonNull, rows, form, write);
  // Such a decimal has the key of its nearest number.
  if (column.decimals && form !== FORM.value)
    return { column: nearestOf(column.decimals, rows), form };
  if (column.flags !== undefined) {
    flagBytes[form] ??= encodedColumn(rowRange(0, 3), (to, at) => write(to, FLAGS[at]))!;
    const { bytes, places } = flagBytes[form];
    return {
      column: { kind: "text", bytes, places, codes: column.flags, at: NOT_READ },
      form: FORM.raw,
    };
  }
  const texts = encodedColumn(rows, (to, row) => write(to, column.at(row)));
  return texts ? { column: texts, form: FORM.raw } : { column, form };
}

/** For each form, a dictionary of the bytes of booleans. */
const flagBytes: TextColumn[] = [];
