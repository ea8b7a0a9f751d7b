/**
 * What a slot has whole: small datasets, the small sides of joins, and resources. Each is made when
 * a task first needs it, and is kept for the later tasks of the thread.
 */

import { type Batch, valueAt } from "../../../api/batch.ts";
import type { SideNode } from "../../../api/dataset/nodes.ts";
import { errorAt } from "../../../api/defined-in.ts";
import { whileFetching } from "../../../base/attempt-use.ts";
import { SheafError } from "../../../base/error.ts";
import { MIB } from "../../../base/limits.ts";
import { counted } from "../../../base/wording/numbers.ts";
import { sizeInWords } from "../../../base/wording/size.ts";
import { downloadOnce } from "../../../files/commit/download-once.ts";
import type { RunRegion } from "../../../files/commit/region.ts";
import { RunReader } from "../../shuffle/run-file/run-reader.ts";
import { FinalSharedFailure, rootCauseOf, SharedFailure } from "../../task/record-failure.ts";
import { isMovable } from "../expressions/tree.ts";
import { pathOf } from "../expressions/walk.ts";
import type { NamedSide, Operator } from "../physical/operators.ts";
import { asColumn } from "./batches/columns.ts";
import type { FlowTask } from "./flow-task.ts";
import { COPY_FIRST, freezeAll, freezeList, OpenValues } from "./frozen-values.ts";
import { MapSide } from "./map-side.ts";
import { batchOf } from "./vectors/chunks.ts";
import { Budget } from "./vectors/store.ts";
import { storedReader } from "./vectors/stored-chunks.ts";
import { Vector } from "./vectors/vector.ts";

/** Sides that the running step does not use are kept while they take at most this together. */
const IDLE_BYTES_MAX = 64 * MIB;
/** Each counts as at least this, so that those of a thousand rounds are not all kept. */
const SIDE_BYTES_MIN = MIB;
/** As objects, records take about twice their encoded size, and this much more for each. */
const OBJECT_BYTES = 80;

interface Loaded {
  /** The `SideNode` or the join that it was made for. */
  readonly user: object;
  /** Its first run. Another round has other runs. */
  readonly path: string | undefined;
  readonly bytes: number;
  readonly value: unknown;
}

interface FrozenSide {
  readonly node: SideNode;
  readonly open: OpenValues;
  readonly map?: MapSide;
  readonly get: () => unknown;
}

const IS_FROZEN = /^Cannot (assign to read only|delete) property|object is not extensible$/;
const given = new WeakMap<FlowTask, Set<FrozenSide>>();
/** Each load of a job has its own graph, so runs that share a thread share no sides. */
const held = new WeakMap<object, HeldSides>();

class HeldSides {
  /** The one that was used last comes last. */
  loaded: Loaded[] = [];
  readonly resources = new Map<SideNode, Promise<unknown>>();

  /** Closes the resources, the last one first. */
  readonly close = async (): Promise<void> => {
    const opened = [...this.resources].reverse();
    this.resources.clear();
    const closing = opened.map(async ([node, value]) => {
      if (node.kind === "resource") await node.close?.(await value);
    });
    const failed = (await Promise.allSettled(closing)).find(({ status }) => status === "rejected");
    if (failed?.status === "rejected") throw failed.reason;
  };
}

function heldBy({ graph }: FlowTask): HeldSides {
  if (!held.has(graph)) held.set(graph, new HeldSides());
  return held.get(graph)!;
}

/** Adds the values of a function's sides to its scope, by name. */
export async function withSides<Scope extends object>(
  scope: Scope,
  task: FlowTask,
  sides: readonly NamedSide[],
): Promise<Scope> {
  for (const { name, node, stored } of sides) {
    let property: PropertyDescriptor;
    if (node.kind === "resource") property = { value: await openResource(task, node) };
    else {
      const side = await keptSide(task, node, stored!, () => loadRecords(task, node, stored!));
      given.set(task, (given.get(task) ?? new Set()).add(side));
      property = side.map ? { get: side.get } : { value: side.get() };
    }
    Object.defineProperty(scope, name, { ...property, enumerable: true });
  }
  return scope;
}

/** One that `withSides` has loaded for this task. */
export function mapSideOf(task: FlowTask, node: SideNode): MapSide {
  return [...given.get(task)!].find((side) => side.node === node)!.map!;
}

/** Fails if a function has changed what could not be frozen in a side of this task. */
export function checkSides(task: FlowTask): void {
  for (const { node, open } of given.get(task) ?? []) {
    if (!open.areChanged) continue;
    const message =
      "A function has changed a list, or bytes, in this side. All rows get the same " +
      "ones, so change a copy: [...list] or structuredClone(value).";
    throw new FinalSharedFailure(errorAt(node.site, new SheafError("USER_CODE", message)));
  }
}

/** Adds what to do to V8's error about a frozen value, if the task has a side. */
export function adviseOnSides(task: FlowTask, thrown: unknown): void {
  const error = rootCauseOf(thrown);
  if (!given.has(task) || !(error instanceof TypeError) || !IS_FROZEN.test(error.message)) return;
  const message = `${error.message}. ${COPY_FIRST}`;
  const stack = error.stack?.replace(error.message, () => message);
  Object.assign(error, { message, stack });
}

