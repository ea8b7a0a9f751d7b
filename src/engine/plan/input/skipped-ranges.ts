/**
 * Balances splits by the bytes that their tasks will read. In a table that is in the order of time,
 * a filter on the last month skips all other row groups, and would leave the work to one task.
 *
 * What always holds: the splits still cover the whole input, and their readers decide what to skip.
 */

import { type InputFile, isRemote, type Split, sizeOf } from "../../../api/input.ts";
import type { ByteRange } from "../../../api/scan.ts";
import { inParallel } from "../../../base/in-parallel.ts";
import { ALL_SLOTS_BYTES } from "../../../base/limits.ts";

/** The ranges of each file that a reader is expected to skip, in ascending order. */
export type SkippedRanges = ReadonlyMap<InputFile, readonly ByteRange[]>;

/** Each file costs its footer. */
const FILES_MAX = { local: 256, remote: 32 };
const FILES_AT_ONCE = 16;
/** So many skipped bytes count as one. */
const SKIPPED_PER_BYTE = 256;

/** Whether it pays to ask for the skipped ranges of these files. */
export function mayBalance(files: readonly InputFile[]): boolean {
  const filesMax = files.some(isRemote) ? FILES_MAX.remote : FILES_MAX.local;
  return files.length <= filesMax && sizeOf(files) >= ALL_SLOTS_BYTES;
}

export async function skippedRangesOf(
  files: readonly InputFile[],
  rangesOf: (file: InputFile) => Promise<readonly ByteRange[]>,
): Promise<SkippedRanges> {
  // The task that reads a file reports what is wrong with it.
  const all = await inParallel(files, FILES_AT_ONCE, (file) => rangesOf(file).catch(() => []));
  const found = files.map((file, at) => [file, all[at]!] as const);
  return new Map(found.filter(([file, ranges]) => ranges.length > 0 && areInOrder(ranges, file)));
}

/** A damaged footer may place its row groups anywhere. */
function areInOrder(ranges: readonly ByteRange[], { sizeBytes }: InputFile): boolean {
  const offsets = [0, ...ranges.flat(), sizeBytes];
  return offsets.every((it, at) => at === 0 || it > offsets[at - 1]!);
}

/** Lets `cut` divide the files as if their skipped ranges were nearly empty. */
export function balancedSplits(
  files: readonly InputFile[],
  skipped: SkippedRanges,
  cut: (files: readonly InputFile[]) => Split[],
): Split[] {
  const shrunkFiles = files.map((file) => shrunkFile(file, skipped.get(file)));
  const originals = new Map(shrunkFiles.map((it, at) => [it, files[at]!]));
  return cut(shrunkFiles).map((split) => {
    const segments = split.segments.map(({ file: shrunk, start, end }) => {
      const file = originals.get(shrunk)!;
      const ranges = skipped.get(file) ?? [];
      return { file, start: realOffset(start, ranges), end: realOffset(end, ranges) };
    });
    return {
      ...split,
      segments,
      sizeBytes: segments.reduce((sum, it) => sum + it.end - it.start, 0),
    };
  });
}

function shrunkFile(file: InputFile, ranges: readonly ByteRange[] | undefined): InputFile {
  if (ranges === undefined) return file;
  const isWithin = (point: number) => ranges.some(([start, end]) => point > start && point < end);
  const points = file.cutPoints?.filter((it) => !isWithin(it));
  return {
    ...file,
    sizeBytes: shrunkOffset(file.sizeBytes, ranges),
    ...(points && { cutPoints: points.map((it) => shrunkOffset(it, ranges)) }),
  };
}

function lostBytes([start, end]: ByteRange): number {
  return end - start - Math.ceil((end - start) / SKIPPED_PER_BYTE);
}

/** Of an offset that lies within no range. */
function shrunkOffset(offset: number, ranges: readonly ByteRange[]): number {
  return ranges.reduce((left, it) => (it[1] <= offset ? left - lostBytes(it) : left), offset);
}

/** The inverse. It takes the lost bytes of a range to follow its first one. */
function realOffset(shrunk: number, ranges: readonly ByteRange[]): number {
  return ranges.reduce((offset, it) => (offset > it[0] ? offset + lostBytes(it) : offset), shrunk);
}
