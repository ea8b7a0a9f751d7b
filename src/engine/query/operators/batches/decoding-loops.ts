/** The loops of `column-decoder.ts`. Each reads one value at each cursor. */

import type { RecordShapes, Shape } from "../../../../api/batch.ts";
import type { ByteReader } from "../../../../base/bytes/bytes.ts";
import { SHAPES_MAX, ShapeTable } from "../../../../formats/rows/record-shapes.ts";
import { type RecordDecoder, readNumber } from "../encoding/record-decoder.ts";
import { PLAIN_BYTES, SHAPES, SMALL_NUMBERS, TAG } from "../encoding/record-format.ts";

/** That of all records, or by row, if the tasks that wrote them have other numbers for shapes. */
export type Decoders = RecordDecoder | readonly RecordDecoder[];

export function decoderAt(decoders: Decoders, row: number): RecordDecoder {
  return "shapes" in decoders ? decoders : decoders[row]!;
}

/** Notes where each value begins. Returns whether none is an object. */
export function skipValues(
  decoders: Decoders,
  reader: ByteReader,
  cursors: Int32Array,
  rows: Int32Array,
  starts: Int32Array,
): boolean {
  let isPrimitive = true;
  for (let i = 0; i < rows.length; i++) {
    reader.position = starts[rows[i]!] = cursors[i]!;
    if (decoderAt(decoders, rows[i]!).skip(reader)) isPrimitive = false;
    cursors[i] = reader.position;
  }
  return isPrimitive;
}

/** Notes the `places` of lists, and in `starts` where each item begins. */
export function findItems(
  decoders: Decoders,
  reader: ByteReader,
  cursors: Int32Array,
  moved: Int32Array,
  rows: Int32Array,
  places: Int32Array,
  starts: Int32Array,
): { count: number; mayLack: boolean; decoders: Decoders } | "crowded" | undefined {
  const own: RecordDecoder[] | undefined = "shapes" in decoders ? undefined : [];
  let [count, mayLack] = [0, false];
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    const tag = reader.bytes[cursors[i]!];
    if (tag !== TAG.array && tag !== TAG.undefined) return undefined;
    reader.position = cursors[i]! + 1;
    const length = tag === TAG.array ? readNumber(reader) : -1;
    if (count + length > starts.length) return "crowded";
    const decoder = decoderAt(decoders, row);
    places[2 * row] = count;
    places[2 * row + 1] = length;
    mayLack ||= length < 0;
    for (let left = length; left > 0; left--) {
      own?.push(decoder);
      starts[count++] = reader.position;
      decoder.skip(reader);
    }
    moved[i] = reader.position;
  }
  return { count, mayLack, decoders: own ?? decoders };
}

/**
 * Returns whether a value is missing; undefined if one is of another kind. `nans` gets the rows
 * that have NaN.
 */
export function readNumbers(
  view: DataView,
  cursors: Int32Array,
  moved: Int32Array,
  rows: Int32Array,
  values: Float64Array,
  kind: "number" | "date",
  nans: number[],
): boolean | undefined {
  const isDate = kind === "date";
  let mayLack = false;
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    let at = cursors[i]!;
    let tag = view.getUint8(at++);
    if (tag === TAG.undefined) {
      values[row] = Number.NaN;
      moved[i] = at;
      mayLack = true;
      continue;
    }
    if (isDate) {
      if (tag !== TAG.date) return undefined;
      tag = view.getUint8(at++);
    }
    if (tag === TAG.double) {
      const value = view.getFloat64(at, true);
      if (Number.isNaN(value)) nans.push(row);
      values[row] = value;
      at += 8;
    } else if (tag === TAG.int32) {
      values[row] = view.getInt32(at, true);
      at += 4;
    } else if (tag === TAG.uint16) {
      values[row] = view.getUint16(at, true);
      at += 2;
    } else if (tag >= SMALL_NUMBERS && tag < SHAPES) values[row] = tag - SMALL_NUMBERS;
    else return undefined;
    moved[i] = at;
  }
  return mayLack;
}

