/**
 * The stores of values with a variable width: strings (`text-store.ts`), and values of mixed or other
 * types, which are encoded as records. A chunk has their lengths as int32, and then their bytes.
 */

import { BATCH_ROWS_MAX, type Column, rowRange, type Shape } from "../../../../api/batch.ts";
import { ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { copyBytes } from "../../../../base/bytes/copy-bytes.ts";
import { sharedCopy } from "../../../../base/bytes/cross-thread.ts";
import { grown } from "../../../../base/bytes/key-table.ts";
import { MIB } from "../../../../base/limits.ts";
import { Staging } from "../../../../kernels/staging.ts";
import { ColumnDecoder } from "../batches/column-decoder.ts";
import { copyTexts, SPARE_BYTES, type Texts } from "../batches/gather.ts";
import { RecordDecoder } from "../encoding/record-decoder.ts";
import { RecordEncoder } from "../encoding/record-encoder.ts";
import { TAG } from "../encoding/record-format.ts";
import { StagedTexts } from "./staged-texts.ts";
import {
  type Budget,
  type Layout,
  readArray,
  type Store,
  scatterWords,
  writeArray,
} from "./store.ts";

/** The most room that is made for later values, as if they were like those so far. */
const EXPECTED_BYTES_MAX = 8 * MIB;

const lengths = new Int32Array(BATCH_ROWS_MAX);

export interface SharedBytes {
  readonly bytes: Uint8Array;
  readonly places: Int32Array;
  /** Set if the others are a dictionary. */
  readonly codes?: Int32Array;
}

export class ByteStore {
  protected readonly budget: Budget;
  protected readonly data: ByteWriter = new ByteWriter();
  /** The start and the length of each value, as in a `TextColumn`. */
  protected places: Int32Array = new Int32Array(0);

  constructor(budget: Budget) {
    this.budget = budget;
  }

  /** Ends the value that was written from `start` on. */
  protected end(index: number, start: number, isMissing: boolean): void {
    if (2 * index === this.places.length) this.places = grown(this.places, 2 * index + 32);
    this.places[2 * index] = start;
    this.places[2 * index + 1] = isMissing ? -1 : this.data.position - start;
    this.budget.spend(this.data.position - start);
  }

  /** Moves `data` to at least so many bytes of the budget. */
  protected grow(size: number): void {
    const bytes = Buffer.from(this.budget.takeBuffer(size));
    bytes.set(this.data.written());
    this.data.bytes = bytes;
  }

  /** Appends these rows. */
  protected copy({ bytes, places, codes }: Texts, rows: Int32Array, length: number): void {
    const [values, { data, budget }, all] = [{ bytes, places, codes }, this, length + rows.length];
    const staged = StagedTexts.ofRows(values, rows);
    const total = staged?.total ?? findLengths(values, rows);
    budget.spend(total);
    const end = data.position + total + SPARE_BYTES;
    if (end > data.bytes.length) {
      const expected = Math.min(EXPECTED_BYTES_MAX, Math.ceil((1.1 * end * budget.capacity) / all));
      this.grow(Math.max(end, expected, 2 * data.position));
    }
    this.places = grown(this.places, 2 * all);
    const { position } = data;
    copyValues(values, rows, total, data, staged);
    if (staged) staged.getPlaces(this.places.subarray(2 * length), position);
    else placeValues(rows.length, this.places, length, position);
  }

  /** If a kernel can, it moves the bytes too, so that each chunk is one copy. */
  scatter(targets: Int32Array): void {
    const [{ places }, { bytes, position }] = [this, this.data];
    scatterWords(places, targets);
    const staged = StagedTexts.ofAll(places.subarray(0, 2 * targets.length));
    if (staged && staged.total <= position && staged.pack(bytes, bytes, 0))
      staged.getPlaces(places, 0);
  }

  share(length: number): SharedBytes {
    const places = sharedCopy(this.places.subarray(0, 2 * length));
    return { bytes: sharedCopy(this.data.written()), places };
  }

  adopt({ bytes, places }: SharedBytes): void {
    this.data.bytes = Buffer.from(bytes.buffer);
    this.data.position = bytes.length;
    this.places = places;
  }

  encode(start: number, end: number, to: ByteWriter): void {
    writeValues(this.data.bytes, this.places.subarray(2 * start), end - start, to);
  }

  decode(from: ByteReader, count: number): void {
    readArray(from, lengths, 4 * count);
    this.places = grown(this.places, 2 * count);
    const total = placeValues(count, this.places, 0, 0);
    this.data.bytes = from.bytes.subarray(from.position, from.position + total);
    this.data.position = total;
    from.position += total;
  }
}

export function writeValues(
  bytes: Buffer,
  places: Int32Array,
  count: number,
  to: ByteWriter,
  codes?: Int32Array,
): void {
  const [values, rows] = [{ bytes, places, codes }, rowRange(0, count)];
  const staged = StagedTexts.ofRows(values, rows);
  const total = staged?.total ?? findLengths(values, rows);
  staged?.getLengths(lengths);
  const areAdjacent = staged?.areAdjacent ?? adjacent.start >= 0;
  if (!areAdjacent && codes === undefined) readAhead(bytes, places, count);
  writeArray(to, lengths, 4 * count);
  copyValues(values, rows, total, to, staged);
}

/** V8 would drop reads whose values go nowhere. */
const read = new Uint8Array(1);

/** Brings scattered values into the processor's caches. In so short a loop, the misses overlap. */
function readAhead(bytes: Buffer, places: Int32Array, count: number): void {
  let bits = 0;
  for (let at = 0; at < 2 * count; at += 2)
    if (places[at + 1]! > 0)
      bits |= bytes[places[at]!]! | bytes[places[at]! + places[at + 1]! - 1]!;
  read[0] = bits;
}

/** Where the latest values begin, if each follows the one before; otherwise -1. */
const adjacent = { start: -1 };

/** Fills `lengths`, and returns their sum. */
function findLengths({ places, codes }: Texts, rows: Int32Array): number {
  const first = rows.length === 0 ? 0 : places[2 * (codes?.[rows[0]!] ?? rows[0]!)]!;
  let total = 0;
  adjacent.start = first;
  for (let i = 0; i < rows.length; i++) {
    const at = 2 * (codes === undefined ? rows[i]! : codes[rows[i]!]!);
    const length = places[at + 1]!;
    lengths[i] = length;
    if (length <= 0) continue;
    if (places[at] !== first + total) adjacent.start = -1;
    total += length;
  }
  return total;
}

/** Puts values of these `lengths` one after the other. Returns where they end. */
function placeValues(count: number, places: Int32Array, first: number, start: number): number {
  const staging = Staging.begin(count, 0);
  if (staging) {
    const [from, to] = [staging.put(lengths.subarray(0, count)), staging.reserve(8 * count)];
    const last = staging.kernel.placeTexts(from, count, to, start);
    staging.get(to, places.subarray(2 * first, 2 * (first + count)));
    return last;
  }
  let end = start;
  for (let i = 0; i < count; i++) {
    places[2 * (first + i)] = end;
    places[2 * (first + i) + 1] = lengths[i]!;
    if (lengths[i]! > 0) end += lengths[i]!;
  }
  return end;
}

/** Appends the values that are staged, or else that `findLengths` has just seen. */
function copyValues(
  values: Texts,
  rows: Int32Array,
  total: number,
  to: ByteWriter,
  staged: StagedTexts | undefined,
): void {
  const start = staged ? -1 : adjacent.start;
  to.reserve(total + SPARE_BYTES);
  if (start >= 0) copyBytes(values.bytes, start, start + total, to.bytes, to.position);
  else if (!staged?.pack(values.bytes, to.bytes, to.position))
    copyTexts(values, rows, to.bytes, to.position);
  to.position += total;
}

/** The owner of the vector names the record and its line. */
const NO_SITE = {};

export class EncodedStore extends ByteStore implements Store {
  readonly #encoder = new RecordEncoder();
  readonly #decoder: RecordDecoder;
  readonly #reader = new ByteReader();
  readonly #mayBeTuple: boolean;
  #columns: ColumnDecoder | undefined;

  constructor(budget: Budget, mayBeTuple: boolean, shapes?: readonly Shape[]) {
    super(budget);
    this.#mayBeTuple = mayBeTuple;
    this.#decoder = new RecordDecoder(shapes ?? this.#encoder.shapes);
  }

  get layout(): Layout {
    return { shapes: this.#decoder.shapes };
  }

  add(value: unknown, length: number): boolean {
    const start = this.data.position;
    this.#encoder.write(this.data, value, NO_SITE);
    this.end(length, start, false);
    return true;
  }

  append(): boolean {
    return false;
  }

  at(index: number): unknown {
    return this.#read(this.places[2 * index]!);
  }

  #read(start: number): unknown {
    this.#reader.reset(this.data.bytes, start, this.data.position);
    return this.#decoder.read(this.#reader);
  }

  slice(start: number, end: number): Column {
    const rows = rowRange(0, end - start);
    return this.#columnOf(this.places.subarray(2 * start), rows, rows);
  }

  gather(indices: Int32Array, rows: Int32Array): Column {
    return this.#columnOf(this.places, indices, rows);
  }

  #columnOf(places: Int32Array, indices: Int32Array, rows: Int32Array): Column {
    // These lists have no columns, so they are not read until a function asks for one.
    if (
      !this.#mayBeTuple &&
      rows.length > 0 &&
      this.data.bytes[places[2 * indices[rows[0]!]!]!] === TAG.array
    )
      return { kind: "values", at: (row) => this.#read(places[2 * indices[row]!]!), isData: true };
    this.#columns ??= new ColumnDecoder();
    const { cursors } = this.#columns;
    for (let i = 0; i < rows.length; i++) cursors[i] = places[2 * indices[rows[i]!]!]!;
    this.#columns.begin(this.data.bytes, rows);
    return this.#columns.read(this.#decoder, this.#mayBeTuple);
  }
}
