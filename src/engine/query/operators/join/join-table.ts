/**
 * The build side of a hash join: its records as columns, and an index of their keys. A probe finds
 * row indices, and gathers the columns only for the rows that match.
 */

import {
  BATCH_ROWS_MAX,
  type Batch,
  type Column,
  NO_COLUMN,
  rowRange,
  valueAt,
} from "../../../../api/batch.ts";
import type { JoinKind } from "../../../../api/dataset/nodes.ts";
import { wholeShapes } from "../../../../formats/rows/record-shapes.ts";
import type { SharedValue } from "../../../task/step-code.ts";
import { isFilter } from "../../physical/operators.ts";
import {
  asBatch,
  columnOf,
  columnOfShapes,
  fieldsOf,
  listOf,
  noteOrigins,
  someOf,
} from "../batches/columns.ts";
import { gathered } from "../batches/gathered.ts";
import type { Layout } from "../vectors/store.ts";
import { ReusingBudget } from "../vectors/store.ts";
import { Vector } from "../vectors/vector.ts";
import { CodedMatches } from "./coded-matches.ts";
import { type JoinKeys, joinKeys } from "./join-keys.ts";
import { KeyIndex, type SharedIndex } from "./key-index.ts";
import { KEY_TYPE } from "./key-types.ts";
import { type MatchLists, matchListsOf, paysToList } from "./match-lists.ts";

export interface SharedTable extends SharedValue {
  readonly types: number;
  readonly index: SharedIndex;
  readonly layout: Layout;
  readonly records: unknown;
  readonly items: number;
}

export class JoinTable {
  /** The types of its keys; see `typesOfKey`. */
  types = 0;
  readonly index: KeyIndex;
  readonly records: Vector;
  /** Set once its chains have been followed often. */
  lists: MatchLists | undefined;
  #steps = 0;

  constructor(records: Vector = new Vector(), index: KeyIndex = new KeyIndex(records.budget)) {
    this.index = index;
    this.records = records;
  }

  /** A table that can only be probed. */
  static of(shared: SharedTable): JoinTable {
    const table = new JoinTable(Vector.of(shared.layout));
    table.types = shared.types;
    table.index.adopt(shared.index);
    table.records.adopt(shared.records, table.index.count);
    table.records.budget.bytes = shared.bytes - table.index.finishedBytes;
    table.records.budget.items = shared.items;
    return table;
  }

  /** Copies it to shared memory, once its index is finished. */
  share(): SharedTable {
    const { types, index, records, finishedBytes: bytes } = this;
    const [{ layout }, { items }] = [records, records.budget];
    return { bytes, types, items, layout, index: index.share(), records: records.share() };
  }

  get sizeBytes(): number {
    return this.index.sizeBytes + this.records.budget.bytes;
  }

  /** What it takes once its index is finished. */
  get finishedBytes(): number {
    return this.index.finishedBytes + this.recordBytes;
  }

  /** What its records take, with the strings of a dictionary counted once. */
  get recordBytes(): number {
    return this.records.budget.bytes - this.records.budget.repeatedBytes;
  }

  /** How many of its records a batch holds, with the items of their lists. */
  get rowsPerBatch(): number {
    return Math.min(BATCH_ROWS_MAX, this.records.budget.rowsForItems(this.index.count || 1));
  }

  recordAt(row: number): unknown {
    return this.records.at(row);
  }

  add(keys: JoinKeys, records: Column, rows: Int32Array): void {
    this.types |= keys.allTypes;
    this.index.add(keys, rows);
    this.records.append(records, rows);
  }

  /** Whether a key may have several matches. */
  get repeats(): boolean {
    return this.index.nexts !== undefined;
  }

  /** If it repeats: the first match of a probing row, for which `Probe.firsts` has `found`. */
  firstOf(found: number, _row: number): number {
    return found;
  }

  /** The next row with the same key, or -1. */
  after(row: number): number {
    return this.index.nexts?.[row] ?? -1;
  }

