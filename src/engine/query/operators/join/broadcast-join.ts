/**
 * The join without a shuffle: each slot has one side as a hash table, and looks up the records of
 * the other side in it. Before a shuffle, such a table can drop the records that have no match.
 */

import {
  BATCH_ROWS_MAX,
  type Batch,
  type Column,
  rowRange,
  valueAt,
} from "../../../../api/batch.ts";
import { FinalSharedFailure, isCausedByRecord } from "../../../task/record-failure.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { isFilter } from "../../physical/operators.ts";
import { asBatch, gathered, NO_COLUMN, pickedColumns, presentRows } from "../batches/columns.ts";
import { RecordCopier } from "../encoding/record-decoder.ts";
import type { FlowTask, Push, TakeBatch } from "../flow-task.ts";
import { keptSide, readSideBytes } from "../sides.ts";
import { EMPTY, hasEmpty, KeyTypes, typesOfKey } from "./join-keys.ts";
import { JoinTable, NO_MATCH } from "./join-table.ts";
import { onlyIn, pairsOf } from "./pairs.ts";

type Join = OperatorOf<"join">;

/** Looks up the rows of the parent `port` in the other side, which is stored. */
export class BroadcastJoin {
  readonly #task: FlowTask;
  readonly #join: Join;
  readonly #port: number;
  readonly #table: JoinTable;
  readonly #types = new KeyTypes();
  /** For each row of a batch: its first match, or a negative number. */
  readonly #firsts = new Int32Array(BATCH_ROWS_MAX);
  readonly #kept = new Int32Array(BATCH_ROWS_MAX);
  /** For each pair: its row in the batch, and that in the table. */
  readonly #from = new Int32Array(BATCH_ROWS_MAX);
  readonly #matches = new Int32Array(BATCH_ROWS_MAX);
  readonly #copier = new RecordCopier();

  private constructor(task: FlowTask, join: Join, port: number, table: JoinTable) {
    this.#task = task;
    this.#join = join;
    this.#port = port;
    this.#table = table;
    this.#types.sides[1 - port] = table.types;
  }

  static async open(task: FlowTask, join: Join, port: number): Promise<BroadcastJoin> {
    const side = join.parents[1 - port]!;
    const table = await keptSide(task, join, side, async () => {
      const isSieve = task.work.shuffles.includes(join.id);
      const loaded = new JoinTable(join.picked[1 - port]!, join.site, isSieve);
      try {
        await readSideBytes(task, side, (...rows) => loaded.add(...rows));
        loaded.index();
      } catch (error) {
        throw isCausedByRecord(error) ? new FinalSharedFailure(error) : error;
      }
      return loaded;
    });
    return new BroadcastJoin(task, join, port, table);
  }

  finish(): void {
    this.#types.finish(this.#task, this.#join);
  }

