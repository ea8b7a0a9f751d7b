/**
 * Holds back the records that are among the best of their groups so far, and drops those that
 * later ones beat. In a log, each record is the latest of its group when it comes, so all would be
 * shuffled otherwise. `kernels/assembly/choices.ts` has their layout.
 *
 * What always holds: the others are sent in order, before the table of groups is emptied.
 */

import { noteFastPath } from "../../../../base/fast-paths.ts";
import { code } from "../../../../kernels/generated/choices.ts";
import { ENTRY_HEAD_BYTES } from "../../../../kernels/group-table.ts";
import { LIST, SLICE_ROWS, SLOTS, SLOTS_BYTES } from "../../../../kernels/row-lists.ts";
import type { MemoryArea } from "../../../../kernels/slot-memory.ts";
import type { RowBytes } from "../batches/row-bytes.ts";
import type { ChannelWriter } from "./shuffle-writer.ts";

type Functions = Record<"hold" | "dropBeaten" | "release", (...numbers: number[]) => number> & {
  readonly released: { readonly value: number };
};

/** The most that a slice of rows adds. */
const SLICE_BYTES = SLOTS_BYTES + 32 * SLICE_ROWS;
/** Records are sifted whenever they have grown by this factor, so that few touch little memory. */
const GROWTH = 3;

export class Candidates {
  readonly #rows: RowBytes;
  readonly #writer: ChannelWriter;
  readonly #functions: Functions;
  readonly #room: MemoryArea;
  #end: number;
  #siftedBytes = 0;

  constructor(rows: RowBytes, writer: ChannelWriter, room: MemoryArea) {
    this.#rows = rows;
    this.#writer = writer;
    this.#functions = rows.memory.kernel<Functions>(code)!;
    this.#room = room;
    this.#end = room.start;
  }

  /** For a slice. It may overwrite the lists and the slots. */
  makeRoom(): void {
    const { start, end } = this.#room;
    const bytesMax = end - start - SLICE_BYTES;
    if (this.#end - start < Math.min(bytesMax, GROWTH * this.#siftedBytes + SLICE_BYTES)) return;
    this.#end = this.#functions.dropBeaten(start, this.#end);
    this.#siftedBytes = this.#end - start;
    if (2 * this.#siftedBytes > bytesMax) this.send();
  }

  /** Takes the records that were just written for the rows which `best` has chosen. */
  hold(count: number, values: number, sign: number): void {
    noteFastPath("candidates", count);
    const chosen = [LIST.entries, ENTRY_HEAD_BYTES, LIST.chosen, values, sign];
    this.#end = this.#functions.hold(count, ...chosen, LIST.starts, SLICE_ROWS, this.#end);
  }

  send(): void {
    const [functions, { start }] = [this.#functions, this.#room];
    if (this.#end === start) return;
    const end = functions.dropBeaten(start, this.#end);
    for (let at = start; at < end; at = functions.released.value) {
      const count = functions.release(at, end, SLOTS, SLOTS + SLOTS_BYTES, LIST.starts, SLICE_ROWS);
      this.#writer.sendRows(this.#rows, count);
    }
    this.#end = start;
    this.#siftedBytes = 0;
  }
}