  /** Notes that `after` has given so many rows. */
  noteSteps(steps: number): void {
    const { nexts, count } = this.index;
    this.#steps += steps;
    if (nexts && paysToList(count, this.#steps)) this.lists = matchListsOf(nexts, count);
  }
}

/** Whether a join gives those records of a side that have no match. */
export function keepsUnmatched(how: JoinKind, port: number): boolean {
  return how === "fullJoin" || (port === 0 && how !== "join" && how !== "semiJoin");
}

/** Joins batches of the side `port` with a table. Results are in the order of the probing rows. */
export class Probe {
  /** For each row of the latest batch: its first match, or -1. */
  readonly firsts: Int32Array = new Int32Array(BATCH_ROWS_MAX);
  /** If keys repeat, pairs get rows of their own. For each, this has its row in the batch. */
  readonly origins: Int32Array = new Int32Array(BATCH_ROWS_MAX);
  /** Those of the keys that `find` has got; see `typesOfKey`. */
  types = 0;
  readonly #matches = new Int32Array(BATCH_ROWS_MAX);
  readonly #kept = new Int32Array(BATCH_ROWS_MAX);
  /** Those of the latest pairs. */
  readonly #buffers = new ReusingBudget();
  #keptCount = 0;
  #coded: CodedMatches | undefined;
  readonly #how: JoinKind;
  readonly #port: number;
  /** Where `#expand` goes on: an index among the rows, and the match, if it is not the first. */
  #next = 0;
  #nextMatch = -1;

  constructor(how: JoinKind, port: number) {
    this.#how = how;
    this.#port = port;
  }

  /** The first match of the key in row 0, or -1. */
  findOne(table: JoinTable, key: JoinKeys): number {
    table.index.find(key, FIRST_ROW, this.firsts, this.#kept);
    return this.firsts[0]!;
  }

  /**
   * Looks up the keys, and returns the rows that have a result; undefined if a value cannot be a
   * key. The table has integers without their lowest `shift` bits. If keys have a dictionary and
   * no shift, all calls must give the same table.
   */
  find({ index }: JoinTable, keys: Column, rows: Int32Array, shift = 0): Int32Array | undefined {
    const [{ firsts }, kept] = [this, this.#kept];
    const numbers = keys.kind === "number" && { values: keys.values, shift };
    let count = numbers ? index.findNumbers(numbers, rows, firsts, kept) : undefined;
    // Such a table has only numbers, so it does no harm if all of these are missing.
    if (count !== undefined) this.types |= KEY_TYPE.number;
    else if (keys.kind === "text" && keys.codes && shift === 0) {
      this.#coded ??= new CodedMatches();
      count = this.#coded.find(index, keys, rows, firsts, kept);
      this.types |= joinKeys.allTypes;
    } else {
      if (!joinKeys.ofColumn(keys, rows).areValid) return undefined;
      count = index.find(joinKeys.shifted(rows, shift), rows, firsts, kept);
      this.types |= joinKeys.allTypes;
    }
    return this.#select(rows, count);
  }

  /** What `find` would return, after the caller has changed `firsts`. */
  refined(rows: Int32Array): Int32Array {
    return this.#select(rows, select(rows, this.firsts, true, this.#kept).length);
  }

  #select(rows: Int32Array, matchedCount: number): Int32Array {
    const [{ firsts }, kept] = [this, this.#kept];
    this.#keptCount = matchedCount;
    if (this.#how === "antiJoin") return select(rows, firsts, false, kept);
    return keepsUnmatched(this.#how, this.#port) ? rows : kept.subarray(0, this.#keptCount);
  }

  /** The results for the rows that `find` has returned. With `isDense`, pairs have no gaps. */
  *results(table: JoinTable, own: Column, rows: Int32Array, isDense = false): Generator<Batch> {
    if (rows.length === 0) return;
    if (isFilter(this.#how)) return yield asBatch(own, rows);
    const most = table.rowsPerBatch;
    const matchedOf = (all: Int32Array, matches: Int32Array) =>
      this.#how === "join" ? all : select(all, matches, true, this.#kept);
    if (!table.repeats && !(isDense && rows.at(-1)! >= rows.length)) {
      const kept = rows.length <= most ? this.#kept.subarray(0, this.#keptCount) : undefined;
      for (let first = 0; first < rows.length; first += most) {
        const some = rows.subarray(first, first + most);
        yield this.#pairs(table, own, some, this.firsts, kept ?? matchedOf(some, this.firsts));
      }
      return;
    }
    for (this.#next = 0, this.#nextMatch = -1; this.#next < rows.length;) {
      const { lists } = table;
      const count = lists ? this.#copyLists(rows, lists, most) : this.#expand(rows, table, most);
      const all = rowRange(0, count);
      const matched = matchedOf(all, this.#matches);
      this.#buffers.release();
      const repeated = gathered(own, this.origins.subarray(0, all.length), this.#buffers);
      yield this.#pairs(table, repeated, all, this.#matches, matched);
    }
  }

  #expand(rows: Int32Array, table: JoinTable, most: number): number {
    const { firsts, origins } = this;
    const matches = this.#matches;
    const first = this.#next;
    let count = 0;
    for (; count < most && this.#next < rows.length; count++) {
      const row = rows[this.#next]!;
      const match = this.#nextMatch < 0 ? table.firstOf(firsts[row]!, row) : this.#nextMatch;
      origins[count] = row;
      matches[count] = match;
      this.#nextMatch = match < 0 ? -1 : table.after(match);
      if (this.#nextMatch < 0) this.#next++;
    }
    table.noteSteps(count - (this.#next - first));
    return count;
  }

  /** As `#expand`. */
  #copyLists(rows: Int32Array, { rows: listed, places }: MatchLists, most: number): number {
    const { firsts, origins } = this;
    const matches = this.#matches;
    let count = 0;
    while (count < most && this.#next < rows.length) {
      const row = rows[this.#next]!;
      let at = places[1 + (this.#nextMatch < 0 ? firsts[row]! : this.#nextMatch)]!;
      do {
        origins[count] = row;
        matches[count++] = listed[at++]!;
      } while (count < most && listed[at]! >= 0);
      this.#nextMatch = listed[at]!;
      if (this.#nextMatch < 0) this.#next++;
    }
    return count;
  }

  /** `matched` are those of `rows` for which `matches` has a row of the table. */
  #pairs(
    table: JoinTable,
    own: Column,
    rows: Int32Array,
    matches: Int32Array,
    matched: Int32Array,
  ) {
    let other = matched.length === 0 ? NO_COLUMN : table.records.gather(matches, matched);
    if (matched.length < rows.length) other = onlyIn(matches, other);
    else noteOrigins(other, { table: table.records, indices: matches, path: "" });
    return this.#port === 0 ? pairsOf(own, other, rows) : pairsOf(other, own, rows);
  }
}

const FIRST_ROW = rowRange(0, 1);

function select(rows: Int32Array, matches: Int32Array, areMatched: boolean, to: Int32Array) {
  let count = 0;
  for (let i = 0; i < rows.length; i++)
    if (matches[rows[i]!]! >= 0 === areMatched) to[count++] = rows[i]!;
  return to.subarray(0, count);
}

export function pairsOf(left: Column, right: Column, rows: Int32Array): Batch {
  return asBatch(columnOf(listOf([left, right])), rows);
}

/** The column that is `undefined` in the rows in which `present` is negative. */
function onlyIn(present: Int32Array, column: Column): Column {
  const fields = fieldsOf(column);
  if (fields !== undefined) return columnOf({ ...fields, present });
  const some = someOf(column);
  const shapes = wholeShapes(some);
  if (some && shapes) return columnOfShapes({ ...some, present }, shapes);
  return { kind: "values", at: (row) => (present[row]! < 0 ? undefined : valueAt(column, row)) };
}
