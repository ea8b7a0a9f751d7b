/**
 * Finds out whether the blanks around fields are padding rather than data. People type a blank
 * after each separator. Programs such as `sqlcmd` fill up all cells of a column to the same width.
 */

import type { HeadRow } from "./head-rows.ts";

/** Whether fields without quotes are padded with blanks, from the header on. */
export function isPadded(rows: readonly HeadRow[]): boolean {
  return rows.length > 1 && (rows.every(hasBlanksBefore) || isOfFixedWidth(rows));
}

/** Whether each field but the first begins with a blank. Blanks before quotes do not count. */
function hasBlanksBefore({ cells, quoted }: HeadRow): boolean {
  const others = cells.slice(1).filter((_, index) => quoted[index + 1] !== true);
  return others.length > 0 && others.every((cell) => cell === "" || cell.startsWith(" "));
}

function isOfFixedWidth(rows: readonly HeadRow[]): boolean {
  const [first, ...others] = rows;
  const widths = first!.cells.map(({ length }) => length);
  return (
    widths.length > 1 &&
    rows.some(({ cells }) => cells.some((cell) => cell.endsWith(" "))) &&
    others.every(
      ({ cells }) =>
        cells.length === widths.length &&
        cells.every((cell, index) => cell.length === widths[index] || index === widths.length - 1),
    )
  );
}
