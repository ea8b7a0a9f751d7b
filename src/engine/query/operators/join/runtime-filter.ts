/**
 * Drops the rows of one side of a join whose keys the other, stored side cannot have. It runs
 * before a shuffle join, and as a semi join that the optimizer has added. It never fails.
 */

import { BATCH_ROWS_MAX, withRows } from "../../../../api/batch.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import type { ChangeBatch } from "../batches/batch-ways.ts";
import { asBatch, pickedColumns } from "../batches/columns.ts";
import type { FlowTask, Push } from "../flow-task.ts";
import { keptSide, sideRecords } from "../sides.ts";
import type { Work } from "../work.ts";
import { readBuildSide } from "./build-side.ts";
import { joinKeys } from "./join-keys.ts";
import { keepsUnmatched } from "./join-table.ts";
import { KeyFilter } from "./key-filter.ts";

type Join = OperatorOf<"join">;

/** Whether the rows of this parent of a shuffle join pass a runtime filter. */
export function isFiltered({ filtered, sides }: Work, join: Join, port: number): boolean {
  if (!filtered?.includes(join.id) || keepsUnmatched(join.how, port)) return false;
  return sides.some(({ id }) => id === join.parents[1 - port]!.id);
}

/** The keys of the other side, against which those of the parent `port` are tested. */
export function keyFilterOf(task: FlowTask, join: Join, port: number): Promise<KeyFilter> {
  const side = join.parents[1 - port]!;
  return keptSide(task, join.picked[port]!, side, async () => {
    const filter = new KeyFilter(sideRecords(task, side));
    await readBuildSide(task, join, 1 - port, ([keys], _, rows) =>
      filter.add(joinKeys.ofColumn(keys!, rows), rows),
    );
    return filter;
  });
}

/** The row form and the batch form of the filter for the parent `port`. */
export async function runtimeFilter(
  task: FlowTask,
  join: Join,
  port: number,
  next: Push,
): Promise<{ readonly push: Push; readonly change: ChangeBatch }> {
  const [picked, filter] = [join.picked[port]!, await keyFilterOf(task, join, port)];
  const passed = new Int32Array(BATCH_ROWS_MAX);
  // A shuffle needs the row with its key, and counts the rows that reach it.
  const feedsShuffle = join.isRuntimeFilter !== true;
  const counters = task.context.task;
  return {
    push(row) {
      if (filter.mayHave(joinKeys.ofValue(picked.values[0]!(row)), 0))
        next(feedsShuffle ? row : picked.record(row));
      else if (feedsShuffle) counters.JOIN_INPUT_RECORDS++;
    },
    change(batch) {
      const columns = pickedColumns(batch, picked);
      if (columns === undefined) return undefined;
      const [keys, all] = [columns.values[0]!, batch.rows];
      const count =
        (keys.kind === "number" ? filter.selectNumbers(keys.values, all, passed) : undefined) ??
        filter.select(joinKeys.ofColumn(keys, all), all, passed);
      const rows = passed.subarray(0, count);
      if (feedsShuffle) counters.JOIN_INPUT_RECORDS += all.length - count;
      const isSame = feedsShuffle || picked.recordIndex === undefined;
      return isSame ? withRows(batch, rows) : asBatch(columns.record, rows);
    },
  };
}
