/**
 * The batch form of the final aggregate: many groups at once. The keys stay in their bytes, and
 * each measure becomes a column. `final-rows.ts` defines the result.
 */

import {
  type Column,
  columnOfDecimals,
  columnOfMixedDecimals,
  NO_COLUMN,
  rowRange,
  valueAt,
} from "../../../../api/batch.ts";
import type { MeasureNode } from "../../../../api/dataset/nodes.ts";
import { ByteReader } from "../../../../base/bytes/bytes.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { LIST_BYTES_MAX } from "../../../../base/limits.ts";
import { withNaNsAt } from "../../../../formats/rows/odd-rows.ts";
import { asKeys } from "../../../../formats/rows/record-shapes.ts";
import { code } from "../../../../kernels/generated/merged-states.ts";
import { code as valueLog } from "../../../../kernels/generated/value-log.ts";
import { SLOTS, SLOTS_BYTES } from "../../../../kernels/row-lists.ts";
import { STAGED_ARRAYS_SCRATCH } from "../../../../kernels/scratch.ts";
import { currentSlotMemory } from "../../../../kernels/slot-memory.ts";
import type { Accumulator, Kernel, StateReader } from "../../aggregates/aggregate.ts";
import { AGGREGATES } from "../../aggregates/registry.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { ColumnDecoder } from "../batches/column-decoder.ts";
import { columnOf, fieldsOf, listOf } from "../batches/columns.ts";
import { gathered } from "../batches/gathered.ts";
import { ResultColumn } from "../batches/result-column.ts";
import type { ChannelReducer } from "../shuffle/channel.ts";
import type { WholeGroups } from "../shuffle/whole-groups.ts";
import { CONTINUED, EncodedStates } from "./accumulators.ts";
import { MergedChoices } from "./merged-choices.ts";
import { MergedLists } from "./merged-lists.ts";
import { resultsOfRows } from "./sorted-rows.ts";

export type ReduceBatch = NonNullable<ChannelReducer["reduceBatch"]>;

export function finalInBatches(
  { grouping, measures, descending }: OperatorOf<"aggregate">,
  accumulators: readonly Accumulator[],
): ReduceBatch {
  const keys = new ColumnDecoder();
  const results = measures.map(({ fold }) => new (fold ? SmallResults : ResultColumn)(true));
  const ofItems = measures.map((it) =>
    (it.shares ?? it.columns)?.map(() => new ResultColumn(true)),
  );
  const choices = measures.map((it) => {
    const { chooses, kernel, takes } = AGGREGATES[it.kind];
    return chooses || (kernel && takes === "keys") ? new MergedChoices(it) : undefined;
  });
  const lists: MergedLists[] = [];
  const value = new ByteReader();
  let known: { keyNames: readonly string[]; names: readonly string[] } | undefined;
  const mayContinue = descending.length > 0 || accumulators.some((it) => it.writeMore);
  return (groups) => {
    const { starts, values, bytes } = groups;
    let count = mayContinue ? uncontinued(groups) : groups.count;
    const records = rowRange(0, starts[count]!);
    const decoder = groups.decoderOf(records);
    // The plain path refuses a list that is too long. An array takes 8 bytes for a value of one.
    if (decoder === undefined || groups.valueBytes > LIST_BYTES_MAX / 8) return undefined;
    if (count === 0) return [{ names: [], columns: [], rows: rowRange(0, 0) }, 0];
    keys.begin(bytes, records);
    keys.cursors.set(values.subarray(0, records.length));
    const firstOf = (): Column => {
      const column = keys.read(decoder, false);
      return count === records.length ? column : gathered(column, starts.subarray(0, count));
    };
    const key = grouping?.names
      ? { names: grouping.names, columns: grouping.names.map(firstOf) }
      : fieldsOf(firstOf());
    if (key === undefined) return undefined;
    value.reset(bytes, 0, bytes.length);
    const states = new EncodedStates(value, () => decoder.read(value));
    const measured = accumulators.map((accumulator, index) => {
      const [result, own] = [results[index]!, starts.subarray(0, count + 1)];
      const measure = measures[index]!;
      if (count === 0) return NO_COLUMN;
      if (descending.length > 0) {
        const inputs = keys.read(decoder, measure.key !== undefined);
        return resultsOfRows(measure, accumulator, inputs, own, result);
      }
      if (measure.kind === "list") {
        lists[index] ??= new MergedLists();
        const merged = lists[index].merge(bytes, keys.cursors, own, decoder);
        count = lists[index].count;
        return merged;
      }
      const column =
        mergedDistinct(measure, keys.cursors, own, result.numbers) ??
        mergedByKernel(measure, accumulator, keys.cursors, own, result.numbers) ??
        mergedDigits(accumulator, keys.cursors, own, result) ??
        mergedMixed(accumulator, keys.cursors, own, result.numbers) ??
        choices[index]?.merge(bytes, keys.cursors, own, decoder);
      if (column !== undefined) return column;
      mergeAll(accumulator, states, keys.cursors, own, result);
      const rows = rowRange(0, count);
      const [merged, items] = [result.take(rows), ofItems[index]];
      return items ? tuplesOf(merged, rows, items) : merged;
    });
    if (descending.length > 0) noteFastPath("sorted groups", count);
    const [all, columns] = [
      [...key.names, ...measures.map(({ name }) => name)],
      [...key.columns, ...measured],
    ];
    if (known?.keyNames !== key.names) {
      const names = asKeys(all);
      known = { keyNames: key.names, names };
    }
    const [{ names }, rows] = [known, rowRange(0, count)];
    return [{ names, columns: names.map((name) => columns[all.lastIndexOf(name)]!), rows }, count];
  };
}

