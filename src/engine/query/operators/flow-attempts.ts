/**
 * The attempts of a dataset's step.
 *
 *     map      split ─▶ operators ─▶ channels of the shuffle, runs, parts
 *     reduce   regions ─▶ merge ─▶ groups ─▶ results of each channel ─▶ operators ─▶ runs, parts
 *
 * What always holds: either an attempt returns all its files, or it throws and leaves none.
 */

import type { RecordReader, Split } from "../../../api/input.ts";
import { keepRecord } from "../../../api/keep-record.ts";
import { type Counters, LINE_COUNTERS, zeroTaskCounters } from "../../../api/results/counters.ts";
import type { TaskFile } from "../../../files/commit/part/written.ts";
import { borrowSlotMemory, returnSlotMemory } from "../../../kernels/slot-memory.ts";
import { arenaBytesFor } from "../../shuffle/merge/merge-plan.ts";
import { type MergedRuns, mergeRuns } from "../../shuffle/merge/merge-runs.ts";
import { openReader } from "../../task/read/open-reader.ts";
import { ReduceMemory } from "../../task/reduce/reduce-memory.ts";
import { TaskFiles } from "../../task/task-files.ts";
import type {
  Attempted,
  MapResult,
  MapTaskSpec,
  ReduceResult,
  ReduceTaskSpec,
} from "../../task/task-spec.ts";
import { outputShapedBy } from "../physical/add-writers.ts";
import type { Operator } from "../physical/operators.ts";
import { asBatch } from "./batches/columns.ts";
import { channelReducer, channelSink } from "./channels.ts";
import { Flow } from "./flow.ts";
import { FlowLoop } from "./flow-loop.ts";
import type { FlowTask, Push, TakeBatch } from "./flow-task.ts";
import { HashedRecords } from "./hash-shuffle/hashed-records.ts";
import { broadcastBytes } from "./join/broadcast-table.ts";
import { prunedFormat } from "./scan.ts";
import type { ChannelReducer } from "./shuffle/channel.ts";
import { notingShapes } from "./shuffle/noted-shapes.ts";
import { type ReducedChannel, ResultsReader } from "./shuffle/results-reader.ts";
import { ShuffleGroups } from "./shuffle/shuffle-groups.ts";
import { ShuffleWriter } from "./shuffle/shuffle-writer.ts";
import { formatOf, sourceOf } from "./step-facts.ts";

/**
 * Connects the operators of a split's input. Returns the function that takes a reader's records.
 */
export async function entryOf(
  { graph, work }: FlowTask,
  split: Split,
  flow: Flow,
): Promise<Parameters<FlowLoop["run"]>[2]> {
  const { root, isStored } = work.inputs[split.input ?? 0]!;
  const push = await flow.from(graph.operators[root]!, isStored);
  const source = sourceOf(graph, work, split);
  // A format with columns makes a new row each time, and so does a decoder.
  const isNew =
    source === undefined || source.records !== undefined || source.format.only !== undefined;
  if ((isNew || source.format.lookingAt !== undefined) && source?.withKeys !== true) {
    const takeBatch = flow.batchesInto(push, graph.operators[root]!);
    return Object.assign((_: unknown, value: unknown) => push(value), { takeBatch });
  }
  if (source!.format.guarantee === "string" && !source!.withKeys) {
    const take = flow.batchesInto(push, graph.operators[root]!);
    const takeBatch: TakeBatch | undefined =
      take && (({ columns, rows }, base) => take(asBatch(columns[0]!, rows), base));
    return Object.assign((_: unknown, line: unknown) => push(line), { takeBatch });
  }
  // A reader may use one object for all its keys, and one buffer for all its values.
  if (!source!.withKeys) return (_: unknown, value: unknown) => push(keepRecord(value));
  return (key: unknown, value: unknown) =>
    push([typeof key === "object" ? { ...key } : key, keepRecord(value)]);
}

