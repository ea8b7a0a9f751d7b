/**
 * The side of a join that each slot has whole: its records, encoded, in a list for each key. Each
 * match gets objects of its own.
 */

import type { Site } from "../../api/dataset/nodes.ts";
import { ByteReader, ByteWriter } from "../../base/bytes/bytes.ts";
import { compiled } from "../../base/compiled.ts";
import { grown, KeyTable } from "./encoding/key-table.ts";
import { writeOrderedKey } from "./encoding/keys.ts";
import { RecordDecoder } from "./encoding/record-decoder.ts";
import { RecordEncoder } from "./encoding/record-encoder.ts";

/** What `firstOf` gives for a key that no record has, and for one with a missing part. */
export const NO_MATCH = -1;
const NO_KEY = -2;
/** The records of a side up to this size are also kept as objects, which are quick to copy. */
const DECODED_BYTES_MAX = 2 * 1024 * 1024;

export class JoinTable {
  /** The types of its keys; see `typesOfKey`. */
  types = 0;
  readonly #key = new ByteWriter();
  readonly #keys = new KeyTable();
  /** For each key of `#keys`: its last record. */
  #lasts = new Int32Array(256);
  /** The keys that are 32-bit integers, as a hash table: [key][its last record + 1]. */
  #slots = new Int32Array(256);
  #integers = 0;
  /** For each record: where its bytes begin, and the next record of its key. */
  #records = new Int32Array(256);
  #count = 0;
  readonly #bytes = new ByteWriter();
  readonly #reader = new ByteReader();
  readonly #encoder = new RecordEncoder();
  readonly #decoder = new RecordDecoder(this.#encoder.shapes);
  /** By record: one that has no objects in it; null for any other. */
  #decoded: (object | null | undefined)[] | undefined;
  readonly #copy: (record: object) => object;

  /** The id gives each join a function of its own, in which V8 sees one shape. */
  constructor(id: number) {
    this.#copy = compiled(["record"], `return { ...record }; // ${id}`) ?? ((it) => ({ ...it }));
  }

  /** False if the key is missing, so that nothing can match the record. */
  add(key: unknown, record: unknown, site: Site): boolean {
    const index = this.#count;
    let last = -1;
    if (isInteger(key)) {
      const slot = this.#slotOf(key);
      last = this.#slots[slot + 1]! - 1;
      this.#slots[slot] = key;
      this.#slots[slot + 1] = index + 1;
      if (last === -1 && ++this.#integers * 5 > this.#slots.length) this.#grow();
    } else {
      if (!this.#writeKey(key, site)) return false;
      const { count } = this.#keys;
      const number = this.#keys.add(this.#key.bytes, this.#key.position);
      this.#lasts = grown(this.#lasts, number + 1);
      if (number < count) last = this.#lasts[number]!;
      this.#lasts[number] = index;
    }
    this.#records = grown(this.#records, 2 * ++this.#count);
    const records = this.#records;
    records[2 * index] = this.#bytes.position;
    // The last record of a key points to its first, as a negative number.
    records[2 * index + 1] = last === -1 ? ~index : records[2 * last + 1]!;
    if (last !== -1) records[2 * last + 1] = index;
    this.#encoder.write(this.#bytes, record, site);
    return true;
  }

  /** The first record with this key; a negative number if there is none. */
  firstOf(key: unknown, site: Site): number {
    let last: number;
    if (isInteger(key)) last = this.#slots[this.#slotOf(key) + 1]! - 1;
    else if (!this.#writeKey(key, site)) return NO_KEY;
    else {
      const number = this.#keys.find(this.#key.bytes, this.#key.position);
      last = number === -1 ? -1 : this.#lasts[number]!;
    }
    return last === -1 ? NO_MATCH : ~this.#records[2 * last + 1]!;
  }

  /** The next record with the same key, or -1. */
  after(index: number): number {
    return Math.max(-1, this.#records[2 * index + 1]!);
  }

  record(index: number): unknown {
    const known = this.#decoded?.[index];
    if (known) return this.#copy(known);
    this.#reader.reset(this.#bytes.bytes, this.#records[2 * index]!, this.#bytes.position);
    const record = this.#decoder.read(this.#reader);
    if (known === null || this.#bytes.position > DECODED_BYTES_MAX) return record;
    this.#decoded ??= new Array<undefined>(this.#count).fill(undefined);
    this.#decoded[index] = isFlat(record) ? record : null;
    return isFlat(record) ? this.#copy(record) : record;
  }

  #writeKey(key: unknown, site: Site): boolean {
    this.#key.position = 0;
    return writeOrderedKey(this.#key, key, site);
  }

  #slotOf(key: number): number {
    const slots = this.#slots;
    const mask = slots.length - 2;
    let slot = (Math.imul(key, 0x9e3779b1) >>> Math.clz32(mask)) & mask;
    while (slots[slot + 1] !== 0 && slots[slot] !== key) slot = (slot + 2) & mask;
    return slot;
  }

  #grow(): void {
    const old = this.#slots;
    this.#slots = new Int32Array(2 * old.length);
    for (let from = 0; from < old.length; from += 2) {
      if (old[from + 1] === 0) continue;
      const slot = this.#slotOf(old[from]!);
      this.#slots[slot] = old[from]!;
      this.#slots[slot + 1] = old[from + 1]!;
    }
  }
}

function isInteger(key: unknown): key is number {
  return typeof key === "number" && (key | 0) === key;
}

function isFlat(record: unknown): record is object {
  if (record === null || record === undefined) return false;
  const isPlain = Object.getPrototypeOf(record) === Object.prototype;
  return isPlain && Object.values(record).every((it) => typeof it !== "object" || it === null);
}