  #firstOf(key: unknown): number {
    const [first, types] = [this.#table.firstOf(key), this.#types];
    if (first >= NO_MATCH) types.sides[this.#port]! |= typesOfKey(key);
    return first;
  }

  /** Fills `#firsts`, and returns the rows with a match, or those without. */
  #rowsOf(keys: Column, rows: Int32Array, areMatched: boolean): Int32Array | undefined {
    const [firsts, kept, types] = [this.#firsts, this.#kept, this.#types];
    if (!this.#table.firstsOf(keys, rows, firsts)) return undefined;
    let count = 0;
    for (let i = 0; i < rows.length; i++)
      if (firsts[rows[i]!]! >= 0 === areMatched) kept[count++] = rows[i]!;
    if (this.#table.types & EMPTY && hasEmpty(keys, rows)) types.sides[this.#port]! |= EMPTY;
    // The keys of a column have one type.
    const example = presentRows(keys, rows.subarray(0, 1))[0] ?? presentRows(keys, rows)[0];
    if (example !== undefined) types.sides[this.#port]! |= typesOfKey(valueAt(keys, example));
    return kept.subarray(0, count);
  }

  /** Passes on the rows that have a match. The shuffle counts these. */
  matching(next: Push): Push {
    const keyOf = this.#join.picked[this.#port]!.values[0]!;
    return (row) => {
      if (this.#firstOf(keyOf(row)) >= 0) next(row);
      else this.#task.context.task.JOIN_INPUT_RECORDS++;
    };
  }

  matchingRows(batch: Batch): Batch | undefined {
    const keys = pickedColumns(batch, this.#join.picked[this.#port]!)?.values[0];
    const rows = keys && this.#rowsOf(keys, batch.rows, true);
    if (rows) this.#task.context.task.JOIN_INPUT_RECORDS += batch.rows.length - rows.length;
    return rows && { ...batch, rows };
  }

  /** Passes on the results of the join. */
  joining(next: Push): Push {
    const [{ how }, port, table] = [this.#join, this.#port, this.#table];
    const { values, record: recordOf } = this.#join.picked[port]!;
    const [keyOf, counters] = [values[0]!, this.#task.context.task];
    const give = (result: unknown): void => {
      counters.JOIN_OUTPUT_RECORDS++;
      next(result);
    };
    return (row) => {
      const first = this.#firstOf(keyOf(row));
      const record = recordOf(row);
      counters.JOIN_INPUT_RECORDS++;
      if (isFilter(how)) return first >= 0 === (how === "semiJoin") ? give(record) : undefined;
      if (first < 0) return how === "leftJoin" ? give([record, undefined]) : undefined;
      for (let match = first; match !== -1; match = table.after(match)) {
        const own = table.after(match) === -1 ? record : this.#copier.copyIfFit(record);
        give(port === 0 ? [own, table.record(match)] : [table.record(match), own]);
      }
    };
  }

  /** As `joining`, for a batch. False if its records must come one by one. */
  joinBatch(batch: Batch, base: number, next: TakeBatch): boolean {
    const [{ how }, counters] = [this.#join, this.#task.context.task];
    const picked = pickedColumns(batch, this.#join.picked[this.#port]!);
    const repeats = !isFilter(how) && !this.#table.isUnique;
    if (picked === undefined || (repeats && sharesObjects(picked.record))) return false;
    const kept = this.#rowsOf(picked.values[0]!, batch.rows, how !== "antiJoin");
    if (kept === undefined) return false;
    const rows = how === "leftJoin" ? batch.rows : kept;
    counters.JOIN_INPUT_RECORDS += batch.rows.length;
    if (repeats) this.#giveRepeated(picked.record, rows, base, next);
    else {
      counters.JOIN_OUTPUT_RECORDS += rows.length;
      const { recordIndex } = this.#join.picked[this.#port]!;
      if (!isFilter(how)) next(this.#pairs(picked.record, rows, this.#firsts, kept), base);
      else next(recordIndex ? asBatch(picked.record, rows) : { ...batch, rows }, base);
    }
    return true;
  }

  /** `matched` are those of `rows` for which `matches` has a row of the table. */
  #pairs(own: Column, rows: Int32Array, matches: Int32Array, matched: Int32Array): Batch {
    let other = matched.length === 0 ? NO_COLUMN : this.#table.records(matches, matched);
    if (matched.length < rows.length) other = onlyIn(matches, other);
    return this.#port === 0 ? pairsOf(own, other, rows) : pairsOf(other, own, rows);
  }

  /** A row may have several matches, so the pairs get rows of their own. */
  #giveRepeated(own: Column, rows: Int32Array, base: number, next: TakeBatch): void {
    const [from, matches, { progress, context }] = [this.#from, this.#matches, this.#task];
    const give = (count: number): void => {
      const all = rowRange(0, count);
      const matched = this.#join.how === "join" ? all : all.filter((row) => matches[row]! >= 0);
      context.task.JOIN_OUTPUT_RECORDS += count;
      try {
        progress.blame(base);
        next(this.#pairs(gathered(own, from.subarray(0, count)), all, matches, matched), base);
      } catch (error) {
        progress.blame(base + from[progress.read().ordinal - base]!);
        throw error;
      }
    };
    let count = 0;
    for (let i = 0; i < rows.length; i++) {
      let match = this.#firsts[rows[i]!]!;
      do {
        from[count] = rows[i]!;
        matches[count++] = match;
        if (count === BATCH_ROWS_MAX) give(count);
        count %= BATCH_ROWS_MAX;
        match = match < 0 ? match : this.#table.after(match);
      } while (match >= 0);
    }
    if (count > 0) give(count);
  }
}

/** Whether a row that is read twice may give the same object. */
function sharesObjects(column: Column): boolean {
  return (
    column.kind === "values" && (column.inner?.columns.some(sharesObjects) ?? !column.isPrimitive)
  );
}
