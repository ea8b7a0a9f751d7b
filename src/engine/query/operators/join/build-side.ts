/** Reads the stored side of a join, from which a thread builds a table or a runtime filter. */

import { type Column, valueAt } from "../../../../api/batch.ts";
import type { Getter, OperatorOf } from "../../physical/operators.ts";
import { asColumn, pickedColumns } from "../batches/columns.ts";
import type { FlowTask } from "../flow-task.ts";
import { FieldWatch } from "../narrow.ts";
import { readSideBatches } from "../sides.ts";

/** A range has a second key, its upper bound. */
export async function readBuildSide(
  task: FlowTask,
  join: OperatorOf<"join">,
  port: number,
  take: (keys: readonly Column[], records: Column, rows: Int32Array) => void,
): Promise<void> {
  const picked = join.picked[port]!;
  const watch = FieldWatch.of(join, port);
  await readSideBatches(task, join.parents[port]!, (batch) => {
    watch?.lookAtAll(batch);
    const [columns, whole] = [pickedColumns(batch, picked), asColumn(batch)];
    const pick = (get: Getter): Column => ({
      kind: "values",
      at: (row) => get(valueAt(whole, row)),
    });
    take(
      columns?.values ?? picked.values.map(pick),
      columns?.record ?? pick(picked.record),
      batch.rows,
    );
  });
  watch?.finish(task);
}
