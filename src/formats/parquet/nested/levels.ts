/**
 * The loops that find rows, lists and structs in the levels of a leaf (Dremel, VLDB 2010, section
 * 4). Most have no branch, since the lengths of lists cannot be predicted.
 */

import { BATCH_ROWS_MAX } from "../../../api/batch.ts";
import { bytesOf } from "../../../base/bytes/copy-bytes.ts";
import { kernelOf } from "../../../kernels/page-memory.ts";
import { countOf } from "../pages/data-page.ts";
import type { SchemaNode } from "../parquet-schema.ts";
import type { Entries } from "./leaf-cursor.ts";

/**
 * The levels of a repeated field, or those of the root. Each occurrence is a row of its columns.
 */
export type Depth = Pick<SchemaNode, "repetition" | "definition">;

export interface Levels {
  readonly repetitions: Int32Array;
  readonly definitions: Int32Array;
}

/** With the entry that begins the next row. */
export const ENTRIES_MAX: number = BATCH_ROWS_MAX + 1;
/** Above the definition level of any field. */
const DEFINED = 2 ** 20;

let usual: Levels | undefined;

/** Adds the levels that a page does not store. */
export function levelsOf({ length, repetitions, definitions }: Entries): Levels {
  usual ??= {
    repetitions: new Int32Array(ENTRIES_MAX),
    definitions: new Int32Array(ENTRIES_MAX).fill(DEFINED),
  };
  return {
    repetitions: repetitions ?? usual.repetitions.subarray(0, length),
    definitions: definitions ?? usual.definitions.subarray(0, length),
  };
}

/** Finds up to `rowsMax` rows after which another begins, and the first entry of each. */
export function findRows({ repetitions }: Levels, rowsMax: number, starts: Int32Array): number {
  const kernel = kernelOf(repetitions, starts);
  if (kernel)
    return kernel.findRows(repetitions.byteOffset, repetitions.length, rowsMax, starts.byteOffset);
  let rows = 0;
  for (let entry = 1; entry < repetitions.length && rows < rowsMax; entry++) {
    starts[rows + 1] = entry;
    rows += (repetitions[entry]! - 1) >>> 31;
  }
  return rows;
}

/**
 * Writes two numbers for each list: the items before it, and the level of its first entry. It
 * writes one pair too many. Returns the number of items; -1 if a list also has other entries,
 * or an empty one has several.
 */
export function findLists(
  { repetitions, definitions }: Levels,
  { repetition, definition }: Depth,
  itemLevel: number,
  places: Int32Array,
): number {
  let items = 0;
  let misfits = 0;
  for (let entry = 0, at = 0, wasItem = 0, wasEmpty = 0; entry < repetitions.length; entry++) {
    const depth = repetitions[entry]! - repetition;
    const level = definitions[entry]!;
    const begins = (depth - 1) >>> 31;
    const isItem = (itemLevel - 1 - level) >>> 31;
    places[at] = items;
    places[at + 1] = level;
    at += (begins & ((definition - 1 - level) >>> 31)) << 1;
    items += isItem & ((depth - 2) >>> 31);
    const isEmpty = ((itemLevel - 2 - level) >>> 31) ^ isItem;
    misfits |= ((isItem ^ wasItem) | ((isEmpty | wasEmpty) & ((depth - 2) >>> 31))) & ~begins;
    wasItem = isItem;
    wasEmpty = isEmpty;
  }
  return misfits === 0 ? items : -1;
}

/**
 * The same for the only list of each row, if its items have no lists. It looks only at the first
 * entry of each. `starts` has these, and that of the next row. It also returns -1 if a missing list
 * has several entries.
 */
export function findRowLists(
  { definitions }: Levels,
  starts: Int32Array,
  itemLevel: number,
  places: Int32Array,
): number {
  const first = starts[0]!;
  let others = 0;
  let misfits = 0;
  for (let row = 0; row < starts.length - 1; row++) {
    const entry = starts[row]! - first;
    const level = definitions[entry]!;
    const isOther = (level - itemLevel) >>> 31;
    places[2 * row] = entry - others;
    places[2 * row + 1] = level;
    others += isOther;
    misfits |= (starts[row + 1]! - starts[row]! - 1) & -isOther;
  }
  let counted = 0;
  for (let level = 0; level < itemLevel && definitions[0] !== DEFINED; level++)
    counted += countOf(definitions, level, definitions.length);
  return misfits === 0 && counted === others ? definitions.length - others : -1;
}

/** Turns these pairs into the `places` of `Items`. Returns the number of missing lists. */
export function placeLists(
  places: Int32Array,
  count: number,
  items: number,
  itemLevel: number,
): number {
  let missing = 0;
  places[2 * count] = items;
  for (let at = 0; at < 2 * count; at += 2) {
    const lacks = (places[at + 1]! - itemLevel + 1) >>> 31;
    places[at + 1] = places[at + 2]! - places[at]! - lacks;
    missing += lacks;
  }
  return missing;
}

/** Writes `InnerColumns.present`, and one number too many. Returns how many structs are there. */
export function findStructs(
  { repetitions, definitions }: Levels,
  { repetition, definition }: Depth,
  structLevel: number,
  present: Int32Array,
): number {
  let count = 0;
  for (let entry = 0, at = 0; entry < repetitions.length; entry++) {
    const begins = (repetitions[entry]! - repetition - 1) >>> 31;
    const level = definitions[entry]!;
    present[at] = level - structLevel;
    at += begins & ((definition - 1 - level) >>> 31);
    count += begins & ((structLevel - 1 - level) >>> 31);
  }
  return count;
}

/** Whether two leaves of a struct agree on the lists around it, and on where it is missing. */
export function agree(one: Levels, other: Levels, { repetition, definition }: Depth): boolean {
  const [a, b] = [one.repetitions, other.repetitions];
  if (areEqual(a, b) && areEqual(one.definitions, other.definitions)) return true;
  for (let i = 0, j = 0; ; i++, j++) {
    while (i < a.length && a[i]! > repetition) i++;
    while (j < b.length && b[j]! > repetition) j++;
    if (i === a.length || j === b.length) return i === a.length && j === b.length;
    const level = Math.min(one.definitions[i]!, definition);
    if (a[i] !== b[j] || level !== Math.min(other.definitions[j]!, definition)) return false;
  }
}

function areEqual(one: Int32Array, other: Int32Array): boolean {
  return Buffer.compare(bytesOf(one), bytesOf(other)) === 0;
}
