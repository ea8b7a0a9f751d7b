/**
 * Divides the scratch area at the start of a slot's memory among the WebAssembly kernels. Each
 * kernel has its own range, because several are in use at the same time: words are found while
 * records are collected, and a run is written while others are merged. Pages that nobody writes
 * cost nothing.
 */

import { PARTITIONS_MAX } from "../base/limits.ts";

const KIB = 1024;
const PAGE = 64 * KIB;

/** A kernel's area, as offsets in the memory. */
export interface Scratch {
  readonly offset: number;
  readonly bytes: number;
}

let end = PAGE;

function area(kib: number): Scratch {
  const offset = end;
  end += kib * KIB;
  return { offset, bytes: kib * KIB };
}

export const WORDS_SCRATCH: Scratch = area(512);
export const KEYS_SCRATCH: Scratch = area(1024);
export const DISTINCT_SCRATCH: Scratch = area(9856);
export const SORT_SCRATCH: Scratch = area(256);
/** Two 32-bit numbers for each partition. */
export const PARTITIONS_SCRATCH: Scratch = area(Math.ceil((PARTITIONS_MAX * 8) / PAGE) * 64);
export const RUN_SCRATCH: Scratch = area(1024);
export const CHECKSUM_SCRATCH: Scratch = area(64);
/** A piece of a block that lies outside of this memory. */
export const CHECKSUM_COPY_SCRATCH: Scratch = area(128);
export const MERGE_SCRATCH: Scratch = area(512);
export const FOLD_SCRATCH: Scratch = area(64);
export const SEARCH_SCRATCH: Scratch = area(256);
export const CSV_SCRATCH: Scratch = area(320);
/** The columns of a batch of CSV. */
export const CSV_COLUMNS_SCRATCH: Scratch = area(1536);
/** The templates of its cells. */
export const CELL_TEMPLATES_SCRATCH: Scratch = area(128);
/** The places of a batch of lines. */
export const LINE_PLACES_SCRATCH: Scratch = area(64);
/** The texts of a column, while they are decoded. */
export const GATHERED_TEXTS_SCRATCH: Scratch = area(128);
/** The short texts of which single records have had the strings. */
export const INTERNED_TEXTS_SCRATCH: Scratch = area(768);
/** The bytes of a batch's rows, and lists with a number for each row. */
export const ROWS_SCRATCH: Scratch = area(1024);
/** Columns that a reader has outside of this memory; dictionaries come last. */
export const COLUMNS_SCRATCH: Scratch = area(16384);
export const DICTIONARIES_SCRATCH: Scratch = area(8192);
/** The copies of `staging.ts`: arrays for one call, and the tables of joins. */
export const STAGED_ARRAYS_SCRATCH: Scratch = area(8192 + 1024);
export const STAGED_TABLES_SCRATCH: Scratch = area(4096);
/** The packs of a hash shuffle, one for each bucket. */
export const PACKS_SCRATCH: Scratch = area(8192 + 192);
/** Three lists with a number for each record that a reduce task has in memory. */
export const WHOLE_GROUPS_SCRATCH: Scratch = area(3 * 36);
/** The lines of CSV or NDJSON that are written from a batch. */
export const WRITTEN_LINES_SCRATCH: Scratch = area(512);
export const JSON_SCRATCH: Scratch = area(1152);
/** The columns of a batch of NDJSON. */
export const JSON_COLUMNS_SCRATCH: Scratch = area(8192);
/** The texts that a function gives to `JSON.parse`, their cells, and the columns of these. */
export const PARSED_TEXTS_SCRATCH: Scratch = area(10_240);
/** What is read from a script's pipe, after the rest of its last line. */
export const SCRIPT_OUTPUT_SCRATCH: Scratch = area(128);
/** A block of a part with a script's lines, which may end with the longest of them. */
export const PART_LINES_SCRATCH: Scratch = area(1024 + 192);
/** Lines that a script has written, and the ends and the partition of each. */
export const LINES_SCRATCH: Scratch = area(128);
export const LINE_ENDS_SCRATCH: Scratch = area(8 * 128 + 64);
export const LINE_PARTITIONS_SCRATCH: Scratch = area(4 * 128);

/** The size of the whole scratch area, a multiple of 64 KiB. */
export const SCRATCH_BYTES: number = Math.ceil(end / PAGE) * PAGE;
