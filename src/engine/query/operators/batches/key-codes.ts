/**
 * Finds the groups of rows without writing and hashing each key. If the keys have small codes
 * (`key-digits.ts`), a list has the table's entry for each, and only a code that is not in the list
 * yet is looked up. Otherwise, if the input is clustered by its keys, only the first row of each
 * run of equal keys is.
 */

import { clearBytes } from "../../../../base/bytes/copy-bytes.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { code } from "../../../../kernels/generated/codes.ts";
import type { GroupTable } from "../../../../kernels/group-table.ts";
import { LIST } from "../../../../kernels/row-lists.ts";
import { KeyDigits } from "./key-digits.ts";
import type { RowBytes, RowPart, RowPlan } from "./row-bytes.ts";

type Kernel = (...numbers: number[]) => number;
type Functions = Record<
  | ("findEntries" | "learnEntries" | "readAhead")
  | ("markNumbers" | "markIndices" | "listRuns" | "spreadEntries"),
  Kernel
>;

/** Entries of more bytes do not stay in the processor's caches. */
const CACHED_BYTES = 128 * 1024;
/** Writing and looking up keys leaves these lists alone. */
const [CODES, MISSED_CODES, MISSED_ROWS] = [LIST.groupEnds, LIST.keyEnds, LIST.partitions];
/** With more runs for each row, so many slices are not searched for runs. */
const [RUNS_SHARE_MAX, REST_SLICES] = [0.7, 32];

/** To clear a longer list would cost more than to look up the keys of the rows that use it. */
const CODES_PER_ROW_MAX = 32;
const CLEARED_CODES_MAX = 2 ** 18;
/** After a batch without codes, so many are not searched for any. */
const REST_BATCHES = 3;

export interface Finder {
  /** The most rows that `find` takes. */
  readonly rowsMax: number;
  /**
   * Looks up the keys of the rows at the address `first`, and writes `LIST.entries`. New groups get
   * their entries in the order of their first rows.
   */
  readonly find: (first: number, count: number) => void;
}

export class KeyCodes {
  readonly #table: GroupTable;
  readonly #rows: RowBytes;
  readonly #functions: Functions;
  readonly #digits: KeyDigits;
  /** How many codes may still be cleared. Each row that comes adds some. */
  #credit = 0;
  #uncodedBatches = 0;
  /** The table's `clears` when the list was begun; -1 if the list is not valid. */
  #clears = -1;
  #resting = 0;

  constructor(table: GroupTable, rows: RowBytes) {
    this.#table = table;
    this.#rows = rows;
    this.#digits = new KeyDigits(rows, table.codesMax);
    this.#functions = rows.memory.kernel<Functions>(code)!;
  }

  /** For the batch that was entered. Undefined if kernels cannot write these keys. */
  finder(parts: readonly RowPart[]): Finder | undefined {
    const hasCodes = this.#hasCodes(parts);
    const keys = this.#rows.plan(parts, hasCodes && this.#digits.isLasting);
    if (keys === undefined) return undefined;
    const find = hasCodes ? this.#find.bind(this, keys) : this.#hashing(parts, keys);
    return { rowsMax: keys.rowsMax, find };
  }

  #hashing(parts: readonly RowPart[], keys: RowPlan): Finder["find"] {
    const mayHaveRuns = parts.every((it, index) => it instanceof Uint8Array || keys.columns[index]);
    return (first, count) => {
      if (mayHaveRuns && this.#resting-- <= 0) return this.#findRuns(parts, keys, first, count);
      keys.write(first, count);
      this.#table.lookUp(count);
    };
  }

  #findRuns(parts: readonly RowPart[], keys: RowPlan, first: number, count: number): void {
    const [functions, marks, firstRows] = [this.#functions, CODES, MISSED_ROWS];
    clearBytes(this.#rows.bytes, marks, marks + 4 * count);
    this.#rows.words[marks / 4] = 1;
    for (let index = 0; index < parts.length; index++) {
      const part = parts[index]!;
      if (typeof part !== "object" || !("column" in part)) continue;
      const mark = part.column.kind === "text" ? functions.markIndices : functions.markNumbers;
      mark(count, first, keys.columns[index]!, marks);
    }
    const runs = functions.listRuns(count, first, marks, firstRows);
    keys.write(firstRows, runs);
    this.#table.lookUp(runs);
    this.#table.keys += count - runs;
    functions.spreadEntries(count, runs, marks, LIST.entries);
    this.#resting = runs > RUNS_SHARE_MAX * count ? REST_SLICES : 0;
  }

  #hasCodes(parts: readonly RowPart[]): boolean {
    const [table, digits] = [this.#table, this.#digits];
    const earned = CODES_PER_ROW_MAX * this.#rows.count;
    this.#credit += earned;
    if (table.combinesLittle || this.#uncodedBatches-- > 0) return false;
    if (!digits.take(parts)) {
      this.#uncodedBatches = this.#clears < 0 ? REST_BATCHES : 0;
      this.#clears = -1;
      return false;
    }
    if (digits.hasChanged) this.#clears = -1;
    // A table that is emptied again and again would have a long list cleared each time.
    const isLasting = digits.isLasting && table.clears <= 1;
    return (
      this.#clears === table.clears ||
      digits.size <= (isLasting ? this.#credit : Math.min(earned, CLEARED_CODES_MAX))
    );
  }

  #find(keys: RowPlan, first: number, count: number): void {
    const [table, functions, { size }] = [this.#table, this.#functions, this.#digits];
    this.#digits.write(count, first, CODES);
    if (this.#clears !== table.clears) {
      clearBytes(this.#rows.bytes, table.codes, table.codes + 4 * size);
      this.#credit -= size;
    }
    this.#clears = table.clears;
    noteFastPath("key codes", count);
    const lists = [count, first, CODES, table.codes, LIST.entries, MISSED_ROWS, MISSED_CODES];
    const misses = functions.findEntries(...lists);
    table.keys += count - misses;
    if (misses > 0) {
      keys.write(MISSED_ROWS, misses);
      table.lookUp(misses);
      functions.learnEntries(misses, MISSED_CODES, table.codes, LIST.entries);
      functions.findEntries(...lists);
    }
    if (table.statesBytes > 0 && table.end - table.first > CACHED_BYTES)
      functions.readAhead(count, LIST.entries, table.statesBytes);
  }
}
