/** Applies `timeZone` to the timestamps that a kernel has read from strings of ISO 8601. */

import type { TimeZone } from "../../types/time-zones.ts";
import type { CellRange } from "./cell-range.ts";
import type { JsonCells } from "./json-cells.ts";

/** The opening quote, the date, and the `T` or blank after it. */
const DATE_BYTES = 12;
/** A clock has only bytes from the one to the other. A zone has a sign or a letter. */
const [POINT, COLON] = [0x2e, 0x3a];

/** Moves those that name no zone. False if a number cannot hold a result. */
export function placeLocalTimes(
  times: Float64Array,
  { all, bytes }: JsonCells,
  { first, stride, rows }: CellRange,
  zone: TimeZone,
): boolean {
  for (let row = 0, word = first >> 2; row < rows; row++, word += stride >> 2) {
    if (Number.isNaN(times[row])) continue;
    const end = all[word + 2]! - 1;
    let at = all[word + 1]! + DATE_BYTES;
    while (at < end && bytes[at]! >= POINT && bytes[at]! <= COLON) at++;
    if (at < end) continue;
    times[row] = zone.placeValue(times[row]!);
    if (Number.isNaN(times[row])) return false;
  }
  return true;
}
