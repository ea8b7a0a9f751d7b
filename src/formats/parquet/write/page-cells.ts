/** Cuts the cells of a chunk into data pages, which a reader can skip by their statistics. */

import { BATCH_ROWS_USUAL } from "../../../api/batch.ts";
import { viewOf } from "../../../base/bytes/byte-views.ts";
import { CELL_BYTES, LENGTH_BYTES, type NumberCells, TextCells } from "./cells.ts";

/** A reader's batch ends with a page. */
const PAGE_ROWS = 2 * BATCH_ROWS_USUAL;

export interface PageCells {
  /** The index of its first cell in the chunk. In a list, each item has a cell. */
  readonly firstCell: number;
  /** One for each cell. */
  readonly levels: Buffer;
  /** The index of its first value in the chunk, and the number of its values. */
  readonly first: number;
  readonly count: number;
  readonly values: Buffer;
}

/** Without `needsValues`, those of all pages are empty. No record is cut between pages. */
export function pagesOf(
  cells: NumberCells | TextCells,
  needsValues: boolean,
  repetitions?: Uint16Array,
): PageCells[] {
  const pages: PageCells[] = [];
  const { rows, values } = cells;
  for (let [row, first, start] = [0, 0, 0]; row < rows;) {
    let next = Math.min(rows, row + PAGE_ROWS);
    while (next < rows && repetitions?.[next]) next++;
    const levels = cells.levels.subarray(row, next);
    const count = cells.count === rows ? levels.length : sumOf(levels);
    let end = start;
    if (needsValues)
      end =
        cells instanceof TextCells ? endOfTexts(values, start, count) : start + CELL_BYTES * count;
    pages.push({ firstCell: row, levels, first, count, values: values.subarray(start, end) });
    [row, first, start] = [next, first + count, end];
  }
  return pages;
}

function sumOf(levels: Buffer): number {
  let sum = 0;
  for (let row = 0; row < levels.length; row++) sum += levels[row]!;
  return sum;
}

export function endOfTexts(values: Buffer, start: number, count: number): number {
  const view = viewOf(values);
  let end = start;
  for (let left = count; left > 0; left--) end += LENGTH_BYTES + view.getInt32(end, true);
  return end;
}
