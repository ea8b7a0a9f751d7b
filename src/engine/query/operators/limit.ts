/**
 * An unordered `take`: a task passes on its first records, and a map task may then stop reading.
 */

import type { OperatorOf } from "../physical/operators.ts";
import { RecordCopier } from "./encoding/record-decoder.ts";
import { makerOf, type Push, type Sink } from "./flow-task.ts";

export function limitSink(operator: OperatorOf<"limit">, next: Push, onEnough: () => void): Sink {
  const copier = new RecordCopier();
  let left = operator.count;
  return {
    check: (record) => void copier.check(record, makerOf(operator)),
    push(record) {
      if (left-- > 0) next(record);
      if (left <= 0) onEnough();
    },
  };
}
