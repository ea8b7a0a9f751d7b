/** Gives the strings of batches a dictionary, so that each one is looked up or parsed only once. */

import { BATCH_ROWS_MAX, type TextColumn } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { MIB } from "../../../../base/limits.ts";
import { BatchKeyTable } from "../../../../kernels/batch-key-table.ts";
import type { Texts } from "./gather.ts";

/** The table of `withDictionary` keeps its memory. */
const BATCH_BYTES_MAX = MIB;

const batchTable = new BatchKeyTable();
const batchCodes = new Int32Array(BATCH_ROWS_MAX);
const ends = new Int32Array(BATCH_ROWS_MAX);
const present = new Int32Array(BATCH_ROWS_MAX);
/** It takes the code 0, which stands for a missing string. No string has this byte. */
const MISSING = Uint8Array.of(0xff);

/** For a column without codes. Valid until the next call; undefined if the strings are long. */
export function withDictionary(texts: Texts, rows: Int32Array): Texts | undefined {
  batchTable.clear();
  if (!addTexts(batchTable, texts, rows, batchCodes, BATCH_BYTES_MAX)) return undefined;
  const places = new Int32Array(2 * batchTable.count);
  listEntries(batchTable, 0, places);
  noteFastPath("batch dictionary", rows.length);
  return { bytes: batchTable.keys.bytes, places, codes: batchCodes };
}

/** A dictionary with at most so many has memos. One of repeated strings then starts anew. */
export const ENTRIES_MAX = 65_536;
export const BYTES_MAX: number = 4 * MIB;
/** Longer strings rarely repeat. */
export const TEXT_BYTES_MAX = 256;
const ROWS_MIN = 256;
/** Hashing pays if there are so many rows for each new string. */
const ROWS_PER_ENTRY_MIN = 4;
/** After so many rows that were hashed in vain, it pauses for `PAUSE` times as many. */
const [TRIAL_ROWS, PAUSE] = [32_768, 64];

/** Decides whether strings repeat enough to be hashed. */
export class Repeats {
  isPaused = false;
  /** The rows that may be hashed in vain. */
  #credit = TRIAL_ROWS;

  /** Takes the next rows, and how many of their strings were new. Returns whether that has paid. */
  note(rows: number, added: number): boolean {
    const hasPaid = !this.isPaused && ROWS_PER_ENTRY_MIN * added <= rows;
    const gain = hasPaid ? 1 : this.isPaused ? 1 / PAUSE : -1;
    this.#credit = Math.min(TRIAL_ROWS, this.#credit + gain * rows);
    this.isPaused = this.#credit < (this.isPaused ? TRIAL_ROWS : 0);
    return hasPaid;
  }
}

/**
 * Codes one column of many batches, while its strings repeat. Entries keep their codes, and new
 * ones fill the room in `places`. So the column serves one loop, and must not be passed on. Its
 * bytes may, since they are never overwritten.
 */
export class RepeatedTexts {
  #table = new BatchKeyTable();
  #codes: Int32Array | undefined;
  #places: Int32Array | undefined;
  readonly #repeats = new Repeats();

  /** For these rows of a column without codes. It gives the column itself unless codes pay. */
  coded(column: TextColumn, rows: Int32Array): TextColumn {
    if (rows.length < ROWS_MIN) return column;
    const added = this.#repeats.isPaused ? Infinity : this.#add(column, rows);
    if (!this.#repeats.note(rows.length, added)) return column;
    noteFastPath("repeated texts", rows.length);
    const [bytes, at] = [this.#table.keys.written(), (row: number) => column.at(row)];
    return { kind: "text", bytes, places: this.#places!, codes: this.#codes, at };
  }

  /** Returns how many strings are new. It is infinite if they are too long. */
  #add(column: TextColumn, rows: Int32Array): number {
    if (this.#table.count + rows.length > ENTRIES_MAX || this.#table.keys.position > BYTES_MAX)
      this.#table = new BatchKeyTable();
    const table = this.#table;
    const known = table.count;
    this.#codes ??= new Int32Array(BATCH_ROWS_MAX);
    if (!addTexts(table, column, rows, this.#codes, TEXT_BYTES_MAX * rows.length)) return Infinity;
    if (known === 0) this.#places = new Int32Array(2 * ENTRIES_MAX);
    listEntries(table, known, this.#places!);
    return table.count - known;
  }
}

/** False if the strings have more than `bytesMax` bytes. */
function addTexts(
  table: BatchKeyTable,
  { bytes, places }: Texts,
  rows: Int32Array,
  codes: Int32Array,
  bytesMax: number,
): boolean {
  const count = rows.at(-1)! < BATCH_ROWS_MAX ? listPresent(places, rows, codes, bytesMax) : -1;
  if (count < 0) return false;
  if (table.count === 0) table.add(MISSING, 1);
  table.addAll({ bytes, starts: codes, ends }, present.subarray(0, count), codes);
  return true;
}

function listEntries(table: BatchKeyTable, first: number, places: Int32Array): void {
  for (let code = first; code < table.count; code++) {
    places[2 * code] = table.startOf(code);
    places[2 * code + 1] = code === 0 ? -1 : table.startOf(code + 1) - table.startOf(code);
  }
}

/** Puts their starts in `codes`. Returns their number, or -1 if they have too many bytes. */
function listPresent(
  places: Int32Array,
  rows: Int32Array,
  codes: Int32Array,
  bytesMax: number,
): number {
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
  return bytes > bytesMax ? -1 : count;
}
