/**
 * The map side of a partitioned hash join. It buffers rows of `[key, record]`, and sends them as a
 * column chunk for each bucket. In a bucket, the chunks of the right side come first.
 */

import { BATCH_ROWS_MAX, rowRange, valueAt } from "../../../../api/batch.ts";
import { copyDate } from "../../../../base/fine-date.ts";
import { KIB, MIB } from "../../../../base/limits.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { joinProjection } from "../../physical/projections.ts";
import { columnOf, fieldsOf, listOf, pickedColumns, presentRows } from "../batches/columns.ts";
import { type FlowTask, makerOf, type Sink } from "../flow-task.ts";
import { bucketBitsFor, writeBucket } from "../shuffle/buckets.ts";
import type { ChannelWriter } from "../shuffle/shuffle-writer.ts";
import { writeChunk } from "../vectors/chunks.ts";
import { Projector } from "../vectors/projector.ts";
import { RowBuffer } from "../vectors/row-buffer.ts";
import type { Vector } from "../vectors/vector.ts";
import { type JoinKeys, joinKeys, MISSING } from "./join-keys.ts";
import { keepsUnmatched } from "./join-table.ts";

/** The byte after the bucket. 0 and 1 mark the single records that earlier versions sent. */
export const BUILD_CHUNK = 2;
export const PROBE_CHUNK = 3;

const BUFFER_BYTES_MAX = 4 * MIB;
/** A merge holds a chunk of each map task. */
const CHUNK_BYTES_MAX = 60 * KIB;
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
  const buffer = new RowBuffer({ bytes, rowsMax: Number.POSITIVE_INFINITY }, (vector) =>
    sendBuckets(writer, vector, port === 0 ? PROBE_CHUNK : BUILD_CHUNK),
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
      if (parts.some((it) => it.kind === "values" && !it.isPrimitive)) return false;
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

function sendBuckets(writer: ChannelWriter, entries: Vector, side: number): void {
  const [{ length }, bits] = [entries, bucketBitsFor(writer.partitions)];
  const [buckets, ends] = [new Int32Array(length), new Int32Array(2 ** bits + 1)];
  for (let start = 0; start < length; start += BATCH_ROWS_MAX) {
    const end = Math.min(length, start + BATCH_ROWS_MAX);
    const keys = joinKeys.ofColumn(entries.field(0).slice(start, end), rowRange(0, end - start));
    findBuckets(keys, bits, buckets.subarray(start, end), ends);
  }
  for (let bucket = 1; bucket < ends.length; bucket++) ends[bucket]! += ends[bucket - 1]!;
  toTargets(buckets, ends);
  entries.scatter(buckets);
  const bytesMax = CHUNK_BYTES_MAX + Buffer.byteLength(JSON.stringify(entries.layout));
  const send = (bucket: number, start: number, end: number): void => {
    writer.begin();
    writeBucket(writer.key, bits, bucket);
    writer.endGroup();
    writer.key.writeByte(side);
    const fits = end - start <= BATCH_ROWS_MAX;
    if (fits) writeChunk(writer.value, entries, start, end);
    if (end - start === 1 || (fits && writer.value.position <= bytesMax))
      return writer.send(end - start);
    send(bucket, start, (start + end) >> 1);
    send(bucket, (start + end) >> 1, end);
  };
  for (let bucket = 0, start = 0; start < length; start = ends[bucket++]!)
    if (ends[bucket]! > start) send(bucket, start, ends[bucket]!);
}

/** The hash is multiplied, because the tables in a bucket use its bits too. */
function findBuckets(keys: JoinKeys, bits: number, buckets: Int32Array, sizes: Int32Array): void {
  for (let row = 0; row < buckets.length; row++) {
    const bucket = Math.imul(keys.hashAt(row), 0x7feb352d) >>> (32 - bits);
    buckets[row] = bucket;
    sizes[bucket + 1]!++;
  }
}

/** Replaces the bucket of each row by its index after a stable sort. */
function toTargets(buckets: Int32Array, starts: Int32Array): void {
  for (let row = 0; row < buckets.length; row++) buckets[row] = starts[buckets[row]!]!++;
}
