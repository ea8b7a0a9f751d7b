/** Keeps those records of a task that sort first, for `sortBy().take()`. */

import { ByteWriter, compareBytes } from "../../base/bytes/bytes.ts";
import type { OperatorOf } from "../graph/operators.ts";
import { RecordCopier } from "./encoding/record-decoder.ts";
import { makerOf, type Push, type Sink } from "./flow-task.ts";
import { writeOrders } from "./shuffle/sort-channel.ts";

/** The records are sorted and cut when there are twice as many as wanted, and this many more. */
const SPARE_RECORDS = 16;

export function bestSink(operator: OperatorOf<"best">, next: Push): Sink {
  const { count } = operator;
  const maker = makerOf(operator);
  const [key, copier] = [new ByteWriter(), new RecordCopier()];
  const kept: { readonly key: Buffer; readonly row: unknown }[] = [];
  /** Only a key below this one can still be among the best. */
  let worst: Buffer | undefined;
  const writeKeyOf = (row: unknown): void => {
    key.position = 0;
    writeOrders(key, operator, row);
  };
  const cut = (): void => {
    kept.sort((a, b) => Buffer.compare(a.key, b.key));
    kept.length = Math.min(kept.length, count);
    worst = kept[count - 1]?.key;
  };
  return {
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
