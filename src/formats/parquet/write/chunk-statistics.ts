/**
 * Finds the least and the greatest value of a chunk, by which readers skip row groups. The values
 * have the layout of `cells.ts`.
 */

import type { SchemaElement, Statistics } from "hyparquet";
import { viewOf } from "../../../base/bytes/byte-views.ts";
import { kernelOf, type Room } from "../../../kernels/page-memory.ts";
import { decimalText } from "../values/numbers.ts";
import { CELL_BYTES, isBinary, LENGTH_BYTES } from "./cells.ts";

type Bound = number | bigint | Uint8Array;

/** Longer bounds would make the footer large. */
const BOUND_BYTES_MAX = 4096;

/** Undefined if the chunk states none. Readers would skip a NaN, which they sort last. */
export function boundsOf(
  values: Buffer,
  element: SchemaElement,
  room: Room,
): Statistics | undefined {
  const { type } = element;
  if (values.length === 0) return undefined;
  const form = isBinary(type) ? "text" : type === "DOUBLE" || type === "FLOAT" ? "float" : "whole";
  const cellAt = (at: number): Bound => {
    if (form === "float") return values.readDoubleLE(at);
    if (form === "whole") return values.readBigInt64LE(at);
    return values.subarray(at + LENGTH_BYTES, at + LENGTH_BYTES + values.readInt32LE(at));
  };
  const found = room.int32s(2);
  const start = values.byteOffset;
  const isSigned = form === "text" && element.converted_type === "DECIMAL";
  const kernel = isSigned ? undefined : kernelOf(values, found);
  const areFound = kernel?.[`${form}Bounds`](start, start + values.length, found.byteOffset);
  if (areFound === 0) return undefined;
  const bounds = isSigned
    ? signedBounds(values).map(cellAt)
    : areFound
      ? Array.from(found, (at) => cellAt(at - start))
      : findPlainly(values.length, cellAt);
  if (bounds === undefined) return undefined;
  const [least, greatest] = bounds as [Bound, Bound];
  if (least instanceof Uint8Array && greatest instanceof Uint8Array) {
    if (Math.max(least.length, greatest.length) > BOUND_BYTES_MAX) return undefined;
    return logicalBounds(element, new Uint8Array(least), new Uint8Array(greatest));
  }
  if (type === "INT64") return logicalBounds(element, least, greatest);
  // The format asks for these signs of zero.
  return logicalBounds(element, Number(least) || -0, Number(greatest) || 0);
}

type Stated = NonNullable<Statistics["min_value"]>;

/**
 * Takes bounds in the order of signed numbers or unsigned bytes. Returns them as the library needs
 * them, if they also hold in the order of the logical type.
 */
function logicalBounds(
  element: SchemaElement,
  least: Stated,
  greatest: Stated,
): Statistics | undefined {
  const { type, logical_type: logical, converted_type: converted } = element;
  if (type === "INT96" || converted === "INTERVAL" || /^(FLOAT16|GEO)/.test(logical?.type ?? ""))
    return undefined;
  if (converted?.startsWith("UINT") && Number(least) < 0 && Number(greatest) >= 0) return undefined;
  if (converted !== "DECIMAL") return { min_value: least, max_value: greatest };
  const unscaled = (bound: Stated) =>
    BigInt(bound instanceof Uint8Array ? decimalText(Buffer.from(bound), 0) : (bound as number));
  const [min_value, max_value] = [unscaled(least), unscaled(greatest)];
  // As bytes, negative decimals come after the others.
  return min_value <= max_value ? { min_value, max_value } : undefined;
}

/** The offsets of the least and the greatest of big-endian integers of one width. */
function signedBounds(values: Buffer): number[] {
  const [view, stride] = [viewOf(values), LENGTH_BYTES + values.readInt32LE()];
  let [least, greatest] = [0, 0];
  for (let at = stride; at < values.length; at += stride) {
    if (compareSigned(view, stride, at, least) < 0) least = at;
    else if (compareSigned(view, stride, at, greatest) > 0) greatest = at;
  }
  return [least, greatest];
}

function compareSigned(view: DataView, stride: number, a: number, b: number): number {
  // The last word may overlap the one before, whose bytes are equal.
  for (let i = LENGTH_BYTES; i < stride; i += 4) {
    const at = Math.min(i, stride - 4);
    const one = view.getInt32(a + at);
    const other = view.getInt32(b + at);
    if (one === other) continue;
    return (i === LENGTH_BYTES ? one < other : one >>> 0 < other >>> 0) ? -1 : 1;
  }
  return 0;
}

function findPlainly(end: number, cellAt: (at: number) => Bound): Bound[] | undefined {
  const isLess = (a: Bound, b: Bound) => (a instanceof Buffer ? a.compare(b as Buffer) < 0 : a < b);
  let least = cellAt(0);
  let greatest = least;
  for (let at = 0; at < end;) {
    const value = cellAt(at);
    if (Number.isNaN(value)) return undefined;
    if (isLess(value, least)) least = value;
    if (isLess(greatest, value)) greatest = value;
    at += value instanceof Uint8Array ? LENGTH_BYTES + value.length : CELL_BYTES;
  }
  return [least, greatest];
}
