/**
 * A reduce attempt: a partition's regions -> merge -> groups of equal keys -> the user's reduce ->
 * a part (or the next step's run). Keys come in increasing order; the values of a key in the order
 * of their map tasks, then of their emission.
 *
 * What always holds: the attempt's temporary part file is complete, or does not exist.
 */

import type { ReduceFunction } from "../../../api/functions.ts";
import type { ErasedDefinition } from "../../../api/job.ts";
import type { Counters } from "../../../api/results/counters.ts";
import { whileWriting } from "../../../base/attempt-use.ts";
import { ByteReader, ByteWriter } from "../../../base/bytes/bytes.ts";
import { BadRecords } from "../../../files/commit/bad-records.ts";
import type { Written } from "../../../files/commit/part/written.ts";
import type { RunRegion } from "../../../files/commit/region.ts";
import { type FetchRun, uploadPart, uploadRun } from "../../../files/commit/run-transfer.ts";
import { GroupedSource } from "../../shuffle/groups/group.ts";
import { GroupCounter } from "../../shuffle/groups/group-counter.ts";
import { LargestGroups } from "../../shuffle/groups/largest-groups.ts";
import { type MergedRuns, mergeRuns } from "../../shuffle/merge/merge-runs.ts";
import { AttemptContext } from "../attempt-context.ts";
import { isPromise } from "../is-promise.ts";
import type { AttemptEnvironment } from "../map/map-attempt.ts";
import { groupEndFunction } from "../partition.ts";
import type { ProgressCells } from "../progress.ts";
import { isCausedByRecord, RecordFailure } from "../record-failure.ts";
import type { Attempted, ReduceResult, ReduceTaskSpec } from "../task-spec.ts";
import { BatchLoop } from "./batch-loop.ts";
import { contentOfGroup, type HasKey, largestKeys, originOfGroup } from "./group-record.ts";
import { ReduceCall } from "./reduce-call.ts";
import { ReduceMemory } from "./reduce-memory.ts";
import { openSink, type ReduceSink } from "./reduce-sink.ts";

/**
 * Records between two reports that the attempt is alive. A large group may take longer than the
 * task timeout.
 */
const ALIVE_EVERY_RECORDS = 256;

/**
 * Runs a reduce attempt. Throws `RecordFailure` for errors that a group caused, and other errors
 * unchanged.
 */
export async function runReduceAttempt(
  spec: ReduceTaskSpec,
  environment: AttemptEnvironment,
): Promise<Attempted<ReduceResult>> {
  const { job, params, progress } = environment;
  const attempt = { phase: "reduce", task: spec.task, attempt: spec.attempt } as const;
  const context = new AttemptContext(params, spec.previous, attempt);
  const regions = await fetchRegions(spec, environment.fetchRun);
  const { task } = context;
  task.SHUFFLED_MAPS = spec.regions.length;
  task.REDUCE_SHUFFLE_BYTES = regions.reduce((sum, region) => sum + region.lengthBytes, 0);
  const { memoryBytes, directory, fileName } = spec;
  const memory = new ReduceMemory(memoryBytes);
  let merged: MergedRuns | undefined;
  let sink: ReduceSink | undefined;
  let loop: ReduceLoop | undefined;
  const counters = (): Counters => {
    task.REDUCE_INPUT_GROUPS = loop?.groups ?? 0;
    task.REDUCE_INPUT_RECORDS = loop?.records ?? 0;
    task.REDUCE_SKIPPED_GROUPS = loop?.bad.list.length ?? 0;
    task.SPILLED_RECORDS = merged?.spilledRecords ?? 0;
    return context.counters();
  };
  try {
    merged = mergeRuns(regions, { memoryBytes, directory, fileName, area: memory.forMerge });
    const area = merged.batches && memory.forPart;
    sink = await openSink(spec, job, params, () => progress.showAlive(), area);
    const largest = new LargestGroups();
    const reducing = new ReduceLoop(merged, job, sink, context, progress, spec, largest);
    loop = reducing;
    await progress.follow(merged.bytesRead, () => reducing.run());
    // No record is blamed for an error of the job's own sink.
    progress.skipRecord();
    const written = await uploadIfNeeded(await sink.finish(), spec, progress);
    const { records, bytes } = sizeOf(written);
    task.REDUCE_OUTPUT_RECORDS = records;
    task.REDUCE_OUTPUT_BYTES = bytes;
    return {
      kind: "reduce",
      written,
      keys: largestKeys(job, largest.read()),
      counters: counters(),
      spills: merged.passes,
      bad: loop.bad.list,
      skipped: 0,
      lastFailure: undefined,
    };
  } catch (error) {
    sink?.discard();
    environment.onFailure?.(counters());
    throw error;
  } finally {
    merged?.close();
    memory.return();
  }
}

