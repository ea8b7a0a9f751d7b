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

const PATH_PARTS_MAX = 32;

/** A path may differ between machines, but not its last parts. */
function streamOf({ segments, input }: Split, parts: number): string {
  const names = segments.map(({ file, start, run }) => {
    if (run && parts === 0) return run.records;
    return [file.name.split(/[/\\]/).slice(-Math.max(1, parts)), start];
  });
  return parts === 0 ? String(names) : `${input} ${names}`;
}

/**
 * How many parts of their paths tell these splits apart, together with their inputs. It is 0 if the
 * names of their files do, which those in partitions do not.
 */
export function tellingPathParts(splits: readonly Split[]): number {
  const differ = (parts: number) =>
    new Set(splits.map((split) => streamOf(split, parts))).size === splits.length;
  let parts = 0;
  while (parts < PATH_PARTS_MAX && !differ(parts)) parts++;
  return parts;
}

export function drawSink(
  { spec, work }: FlowTask,
  seed: number,
  next: Push,
): Sink & { drawAll: ChangeBatch } {
  const stream = spec.kind === "map" ? streamOf(spec.split, work.drawnPathParts ?? 0) : spec.task;
  const draw = priorities(seed, String(stream));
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
