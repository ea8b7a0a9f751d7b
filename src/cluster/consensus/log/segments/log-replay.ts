/**
 * Rebuilds the log from the records of its segments, and distinguishes a torn tail from lost data.
 *
 * The problem. A crash during a write leaves invalid bytes at the end of the log. So does a disk
 * that loses a sector there. In the first case, the bytes must be removed, because those entries
 * were never acknowledged. In the second case, the loss must be reported, because the entries were
 * acknowledged, and others may rely on them ("Protocol-Aware Recovery", FAST'18, 2.3 and 3.3.3).
 *
 * The solution is the *frontier*: an offset before which everything is known to have been durable.
 * A batch is written only after the fsync of the previous batch has returned, and every record says
 * how far the file was durable when the record was created. So the frontier is the highest of these
 * offsets:
 *
 * - the `durableTo` offset of any valid record of the file, even a record after the damage;
 * - the *mark*, an offset that state-file.ts stores after each fsync: only it covers the last
 *   batch;
 * - the segment's end offset, which the next segment's header stores once this segment is durable.
 *
 * Damage before the frontier is lost data. After the frontier there is at most one batch, and a
 * crash may leave any of its sectors. The valid records at its start are kept, because they may
 * have been acknowledged after all: the process may have lost power before its mark was on the
 * disk. The rest is removed.
 *
 * This cannot detect one case: the last batch was acknowledged, the power failed before its mark
 * was durable, and the batch was damaged as well.
 *
 * Lost entries are not always needed. After the damage, the log continues with the next valid
 * record, which contains its own index. If a snapshot contains all entries before that, nothing is
 * missing (assess-folder.ts).
 */

import { logIndex, term } from "../../../../base/ids.ts";
import type { LogEntry } from "../../raft/log/log-entry.ts";
import { segmentName } from "../file-names.ts";
import type { Fault } from "../folder-condition.ts";
import type { Mark } from "../state-file.ts";
import type { LogBase } from "./segment-header.ts";
import type { Found, SegmentScan } from "./segment-scan.ts";

/** The end of the last segment. */
export interface LogTail {
  readonly segment: number;
  /** Everything before this offset was durable. */
  readonly frontier: number;
  /** The end of the last valid record. Everything after it must be removed. */
  readonly end: number;
  readonly tornBytes: number;
}

export class LogReplay {
  readonly faults: Fault[] = [];
  base: LogBase = { index: 0, term: 0 };
  entries: LogEntry[] = [];
  /** Entries are lost, and no later record has shown yet where the log continues. */
  isLost = false;
  tail: LogTail | undefined;
  #file = "";

  /** Replays the segments of the current log, in their order. */
  constructor(segments: readonly SegmentScan[], mark: Mark | undefined) {
    for (const [i, segment] of segments.entries()) {
      this.#file = segmentName(segment.sequence);
      this.#begin(segment, segments[i - 1]);
      const marked = mark?.segment === segment.sequence ? mark.offset : 0;
      const next = segments[i + 1];
      const previous = next?.header?.previous;
      const endByNext = previous?.sequence === segment.sequence ? previous.endOffset : 0;
      const frontier = Math.max(segment.durableTo, marked, endByNext);
      const end = this.#replay(segment.found, frontier);
      if (next === undefined) this.tail = tailOf(segment, frontier, end);
    }
  }

  get lastIndex(): number {
    return this.base.index + this.entries.length;
  }

  /** The term of an entry. For the base, only if it is known. */
  termAt(index: number): number | undefined {
    if (index === this.base.index) return this.base.term;
    return this.entries[index - this.base.index - 1]?.term;
  }

  #begin({ header }: SegmentScan, before: SegmentScan | undefined): void {
    if (header === undefined) {
      this.#lose("has no readable header");
      return;
    }
    const { base } = header;
    if (before !== undefined && !this.isLost && this.lastIndex !== base.index) {
      this.#lose("does not begin where the segment before it ends");
    }
    if (before === undefined || this.isLost) this.#restart(base);
  }

  /**
   * Replays the records of a segment up to a torn tail. Returns where the last valid record ends.
   */
  #replay(found: readonly Found[], frontier: number): number {
    let end = 0;
    for (const { offset, end: itsEnd, record } of found) {
      if (record !== undefined) {
        this.#apply(record);
        end = itsEnd;
      } else if (offset < frontier) {
        this.#lose(`is damaged from byte ${offset} to ${itsEnd}`);
      } else break;
    }
    // The scan takes zeros for free space, so lost bytes that read as zeros are found here.
    if (end < frontier && !this.isLost) this.#lose(`has lost bytes ${end} to ${frontier}`);
    return end;
  }

  #apply({ header, payload }: NonNullable<Found["record"]>): void {
    const { kind, index } = header;
    switch (kind) {
      case "segment":
        return;
      case "truncate":
        this.#truncate(index);
        return;
      case "command":
      case "membership":
      case "no-op":
        this.#append({ index: logIndex(index), term: term(header.term), kind, data: payload });
        return;
      case "page":
        this.#lose("contains a record of a type that is not allowed in a log");
    }
  }

  #append(entry: LogEntry): void {
    const { index } = entry;
    if (!this.isLost && index !== this.lastIndex + 1) {
      this.#lose(`has entry ${index} after entry ${this.lastIndex}`);
    }
    if (this.isLost) this.#restart({ index: index - 1, term: undefined });
    this.entries.push(entry);
  }

  #truncate(from: number): void {
    if (this.isLost || from <= this.base.index) this.#restart({ index: from - 1, term: undefined });
    else this.entries.length = Math.min(this.entries.length, from - this.base.index - 1);
  }

  #restart(base: LogBase): void {
    this.base = base;
    this.entries = [];
    this.isLost = false;
  }

  #lose(what: string): void {
    if (!this.isLost) this.faults.push({ file: this.#file, what });
    this.isLost = true;
  }
}

function tailOf({ sequence, found }: SegmentScan, frontier: number, end: number): LogTail {
  const tornBytes = Math.max(0, (found.at(-1)?.end ?? 0) - Math.max(end, frontier));
  return { segment: sequence, frontier, end, tornBytes };
}
