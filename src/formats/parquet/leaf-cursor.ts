/**
 * Walks through the entries of one leaf of a nested column (`pages/data-page.ts`). A row may
 * continue in later pages, so `load` reads ahead until the row is complete; the walk never waits.
 */

import {
  type ChunkPages,
  columnEndsEarly,
  hasIndices,
  type RowsPage,
} from "./pages/chunk-pages.ts";
import type { StoredValues } from "./pages/decode-values.ts";

export interface LoadedPage {
  readonly page: Pick<RowsPage, "entries" | "repetitions" | "definitions">;
  readonly valueAt: (index: number) => unknown;
}

export class LeafCursor {
  /** The levels of the current entry; 0 and -1 after the last one that is loaded. */
  repetition = 0;
  definition = -1;
  /** How many entries were passed. */
  passed = 0;
  readonly #pages: ChunkPages;
  readonly #convert: (stored: unknown) => unknown;
  readonly #valueLevel: number;
  /** The current page, and those after it. */
  readonly #loaded: LoadedPage[] = [];
  /** The rows before this one are loaded completely; -1 before the first page. */
  #completeEnd = -1;
  #entry = 0;
  #value = 0;
  #dictionary: StoredValues | undefined;
  /** The converted values of the dictionary that rows may share, because they are no objects. */
  #shared: unknown[] = [];

  constructor(pages: ChunkPages, isVerbatim: boolean) {
    const { type, definition } = pages.leaf;
    this.#pages = pages;
    const { usual, nested = usual, verbatim = nested } = type!;
    this.#convert = (isVerbatim ? verbatim : nested) as (stored: unknown) => unknown;
    this.#valueLevel = definition;
  }

  /** Loads a row, and returns the end of the rows that are complete. The first call goes there. */
  async load(row: number): Promise<number> {
    if (this.#completeEnd === -1) await this.#goTo(row);
    while (this.#completeEnd <= row) {
      const page = await this.#pages.next();
      if (page !== undefined) await this.#add(page);
      else this.#completeEnd = Number.POSITIVE_INFINITY;
    }
    return this.#completeEnd;
  }

  /** Returns the value of the current entry, and moves on. */
  take(): unknown {
    if (this.definition !== this.#valueLevel) throw levelsDisagree();
    const value = this.#loaded[0]!.valueAt(this.#value);
    this.skip();
    return value;
  }

  skip(): void {
    if (this.definition === -1) throw columnEndsEarly();
    if (this.definition === this.#valueLevel) this.#value++;
    this.passed++;
    if (++this.#entry === this.#loaded[0]!.page.entries) {
      this.#loaded.shift();
      this.#entry = 0;
      this.#value = 0;
    }
    this.#readLevels();
  }

  /**
   * Finds up to `rowsMax` rows before the last that begins in the current page. For each, and for the
   * next, `starts` gets the index of its first entry and of its first value.
   */
  findRows(rowsMax: number, starts: Int32Array): number {
    const loaded = this.#loaded[0];
    if (loaded === undefined) throw columnEndsEarly();
    starts[0] = this.#entry;
    starts[1] = this.#value;
    return findRows(loaded.page, this.#valueLevel, rowsMax, starts);
  }

  /** Moves past so many of these rows. */
  takeRows(rows: number, starts: Int32Array): LoadedPage {
    this.passed += starts[2 * rows]! - this.#entry;
    this.#entry = starts[2 * rows]!;
    this.#value = starts[2 * rows + 1]!;
    this.#readLevels();
    return this.#loaded[0]!;
  }

  async #goTo(row: number): Promise<void> {
    const page = await this.#pages.next(row === 0 ? -1 : row);
    if (page === undefined) throw columnEndsEarly();
    await this.#add(page);
    if (row === 0) return;
    for (let begun = page.firstRow; this.repetition !== 0 || begun++ < row; ) this.skip();
  }

  async #add(read: RowsPage): Promise<void> {
    // The next page may be read into the same rooms while this one is still needed.
    const { entries, repetitions, definitions, endRow } = read;
    const page = { entries, repetitions: repetitions?.slice(), definitions: definitions?.slice() };
    this.#loaded.push({ page, valueAt: await this.#valuesOf(read) });
    this.#completeEnd = Math.max(0, endRow - (this.#pages.leaf.repetition === 0 ? 0 : 1));
    this.#readLevels();
  }

  async #valuesOf(page: RowsPage): Promise<LoadedPage["valueAt"]> {
    if (!hasIndices(page)) {
      const { length } = page.valueBytes;
      const valueBytes = length === 0 ? Buffer.alloc(0) : Buffer.alloc(length, page.valueBytes);
      const stored = this.#pages.valuesOf({ ...page, valueBytes });
      return (index) => this.#convert(stored.at(index));
    }
    if (this.#dictionary === undefined) {
      this.#dictionary = this.#pages.valuesOf(await this.#pages.dictionary());
      this.#shared = new Array(this.#dictionary.length);
    }
    const indices = this.#pages.indicesOf(page, this.#dictionary.length).slice();
    return (index) => this.#shared[indices[index]!] ?? this.#convertFromDictionary(indices[index]!);
  }

  #convertFromDictionary(index: number): unknown {
    const value = this.#convert(this.#dictionary!.at(index));
    if (typeof value !== "object") this.#shared[index] = value;
    return value;
  }

  #readLevels(): void {
    const page = this.#loaded[0]?.page;
    this.repetition = page?.repetitions?.[this.#entry] ?? 0;
    this.definition =
      page === undefined ? -1 : (page.definitions?.[this.#entry] ?? this.#valueLevel);
  }
}

function findRows(
  { entries, repetitions, definitions }: LoadedPage["page"],
  valueLevel: number,
  rowsMax: number,
  starts: Int32Array,
): number {
  let rows = 0;
  for (let entry = starts[0]! + 1, value = starts[1]!; entry < entries && rows < rowsMax; entry++) {
    value += definitions === undefined ? 1 : Number(definitions[entry - 1] === valueLevel);
    starts[2 * rows + 2] = entry;
    starts[2 * rows + 3] = value;
    rows += repetitions === undefined ? 1 : Number(repetitions[entry] === 0);
  }
  return rows;
}

/** The error for levels that describe no value of the schema. */
export function levelsDisagree(): Error {
  return new Error("the levels of a column do not fit its lists and structures");
}
