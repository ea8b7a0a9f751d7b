/**
 * Finds the least and the greatest value of a chunk, by which readers skip row groups. The values
 * have the layout of `cells.ts`.
 */

import type { SchemaElement } from "hyparquet";
import { kernelOf, type Room } from "../../../kernels/page-memory.ts";
import { CELL_BYTES, LENGTH_BYTES } from "./cells.ts";

type Bound = number | bigint | Uint8Array;

/** Longer bounds would make the footer large. */
const BOUND_BYTES_MAX = 4096;

/** Undefined if the chunk states none. Readers would skip a NaN, which they sort last. */
export function boundsOf(
  values: Buffer,
  type: SchemaElement["type"],
  room: Room,
): { min_value: Bound; max_value: Bound } | undefined {
  if (values.length === 0) return undefined;
  const form =
    type === "BYTE_ARRAY" ? "text" : type === "DOUBLE" || type === "FLOAT" ? "float" : "whole";
  const cellAt = (at: number): Bound => {
    if (form === "float") return values.readDoubleLE(at);
    if (form === "whole") return values.readBigInt64LE(at);
    return values.subarray(at + LENGTH_BYTES, at + LENGTH_BYTES + values.readInt32LE(at));
  };
  const found = room.int32s(2);
  const start = values.byteOffset;
  const areFound = kernelOf(values, found)?.[`${form}Bounds`](
    start,
    start + values.length,
    found.byteOffset,
  );
  if (areFound === 0) return undefined;
  const bounds = areFound
    ? Array.from(found, (at) => cellAt(at - start))
    : findPlainly(values.length, cellAt);
  if (bounds === undefined) return undefined;
  const [least, greatest] = bounds as [Bound, Bound];
  if (least instanceof Uint8Array && greatest instanceof Uint8Array) {
    if (Math.max(least.length, greatest.length) > BOUND_BYTES_MAX) return undefined;
    return { min_value: new Uint8Array(least), max_value: new Uint8Array(greatest) };
  }
  if (type === "INT64") return { min_value: least, max_value: greatest };
  // The format asks for these signs of zero.
  return { min_value: Number(least) || -0, max_value: Number(greatest) || 0 };
}

function findPlainly(end: number, cellAt: (at: number) => Bound): Bound[] | undefined {
  const isLess = (a: Bound, b: Bound) => (a instanceof Buffer ? a.compare(b as Buffer) < 0 : a < b);
  let least = cellAt(0);
  let greatest = least;
  for (let at = 0; at < end; ) {
    const value = cellAt(at);
    if (Number.isNaN(value)) return undefined;
    if (isLess(value, least)) least = value;
    if (isLess(greatest, value)) greatest = value;
    at += value instanceof Uint8Array ? LENGTH_BYTES + value.length : CELL_BYTES;
  }
  return [least, greatest];
}
