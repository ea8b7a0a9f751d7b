/**
 * Chooses the pieces of the input (windows) in which a range partitioner samples keys. They are
 * spread evenly, and depend only on the files and their sizes. So neither the number of slots nor
 * the size of splits moves a key to another part.
 */

import { type InputFile, mayBeCut, type Split, sizeOf } from "../../../api/input.ts";
import type { SampleWindow } from "../../task/task-spec.ts";

const WINDOWS = 64;
const WINDOW_BYTES = 32 * 1024;
/** How many records are sampled from the results of the previous step, in total. */
const STEP_RECORDS = 20_000;

/**
 * Windows over files: short pieces if the files can be cut, otherwise the beginnings of some files.
 */
export function fileWindows(files: readonly InputFile[], splittable: boolean): SampleWindow[] {
  const filled = files.filter((file) => file.sizeBytes > 0);
  const totalBytes = sizeOf(filled);
  const windows: SampleWindow[] = [];
  let fileStart = 0;
  let next = 0;
  for (const file of filled) {
    // The windows are at equal distances, as if the input were one long file.
    for (; next < WINDOWS && (next * totalBytes) / WINDOWS < fileStart + file.sizeBytes; next++) {
      const cut = splittable && mayBeCut(file);
      const startOf = (window: number) => Math.floor((window * totalBytes) / WINDOWS) - fileStart;
      const start = cut ? startOf(next) : 0;
      // In a small input the windows are adjacent and must not overlap: each record counts once.
      const endMax = Math.min(start + WINDOW_BYTES, startOf(next + 1), file.sizeBytes);
      const end = cut ? endMax : file.sizeBytes;
      if (end === start) continue;
      const segments = [{ file, start, end }];
      if (!cut && windows.at(-1)?.split.segments[0]?.file === file) continue;
      const split = { index: windows.length, segments, sizeBytes: end - start };
      windows.push({ split, stride: 1 });
    }
    fileStart += file.sizeBytes;
  }
  return windows;
}

/** The beginnings of some pieces of a `source()`, at equal distances in its list. */
export function pieceWindows(splits: readonly Split[]): SampleWindow[] {
  const stride = Math.max(1, Math.ceil(splits.length / WINDOWS));
  const chosen = splits.filter((_split, index) => index % stride === 0);
  return chosen.map((split, index) => ({ split: { ...split, index }, stride: 1 }));
}

/**
 * Windows over the runs that the previous step wrote. They are sorted, so each is read to its end,
 * and every n-th record is taken.
 */
export function stepWindows(splits: readonly Split[], records: number): SampleWindow[] {
  const stride = Math.max(1, Math.floor(records / STEP_RECORDS));
  return splits.map((split) => ({ split, stride }));
}
