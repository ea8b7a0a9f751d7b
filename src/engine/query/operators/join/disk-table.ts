/**
 * The build side of a broadcast join that does not fit in the slot's memory: a hash table in a file.
 * Memory has only the offsets of its buckets and a Bloom filter, so a match costs one read. A
 * bucket has its entries in the order of their rows, and so the join gives what it gives in memory.
 *
 *     entry   [u32 length][i32 hash][u32 length of the key][key][record]
 */

import { closeSync, openSync, readSync, rmSync, writeFileSync } from "node:fs";
import { type Column, valueAt } from "../../../../api/batch.ts";
import type { Site } from "../../../../api/dataset/nodes.ts";
import { assert } from "../../../../base/assert.ts";
import { ByteReader, ByteWriter, compareBytes } from "../../../../base/bytes/bytes.ts";
import { KIB } from "../../../../base/limits.ts";
import type { ProgressCells } from "../../../task/progress.ts";
import { RecordDecoder } from "../encoding/record-decoder.ts";
import { RecordEncoder } from "../encoding/record-encoder.ts";
import { refusedAt } from "../flow-task.ts";
import { KeptValues } from "../shuffle/kept-values.ts";
import { INTEGER, type JoinKeys } from "./join-keys.ts";

const HEADER_BYTES = 12;
const BUCKETS_MAX = 2 ** 18;
const READ_BYTES = 64 * KIB;
const FILE_BYTES_MAX = 2 ** 32 - 1;
const TOO_LARGE =
  "The hash table of this join exceeds 4 GB. Join on shorter keys, or select() fewer fields.";

/** A thread keeps a table for later tasks, and drops it without notice. Its file has no name. */
const openFiles = new FinalizationRegistry<number>(closeSync);

export class DiskTable {
  /** The types of its keys; see `typesOfKey`. */
  types = 0;
  sizeBytes = 0;
  readonly #path: string;
  /** Where each bucket begins, and where the last one ends. Before `finish`, their sizes. */
  readonly #starts: Uint32Array;
  readonly #mask: number;
  /** One bit for each key, among at least eight times as many. */
  readonly #hints: Uint8Array;
  readonly #unsorted: KeptValues;
  readonly #encoder = new RecordEncoder();
  readonly #decoder = new RecordDecoder(this.#encoder.shapes);
  readonly #reader = new ByteReader();
  /** The entry that is being added, or the key of the latest lookup. */
  readonly #bytes = new ByteWriter();
  #file = -1;
  #hash = 0;
  #bucketEnd = 0;
  /** It has the bytes [#blockStart, #blockEnd) of the file. */
  #block = Buffer.allocUnsafe(READ_BYTES);
  #blockStart = 0;
  #blockEnd = 0;

  constructor(path: string, records: number) {
    this.#path = path;
    this.#mask = Math.min(BUCKETS_MAX, 2 ** (32 - Math.clz32(records))) - 1;
    this.#starts = new Uint32Array(this.#mask + 2);
    this.#hints = new Uint8Array(2 ** (32 - Math.clz32(records)));
    this.#unsorted = new KeptValues(`${path}-unsorted`, 0);
  }

  add(keys: JoinKeys, records: Column, rows: Int32Array, site: Site): void {
    const entry = this.#bytes;
    this.types |= keys.allTypes;
    for (const row of rows) {
      if (keys.forms[row]! < INTEGER) continue;
      const hash = keys.hashAt(row) | 0;
      entry.position = 0;
      entry.reserve(HEADER_BYTES);
      entry.position = HEADER_BYTES;
      keys.writeTo(entry, row);
      entry.bytes.writeInt32LE(hash, 4);
      entry.bytes.writeUInt32LE(entry.position - HEADER_BYTES, 8);
      this.#encoder.write(entry, valueAt(records, row), site);
      entry.bytes.writeUInt32LE(entry.position, 0);
      this.sizeBytes += entry.position;
      if (this.sizeBytes > FILE_BYTES_MAX) throw refusedAt(site, TOO_LARGE);
      this.#starts[(hash & this.#mask) + 1]! += entry.position;
      this.#hints[(hash >>> 3) & (this.#hints.length - 1)]! |= 1 << (hash & 7);
      this.#unsorted.add(entry.bytes, 0, entry.position);
    }
  }

