/** Keeps those records of a task that sort first, for `sortBy().take()`. */

import { BATCH_ROWS_MAX, type NumberColumn } from "../../../api/batch.ts";
import { ByteWriter, compareBytes } from "../../../base/bytes/bytes.ts";
import { timeValue } from "../../../base/fine-date.ts";
import type { OperatorOf } from "../physical/operators.ts";
import type { ChangeBatch } from "./batches/batch-ways.ts";
import { pickedColumns } from "./batches/columns.ts";
import { RecordCopier } from "./encoding/record-decoder.ts";
import { makerOf, type Push, type Sink } from "./flow-task.ts";
import { writeOrders } from "./shuffle/sort-channel.ts";

/** The records are sorted and cut when there are twice as many as wanted, and this many more. */
const SPARE_RECORDS = 16;

export function bestSink(
  operator: OperatorOf<"best">,
  next: Push,
): Sink & { mayBeBest: ChangeBatch } {
  const { count, picked, descending } = operator;
  const maker = makerOf(operator);
  const [key, copier] = [new ByteWriter(), new RecordCopier()];
  const kept: { readonly key: Buffer; readonly row: unknown }[] = [];
  /** Only a key below this one can still be among the best. */
  let worst: Buffer | undefined;
  /** The first value that the worst is sorted by. */
  let bound: unknown;
  const passed = new Int32Array(BATCH_ROWS_MAX);
  const writeKeyOf = (row: unknown): void => {
    key.position = 0;
    writeOrders(key, operator, row);
  };
  const cut = (): void => {
    kept.sort((a, b) => Buffer.compare(a.key, b.key));
    kept.length = Math.min(kept.length, count);
    worst = kept[count - 1]?.key;
    bound = worst && picked.values[0]!(kept[count - 1]!.row);
  };
  return {
    mayBeBest(batch) {
      const column = pickedColumns(batch, picked)?.values[0];
      const limit = column?.kind === "date" && bound instanceof Date ? timeValue(bound) : bound;
      const isComparable = column?.kind === (bound instanceof Date ? "date" : "number");
      if (!isComparable || typeof limit !== "number") return undefined;
      const [{ rows }, { values }, sign] = [batch, column as NumberColumn, descending[0] ? -1 : 1];
      let left = 0;
      for (let i = 0; i < rows.length; i++)
        if (!(sign * values[rows[i]!]! > sign * limit)) passed[left++] = rows[i]!;
      return { ...batch, rows: passed.subarray(0, left) };
    },
    check(row) {
      writeKeyOf(row);
      copier.check(row, maker);
    },
    push(row) {
      writeKeyOf(row);
      if (
        worst !== undefined &&
        compareBytes(key.bytes, 0, key.position, worst, 0, worst.length) >= 0
      )
        return;
      kept.push({ key: Buffer.from(key.written()), row: copier.copy(row, maker) });
      if (kept.length >= 2 * count + SPARE_RECORDS) cut();
    },
    finish() {
      cut();
      for (const { row } of kept) next(row);
    },
  };
}
