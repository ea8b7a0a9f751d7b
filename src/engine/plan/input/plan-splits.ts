/**
 * Cuts the input into splits, one for each map task: a large file becomes several splits, and
 * several small files become one.
 *
 * What always holds: the segments of all splits, one after another, are the whole input in order.
 * This gives the values of a key the same order for any number of slots, so the result is the same
 * too.
 */

import {
  type InputFile,
  isRemote,
  mayBeCut,
  type Segment,
  type Split,
} from "../../../api/input.ts";
import { assert } from "../../../base/assert.ts";
import { usage } from "../../../base/error.ts";
import { SPLIT_BYTES_DEFAULT, SPLITS_MAX } from "../../../base/limits.ts";
import { withCommas } from "../../../base/wording/numbers.ts";
import { exactSizeInWords } from "../../../base/wording/size.ts";

/** The default number of splits for each slot, so that slots end at about the same time. */
const SPLITS_PER_SLOT_DEFAULT = 4;
/**
 * The minimum split size. Starting a task for less would cost more than the task's work, which
 * takes a few milliseconds per megabyte.
 */
const LEAST_BYTES_DEFAULT = 1024 * 1024;
/** The last piece of a file may be larger by this factor, so that no split is tiny. */
const TAIL_FACTOR = 1.1;
/** A cut of a local file moves to a cut point by at most this share of a split. */
const MOVED_SHARE_MAX = 0.25;
/**
 * The cost of opening a file, as the bytes that could be read in that time. It also limits how many
 * files a split has.
 */
const OPENING_BYTES_MAX = 16 * 1024;

/** The settings that decide how the files are split. */
export interface PlanOptions {
  /** Whether the format can start to read in the middle of a file. */
  readonly splittable: boolean;
  /**
   * The split size that the user set; undefined for the usual size, or less if slots would idle.
   */
  readonly splitBytes: number | undefined;
  /** The usual split size; 64 MB by default. */
  readonly usualBytes?: number;
  /**
   * If splits are smaller than the usual size, the number of splits for each slot; 4 by default.
   */
  readonly splitsPerSlot?: number | undefined;
  /** The smallest split size, unless the user set one; 1 MB by default. */
  readonly leastBytes?: number;
  /** Whether `cutPoints` count. Remote files are cut only there, even if slots then idle. */
  readonly usesCutPoints?: boolean;
  readonly slots: number;
}

/**
 * Plans the splits of `files`, which are in input order. Empty files are left out, except for
 * formats that read whole files, to which an empty file is a record.
 *
 * @throws SheafError `USAGE` for more than a million splits.
 */
export function planSplits(files: readonly InputFile[], options: PlanOptions): Split[] {
  const splitBytes = options.splitBytes ?? adaptedSplitBytes(files, options);
  assert(Number.isSafeInteger(splitBytes) && splitBytes > 0, "a split has a size");
  const packer = new Packer(splitBytes);
  for (const file of files) {
    const isSplittable = options.splittable && mayBeCut(file);
    const points = options.usesCutPoints ? file.cutPoints : undefined;
    if (!isSplittable) packer.add({ file, start: 0, end: file.sizeBytes });
    else if (points && isRemote(file)) cutAtPoints(file, splitBytes, packer);
    else if (file.sizeBytes > 0) cut(file, splitBytes, packer, points);
  }
  return packer.finish();
}

/**
 * Chooses the split size. It is the usual size, but less if slots would idle, and more if there
 * would be too many splits. It is then adjusted so that all slots read the same amount.
 */
