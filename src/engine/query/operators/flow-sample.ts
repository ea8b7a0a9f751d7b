/**
 * The sample of a dataset's step. It runs a few records up to the shuffle, and gives the boundaries
 * of a sort or the hot keys of joins. A sort is its step's only shuffle, and has one input. A step
 * without a shuffle samples the columns of its output.
 */

import type { Split } from "../../../api/input.ts";
import { SheafError } from "../../../base/error.ts";
import { FinalSharedFailure, isCausedByRecord } from "../../task/record-failure.ts";
import { type Sampling, sampleKeys, WINDOW_RECORDS_MAX } from "../../task/sample-attempt.ts";
import type { SampleTaskSpec, SampleWindow } from "../../task/task-spec.ts";
import type { WholeGraph } from "../physical/add-writers.ts";
import { isCheapToRepeat, isHashJoin } from "../physical/operators.ts";
import { channelSink } from "./channels.ts";
import { RecordEncoder } from "./encoding/record-encoder.ts";
import { Flow, type FlowParts } from "./flow.ts";
import { entryOf } from "./flow-attempts.ts";
import type { FlowTask } from "./flow-task.ts";
import { ColumnSample } from "./guessing-writer.ts";
import { broadcastTable } from "./join/broadcast-table.ts";
import { JoinSample } from "./join/hot-keys.ts";
import { joinKeys } from "./join/join-keys.ts";
import { isFiltered, keyFilterOf } from "./join/runtime-filter.ts";
import { RecordUnits } from "./record-units.ts";
import type { ShuffleOutput } from "./shuffle/shuffle-writer.ts";
import { isWholeSplit, SortSample } from "./shuffle/sort-ranges.ts";
import { changesNothing, formatOf, isSort } from "./step-facts.ts";
import type { Work, WorkLink } from "./work.ts";

/** So many records of each input show a key that has half of a partition's share. */
const RECORDS_PER_PARTITION = 80;
/** So many make the partitions of a sort even, also behind a filter that few of them pass. */
const SORTED_RECORDS_PER_PARTITION = 2000;
/** A `flatMap` may make any number of rows of one record. The sample of a join stops it here. */
const WINDOW_KEYS_MAX = 4000;
const ENOUGH = new SheafError("USER_CODE", "The sample has enough keys.");

/** The links of an input that lead to a sampled shuffle. */
function sampledLinks(graph: WholeGraph, work: Work, input: number): WorkLink[] {
  const { links } = work.inputs[input]!;
  if (work.guesses || isSort(graph, work)) return [...links];
  const leads = ([, to]: WorkLink): boolean => {
    const operator = graph.operators[to]!;
    if (work.shuffles.includes(to)) return isHashJoin(operator);
    // A join needs no sample, so it may not make a function's side effects happen twice.
    const mayRepeat = isCheapToRepeat(operator) && changesNothing(graph, operator);
    return mayRepeat && links.some((next) => next[0] === to && leads(next));
  };
  return links.filter(leads);
}

export async function runFlowSample(task: FlowTask, spec: SampleTaskSpec): Promise<Uint8Array[]> {
  if (spec.windows.length === 0) return await buildTables(task).then(() => []);
  if (task.work.guesses) return await sampleColumns(task, spec);
  return await (isSort(task.graph, task.work) ? sampleSort : sampleJoins)(task, spec);
}

/** The thread keeps them. As in a flow, the last join gets its memory first. */
async function buildTables(task: FlowTask): Promise<void> {
  const { graph, work } = task;
  for (const [, id, port] of work.inputs.flatMap(({ links }) => links.toReversed())) {
    const join = graph.operators[id]!;
    if (join.kind !== "join") continue;
    if (join.isRuntimeFilter || isFiltered(work, join, port)) await keyFilterOf(task, join, port);
    else if (!work.shuffles.includes(id)) await broadcastTable(task, join, 1 - port);
  }
}

async function sampleColumns(task: FlowTask, spec: SampleTaskSpec): Promise<Uint8Array[]> {
  const sample = new ColumnSample(task);
  try {
    for (const window of spec.windows) {
      const own = { ...spec, windows: [window] };
      await (await sampleInput(task, own, () => sample.sink, sample.nextWindow())).finish();
    }
    return sample.boundaries();
  } catch (error) {
    // The map tasks fail in the same way, and report it.
    if (error instanceof FinalSharedFailure || isCausedByRecord(error)) return [];
    throw error;
  }
}

