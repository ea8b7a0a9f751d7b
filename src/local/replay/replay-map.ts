/**
 * Maps one record of a split again, or all of them, in this thread. A single record is mapped as in
 * an attempt, but the records that `map` emits are only encoded and checked.
 */

import { setImmediate } from "node:timers/promises";
import type { MapFunction } from "../../api/functions.ts";
import { type InputFormat, mayBeCut, type RecordReader, type Split } from "../../api/input.ts";
import type { ErasedDefinition } from "../../api/job.ts";
import type { RecordOrigin } from "../../api/results/failure.ts";
import { SheafError } from "../../base/error.ts";
import { AttemptContext } from "../../engine/task/attempt-context.ts";
import { withAll } from "../../engine/task/emit/emit-all.ts";
import { EmitGate } from "../../engine/task/emit/emit-gate.ts";
import { emitFactory } from "../../engine/task/emit/emitter.ts";
import type { RecordSink } from "../../engine/task/emit/record-sink.ts";
import { type AttemptEnvironment, runMapAttempt } from "../../engine/task/map/map-attempt.ts";
import { maySkipRecords } from "../../engine/task/map/record-guard.ts";
import { partitionFunction } from "../../engine/task/partition.ts";
import { openReader } from "../../engine/task/read/open-reader.ts";
import { originOf, RecordFailure } from "../../engine/task/record-failure.ts";
import type { MapTaskSpec } from "../../engine/task/task-spec.ts";
import type { ReplayableRecord } from "../../history/replay/replayable-run.ts";
import type { ReplayWatcher } from "./replay-watcher.ts";

/**
 * The loop yields after this many records, so the event loop can handle signals and the debugger.
 */
const TURN_RECORDS = 1000;

type AnyMap = MapFunction<unknown, unknown, unknown, unknown, unknown>;

/** Maps a record. Throws `RecordFailure` if it cannot be decoded, or mapped. */
export async function replayRecord(
  spec: MapTaskSpec,
  { job, params }: AttemptEnvironment,
  record: ReplayableRecord,
  watcher: ReplayWatcher,
): Promise<void> {
  const format = job.input(params);
  const split = record.excerpt === undefined ? spec.split : splitAt(spec.split, record, format);
  const onAlive = maySkipRecords(spec) ? () => undefined : undefined;
  const reader = openReader(format, split, { onAlive });
  const originNow = (ordinal: number): RecordOrigin => originOf(reader, split, ordinal);
  try {
    const thrown = await readUpTo(reader, (ordinal) =>
      record.excerpt === undefined
        ? ordinal === record.ordinal
        : reader.position.offset === record.offset && originNow(ordinal).file === record.file,
    );
    const origin = originNow(record.ordinal);
    if (thrown === NOT_FOUND || (record.excerpt ?? origin.excerpt) !== origin.excerpt) {
      throw anotherRecord(record);
    }
    watcher.begin(origin);
    if (thrown !== undefined) throw new RecordFailure(origin, thrown.error);
    const { previous, task, attempt } = spec;
    const context = new AttemptContext(params, previous, { phase: "map", task, attempt });
    const gate = new EmitGate("map");
    const emit = emitFactory(job, checkingSink(job, spec))(gate);
    const map = watchedMap(job.map, watcher);
    try {
      await gate.during(() => map(reader.key, reader.value, emit, context));
    } catch (error) {
      throw new RecordFailure(origin, error);
    }
  } finally {
    reader.close();
  }
}

/** Maps the records of the task as its attempt did, up to the first one that fails. */
export async function replayMapTask(
  spec: MapTaskSpec,
  environment: AttemptEnvironment,
  watcher: ReplayWatcher,
): Promise<void> {
  const { job, progress } = environment;
  progress.reset();
  progress.endAt(spec.share?.end ?? Number.POSITIVE_INFINITY);
  const map = watchedMap(job.map, watcher);
  // Removing `calls` turns off concurrent calls of `map`, so each emitted record can be traced to
  // its input.
  await runMapAttempt(spec, { ...environment, job: { ...job, map, calls: undefined } });
}

/** Narrows the split to this record. A file that cannot be split stays whole. */
function splitAt(
  split: Split,
  { offset }: ReplayableRecord,
  format: InputFormat<unknown, unknown>,
): Split {
  const segments = split.segments.map((segment) =>
    format.splittable && mayBeCut(segment.file)
      ? { ...segment, start: offset, end: Math.min(offset + 1, segment.end) }
      : segment,
  );
  return { ...split, segments };
}

function anotherRecord({ file, offset }: ReplayableRecord): SheafError {
  const place = file === "" ? "" : ` at ${offset} of ${file}`;
  return new SheafError(
    "INPUT_CHANGED",
    `Cannot replay the record${place}: another one is there now. Restore the original file, or ` +
      "run the job again.",
    { data: { file, offset } },
  );
}

const NOT_FOUND = { error: undefined };

/**
 * Reads up to the record that `isWanted` accepts. Returns the reader's error if that record cannot
 * be decoded, and `NOT_FOUND` if there is no such record. Bad records before it are skipped.
 */
async function readUpTo(
  reader: RecordReader<unknown, unknown>,
  isWanted: (ordinal: number) => boolean,
): Promise<{ readonly error: unknown } | undefined> {
  let seen = -1;
  while (await reader.fill()) {
    for (;;) {
      let thrown: { readonly error: unknown } | undefined;
      try {
        if (!reader.next()) break;
      } catch (error) {
        thrown = { error };
      }
      if (isWanted(++seen)) return thrown;
      if (seen % TURN_RECORDS === 0) await setImmediate();
    }
  }
  return NOT_FOUND;
}

/** Returns a `map` that also reports its emitted records to the watcher. */
function watchedMap(map: AnyMap, watcher: ReplayWatcher): AnyMap {
  return (key, value, emit, context) => {
    const watchedEmit = withAll((keyOut, valueOut) => {
      watcher.emits(keyOut, valueOut);
      emit(keyOut, valueOut);
    });
    watcher.next();
    // A debugger stops here. "Step into" then leads to the job's function.
    // biome-ignore lint/suspicious/noDebugger: it does nothing without a debugger.
    if (watcher.isAlone) debugger;
    return map(key, value, watchedEmit, context);
  };
}

/** Takes encoded records, and calls the job's partitioner, which may throw. */
function checkingSink(job: ErasedDefinition, spec: MapTaskSpec): RecordSink {
  const partitionOf = partitionFunction(job, spec.partitions, spec.boundaries);
  return {
    collect: (keyBytes, keyStart, keyEnd) => void partitionOf?.(keyBytes, keyStart, keyEnd),
    collectNumber: (keyBytes, keyStart, keyEnd) => void partitionOf?.(keyBytes, keyStart, keyEnd),
  };
}
