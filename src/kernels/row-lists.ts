/**
 * Where kernels keep a slice of rows while they write it as bytes and look up its keys.
 *
 *     scratch   [lists with a number for each row][constants][the slots of the rows][staged bytes]
 */

import { ROWS_SCRATCH } from "./scratch.ts";

/** So many rows are written at once. Their slots stay in the processor's caches. */
export const SLICE_ROWS = 2048;
/** The addresses of lists with a number for each row of a slice. The first four are borders. */
export const LIST: Readonly<Record<ListName, List>> = {
  ...{ starts: list(0), groupEnds: list(1), keyEnds: list(2), ends: list(3) },
  ...{ hashes: list(4), entries: list(5), chosen: list(6), partitions: list(7) },
};
type ListName =
  ("starts" | "groupEnds" | "keyEnds" | "ends") | ("hashes" | "entries" | "chosen" | "partitions");
export type List = number;

/** Four doubles for each row of a slice. */
export const RESTS: number = ROWS_SCRATCH.offset + 32 * SLICE_ROWS;
export const CONSTANTS: number = RESTS + 32 * SLICE_ROWS;
export const CONSTANTS_BYTES: number = 16 * 1024;
export const SLOTS: number = CONSTANTS + CONSTANTS_BYTES;
export const SLOTS_BYTES: number = 256 * 1024;

/** Bytes that JavaScript hands to the next call of a kernel. */
export const STAGED: number = SLOTS + SLOTS_BYTES + 64;
export const STAGED_BYTES: number = 512 * 1024;

function list(index: number): List {
  return ROWS_SCRATCH.offset + 4 * SLICE_ROWS * index;
}
