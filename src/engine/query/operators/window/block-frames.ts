/**
 * The batch form of ranks, counts, sums, averages, shifted and chosen values, for the groups that
 * lie whole within a block. One loop finds the frame of each row, and another its result.
 * `frames.ts` defines the results.
 */

import { ADDEND_MAX } from "../../../../api/aggregates/exact-sum.ts";
import { type Column, columnOfDecimals, withoutNull } from "../../../../api/batch.ts";
import type { MeasureNode } from "../../../../api/dataset/nodes.ts";
import { EXACT_DIGITS } from "../../../../types/decimal.ts";
import type { Accumulator } from "../../aggregates/aggregate.ts";
import { lostIn } from "../../aggregates/exact/sums.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { truthsOf } from "../aggregate/input-values.ts";
import { nearestOf } from "../batches/columns.ts";
import { BLOCK_ROWS_MAX, MARK } from "../shuffle/encoded-rows.ts";
import { chosenValues, shiftedValues } from "./block-choices.ts";
import type { RowBlock } from "./row-block.ts";

/** The frame of a row is [low, high). Neither end moves back from row to row. */
const lows = new Int32Array(BLOCK_ROWS_MAX);
const highs = new Int32Array(BLOCK_ROWS_MAX);
const counts = new Float64Array(BLOCK_ROWS_MAX);

/** `rows` are those of whole groups. Undefined if the measure must get them one by one. */
export function blockResults(
  window: OperatorOf<"window">,
  index: number,
  accumulator: Accumulator,
  { marks, columns }: RowBlock,
  rows: Int32Array,
): Column | undefined {
  const [measure, inputs] = [window.measures[index]!, columns.length - window.measures.length];
  const [{ frame, distance = 0 }, input] = [measure, columns[inputs + index]!];
  const [first, end] = [rows[0]!, rows.at(-1)! + 1];
  if (frame === "rank" || frame === "denseRank")
    return { kind: "number", values: ranksOf(marks, first, end, frame !== "rank"), mayLack: false };
  const isShifted = frame === "lag" || frame === "lead";
  const isTotal = /^(count|sum|average)$/.test(measure.kind);
  if (!isShifted && !isTotal && !/^(first|last|min|max)$/.test(measure.kind)) return undefined;
  findGroups(marks, first, end, frame === "peers" ? MARK.other : MARK.first);
  const frames = { lows, highs, first, end };
  if (isShifted) return shiftedValues(input, frames, frame === "lag" ? -distance : distance);
  if (frame === "running" || frame === "rows")
    endAtRows(first, end, frame === "rows" ? Math.min(distance, end) : end);
  if (frame === "range" || frame === "duration") {
    const key = withoutNull(columns[inputs - window.descending.length]!);
    if (key.kind !== "number" && key.kind !== "date") return undefined;
    if (!narrowToRanges(key.values, first, end, distance)) return undefined;
  }
  if (isTotal) return totalsOf(measure, accumulator, input, rows);
  return chosenValues(measure, input, frames);
}

function ranksOf(marks: Uint8Array, first: number, end: number, isDense: boolean): Float64Array {
  const ranks = new Float64Array(end);
  for (let row = first, start = first, rank = 0; row < end; row++) {
    if (marks[row] === MARK.first) start = row;
    if (marks[row] !== MARK.peer) rank = 1 + (isDense && row > start ? rank : row - start);
    ranks[row] = rank;
  }
  return ranks;
}

/** Each frame begins with its group, and ends before the next row with at least this mark. */
function findGroups(marks: Uint8Array, first: number, end: number, mark: number): void {
  // Branches would be mispredicted once for each group.
  for (let row = first, low = first; row < end; row++) {
    low ^= (low ^ row) & ~((marks[row]! - MARK.first) >> 31);
    lows[row] = low;
  }
  for (let row = end - 1, high = end; row >= first; row--) {
    highs[row] = high;
    high ^= (high ^ row) & ~((marks[row]! - mark) >> 31);
  }
}

function endAtRows(first: number, end: number, distance: number): void {
  for (let row = first; row < end; row++) {
    lows[row] = Math.max(lows[row]!, row - distance);
    highs[row] = row + 1;
  }
}

/** False if a key is missing, or no safe integer; see `positions.ts`. */
function narrowToRanges(keys: Float64Array, first: number, end: number, distance: number): boolean {
  for (let row = first, low = first, high = first; row < end; row++) {
    const key = keys[row]!;
    if (Math.floor(key) !== key || Math.abs(key) > Number.MAX_SAFE_INTEGER) return false;
    low = Math.max(low, lows[row]!);
    while (Math.abs(key - keys[low]!) > distance) low++;
    while (high < highs[row]! && keys[high] === key) high++;
    lows[row] = low;
    highs[row] = high;
  }
  return true;
}

function totalsOf(
  { kind, by }: MeasureNode,
  accumulator: Accumulator,
  given: Column,
  rows: Int32Array,
): Column | undefined {
  const [first, end, input] = [rows[0]!, rows.at(-1)! + 1, withoutNull(given)];
  const values = new Float64Array(end);
  if (by === undefined) {
    for (let row = first; row < end; row++) values[row] = highs[row]! - lows[row]!;
    return { kind: "number", values, mayLack: false };
  }
  const decimals = input.kind === "values" ? input.decimals : undefined;
  const exact = kind === "sum" ? decimals : undefined;
  const numbers =
    kind === "count"
      ? truthsOf(input, rows)
      : (exact?.unscaled ?? (decimals ? nearestOf(decimals, rows) : input));
  if (numbers?.kind !== "number" || !slide(numbers.values, first, values)) return undefined;
  const results = { kind: "number", values, mayLack: true } as const;
  if (exact === undefined)
    return accumulator.finishAll!(values.subarray(first), counts.subarray(first, end))
      ? results
      : undefined;
  const fits = accumulator.givesDigits!(exact.scale, numbers.mayLack) && toDigits(values, first);
  return fits ? columnOfDecimals(results, exact.scale) : undefined;
}

/** A sum as `Sums` holds it, and its number of values. */
const state = new Float64Array(3);

/** False if two doubles cannot hold the sum. `sign` is -1 to remove the value. */
function add(value: number, sign: number): boolean {
  if (Number.isNaN(value)) return true;
  const high = state[0]! + sign * value;
  const lost = lostIn(high, state[0]!, sign * value);
  const low = state[1]! + lost;
  const rest = lostIn(low, state[1]!, lost);
  state[0] = high;
  state[1] = low;
  state[2]! += sign;
  return rest === 0 && Math.abs(value) <= ADDEND_MAX;
}

/** Writes the exact sum of each frame, rounded once, and fills `counts`. */
function slide(values: Float64Array, first: number, totals: Float64Array): boolean {
  for (let row = first, low = first, high = first; row < totals.length; row++) {
    if (lows[row]! >= high) {
      state[0] = state[1] = state[2] = 0;
      low = high = lows[row]!;
    }
    for (; low < lows[row]!; low++) if (!add(values[low]!, -1)) return false;
    for (; high < highs[row]!; high++) if (!add(values[high]!, 1)) return false;
    totals[row] = state[0]! + state[1]!;
    counts[row] = state[2]!;
  }
  return true;
}

/** Makes the sums of no value missing. False if one has too many digits. */
function toDigits(totals: Float64Array, first: number): boolean {
  const end = 10 ** EXACT_DIGITS;
  for (let row = first; row < totals.length; row++) {
    if (Math.abs(totals[row]!) >= end) return false;
    if (counts[row] === 0) totals[row] = Number.NaN;
  }
  return true;
}
