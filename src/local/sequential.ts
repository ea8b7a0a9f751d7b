/**
 * The sequential executor: it defines what a job means, in the simplest code. It calls map for each
 * record in input order, keeps all results in memory, and calls reduce for each key in increasing
 * order. It shares codecs and formats with the engine, but not the shuffle: it has no combiner, no
 * spill and no merge. `--inline` uses it for debuggers, `sheaf/testing` uses it for tests, and the
 * output of all other executors is compared with its output.
 */

import { setTimeout } from "node:timers/promises";
import type { AnyCodec, KeyCodec } from "../api/codec/codec.ts";
import type { RecordReader } from "../api/input.ts";
import type { ErasedDefinition } from "../api/job.ts";
import { type Counters, sumCounters } from "../api/results/counters.ts";
import { ByteReader, ByteWriter } from "../base/bytes/bytes.ts";
import { hashBytes } from "../base/bytes/hash.ts";
import { KEY_BYTES_MAX, VALUE_BYTES_MAX } from "../base/limits.ts";
import type { ValueCursor } from "../engine/shuffle/combine-option.ts";
import { AttemptContext } from "../engine/task/attempt-context.ts";
import { withAll } from "../engine/task/emit/emit-all.ts";
import { EmitGate } from "../engine/task/emit/emit-gate.ts";
import { keyTooLarge, valueTooLarge } from "../engine/task/emit/emitted-size.ts";
import { callAgain } from "../engine/task/map/retry-wait.ts";
import { RecordSaver } from "../engine/task/map/saved-record.ts";
import { groupEndFunction, partitionFunction } from "../engine/task/partition.ts";
import { LazyValues } from "../engine/task/values.ts";

/**
 * The records of one partition: for each encoded key, its encoded values in the order in which they
 * were emitted. Bytes are stored as strings with one latin1 character for each byte. Such strings
 * can be keys of a Map, `sort()` orders them as bytes, and many short ones take little memory.
 */
type PartitionRecords = Map<string, string[]>;

/** A key, and all values that were emitted with it. */
interface Entry {
  readonly key: string;
  readonly values: readonly string[];
}

/** A step, and the functions that connect it to its input and output. */
export interface SequentialStep {
  readonly job: ErasedDefinition;
  readonly params: unknown;
  readonly previous: Readonly<Record<string, number>>;
  readonly partitions: number;
  readonly boundaries: readonly Uint8Array[] | undefined;
  /** The readers of all splits, in order; each is closed when it has been read. */
  readonly readers: Iterable<RecordReader<unknown, unknown>>;
  /** Called with the current record or key, so that an error can name it. */
  readonly at?: (place: SequentialPlace) => void;
  /** Called before the keys of each partition are reduced. */
  readonly onPartition?: (partition: number) => void;
  /** Runs the user's code in time slices. By default it runs without a pause. */
  readonly turn?: Turn;
  /** Receives the output: the partition, and an encoded record. */
  readonly put: (partition: number, key: Buffer, value: Buffer) => void;
}

/**
 * Runs one time slice of the user's code. `calls` calls map or reduce repeatedly. It returns false
 * when no calls are left, undefined when `isOver` returns true, and a promise when a call has to be
 * awaited.
 */
export type Turn = (calls: (isOver: () => boolean) => Calls) => Promise<unknown> | Calls;
export type Calls = Promise<void> | undefined | false;

/** The record or key that the user's code is processing. */
export type SequentialPlace =
  | { readonly phase: "map"; readonly reader: RecordReader<unknown, unknown> }
  | { readonly phase: "reduce"; readonly key: unknown };

/** Runs one step and returns its counters. Errors of the user's code are thrown unchanged. */
export async function runSequentially(step: SequentialStep): Promise<Counters> {
  const mapContext = contextOf(step, "map", 0);
  const partitions = await mapAll(step, mapContext);
  const counters = [mapContext.counters()];
  for (const [index, partition] of partitions.entries()) {
    step.onPartition?.(index);
    const context = contextOf(step, "reduce", index);
    await reducePartition(step, context, index, partition);
    counters.push(context.counters());
  }
  return sumCounters(counters);
}

