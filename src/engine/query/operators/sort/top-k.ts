/** Keeps those records of a task that sort first, for `sortBy().take()`. */

import {
  BATCH_ROWS_MAX,
  type NumberColumn,
  type TextColumn,
  withRows,
} from "../../../../api/batch.ts";
import { compareAscii } from "../../../../api/codec/wtf8.ts";
import { ByteWriter, compareBytes } from "../../../../base/bytes/bytes.ts";
import { timeValue } from "../../../../base/fine-date.ts";
import { MIB } from "../../../../base/limits.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import type { ChangeBatch } from "../batches/batch-ways.ts";
import { pickedColumns } from "../batches/columns.ts";
import { RecordCopier } from "../encoding/record-decoder.ts";
import { makerOf, type Push, type Sink } from "../flow-task.ts";
import { writeOrders } from "./sort.ts";

/** The records are sorted and cut when there are twice as many as wanted, and this many more. */
const SPARE_RECORDS = 16;

/**
 * Larger records are passed on early, to the sort that follows, which can spill them. The limit is
 * fixed, because what is passed on may be stored, and sizes decide the plan.
 */
const KEPT_BYTES_MAX = 4 * MIB;

interface Kept {
  readonly key: Buffer;
  /** The first value that it is sorted by, if that is a number, a string or a date. */
  readonly bound: unknown;
  /** The size is 0 once the row was passed on. */
  row: unknown;
  rowBytes: number;
}

export function bestSink(
  operator: OperatorOf<"best">,
  next: Push,
): Sink & { mayBeBest: ChangeBatch } {
  const { count, picked, descending } = operator;
  const maker = makerOf(operator);
  const [key, copier] = [new ByteWriter(), new RecordCopier()];
  const kept: Kept[] = [];
  let keptBytes = 0;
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
    keptBytes = kept.reduce((sum, it) => sum + it.key.length + it.rowBytes, 0);
    if (count > 0 && kept.length === count) ({ key: worst, bound } = kept[count - 1]!);
  };
  /** Their keys stay, to rule out later rows, unless they are large too. */
  const passOn = (): void => {
    for (const each of kept) {
      if (each.rowBytes > 0) next(each.row);
      keptBytes -= each.rowBytes;
      [each.row, each.rowBytes] = [undefined, 0];
    }
    if (keptBytes > KEPT_BYTES_MAX / 2) kept.length = keptBytes = 0;
  };
  return {
    mayBeBest(batch) {
      const column = pickedColumns(batch, picked)?.values[0];
      const [{ rows }, sign] = [batch, descending[0] ? -1 : 1];
      if (column?.kind === "text" && typeof bound === "string")
        return withRows(
          batch,
          passed.subarray(0, selectTextsUpTo(column, rows, sign, bound, passed)),
        );
      const limit = column?.kind === "date" && bound instanceof Date ? timeValue(bound) : bound;
      const isComparable = column?.kind === (bound instanceof Date ? "date" : "number");
      if (!isComparable || typeof limit !== "number") return undefined;
      const { values } = column as NumberColumn;
      // With one key, a row that equals the worst comes after it.
      const left = selectUpTo(
        values,
        rows,
        sign,
        sign * limit,
        descending.length > 1 || column.kind === "date",
        passed,
      );
      return withRows(batch, passed.subarray(0, left));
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
      const copy = copier.copy(row, maker);
      const [first, rowBytes] = [picked.values[0]!(copy), copier.sizeBytes];
      const own = typeof first !== "object" || first instanceof Date ? first : undefined;
      kept.push({ key: Buffer.from(key.written()), bound: own, row: copy, rowBytes });
      keptBytes += key.position + rowBytes;
      const isFull = keptBytes > KEPT_BYTES_MAX;
      if (isFull || kept.length >= 2 * count + SPARE_RECORDS) cut();
      if (isFull && keptBytes > KEPT_BYTES_MAX / 2) passOn();
    },
    finish() {
      cut();
      passOn();
    },
  };
}

function selectUpTo(
  values: Float64Array,
  rows: Int32Array,
  sign: number,
  limit: number,
  takesTies: boolean,
  to: Int32Array,
): number {
  let count = 0;
  for (let i = 0; i < rows.length; i++) {
    const value = sign * values[rows[i]!]!;
    if (!(value > limit) && (takesTies || value !== limit)) to[count++] = rows[i]!;
  }
  return count;
}

function selectTextsUpTo(
  { bytes, places, codes }: TextColumn,
  rows: Int32Array,
  sign: number,
  limit: string,
  to: Int32Array,
): number {
  let count = 0;
  for (let i = 0; i < rows.length; i++) {
    const at = 2 * (codes ? codes[rows[i]!]! : rows[i]!);
    if (!(sign * compareAscii(bytes, places[at]!, places[at + 1]!, limit) > 0))
      to[count++] = rows[i]!;
  }
  return count;
}
