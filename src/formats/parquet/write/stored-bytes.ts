/** Finds what the cells of bytes, wide decimals and INT96 hold, without an array for any row. */

import { type ByteStrings, type Column, valueAt } from "../../../api/batch.ts";
import { microsOf } from "../../../base/fine-date.ts";
import type { DataType, ScalarType } from "../../../types/data-type.ts";
import { scalarOf } from "../../../types/scalars.ts";
import { DAY_MS } from "../../../types/times.ts";
import { writeBigEndian } from "../../../types/wide-decimals.ts";
import { leafOf } from "../parquet-types.ts";
import { EPOCH_DAY } from "../values/times.ts";

const INT96_BYTES = 12;

/** Undefined for other types, and if a value may be unfit. */
export function storedBytesOf(
  column: Column,
  rows: Int32Array,
  type: DataType,
): ByteStrings | undefined {
  const { binary, wide } = column.kind === "values" ? column : {};
  if (type.kind === "bytes") return binary && ofLength(binary, rows, type.length);
  if (type.kind === "timestamp" && column.kind === "date") return int96Of(column.values, rows);
  if (type.kind !== "decimal") return undefined;
  const width = leafOf(type).type_length!;
  const isAlike = wide?.scale === type.scale && wide.precision <= type.precision;
  return (isAlike && ofLength(wide.digits, rows, width)) || digitsOf(column, rows, type, width);
}

function ofLength(all: ByteStrings, rows: Int32Array, length?: number): ByteStrings | undefined {
  const { places, codes } = all;
  for (let i = 0; length !== undefined && i < rows.length; i++) {
    const own = places[2 * (codes === undefined ? rows[i]! : codes[rows[i]!]!) + 1]!;
    if (own >= 0 && own !== length) return undefined;
  }
  return all;
}

function digitsOf(
  column: Column,
  rows: Int32Array,
  type: ScalarType<"decimal">,
  width: number,
): ByteStrings | undefined {
  const [{ store }, bytes] = [scalarOf(type), new Uint8Array(width * rows.length)];
  const places = new Int32Array(2 * (rows.at(-1)! + 1));
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    const value = valueAt(column, row);
    places[2 * row] = i * width;
    places[2 * row + 1] = value == null ? -1 : width;
    if (value == null && !type.isRequired) continue;
    const digits = value == null ? undefined : (store(value) as number | bigint | undefined);
    if (digits === undefined) return undefined;
    writeBigEndian(BigInt(digits), bytes, i * width, (i + 1) * width);
  }
  return { bytes, places };
}

/** As `int96Bytes`, of `timeValue`s. */
function int96Of(times: Float64Array, rows: Int32Array): ByteStrings {
  const [words, places] = [new Int32Array(3 * rows.length), new Int32Array(2 * (rows.at(-1)! + 1))];
  const epoch = Number(EPOCH_DAY);
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    const ms = Math.floor(times[row]!);
    const day = Math.floor(ms / DAY_MS);
    const nanos = (ms - day * DAY_MS) * 1e6 + microsOf(times[row]!) * 1000;
    words[3 * i] = nanos;
    words[3 * i + 1] = nanos / 2 ** 32;
    words[3 * i + 2] = day + epoch;
    places[2 * row] = INT96_BYTES * i;
    places[2 * row + 1] = Number.isNaN(ms) ? -1 : INT96_BYTES;
  }
  return { bytes: new Uint8Array(words.buffer), places };
}