export async function runFlowMap(task: FlowTask, spec: MapTaskSpec): Promise<Attempted<MapResult>> {
  const { graph, work, context, progress, fetchRun } = task;
  const { split, share } = spec;
  const [files, loop, lines] = [new TaskFiles(spec), new FlowLoop(task, spec), zeroTaskCounters()];
  const needsTable = work.shuffles.map((id) => graph.operators[id]!).some(usesGroupTable);
  const shuffle =
    spec.partitions > 0
      ? new ShuffleWriter(spec, needsTable, progress, broadcastBytes(task))
      : undefined;
  // Kernels work in the slot's memory, which otherwise only the shuffle borrows.
  const memory = shuffle ? undefined : borrowSlotMemory(arenaBytesFor(spec.memoryBytes));
  const { links, root } = work.inputs[split.input ?? 0]!;
  const flow = new Flow({
    task,
    links,
    units: loop.units,
    files,
    shuffleSink: (operator, port) =>
      notingShapes(task, operator, shuffle!, channelSink(task, operator, port, shuffle!)),
  });
  const start = share?.start ?? 0;
  const counters = (): Counters => {
    const sums = context.task;
    sums.MAP_INPUT_RECORDS = Math.max(0, loop.read.records - start);
    sums.MAP_INPUT_BYTES = loop.read.bytes;
    sums.MAP_SKIPPED_RECORDS = loop.guard.bad.list.length;
    sums.MAP_OUTPUT_RECORDS = shuffle?.records ?? 0;
    sums.MAP_OUTPUT_BYTES = shuffle?.collector.outputBytes ?? 0;
    sums.MAP_OUTPUT_MATERIALIZED_BYTES = shuffle?.collector.materializedBytes ?? 0;
    sums.SPILLED_RECORDS = shuffle?.spilledRecords ?? 0;
    return context.counters();
  };
  let reader: RecordReader<unknown, unknown> | undefined;
  try {
    const take = await entryOf(task, split, flow);
    const onAlive = loop.units.isGuarded ? () => progress.showAlive() : undefined;
    const { profile } = flow;
    const source = split.segments.length === 0 ? undefined : sourceOf(graph, work, split);
    const format = source
      ? await prunedFormat(task, source, links, profile.scan)
      : formatOf(graph, work, split);
    reader = openReader(format, split, { fetchRun, onAlive, counts: lines });
    await loop.run(reader, flow, take, start);
    const { records: end } = loop.read;
    // If attempts share a split, each reads it from its start. The last counts its lines.
    const hasEndedSplit = end >= start && !progress.isBeyondEnd(end);
    if (hasEndedSplit) for (const name of LINE_COUNTERS) context.task[name] = lines[name];
    const sorter = profile.edge(
      -1,
      links.find(([, to]) => work.shuffles.includes(to))?.[1] ?? root,
    );
    const output = (await profile.during(sorter, () => shuffle?.finish(progress.pacer))) ?? {
      path: "",
      regions: [],
    };
    const written = await files.finish(() => progress.showAlive());
    countFiles(context.task, written);
    task.onOperators?.(profile.metrics([root]));
    const warnings = hasEndedSplit ? reader.warnings : undefined;
    const spills = shuffle?.collector.spills ?? 0;
    return {
      kind: "map",
      output,
      end,
      warnings,
      files: written,
      counters: counters(),
      spills,
      ...skipsOf(loop),
    };
  } catch (error) {
    shuffle?.collector.discard();
    flow.discard(error);
    files.discard();
    task.onFailure?.(counters());
    throw error;
  } finally {
    reader?.close();
    if (memory !== undefined) returnSlotMemory(memory);
  }
}

function usesGroupTable(shuffle: Operator): boolean {
  if (shuffle.kind === "groups") return typeof shuffle.each === "number";
  return shuffle.kind === "aggregate"
    ? shuffle.descending.length === 0
    : shuffle.kind === "distinct";
}

