/**
 * Chooses the windows of a step's sample, for the boundaries of a sort, the hot keys of joins or
 * the columns of an output. They follow from the data and the splits alone.
 */

import { mayBeCut, type Split, sizeOf } from "../../../api/input.ts";
import { MIB } from "../../../base/limits.ts";
import type { GraphStep } from "../../query/physical/next-steps.ts";
import { isCheapToRepeat, isHashJoin } from "../../query/physical/operators.ts";
import type { Feed } from "../../query/physical/remaining.ts";
import type { SampleWindow } from "../../task/task-spec.ts";
import { fileWindows, pieceWindows } from "../input/sample-windows.ts";
import type { SkippedRanges } from "../input/skipped-ranges.ts";
import { firstAdder } from "../input/step-input.ts";
import type { GraphInput } from "./graph-inputs.ts";

/** The sample of a sort takes at most this many records of a split, and this many in all. */
const WINDOW_RECORDS = 1000;
const SAMPLE_RECORDS = 50_000;
/** A window in a row group costs a page of each column, which may be all of that group. */
const ROW_GROUP_WINDOWS = { least: 12, perPartition: 2, bytesEach: 16 * MIB };
/** A sample runs before all tasks, and most joins have no hot key. So theirs is small. */
const JOIN_WINDOWS = { least: 4, most: 12, ofRowGroups: 4 };
/** It is prime, so that it does not follow a period of the data. */
const JOIN_STRIDE = 7;

/** `splits` are those of the input. Each window has the index of the split in which it begins. */
export function sortWindows(
  input: GraphInput | undefined,
  splits: readonly Split[],
  partitions: number,
): SampleWindow[] {
  if (input === undefined) {
    const counts = splits.map(recordsOf);
    const records = counts.reduce((sum, count) => sum + count, 0);
    const stride = Math.max(1, Math.max(...counts) / WINDOW_RECORDS, records / SAMPLE_RECORDS);
    return splits.map((split) => ({ split, stride: Math.ceil(stride) }));
  }
  const { format, files } = input;
  const withFirst = firstAdder(format, files);
  const windows =
    format.pieces === undefined ? windowsOfFiles(input, partitions) : pieceWindows(splits);
  let index = 0;
  return windows.map(({ split, stride }) => {
    const [own] = split.segments;
    const hasBegun = ({ file, start }: Split["segments"][number]) =>
      file.index < own!.file.index || (file.index === own!.file.index && start <= own!.start);
    while (index + 1 < splits.length && hasBegun(splits[index + 1]!.segments[0]!)) index++;
    return { split: withFirst({ ...split, index }), stride };
  });
}

function windowsOfFiles(
  { format, files, skipped }: GraphInput,
  partitions: number,
): SampleWindow[] {
  const all = fileWindows(files, format.splittable);
  const { least, perPartition, bytesEach } = ROW_GROUP_WINDOWS;
  if (format.cutPoints === undefined || sizeOf(files) < MIB) return all;
  const bySize = Math.floor(sizeOf(files) / bytesEach);
  const chosen = evenly(all, Math.max(least, perPartition * partitions, bySize));
  return chosen.map((window) => emptyIfSkipped(window, skipped));
}

/** No record of such a window passes the filter. It keeps its place, so the sample is the same. */
function emptyIfSkipped(window: SampleWindow, skipped: SkippedRanges): SampleWindow {
  const own = window.split.segments[0]!;
  if (!skipped.get(own.file)?.some(([start, end]) => start <= own.start && own.end <= end))
    return window;
  const segments = [{ ...own, end: own.start }];
  return { ...window, split: { ...window.split, segments, sizeBytes: 0 } };
}

/** Whether the records of an input reach a shuffle join that a sample can reach too. */
export function feedsJoin({ root, links }: Feed, { shuffles }: GraphStep): boolean {
  const leads = (operator = root): boolean =>
    links.some(
      ({ from, to }) =>
        from === operator &&
        (shuffles.includes(to) ? isHashJoin(to) : isCheapToRepeat(to) && leads(to)),
    );
  return leads();
}

/** `input` is undefined for a stored result. */
export function joinWindows(
  input: GraphInput | undefined,
  splits: readonly Split[],
): SampleWindow[] {
  const filled = splits.filter(({ segments }) => segments.length > 0);
  if (filled.length === 0) return [];
  const heads = (count: number) =>
    evenly(filled, count).map((split) => ({ split, stride: JOIN_STRIDE }));
  if (input === undefined) return heads(JOIN_WINDOWS.most);
  const { format, files, records } = input;
  // A `source()` may be slow to read, or readable only once.
  if (format.pieces !== undefined && records === undefined) return [];
  if (format.offsetUnit !== undefined || !format.splittable || !files.every(mayBeCut))
    return heads(JOIN_WINDOWS.ofRowGroups);
  const count = Math.min(JOIN_WINDOWS.most, Math.max(JOIN_WINDOWS.least, sizeOf(files) / MIB));
  const [withFirst, { input: index }] = [firstAdder(format, files), filled[0]!];
  return evenly(fileWindows(files, true), Math.floor(count)).map(({ split, stride }) => ({
    split: withFirst({ ...split, input: index! }),
    stride,
  }));
}

/** The beginnings of the first, the middle and the last split. */
export function columnWindows(splits: readonly Split[]): SampleWindow[] {
  const chosen = new Set([0, splits.length >> 1, splits.length - 1]);
  return Array.from(chosen, (index) => ({ split: splits[index]!, stride: 1 }));
}

function recordsOf({ segments }: Split): number {
  return segments.reduce((sum, { run }) => sum + run!.records, 0);
}

function evenly<T>(all: readonly T[], most: number): T[] {
  const length = Math.min(most, all.length);
  return Array.from({ length }, (_, at) => all[Math.floor(((at + 0.5) * all.length) / length)]!);
}