function contextOf(step: SequentialStep, phase: "map" | "reduce", task: number): AttemptContext {
  return new AttemptContext(step.params, step.previous, { phase, task, attempt: 0 });
}

async function mapAll(step: SequentialStep, context: AttemptContext): Promise<PartitionRecords[]> {
  const { job } = step;
  const { start = (value: unknown) => value } = job;
  const partitions = Array.from({ length: step.partitions }, (): PartitionRecords => new Map());
  const partitionOf =
    partitionFunction(job, step.partitions, step.boundaries) ??
    ((bytes, start, end) => (hashBytes(bytes, start, end) >>> 0) % step.partitions);
  const encoded = (keyIn: unknown, valueIn: unknown): [key: string, value: string] => {
    const key = encode(job.key, keyIn);
    if (key.length > KEY_BYTES_MAX) throw keyTooLarge(key.length);
    const value = encode(job.value, start(valueIn));
    if (value.length > VALUE_BYTES_MAX) throw valueTooLarge(value.length);
    return [key, value];
  };
  const put = (key: string, value: string): void => {
    context.task.MAP_OUTPUT_RECORDS++;
    context.task.MAP_OUTPUT_BYTES += key.length + value.length;
    const partition = partitions[partitionOf(bytesOf(key), 0, key.length)]!;
    const values = partition.get(key);
    if (values === undefined) partition.set(key, [value]);
    else values.push(value);
  };
  for (const reader of step.readers) {
    try {
      while (await reader.fill()) {
        await callAll(step, () => {
          if (!nextRecord(step, reader)) return false;
          context.task.MAP_INPUT_RECORDS++;
          step.at?.({ phase: "map", reader });
          if (job.calls !== undefined) return callRepeatedly(job, reader, context, encoded, put);
          const gate = new EmitGate("map");
          const emit = withAll(gate.through((key, value) => put(...encoded(key, value))));
          return gate.during(() => job.map(reader.key, reader.value, emit, context));
        });
      }
      context.task.MAP_INPUT_BYTES += reader.bytesRead;
    } finally {
      reader.close();
    }
  }
  return partitions;
}

/** Calls map until it succeeds. Only the records and counters of the last call are kept. */
async function callRepeatedly(
  { map, calls }: ErasedDefinition,
  { key, value }: RecordReader<unknown, unknown>,
  context: AttemptContext,
  encoded: (key: unknown, value: unknown) => [key: string, value: string],
  put: (key: string, value: string) => void,
): Promise<void> {
  let emitted: [key: string, value: string][] = [];
  let own = context;
  const saved = new RecordSaver(calls!.retries > 0).save(value);
  const call = (): Promise<void> | undefined => {
    emitted = [];
    own = context.forRecord();
    const gate = new EmitGate("map");
    const emit = withAll(gate.through((...record) => emitted.push(encoded(...record))));
    return gate.during(() => map(key, saved(), emit, own));
  };
  await callAgain(calls!.retries, call, (ms) => setTimeout(ms));
  context.absorb(own);
  for (const record of emitted) put(...record);
}

/** Repeats `call` until it returns false, and awaits the promises that it returns. */
async function callAll(step: SequentialStep, call: () => Calls): Promise<void> {
  const calls = (isOver: () => boolean): Calls => {
    let returned: Calls;
    do returned = call();
    while (returned === undefined && !isOver());
    return returned;
  };
  const turn: Turn = step.turn ?? (() => calls(() => false));
  while ((await turn(calls)) !== false);
}

function nextRecord(step: SequentialStep, reader: RecordReader<unknown, unknown>): boolean {
  try {
    return reader.next();
  } catch (error) {
    step.at?.({ phase: "map", reader });
    throw error;
  }
}

