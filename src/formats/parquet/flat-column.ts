/** Reads a leaf that is in no list, page by page. */

import { type GroupColumn, type Piece, ValuePiece } from "./column-piece.ts";
import { type Conversion, PageValues } from "./page-values.ts";
import { type ChunkPages, columnEndsEarly, type RowsPage } from "./pages/chunk-pages.ts";
import { countOf } from "./pages/data-page.ts";
import type { Rooms } from "./pages/rooms.ts";
import { UnfitValue } from "./values/unfit-value.ts";

/** How many rows `beginsWithUnfit` looks at. */
const SAMPLE_ROWS = 2048;

export class FlatColumn implements GroupColumn {
  readonly #pages: ChunkPages;
  readonly #rooms: Rooms;
  readonly #values: PageValues;
  #page: RowsPage | undefined;
  /** For each row of a page with nulls: 1 if it has a value, and else 0. */
  #levels: Int32Array | undefined;
  /** The row after the last piece, and the index of its value in the page. */
  #nextRow = 0;
  #nextValue = 0;

  constructor(pages: ChunkPages, conversion: Conversion, rooms: Rooms) {
    this.#pages = pages;
    this.#rooms = rooms;
    this.#values = new PageValues(pages.leaf, conversion, rooms);
  }

  load(row: number): number | Promise<number> {
    const endRow = this.#page?.endRow ?? 0;
    return row < endRow ? endRow : this.#openPage(row);
  }

  /** The definition levels of these rows, which are in memory. Undefined if all have a value. */
  definitionsOf(row: number, end: number): Int32Array | undefined {
    const { definitions, firstRow } = this.#page!;
    return definitions?.subarray(row - firstRow, end - firstRow);
  }

  take(row: number, end: number): Piece {
    const [definitions, { firstRow }] = [this.#levels, this.#page!];
    const rows = end - row;
    const all = definitions?.subarray(row - firstRow, end - firstRow);
    const gap = row - this.#nextRow;
    if (gap > 0)
      this.#nextValue += countOf(definitions?.subarray(this.#nextRow - firstRow), 1, gap);
    this.#nextRow = end;
    const from = this.#nextValue;
    const count = countOf(all, 1, rows);
    this.#nextValue += count;
    return this.#values.piece(from, count, count === rows ? undefined : all);
  }

  /** Whether one of the first values is unfit, or one in the dictionary of a page without nulls. */
  async beginsWithUnfit(): Promise<boolean> {
    const end = Math.min(SAMPLE_ROWS, await this.load(0));
    const entries = this.#page!.definitions ? undefined : this.#values.entries();
    const piece = entries ?? this.take(0, end);
    return piece instanceof ValuePiece && piece.values.some((value) => value instanceof UnfitValue);
  }

  async #openPage(row: number): Promise<number> {
    const page = await this.#pages.next(row);
    if (page === undefined) throw columnEndsEarly();
    this.#page = page;
    const [{ definitions }, { definition }] = [page, this.#pages.leaf];
    this.#levels =
      definitions && definition > 1
        ? flagsOf(definitions, definition, this.#rooms.flags.int32s(definitions.length))
        : definitions;
    this.#nextValue = 0;
    this.#nextRow = page.firstRow;
    await this.#values.open(this.#pages, page);
    return page.endRow;
  }
}

function flagsOf(definitions: Int32Array, whole: number, to: Int32Array): Int32Array {
  for (let i = 0; i < to.length; i++) to[i] = Number(definitions[i] === whole);
  return to;
}
