/**
 * The rows of a window's current group, by their positions. Only the blocks that a frame may still
 * need are in memory. A large group that must be read twice spills.
 */

import { join } from "node:path";
import { valueAt } from "../../../../api/batch.ts";
import { MIB } from "../../../../base/limits.ts";
import { sizeInWords } from "../../../../base/wording/size.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { type FlowTask, refusedAt } from "../flow-task.ts";
import { tableBytesOf } from "../shuffle/channel.ts";
import { ChannelRows, MARK } from "../shuffle/encoded-rows.ts";
import { KeptValues } from "../shuffle/kept-values.ts";
import type { ShuffleGroups } from "../shuffle/shuffle-groups.ts";
import { RowBlock } from "./row-block.ts";

/** The start of a group that is read twice stays decoded. */
const DECODED_BYTES_MAX = 4 * MIB;
const SPARE_BLOCKS_MAX = 2;

export class GroupRows {
  /** The number of rows in the groups before. */
  start = 0;
  readonly #task: FlowTask;
  readonly #window: OperatorOf<"window">;
  readonly #groups: ShuffleGroups;
  readonly #kept: KeptValues;
  /** How many blocks are still to be read from there. */
  #keptCount = 0;
  readonly #rows: ChannelRows;
  readonly #blocks: RowBlock[] = [];
  readonly #spare: RowBlock[] = [];
  /** The block that was last asked for. */
  #latest = new RowBlock();
  #bytes = 0;
  /** The number of rows that were loaded. */
  #end = 0;
  /** How many rows the group is known to have, and whether these are all. */
  #length = 0;
  #isWhole = false;

  /** `groups` is before the first row of the channel. */
  constructor(task: FlowTask, window: OperatorOf<"window">, groups: ShuffleGroups) {
    const { directory, fileName } = task.spec;
    this.#task = task;
    this.#window = window;
    this.#groups = groups;
    this.#kept = new KeptValues(
      join(directory, `${fileName}.window-${window.id}`),
      tableBytesOf(task),
    );
    const seesPeers = window.measures.some(({ frame = "" }) => /rank|peers/i.test(frame));
    this.#rows = new ChannelRows(groups, seesPeers);
  }

  /** Begins the group whose first row has this number. */
  open(start: number): void {
    this.start = start;
    this.#length = 1;
    this.#isWhole = false;
  }

  /** Calls `visit` for each position of the group, during which it may read that row. */
  scan(visit: (position: number) => void): void {
    let [at, held] = [0, 0];
    for (; this.has(at); at++) {
      const last = this.#blocks[this.#blocks.length - 1]!;
      if (
        this.start + at === last.start &&
        at > 0 &&
        (held > 0 || this.#bytes > DECODED_BYTES_MAX)
      ) {
        if (held === 0) this.#kept.clear();
        held ||= at;
        this.#spillFrom(this.start + held, 1);
      }
      visit(at);
    }
    if (held === 0) return;
    this.#spillFrom(this.start + held, 0);
    this.#kept.rewind();
    this.#keptCount = this.#kept.count;
    this.#end = this.start + held;
    this.#length = held;
    this.#isWhole = false;
  }

  /** Spills the blocks from this row on, but for so many at the end. */
  #spillFrom(row: number, left: number): void {
    const first = this.#blocks.findIndex(({ start }) => start >= row);
    for (const block of this.#blocks.splice(first, this.#blocks.length - left - first)) {
      this.#kept.add(block.encoded.bytes, 0, block.encoded.position);
      this.#task.context.task.SPILLED_RECORDS += block.count;
      this.#release(block);
    }
  }

  /** Reads ahead to a position. False if the group is shorter. */
  has(position: number): boolean {
    while (position >= this.#length && !this.#isWhole) this.#extend();
    return position < this.#length;
  }

  #extend(): void {
    const next = this.start + this.#length;
    this.#isWhole = next === this.#end && !this.#load();
    if (this.#isWhole) return;
    const { start, count, marks } = this.blockAt(this.#length);
    let row = next - start;
    while (row < count && marks[row] !== MARK.first) row++;
    this.#isWhole = row < count;
    this.#length = start + row - this.start;
  }

  /** The block with the row of this number; undefined after the last. */
  blockFrom(row: number): RowBlock | undefined {
    return row < this.#end || this.#load() ? this.blockAt(row - this.start) : undefined;
  }

  blockAt(position: number): RowBlock {
    const row = this.start + position;
    const { start, count } = this.#latest;
    if (row < start || row >= start + count) this.#latest = this.#search(row);
    return this.#latest;
  }

  #search(row: number): RowBlock {
    let low = 0;
    for (let high = this.#blocks.length - 1; low < high;) {
      const middle = (low + high + 1) >> 1;
      if (this.#blocks[middle]!.start <= row) low = middle;
      else high = middle - 1;
    }
    return this.#blocks[low]!;
  }

  /** The picked value with this index. */
  valueAt(index: number, position: number): unknown {
    const { columns, start } = this.blockAt(position);
    return valueAt(columns[index]!, this.start + position - start);
  }

  /** Whether a row has the sort keys of the one before. */
  isPeer(position: number): boolean {
    const { marks, start } = this.blockAt(position);
    return marks[this.start + position - start] === MARK.peer;
  }

  #load(): boolean {
    const block = this.#spare.pop() ?? new RowBlock();
    if (this.#keptCount > 0 && this.#kept.next(block)) this.#keptCount--;
    else this.#rows.read(block);
    this.#task.progress.showAlive();
    if (block.encoded.position === 0) return false;
    block.decode(this.#groups.decoders, this.#window.picked);
    block.start = this.#end;
    this.#end += block.count;
    this.#blocks.push(block);
    this.#bytes += block.sizeBytes;
    const { memoryBytes } = this.#task.spec;
    // Even the narrowest frame may need three blocks.
    if (this.#bytes <= memoryBytes || this.#blocks.length <= 3) return true;
    const message = `A frame of window() does not fit in ${sizeInWords(memoryBytes)}. Raise --memory, narrow the frame, or aggregate the records first.`;
    throw refusedAt(this.#window.site, message);
  }

  /** Lets go of the blocks that end before this position. */
  dropBefore(position: number): void {
    const blocks = this.#blocks;
    this.#length = Math.max(this.#length, position);
    while (blocks[0] && blocks[0].start + blocks[0].count <= this.start + position)
      this.#release(blocks.shift()!);
  }

  #release(block: RowBlock): void {
    this.#bytes -= block.sizeBytes;
    block.clear();
    if (this.#spare.length < SPARE_BLOCKS_MAX) this.#spare.push(block);
  }

  close(): void {
    this.#kept.clear();
  }
}