async function reducePartition(
  step: SequentialStep,
  context: AttemptContext,
  index: number,
  partition: PartitionRecords,
): Promise<void> {
  const { job } = step;
  const groups = groupsOf(partition, job.key);
  await callAll(step, () => {
    const { value: group } = groups.next();
    if (group === undefined) return false;
    const key = decode(job.key, group[0]!.key);
    step.at?.({ phase: "reduce", key });
    context.task.REDUCE_INPUT_GROUPS++;
    for (const { values } of group) context.task.REDUCE_INPUT_RECORDS += values.length;
    return reduceGroup(job, key, group, context, (keyOut, valueOut) => {
      context.task.REDUCE_OUTPUT_RECORDS++;
      step.put(index, bytesOf(keyOut), bytesOf(encode(job.result, valueOut)));
    });
  });
}

/** The entries of a partition in the order of their keys, as one list for each group. */
function* groupsOf(
  partition: PartitionRecords,
  codec: KeyCodec<unknown>,
): Generator<Entry[], undefined> {
  const groupEnd = groupEndFunction(codec);
  const prefixOf = (key: string): string =>
    groupEnd === undefined ? key : key.slice(0, groupEnd(bytesOf(key), 0, key.length));
  let group: Entry[] = [];
  let prefix = "";
  for (const key of [...partition.keys()].sort()) {
    if (group.length > 0 && prefixOf(key) !== prefix) {
      yield group;
      group = [];
    }
    prefix = prefixOf(key);
    group.push({ key, values: partition.get(key)! });
  }
  if (group.length > 0) yield group;
  return undefined;
}

function reduceGroup(
  job: ErasedDefinition,
  key: unknown,
  group: readonly Entry[],
  context: AttemptContext,
  put: (keyOut: string, value: unknown) => void,
): Promise<void> | undefined {
  const { reduce, value: codec } = job;
  const first = group[0]!.key;
  if (typeof reduce === "function" && !("builtin" in reduce)) {
    const values = new LazyValues(new GroupCursor(group), codec);
    const gate = new EmitGate("reduce");
    const emit = gate.through((value: unknown) => put(first, value));
    values.open();
    const waiting = gate.during(() => reduce(key, values, emit, context));
    if (waiting !== undefined) return waiting.then(() => values.close());
    values.close();
    return undefined;
  }
  if ((reduce as { builtin: string }).builtin === "identity") {
    for (const { key: own, value } of recordsOf(group)) put(own, decode(codec, value));
  } else {
    const fold = reduce as unknown as (a: number, b: number) => number;
    let folded: number | undefined;
    for (const { value } of recordsOf(group)) {
      const number = decode(codec, value) as number;
      folded = folded === undefined ? number : fold(folded, number);
    }
    put(first, folded);
  }
  return undefined;
}

function* recordsOf(group: readonly Entry[]): Generator<{ key: string; value: string }> {
  for (const { key, values } of group) for (const value of values) yield { key, value };
}

/**
 * The values of a group. They can be read only once, as in the engine, so that a job that works
 * here also works there.
 */
class GroupCursor implements ValueCursor {
  valueBytes: Buffer = Buffer.alloc(0);
  readonly valueStart = 0;
  readonly #records: Iterator<{ readonly value: string }>;

  constructor(group: readonly Entry[]) {
    this.#records = recordsOf(group);
  }

  get valueEnd(): number {
    return this.valueBytes.length;
  }

  next(): boolean {
    const next = this.#records.next();
    if (next.done !== true) this.valueBytes = bytesOf(next.value.value);
    return next.done !== true;
  }
}

const writer = new ByteWriter();

function encode(codec: AnyCodec, value: unknown): string {
  writer.position = 0;
  codec.writeLast(writer, value as never);
  return writer.bytes.toString("latin1", 0, writer.position);
}

function decode(codec: AnyCodec, bytes: string): unknown {
  return codec.readLast(new ByteReader(bytesOf(bytes)));
}

function bytesOf(bytes: string): Buffer {
  return Buffer.from(bytes, "latin1");
}