const RESULT_CHARS_MAX = 1024;

/** Nothing bounds the size of what a `fold` gives, so a batch takes only small values. */
class SmallResults extends ResultColumn {
  override keep(row: number, value: unknown): void {
    const isLong = typeof value === "string" && value.length > RESULT_CHARS_MAX;
    if (isLong || (typeof value === "object" && value !== null))
      throw new RangeError("The result may be too large for a batch.");
    super.keep(row, value);
  }
}

function mergeAll(
  accumulator: Accumulator,
  states: StateReader,
  cursors: Int32Array,
  starts: Int32Array,
  results: ResultColumn,
): void {
  const value = states.bytes;
  for (let group = 0; group < starts.length - 1; group++) {
    accumulator.start(0);
    for (let record = starts[group]!; record < starts[group + 1]!; record++) {
      value.position = cursors[record]!;
      accumulator.merge(states);
      cursors[record] = value.position;
    }
    results.put(group, accumulator.finish());
  }
}

/** The lists, with a column for each of their items. */
function tuplesOf(lists: Column, rows: Int32Array, items: readonly ResultColumn[]): Column {
  for (let i = 0; i < rows.length; i++) {
    const list = valueAt(lists, rows[i]!) as unknown[];
    for (let at = 0; at < items.length; at++) items[at]!.put(rows[i]!, list[at]);
  }
  return columnOf(listOf(items.map((it) => it.take(rows))));
}

/** How many groups come before the first one whose state is continued. */
function uncontinued({ count, starts, values, bytes }: WholeGroups): number {
  for (let group = 0; group < count; group++)
    for (let record = starts[group]! + 1; record < starts[group + 1]!; record++)
      if (bytes[values[record]!] === CONTINUED) return group;
  return count;
}

/** The results of `assembly/merged-states.ts`. */
const [REFUSED, DATES, DECIMALS] = [0, 2, 3];
/** Three lists, in a room that is free between two batches. */
const [CURSORS, TOTALS, COUNTS] = [SLOTS, SLOTS + SLOTS_BYTES / 4, SLOTS + SLOTS_BYTES / 2];

/** It moves a copy of the cursors. */
function runKernel(
  name: Kernel | "digits" | "mixedDigits" | "countDistinct",
  cursors: Int32Array,
  starts: Int32Array,
) {
  const [memory, count] = [currentSlotMemory()!, starts.length - 1];
  const moved = new Int32Array(memory.buffer, CURSORS, starts[count]);
  moved.set(cursors.subarray(0, moved.length));
  const { [name]: merge } = memory.kernel<Record<typeof name, (...numbers: number[]) => number>>(
    name === "countDistinct" ? valueLog : code,
  )!;
  const room = STAGED_ARRAYS_SCRATCH;
  const found = merge(count, starts.byteOffset, CURSORS, TOTALS, COUNTS, room.offset, room.bytes);
  const totals = new Float64Array(memory.buffer, TOTALS, count);
  return { found, moved, totals, counts: new Float64Array(memory.buffer, COUNTS, count) };
}

