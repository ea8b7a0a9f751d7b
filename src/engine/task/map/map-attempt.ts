/**
 * A map attempt: split -> records -> the user's map -> encoded records -> a map output of R sorted
 * regions. It runs in a slot. Its I/O is synchronous, except for decompression.
 *
 * What always holds: either it returns a complete map output, or it throws and leaves no file.
 */

import type { InputFormat } from "../../../api/input.ts";
import type { ErasedDefinition } from "../../../api/job.ts";
import { type Counters, LINE_COUNTERS, zeroTaskCounters } from "../../../api/results/counters.ts";
import { inSlices } from "../../../base/pacer.ts";
import type { FetchRun } from "../../../files/commit/run-transfer.ts";
import { isSwitchedOff } from "../../../kernels/slot-memory.ts";
import { MapOutputCollector } from "../../shuffle/collect/map-output-collector.ts";
import { PACED_SPILL_BYTES, spillBytesFor } from "../../shuffle/collect/record-limit.ts";
import { AttemptContext } from "../attempt-context.ts";
import type { CallJournal } from "../call-journal.ts";
import { combineOption, foldsNumbers } from "../combine.ts";
import { emitFactory } from "../emit/emitter.ts";
import { TableEmit } from "../emit/table-emit.ts";
import { partitionFunction } from "../partition.ts";
import type { ProgressCells } from "../progress.ts";
import { openReader } from "../read/open-reader.ts";
import { withSharedFailures } from "../record-failure.ts";
import type { Attempted, MapResult, MapTaskSpec } from "../task-spec.ts";
import { CallLoop } from "./call-loop.ts";
import { type JobBatches, MapLoop } from "./map-loop.ts";
import { maySkipRecords, RecordGuard } from "./record-guard.ts";

/** For a smaller split, loading the code of batches would take longer than it saves. */
const BATCHED_BYTES_MIN = 2 * 1024 * 1024;

/**
 * An attempt's inputs besides its spec: the job as loaded in this thread, and the shared memory in
 * which it reports progress.
 */
export interface AttemptEnvironment {
  readonly job: ErasedDefinition;
  readonly params: unknown;
  readonly progress: ProgressCells;
  /** Downloads runs of the step before, if they are on S3. */
  readonly fetchRun?: FetchRun;
  /** In a run with a cache: the journal of `map`, or of the operator with this id. */
  readonly journalOf?: (name: string) => CallJournal | undefined;
  /** A call has failed and the task goes on, so its result must not be cached. */
  readonly onFailedCall?: () => void;
  /** Loads the code that maps batches. Without it, the job gets its records one by one. */
  readonly loadBatches?: () => Promise<
    (
      job: ErasedDefinition,
      format: InputFormat<unknown, unknown>,
      context: AttemptContext,
      progress: ProgressCells,
    ) => JobBatches | undefined
  >;
  /** Receives the attempt's counters if it fails. */
  readonly onFailure?: (counters: Counters) => void;
}

/**
 * Runs a map attempt. Throws `RecordFailure` for errors that a record caused, and other errors
 * unchanged.
 */
