/**
 * An aggregate whose groups are sorted has no partial phase. Its shuffle sorts the rows within each
 * group, and the reduce task adds them to its states. A value of the shuffle is:
 *
 *     [the group's key, as a record has it][the input of each measure]
 *     [CONTINUED][a measure's index][the group's key][its input]      for each, if they are large
 */

import { type Batch, type Column, rowRange, valueAt } from "../../../../api/batch.ts";
import { columnOfLists } from "../../../../formats/rows/list-items.ts";
import type { Accumulator, StateReader } from "../../aggregates/aggregate.ts";
import { AGGREGATES } from "../../aggregates/registry.ts";
import { PIECE_BYTES } from "../../aggregates/values/grouped-values.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { columnOf, listOf, pickedColumns } from "../batches/columns.ts";
import { gathered } from "../batches/gathered.ts";
import type { ResultColumn } from "../batches/result-column.ts";
import { valueParts } from "../batches/row-parts.ts";
import { writeNumber } from "../encoding/record-encoder.ts";
import type { FlowTask, Sink } from "../flow-task.ts";
import { groupKeyParts, keyColumns, writeGroupKey } from "../groups/groups.ts";
import { BatchedSends } from "../shuffle/batched-sends.ts";
import type { ChannelWriter } from "../shuffle/shuffle-writer.ts";
import { orderParts, writeOrders } from "../sort/sort.ts";
import {
  accumulatorsOf,
  CONTINUED,
  inputGettersOf,
  inputsOf,
  keyLengthOf,
  type Measure,
} from "./accumulators.ts";
import { isValidInput, takesAnyRecord } from "./input-values.ts";

/** Values are checked here, where a failure can name its record. A `fold` fails in the reduce. */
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
  const write = (row: unknown, only?: number): void => {
    writer.begin();
    writeGroupKey(writer.key, grouping, picked, row);
    writer.endGroup();
    writeOrders(writer.key, sorting, row);
    if (only !== undefined) {
      writer.value.writeByte(CONTINUED);
      writeNumber(writer.value, only);
    }
    for (let i = 0; i < keyLength; i++) encoder.write(writer.value, picked.values[i]!(row), site);
    for (const [index, measure] of measures.entries()) {
      if (index !== (only ?? index)) continue;
      const value = getters[index]!(row);
      if (!takesAnyRecord(measure)) accumulators[index]!.check(value);
      const isCondition = AGGREGATES[measure.kind].takes === "conditions";
      encoder.write(writer.value, isCondition ? Boolean(value) : value, measure.site);
    }
  };
  const writeAll = (row: unknown, end: "send" | "checkSize"): void => {
    write(row);
    if (measures.length === 1 || writer.value.position <= PIECE_BYTES) return writer[end]();
    for (const index of measures.keys()) {
      write(row, index);
      writer[end]();
    }
  };
  const takeBatch = (batch: Batch): boolean => {
    const [{ rows }, values] = [batch, pickedColumns(batch, picked)?.values];
    if (!sends || !values) return false;
    const keys = keyColumns(grouping, values);
    const inputs = inputsOf(operator, values, (a, b) => columnOf(listOf([a, b])));
    if (!keys || !measures.every((it, at) => it.fold || isValidInput(it, inputs[at]!)))
      return false;
    return sends.send(rows, {
      group: groupKeyParts(grouping, keys, rows),
      order: orderParts(values.slice(0, ordersEnd), rows, operator),
      value: [...keys, ...inputs].flatMap((column) => valueParts(column, rows, encoder)),
    });
  };
  return {
    takeBatch,
    check: (row) => writeAll(row, "checkSize"),
    push: (row) => writeAll(row, "send"),
  };
}

/** Adds the inputs of a value of the shuffle to group 0. `readKey` moves past the group's key. */
export function addInputs(
  measures: readonly Measure[],
  accumulators: readonly Accumulator[],
  from: StateReader,
  readKey: () => void,
): void {
  const { bytes } = from;
  const isAlone = bytes.bytes[bytes.position] === CONTINUED;
  if (isAlone) bytes.position++;
  const first = isAlone ? from.number() : 0;
  readKey();
  for (let i = first; i < (isAlone ? first + 1 : measures.length); i++) {
    // A list takes it as a state of one value, and checks its size.
    if (measures[i]!.kind === "list")
      accumulators[i]!.merge({ bytes, value: () => from.value(), number: ONE });
    else accumulators[i]!.add(0, from.value(), true);
  }
}

const ONE = (): number => 1;

/** A measure's results for whole groups. `starts` has the first row of each, and then the end. */
export function resultsOfRows(
  measure: Measure,
  accumulator: Accumulator,
  inputs: Column,
  starts: Int32Array,
  results: ResultColumn,
): Column {
  const [{ kind }, count] = [measure, starts.length - 1];
  if (kind === "first") return gathered(inputs, starts.slice(0, count));
  if (kind === "last") return gathered(inputs, starts.subarray(1).map(rowBefore));
  if (kind === "list")
    return columnOfLists({ places: placesOf(starts), mayLack: false, column: inputs });
  for (let group = 0; group < count; group++) {
    accumulator.start(0);
    for (let row = starts[group]!; row < starts[group + 1]!; row++)
      accumulator.add(0, valueAt(inputs, row), true);
    results.put(group, resultOfInputs(measure, accumulator));
  }
  return results.take(rowRange(0, count));
}

/** The state of a `fold` has not travelled, so other groups may have it too. It is copied. */
export function resultOfInputs({ fold }: Measure, accumulator: Accumulator): unknown {
  return fold ? accumulator.snapshot!() : accumulator.finish();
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
