/**
 * The store of lists, whose items are the values of another vector. A chunk has the length of each
 * list as an int32, -1 for none, and then the items in runs of at most a batch.
 */

import {
  BATCH_ROWS_MAX,
  type Column,
  itemsOf,
  rowRange,
  type ValueColumn,
} from "../../../../api/batch.ts";
import { assert } from "../../../../base/assert.ts";
import type { ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { sharedCopy } from "../../../../base/bytes/cross-thread.ts";
import { grown } from "../../../../base/bytes/key-table.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { columnOfLists, isAscending, placeItems } from "../../../../formats/rows/list-items.ts";
import { gathered } from "../batches/gathered.ts";
import { fieldsOfArray } from "../encoding/record-format.ts";
import {
  type Budget,
  type FieldVector,
  type Layout,
  readArray,
  type Store,
  scatterInts,
  writeArray,
} from "./store.ts";

/** A longer list takes less room as a record, and would leave few others room in a batch. */
const LENGTH_MAX = 4096;

interface SharedLists {
  readonly starts: Int32Array;
  readonly lengths: Int32Array;
  readonly items: unknown;
}

export class ListStore implements Store {
  readonly #budget: Budget;
  readonly #newItems: () => FieldVector;
  /** Only a decoded chunk may have several. All but the last then hold a full batch. */
  readonly #runs: FieldVector[];
  /** For each list, and after the last: the number of items before it. */
  #starts: Int32Array = new Int32Array(1);
  #lengths: Int32Array = new Int32Array(0);
  #isCut = false;
  #places: Int32Array = new Int32Array(0);
  #itemRows: Int32Array | undefined;

  constructor(budget: Budget, newItems: () => FieldVector) {
    this.#budget = budget;
    this.#newItems = newItems;
    this.#runs = [newItems()];
  }

  get layout(): Layout {
    return { items: this.#runs[0]!.layout };
  }

  add(value: unknown, length: number): boolean {
    const list = value === undefined ? [] : value;
    if (!Array.isArray(list) || list.length > LENGTH_MAX || fieldsOfArray(list)) return false;
    const items = this.#runs[0]!;
    for (let i = 0; i < list.length; i++) items.add(list[i]);
    this.#lengths = grown(this.#lengths, length + 1);
    this.#lengths[length] = value === undefined ? -1 : list.length;
    this.#sum(length, length + 1);
    return true;
  }

  append(column: Column, rows: Int32Array, length: number): boolean {
    const items = itemsOf(column);
    if (items === undefined) return false;
    const { places, mayBeNull } = items;
    const lengths = grown(this.#lengths, length + rows.length);
    this.#lengths = lengths;
    for (let i = 0; i < rows.length; i++) {
      const size = places[2 * rows[i]! + 1]!;
      if (size > LENGTH_MAX) return false;
      if (size < 0 && mayBeNull && (column as ValueColumn).at(rows[i]!) === null) return false;
      lengths[length + i] = Math.max(-1, size);
    }
    this.#sum(length, length + rows.length);
    this.#itemRows ??= this.#budget.takeInts(BATCH_ROWS_MAX);
    for (let left = rows; left.length > 0;) {
      const [count, all] = placeItems(places, left, this.#itemRows);
      if (isAscending(all)) this.#runs[0]!.append(items.column, all);
      else this.#runs[0]!.append(gathered(items.column, all), rowRange(0, all.length));
      left = left.subarray(count);
    }
    noteFastPath("stored lists", rows.length);
    return true;
  }

  /** Finds the starts of the lists after `first`, up to `end`. */
  #sum(first: number, end: number): void {
    const [starts, lengths] = [grown(this.#starts, end + 1), this.#lengths];
    for (let i = first; i < end; i++) starts[i + 1] = starts[i]! + Math.max(0, lengths[i]!);
    this.#starts = starts;
    this.#budget.items = Math.max(this.#budget.items, starts[end]!);
  }

  at(index: number): unknown {
    const [start, length] = [this.#starts[index]!, this.#lengths[index]!];
    if (length < 0) return undefined;
    const list: unknown[] = [];
    for (let at = start; at < start + length; at++) {
      const run = this.#isCut ? Math.floor(at / BATCH_ROWS_MAX) : 0;
      list.push(this.#runs[run]!.at(at - run * BATCH_ROWS_MAX));
    }
    return list;
  }

  slice(start: number, end: number): Column {
    const [first, last] = [this.#starts[start]!, this.#starts[end]!];
    if (this.#isCut || last - first > BATCH_ROWS_MAX)
      return { kind: "values", at: (row) => this.at(start + row), isData: true };
    const [starts, lengths, places] = [this.#starts, this.#lengths, this.#placesFor(end - start)];
    let signs = 0;
    for (let row = 0; row < end - start; row++) {
      places[2 * row] = starts[start + row]! - first;
      places[2 * row + 1] = lengths[start + row]!;
      signs |= lengths[start + row]!;
    }
    return columnOfLists({ places, mayLack: signs < 0, column: this.#runs[0]!.slice(first, last) });
  }

  gather(indices: Int32Array, rows: Int32Array): Column {
    this.#itemRows ??= this.#budget.takeInts(BATCH_ROWS_MAX);
    const [starts, lengths, from] = [this.#starts, this.#lengths, this.#itemRows];
    const places = this.#placesFor((rows.at(-1) ?? 0) + 1).fill(0);
    let [count, signs] = [0, 0];
    for (let i = 0; i < rows.length; i++) {
      const row = rows[i]!;
      const start = starts[indices[row]!]!;
      const length = lengths[indices[row]!]!;
      if (this.#isCut || count + length > BATCH_ROWS_MAX)
        return { kind: "values", at: (each) => this.at(indices[each]!), isData: true };
      places[2 * row] = count;
      places[2 * row + 1] = length;
      signs |= length;
      for (let at = 0; at < length; at++) from[count++] = start + at;
    }
    const column = this.#runs[0]!.gather(from, rowRange(0, count));
    return columnOfLists({ places, mayLack: signs < 0, column });
  }

  #placesFor(rows: number): Int32Array {
    this.#places = grown(this.#places, 2 * rows);
    return this.#places.subarray(0, 2 * rows);
  }

  scatter(targets: Int32Array): void {
    const [{ length }, old] = [targets, this.#starts];
    scatterInts(this.#lengths, targets);
    this.#starts = new Int32Array(length + 1);
    this.#sum(0, length);
    const [starts, moved] = [this.#starts, this.#budget.takeInts(old[length]!)];
    for (let i = 0; i < length; i++)
      for (let at = old[i]!, to = starts[targets[i]!]!; at < old[i + 1]!; at++) moved[at] = to++;
    this.#runs[0]!.scatter(moved);
  }

  share(length: number): SharedLists {
    const starts = sharedCopy(this.#starts.subarray(0, length + 1));
    const lengths = sharedCopy(this.#lengths.subarray(0, length));
    return { starts, lengths, items: this.#runs[0]!.share() };
  }

  adopt({ starts, lengths, items }: SharedLists, length: number): void {
    [this.#starts, this.#lengths] = [starts, lengths];
    this.#runs[0]!.adopt(items, starts[length]!);
  }

  encode(start: number, end: number, to: ByteWriter): void {
    assert(!this.#isCut || start === 0, "a decoded chunk is written from its first row");
    writeArray(to, this.#lengths.subarray(start), 4 * (end - start));
    const last = this.#starts[end]!;
    let first = this.#starts[start]!;
    do {
      const before = this.#isCut ? first : 0;
      const run = this.#runs[before / BATCH_ROWS_MAX]!;
      run.encode(first - before, Math.min(last, first + BATCH_ROWS_MAX) - before, to);
      first += BATCH_ROWS_MAX;
    } while (first < last);
  }

  decode(from: ByteReader, count: number): void {
    this.#lengths = grown(this.#lengths, count);
    readArray(from, this.#lengths, 4 * count);
    this.#sum(0, count);
    const total = this.#starts[count]!;
    this.#isCut = total > BATCH_ROWS_MAX;
    for (let run = 0; run === 0 || run * BATCH_ROWS_MAX < total; run++) {
      this.#runs[run] ??= this.#newItems();
      this.#runs[run]!.decode(from, Math.min(BATCH_ROWS_MAX, total - run * BATCH_ROWS_MAX));
    }
  }
}