/** As `mergeAll`, into `values`. Undefined if a state is unusual; the cursors then stay. */
function mergedByKernel(
  { kind }: MeasureNode,
  accumulator: Accumulator,
  cursors: Int32Array,
  starts: Int32Array,
  values: Float64Array,
): Column | undefined {
  const [{ kernel }, count] = [AGGREGATES[kind], starts.length - 1];
  if (kernel === undefined || accumulator.finishAll === undefined) return undefined;
  const { found, moved, totals, counts } = runKernel(kernel, cursors, starts);
  if (found === REFUSED || !accumulator.finishAll(totals, counts)) return undefined;
  cursors.set(moved);
  values.set(totals);
  noteFastPath("merged states", count);
  const mayLack = kernel !== "count" && values.subarray(0, count).includes(Number.NaN);
  const nans = mayLack && kernel === "sum" && nansAmong(totals, counts);
  if (nans) return withNaNsAt(values, nans);
  if (found >= DECIMALS)
    return columnOfDecimals({ kind: "number", values, mayLack }, found - DECIMALS);
  return { kind: found === DATES ? "date" : "number", values, mayLack };
}

/** 1 for each total that is NaN although it has values. Undefined if there is none. */
function nansAmong(totals: Float64Array, counts: Float64Array): Int32Array | undefined {
  let nans: Int32Array | undefined;
  for (let group = 0; group < totals.length; group++) {
    if (!Number.isNaN(totals[group]) || counts[group] === 0) continue;
    nans ??= new Int32Array(totals.length);
    nans[group] = 1;
  }
  return nans;
}

/** As `mergedByKernel`, for `countDistinct`. Undefined if a group has too many values. */
function mergedDistinct(
  { kind }: MeasureNode,
  cursors: Int32Array,
  starts: Int32Array,
  values: Float64Array,
): Column | undefined {
  if (kind !== "countDistinct") return undefined;
  const { found, moved, totals } = runKernel(kind, cursors, starts);
  if (found === REFUSED) return undefined;
  cursors.set(new Int32Array(moved.buffer, COUNTS, moved.length));
  values.set(totals);
  noteFastPath("merged distinct", totals.length);
  return { kind: "number", values, mayLack: false };
}

/** As `mergedByKernel`, for sums of decimals or bigints. */
function mergedDigits(
  accumulator: Accumulator,
  cursors: Int32Array,
  starts: Int32Array,
  result: ResultColumn,
): Column | undefined {
  if (accumulator.givesDigits === undefined) return undefined;
  const { found: scale, moved, totals } = runKernel("digits", cursors, starts);
  if (Number.isNaN(scale)) return undefined;
  const mayLack = totals.includes(Number.NaN);
  if (!accumulator.givesDigits(scale, mayLack)) return undefined;
  cursors.set(moved);
  noteFastPath("merged digits", totals.length);
  if (scale >= 0) {
    result.numbers.set(totals);
    return columnOfDecimals({ kind: "number", values: result.numbers, mayLack }, scale);
  }
  for (let group = 0; group < totals.length; group++)
    result.keep(group, Number.isNaN(totals[group]) ? undefined : BigInt(totals[group]!));
  return result.take(rowRange(0, totals.length));
}

/** The same if their scales differ, or some sums are the number 0. */
function mergedMixed(
  accumulator: Accumulator,
  cursors: Int32Array,
  starts: Int32Array,
  values: Float64Array,
): Column | undefined {
  if (accumulator.givesDigits === undefined) return undefined;
  const { found: scale, moved, totals, counts } = runKernel("mixedDigits", cursors, starts);
  if (Number.isNaN(scale)) return undefined;
  const scales = new Int32Array(counts.buffer, counts.byteOffset, totals.length).slice();
  const mayLack = accumulator.givesDigits(scale, true);
  for (let group = 0; group < totals.length; group++) {
    if (!accumulator.givesDigits(scales[group]! < 0 ? scale : scales[group]!, false))
      return undefined;
    values[group] = mayLack ? totals[group]! : totals[group] || 0;
  }
  cursors.set(moved);
  noteFastPath("merged digits", totals.length);
  return columnOfMixedDecimals({ unscaled: { kind: "number", values, mayLack }, scale, scales });
}
