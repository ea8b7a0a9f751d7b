/** The batch form of `first`, `last`, `min`, `max`, `lag` and `lead` (`block-frames.ts`). */

import { type Column, rowRange, withoutNull } from "../../../../api/batch.ts";
import type { MeasureNode } from "../../../../api/dataset/nodes.ts";
import { blanked, canBlank } from "../batches/blanked.ts";
import { hasScalarKeys } from "../batches/columns.ts";
import { gathered } from "../batches/gathered.ts";
import { BLOCK_ROWS_MAX } from "../shuffle/encoded-rows.ts";

/** Each row of a group may get a copy of its value. */
const TEXT_BYTES_MAX = 256;

/** Each row in [first, end) is within its frame, [low, high). Neither end moves back. */
interface Frames {
  readonly lows: Int32Array;
  readonly highs: Int32Array;
  readonly first: number;
  readonly end: number;
}

const queue = new Int32Array(BLOCK_ROWS_MAX);

/** Undefined if the measure must get these values one by one. */
export function chosenValues(
  { kind }: MeasureNode,
  given: Column,
  frames: Frames,
): Column | undefined {
  const { lows, highs, first, end } = frames;
  const [input, chosen] = [withoutNull(given), new Int32Array(end).fill(first)];
  if (kind === "first" || kind === "last") {
    for (let row = first; row < end; row++)
      chosen[row] = kind === "first" ? lows[row]! : highs[row]! - 1;
    return areSmall(input, chosen) ? gathered(given, chosen) : undefined;
  }
  if (input.kind !== "number" && input.kind !== "date") return undefined;
  findLeast(input.values, kind === "min" ? 1 : -1, frames, chosen);
  return gathered(input, chosen);
}

/** For frames that are whole groups. Undefined if the measure must get these values one by one. */
export function shiftedValues(input: Column, frames: Frames, offset: number): Column | undefined {
  if (!canBlank(input)) return undefined;
  const { lows, highs, first, end } = frames;
  const [chosen, present] = [new Int32Array(end).fill(first), new Int32Array(end)];
  for (let row = first; row < end; row++) {
    const other = row + offset;
    if (other >= lows[row]! && other < highs[row]!) chosen[row] = other;
    else present[row] = -1;
  }
  return areSmall(input, chosen)
    ? blanked(gathered(input, chosen), present, rowRange(first, end))
    : undefined;
}

function areSmall(column: Column, rows: Int32Array): boolean {
  if (column.kind !== "text") return hasScalarKeys(column);
  const { places, codes } = column;
  for (let i = 0; i < rows.length; i++)
    if (places[2 * (codes ? codes[rows[i]!]! : rows[i]!) + 1]! > TEXT_BYTES_MAX) return false;
  return true;
}

/** Of the values times `sign`. The queue has the rows of a frame that no later one beats. */
function findLeast(values: Float64Array, sign: number, frames: Frames, to: Int32Array): void {
  const { lows, highs, first, end } = frames;
  for (let row = first, next = first, head = 0, tail = 0; row < end; row++) {
    for (; next < highs[row]!; next++) {
      const value = sign * values[next]!;
      if (Number.isNaN(value)) continue;
      while (tail > head && !isLess(sign * values[queue[tail - 1]!]!, value)) tail--;
      queue[tail++] = next;
    }
    while (head < tail && queue[head]! < lows[row]!) head++;
    // Otherwise the frame has only missing values, such as the row's own.
    to[row] = head < tail ? queue[head]! : row;
  }
}

/** -0 sorts before 0. */
function isLess(a: number, b: number): boolean {
  return a < b || (a === b && 1 / a < 1 / b);
}