/** What `load` makes of a stored operator for `user`, unless this thread has it already. */
export async function keptSide<V>(
  task: FlowTask,
  user: object,
  stored: Operator,
  load: () => Promise<V>,
): Promise<V> {
  const runs = runsOf(task, stored);
  const path = runs[0]?.path;
  const own = heldBy(task);
  let side = own.loaded.find((each) => each.user === user && each.path === path);
  own.loaded = own.loaded.filter((each) => each.user !== user);
  if (side === undefined) {
    forgetIdle(task, own);
    side = { user, path, bytes: Math.max(SIDE_BYTES_MIN, objectBytes(runs)), value: await load() };
  }
  own.loaded.push(side);
  return side.value as V;
}

/** What this thread has made of the sides of the task's step so far. */
export function sidesInUse(task: FlowTask): unknown[] {
  const used = new Set(task.work.sides.map(({ runs }) => runs[0]?.path));
  return heldBy(task).loaded.flatMap(({ path, value }) => (used.has(path) ? [value] : []));
}

function forgetIdle({ work, spec }: FlowTask, own: HeldSides): void {
  const used = new Set(work.sides.map(({ runs }) => runs[0]?.path));
  let idleBytes = 0;
  const isKept = ({ path, bytes }: Loaded): boolean => {
    if (!used.has(path)) idleBytes += bytes;
    return used.has(path) || idleBytes <= Math.min(IDLE_BYTES_MAX, spec.memoryBytes / 4);
  };
  own.loaded = own.loaded.reverse().filter(isKept).reverse();
}

export function runsOf({ work }: FlowTask, { id }: Operator): readonly RunRegion[] {
  return work.sides.find((side) => side.id === id)!.runs;
}

function objectBytes(runs: readonly RunRegion[]): number {
  return runs.reduce((sum, run) => sum + 2 * run.lengthBytes + OBJECT_BYTES * run.records, 0);
}

/**
 * Calls `take` with each record of a stored operator, in order. No record of the task is to blame.
 */
export async function readSide(
  task: FlowTask,
  stored: Operator,
  take: (record: unknown) => void,
): Promise<void> {
  await readSideBatches(task, stored, (batch) => {
    const records = asColumn(batch);
    for (const row of batch.rows) take(valueAt(records, row));
  });
}

export function sideRecords(task: FlowTask, stored: Operator): number {
  return runsOf(task, stored).reduce((sum, run) => sum + run.records, 0);
}

/** As `readSide`, in batches. */
export async function readSideBatches(
  task: FlowTask,
  stored: Operator,
  take: (batch: Batch) => void,
): Promise<void> {
  const read = storedReader();
  for (const region of runsOf(task, stored)) {
    const onAlive = (): void => task.progress.showAlive();
    const here = await whileFetching(downloadOnce(region, task.spec.directory, onAlive));
    const run = new RunReader(here.path, here);
    try {
      while (run.next()) {
        const chunk = read(run);
        take(batchOf(chunk));
        onAlive();
        if (task.progress.pacer?.isDue(chunk.length)) await task.progress.pacer.pause();
      }
    } finally {
      run.close();
    }
  }
}

/** The records are frozen, because later tasks would see what a function has changed. */
async function loadRecords(task: FlowTask, node: SideNode, stored: Operator): Promise<FrozenSide> {
  const runs = runsOf(task, stored);
  const { memoryBytes } = task.spec;
  if (objectBytes(runs) > memoryBytes) {
    const records = sideRecords(task, stored);
    const message =
      `Cannot give each slot this dataset whole: its ${counted(records, "record")} would take about ` +
      `${sizeInWords(objectBytes(runs))}, and a slot has ${sizeInWords(memoryBytes)}. Use join() or ` +
      "leftJoin(), which take tables of any size. Or select() fewer fields, or raise --memory " +
      `to ${64 * Math.ceil(objectBytes(runs) / (64 * MIB))}MB.`;
    throw new FinalSharedFailure(errorAt(node.site, new SheafError("RECORD_TOO_LARGE", message)));
  }
  const open = new OpenValues();
  if (node.kind === "map") {
    const map = await loadMap(task, node, stored, open);
    return { node, open, map, get: () => map.asMap() };
  }
  const records: unknown[] = [];
  await readSide(task, stored, (record) => void records.push(freezeAll(record, open)));
  const list = freezeList(records, open);
  return { node, open, get: () => list };
}

async function loadMap(
  task: FlowTask,
  node: SideNode & { readonly kind: "map" },
  stored: Operator,
  open: OpenValues,
): Promise<MapSide> {
  const [{ by }, { expressions, isOptimized }] = [node, task.graph];
  const path = typeof by === "string" ? [by] : pathOf(expressions.get(by)!);
  const isRepeatable = typeof by === "function" && isMovable(expressions.get(by)!);
  const known = path?.length === 1 ? path[0] : isRepeatable ? by : undefined;
  const key = isOptimized === false ? undefined : known;
  const records = new Vector(new Budget(sideRecords(task, stored)));
  await readSideBatches(task, stored, (batch) => records.append(asColumn(batch), batch.rows));
  try {
    return new MapSide(node, key, records, open);
  } catch (error) {
    throw new FinalSharedFailure(error);
  }
}

async function openResource(
  task: FlowTask,
  node: SideNode & { readonly kind: "resource" },
): Promise<unknown> {
  const { resources, close } = heldBy(task);
  task.onResource?.(close);
  try {
    if (!resources.has(node)) resources.set(node, Promise.resolve(node.open()));
    return await resources.get(node);
  } catch (error) {
    // The next attempt tries again.
    resources.delete(node);
    throw new SharedFailure(error);
  }
}
