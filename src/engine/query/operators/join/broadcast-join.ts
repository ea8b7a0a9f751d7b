/** The join without a shuffle: each thread has the build side as a table, for all its tasks. */

import { type Batch, type Column, withRows } from "../../../../api/batch.ts";
import { FinalSharedFailure, isCausedByRecord } from "../../../task/record-failure.ts";
import { isFilter, type OperatorOf } from "../../physical/operators.ts";
import { joinProjection } from "../../physical/projections.ts";
import { NO_COLUMN, pickedColumns } from "../batches/columns.ts";
import { RecordCopier } from "../encoding/record-decoder.ts";
import type { FlowTask, Push, TakeBatch } from "../flow-task.ts";
import { keptSide, sideRecords } from "../sides.ts";
import { Projector } from "../vectors/projector.ts";
import { readBuildSide } from "./build-side.ts";
import { joinKeys } from "./join-keys.ts";
import { JoinTable, Probe } from "./join-table.ts";
import { KeyTypes } from "./key-types.ts";

type Join = OperatorOf<"join">;

/** The table serves many probes, most of which may miss, so 4 MiB for a bitmap pay off. */
const BITMAP_RANGE_MIN = 2 ** 24;

/** Looks up the rows of the parent `port` in the other side, which is stored. */
export class BroadcastJoin {
  readonly #task: FlowTask;
  readonly #join: Join;
  readonly #port: number;
  readonly #table: JoinTable;
  readonly #probe: Probe;
  readonly #projector: Projector;
  readonly #types = new KeyTypes();
  readonly #copier = new RecordCopier();

  private constructor(task: FlowTask, join: Join, port: number, table: JoinTable) {
    this.#task = task;
    this.#join = join;
    this.#port = port;
    this.#table = table;
    this.#probe = new Probe(join.how, port);
    this.#projector = new Projector(joinProjection(task.graph, join, port));
    this.#types.sides[1 - port] = table.types;
  }

  static async open(task: FlowTask, join: Join, port: number): Promise<BroadcastJoin> {
    const build = () => buildTable(task, join, 1 - port);
    const table = await keptSide(task, join, join.parents[1 - port]!, build);
    return new BroadcastJoin(task, join, port, table);
  }

  /** Whether a row may give several results. */
  get repeats(): boolean {
    return !isFilter(this.#join.how) && this.#table.index.nexts !== undefined;
  }

  finish(): void {
    this.#types.finish(this.#task, this.#join, 1 - this.#port);
  }

  /** Passes on the results of the join. */
  joining(next: Push): Push {
    const [{ how, site }, port, table] = [this.#join, this.#port, this.#table];
    const { values, record: recordOf } = this.#join.picked[port]!;
    const [keyOf, counters] = [values[0]!, this.#task.context.task];
    const give = (result: unknown): void => {
      counters.JOIN_OUTPUT_RECORDS++;
      next(result);
    };
    return (row) => {
      const first = this.#probe.findOne(table, joinKeys.ofValue(keyOf(row)).check(site));
      const record = recordOf(row);
      this.#types.sides[port]! |= joinKeys.allTypes;
      counters.JOIN_INPUT_RECORDS++;
      if (isFilter(how)) return first >= 0 === (how === "semiJoin") ? give(record) : undefined;
      if (first < 0) return how === "leftJoin" ? give([record, undefined]) : undefined;
      for (let match = first; match !== -1; match = table.after(match)) {
        const own = table.after(match) === -1 ? record : this.#copier.copyIfFit(record);
        const other = table.records.at(match);
        give(port === 0 ? [own, other] : [other, own]);
      }
    };
  }

  /** As `joining`, for a batch. False if its records must come one by one. */
  joinBatch(batch: Batch, base: number, next: TakeBatch): boolean {
    const [{ how, picked }, table, probe] = [this.#join, this.#table, this.#probe];
    const { context, progress } = this.#task;
    const columns = pickedColumns(batch, picked[this.#port]!);
    if (columns === undefined) return false;
    const { repeats } = this;
    const own = repeats ? this.#projector.column(columns.record) : columns.record;
    if (repeats && sharesObjects(own)) return false;
    if (!joinKeys.ofColumn(columns.values[0]!, batch.rows).areValid) return false;
    this.#types.sides[this.#port]! |= joinKeys.allTypes;
    context.task.JOIN_INPUT_RECORDS += batch.rows.length;
    const rows = probe.find(table, joinKeys, batch.rows);
    const isSame = isFilter(how) && picked[this.#port]!.recordIndex === undefined;
    for (const results of isSame ? [withRows(batch, rows)] : probe.results(table, own, rows)) {
      context.task.JOIN_OUTPUT_RECORDS += results.rows.length;
      try {
        if (repeats) progress.blame(base);
        next(results, base);
      } catch (error) {
        if (repeats) progress.blame(base + probe.origins[progress.read().ordinal - base]!);
        throw error;
      }
    }
    return true;
  }
}

async function buildTable(task: FlowTask, join: Join, port: number): Promise<JoinTable> {
  const table = new JoinTable(sideRecords(task, join.parents[port]!));
  const projector = new Projector(joinProjection(task.graph, join, port));
  try {
    await readBuildSide(task, join, port, (keys, records, rows) => {
      const kept = isFilter(join.how) ? NO_COLUMN : projector.column(records);
      table.add(keys.check(join.site), kept, rows);
    });
  } catch (error) {
    throw isCausedByRecord(error) ? new FinalSharedFailure(error) : error;
  }
  table.index.finish(BITMAP_RANGE_MIN);
  return table;
}

/** Whether a row that is read twice may give the same object. */
function sharesObjects(column: Column): boolean {
  return (
    column.kind === "values" && (column.inner?.columns.some(sharesObjects) ?? !column.isPrimitive)
  );
}
