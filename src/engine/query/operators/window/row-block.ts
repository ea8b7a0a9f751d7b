/**
 * Some thousand consecutive rows of a window's shuffle, of any number of groups. It copies their
 * bytes, which can be spilled as they are, and decodes them as columns.
 *
 *     row   [u8 mark][u32 length][the value in the shuffle]
 */

import type { Buffer } from "node:buffer";
import { type Column, NO_COLUMN, rowRange, valueAt } from "../../../../api/batch.ts";
import { ByteViews } from "../../../../base/bytes/byte-views.ts";
import { ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { KIB } from "../../../../base/limits.ts";
import { code } from "../../../../kernels/generated/window-rows.ts";
import { STAGED } from "../../../../kernels/row-lists.ts";
import { currentSlotMemory } from "../../../../kernels/slot-memory.ts";
import { PLACE_WORDS } from "../../../shuffle/record-batches.ts";
import type { Getter, Picked } from "../../physical/operators.ts";
import { ColumnDecoder } from "../batches/column-decoder.ts";
import { asBatch, pickedColumns, withNested } from "../batches/columns.ts";
import { type RecordDecoder, readNumber } from "../encoding/record-decoder.ts";
import type { ShuffleGroups } from "../shuffle/shuffle-groups.ts";

export const BLOCK_ROWS_MAX = 8192;
const BLOCK_BYTES = 256 * KIB;
const HEAD_BYTES = 5;

/** A row has the sort keys of the one before, or other ones, or is the first of its group. */
export const MARK = { peer: 0, other: 1, first: 2 } as const;

interface Functions {
  copyRows(...numbers: number[]): number;
  readonly rowsEnd: { readonly value: number };
  readonly groups: { readonly value: number };
}

export class RowBlock {
  /** The number of rows in the blocks before it. */
  start = 0;
  count = 0;
  sizeBytes = 0;
  readonly marks: Uint8Array = new Uint8Array(BLOCK_ROWS_MAX);
  readonly encoded: ByteWriter = new ByteWriter();
  records: Column = NO_COLUMN;
  /** The picked values. */
  columns: readonly Column[] = [];
  readonly #decoder = new ColumnDecoder(BLOCK_ROWS_MAX);
  readonly #tasks = new Int32Array(BLOCK_ROWS_MAX);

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

  /** Called after the last row. `decoders` are by map task. */
  decode(decoders: readonly RecordDecoder[], picked: Picked): void {
    const whole = this.#columnOf(decoders);
    const batch = asBatch(whole, rowRange(0, this.count));
    const byRow = (get: Getter): Column => ({
      kind: "values",
      at: (row) => get(valueAt(whole, row)),
    });
    this.records = pickedColumns(batch, { ...picked, fields: [] })?.record ?? byRow(picked.record);
    this.columns = picked.fields.map((name, index) => {
      const cast = picked.casts?.[index];
      const [column] =
        pickedColumns(batch, { ...picked, fields: [name], casts: cast ? [cast] : [] })?.values ??
        [];
      // A cast overwrites its numbers with those of the next block.
      if (cast && column?.kind === "number")
        return { ...column, values: column.values.slice(0, this.count) };
      return column ?? byRow(picked.values[index]!);
    });
    // Once V8 takes this field for a double, Node 20 keeps failing to optimize a block's readers.
    this.sizeBytes = (this.encoded.position + 8 * this.count * withNested(whole).length) | 0;
  }

  #columnOf(decoders: readonly RecordDecoder[]): Column {
    const { bytes } = this.encoded;
    const isOne = this.#findRows(new ByteReader(bytes), decoders);
    const tasks = this.#tasks.subarray(0, this.count);
    this.#decoder.begin(bytes, rowRange(0, this.count));
    return this.#decoder.read(
      isOne ? decoders[tasks[0]!]! : Array.from(tasks, (it) => decoders[it]!),
    );
  }

  /** Returns whether all have one decoder. */
  #findRows(reader: ByteReader, decoders: readonly RecordDecoder[]): boolean {
    const [view, { cursors }, tasks] = [views.of(reader.bytes), this.#decoder, this.#tasks];
    let isOne = true;
    this.count = 0;
    for (let at = 0; at < this.encoded.position; at += HEAD_BYTES + view.getInt32(at + 1, true)) {
      const row = this.count++;
      this.marks[row] = view.getUint8(at);
      reader.position = at + HEAD_BYTES;
      tasks[row] = readNumber(reader);
      cursors[row] = reader.position;
      isOne &&= decoders[tasks[row]!] === decoders[tasks[0]!];
    }
    return isOne;
  }
}

const views = new ByteViews();
