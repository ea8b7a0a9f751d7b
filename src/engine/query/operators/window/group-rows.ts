/**
 * The rows of a window's current group, by their positions. Only those that a frame may still need
 * are in memory. A group that must be read twice spills.
 */

import { join } from "node:path";
import { KIB } from "../../../../base/limits.ts";
import { sizeInWords } from "../../../../base/wording/size.ts";
import type { Operator } from "../../physical/operators.ts";
import { type FlowTask, refusedAt } from "../flow-task.ts";
import { tableBytesOf } from "../shuffle/channel.ts";
import { KeptValues } from "../shuffle/kept-values.ts";
import type { ShuffleGroups } from "../shuffle/shuffle-groups.ts";

/** A decoded row counts as twice its encoded size and this. */
const ROW_BYTES = 80;
/** The start of a group that is read twice stays decoded. */
const DECODED_BYTES_MAX = 2048 * KIB;

export class GroupRows {
  readonly #task: FlowTask;
  readonly #window: Operator;
  readonly #kept: KeptValues;
  #groups!: ShuffleGroups;
  #source: "shuffle" | "kept" | "ended" = "ended";
  /** Rings with the rows from `#first` to `#end`. Their length is a power of two. */
  #rows: unknown[] = [undefined];
  #sizes: number[] = [0];
  #first = 0;
  #end = 0;
  #bytes = 0;

  constructor(task: FlowTask, window: Operator) {
    const { directory, fileName } = task.spec;
    this.#task = task;
    this.#window = window;
    this.#kept = new KeptValues(
      join(directory, `${fileName}.window-${window.id}`),
      tableBytesOf(task),
    );
  }

  /** With `scan`, all rows pass through that function first. */
  open(groups: ShuffleGroups, scan: ((row: unknown) => void) | undefined): void {
    this.dropBefore(this.#end);
    this.#first = this.#end = 0;
    this.#groups = groups;
    this.#source = "shuffle";
    if (scan === undefined) return;
    while (this.#bytes < DECODED_BYTES_MAX && this.has(this.#end)) scan(this.at(this.#end - 1));
    if (this.#source !== "shuffle") return;
    this.#kept.clear();
    for (const { source } = groups; groups.next(); scan(groups.read()))
      this.#kept.add(source.valueBytes, source.valueStart, source.valueEnd);
    this.#kept.rewind();
    this.#source = "kept";
  }

  /** Reads ahead to a position. False if the group is shorter. */
  has(position: number): boolean {
    const groups = this.#groups;
    while (position >= this.#end && this.#source !== "ended") {
      if (this.#source === "kept" ? this.#kept.next(groups) : groups.next()) this.#read();
      else this.#source = "ended";
    }
    return position < this.#end;
  }

  #read(): void {
    if (this.#end - this.#first === this.#rows.length) {
      // In a doubled ring, each row is in one of its two copies.
      this.#rows = this.#rows.concat(this.#rows);
      this.#sizes = this.#sizes.concat(this.#sizes);
    }
    const { value } = this.#groups;
    const slot = this.#end++ & (this.#rows.length - 1);
    this.#sizes[slot] = ROW_BYTES + 2 * (value.end - value.position);
    this.#bytes += this.#sizes[slot];
    this.#rows[slot] = this.#groups.read();
    const { memoryBytes } = this.#task.spec;
    if (this.#bytes <= memoryBytes) return;
    const message = `A frame of window() does not fit in ${sizeInWords(memoryBytes)}. Raise --memory, narrow the frame, or aggregate the records first.`;
    throw refusedAt(this.#window.site, message);
  }

  at(position: number): unknown {
    return this.#rows[position & (this.#rows.length - 1)];
  }

  dropBefore(position: number): void {
    for (; this.#first < position; this.#first++) {
      const slot = this.#first & (this.#rows.length - 1);
      this.#bytes -= this.#sizes[slot]!;
      this.#rows[slot] = undefined;
    }
  }

  close(): void {
    this.#kept.clear();
  }
}
