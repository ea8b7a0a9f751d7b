/**
 * The map side of a partitioned hash join. It buffers rows of `[key, record]`, and sends them as a
 * column chunk for each bucket. In a bucket, the chunks of the right side come first.
 */

import { BATCH_ROWS_MAX, rowRange, valueAt } from "../../../../api/batch.ts";
import { copyDate } from "../../../../base/fine-date.ts";
import { KIB, MIB } from "../../../../base/limits.ts";
import { isFilter, type OperatorOf } from "../../physical/operators.ts";
import { joinProjection } from "../../physical/projections.ts";
import { columnOf, fieldsOf, hasScalarKeys, listOf, pickedColumns } from "../batches/columns.ts";
import { presentRows } from "../batches/missing-rows.ts";
import { type FlowTask, makerOf, type Sink } from "../flow-task.ts";
import { bucketBitsFor, writeBucket, writeHotGroup } from "../shuffle/buckets.ts";
import type { ChannelWriter } from "../shuffle/shuffle-writer.ts";
import { writeChunk } from "../vectors/chunks.ts";
import { Projector } from "../vectors/projector.ts";
import { RowBuffer } from "../vectors/row-buffer.ts";
import type { Vector } from "../vectors/vector.ts";
import { findBuckets, toTargets } from "./bucket-keys.ts";
import { type HotKey, hotKeysOf } from "./hot-keys.ts";
import { type JoinKeys, joinKeys, MISSING } from "./join-keys.ts";
import { keepsUnmatched } from "./join-table.ts";

/** The byte after the bucket. 0 and 1 mark the single records that earlier versions sent. */
export const BUILD_CHUNK = 2;
const PROBE_CHUNK = 3;
/** The same two in the later slices of a hot key, by the side that is dealt; see `hot-keys.ts`. */
export const SLICE_CHUNKS = [
  { build: 4, probe: 5 },
  { build: 6, probe: 7 },
] as const;

const BUFFER_BYTES_MAX = 8 * MIB;
/** A merge holds a chunk of each map task. */
const CHUNK_BYTES_MAX = 120 * KIB;
/** What the layout of a chunk may add to a record. */
const LAYOUT_BYTES = 64 * KIB;

export function shuffleJoinSink(
  task: FlowTask,
  join: OperatorOf<"join">,
  port: number,
  writer: ChannelWriter,
): Sink {
  const [picked, maker] = [join.picked[port]!, makerOf(join.parents[port]!)];
  const [keepsAll, counters] = [keepsUnmatched(join.how, port), task.context.task];
  const projector = new Projector(joinProjection(task.graph, join, port));
  const bytes = Math.min(BUFFER_BYTES_MAX, task.spec.memoryBytes / 16 / task.work.shuffles.length);
  const boundaries = task.spec.kind === "map" ? task.spec.boundaries : undefined;
  const sender = new Sender(writer, join, port, hotKeysOf(boundaries ?? [], writer.channel));
  const buffer = new RowBuffer({ bytes, rowsMax: Number.POSITIVE_INFINITY }, (vector) =>
    sender.send(vector),
  );
  const entryOf = (row: unknown): unknown[] | undefined => {
    const key = picked.values[0]!(row);
    if (joinKeys.ofValue(key).check(join.site).forms[0] === MISSING && !keepsAll) return undefined;
    return [plainKey(key), projector.value(picked.record(row))];
  };
  const add = (entry: unknown[]): void => buffer.add(entry, maker, entry[1]);
  return {
    check(row) {
      writer.begin();
      for (const value of entryOf(row) ?? []) writer.encoder.write(writer.value, value, maker);
      writer.checkSize(LAYOUT_BYTES);
    },
    push(row) {
      const entry = entryOf(row);
      counters.JOIN_INPUT_RECORDS++;
      if (entry !== undefined) add(entry);
    },
    takeBatch(batch, base) {
      const columns = pickedColumns(batch, picked);
      if (columns === undefined) return false;
      const key = columns.values[0]!;
      const parts = fieldsOf(key)?.isList ? fieldsOf(key)!.columns : [key];
      if (parts.some((it) => it.kind === "values" && !it.isPrimitive && !hasScalarKeys(it)))
        return false;
      const entries = columnOf(listOf([key, projector.column(columns.record)]));
      counters.JOIN_INPUT_RECORDS += batch.rows.length;
      for (const row of buffer.append(
        entries,
        keepsAll ? batch.rows : presentRows(key, batch.rows),
      )) {
        if (base !== undefined) task.progress.blame(base + row);
        add(valueAt(entries, row) as unknown[]);
      }
      return true;
    },
    finish: () => buffer.flush(),
  };
}

/** A subclass of Date may be a key, but not a part of a record. */
function plainKey(key: unknown): unknown {
  if (typeof key !== "object") return key;
  return key instanceof Date ? copyDate(key) : Array.isArray(key) ? Array.from(key, plainKey) : key;
}

