/**
 * Finds the groups of rows without writing and hashing each key. If all columns of a key are codes
 * of a dictionary or small whole numbers, they make one small number, and a list has the table's
 * entry for each. Only a number that is not in the list yet is looked up. Otherwise, if the input
 * is clustered by its keys, only the first row of each run of equal keys is.
 */

import { clearBytes } from "../../../../base/bytes/copy-bytes.ts";
import { code } from "../../../../kernels/generated/codes.ts";
import type { GroupTable } from "../../../../kernels/group-table.ts";
import { LIST, RESTS } from "../../../../kernels/row-lists.ts";
import type { RowBytes, RowPart, RowPlan } from "./row-bytes.ts";

type Kernel = (...numbers: number[]) => number;
type Functions = Record<
  | ("bitsOf" | "addNumbers" | "addIndices" | "findEntries" | "learnEntries" | "readAhead")
  | ("markNumbers" | "markIndices" | "listRuns" | "spreadEntries"),
  Kernel
>;

/** Entries of more bytes do not stay in the processor's caches. */
const CACHED_BYTES = 128 * 1024;
/** Writing and looking up keys leaves these lists alone. */
const [CODES, MISSED_CODES, MISSED_ROWS] = [LIST.groupEnds, LIST.keyEnds, LIST.partitions];
/** With more runs for each row, so many slices are not searched for runs. */
const [RUNS_SHARE_MAX, REST_SLICES] = [0.7, 32];

/** To clear a longer list would cost more than to look up the keys of its first batch. */
const CODES_PER_ROW_MAX = 32;

/** What a part of the keys has to be for the list to hold. */
interface Known {
  /** How many codes it has. */
  readonly size: number;
  /** A dictionary, or the bytes that all keys have. Undefined for numbers. */
  readonly source: Int32Array | Uint8Array | undefined;
}

export class KeyCodes {
  readonly #table: GroupTable;
  readonly #rows: RowBytes;
  readonly #functions: Functions;
  #known: readonly Known[] = [];
  /** The table's `clears` when the list was begun; -1 if the list is not valid. */
  #clears = -1;
  /** Set once a number was no code. Most later ones would be none either. */
  #isOff = false;
  #resting = 0;

  constructor(table: GroupTable, rows: RowBytes) {
    this.#table = table;
    this.#rows = rows;
    this.#functions = rows.memory.kernel<Functions>(code)!;
  }

  /**
   * What looks up the keys of the rows at the address `first`, and writes `LIST.entries`. `keys` is
   * the plan of these parts for the batch that was entered.
   */
  finder(parts: readonly RowPart[], keys: RowPlan): (first: number, count: number) => void {
    if (this.#hasCodes(parts, keys)) return (first, count) => this.#find(keys, first, count);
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

  #hasCodes(parts: readonly RowPart[], keys: RowPlan): boolean {
    if (this.#isOff || this.#table.combinesLittle) return false;
    const known: Known[] = [];
    let [all, isSame] = [1, parts.length === this.#known.length];
    for (let index = 0; index < parts.length; index++) {
      const before = this.#known[index];
      const now = this.#knownOf(parts[index]!, keys.columns[index]!, before);
      if (now === undefined || all * now.size > this.#table.codesMax) return false;
      all *= now.size;
      isSame &&= now === before;
      known.push(now);
    }
    if (!isSame && all > CODES_PER_ROW_MAX * this.#rows.count) return false;
    this.#known = known;
    if (!isSame) this.#clears = -1;
    return true;
  }

  /** `before` itself if that holds; undefined if the part has no codes. */
  #knownOf(part: RowPart, address: number, before: Known | undefined): Known | undefined {
    const source = before?.source;
    if (typeof part === "number") return undefined;
    if (part instanceof Uint8Array) {
      const isSame = source instanceof Uint8Array && Buffer.compare(source, part) === 0;
      return isSame ? before : { size: 1, source: part };
    }
    const { column } = part;
    if (column.kind === "text" && column.codes !== undefined)
      return source === column.places
        ? before
        : { size: column.places.length / 2, source: column.places };
    if (column.kind !== "number") return undefined;
    const bits = this.#functions.bitsOf(this.#rows.count, this.#rows.rows, address, RESTS);
    this.#isOff = bits >>> 0 >= this.#table.codesMax;
    const size = 2 ** (32 - Math.clz32(bits));
    const holds = before !== undefined && source === undefined && size <= before.size;
    return holds ? before : { size, source: undefined };
  }

  #find(keys: RowPlan, first: number, count: number): void {
    const [table, functions, { bytes }] = [this.#table, this.#functions, this.#rows];
    let all = 1;
    clearBytes(bytes, CODES, CODES + 4 * count);
    for (let index = 0; index < this.#known.length; index++) {
      const { size, source } = this.#known[index]!;
      const add = source === undefined ? functions.addNumbers : functions.addIndices;
      if (size > 1) add(count, first, keys.columns[index]!, all, CODES, RESTS);
      all *= size;
    }
    if (this.#clears !== table.clears) clearBytes(bytes, table.codes, table.codes + 4 * all);
    this.#clears = table.clears;
    const lists = [count, first, CODES, table.codes, LIST.entries, MISSED_ROWS, MISSED_CODES];
    const misses = functions.findEntries(...lists);
    table.keys += count - misses;
    if (misses > 0) {
      keys.write(MISSED_ROWS, misses);
      table.lookUp(misses);
      functions.learnEntries(misses, MISSED_CODES, table.codes, LIST.entries);
      functions.findEntries(...lists);
    }
    if (table.end - table.first > CACHED_BYTES)
      functions.readAhead(count, LIST.entries, table.statesBytes);
  }
}
