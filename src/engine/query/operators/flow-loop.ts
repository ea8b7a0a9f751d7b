/**
 * Runs the records of a reader through a flow, with the loop that jobs have. The loop sees a reader
 * that has no record while calls have to begin, and none at all once the flow needs no more.
 */

import { BATCH_ROWS_MAX, type BatchReader } from "../../../api/batch.ts";
import type { RecordReader, Split } from "../../../api/input.ts";
import { withAll } from "../../task/emit/emit-all.ts";
import { MapLoop } from "../../task/map/map-loop.ts";
import { maySkipRecords, RecordGuard } from "../../task/map/record-guard.ts";
import { originOf } from "../../task/record-failure.ts";
import type { MapTaskSpec, ReduceTaskSpec } from "../../task/task-spec.ts";
import { functionsAt } from "../physical/operators.ts";
import type { Flow } from "./flow.ts";
import type { FlowTask, TakeBatch } from "./flow-task.ts";
import { RecordUnits, shownOf } from "./record-units.ts";

/** How many bytes of a record that waits for a call are kept for `_bad/`. */
const CONTENT_BYTES_MAX = 1024 * 1024;
/** A larger row gets its excerpt at once: the record that waits may be a small part of it. */
const HELD_ROW_BYTES_MAX = 2048;
const ORIGINS_MAX = 64;
const NOTHING = (): void => undefined;

type Reader = RecordReader<unknown, unknown>;
type Fields = Record<string, unknown>;

export class FlowLoop {
  readonly units: RecordUnits;
  readonly guard: RecordGuard;
  readonly #task: FlowTask;
  readonly #split: Split;
  #reader: Reader | undefined;
  #loop: MapLoop | undefined;
  /** The ordinal of row 0 while the flow has a batch, and how many origins it has asked for. */
  #base: number | undefined;
  #origins = 0;
  /** Batches shrink while many of their rows wait for calls, since these are held as records. */
  #rowsMax = ORIGINS_MAX;

  constructor(task: FlowTask, spec: MapTaskSpec | ReduceTaskSpec) {
    const { context, progress, graph } = task;
    this.#task = task;
    this.#split = spec.kind === "map" ? spec.split : { index: 0, segments: [], sizeBytes: 0 };
    const reader = { content: (bytesMax: number) => this.#reader!.content(bytesMax) };
    const sink = { collect: NOTHING, collectNumber: NOTHING };
    const triesOnce = progress.pacer !== undefined;
    this.guard = new RecordGuard({
      spec,
      reader,
      sink,
      context,
      partitionOf: undefined,
      triesOnce,
      isPure: graph.operators.flatMap(functionsAt).every((f) => graph.effects.get(f)?.isPure),
    });
    const guard = maySkipRecords(spec) ? this.guard : undefined;
    const current = () => {
      const { ordinal } = progress.read();
      const batches = this.#base === undefined ? undefined : batchesOf(this.#reader!);
      batches?.showRow(ordinal - this.#base!);
      this.#origins++;
      const from = this.#reader!;
      const mayHold = batches?.laterExcerpt && roomAfter(from.value, HELD_ROW_BYTES_MAX) >= 0;
      const laterExcerpt = mayHold ? batches.laterExcerpt!() : undefined;
      const { file, offset, excerpt } = originOf(from, this.#split, ordinal, !mayHold);
      const content = guard && reader.content(CONTENT_BYTES_MAX);
      return { ordinal, file, offset, excerpt, content, laterExcerpt };
    };
    this.units = new RecordUnits(context, { guard, current });
  }

  /** How many records were read, and the bytes of those that were the attempt's own. */
  get read(): { readonly records: number; readonly bytes: number } {
    const { records = 0, bytes = 0 } = this.#loop ?? {};
    return { records: Math.min(records, this.units.neededRecords), bytes };
  }

  /**
   * Calls `entry` with each record from the one with the ordinal `start` on, and finishes the flow.
   */
  async run(
    reader: Reader,
    flow: Flow,
    entry: ((key: unknown, value: unknown) => void) & { takeBatch?: TakeBatch | undefined },
    start = 0,
  ): Promise<void> {
    const { units, guard } = this;
    const { context, progress, watcher } = this.#task;
    const take = watcher?.before(entry, () => shownOf(units.origin())) ?? entry;
    this.#reader = reader;
    this.#loop = new MapLoop({
      split: this.#split,
      start,
      reader: flow.mayPause ? pausing(reader, units, flow, () => this.#rowsMax) : reader,
      map: units.isGuarded
        ? (key, value) => units.run(() => take(key, value), undefined)
        : (flow.paced?.around(take) ?? take),
      mapBatch:
        entry.takeBatch && (units.isGuarded || flow.mayPause)
          ? this.#withOrigins(entry.takeBatch, Math.max(ORIGINS_MAX, flow.callRecordsMax))
          : entry.takeBatch,
      pruned: flow.profile.scan,
      emitThrough: () => withAll(NOTHING),
      context,
      progress,
      guard,
    });
    await this.#loop.run();
    await flow.finish();
  }

  #withOrigins(take: TakeBatch, originsMax: number): TakeBatch {
    return (batch, base) => {
      const last = batch.rows.at(-1)!;
      this.#base = base;
      this.#origins = 0;
      take(batch, base);
      this.#base = undefined;
      if (this.#origins > 0) batchesOf(this.#reader!)!.showRow(last);
      const growth = Math.min(2, originsMax / this.#origins);
      this.#rowsMax = Math.min(BATCH_ROWS_MAX, Math.ceil(growth * this.#rowsMax));
    };
  }
}

function batchesOf(reader: Reader): BatchReader | undefined {
  return (reader.inner ?? reader).batches;
}

function pausing(reader: Reader, units: RecordUnits, flow: Flow, rowsMax: () => number): Reader {
  return {
    batches: {
      nextBatch: (most) =>
        units.mustWait || units.isDone
          ? undefined
          : batchesOf(reader)?.nextBatch(Math.min(most, rowsMax())),
      get span() {
        return batchesOf(reader)?.span;
      },
      showRow: (row) => batchesOf(reader)!.showRow(row),
    },
    next: () => !units.mustWait && !units.isDone && reader.next(),
    async fill() {
      if (units.isDone) return false;
      if (!units.mustWait) return await reader.fill();
      await flow.beginCalls();
      return true;
    },
    get key() {
      return reader.key;
    },
    get value() {
      return reader.value;
    },
    get position() {
      return reader.position;
    },
    get countsRows() {
      return reader.countsRows;
    },
    get bytesRead() {
      return reader.bytesRead;
    },
    excerpt: (charsMax) => reader.excerpt(charsMax),
    content: (bytesMax) => reader.content(bytesMax),
    close: () => reader.close(),
  };
}

/** Roughly what is left of `bytes` after `value`. It stops below 0. A view holds a whole buffer. */
function roomAfter(value: unknown, bytes: number): number {
  if (typeof value === "string") return bytes - 8 - value.length;
  if (typeof value !== "object" || value === null) return bytes - 8;
  let room = bytes - 16;
  if (value instanceof Date) return room;
  if (ArrayBuffer.isView(value) || value instanceof Map || value instanceof Set) return -1;
  if (Array.isArray(value))
    for (let at = 0; at < value.length && room >= 0; at++) room = roomAfter(value[at], room);
  // Several times as fast as `Object.values`.
  else for (const name in value) if (room >= 0) room = roomAfter((value as Fields)[name], room);
  return room;
}
