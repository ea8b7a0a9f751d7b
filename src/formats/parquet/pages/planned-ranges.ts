/**
 * Fetches the column chunks of a remote file with few requests. The footer says which bytes a
 * reader will need. Neighbouring chunks are coalesced into one range, also across row groups, and
 * the ranges of the next groups are fetched ahead.
 *
 * What always holds: memory holds the ranges of the current group, and `AHEAD_BYTES` more. A read
 * outside the plan goes to the file, so the plan never changes a result.
 */

import { setMaxListeners } from "node:events";
import { KIB, MIB } from "../../../base/limits.ts";
import type { FileBytes } from "./chunk-pages.ts";

/** Downloading a gap of this size costs less than another request. */
const GAP_BYTES_MAX = 32 * KIB;
const RANGE_BYTES_MAX = 8 * MIB;
const AHEAD_BYTES = 16 * MIB;
const AHEAD_RANGES = 8;

/** The bytes [start, end), and the rows [firstRow, endRow) that need them. */
export interface Extent {
  readonly start: number;
  readonly end: number;
  readonly firstRow: number;
  readonly endRow: number;
}

interface Range extends Extent {
  fetching?: Promise<Buffer>;
  bytes?: Buffer;
}

/** The ranges of a group in which a reader has stopped. The thread's next split may go on there. */
let leftOver: { readonly file: FileBytes; readonly ranges: readonly Range[] } | undefined;
let leftOverTimer: NodeJS.Timeout | undefined;
const LEFT_OVER_MS = 10_000;

function dropLeftOver(): void {
  clearTimeout(leftOverTimer);
  leftOver = undefined;
}

export class PlannedRanges implements FileBytes {
  readonly sizeBytes: number;
  readonly seekBytes = 256 * KIB;
  readonly #file: FileBytes;
  readonly #closing = new AbortController();
  /** The ranges of the current group, and those of later groups with the next one last. */
  #current: Range[];
  readonly #later: Range[];
  #hasEntered = false;

  /** `extents` are in the order of their rows, and within a group in that of their bytes. */
  constructor(file: FileBytes, extents: readonly Extent[]) {
    this.sizeBytes = file.sizeBytes;
    this.#file = file;
    setMaxListeners(0, this.#closing.signal);
    const kept = leftOver?.file === file ? leftOver.ranges : [];
    dropLeftOver();
    this.#current = kept.filter((range) => extents.some((extent) => covers(range, extent)));
    const missing = extents.filter((extent) => !kept.some((range) => covers(range, extent)));
    this.#later = coalesced(missing).reverse();
  }

  /** Moves on to the group that begins with this row. */
  enter(row: number): void {
    const later = this.#later;
    while (later.length > 0 && later.at(-1)!.firstRow <= row) this.#current.push(later.pop()!);
    this.#current = this.#current.filter(({ endRow }) => endRow > row);
    // A reader that wants only a few rows never gets to a second group.
    let budget = this.#hasEntered ? AHEAD_BYTES : 0;
    this.#hasEntered = true;
    for (const range of later.slice(-AHEAD_RANGES).reverse()) {
      budget -= range.end - range.start;
      // The read that needs the range reports its failure.
      if (budget >= 0) this.#fetch(range).catch(() => undefined);
    }
  }

  async read(target: Buffer, start: number): Promise<void> {
    const wanted = { start, end: start + target.length };
    const range = this.#current.find((each) => covers(each, wanted));
    if (range === undefined) await this.#file.read(target, start, this.#closing.signal);
    else (await this.#fetch(range)).copy(target, 0, start - range.start);
  }

  close(): void {
    this.#closing.abort();
    const ranges = this.#current.filter(({ bytes }) => bytes !== undefined);
    dropLeftOver();
    leftOver = { file: this.#file, ranges };
    leftOverTimer = setTimeout(dropLeftOver, LEFT_OVER_MS).unref();
  }

  #fetch(range: Range): Promise<Buffer> {
    range.fetching ??= (async () => {
      const bytes = Buffer.allocUnsafe(range.end - range.start);
      await this.#file.read(bytes, range.start, this.#closing.signal);
      range.bytes = bytes;
      return bytes;
    })();
    return range.fetching;
  }
}

function covers(range: Extent, { start, end }: Pick<Extent, "start" | "end">): boolean {
  return range.start <= start && end <= range.end;
}

function coalesced(extents: readonly Extent[]): Range[] {
  const ranges: Range[] = [];
  for (const extent of extents) {
    const { start, end, endRow } = extent;
    const last = ranges.at(-1);
    const isNear = last !== undefined && start >= last.start && start - last.end <= GAP_BYTES_MAX;
    if (isNear && end - last.start <= RANGE_BYTES_MAX) {
      ranges[ranges.length - 1] = { ...last, end: Math.max(end, last.end), endRow };
    } else ranges.push({ ...extent });
  }
  return ranges;
}
