/**
 * The side of a join that each slot has whole: its rows as they were stored, in a list for each
 * key. Each match gets objects of its own. The table serves all tasks of a thread, so it is not in
 * the slot's memory, which belongs to one attempt.
 */

import { BATCH_ROWS_MAX, type Column, rowRange, valueAt } from "../../../../api/batch.ts";
import type { Site } from "../../../../api/dataset/nodes.ts";
import { ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { grown, KeyTable } from "../../../../base/bytes/key-table.ts";
import { LIST } from "../../../../kernels/row-lists.ts";
import { Decimal, unscaledAt } from "../../../../types/decimal.ts";
import type { Picked } from "../../physical/operators.ts";
import { ColumnDecoder } from "../batches/column-decoder.ts";
import { asBatch, pickedColumns } from "../batches/columns.ts";
import { RowBytes } from "../batches/row-bytes.ts";
import { orderedKeyParts } from "../batches/row-parts.ts";
import { writeOrderedKey } from "../encoding/keys.ts";
import { RecordDecoder } from "../encoding/record-decoder.ts";
import { RecordEncoder } from "../encoding/record-encoder.ts";
import { IntegerTable } from "./integer-table.ts";
import { typesOfKey } from "./join-keys.ts";

/** What `firstOf` gives for a key that no row has, and for one with a missing part. */
export const NO_MATCH = -1;
const NO_KEY = -2;

export class JoinTable {
  /** The types of its keys; see `typesOfKey`. */
  types = 0;
  /** Whether no two rows have one key. */
  isUnique = true;
  readonly #picked: Picked;
  readonly #site: Site;
  readonly #isSieve: boolean;
  readonly #bytes = new ByteWriter();
  /** Where each row begins in `#bytes`. */
  #starts = new Int32Array(256);
  #count = 0;
  /** For each row, the next one with its key, or -1. */
  #nexts = new Int32Array(0);
  #integers = new IntegerTable(0);
  /** All other keys, and the first row of each. */
  readonly #keys = new KeyTable();
  #firsts = new Int32Array(256);
  readonly #key = new ByteWriter();
  readonly #encoder = new RecordEncoder();
  readonly #decoder = new RecordDecoder(this.#encoder.shapes);
  /** The decoder of the latest run, and how many of its shapes have the same numbers here. */
  #run = { decoder: this.#decoder, shapes: 0 };
  readonly #reader = new ByteReader();
  readonly #columns = new ColumnDecoder();

  /** A sieve passes over a key that has no order. The shuffle then names or skips its record. */
  constructor(picked: Picked, site: Site, isSieve: boolean) {
    this.#isSieve = isSieve;
    this.#picked = picked;
    this.#site = site;
  }

  /** Adds rows that follow each other in `bytes`. */
  add(bytes: Buffer, starts: Int32Array, ends: Int32Array, decoder: RecordDecoder): void {
    if (this.#run.decoder !== decoder) this.#run = { decoder, shapes: 0 };
    const [run, { shapes }] = [this.#run, decoder];
    while (run.shapes >= 0 && run.shapes < shapes.length)
      run.shapes =
        this.#encoder.numberOfNames(shapes[run.shapes]!) === run.shapes ? run.shapes + 1 : -1;
    this.#starts = grown(this.#starts, this.#count + starts.length);
    const own = this.#starts.subarray(this.#count, this.#count + starts.length);
    this.#count += starts.length;
    if (run.shapes >= 0) {
      const shift = this.#bytes.position - starts[0]!;
      this.#bytes.writeBytes(bytes, starts[0]!, ends[starts.length - 1]!);
      for (let i = 0; i < own.length; i++) own[i] = starts[i]! + shift;
      return;
    }
    for (let i = 0; i < own.length; i++) {
      own[i] = this.#bytes.position;
      this.#reader.reset(bytes, starts[i]!, ends[i]!);
      this.#encoder.write(this.#bytes, decoder.read(this.#reader), this.#site);
    }
  }

  /** Enters the rows by their keys, from the last to the first, after all were added. */
  index(): void {
    const [columns, keyOf] = [this.#columns, this.#picked.values[0]!];
    this.#nexts = new Int32Array(this.#count);
    this.#integers = new IntegerTable(this.#count);
    for (let end = this.#count; end > 0; end -= BATCH_ROWS_MAX) {
      const first = Math.max(0, end - BATCH_ROWS_MAX);
      const rows = rowRange(0, end - first);
      columns.begin(this.#bytes.bytes, rows);
      columns.cursors.set(this.#starts.subarray(first, end));
      const all = columns.read(this.#decoder);
      const keys = pickedColumns(asBatch(all, rows), this.#picked)?.values[0];
      if (keys?.kind === "number") this.#enterNumbers(keys.values, first, rows.length);
      else
        for (let row = rows.length - 1; row >= 0; row--)
          this.#enter(keys ? valueAt(keys, row) : keyOf(valueAt(all, row)), first + row);
    }
    this.#integers.finish();
  }

  #enterNumbers(keys: Float64Array, first: number, count: number): void {
    const [integers, nexts] = [this.#integers, this.#nexts];
    for (let row = count - 1; row >= 0; row--) {
      const key = keys[row]!;
      if ((key | 0) !== key) {
        if (!Number.isNaN(key)) this.#enter(key, first + row);
        continue;
      }
      nexts[first + row] = integers.put(key | 0, first + row);
      if (nexts[first + row] !== -1) this.isUnique = false;
      this.types |= typesOfKey(0);
    }
  }

  #enter(key: unknown, row: number): void {
    let next = -1;
    const integer = integerOf(key);
    if (integer !== undefined) next = this.#integers.put(integer, row);
    else {
      try {
        if (!this.#writeKey(key)) return;
      } catch (error) {
        if (this.#isSieve) return;
        throw error;
      }
      const { count } = this.#keys;
      const number = this.#keys.add(this.#key.bytes, this.#key.position);
      this.#firsts = grown(this.#firsts, number + 1);
      if (number < count) next = this.#firsts[number]!;
      this.#firsts[number] = row;
    }
    this.#nexts[row] = next;
    if (next !== -1) this.isUnique = false;
    this.types |= typesOfKey(key);
  }

  /** The first row with this key; a negative number if there is none. */
  firstOf(key: unknown): number {
    const integer = integerOf(key);
    if (integer !== undefined) return this.#integers.get(integer);
    if (!this.#writeKey(key)) return NO_KEY;
    return this.#firsts[this.#keys.find(this.#key.bytes, 0, this.#key.position)] ?? NO_MATCH;
  }

  /** As `firstOf`, for each of these rows of a column. False if it must be asked for each key. */
  firstsOf(keys: Column, rows: Int32Array, firsts: Int32Array): boolean {
    if (keys.kind === "number") {
      if (this.#integers.getAll(keys.values, rows, firsts) || this.#keys.count === 0) return true;
      for (const row of rows) firsts[row] = this.firstOf(valueAt(keys, row));
      return true;
    }
    // Such a column may have integers among other keys.
    const writer = keys.kind === "values" && !keys.inner ? undefined : RowBytes.current();
    writer?.enter(rows);
    const plan = writer?.plan(orderedKeyParts(keys, rows));
    if (writer === undefined || plan === undefined) return false;
    const { bytes, words } = writer;
    writer.slices(plan.rowsMax, (first, count) => {
      plan.write(first, count);
      for (let i = 0; i < count; i++) {
        const [start, end] = [words[(LIST.starts >> 2) + i]!, words[(LIST.ends >> 2) + i]!];
        const number = this.#keys.find(bytes, start, end);
        firsts[words[(first >> 2) + i]!] = number < 0 ? NO_MATCH : this.#firsts[number]!;
      }
    });
    if (keys.kind === "bigint") this.#findSmall(keys.values, rows, firsts);
    return true;
  }

  /** Bigints of 32 bits are in the table of integers. */
  #findSmall({ buffer, byteOffset, length }: BigInt64Array, rows: Int32Array, firsts: Int32Array) {
    const halves = new Int32Array(buffer, byteOffset, 2 * length);
    for (const row of rows) {
      const low = halves[2 * row]!;
      if (halves[2 * row + 1] === low >> 31) firsts[row] = this.#integers.get(low);
    }
  }

  /** The next row with the same key, or -1. */
  after(row: number): number {
    return this.#nexts[row]!;
  }

  record(row: number): unknown {
    this.#reader.reset(this.#bytes.bytes, this.#starts[row]!, this.#bytes.position);
    return this.#picked.record(this.#decoder.read(this.#reader));
  }

  /** The column that has, in each of these rows, the record of the table's row `matches[row]`. */
  records(matches: Int32Array, rows: Int32Array): Column {
    const [columns, starts] = [this.#columns, this.#starts];
    const { cursors } = columns;
    for (let i = 0; i < rows.length; i++) cursors[i] = starts[matches[rows[i]!]!]!;
    columns.begin(this.#bytes.bytes, rows);
    const all = columns.read(this.#decoder);
    const { recordIndex, record } = this.#picked;
    if (recordIndex === undefined) return all;
    const known = pickedColumns(asBatch(all, rows), this.#picked)?.record;
    return known ?? { kind: "values", at: (row) => record(valueAt(all, row)) };
  }

  #writeKey(key: unknown): boolean {
    this.#key.position = 0;
    return writeOrderedKey(this.#key, key, this.#site);
  }
}

/** The key as a number, if its value is an integer of 32 bits. */
function integerOf(key: unknown): number | undefined {
  if (typeof key === "number") return (key | 0) === key ? key : undefined;
  if (key instanceof Decimal) return integerOf(unscaledAt(key, 0));
  return typeof key === "bigint" ? integerOf(Number(key)) : undefined;
}