export async function runFlowReduce(
  task: FlowTask,
  spec: ReduceTaskSpec,
): Promise<Attempted<ReduceResult>> {
  const { graph, work, context, progress } = task;
  const { regions, memoryBytes, directory, fileName } = spec;
  const [files, loop, memory] = [
    new TaskFiles(spec),
    new FlowLoop(task, spec),
    new ReduceMemory(memoryBytes),
  ];
  let summaries: unknown[][] = [];
  const shapesOf = (output: number) => summaries.flatMap((it) => it[output] ?? []);
  const flow = new Flow({ task, links: work.reduced, units: loop.units, files, shapesOf });
  const sums = context.task;
  let merged: MergedRuns | undefined;
  let hashed: HashedRecords | undefined;
  let groups: ShuffleGroups | undefined;
  let reader: ResultsReader | undefined;
  const counters = (): Counters => {
    sums.SHUFFLED_MAPS = regions.length;
    sums.REDUCE_SHUFFLE_BYTES = regions.reduce((sum, region) => sum + region.lengthBytes, 0);
    sums.REDUCE_INPUT_GROUPS = groups?.groups ?? 0;
    sums.REDUCE_INPUT_RECORDS = groups?.records ?? 0;
    sums.REDUCE_SKIPPED_GROUPS = loop.guard.bad.list.length;
    return context.counters();
  };
  try {
    const shuffles = work.shuffles.map((id) => graph.operators[id]!);
    const reducers: ChannelReducer[] = [];
    for (const operator of shuffles) reducers.push(await channelReducer(task, operator));
    const readsAhead = !work.isHashed && reducers.some((it) => it.reduceBatch ?? it.skipRest);
    const area = memory.forMerge;
    merged = mergeRuns(regions, { memoryBytes, directory, fileName, area, readsAhead });
    sums.SPILLED_RECORDS += merged.spilledRecords;
    hashed = work.isHashed ? new HashedRecords(merged, task) : undefined;
    const grouped = hashed && { records: hashed, batches: merged.batches && hashed };
    groups = new ShuffleGroups(grouped ?? merged, progress);
    if (shuffles.some((it) => outputShapedBy(graph, work.destinations, it) !== -1))
      summaries = groups.readSummaries();
    const channels: ReducedChannel[] = [];
    const takes = new Map<Push, TakeBatch>();
    for (const [channel, operator] of shuffles.entries()) {
      const next = await flow.from(operator);
      const counted: Push = (record) => {
        sums.JOIN_OUTPUT_RECORDS++;
        next(record);
      };
      const [push, take] = [
        operator.kind === "join" ? counted : next,
        flow.batchesInto(next, operator),
      ];
      const reducer = reducers[channel]!;
      const collectors =
        reducer.callsUser && !reducer.reduceBatch ? flow.collectorsAfter(operator) : [];
      const takesBatches = take !== undefined;
      const loopsOverGroups =
        takesBatches && reducer.skipRest !== undefined && !flow.mayPause && !flow.paced;
      channels.push({ reducer, push, takesBatches, loopsOverGroups, collectors });
      if (take === undefined) continue;
      takes.set(push, (batch, base) => {
        if (push === counted) sums.JOIN_OUTPUT_RECORDS += batch.rows.length;
        take(batch, base);
      });
    }
    const { isGuarded } = loop.units;
    reader = new ResultsReader(groups, channels, {
      progress,
      isGuarded,
      bytesRead: merged.bytesRead,
    });
    const entry = (push: unknown, record: unknown) => (push as Push)(record);
    const takeBatch: TakeBatch = (batch, base) =>
      reader!.span ? reader!.loopOverGroups(base) : takes.get(reader!.key)!(batch, base);
    await loop.run(reader, flow, takes.size === 0 ? entry : Object.assign(entry, { takeBatch }));
    const written = await files.finish(() => progress.showAlive());
    countFiles(sums, written);
    task.onOperators?.(flow.profile.metrics(work.shuffles));
    const facts = {
      files: written,
      keys: reader.largest,
      counters: counters(),
      spills: merged.passes,
    };
    return { kind: "reduce", written: undefined, ...facts, ...skipsOf(loop) };
  } catch (error) {
    flow.discard(error);
    files.discard();
    task.onFailure?.(counters());
    throw error;
  } finally {
    reader?.close();
    hashed?.close();
    merged?.close();
    memory.return();
  }
}

/** What a step writes counts alike in either phase. `MAP_OUTPUT_RECORDS` is what it shuffles. */
function countFiles(sums: FlowTask["context"]["task"], files: readonly TaskFile[]): void {
  for (const { records, bytes } of files) {
    sums.REDUCE_OUTPUT_RECORDS += records;
    sums.REDUCE_OUTPUT_BYTES += bytes;
  }
}

function skipsOf({
  guard,
}: FlowLoop): Pick<Attempted<MapResult>, "bad" | "skipped" | "lastFailure"> {
  return { bad: guard.bad.list, skipped: guard.failedCount, lastFailure: guard.lastFailure };
}
