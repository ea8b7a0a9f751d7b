/** Gives the strings of a batch a dictionary, so that a store looks each one up only once. */

import { BATCH_ROWS_MAX } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { MIB } from "../../../../base/limits.ts";
import { BatchKeyTable } from "../../../../kernels/batch-key-table.ts";
import type { Texts } from "../batches/gather.ts";

/** The table keeps its memory. */
const BYTES_MAX = MIB;

const table = new BatchKeyTable();
const codes = new Int32Array(BATCH_ROWS_MAX);
const ends = new Int32Array(BATCH_ROWS_MAX);
const present = new Int32Array(BATCH_ROWS_MAX);
/** It takes the code 0, which stands for a missing string. No string has this byte. */
const MISSING = Uint8Array.of(0xff);

/** For a column without codes. Valid until the next call; undefined if the strings are long. */
export function withDictionary({ bytes, places }: Texts, rows: Int32Array): Texts | undefined {
  const count = rows.at(-1)! < BATCH_ROWS_MAX ? listPresent(places, rows) : -1;
  if (count < 0) return undefined;
  table.clear();
  table.add(MISSING, 1);
  table.addAll({ bytes, starts: codes, ends }, present.subarray(0, count), codes);
  const entries = new Int32Array(2 * table.count);
  for (let code = 0; code < table.count; code++) {
    entries[2 * code] = table.startOf(code);
    entries[2 * code + 1] = code === 0 ? -1 : table.startOf(code + 1) - table.startOf(code);
  }
  noteFastPath("batch dictionary", rows.length);
  return { bytes: table.keys.bytes, places: entries, codes };
}

/** Puts their starts in `codes`. Returns their number, or -1 if they have too many bytes. */
function listPresent(places: Int32Array, rows: Int32Array): number {
  let count = 0;
  let bytes = 0;
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    const length = places[2 * row + 1]!;
    codes[row] = places[2 * row]! & ~(length >> 31);
    ends[row] = codes[row]! + length;
    present[count] = row;
    count += ~length >>> 31;
    bytes += length;
  }
  return bytes > BYTES_MAX ? -1 : count;
}
