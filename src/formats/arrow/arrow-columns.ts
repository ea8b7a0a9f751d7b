/**
 * Gives the buffers of flat Arrow columns to the operators, without an object for any value.
 * Numbers are brought into the form of a Parquet page, whose kernels convert them.
 * `arrow-values.ts` defines the values, and reads all other columns.
 */

import { isAscii } from "node:buffer";
import * as arrow from "@uwdata/flechette";
import { BATCH_ROWS_USUAL, FLAGS } from "../../api/batch.ts";
import { ByteWriter } from "../../base/bytes/bytes.ts";
import { wordsOf } from "../../base/longs.ts";
import { FlagPiece, type Piece, ValuePiece } from "../parquet/column-piece.ts";
import { type Conversion, PageValues } from "../parquet/page-values.ts";
import { ByteArrays, FixedValues } from "../parquet/pages/decode-values.ts";
import type { Rooms } from "../parquet/pages/rooms.ts";
import type { SchemaNode } from "../parquet/parquet-schema.ts";
import { TextPiece, Texts, textsOf } from "../parquet/text-piece.ts";
import { countsSeconds } from "./arrow-types.ts";

const { Type } = arrow;
/** A dictionary is encoded again after each delta. */
const DICTIONARY_ENTRIES_MAX = 2 ** 16;
/** A view holds a string of so many bytes itself. */
const INLINE_BYTES_MAX = 12;
/** Views may share their bytes, so a copy could be far larger than its record batch. */
const COPIED_BYTES_MAX = 16 * 2 ** 20;

/** A column of a record batch, as Flechette holds it. */
export interface ArrowBuffers {
  readonly nullCount: number;
  readonly validity: Uint8Array;
  readonly values: Uint8Array | Int16Array | Int32Array;
  readonly offsets?: Int32Array | BigInt64Array;
  readonly data?: readonly Uint8Array[];
}

/** At most `BATCH_ROWS_USUAL` rows. Undefined if their values must be read one by one. */
export type TakePiece = (buffers: ArrowBuffers, first: number, rows: number) => Piece | undefined;

const validRows = new Int32Array(BATCH_ROWS_USUAL);

/** 1 for each value and 0 for each null, until the next call. Undefined if there are no nulls. */
function validityOf({ nullCount, validity }: ArrowBuffers, first: number, rows: number) {
  return nullCount > 0 ? unpackBits(validity, first, validRows.subarray(0, rows)) : undefined;
}

function unpackBits(bits: Uint8Array, first: number, to: Int32Array): Int32Array {
  for (let row = 0; row < to.length; row++)
    to[row] = (bits[(first + row) >> 3]! >> ((first + row) & 7)) & 1;
  return to;
}

export function booleanPieces(rooms: Rooms): TakePiece {
  return (buffers, first, rows) => {
    const own = unpackBits(buffers.values as Uint8Array, first, rooms.values.int32s(rows));
    const [valid, none] = [validityOf(buffers, first, rows), FLAGS.indexOf(undefined)];
    for (let row = 0; valid && row < rows; row++) if (valid[row] === 0) own[row] = none;
    return new FlagPiece(own, valid !== undefined);
  };
}

/** Undefined for a type that Parquet stores in another unit or form. */
export function numberPieces(
  stored: arrow.DataType,
  node: SchemaNode,
  conversion: Conversion,
  rooms: Rooms,
): TakePiece | undefined {
  const bits = bitsOf(stored);
  if (bits === undefined) return undefined;
  const [stride, width] = [Math.ceil(bits / 32), bits > 32 ? 2 : 1];
  const type = stored.typeId === Type.Float ? node.element.type! : width === 1 ? "INT32" : "INT64";
  const page = new PageValues({ ...node, element: { ...node.element, type } }, conversion, rooms);
  return (buffers, first, rows) => {
    const all = bits < 32 ? buffers.values : wordsOf(buffers.values);
    if (all.length < stride * (first + rows)) return undefined;
    const [words, valid] = [rooms.page.int32s(stride * rows), validityOf(buffers, first, rows)];
    words.set(all.subarray(stride * first, stride * (first + rows)));
    const count = valid ? dropNulls(words, stride, valid) : rows;
    if (stride > width && !narrowDecimals(words, count)) return undefined;
    const piece = page.plainPiece(new FixedValues(words, count, { type }), 0, count, valid);
    return piece instanceof ValuePiece ? undefined : piece;
  };
}

/** Undefined unless its values are numbers in the unit that Parquet has for them. */
export function bitsOf(type: arrow.DataType): number | undefined {
  switch (type.typeId) {
    case Type.Int:
    case Type.Decimal:
      return type.bitWidth <= 128 ? type.bitWidth : undefined;
    case Type.Float:
      return type.precision === arrow.Precision.HALF ? undefined : 16 << type.precision;
    case Type.Date:
      return type.unit === arrow.DateUnit.DAY ? 32 : undefined;
    case Type.Duration:
    case Type.Timestamp:
      return countsSeconds(type) ? undefined : 64;
    default:
      return undefined;
  }
}