async function sampleSort(task: FlowTask, spec: SampleTaskSpec): Promise<Uint8Array[]> {
  const sample = new SortSample();
  let current: SampleWindow;
  const shuffle: ShuffleOutput = {
    spec: { ...spec, boundaries: undefined },
    encoder: new RecordEncoder(),
    recordBytesMax: Number.POSITIVE_INFINITY,
    collect: (_partition, key, start, end) => sample.add(key.subarray(start, end), current),
  };
  await sampleInput(task, spec, (operator, port) => channelSink(task, operator, port, shuffle), {
    sample,
    recordsMax: sortedRecordsPerWindow(spec),
    begin(window) {
      current = window;
    },
  });
  return sample.boundaries(spec.partitions);
}

function sortedRecordsPerWindow({ windows, partitions }: SampleTaskSpec): number {
  // With fewer, the stride of a stored result would not reach its end.
  if (windows.some(isWholeSplit)) return WINDOW_RECORDS_MAX;
  const wanted = Math.ceil((SORTED_RECORDS_PER_PARTITION * partitions) / windows.length);
  return Math.min(wanted, WINDOW_RECORDS_MAX);
}

async function sampleJoins(task: FlowTask, spec: SampleTaskSpec): Promise<Uint8Array[]> {
  const { graph, work } = task;
  const joins = work.shuffles.map((id) => graph.operators[id]!).filter(isHashJoin);
  const samples = joins.map((join) => new JoinSample(join));
  for (const input of work.inputs.keys()) {
    const windows = spec.windows.filter(({ split }) => (split.input ?? 0) === input);
    const sample = { count: 0 };
    let countMax = 0;
    const sinkOf: FlowParts["shuffleSink"] = (operator, port) => {
      const index = joins.findIndex(({ id }) => id === operator.id);
      const keyOf = joins[index]!.picked[port]!.values[0]!;
      const push = (row: unknown): void => {
        if (sample.count >= countMax) throw ENOUGH;
        sample.count++;
        samples[index]!.add(port, joinKeys.ofValue(keyOf(row)));
      };
      return { check: () => undefined, push };
    };
    const begin = (): void => {
      countMax = sample.count + WINDOW_KEYS_MAX;
    };
    const wanted = Math.ceil((RECORDS_PER_PARTITION * spec.partitions) / windows.length);
    const recordsMax = Math.min(wanted, WINDOW_RECORDS_MAX);
    try {
      if (windows.length > 0)
        await sampleInput(task, { ...spec, windows }, sinkOf, { sample, recordsMax, begin });
    } catch (error) {
      // The map tasks fail in the same way, and report it.
      if (!(error instanceof FinalSharedFailure)) throw error;
    }
  }
  return joins.flatMap(({ id }, index) =>
    samples[index]!.boundaries(work.shuffles.indexOf(id), joins.length, spec.partitions),
  );
}

interface Admitting {
  readonly admits?: (record: unknown) => boolean;
}

/** All windows are of one input. */
async function sampleInput(
  task: FlowTask,
  spec: SampleTaskSpec,
  shuffleSink: NonNullable<FlowParts["shuffleSink"]>,
  { admits, ...sampling }: Pick<Sampling, "sample" | "recordsMax" | "begin"> & Admitting,
): Promise<Flow> {
  const [{ graph, work, context }, { split }] = [task, spec.windows[0]!];
  const current = () => ({ ordinal: 0, file: "", offset: 0, excerpt: "" });
  const units = new RecordUnits(context, { guard: undefined, current });
  const links = sampledLinks(graph, work, split.input ?? 0);
  const flow = new Flow({ task, links, units, files: undefined, shuffleSink });
  const entry = await entryOf(task, split, flow);
  const map = (key: unknown, value: unknown): void => {
    if (admits?.(value) !== false) entry(key, value);
  };
  const fields = keyFields(graph, work, links);
  const narrowed = (it: Split) => {
    const format = formatOf(graph, work, it);
    return (fields && format.offsetUnit !== undefined && format.only?.(fields)) || format;
  };
  await sampleKeys(spec, task, { ...sampling, formatOf: narrowed, map });
  return flow;
}

/**
 * The fields that decide the keys, if only filters come before the shuffles. In a columnar file,
 * each other column would cost a whole page for each window.
 */
function keyFields(
  { operators, uses }: WholeGraph,
  work: Work,
  links: readonly WorkLink[],
): string[] | undefined {
  const all: string[] = [];
  for (const [, to, port] of links) {
    const { kind, reads } = operators[to]!;
    const { fields, functions = [], others } = reads[port]!;
    const isKnown = others !== "all" && functions.every((f) => uses.has(f));
    if (!isKnown || (kind !== "filter" && !work.shuffles.includes(to))) return undefined;
    all.push(...fields, ...functions.flatMap((f) => [...uses.get(f)!.keys()]));
  }
  return all;
}
