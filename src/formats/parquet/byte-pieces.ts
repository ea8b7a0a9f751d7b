/**
 * Leaves bytes, and decimals that no double holds, as the file has them. A value is made when
 * somebody asks for it, so a writer can copy the column, and a sum can add it, without any.
 */

import { type ByteStrings, columnOfBytes, type ValueColumn } from "../../api/batch.ts";
import { noteFastPath } from "../../base/fast-paths.ts";
import { Decimal } from "../../types/decimal.ts";
import type { TypeName } from "../../types/type-names.ts";
import { haveDigits, readBigEndian } from "../../types/wide-decimals.ts";
import { declaredType } from "../rows/columns.ts";
import type { Piece } from "./column-piece.ts";
import { ByteArrays, FixedValues, type StoredValues } from "./pages/decode-values.ts";
import type { SchemaNode } from "./parquet-schema.ts";
import { typeOfLeaf } from "./parquet-types.ts";
import { placeArrays } from "./text-piece.ts";
import { decimalText, usualDecimal } from "./values/numbers.ts";
import { bytesOf } from "./values/texts.ts";
import type { Convert } from "./values/unfit-value.ts";

export interface BytesRule {
  /** The bytes of the values [from, to), whose `places` it writes. Undefined if one may be unfit. */
  place(stored: StoredValues, from: number, to: number, places: Int32Array): Buffer | undefined;
  pieceOf(strings: ByteStrings, mayLack: boolean): Piece;
}

/** For a leaf that is read as it is stored. Undefined if its values must be converted at once. */
export function bytesRuleOf(
  leaf: SchemaNode,
  convert: Convert,
  kind: TypeName | undefined,
): BytesRule | undefined {
  if (convert === bytesOf) return { place: placeAll, pieceOf: noted(columnOfBytes) };
  const [stored, declared] = [typeOfLeaf(leaf.element), kind && declaredType(kind)];
  if (stored.kind !== "decimal" || leaf.element.type !== "FIXED_LEN_BYTE_ARRAY") return undefined;
  const isUsual = convert === leaf.type!.usual;
  const read = isUsual ? stored : declared;
  if (read?.kind !== "decimal" || read.scale !== stored.scale) return undefined;
  const { precision, scale } = read;
  const make = isUsual
    ? (digits: bigint) => usualDecimal(decimalText(digits, scale))
    : (digits: bigint) => new Decimal(digits, scale);
  /** The entries of the latest dictionary that were asked for. */
  let made: { readonly places: Int32Array; readonly values: unknown[] } | undefined;
  return {
    place(values, from, to, places) {
      if (!(values instanceof FixedValues)) return undefined;
      const bytes = placeAll(values, from, to, places)!;
      return haveDigits(bytes, values.width, precision) ? bytes : undefined;
    },
    pieceOf: noted((digits) => {
      const { bytes, places, codes } = digits;
      const decimalAt = (index: number) => {
        const [start, length] = [places[2 * index]!, places[2 * index + 1]!];
        return length < 0 ? undefined : make(readBigEndian(bytes, start, start + length));
      };
      if (codes && isUsual && made?.places !== places)
        made = { places, values: new Array(places.length / 2) };
      const shared = isUsual ? made?.values : undefined;
      const entryOf = shared ? (code: number) => (shared[code] ??= decimalAt(code)) : decimalAt;
      const ownAt = isUsual ? rememberingLast(decimalAt) : decimalAt;
      const at = codes ? (row: number) => entryOf(codes[row]!) : ownAt;
      const wide = { digits, precision, scale };
      return { kind: "values", at, isPrimitive: isUsual, isData: true, wide };
    }),
  };
}

/** A join asks for a row once for each of its matches. */
function rememberingLast(at: (row: number) => unknown): (row: number) => unknown {
  let [last, value]: [number, unknown] = [-1, undefined];
  return (row) => {
    if (row !== last) value = at(row);
    last = row;
    return value;
  };
}

function noted(columnOf: (strings: ByteStrings) => ValueColumn): BytesRule["pieceOf"] {
  return (strings, mayLack) => {
    noteFastPath("stored bytes", strings.codes?.length ?? strings.places.length / 2);
    return { ...columnOf(strings), mayLack };
  };
}

function placeAll(
  stored: StoredValues,
  from: number,
  to: number,
  places: Int32Array,
): Buffer | undefined {
  if (stored instanceof FixedValues) {
    const { bytes, width } = stored;
    for (let i = 0; i < to - from; i++) {
      places[2 * i] = i * width;
      places[2 * i + 1] = width;
    }
    return bytes.subarray(from * width, to * width);
  }
  if (!(stored instanceof ByteArrays)) return undefined;
  placeArrays(stored.bounds.subarray(from, to + 1), stored.gap, places);
  return stored.bytes.subarray(stored.bounds[from], stored.bounds[to]);
}