export function readTexts(
  bytes: Buffer,
  cursors: Int32Array,
  moved: Int32Array,
  rows: Int32Array,
  places: Int32Array,
): boolean {
  for (let i = 0; i < rows.length; i++) {
    let at = cursors[i]!;
    const tag = bytes[at++]!;
    let length = -1;
    if (tag === TAG.shortText) length = bytes[at++]!;
    else if (tag === TAG.text) {
      length = bytes.readInt32LE(at);
      at += 4;
    } else if (tag !== TAG.undefined) return false;
    places[2 * rows[i]!] = at;
    places[2 * rows[i]! + 1] = length;
    moved[i] = length < 0 ? at : at + length;
  }
  return true;
}

interface FoundShapes extends RecordShapes {
  /** See `InnerColumns`. */
  readonly present: Int32Array | undefined;
}

/**
 * The cursors stay. Undefined if a value is neither a record nor missing, or too many shapes
 * differ.
 */
export function readShapes(
  bytes: Buffer,
  cursors: Int32Array,
  rows: Int32Array,
  decoders: Decoders,
): FoundShapes | undefined {
  const [codes, table] = [new Int32Array(rows.at(-1)! + 1), new ShapeTable()];
  const known = new Map<Shape, number>();
  let present: Int32Array | undefined;
  let latest: Shape | undefined;
  let code = 0;
  for (let i = 0; i < rows.length; i++) {
    const at = cursors[i]!;
    if (bytes[at] === TAG.undefined) {
      present ??= new Int32Array(codes.length);
      present[rows[i]!] = -1;
      continue;
    }
    if (bytes[at]! < SHAPES || table.all.length > SHAPES_MAX) return undefined;
    const { shapes } = decoderAt(decoders, rows[i]!);
    const shape = shapes[((bytes[at]! - SHAPES) << 8) | bytes[at + 1]!]!;
    if (shape !== latest) code = known.get(shape) ?? known.set(shape, table.add(shape)).get(shape)!;
    latest = shape;
    codes[rows[i]!] = code;
  }
  return { all: table.all, codes, present };
}

/** Moves past the number of each record's shape, or past `undefined`. */
export function skipHeads(bytes: Buffer, cursors: Int32Array, count: number): void {
  for (let i = 0; i < count; i++) cursors[i]! += bytes[cursors[i]!] === TAG.undefined ? 1 : 2;
}

/** The indices of the rows whose record is missing, or has a shape that `lacks` marks. */
export function indicesLacking(
  { codes, present }: FoundShapes,
  lacks: Uint8Array,
  rows: Int32Array,
): Int32Array {
  const indices = new Int32Array(rows.length);
  let count = 0;
  for (let i = 0; i < rows.length; i++) {
    indices[count] = i;
    count += lacks[codes[rows[i]!]!]! | (present ? present[rows[i]!]! & 1 : 0);
  }
  return indices.subarray(0, count);
}

export function swapCursors(cursors: Int32Array, indices: Int32Array, others: Int32Array): void {
  for (let i = 0; i < indices.length; i++) {
    const cursor = cursors[indices[i]!]!;
    cursors[indices[i]!] = others[i]!;
    others[i] = cursor;
  }
}

/** As `readTexts`, for Uint8Arrays. */
export function readByteStrings(
  reader: ByteReader,
  cursors: Int32Array,
  moved: Int32Array,
  rows: Int32Array,
  places: Int32Array,
): boolean {
  const { bytes } = reader;
  for (let i = 0; i < rows.length; i++) {
    const at = cursors[i]!;
    const isMissing = bytes[at] === TAG.undefined;
    if (!isMissing && (bytes[at] !== TAG.bytes || bytes[at + 1] !== PLAIN_BYTES)) return false;
    reader.position = at + (isMissing ? 1 : 2);
    const length = isMissing ? -1 : readNumber(reader);
    places[2 * rows[i]!] = reader.position;
    places[2 * rows[i]! + 1] = length;
    moved[i] = reader.position + Math.max(0, length);
  }
  return true;
}
