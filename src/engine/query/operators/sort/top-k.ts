/** Keeps those records of a task that sort first, for `sortBy().take()`. */

import {
  BATCH_ROWS_MAX,
  type Batch,
  type Column,
  type TextColumn,
  withRows,
} from "../../../../api/batch.ts";
import { compareAscii } from "../../../../api/codec/wtf8.ts";
import { ByteWriter, compareBytes } from "../../../../base/bytes/bytes.ts";
import { timeValue } from "../../../../base/fine-date.ts";
import { MIB } from "../../../../base/limits.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import type { ChangeBatch } from "../batches/batch-ways.ts";
import { asKeyColumn, nearestOfLongs, pickedColumns } from "../batches/columns.ts";
import { RecordCopier } from "../encoding/record-decoder.ts";
import { makerOf, type Push, type Sink } from "../flow-task.ts";
import { selectUpTo, unbeaten } from "./beaten-rows.ts";
import { HeldRows } from "./held-rows.ts";
import { orderParts, writeOrders } from "./sort.ts";
import { belowKey, TIED_ROWS_MIN } from "./tied-rows.ts";

/** The records are sorted and cut when there are twice as many as wanted, and this many more. */
const SPARE_RECORDS = 16;

/** In a random order, at most about half of the rows beat the worst that is kept. */
const RISING_SHARE = 3 / 4;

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

/**
 * With `mayLookAhead`, later rows of a batch rule out earlier ones. Then none may be skipped, and
 * which large records are passed on early depends on the batches.
 */
export function bestSink(
  operator: OperatorOf<"best">,
  next: Push,
  mayLookAhead: boolean,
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
    kept.sort((a, b) => compareBytes(a.key, 0, a.key.length, b.key, 0, b.key.length));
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
  const sign = descending[0] ? -1 : 1;
  const withinBound = (column: Column, rows: Int32Array, to: Int32Array): Int32Array => {
    if (column.kind === "text" && typeof bound === "string")
      return selectTextsUpTo(column, rows, sign, bound, to);
    const nearest = nearestOfLongs(column, rows) ?? column;
    if (nearest.kind === "date" && bound instanceof Date)
      return selectUpTo(nearest.values, rows, sign, sign * timeValue(bound), true, to);
    if (nearest.kind === "number" && typeof bound === "bigint")
      return selectUpTo(nearest.values, rows, sign, sign * Number(bound), true, to);
    if (column.kind !== "number" || typeof bound !== "number") return rows;
    // With one key, a row that equals the worst comes after it.
    return selectUpTo(column.values, rows, sign, sign * bound, descending.length > 1, to);
  };
  /** `isRising` says that the worst so far rules out few rows. */
  const contendersOf = (batch: Batch, to: Int32Array) => {
    const values = pickedColumns(batch, picked)?.values;
    if (values === undefined) return undefined;
    const column = asKeyColumn(values[0]!, batch.rows);
    let rows = withinBound(column, batch.rows, to);
    const isRising = worst !== undefined && rows.length > RISING_SHARE * batch.rows.length;
    if (mayLookAhead && rows.length > count + SPARE_RECORDS)
      rows = unbeaten(column, rows, sign, count, to);
    const limits = { worst, count: mayLookAhead ? count : undefined };
    if (rows.length >= count + TIED_ROWS_MIN)
      rows = belowKey(orderParts(values, rows, operator), rows, limits, to);
    return { rows, isRising };
  };
  const keep: Push = (row) => {
    writeKeyOf(row);
    if (worst && compareBytes(key.bytes, 0, key.position, worst, 0, worst.length) >= 0) return;
    const copy = copier.copy(row, maker);
    const [first, rowBytes] = [picked.values[0]!(copy), copier.sizeBytes];
    const own = typeof first !== "object" || first instanceof Date ? first : undefined;
    kept.push({ key: Buffer.from(key.written()), bound: own, row: copy, rowBytes });
    keptBytes += key.position + rowBytes;
    const isFull = keptBytes > KEPT_BYTES_MAX;
    if (isFull || kept.length >= 2 * count + SPARE_RECORDS) cut();
    if (isFull && keptBytes > KEPT_BYTES_MAX / 2) passOn();
  };
  const held = new HeldRows(
    (batch) => contendersOf(batch, new Int32Array(batch.rows.length))?.rows ?? batch.rows,
    keep,
  );
  return {
    mayBeBest(batch) {
      const found = contendersOf(batch, passed);
      if (found === undefined) return undefined;
      const best = withRows(batch, found.rows);
      const isHeld = mayLookAhead && found.isRising && found.rows.length > 0 && held.add(best);
      return isHeld ? withRows(batch, found.rows.subarray(0, 0)) : best;
    },
    check(row) {
      writeKeyOf(row);
      copier.check(row, maker);
    },
    push(row) {
      held.release();
      keep(row);
    },
    finish() {
      held.release();
      cut();
      passOn();
    },
  };
}

function selectTextsUpTo(
  { bytes, places, codes }: TextColumn,
  rows: Int32Array,
  sign: number,
  limit: string,
  to: Int32Array,
): Int32Array {
  let count = 0;
  for (let i = 0; i < rows.length; i++) {
    const at = 2 * (codes ? codes[rows[i]!]! : rows[i]!);
    if (!(sign * compareAscii(bytes, places[at]!, places[at + 1]!, limit) > 0))
      to[count++] = rows[i]!;
  }
  return to.subarray(0, count);
}
