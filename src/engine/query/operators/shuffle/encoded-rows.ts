/**
 * Some thousand consecutive rows of a sorted shuffle, of any number of groups. It copies their
 * bytes, which can be spilled as they are, or decoded as columns.
 *
 *     row   [u8 mark][u32 length][the value in the shuffle]
 */

import type { Buffer } from "node:buffer";
import { ByteViews } from "../../../../base/bytes/byte-views.ts";
import { ByteReader, ByteWriter, compareBytes } from "../../../../base/bytes/bytes.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { KIB } from "../../../../base/limits.ts";
import { code } from "../../../../kernels/generated/window-rows.ts";
import { STAGED } from "../../../../kernels/row-lists.ts";
import { currentSlotMemory } from "../../../../kernels/slot-memory.ts";
import type { GroupedSource } from "../../../shuffle/groups/group.ts";
import { PLACE_WORDS } from "../../../shuffle/record-batches.ts";
import type { Decoders } from "../batches/decoding-loops.ts";
import { type RecordDecoder, readNumber } from "../encoding/record-decoder.ts";
import type { ShuffleGroups } from "./shuffle-groups.ts";

export const BLOCK_ROWS_MAX = 8192;
export const BLOCK_BYTES: number = 256 * KIB;
const HEAD_BYTES = 5;

/** A row has the sort keys of the one before, or other ones, or is the first of its group. */
export const MARK = { peer: 0, other: 1, first: 2 } as const;

interface Functions {
  copyRows(...numbers: number[]): number;
  readonly rowsEnd: { readonly value: number };
  readonly groups: { readonly value: number };
}

export class EncodedRows {
  count = 0;
  readonly encoded: ByteWriter = new ByteWriter();
  /** After `findRows`, for each row: its mark, its map task, and where the rest begins. */
  readonly marks: Uint8Array = new Uint8Array(BLOCK_ROWS_MAX);
  readonly tasks: Int32Array = new Int32Array(BLOCK_ROWS_MAX);
  readonly values: Int32Array = new Int32Array(BLOCK_ROWS_MAX);

  get isFull(): boolean {
    return this.count === BLOCK_ROWS_MAX || this.encoded.position >= BLOCK_BYTES;
  }

  clear(): void {
    this.count = this.encoded.position = 0;
  }

  add(mark: number, bytes: Buffer, start: number, end: number): void {
    const to = this.encoded;
    const head = to.position;
    to.reserve(HEAD_BYTES);
    to.position += HEAD_BYTES;
    to.writeBytes(bytes, start, end);
    to.bytes[head] = mark;
    views.of(to.bytes).setInt32(head + 1, end - start, true);
    this.count++;
  }

  /** Adds the rows after the current one that the merge has in memory, and moves to the last. */
  addMerged(groups: ShuffleGroups): void {
    if (groups.merge === undefined) return;
    const [current, end] = groups.merge.unread;
    const kernel = currentSlotMemory()!.kernel<Functions>(code)!;
    const stop = Math.min(end, current + PLACE_WORDS * (1 + BLOCK_ROWS_MAX - this.count));
    const limit = STAGED + Math.max(0, BLOCK_BYTES - this.encoded.position);
    const count = kernel.copyRows(4 * current, 4 * stop, groups.channelBytes, STAGED, limit);
    if (count === 0) return;
    this.encoded.writeBytes(groups.merge.bytes, STAGED, kernel.rowsEnd.value);
    this.count += count;
    groups.skip(count, kernel.groups.value);
    groups.source.enterCurrentGroup();
    noteFastPath("window rows", count);
  }

  /** Takes what `encoded` of a block had. */
  reset(bytes: Buffer, start: number, end: number): void {
    this.encoded.writeBytes(bytes, start, end);
  }

  /** Called after the last row. */
  findRows(): void {
    const [reader, view] = [new ByteReader(this.encoded.bytes), views.of(this.encoded.bytes)];
    const { marks, tasks, values } = this;
    this.count = 0;
    for (let at = 0; at < this.encoded.position; at += HEAD_BYTES + view.getInt32(at + 1, true)) {
      const row = this.count++;
      marks[row] = view.getUint8(at);
      reader.position = at + HEAD_BYTES;
      tasks[row] = readNumber(reader);
      values[row] = reader.position;
    }
  }

  /** Drops all rows but one, which then continues a group. */
  keepOnly(row: number): void {
    const [{ bytes }, view] = [this.encoded, views.of(this.encoded.bytes)];
    const endOf = (start: number): number => start + HEAD_BYTES + view.getInt32(start + 1, true);
    let start = 0;
    for (let left = row; left > 0; left--) start = endOf(start);
    this.encoded.position = bytes.copy(bytes, 0, start, endOf(start));
    bytes[0] = MARK.other;
    this.count = 1;
  }
}

const views = new ByteViews();

/** Those of rows that these map tasks have written. */
export function decodersOf(tasks: Int32Array, all: readonly RecordDecoder[]): Decoders {
  const first = all[tasks[0]!]!;
  for (let i = 1; i < tasks.length; i++)
    if (all[tasks[i]!] !== first) return Array.from(tasks, (it) => all[it]!);
  return first;
}

/** Reads all groups of a channel. */
export class ChannelRows {
  readonly #groups: ShuffleGroups;
  /** That of the shuffle's next row, unless it is a peer; undefined after the last. */
  #nextMark: number | undefined = MARK.first;
  /** The latest key, if peers matter. */
  readonly #key: ByteWriter | undefined;

  /** `groups` is before the first row of the channel. */
  constructor(groups: ShuffleGroups, seesPeers: boolean) {
    this.#groups = groups;
    this.#key = seesPeers ? new ByteWriter() : undefined;
  }

  /** Adds rows until the block is full, but at least one. False if none was left. */
  read(block: EncodedRows): boolean {
    const [groups, key] = [this.#groups, this.#key];
    const [{ source }, { count }] = [groups, block];
    while (this.#nextMark !== undefined && (!block.isFull || block.count === count)) {
      if (source.next()) {
        const mark = key && hasKey(source, key) ? MARK.peer : this.#nextMark;
        block.add(mark, source.valueBytes, source.valueStart, source.valueEnd);
        block.addMerged(groups);
        if (key) keepKey(key, source);
        this.#nextMark = MARK.other;
      } else this.#nextMark = groups.nextInChannel() ? MARK.first : undefined;
    }
    return block.count > count;
  }
}

function hasKey(source: GroupedSource, key: ByteWriter): boolean {
  const { recordKeyBytes: bytes, recordKeyStart: start, recordKeyEnd: end } = source;
  return compareBytes(key.bytes, 0, key.position, bytes, start, end) === 0;
}

function keepKey(key: ByteWriter, source: GroupedSource): void {
  key.position = 0;
  key.writeBytes(source.recordKeyBytes, source.recordKeyStart, source.recordKeyEnd);
}
