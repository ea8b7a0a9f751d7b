/**
 * Builds the table of a broadcast join: a small one in each thread, a large one once for all
 * threads of the process. The tables of a step count within each slot's memory. One that does not
 * fit goes to a file, so memory never changes the plan or a result.
 */

import { join as joinPath } from "node:path";
import { type Column, NO_COLUMN } from "../../../../api/batch.ts";
import { isOrderedJoin } from "../../../../api/dataset/nodes.ts";
import { MIB } from "../../../../base/limits.ts";
import { sizeInWords } from "../../../../base/wording/size.ts";
import { FinalSharedFailure, isCausedByRecord } from "../../../task/record-failure.ts";
import { isFilter, type Operator, type OperatorOf } from "../../physical/operators.ts";
import { joinProjection } from "../../physical/projections.ts";
import type { FlowTask } from "../flow-task.ts";
import { keptSide, runsOf, sideRecords, sidesInUse } from "../sides.ts";
import { Projector } from "../vectors/projector.ts";
import { Budget, OverBudget } from "../vectors/store.ts";
import { Vector } from "../vectors/vector.ts";
import { readBuildSide } from "./build-side.ts";
import { DiskTable } from "./disk-table.ts";
import { type JoinKeys, joinKeys } from "./join-keys.ts";
import { JoinTable } from "./join-table.ts";
import { OrderedTable } from "./ordered/ordered-table.ts";

type Join = OperatorOf<"join">;

/** The table serves many probes, most of which may miss, so 4 MiB for a bitmap pay off. */
const BITMAP_RANGE_MIN = 2 ** 24;
/** The rest is left for the largest record of a shuffle. */
const TABLES_SHARE = 3 / 4;
/** While it is built, a table takes about twice its stored size, and this much for each row. */
const INDEX_ROW_BYTES = 24;
/** A smaller table is built sooner than it is passed on. */
const SHARED_BYTES_MIN = 4 * MIB;

function expectedBytes(task: FlowTask, side: Operator): number {
  const runs = runsOf(task, side);
  return runs.reduce((sum, run) => sum + 2 * run.lengthBytes + INDEX_ROW_BYTES * run.records, 0);
}

/** How much of the slot's memory the tables of a step may take. */
export function broadcastBytes(task: FlowTask): number {
  const { graph, work, spec } = task;
  let bytes = 0;
  for (const [, id, port] of work.inputs.flatMap(({ links }) => links)) {
    const join = graph.operators[id]!;
    if (join.kind === "join" && !join.isRuntimeFilter && !work.shuffles.includes(id))
      bytes += expectedBytes(task, join.parents[1 - port]!);
  }
  return Math.floor(Math.min(bytes, TABLES_SHARE * spec.memoryBytes));
}

/** The table of the parent `port`, which is stored. */
export async function broadcastTable(
  task: FlowTask,
  join: Join,
  port: number,
): Promise<JoinTable | DiskTable> {
  const side = join.parents[port]!;
  const table = await keptSide<JoinTable | DiskTable>(task, join, side, async () => {
    if (isOrderedJoin(join.how)) return await inOrder(task, join);
    const others = sidesInUse(task).filter((it) => it instanceof JoinTable);
    const bytesMax = others.reduce(
      (left, it) => left - it.finishedBytes,
      TABLES_SHARE * task.spec.memoryBytes,
    );
    try {
      if (expectedBytes(task, side) <= bytesMax) return await inMemory(task, join, port, bytesMax);
    } catch (error) {
      if (!(error instanceof OverBudget)) throw error;
    }
    return await onDisk(task, join, port);
  });
  if (table instanceof DiskTable) {
    const size = sizeInWords(Math.max(expectedBytes(task, side), table.sizeBytes));
    task.warn(
      join.site,
      `The hash table of this join (about ${size}) does not fit in memory, so lookups read it ` +
        "from disk. More --memory makes the join faster.",
    );
  }
  return table;
}

/** @throws OverBudget if the table outgrows its stored size, as long computed keys make it do. */
async function inMemory(
  task: FlowTask,
  join: Join,
  port: number,
  bytesMax: number,
): Promise<JoinTable> {
  const { shareOnce, spec, work } = task;
  const side = join.parents[port]!;
  const make = async (): Promise<JoinTable> => {
    const table = new JoinTable(new Vector(new Budget(sideRecords(task, side))));
    await readRows(task, join, port, (keys, records, rows) => {
      table.add(keys, records, rows);
      if (table.index.sizeBytes + table.recordBytes > bytesMax) throw new OverBudget();
    });
    table.index.finish(BITMAP_RANGE_MIN, isFilter(join.how));
    return table;
  };
  if (shareOnce === undefined || expectedBytes(task, side) < SHARED_BYTES_MIN) return await make();
  // A revised plan may give the id to another join.
  const key = JSON.stringify([spec.run, work.revision, join.id, port, runsOf(task, side)[0]!.path]);
  return await shareOnce(key, { make, share: (table) => table.share(), adopt: JoinTable.of });
}

/** The planner bounds its size, whatever the memory is. */
async function inOrder(task: FlowTask, join: Join): Promise<OrderedTable> {
  const table = new OrderedTable(join);
  await readColumns(task, join, 1, (keys, records, rows) => table.addAll(keys, records, rows));
  table.finish();
  return table;
}

async function onDisk(task: FlowTask, join: Join, port: number): Promise<DiskTable> {
  const { directory, fileName, memoryBytes } = task.spec;
  const path = joinPath(directory, `${fileName}.table-${join.id}`);
  const table = new DiskTable(path, sideRecords(task, join.parents[port]!));
  try {
    await readRows(task, join, port, (keys, records, rows) =>
      table.add(keys, records, rows, join.site),
    );
    await table.finish(memoryBytes * (1 - TABLES_SHARE), task.progress);
  } finally {
    table.removeUnsorted();
  }
  return table;
}

function readRows(
  task: FlowTask,
  join: Join,
  port: number,
  add: (keys: JoinKeys, records: Column, rows: Int32Array) => void,
): Promise<void> {
  return readColumns(task, join, port, ([keys], records, rows) =>
    add(joinKeys.ofColumn(keys!, rows).check(join.site), records, rows),
  );
}

async function readColumns(
  task: FlowTask,
  join: Join,
  port: number,
  add: (keys: readonly Column[], records: Column, rows: Int32Array) => void,
): Promise<void> {
  const projector = new Projector(joinProjection(task.graph, join, port));
  try {
    await readBuildSide(task, join, port, (keys, records, rows) => {
      const kept = isFilter(join.how) ? NO_COLUMN : projector.column(records);
      add(keys, kept, rows);
    });
  } catch (error) {
    const isFinal = !(error instanceof OverBudget) && isCausedByRecord(error);
    throw isFinal ? new FinalSharedFailure(error) : error;
  }
}
