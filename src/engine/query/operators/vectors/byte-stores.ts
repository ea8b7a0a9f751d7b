/**
 * The stores of values with a variable width: strings, and values of mixed or other types, which
 * are encoded as records. A chunk has their lengths as int32, and then their bytes.
 */

import { BATCH_ROWS_MAX, type Column, rowRange } from "../../../../api/batch.ts";
import { isWellFormed, readWtf8, writeWtf8 } from "../../../../api/codec/wtf8.ts";
import { ByteReader, type ByteWriter } from "../../../../base/bytes/bytes.ts";
import { ByteCopier } from "../../../../base/bytes/copy-bytes.ts";
import { sharedCopy } from "../../../../base/bytes/cross-thread.ts";
import { grown, KeyTable } from "../../../../base/bytes/key-table.ts";
import { ColumnDecoder } from "../batches/column-decoder.ts";
import { RecordDecoder } from "../encoding/record-decoder.ts";
import { RecordEncoder, type Shape } from "../encoding/record-encoder.ts";
import {
  type Budget,
  gatherInts,
  type Layout,
  readArray,
  type Store,
  scatterWords,
  writeArray,
} from "./store.ts";

const DICTIONARY_BYTES_MAX = 64 * 1024;
const lengths = new Int32Array(BATCH_ROWS_MAX);

type SharedBytes = { readonly bytes: Uint8Array; readonly places: Int32Array };

class ByteStore {
  protected readonly budget: Budget;
  protected readonly data: ByteWriter;
  /** The start and the length of each value, as in a `TextColumn`. */
  protected places: Int32Array;

  constructor(budget: Budget) {
    this.budget = budget;
    this.data = budget.takeWriter();
    this.places = new Int32Array(budget.takeBuffer());
  }

  /** Ends the value that was written from `start` on. */
  protected end(index: number, start: number, isMissing: boolean): void {
    if (2 * index === this.places.length) this.places = grown(this.places, 2 * index + 32);
    this.places[2 * index] = start;
    this.places[2 * index + 1] = isMissing ? -1 : this.data.position - start;
    this.budget.spend(this.data.position - start);
  }

