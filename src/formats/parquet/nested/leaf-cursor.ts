/**
 * Walks through the entries of one leaf of a nested column (`pages/data-page.ts`). A row may
 * continue in later pages, so `load` reads ahead until the row is complete; the walk never waits.
 */

import { CodedNumbers, type Piece } from "../column-piece.ts";
import { type Conversion, PageValues } from "../page-values.ts";
import { type ChunkPages, columnEndsEarly, type RowsPage } from "../pages/chunk-pages.ts";
import { countOf } from "../pages/data-page.ts";
import type { Rooms } from "../pages/rooms.ts";

/** The levels of some entries, as `DataPage` has them. */
export interface Entries {
  readonly length: number;
  readonly repetitions: Int32Array | undefined;
  readonly definitions: Int32Array | undefined;
}

interface LoadedPage extends Entries {
  readonly valueCount: number;
  /** Set for a copy of the rest of a page, whose rooms the next one has taken. */
  readonly values?: readonly unknown[];
}

export class LeafCursor {
  /** The levels of the current entry; 0 and -1 after the last one that is loaded. */
  repetition = 0;
  definition = -1;
  /** How many entries were passed. */
  passed = 0;
  readonly #pages: ChunkPages;
  readonly #rooms: Rooms;
  readonly #values: PageValues;
  readonly #valueLevel: number;
  /** The current page, and those after it. */
  readonly #loaded: LoadedPage[] = [];
  /** The rows before this one are loaded completely; -1 before the first page. */
  #completeEnd = -1;
  #entry = 0;
  #value = 0;

  constructor(pages: ChunkPages, conversion: Conversion, rooms: Rooms) {
    this.#pages = pages;
    this.#rooms = rooms;
    this.#values = new PageValues(pages.leaf, conversion, rooms);
    this.#valueLevel = pages.leaf.definition;
  }

  /** Memory for the first entry of so many rows, beside the levels. */
  roomForStarts(rows: number): Int32Array {
    return this.#rooms.starts.int32s(rows).fill(0, 0, 1);
  }

  /** Loads a row, and returns the end of the rows that are complete. The first call goes there. */
  async load(row: number): Promise<number> {
    if (this.#completeEnd === -1) await this.#goTo(row);
    while (this.#completeEnd <= row) {
      this.#copyRest();
      const page = await this.#pages.next();
      if (page !== undefined) await this.#add(page);
      else this.#completeEnd = Number.POSITIVE_INFINITY;
    }
    return this.#completeEnd;
  }

  /** Returns the value of the current entry, and moves on. */
  take(): unknown {
    if (this.definition !== this.#valueLevel) throw levelsDisagree();
    const { values } = this.#loaded[0]!;
    const value = values ? values[this.#value] : this.#values.at(this.#value);
    this.skip();
    return value;
  }

  skip(): void {
    if (this.definition === -1) throw columnEndsEarly();
    if (this.definition === this.#valueLevel) this.#value++;
    this.passed++;
    if (++this.#entry === this.#loaded[0]!.length) {
      this.#loaded.shift();
      this.#entry = 0;
      this.#value = 0;
    }
    this.#readLevels();
  }

  /** At most so many entries from the current one on; undefined unless their page is the last. */
  ahead(most: number): Entries | undefined {
    const page = this.#loaded[0];
    if (page === undefined) throw columnEndsEarly();
    return page.values ? undefined : entriesOf(page, this.#entry, this.#entry + most);
  }

  /**
   * Moves past so many of these entries, and returns the items among them: those of `level` or
   * more. `count` of them have a value.
   */
  takeItems(entries: number, count: number, items: number, level: number): Piece {
    const levels = count < items ? this.#rooms.items.int32s(items + 1) : undefined;
    if (levels) flagItems(this.ahead(entries)!.definitions!, level, this.#valueLevel, levels);
    const piece = this.#values.piece(this.#value, count, levels?.subarray(0, items));
    if (piece instanceof CodedNumbers) piece.decode();
    this.#advance(entries, count);
    return piece;
  }

  /** Within the current page. */
  #advance(entries: number, values: number): void {
    this.passed += entries;
    this.#entry += entries;
    this.#value += values;
    this.#readLevels();
  }

  async #goTo(row: number): Promise<void> {
    const page = await this.#pages.next(row === 0 ? -1 : row);
    if (page === undefined) throw columnEndsEarly();
    await this.#add(page);
    if (row === 0) return;
    const { entries, repetitions, definitions, firstRow } = page;
    const entry = repetitions ? startOfRow(repetitions, row - firstRow) : row - firstRow;
    if (entry >= entries) throw columnEndsEarly();
    this.#advance(entry, countOf(definitions, this.#valueLevel, entry));
  }

  async #add(page: RowsPage): Promise<void> {
    const { entries: length, repetitions, definitions, valueCount, endRow } = page;
    await this.#values.open(this.#pages, page);
    this.#loaded.push({ length, repetitions, definitions, valueCount });
    this.#completeEnd = Math.max(0, endRow - (this.#pages.leaf.repetition === 0 ? 0 : 1));
    this.#readLevels();
  }

  /** What is left of the last page belongs to one row. */
  #copyRest(): void {
    const page = this.#loaded.pop();
    if (page === undefined) return;
    const isCurrent = this.#loaded.length === 0;
    const [entry, value] = isCurrent ? [this.#entry, this.#value] : [0, 0];
    const { length, repetitions, definitions } = entriesOf(page, entry, page.length);
    const valueCount = page.valueCount - value;
    const values = Array.from({ length: valueCount }, (_, at) => this.#values.at(value + at));
    const levels = { repetitions: repetitions?.slice(), definitions: definitions?.slice() };
    this.#loaded.push({ length, ...levels, valueCount, values });
    if (isCurrent) this.#entry = this.#value = 0;
  }

  #readLevels(): void {
    const page = this.#loaded[0];
    this.repetition = page?.repetitions?.[this.#entry] ?? 0;
    this.definition =
      page === undefined ? -1 : (page.definitions?.[this.#entry] ?? this.#valueLevel);
  }
}

function entriesOf(
  { length, repetitions, definitions }: Entries,
  start: number,
  end: number,
): Entries {
  return {
    length: Math.min(length, end) - start,
    repetitions: repetitions?.subarray(start, end),
    definitions: definitions?.subarray(start, end),
  };
}

/** The entry at which a row begins, after so many others that begin in the page. */
function startOfRow(repetitions: Int32Array, rows: number): number {
  let [entry, begun] = [0, 0];
  for (; entry < repetitions.length && begun <= rows; entry++)
    begun += (repetitions[entry]! - 1) >>> 31;
  return begun > rows ? entry - 1 : entry;
}

/** It writes one flag too many. */
function flagItems(definitions: Int32Array, item: number, whole: number, to: Int32Array): void {
  for (let entry = 0, at = 0; entry < definitions.length; entry++) {
    to[at] = Number(definitions[entry] === whole);
    at += Number(definitions[entry]! >= item);
  }
}

/** The error for levels that describe no value of the schema. */
export function levelsDisagree(): Error {
  return new Error("the levels of a column do not fit its lists and structures");
}