/**
 * Uploads the part or run if it belongs in a remote store, before the attempt counts as successful.
 */
async function uploadIfNeeded(
  written: Written,
  spec: ReduceTaskSpec,
  progress: ProgressCells,
): Promise<Written> {
  const onAlive = () => progress.showAlive();
  if (written.kind === "part") {
    const part = await whileWriting(uploadPart(written.part, spec, onAlive));
    return { kind: "part", part };
  }
  await whileWriting(uploadRun(written.run, spec, onAlive));
  return written;
}

/**
 * Returns the regions that are not empty, as files on this machine. Only a run of another step may
 * have to be downloaded.
 */
async function fetchRegions(
  { regions, passThrough }: ReduceTaskSpec,
  fetchOne: FetchRun | undefined,
): Promise<readonly RunRegion[]> {
  const filled = regions.filter((region) => region.lengthBytes > 0);
  if (!passThrough || fetchOne === undefined) return filled;
  return Promise.all(filled.map(fetchOne));
}

/** The record count and the size of the attempt's output. */
function sizeOf(written: Written): { records: number; bytes: number } {
  if (written.kind === "part") return written.part;
  return { records: written.run.records, bytes: written.run.lengthBytes };
}

/** Calls reduce for every group. */
class ReduceLoop {
  groups = 0;
  /** How many records were read in batches or copied directly, bypassing `#cursor`. */
  #directRecords = 0;
  readonly bad: BadRecords;
  readonly #merged: MergedRuns;
  readonly #cursor: GroupedSource;
  readonly #job: ErasedDefinition;
  readonly #sink: ReduceSink;
  readonly #context: AttemptContext;
  readonly #progress: ProgressCells;
  readonly #spec: ReduceTaskSpec;
  readonly #key = new ByteReader();
  readonly #value = new ByteReader();
  readonly #writer = new ByteWriter(1024);

  constructor(
    merged: MergedRuns,
    job: ErasedDefinition,
    sink: ReduceSink,
    context: AttemptContext,
    progress: ProgressCells,
    spec: ReduceTaskSpec,
    largest: LargestGroups,
  ) {
    this.#merged = merged;
    this.#cursor = new GroupedSource(merged.records, groupEndFunction(job.key), largest);
    this.#job = job;
    this.#sink = sink;
    this.#context = context;
    this.#progress = progress;
    this.#spec = spec;
    this.bad = new BadRecords({ phase: "reduce", task: spec.task });
  }

  /** Records read so far. */
  get records(): number {
    return this.#directRecords + this.#cursor.records;
  }