  /** A counting sort by bucket. Each pass over all entries writes the next `bytesMax` of the file. */
  async finish(bytesMax: number, progress: ProgressCells): Promise<void> {
    const [starts, unsorted, entry] = [this.#starts, this.#unsorted, this.#reader];
    for (let bucket = 1; bucket < starts.length; bucket++) starts[bucket]! += starts[bucket - 1]!;
    const total = starts.at(-1)!;
    const piece = Buffer.allocUnsafe(Math.min(total, Math.floor(bytesMax)));
    this.#file = openSync(this.#path, "w+");
    openFiles.register(this, this.#file);
    rmSync(this.#path);
    for (let first = 0; first < total; first += piece.length) {
      const places = starts.slice();
      for (unsorted.rewind(); unsorted.next(entry);) {
        const { bytes, position, end } = entry;
        const bucket = bytes.readInt32LE(position + 4) & this.#mask;
        const at = places[bucket]! - first;
        places[bucket]! += end - position;
        if (at < piece.length && at + end - position > 0)
          bytes.copy(piece, Math.max(0, at), position - Math.min(0, at), end);
        if (progress.pacer?.isDue()) await progress.pacer.pause();
      }
      writeFileSync(this.#file, piece.subarray(0, total - first));
      progress.showAlive();
    }
  }

  /** Called after `finish`, or after an error. */
  removeUnsorted(): void {
    this.#unsorted.clear();
  }

  /** The first match of the key in row 0, or -1. */
  first(key: JoinKeys): number {
    if (key.forms[0]! < INTEGER) return -1;
    this.#hash = key.hashAt(0) | 0;
    const hints = this.#hints[(this.#hash >>> 3) & (this.#hints.length - 1)]!;
    if ((hints & (1 << (this.#hash & 7))) === 0) return -1;
    this.#bytes.position = 0;
    key.writeTo(this.#bytes, 0);
    const bucket = this.#hash & this.#mask;
    this.#bucketEnd = this.#starts[bucket + 1]!;
    return this.#find(this.#starts[bucket]!);
  }

  /** The next match of the latest key, or -1. */
  after(match: number): number {
    const at = this.#load(match);
    return this.#find(match + this.#block.readUInt32LE(at));
  }

  recordAt(match: number): unknown {
    const at = this.#load(match);
    const block = this.#block;
    const start = at + HEADER_BYTES + block.readUInt32LE(at + 8);
    this.#reader.reset(block, start, at + block.readUInt32LE(at));
    return this.#decoder.read(this.#reader);
  }

  #find(from: number): number {
    const { bytes, position } = this.#bytes;
    for (let offset = from; offset < this.#bucketEnd;) {
      const at = this.#load(offset);
      const block = this.#block;
      if (block.readInt32LE(at + 4) === this.#hash) {
        const end = at + HEADER_BYTES + block.readUInt32LE(at + 8);
        if (compareBytes(block, at + HEADER_BYTES, end, bytes, 0, position) === 0) return offset;
      }
      offset += block.readUInt32LE(at);
    }
    return -1;
  }

  /** Returns the index in `#block` of the entry at this offset. */
  #load(offset: number): number {
    if (offset < this.#blockStart || offset + HEADER_BYTES > this.#blockEnd) this.#read(offset, 0);
    const length = this.#block.readUInt32LE(offset - this.#blockStart);
    if (offset + length > this.#blockEnd) this.#read(offset, length);
    return offset - this.#blockStart;
  }

  #read(offset: number, bytesMin: number): void {
    const length = Math.max(bytesMin, Math.min(READ_BYTES, this.#bucketEnd - offset));
    if (length > this.#block.length) this.#block = Buffer.allocUnsafe(length);
    const read = readSync(this.#file, this.#block, 0, length, offset);
    assert(read === length, "a file without a name keeps its length");
    this.#blockStart = offset;
    this.#blockEnd = offset + length;
  }
}