/** Returns the number of values that are left. */
function dropNulls(words: Int32Array, stride: number, valid: Int32Array): number {
  let count = 0;
  for (let row = 0; row < valid.length; count += valid[row++]!)
    for (let at = 0; at < stride; at++) words[stride * count + at] = words[stride * row + at]!;
  return count;
}

/** From 128 bits to 64. False if one needs more. */
function narrowDecimals(words: Int32Array, count: number): boolean {
  let lost = 0;
  for (let at = 0; at < 2 * count; at += 2) {
    const high = words[2 * at + 1]!;
    lost |= (words[2 * at + 2]! ^ (high >> 31)) | (words[2 * at + 3]! ^ (high >> 31));
    words[at] = words[2 * at]!;
    words[at + 1] = high;
  }
  return lost === 0;
}

export function textPieces(rooms: Rooms): TakePiece {
  const copy = new ByteWriter();
  return (buffers, first, rows) => {
    const [bounds, valid] = [rooms.bounds.int32s(rows + 1), validityOf(buffers, first, rows)];
    const bytes = buffers.data
      ? copyViews(buffers, first, bounds, copy)
      : findBounds(buffers, first, bounds);
    const texts =
      bytes && textsOf(new ByteArrays(bytes, bounds, 0), 0, rows, rooms.values.int32s(2 * rows));
    if (texts === undefined) return undefined;
    for (let row = 0; valid && row < rows; row++) texts.places[2 * row + 1]! |= valid[row]! - 1;
    return new TextPiece(texts, undefined, valid !== undefined);
  };
}

/** Returns the bytes in which these bounds lie; undefined if they do not. */
function findBounds(
  { values, offsets }: ArrowBuffers,
  first: number,
  bounds: Int32Array,
): Buffer | undefined {
  if (offsets === undefined) return undefined;
  const [words, stride] = [wordsOf(offsets), offsets.BYTES_PER_ELEMENT / 4];
  for (let row = 0, last = 0; row < bounds.length; row++) {
    const bound = words[stride * (first + row)]!;
    if (!(bound >= last && bound <= values.length)) return undefined;
    bounds[row] = last = bound;
  }
  return Buffer.from(values.buffer, values.byteOffset, values.length);
}

/** A view is [length][bytes], or [length][prefix][buffer][offset]. */
function copyViews(
  { values, data }: ArrowBuffers,
  first: number,
  bounds: Int32Array,
  to: ByteWriter,
): Buffer | undefined {
  const words = wordsOf(values);
  bounds[0] = to.position = 0;
  for (let row = 1, at = 4 * first; row < bounds.length; row++, at += 4) {
    const length = words[at]!;
    const bytes = length > INLINE_BYTES_MAX ? data![words[at + 2]!] : (values as Uint8Array);
    const start = length > INLINE_BYTES_MAX ? words[at + 3]! : 4 * at + 4;
    const isWithin = bytes && start >= 0 && length >= 0 && start + length <= bytes.length;
    if (!isWithin || to.position + length > COPIED_BYTES_MAX) return undefined;
    to.writeBytes(bytes, start, start + length);
    bounds[row] = to.position;
  }
  return to.bytes;
}

/** `current` gives the strings of the dictionary, which a stream may extend or replace. */
export function dictionaryPieces(current: () => readonly unknown[], rooms: Rooms): TakePiece {
  let known: { entries: object; size: number; texts: Texts | undefined } | undefined;
  return (buffers, first, rows) => {
    const [entries, { values }] = [current(), buffers];
    const size = entries.length;
    if (known?.entries !== entries || known.size !== size)
      known = { entries, size, texts: encoded(entries) };
    if (!known.texts || values.BYTES_PER_ELEMENT > 4 || values.length < first + rows)
      return undefined;
    const [codes, valid] = [rooms.codes.int32s(rows), validityOf(buffers, first, rows)];
    codes.set(values.subarray(first, first + rows));
    for (let row = 0; row < rows; row++) {
      if (valid?.[row] === 0) codes[row] = size;
      else if (codes[row]! >>> 0 >= size) return undefined;
    }
    return new TextPiece(known.texts, codes, valid !== undefined);
  };
}

/** With one more entry, which stands for null. */
function encoded(entries: readonly unknown[]): Texts | undefined {
  if (entries.length > DICTIONARY_ENTRIES_MAX || entries.includes(null)) return undefined;
  const [bytes, places] = [new ByteWriter(), new Int32Array(2 * entries.length + 2)];
  for (const [code, text] of entries.entries()) {
    places[2 * code] = bytes.position;
    bytes.writeText(text as string);
    places[2 * code + 1] = bytes.position - places[2 * code]!;
  }
  places[2 * entries.length + 1] = -1;
  const all = bytes.bytes.subarray(0, bytes.position);
  return new Texts(all, places, isAscii(all));
}