export async function runMapAttempt(
  spec: MapTaskSpec,
  environment: AttemptEnvironment,
): Promise<Attempted<MapResult>> {
  const { job, params, progress } = environment;
  const attempt = { phase: "map", task: spec.task, attempt: spec.attempt } as const;
  const context = new AttemptContext(params, spec.previous, attempt);
  const format = job.input(params);
  // Readers of records number their texts, and kernels look up words, for the table of numbers.
  const isOfTexts = foldsNumbers(job) && job.key.takesText === true;
  const isUsual = !maySkipRecords(spec) && job.calls === undefined;
  const hasColumns = format.lookingAt !== undefined || (format.only !== undefined && !isOfTexts);
  const batches =
    isUsual && hasColumns && !isSwitchedOff() && spec.split.sizeBytes >= BATCHED_BYTES_MIN
      ? (await environment.loadBatches?.())?.(job, format, context, progress)
      : undefined;
  const partitionOf = partitionFunction(job, spec.partitions, spec.boundaries);
  const collector = new MapOutputCollector({
    partitions: spec.partitions,
    memoryBytes: spec.memoryBytes,
    recordsBytesMax: progress.pacer
      ? PACED_SPILL_BYTES
      : job.fold && spillBytesFor(spec.memoryBytes, "foldOfJob"),
    directory: spec.directory,
    fileName: spec.fileName,
    // Folded numbers get their partitions later, when they are sorted, so a partitioner error
    // cannot be blamed on one record.
    partitionOf: partitionOf && foldsNumbers(job) ? withSharedFailures(partitionOf) : partitionOf,
    combine: combineOption(job, params),
    onSpill: (spills) => progress.setSpills(spills),
  });
  const lines = zeroTaskCounters();
  const reader = openReader(batches?.format ?? format, spec.split, {
    fetchRun: environment.fetchRun,
    onAlive: maySkipRecords(spec) ? () => progress.showAlive() : undefined,
    counts: lines,
  });
  const start = spec.share?.start ?? 0;
  let loop: MapLoop | CallLoop | undefined;
  let guard: RecordGuard | undefined;
  let table: TableEmit | undefined;
  const counters = (): Counters => {
    const { task } = context;
    task.MAP_INPUT_RECORDS = Math.max(0, (loop?.records ?? 0) - start);
    task.MAP_INPUT_BYTES = loop?.bytes ?? 0;
    task.MAP_SKIPPED_RECORDS = guard?.bad.list.length ?? 0;
    task.MAP_OUTPUT_RECORDS = collector.outputRecords + (table?.records ?? 0);
    task.MAP_OUTPUT_BYTES = collector.outputBytes + (table?.bytes ?? 0);
    task.MAP_OUTPUT_MATERIALIZED_BYTES = collector.materializedBytes;
    task.COMBINE_INPUT_RECORDS = collector.combineInputRecords + (table?.records ?? 0);
    task.COMBINE_OUTPUT_RECORDS = collector.combineOutputRecords;
    task.SPILLED_RECORDS = collector.spilledRecords;
    return context.counters();
  };
  try {
    const triesOnce = progress.pacer !== undefined;
    guard = new RecordGuard({ spec, reader, sink: collector, context, partitionOf, triesOnce });
    const parts = { split: spec.split, reader, context, progress, guard };
    const usual = emitFactory(job, guard.isActive ? guard : collector);
    if (isUsual && !isOfTexts) table = TableEmit.of(job, params, collector);
    loop =
      job.calls === undefined
        ? new MapLoop({
            ...parts,
            start,
            map: job.map,
            mapRows: batches?.mapRows,
            emitThrough: (gate) => table?.through(gate, usual(gate)) ?? usual(gate),
          })
        : new CallLoop({
            ...parts,
            job,
            calls: job.calls,
            spec,
            sink: collector,
            partitionOf,
            journal: environment.journalOf?.("map"),
          });
    await loop.run();
    // If attempts share a split, each reads it from its start. The last counts its lines.
    const hasEndedSplit = loop.records >= start && !progress.isBeyondEnd(loop.records);
    if (hasEndedSplit) {
      for (const name of LINE_COUNTERS) context.task[name] = lines[name];
    }
    table?.finish();
    const output = await inSlices(collector.finishing(progress.pacer), progress.pacer);
    return {
      kind: "map",
      output,
      end: loop.records,
      warnings: hasEndedSplit ? reader.warnings : undefined,
      counters: counters(),
      spills: collector.spills,
      bad: guard.bad.list,
      skipped: guard.failedCount,
      lastFailure: guard.lastFailure,
    };
  } catch (error) {
    collector.discard();
    environment.onFailure?.(counters());
    throw error;
  } finally {
    reader.close();
  }
}
