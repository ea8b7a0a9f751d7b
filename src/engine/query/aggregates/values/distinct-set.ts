/**
 * Counts the different values of one group in a reduce task, within a bounded memory. It reads
 * *pieces*, which are the states of `countDistinct`:
 *
 *     piece     [section]...[0]
 *     section   [u8 form + 1][u16 count][value]...
 *     value     8 bytes; in the form `BYTES`, [u8 length][bytes]
 *
 * A set that is full is divided among files by its hashes, and each file is later counted alone.
 */

import { rowRange } from "../../../../api/batch.ts";
import { ByteViews } from "../../../../base/bytes/byte-views.ts";
import { ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { bytesOf } from "../../../../base/bytes/copy-bytes.ts";
import { hashBytes } from "../../../../base/bytes/hash.ts";
import { BatchKeyTable } from "../../../../kernels/batch-key-table.ts";
import type { AggregateContext, Spill } from "../aggregate.ts";
import { PIECE_BYTES } from "./grouped-values.ts";
import { WordSet } from "./word-set.ts";
/** Equal keys have one form: an int64, the bits of another number or of a time, or else bytes. */
export const INTEGER = 0;
export const DOUBLE = 1;
export const TIME = 2;
export const BYTES = 3;

/** Each level divides a set by so many further bits of the hash. */
const PARTITION_BITS = 3;
const LEVELS_MAX = 10;

type Room = Pick<AggregateContext, "bytes" | "openSpill" | "onAlive">;

export class DistinctSet {
  readonly #room: Room;
  readonly #level: number;
  readonly #words: (WordSet | undefined)[] = [];
  #keys = new BatchKeyTable();
  #count = 0;
  #spills: Spill[] | undefined;

  constructor(room: Room, level = 0) {
    this.#room = room;
    this.#level = level;
  }

  /** Moves past a piece. */
  add(from: ByteReader): void {
    const { bytes } = from;
    let at = from.position;
    while (bytes[at] !== 0) {
      const form = bytes[at]! - 1;
      const count = bytes[at + 1]! | (bytes[at + 2]! << 8);
      at =
        form === BYTES
          ? this.#addKeys(bytes, at + 3, count)
          : this.#addWords(form, bytes, at + 3, count);
    }
    from.position = at + 1;
    // A value takes about 32 bytes in a table.
    const isFull = 32 * this.#count + this.#keys.keys.position > this.#room.bytes;
    if (isFull && this.#level < LEVELS_MAX) this.#spill();
  }

  #addWords(form: number, bytes: Buffer, start: number, count: number): number {
    this.#words[form] ??= new WordSet();
    const set = this.#words[form];
    const end = start + 8 * count;
    this.#count -= set.count;
    set.addAll(views.of(bytes), start, end);
    this.#count += set.count;
    return end;
  }

  #addKeys(bytes: Buffer, start: number, count: number): number {
    let at = start;
    for (let i = 0; i < count; i++) {
      starts[i] = at + 1;
      at = ends[i] = at + 1 + bytes[at]!;
    }
    this.#count -= this.#keys.count;
    this.#keys.addAll({ bytes, starts, ends }, rowRange(0, count), starts);
    this.#count += this.#keys.count;
    return at;
  }

  #spill(): void {
    this.#spills ??= Array.from({ length: 1 << PARTITION_BITS }, this.#room.openSpill);
    const spills = this.#spills;
    const pieces = spills.map(() => new ByteWriter());
    const flush = (index: number): void => {
      const piece = pieces[index]!;
      piece.writeByte(0);
      spills[index]!.add(piece.bytes, 0, piece.position);
      piece.position = 0;
    };
    const put = (form: number, bytes: Uint8Array, start: number, end: number): void => {
      const hash = hashBytes(bytes, start, end);
      const index = (hash << (PARTITION_BITS * this.#level)) >>> (32 - PARTITION_BITS);
      const piece = pieces[index]!;
      writeSection(piece, form, 1);
      if (form === BYTES) piece.writeByte(end - start);
      piece.writeBytes(bytes, start, end);
      if (piece.position >= PIECE_BYTES) flush(index);
    };
    for (const [form, set] of this.#words.entries()) {
      const bytes = set && bytesOf(set.words.subarray(0, 2 * set.count));
      for (let at = 0; bytes && at < bytes.length; at += 8) put(form, bytes, at, at + 8);
    }
    const keys = this.#keys;
    for (let i = 0; i < keys.count; i++)
      put(BYTES, keys.keys.bytes, keys.startOf(i), keys.startOf(i + 1));
    for (const index of spills.keys()) flush(index);
    this.#empty();
  }

  /** Returns the number of different values. Nothing may be added before the next `clear`. */
  finish(): number {
    if (this.#spills === undefined) return this.#count;
    this.#spill();
    this.#words.length = 0;
    this.#keys = new BatchKeyTable();
    const [part, piece] = [new DistinctSet(this.#room, this.#level + 1), new ByteReader()];
    let count = 0;
    for (const spill of this.#spills) {
      try {
        for (spill.rewind(); spill.next(piece); this.#room.onAlive()) part.add(piece);
        spill.clear();
        count += part.finish();
      } finally {
        part.clear();
      }
    }
    return count;
  }

  #empty(): void {
    for (let form = 0; form < this.#words.length; form++) this.#words[form]?.clear();
    if (this.#keys.count > 0) this.#keys.clear();
    this.#count = 0;
  }

  /** It also removes its files. */
  clear(): void {
    this.#empty();
    if (this.#spills) for (const spill of this.#spills) spill.clear();
    this.#spills = undefined;
  }
}

/** Begins a section. */
export function writeSection(to: ByteWriter, form: number, count: number): void {
  to.writeByte(form + 1);
  to.writeByte(count);
  to.writeByte(count >> 8);
}

const views = new ByteViews();
/** A section of bytes has room for its values at their longest, so it has fewer than this. */
const SECTION_KEYS_MAX = PIECE_BYTES / 128;
const [starts, ends] = [new Int32Array(SECTION_KEYS_MAX), new Int32Array(SECTION_KEYS_MAX)];