/** Sorts buffered rows into the buckets, which the slices of hot keys follow, and sends them. */
class Sender {
  readonly #writer: ChannelWriter;
  readonly #port: number;
  readonly #isFilter: boolean;
  readonly #hot: readonly HotKey[];
  /** The hot keys that hash to each bucket. */
  readonly #hotIn: (HotKey[] | undefined)[];
  readonly #bits: number;
  /** For each hot key, the bucket of its next row. */
  readonly #next: Int32Array;

  constructor(
    writer: ChannelWriter,
    join: OperatorOf<"join">,
    port: number,
    hot: readonly HotKey[],
  ) {
    this.#writer = writer;
    this.#port = port;
    this.#isFilter = isFilter(join.how);
    this.#hot = hot;
    this.#bits = bucketBitsFor(writer.partitions);
    this.#next = Int32Array.from(hot, ({ slicesBefore }) => 2 ** this.#bits + slicesBefore);
    this.#hotIn = Array.from({ length: 2 ** this.#bits }, () => undefined);
    for (const it of hot) {
      const bucket = it.hash >>> (32 - this.#bits);
      this.#hotIn[bucket] = [...(this.#hotIn[bucket] ?? []), it];
    }
  }

  send(entries: Vector): void {
    const [writer, bits, all, { length }] = [this.#writer, this.#bits, this.#hot, entries];
    const slices = all.reduce((sum, hot) => sum + hot.slices, 0);
    // The last bucket has the rows that are not sent.
    const [buckets, ends] = [
      entries.budget.takeInts(length),
      new Int32Array(2 ** bits + slices + 2),
    ];
    for (let start = 0; start < length; start += BATCH_ROWS_MAX) {
      const end = Math.min(length, start + BATCH_ROWS_MAX);
      const keys = joinKeys.ofColumn(entries.field(0).slice(start, end), rowRange(0, end - start));
      findBuckets(keys, bits, buckets.subarray(start, end));
      if (slices > 0) this.#findSlices(keys, buckets.subarray(start, end), ends.length - 2);
    }
    toTargets(buckets, ends);
    entries.scatter(buckets);
    const layout = JSON.stringify(entries.layout);
    const bytesMax = CHUNK_BYTES_MAX + Buffer.byteLength(layout);
    const send = (bucket: number, start: number, end: number, hot?: HotKey, slice = 0): void => {
      if (start === end) return;
      writer.begin();
      if (hot) writeHotGroup(writer.key, hot.index);
      else writeBucket(writer.key, bits, bucket);
      writer.endGroup();
      writer.key.writeByte(this.#sideOf(slice > 0 ? hot : undefined));
      const fits = end - start <= BATCH_ROWS_MAX;
      if (fits) writeChunk(writer.value, entries, start, end, layout);
      if (end - start === 1 || (fits && writer.value.position <= bytesMax))
        return writer.send(end - start, hot && (hot.slicesBefore + slice) % writer.partitions);
      send(bucket, start, (start + end) >> 1, hot, slice);
      send(bucket, (start + end) >> 1, end, hot, slice);
    };
    for (let bucket = 0, start = 0; start < length && bucket < 2 ** bits; start = ends[bucket++]!)
      send(bucket, start, ends[bucket]!);
    for (const hot of all) {
      for (let slice = 0; slice < hot.slices; slice++) {
        const bucket = 2 ** bits + hot.slicesBefore + (this.#deals(hot) ? slice : 0);
        send(bucket, ends[bucket - 1]!, ends[bucket]!, hot, slice);
      }
    }
  }

  #sideOf(sliced: HotKey | undefined): number {
    const chunks = sliced && !sliced.isMissing ? SLICE_CHUNKS[sliced.port]! : undefined;
    return this.#port === 0 ? (chunks?.probe ?? PROBE_CHUNK) : (chunks?.build ?? BUILD_CHUNK);
  }

  #deals({ port, isMissing }: HotKey): boolean {
    return port === this.#port || isMissing;
  }

  /** Moves the rows of hot keys out of their buckets. Rows that are copied wait in slice 0. */
  #findSlices(keys: JoinKeys, buckets: Int32Array, unsent: number): void {
    const [first, next, hotIn] = [1 << this.#bits, this.#next, this.#hotIn];
    for (let row = 0; row < buckets.length; row++) {
      const hot = matchIn(hotIn[buckets[row]!], keys, row);
      if (hot === undefined) continue;
      const bucket = next[hot.index]!;
      const home = first + hot.slicesBefore;
      if (this.#deals(hot)) next[hot.index] = bucket + 1 < home + hot.slices ? bucket + 1 : home;
      // One right row is enough to show that a key exists.
      else if (this.#isFilter) next[hot.index] = unsent;
      buckets[row] = bucket;
    }
  }
}

function matchIn(all: HotKey[] | undefined, keys: JoinKeys, row: number): HotKey | undefined {
  if (all === undefined) return undefined;
  for (let i = 0; i < all.length; i++) if (keys.equals(row, all[i]!.key)) return all[i];
  return undefined;
}