  scatter(targets: Int32Array): void {
    scatterWords(this.places, targets);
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
    const [places, rows] = [this.places.subarray(2 * start), rowRange(0, end - start)];
    const total = findLengths(places, undefined, rows);
    writeArray(to, lengths, 4 * rows.length);
    to.reserve(total);
    copyValues(this.data.bytes, places, undefined, rows, to);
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

/** Fills `lengths`, and returns their sum. */
function findLengths(places: Int32Array, codes: Int32Array | undefined, rows: Int32Array): number {
  let total = 0;
  for (let i = 0; i < rows.length; i++) {
    const length = places[2 * (codes === undefined ? rows[i]! : codes[rows[i]!]!) + 1]!;
    lengths[i] = length;
    if (length > 0) total += length;
  }
  return total;
}

/** Puts values of these `lengths` one after the other. Returns where they end. */
function placeValues(count: number, places: Int32Array, first: number, start: number): number {
  let end = start;
  for (let i = 0; i < count; i++) {
    places[2 * (first + i)] = end;
    places[2 * (first + i) + 1] = lengths[i]!;
    if (lengths[i]! > 0) end += lengths[i]!;
  }
  return end;
}

/** Adjacent values are copied at once. */
function copyValues(
  bytes: Uint8Array,
  places: Int32Array,
  codes: Int32Array | undefined,
  rows: Int32Array,
  to: ByteWriter,
): void {
  const copier = new ByteCopier(to.bytes);
  let start = 0;
  let end = 0;
  for (let i = 0; i < rows.length; i++) {
    if (lengths[i]! <= 0) continue;
    const next = places[2 * (codes === undefined ? rows[i]! : codes[rows[i]!]!)]!;
    if (next !== end) {
      to.position = copier.copy(bytes, start, end, to.position);
      start = next;
    }
    end = next + lengths[i]!;
  }
  to.position = copier.copy(bytes, start, end, to.position);
}

function textAt(bytes: Buffer, places: Int32Array, index: number): string | undefined {
  const start = places[2 * index]!;
  const length = places[2 * index + 1]!;
  return length < 0 ? undefined : readWtf8(bytes, start, start + length);
}

export class TextStore extends ByteStore implements Store {
  readonly layout = "text";
  #gathered: Int32Array | undefined;
  #dictionary: Dictionary | undefined;

  add(value: unknown, length: number): boolean {
    const start = this.data.position;
    if (typeof value === "string") {
      writeWtf8(this.data, value);
      if (this.data.position - start !== value.length && !isWellFormed.call(value)) return false;
    } else if (value !== undefined) return false;
    this.end(length, start, value === undefined);
    return true;
  }

  append(column: Column, rows: Int32Array, length: number): boolean {
    if (column.kind !== "text") return false;
    const { bytes, places, codes } = column;
    const total = findLengths(places, codes, rows);
    this.budget.spend(total);
    this.data.reserve(total);
    this.places = grown(this.places, 2 * (length + rows.length));
    placeValues(rows.length, this.places, length, this.data.position);
    copyValues(bytes, places, codes, rows, this.data);
    return true;
  }

  at(index: number): unknown {
    const dictionary = this.#dictionary;
    if (dictionary !== undefined) return dictionary.texts[dictionary.codes[index]!];
    return textAt(this.data.bytes, this.places, index);
  }

  override share(length: number): SharedBytes | Dictionary {
    const dictionary = dictionaryOf(this.data.bytes, this.places, length);
    if (dictionary === undefined) return super.share(length);
    const { bytes, codes } = dictionary;
    return { ...dictionary, bytes: sharedCopy(bytes), codes: sharedCopy(codes) };
  }

  override adopt(shared: SharedBytes | Dictionary): void {
    if ("codes" in shared)
      this.#dictionary = { ...shared, bytes: Buffer.from(shared.bytes.buffer) };
    else super.adopt(shared);
    this.#gathered = new Int32Array((this.#dictionary ? 1 : 2) * BATCH_ROWS_MAX);
  }

  slice(start: number, end: number): Column {
    return this.#columnOf(this.places.subarray(2 * start, 2 * end));
  }

  #columnOf(places: Int32Array): Column {
    const bytes = this.data.bytes.subarray(0, this.data.position);
    return { kind: "text", bytes, places, at: (row) => textAt(bytes, places, row) };
  }

  gather(indices: Int32Array, rows: Int32Array, length: number): Column {
    if (this.#gathered === undefined) {
      this.#dictionary = dictionaryOf(this.data.bytes, this.places, length);
      this.#gathered = new Int32Array((this.#dictionary ? 1 : 2) * BATCH_ROWS_MAX);
    }
    const gathered = this.#gathered;
    if (this.#dictionary === undefined) {
      gatherPlaces(this.places, indices, rows, gathered);
      return this.#columnOf(gathered);
    }
    const { bytes, places, codes, texts } = this.#dictionary;
    gatherInts(codes, indices, rows, gathered);
    return { kind: "text", bytes, places, codes: gathered, at: (row) => texts[gathered[row]!] };
  }
}

function gatherPlaces(from: Int32Array, indices: Int32Array, rows: Int32Array, to: Int32Array) {
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    to[2 * row] = from[2 * indices[row]!]!;
    to[2 * row + 1] = from[2 * indices[row]! + 1]!;
  }
}

interface Dictionary {
  readonly bytes: Uint8Array;
  readonly places: Int32Array;
  readonly codes: Int32Array;
  readonly texts: readonly (string | undefined)[];
}

/** Undefined if there are many different strings. The code 0 stands for a missing one. */
function dictionaryOf(data: Buffer, all: Int32Array, count: number): Dictionary | undefined {
  const [table, codes] = [new KeyTable(), new Int32Array(count)];
  for (let i = 0; i < count; i++) {
    if (all[2 * i + 1]! < 0) continue;
    codes[i] = 1 + table.add(data, all[2 * i]! + all[2 * i + 1]!, all[2 * i]!);
    if (table.sizeBytes > DICTIONARY_BYTES_MAX) return undefined;
  }
  const places = new Int32Array(2 * table.count + 2);
  const texts: (string | undefined)[] = [undefined];
  places[1] = -1;
  for (let code = 1; code <= table.count; code++) {
    places[2 * code] = table.startOf(code - 1);
    places[2 * code + 1] = table.startOf(code) - table.startOf(code - 1);
    texts.push(textAt(table.keys.bytes, places, code));
  }
  return { bytes: table.keys.written(), places, codes, texts };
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
    this.#reader.reset(this.data.bytes, this.places[2 * index]!, this.data.position);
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
    this.#columns ??= new ColumnDecoder();
    const { cursors } = this.#columns;
    for (let i = 0; i < rows.length; i++) cursors[i] = places[2 * indices[rows[i]!]!]!;
    this.#columns.begin(this.data.bytes, rows);
    return this.#columns.read(this.#decoder, this.#mayBeTuple);
  }
}