function adaptedSplitBytes(files: readonly InputFile[], options: PlanOptions): number {
  const { slots, usualBytes = SPLIT_BYTES_DEFAULT } = options;
  const { splitsPerSlot = SPLITS_PER_SLOT_DEFAULT, leastBytes = LEAST_BYTES_DEFAULT } = options;
  let totalBytes = 0;
  for (const file of files) totalBytes += file.sizeBytes;
  // With splits of this size, each slot gets its `splitsPerSlot`.
  const bytesForSlots = Math.ceil(totalBytes / (splitsPerSlot * slots));
  // With smaller splits, there could be more than `SPLITS_MAX`.
  const bytesForLimit = Math.ceil((2 * totalBytes) / SPLITS_MAX);
  const bytesMax = Math.min(usualBytes, Math.max(leastBytes, bytesForSlots));
  // How many splits each slot reads. All of them are made equally large.
  const rounds = Math.max(1, Math.ceil(totalBytes / (bytesMax * slots)));
  const evenBytes = Math.max(leastBytes, Math.ceil(totalBytes / (rounds * slots)));
  return Math.max(bytesForLimit, Math.min(bytesMax, evenBytes));
}

function cut(file: InputFile, splitBytes: number, packer: Packer, points: readonly number[] = []) {
  packer.checkRoom(Math.floor(file.sizeBytes / splitBytes / TAIL_FACTOR));
  let start = 0;
  for (let even = 0; file.sizeBytes - even > splitBytes * TAIL_FACTOR;) {
    even += splitBytes;
    const distanceOf = (point: number) => Math.abs(point - even);
    const near = points.filter((it) => distanceOf(it) <= splitBytes * MOVED_SHARE_MAX);
    const [end = even] = near.sort((a, b) => distanceOf(a) - distanceOf(b));
    packer.flush();
    packer.add({ file, start, end });
    start = end;
  }
  if (start > 0) packer.flush();
  packer.add({ file, start, end: file.sizeBytes });
}

/** Cuts at the points that are nearest to the split size. */
function cutAtPoints(file: InputFile, splitBytes: number, packer: Packer): void {
  const { cutPoints = [], sizeBytes } = file;
  let start = 0;
  for (const [index, end] of cutPoints.entries()) {
    if (sizeBytes - start <= splitBytes * TAIL_FACTOR || end >= sizeBytes) break;
    const next = cutPoints[index + 1] ?? sizeBytes;
    if (end <= start || (end + next) / 2 < start + splitBytes) continue;
    packer.flush();
    packer.add({ file, start, end });
    packer.flush();
    start = end;
  }
  packer.add({ file, start, end: sizeBytes });
}

/** Adds segments to the current split while they fit, and starts a new split when they do not. */
class Packer {
  readonly #splits: Split[] = [];
  readonly #splitBytes: number;
  readonly #openingBytes: number;
  #segments: Segment[] = [];
  #sizeBytes = 0;

  constructor(splitBytes: number) {
    this.#splitBytes = splitBytes;
    this.#openingBytes = Math.min(OPENING_BYTES_MAX, Math.floor(splitBytes / 1024));
  }

  add(segment: Segment): void {
    const bytes = segment.end - segment.start;
    const count = this.#segments.length + 1;
    const weight = this.#sizeBytes + bytes + count * this.#openingBytes;
    // The cost of the first opening does not count, or a piece of exactly `splitBytes` would not
    // fit.
    if (weight - this.#openingBytes > this.#splitBytes) this.flush();
    this.#segments.push(segment);
    this.#sizeBytes += bytes;
  }

  /** Throws if this many more splits would be too many. */
  checkRoom(more: number): void {
    if (this.#splits.length + more <= SPLITS_MAX) return;
    throw usage(
      `Cannot cut the input into more than ${withCommas(SPLITS_MAX)} splits of ` +
        `${exactSizeInWords(this.#splitBytes)}. ` +
        "Raise the split size, or join small files into larger ones.",
    );
  }

  flush(): void {
    if (this.#segments.length === 0) return;
    this.checkRoom(1);
    const index = this.#splits.length;
    this.#splits.push({ index, segments: this.#segments, sizeBytes: this.#sizeBytes });
    this.#segments = [];
    this.#sizeBytes = 0;
  }

  finish(): Split[] {
    this.flush();
    return this.#splits;
  }
}
