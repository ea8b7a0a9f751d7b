/**
 * Keeps the memory of a thread's finished vectors for its next ones. New memory would cost page
 * faults, and a full garbage collection for each 64 MB.
 */

import { KeyTable } from "../../../../base/bytes/key-table.ts";
import { KIB, MIB } from "../../../../base/limits.ts";
import { BatchKeyTable } from "../../../../kernels/batch-key-table.ts";

/** The second limit bounds the search for a buffer that fits. */
const [SPARE_BYTES_MAX, SPARES_MAX] = [24 * MIB, 512];
/** Smaller ones are cheap to make. */
const BUFFER_BYTES_MIN = KIB;

/** The oldest comes first. */
const spare: ArrayBuffer[] = [];
let spareBytes = 0;

/** At least so many bytes, and a multiple of 8. They may hold anything. */
export function takeSpare(bytes: number): ArrayBuffer {
  const fits = ({ byteLength }: ArrayBuffer) => byteLength >= bytes && byteLength < 1.5 * bytes;
  const at = bytes < BUFFER_BYTES_MIN ? -1 : spare.findLastIndex(fits);
  // The next request is often a little larger.
  if (at < 0) return new ArrayBuffer(8 * Math.ceil((bytes + bytes / 16) / 8));
  spareBytes -= spare[at]!.byteLength;
  return spare.splice(at, 1)[0]!;
}

/** Nothing may use the buffer afterwards. */
export function keepSpare(buffer: ArrayBuffer): void {
  if (buffer.byteLength < BUFFER_BYTES_MIN) return;
  spare.push(buffer);
  spareBytes += buffer.byteLength;
  while (spareBytes > SPARE_BYTES_MAX || spare.length > SPARES_MAX)
    spareBytes -= spare.shift()!.byteLength;
}

/** An index has two tables. */
const [SPARE_TABLES_MAX, TABLE_BYTES_MAX] = [2, 16 * MIB];
const tables: BatchKeyTable[] = [];

/** An empty one. */
export function takeSpareTable(): BatchKeyTable {
  return tables.shift() ?? new BatchKeyTable();
}

export function keepSpareTable(table: BatchKeyTable): void {
  if (tables.length === SPARE_TABLES_MAX || table.heldBytes > TABLE_BYTES_MAX) return;
  table.clear();
  tables.push(table);
}

/** A `TextStore` bounds each to a few hundred KB. */
const SPARE_DICTIONARIES_MAX = 32;
const dictionaries: KeyTable[] = [];

/** An empty table for the dictionary of a `TextStore`. */
export function takeSpareDictionary(): KeyTable {
  return dictionaries.pop() ?? new KeyTable();
}

export function keepSpareDictionary(table: KeyTable): void {
  if (dictionaries.length === SPARE_DICTIONARIES_MAX) return;
  table.clear();
  dictionaries.push(table);
}
