/** The store of booleans. A chunk has a byte for each: its index in `FLAGS`. */

import {
  BATCH_ROWS_MAX,
  type Column,
  columnOfFlags,
  FLAGS,
  rowRange,
} from "../../../../api/batch.ts";
import type { ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { sharedCopy } from "../../../../base/bytes/cross-thread.ts";
import { grown } from "../../../../base/bytes/key-table.ts";
import { gatherInts } from "../batches/gather.ts";
import type { Store } from "./store.ts";
import { scatterInts } from "./store.ts";

export class FlagStore implements Store {
  readonly layout = "flag";
  #flags: Int32Array = new Int32Array(16);
  #gathered: Int32Array | undefined;

  add(value: unknown, length: number): boolean {
    const flag = FLAGS.indexOf(value as boolean);
    this.#flags = grown(this.#flags, length + 1);
    this.#flags[length] = flag;
    return flag >= 0;
  }

  append(column: Column, rows: Int32Array, length: number): boolean {
    const from = column.kind === "values" ? column.flags : undefined;
    if (from === undefined) return false;
    this.#flags = grown(this.#flags, length + rows.length);
    gatherInts(from, rows, rowRange(0, rows.length), this.#flags.subarray(length));
    return true;
  }

  at(index: number): unknown {
    return FLAGS[this.#flags[index]!];
  }

  slice(start: number, end: number): Column {
    return columnOfFlags(this.#flags.subarray(start, end));
  }

  gather(indices: Int32Array, rows: Int32Array): Column {
    this.#gathered ??= new Int32Array(BATCH_ROWS_MAX);
    gatherInts(this.#flags, indices, rows, this.#gathered);
    return columnOfFlags(this.#gathered);
  }

  scatter(targets: Int32Array): void {
    scatterInts(this.#flags, targets);
  }

  share(length: number): Int32Array {
    return sharedCopy(this.#flags.subarray(0, length));
  }

  adopt(flags: Int32Array): void {
    this.#flags = flags;
  }

  encode(start: number, end: number, to: ByteWriter): void {
    to.reserve(end - start);
    to.bytes.set(this.#flags.subarray(start, end), to.position);
    to.position += end - start;
  }

  decode(from: ByteReader, count: number): void {
    this.#flags = grown(this.#flags, count);
    this.#flags.set(from.bytes.subarray(from.position, from.position + count));
    from.position += count;
  }
}
