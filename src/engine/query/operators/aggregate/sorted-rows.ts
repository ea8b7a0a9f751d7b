/**
 * An aggregate whose groups are sorted has no partial phase. Its shuffle sorts the rows within each
 * group, and the reduce task adds them to its states. A value of the shuffle is:
 *
 *     [the group's key, as a record has it][the input of each measure]
 */

import { type Column, rowRange, valueAt } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { columnOfLists } from "../../../../formats/rows/list-items.ts";
import type { Accumulator, StateReader } from "../../aggregates/aggregate.ts";
import { AGGREGATES } from "../../aggregates/registry.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { columnOf, listOf } from "../batches/columns.ts";
import { gathered } from "../batches/gathered.ts";
import type { ResultColumn } from "../batches/result-column.ts";
import { keyParts, valueParts } from "../batches/row-parts.ts";
import type { FlowTask, Sink } from "../flow-task.ts";
import { keyColumns, writeGroupKey } from "../groups/groups.ts";
import { BatchedSends } from "../shuffle/batched-sends.ts";
import { sendingSink } from "../shuffle/channel.ts";
import type { ChannelWriter } from "../shuffle/shuffle-writer.ts";
import { orderParts, writeOrders } from "../sort/sort.ts";
import {
  accumulatorsOf,
  inputGettersOf,
  inputsOf,
  keyLengthOf,
  type Measure,
} from "./accumulators.ts";
import { isValidInput, takesAnyRecord } from "./input-values.ts";

/** Values are checked here, where a failure can name its record and skip it. */
export function sortedRowsSink(
  task: FlowTask,
  operator: OperatorOf<"aggregate">,
  writer: ChannelWriter,
): Sink {
  const [{ picked, measures, site }, grouping] = [operator, operator.grouping!];
  const [{ encoder }, keyLength] = [writer, keyLengthOf(operator)];
  const ordersEnd = keyLength + operator.descending.length;
  const sorting = { ...operator, picked: { ...picked, values: picked.values.slice(0, ordersEnd) } };
  const [getters, accumulators] = [inputGettersOf(operator), accumulatorsOf(task, operator)];
  const sends = BatchedSends.of(task, writer);
  const write = (row: unknown): boolean => {
    writeGroupKey(writer.key, grouping, picked, row);
    writer.endGroup();
    writeOrders(writer.key, sorting, row);
    for (let i = 0; i < keyLength; i++) encoder.write(writer.value, picked.values[i]!(row), site);
    for (const [index, measure] of measures.entries()) {
      const value = getters[index]!(row);
      if (!takesAnyRecord(measure)) accumulators[index]!.check(value);
      const isCondition = AGGREGATES[measure.kind].takes === "conditions";
      encoder.write(writer.value, isCondition ? Boolean(value) : value, measure.site);
    }
    return true;
  };
  return sendingSink(writer, picked, write, ({ values }, rows) => {
    const keys = keyColumns(grouping, values);
    const inputs = inputsOf(operator, values, (a, b) => columnOf(listOf([a, b])));
    if (!keys || !measures.every((it, at) => isValidInput(it, inputs[at]!))) return false;
    return sends?.send(rows, {
      group: keys.flatMap((column) => keyParts(column, rows)),
      order: orderParts(values.slice(0, ordersEnd), rows, operator),
      value: [...keys, ...inputs].flatMap((column) => valueParts(column, rows, encoder)),
    });
  });
}

/** Adds the next input to group 0. A list takes it as a state of one value, and checks its size. */
export function addInput({ kind }: Measure, accumulator: Accumulator, from: StateReader): void {
  if (kind === "list")
    accumulator.merge({ bytes: from.bytes, value: () => from.value(), number: ONE });
  else accumulator.add(0, from.value(), true);
}

const ONE = (): number => 1;

/** A measure's results for whole groups. `starts` has the first row of each, and then the end. */
export function resultsOfRows(
  { kind }: Measure,
  accumulator: Accumulator,
  inputs: Column,
  starts: Int32Array,
  results: ResultColumn,
): Column {
  const count = starts.length - 1;
  noteFastPath("sorted groups", count);
  if (kind === "first") return gathered(inputs, starts.slice(0, count));
  if (kind === "last") return gathered(inputs, starts.subarray(1).map(rowBefore));
  if (kind === "list")
    return columnOfLists({ places: placesOf(starts), mayLack: false, column: inputs });
  for (let group = 0; group < count; group++) {
    accumulator.start(0);
    for (let row = starts[group]!; row < starts[group + 1]!; row++)
      accumulator.add(0, valueAt(inputs, row), true);
    results.put(group, accumulator.finish());
  }
  return results.take(rowRange(0, count));
}

const rowBefore = (row: number): number => row - 1;

function placesOf(starts: Int32Array): Int32Array {
  const places = new Int32Array(2 * (starts.length - 1));
  for (let group = 0; group < starts.length - 1; group++) {
    places[2 * group] = starts[group]!;
    places[2 * group + 1] = starts[group + 1]! - starts[group]!;
  }
  return places;
}
