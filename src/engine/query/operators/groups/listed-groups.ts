/**
 * The combiner of `groupBy().flatMap` without an order. It lists the records of each group as the
 * aggregate `list` does, so a key is written, sorted and merged once for many records:
 *
 *     [LISTED][the values of the key][count][record]...
 *     [LISTED][CONTINUED][0][count][record]...            if the above was full
 *
 * What always holds: the lists are sent before any later record goes to the shuffle alone.
 */

import type { Batch } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { getterOf } from "../../physical/graph-builder.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { listedProjection } from "../../physical/projections.ts";
import { batchedAggregate } from "../aggregate/partial-batches.ts";
import { asBatch, columnOf, listOf, pickedColumns } from "../batches/columns.ts";
import { type FlowTask, makerOf, type Sink } from "../flow-task.ts";
import type { ChannelWriter } from "../shuffle/shuffle-writer.ts";
import { Projector } from "../vectors/projector.ts";
import { LISTED } from "./group-records.ts";

type Groups = OperatorOf<"groups">;

/** After so many rows, shorter lists than this cost more than they save. */
const [TRIAL_ROWS, AVERAGE_LENGTH_MIN] = [768 * 1024, 1.6];
/** Equally likely keys that pass the trial already have lists of this length here. */
const [EARLY_ROWS, EARLY_LENGTH_MIN] = [128 * 1024, 1.1];
/** The buffer of the shuffle keeps its size, so the table and the lists get half of their room. */
const ROOM_PARTS = 2;

/** What the tasks of this thread have listed so far. Its later tasks are much alike. */
const trials = new WeakMap<Groups, Trial>();

class Trial {
  rows = 0;
  lists = 0;

  get hasFailed(): boolean {
    const lengthMin = this.rows > TRIAL_ROWS ? AVERAGE_LENGTH_MIN : EARLY_LENGTH_MIN;
    return this.rows > EARLY_ROWS && this.rows < lengthMin * this.lists;
  }
}

/** `single` sends records one by one. */
export function listingSink(
  task: FlowTask,
  operator: Groups,
  writer: ChannelWriter,
  single: Sink,
): Sink {
  const { each, descending, picked } = operator;
  const trial = trials.get(operator) ?? new Trial();
  trials.set(operator, trial);
  if (typeof each === "number" || descending.length > 0 || trial.hasFailed) return single;
  const lists = batchedAggregate(task, listingOf(operator), writer.marking(LISTED), ROOM_PARTS);
  if (lists === undefined) return single;
  const projector = new Projector(listedProjection(task.graph, operator));
  const { table } = lists.parts.states;
  let isHolding = false;
  const list = (batch: Batch): boolean => {
    const columns = trial.hasFailed ? undefined : pickedColumns(batch, picked);
    const before = table.added;
    const rows = columns && listOf([...columns.values, projector.column(columns.record)]);
    if (!rows || !lists.takeBatch(asBatch(columnOf(rows), batch.rows))) return false;
    noteFastPath("listed groups", batch.rows.length);
    trial.rows += batch.rows.length;
    trial.lists += table.added - before;
    isHolding = true;
    return true;
  };
  const send = (): void => {
    if (isHolding) lists.finish();
    isHolding = false;
  };
  return {
    check: (row) => single.check(row),
    push(row) {
      send();
      single.push(row);
    },
    takeBatch(batch, base) {
      if (list(batch)) return true;
      send();
      return single.takeBatch?.(batch, base) === true;
    },
    finish() {
      send();
      return single.finish?.();
    },
  };
}

/** The aggregate of rows that have the values of the key, and then the record. */
function listingOf(operator: Groups): OperatorOf<"aggregate"> {
  const fields = Array.from({ length: operator.picked.values.length + 1 }, (_, at) => `${at}`);
  const site = makerOf(operator.parents[0]!);
  return {
    ...operator,
    kind: "aggregate",
    picked: { ...operator.picked, values: fields.map(getterOf), fields, casts: [] },
    measures: [{ kind: "list", name: "records", by: fields.at(-1), site }],
  };
}