  async run(): Promise<void> {
    const cursor = this.#cursor;
    const knownErrors = new Map(this.#spec.skip.map(({ ordinal, error }) => [ordinal, error]));
    const passesThrough = this.#passesThrough();
    if (knownErrors.size === 0) {
      const parts = { job: this.#job, sink: this.#sink, progress: this.#progress };
      const loop = BatchLoop.of(this.#merged, parts, passesThrough);
      if (loop !== undefined) return this.#runBatches(loop);
    }
    if (passesThrough) return this.#passAll(knownErrors);
    const reduceGroup = this.#reducer();
    const { pacer } = this.#progress;
    while (cursor.nextGroup()) {
      if (pacer?.isDue()) await pacer.pause();
      const ordinal = this.groups++;
      const error = knownErrors.size === 0 ? undefined : knownErrors.get(ordinal);
      if (error !== undefined) {
        this.#progress.skipRecord();
        const origin = originOfGroup(this.#job, cursor, ordinal);
        this.bad.add(origin, error, (bytesMax) => contentOfGroup(this.#job, cursor, bytesMax));
        continue;
      }
      this.#progress.begin(ordinal);
      try {
        const waiting = reduceGroup();
        if (waiting !== undefined) await waiting;
      } catch (thrown) {
        throw isCausedByRecord(thrown) ? this.#failureAt(ordinal, cursor, thrown) : thrown;
      }
    }
  }

  async #runBatches(loop: BatchLoop): Promise<void> {
    await loop.run();
    this.groups = loop.groups;
    this.#directRecords = loop.records;
  }

  /** Whether the results equal the input records, so that the bytes can be copied. */
  #passesThrough(): boolean {
    const { reduce, value, result } = this.#job;
    const isIdentity = "builtin" in reduce && reduce.builtin === "identity";
    return this.#spec.passThrough || (isIdentity && value === result);
  }

  #reducer(): () => void | Promise<void> {
    const { reduce } = this.#job;
    if (typeof reduce === "function" && !("builtin" in reduce)) return this.#userReducer(reduce);
    const { builtin } = reduce as { builtin: string };
    if (builtin === "identity") return () => this.#recode();
    const fold = reduce as unknown as (a: number, b: number) => number;
    return this.#userReducer((_key, values, emit) => {
      let folded: number | undefined;
      for (const each of values as Iterable<number>) {
        folded = folded === undefined ? each : fold(folded, each);
      }
      emit(folded);
    });
  }

  /** Copies all records one by one, which is faster than group by group. */
  async #passAll(knownErrors: ReadonlyMap<number, string>): Promise<void> {
    const source = this.#merged.records;
    const sink = this.#sink;
    const progress = this.#progress;
    const counter = new GroupCounter(groupEndFunction(this.#job.key));
    let isLeftOut = false;
    try {
      while (source.next()) {
        if (progress.pacer?.isDue()) await progress.pacer.pause();
        this.#directRecords++;
        if (counter.note(source)) {
          this.groups = counter.groups;
          const ordinal = this.groups - 1;
          const error = knownErrors.size === 0 ? undefined : knownErrors.get(ordinal);
          isLeftOut = error !== undefined;
          if (error === undefined) {
            progress.begin(ordinal);
          } else {
            progress.skipRecord();
            this.bad.add(originOfGroup(this.#job, source, ordinal), error, () => undefined);
          }
        } else if (this.#directRecords % ALIVE_EVERY_RECORDS === 0) {
          progress.showAlive();
        }
        if (isLeftOut) continue;
        const { keyBytes, keyStart, keyEnd, valueBytes, valueStart, valueEnd } = source;
        sink.write(keyBytes, keyStart, keyEnd, valueBytes, valueStart, valueEnd);
      }
    } catch (thrown) {
      throw isCausedByRecord(thrown) ? this.#failureAt(this.groups - 1, source, thrown) : thrown;
    }
  }

  /** Copies a group for `identity`, if the results have another codec than the values. */
  #recode(): void {
    const cursor = this.#cursor;
    const { value, result } = this.#job;
    while (cursor.next()) {
      this.#progress.showAlive();
      this.#value.reset(cursor.valueBytes, cursor.valueStart, cursor.valueEnd);
      this.#writer.position = 0;
      result.writeLast(this.#writer, value.readLast(this.#value));
      const { recordKeyBytes, recordKeyStart, recordKeyEnd } = cursor;
      const { bytes, position } = this.#writer;
      this.#sink.write(recordKeyBytes, recordKeyStart, recordKeyEnd, bytes, 0, position);
    }
  }

  #failureAt(ordinal: number, at: HasKey, thrown: unknown): RecordFailure {
    return new RecordFailure(originOfGroup(this.#job, at, ordinal), thrown);
  }

  #userReducer(
    reduce: ReduceFunction<unknown, unknown, unknown, unknown>,
  ): () => void | Promise<void> {
    const parts = {
      groups: this.#cursor,
      sink: this.#sink,
      job: this.#job,
      progress: this.#progress,
      writer: this.#writer,
    };
    let call = new ReduceCall(parts);
    return () => {
      const key = this.#readKey(this.#cursor);
      const current = call;
      current.open();
      let waiting: void | Promise<void>;
      try {
        waiting = reduce(key, current.values, current.emit, this.#context);
      } catch (error) {
        current.close();
        throw error;
      }
      if (!isPromise(waiting)) return current.close();
      call = new ReduceCall(parts);
      return closeAfter(current, waiting);
    };
  }

  #readKey({ keyBytes, keyStart, keyEnd }: HasKey): unknown {
    this.#key.reset(keyBytes, keyStart, keyEnd);
    return this.#job.key.readLast(this.#key);
  }
}

async function closeAfter(call: ReduceCall, waiting: PromiseLike<unknown>): Promise<void> {
  try {
    await waiting;
  } finally {
    call.close();
  }
}
