/**
 * The priorities of `sample`, which takes the records with the lowest. A priority depends on the
 * record's position and not on its value, so equal records are drawn independently.
 *
 * What always holds: a position follows from the data alone, and a task's cache key covers it.
 */

import { BATCH_ROWS_MAX } from "../../../api/batch.ts";
import type { Split } from "../../../api/input.ts";
import { hashBytes } from "../../../base/bytes/hash.ts";
import type { ChangeBatch } from "./batches/batch-ways.ts";
import { asBatch, columnOf, listOf } from "./batches/columns.ts";
import type { FlowTask, Push, Sink } from "./flow-task.ts";

/** Returns the function that gives the priority of each next record of a stream. */
export function priorities(seed: number, stream = ""): () => number {
  const bytes = Buffer.from(`${seed} ${stream}`);
  const start = hashBytes(bytes, 0, bytes.length);
  let position = 0;
  return () => {
    const high = mix(mix(position++) ^ start);
    return high * 2 ** 20 + (mix(high + start) >>> 12);
  };
}

/** The finalizer of MurmurHash3. */
function mix(value: number): number {
  let bits = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35);
  return (bits ^ (bits >>> 16)) >>> 0;
}

/** A path may differ between machines, but not its last part. */
function streamOf({ segments }: Split): string {
  const names = segments.map(
    ({ file, start, run }) => run?.records ?? [file.name.split(/[/\\]/).at(-1), start],
  );
  return String(names);
}

/** Whether two splits would draw the same, as the files of partitions with equal names do. */
export function shareStreams(splits: readonly Split[]): boolean {
  return new Set(splits.map(streamOf)).size < splits.length;
}

export function drawSink(
  { spec, work }: FlowTask,
  seed: number,
  next: Push,
): Sink & { drawAll: ChangeBatch } {
  let stream = spec.kind === "map" ? streamOf(spec.split) : String(spec.task);
  if (spec.kind === "map" && work.drawsByIndex)
    stream += ` ${spec.split.input} ${spec.split.segments[0]?.file.index}`;
  const draw = priorities(seed, stream);
  const values = new Float64Array(BATCH_ROWS_MAX);
  return {
    check: () => undefined,
    push: (row) => next([draw(), (row as unknown[])[1]]),
    drawAll({ isList, columns, rows }) {
      if (!isList) return undefined;
      for (let i = 0; i < rows.length; i++) values[rows[i]!] = draw();
      return asBatch(
        columnOf(listOf([{ kind: "number", values, mayLack: false }, columns[1]!])),
        rows,
      );
    },
  };
}
