/**
 * What both kinds of join share, and the join without a shuffle: each slot has one side as a hash
 * table, and looks up the records of the other side in it.
 */

import { BATCH_ROWS_MAX, type Batch, valueAt } from "../../api/batch.ts";
import type { OperatorOf } from "../graph/operators.ts";
import { FinalSharedFailure, isCausedByRecord } from "../task/record-failure.ts";
import { columnNamed } from "./batches/batched-sends.ts";
import type { FlowTask, Push } from "./flow-task.ts";
import { JoinTable, NO_MATCH } from "./join-table.ts";
import { keptSide, readSide } from "./sides.ts";

const TYPES = ["texts", "numbers", "bigints", "booleans", "dates", "arrays"];

/** The types in a key, as one bit for each of `TYPES`. */
export function typesOfKey(key: unknown): number {
  if (typeof key === "string") return 1;
  if (typeof key === "number") return 2;
  if (typeof key !== "object") return typeof key === "bigint" ? 4 : 8;
  return Array.isArray(key) ? key.reduce((bits, part) => bits | typesOfKey(part), 32) : 16;
}

/** What a task has seen of a join's keys. A text never equals a number, however alike they look. */
export class KeyTypes {
  readonly sides: [left: number, right: number] = [0, 0];
  hasMatched = false;

  finish(task: FlowTask, { how, site }: OperatorOf<"join">): void {
    const [left, right] = this.sides;
    if (this.hasMatched || left === 0 || right === 0 || left === right) return;
    const words = (bits: number) => TYPES.filter((_, bit) => (bits >> bit) & 1).join(" and ");
    task.warn(
      site,
      `${how}() finds no match: its first keys are ${words(left)}, and its second keys are ` +
        `${words(right)}. Give both the same type, as with columns: { id: "int" }.`,
    );
  }
}

async function loadTable(
  task: FlowTask,
  join: OperatorOf<"join">,
  side: number,
): Promise<JoinTable> {
  const { values, record } = join.picked[side]!;
  const table = new JoinTable(join.id);
  try {
    await readSide(task, join.parents[side]!, (row) => {
      const value = values[0]!(row);
      if (table.add(value, record(row), join.site)) table.types |= typesOfKey(value);
    });
  } catch (error) {
    throw isCausedByRecord(error) ? new FinalSharedFailure(error) : error;
  }
  return table;
}

export interface BroadcastJoin {
  readonly push: Push;
  readonly finish: () => void;
  /** Drops the rows that give no result. Undefined if all must come as records. */
  readonly narrow: (batch: Batch) => Batch | undefined;
}

/** Joins the records of the parent `port` with the other side, which is stored. */
export async function broadcastJoin(
  task: FlowTask,
  join: OperatorOf<"join">,
  port: number,
  next: Push,
): Promise<BroadcastJoin> {
  const side = 1 - port;
  const table = await keptSide(task, join, join.parents[side]!, () => loadTable(task, join, side));
  const { how, site } = join;
  const { values, record: recordOf, fields } = join.picked[port]!;
  const keyOf = values[0]!;
  const [types, counters] = [new KeyTypes(), task.context.task];
  types.sides[side] = table.types;
  const give = (result: unknown): void => {
    counters.JOIN_OUTPUT_RECORDS++;
    next(result);
  };
  const firstOf = (key: unknown): number => {
    const first = table.firstOf(key, site);
    if (first >= 0) types.hasMatched = true;
    else if (first === NO_MATCH && !types.hasMatched) types.sides[port]! |= typesOfKey(key);
    return first;
  };
  const push: Push = (row) => {
    const first = firstOf(keyOf(row));
    const record = recordOf(row);
    counters.JOIN_INPUT_RECORDS++;
    if (first < 0) {
      if (how === "antiJoin") give(record);
      else if (how === "leftJoin") give([record, undefined]);
      return;
    }
    if (how === "semiJoin") give(record);
    if (how === "semiJoin" || how === "antiJoin") return;
    for (let index = first; index !== -1; index = table.after(index)) {
      give(port === 0 ? [record, table.record(index)] : [table.record(index), record]);
    }
  };
  const kept = new Int32Array(BATCH_ROWS_MAX);
  const narrow = (batch: Batch): Batch | undefined => {
    const column = fields && how !== "leftJoin" ? columnNamed(batch, fields[0]!) : undefined;
    // An inner join looks up a match twice, which pays only for numbers.
    if (!column || column.kind === "values" || (how === "join" && column.kind !== "number")) return;
    const { rows } = batch;
    let count = 0;
    for (let i = 0; i < rows.length; i++)
      if (firstOf(valueAt(column, rows[i]!)) >= 0 !== (how === "antiJoin"))
        kept[count++] = rows[i]!;
    counters.JOIN_INPUT_RECORDS += rows.length - (how === "join" ? count : 0);
    if (how !== "join") counters.JOIN_OUTPUT_RECORDS += count;
    return { ...batch, rows: kept.subarray(0, count) };
  };
  return { push, narrow, finish: () => types.finish(task, join) };
}
