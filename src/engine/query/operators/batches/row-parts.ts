/**
 * Takes a column apart for `RowBytes`, as a value or as a key. Values that kernels do not know,
 * such as booleans and arrays, are encoded here, and kernels copy their bytes. If one is unfit, the
 * column stays one part, for which `RowBytes` has no plan; then the plain path names its record.
 */

import {
  type Column,
  type Decimals,
  FLAGS,
  type InnerColumns,
  itemsOf,
  NO_COLUMN,
  rowRange,
  type Shape,
  type SomeFields,
  type TextColumn,
  valueAt,
  withoutNull,
} from "../../../../api/batch.ts";
import type { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { wordsOf } from "../../../../base/longs.ts";
import { encodedColumn, NOT_READ } from "../../../../formats/rows/encoded-column.ts";
import { oddFlags, splitNumbers } from "../../../../formats/rows/odd-rows.ts";
import {
  allFieldsOf,
  codesIn,
  commonOrder,
  wholeShapes,
} from "../../../../formats/rows/record-shapes.ts";
import { cellEncoder } from "../encoding/cell-encoder.ts";
import { LIST_KEY, objectKeyOf, writeKey, writeRecordKey, writeSortKey } from "../encoding/keys.ts";
import type { RecordEncoder } from "../encoding/record-encoder.ts";
import { SHAPES, SMALL_NUMBERS, TAG } from "../encoding/record-format.ts";
import {
  asKeyColumn,
  columnNamed,
  fieldsOf,
  hasScalarKeys,
  innerOf,
  someOf,
  takenApart,
} from "./columns.ts";
import { nullsIn, presentRows } from "./missing-rows.ts";
import { FORM, type Form, type RowPart } from "./row-bytes.ts";

/** No error with this place is shown. */
const NO_SITE = {};
const NO_BYTES = new Uint8Array(0);
/** A wider key may lack most of its fields, and then a part for each costs more than it saves. */
const GAPPY_FIELDS_MAX = 32;
/** Two tags, the digits and the scale. */
const DECIMAL_BYTES = 11;

/** As this encoder would write the values of these rows. */
export function valueParts(given: Column, rows: Int32Array, encoder: RecordEncoder): RowPart[] {
  const column = takenApart(given, rows);
  if (column === NO_COLUMN) return [Uint8Array.of(TAG.undefined)];
  if (column.kind === "values" && column.decimals) return decimalParts(column.decimals, rows);
  if (column !== withoutNull(column))
    return [
      ...valueParts(withoutNull(column), rows, encoder),
      ...replacing(nullsIn(column, rows), 1, TAG.null),
    ];
  const [fields, some] = [fieldsOf(column), someOf(column)];
  const shaped = some && shapedParts(some, rows, encoder);
  if (shaped) return shaped;
  const isUneven =
    itemsOf(column) ?? innerOf(column)?.present ?? (column.kind === "values" && column.binary);
  const encoded = isUneven && encodedColumn(rows, cellEncoder(column, encoder));
  if (encoded) return [{ column: encoded, form: FORM.raw }];
  const length = fields?.columns.length ?? 0;
  if (fields?.isList && SMALL_NUMBERS + length < SHAPES) {
    const head = Uint8Array.of(TAG.array, SMALL_NUMBERS + length);
    return [head, ...fields.columns.flatMap((each) => valueParts(each, rows, encoder))];
  }
  const shape = fields && !fields.isList ? encoder.numberOfNames(fields.names) : -1;
  if (shape === -1)
    return partsOf(column, rows, FORM.value, (to, value) => encoder.write(to, value, NO_SITE));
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

/** Where `codes` has 1, they replace so many bytes before them by this tag. */
function replacing(codes: Int32Array, length: number, tag: number): RowPart[] {
  return [takenBack(codes, length), bytesByFlag(codes, NO_BYTES, Uint8Array.of(tag), FORM.raw)];
}

function takenBack(codes: Int32Array, length: number): RowPart {
  return bytesByFlag(codes, NO_BYTES, new Uint8Array(length), FORM.undo);
}

/** `first` in the rows whose code is 0, and `second` where it is 1. */
export function bytesByFlag(
  codes: Int32Array,
  first: Uint8Array,
  second: Uint8Array,
  form: Form,
): RowPart {
  const places = Int32Array.of(0, first.length, first.length, second.length);
  return {
    column: { kind: "text", bytes: Buffer.concat([first, second]), places, codes, at: NOT_READ },
    form,
  };
}

function decimalParts({ unscaled, scale }: Decimals, rows: Int32Array): RowPart[] {
  const values = new BigInt64Array((rows.at(-1) ?? 0) + 1);
  const words = wordsOf(values);
  for (let i = 0; i < rows.length; i++) {
    const digits = unscaled.values[rows[i]!]!;
    words[2 * rows[i]!] = digits;
    words[2 * rows[i]! + 1] = Math.floor(digits / 2 ** 32);
  }
  const gaps = gapsIn(unscaled, rows);
  return [
    Uint8Array.of(TAG.decimal),
    { column: { kind: "bigint", values }, form: FORM.value },
    Uint8Array.of(SMALL_NUMBERS + scale),
    ...(gaps ? replacing(gaps, DECIMAL_BYTES, TAG.undefined) : []),
  ];
}

/** As `writeSortKey` would write them. */
export function orderedKeyParts(column: Column, rows: Int32Array, isDescending = false): RowPart[] {
  const fields = fieldsOf(column);
  if (fields?.isList && fields.columns.every(hasScalarKeys)) {
    const [before, after] = [LIST_KEY.before, LIST_KEY.after].map((it) =>
      isDescending ? it.map((byte) => ~byte) : it,
    );
    return [
      before!,
      ...fields.columns.flatMap((it) => orderedKeyParts(it, rows, isDescending)),
      after!,
    ];
  }
  const form = isDescending ? FORM.descending : FORM.key;
  return partsOf(column, rows, form, (to, key) => writeSortKey(to, key, isDescending, NO_SITE));
}

/** As `writeKey` would write them. */
export function keyParts(column: Column, rows: Int32Array): RowPart[] {
  const fields = fieldsOf(column);
  if (fields?.isList)
    return [LIST_KEY.before, ...fields.columns.flatMap((it) => keyParts(it, rows)), LIST_KEY.after];
  const all = objectFieldsOf(column);
  const isWide = all && all.names.length > GAPPY_FIELDS_MAX;
  if (!all || (isWide && all.columns.some((it) => gapsIn(it, rows))))
    return partsOf(column, rows, FORM.key, (to, key) => writeKey(to, key, NO_SITE));
  const { sorted, before, after } = objectKeyOf(all.names);
  const columns = sorted.map((name) => columnNamed(all, name)!);
  const gaps = isWide ? [] : columns.map((it) => gapsIn(it, rows));
  if (!gaps.some(Boolean)) return [before, ...columns.flatMap((it) => keyParts(it, rows)), after];
  // A missing field has neither a value nor a name, so its byte is taken back.
  noteFastPath("keys with gaps", rows.length);
  const values = columns.flatMap((it, at) =>
    keyParts(it, rows).concat(gaps[at] ? takenBack(gaps[at], 1) : []),
  );
  const names = sorted.map((name, at): RowPart => {
    const [bytes, codes] = [objectKeyOf([name]).after.subarray(1), gaps[at]];
    return codes ? bytesByFlag(codes, bytes, NO_BYTES, FORM.raw) : bytes;
  });
  return [before, ...values, after.subarray(0, 1), ...names];
}

/** As `writeRecordKey` would write them. */
export function recordKeyParts(
  column: Column,
  rows: Int32Array,
  names: ReadonlySet<string>,
): RowPart[] {
  const all = objectFieldsOf(column);
  if (all?.names.every((name) => names.has(name))) {
    noteFastPath("record keys", rows.length);
    return [...names].flatMap((name) => keyParts(columnNamed(all, name) ?? NO_COLUMN, rows));
  }
  const records: Column = { kind: "values", at: (row) => valueAt(column, row) };
  return [partOf(records, rows, FORM.key, (to, key) => writeRecordKey(to, key, names, NO_SITE))];
}

/** If each row has an object: all their fields. */
function objectFieldsOf(column: Column): InnerColumns | undefined {
  const all = allFieldsOf(column);
  return all?.present || all?.isList ? undefined : all;
}

/** `gapsAmong` the rows whose value is not missing. Its fields may be. */
function gapsIn(column: Column, rows: Int32Array): Int32Array | undefined {
  return fieldsOf(withoutNull(column)) ? undefined : gapsAmong(rows, presentRows(column, rows));
}

/** For each of `rows`, 1 unless it is `present`. Undefined if all are. */
export function gapsAmong(rows: Int32Array, present: Int32Array): Int32Array | undefined {
  if (present.length === rows.length) return undefined;
  const gaps = new Int32Array(rows.at(-1)! + 1).fill(1);
  for (let i = 0; i < present.length; i++) gaps[present[i]!] = 0;
  return gaps;
}

type Write = (to: ByteWriter, value: unknown) => void;

/** An odd value among numbers replaces the byte of a missing one. */
function partsOf(given: Column, rows: Int32Array, form: Form, write: Write): RowPart[] {
  const column = form === FORM.value ? given : withoutNull(given);
  const split = splitNumbers(column, rows);
  if (split === undefined) return [partOf(column, rows, form, write)];
  const { numbers, odd } = split;
  if (odd.length === 0) return [{ column: numbers, form }];
  const entries = encodedColumn(rowRange(0, odd.length + 1), (to, code) => {
    if (code > 0) write(to, valueAt(column, odd[code - 1]!));
  });
  if (entries === undefined) return [{ column, form }];
  const flags = oddFlags(rows, odd);
  const codes = flags.slice();
  for (let i = 0; i < odd.length; i++) codes[odd[i]!] = i + 1;
  const others = { column: { ...entries, codes }, form: FORM.raw };
  return [{ column: numbers, form }, takenBack(flags, 1), others];
}

function partOf(given: Column, rows: Int32Array, form: Form, write: Write): RowPart {
  const column = form === FORM.value ? given : asKeyColumn(given, rows);
  if (column.kind !== "values" || column.longs) return { column, form };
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
