/**
 * The store of strings. Rows that come from one entry of a dictionary share its bytes. A chunk, and
 * the table of a join, have a dictionary if few of their strings differ:
 *
 *     [u16 0][the strings, as any bytes are written]
 *     [u16 entries][the entries, written likewise][u16 code of each row]
 */

import { BATCH_ROWS_MAX, type Column, rowRange, type TextColumn } from "../../../../api/batch.ts";
import { isWellFormed, readWtf8, writeWtf8 } from "../../../../api/codec/wtf8.ts";
import type { ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { sharedCopy } from "../../../../base/bytes/cross-thread.ts";
import { grown, KeyTable } from "../../../../base/bytes/key-table.ts";
import { gatherInts, gatherPlaces } from "../batches/gather.ts";
import { ByteStore, type SharedBytes, writeValues } from "./byte-stores.ts";
import { readArray, type Store, writeArray } from "./store.ts";

const ENTRIES_MAX = 2048;
const DICTIONARY_BYTES_MAX = 64 * 1024;
const shortCodes = new Uint16Array(BATCH_ROWS_MAX);

interface Dictionary {
  readonly bytes: Buffer;
  readonly places: Int32Array;
  readonly codes: Int32Array;
}

export class TextStore extends ByteStore implements Store {
  readonly layout = "text";
  #gathered: Int32Array | undefined;
  /** If many strings differ, all are the entries of a dictionary for `gather`, which copies none. */
  #entries: Int32Array | undefined;
  #dictionary: Dictionary | undefined;
  /** Set once a chunk had too many different strings. Later ones are not searched. */
  #isVaried = false;
  /** The strings that were made of its entries. */
  #texts: (string | undefined)[] = [];
  /** The dictionary of the latest batch, and where each entry is in `data`; -1 if it is not. */
  #source: { readonly places: Int32Array; readonly starts: Int32Array } | undefined;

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
    const { places, codes } = column;
    this.places = grown(this.places, 2 * (length + rows.length));
    if (codes === undefined || places.length > 2 * ENTRIES_MAX) this.copy(column, rows, length);
    else this.#appendCoded(column, rows, this.places.subarray(2 * length));
    return true;
  }

  #appendCoded({ bytes, places, codes }: TextColumn, rows: Int32Array, to: Int32Array): void {
    if (this.#source?.places !== places)
      this.#source = { places, starts: new Int32Array(places.length / 2).fill(-1) };
    const [{ starts }, { data }] = [this.#source, this];
    const before = data.position;
    placed.total = 0;
    for (let i = placeKnown(places, codes!, starts, rows, 0, to); i < rows.length; ) {
      const code = codes![rows[i]!]!;
      const start = places[2 * code]!;
      starts[code] = data.position;
      data.writeBytes(bytes, start, start + Math.max(0, places[2 * code + 1]!));
      i = placeKnown(places, codes!, starts, rows, i, to);
    }
    this.budget.repeatedBytes += placed.total - (data.position - before);
    this.budget.spend(placed.total);
  }

  at(index: number): unknown {
    const dictionary = this.#dictionary;
    if (dictionary === undefined) return textAt(this.data.bytes, this.places, index);
    return entryAt(dictionary, this.#texts, dictionary.codes[index]!);
  }

  override share(length: number): SharedBytes {
    const dictionary = dictionaryOf(this.data.bytes, this.places, length, ENTRIES_MAX);
    if (dictionary === undefined) return super.share(length);
    const { bytes, places, codes } = dictionary;
    return { bytes: sharedCopy(bytes), places, codes: sharedCopy(codes) };
  }

  override adopt(shared: SharedBytes): void {
    const { bytes, places, codes } = shared;
    if (codes) this.#dictionary = { bytes: Buffer.from(bytes.buffer), places, codes };
    else super.adopt(shared);
    this.#gathered = new Int32Array(BATCH_ROWS_MAX);
  }

  override encode(start: number, end: number, to: ByteWriter): void {
    const count = end - start;
    const entriesMax = Math.min(ENTRIES_MAX, 8 + count / 8);
    const places = this.places.subarray(2 * start);
    const own = this.#isVaried
      ? undefined
      : dictionaryOf(this.data.bytes, places, count, entriesMax);
    this.#isVaried = own === undefined;
    const entries = own ? own.places.length / 2 : 0;
    to.writeByte(entries >> 8);
    to.writeByte(entries & 0xff);
    if (own === undefined) return super.encode(start, end, to);
    writeValues(own.bytes, own.places, entries, to);
    shortCodes.set(own.codes);
    writeArray(to, shortCodes, 2 * count);
  }

  override decode(from: ByteReader, count: number): void {
    const entries = from.bytes.readUInt16BE(from.position);
    from.position += 2;
    super.decode(from, entries || count);
    const room = this.#dictionary?.codes;
    this.#dictionary = this.#entries = undefined;
    this.#isVaried = false;
    if (entries === 0) return;
    const places = this.places.slice(0, 2 * entries);
    const codes = room && room.length >= count ? room : new Int32Array(count);
    readArray(from, shortCodes, 2 * count);
    codes.set(shortCodes.subarray(0, count));
    this.places = grown(this.places, 2 * count);
    gatherPlaces(places, codes, rowRange(0, count), this.places);
    this.#dictionary = { bytes: this.data.bytes, places, codes };
    this.#texts = [];
  }

  slice(start: number, end: number): Column {
    const dictionary = this.#dictionary;
    return dictionary
      ? this.#codedColumn(dictionary, dictionary.codes.subarray(start, end))
      : this.#columnOf(this.places.subarray(2 * start, 2 * end));
  }

  gather(indices: Int32Array, rows: Int32Array, length: number): Column {
    if (this.#entries === undefined && this.#gathered === undefined)
      this.#dictionary ??= dictionaryOf(this.data.bytes, this.places, length, ENTRIES_MAX);
    if (this.#dictionary === undefined) {
      this.#entries ??= this.places.subarray(0, 2 * length);
      const [bytes, places] = [this.data.bytes.subarray(0, this.data.position), this.#entries];
      const at = (row: number) => textAt(bytes, places, indices[row]!);
      return { kind: "text", bytes, places, codes: indices, at };
    }
    this.#gathered ??= new Int32Array(BATCH_ROWS_MAX);
    gatherInts(this.#dictionary.codes, indices, rows, this.#gathered);
    return this.#codedColumn(this.#dictionary, this.#gathered);
  }

  #columnOf(places: Int32Array): Column {
    const bytes = this.data.bytes.subarray(0, this.data.position);
    return {
      kind: "text",
      bytes,
      places,
      codes: undefined,
      at: (row) => textAt(bytes, places, row),
    };
  }

  #codedColumn(dictionary: Dictionary, codes: Int32Array): Column {
    const [{ bytes, places }, texts] = [dictionary, this.#texts];
    const at = (row: number) => entryAt(dictionary, texts, codes[row]!);
    return { kind: "text", bytes, places, codes, at };
  }
}

function textAt(bytes: Buffer, places: Int32Array, index: number): string | undefined {
  const start = places[2 * index]!;
  const length = places[2 * index + 1]!;
  return length < 0 ? undefined : readWtf8(bytes, start, start + length);
}

function entryAt({ bytes, places }: Dictionary, texts: (string | undefined)[], code: number) {
  while (texts.length <= code) texts.push(undefined);
  texts[code] ??= textAt(bytes, places, code);
  return texts[code];
}

/** The length of all strings that `placeKnown` has placed. */
const placed = { total: 0 };

/** Places the rows from the index `first` on. Returns the index of the first with a new entry. */
function placeKnown(
  places: Int32Array,
  codes: Int32Array,
  starts: Int32Array,
  rows: Int32Array,
  first: number,
  to: Int32Array,
): number {
  let i = first;
  for (; i < rows.length; i++) {
    const code = codes[rows[i]!]!;
    if (starts[code]! < 0) break;
    to[2 * i] = starts[code]!;
    to[2 * i + 1] = places[2 * code + 1]!;
    placed.total += Math.max(0, places[2 * code + 1]!);
  }
  return i;
}

/** Rows that share their bytes are hashed once: by a start, this has a row that began there. */
const seenRows = new Int32Array(4096);

/** Undefined if there are many different strings. The code 0 stands for a missing one. */
function dictionaryOf(
  data: Buffer,
  all: Int32Array,
  count: number,
  entriesMax: number,
): Dictionary | undefined {
  const [table, codes] = [new KeyTable(), new Int32Array(count)];
  for (let i = codeSeen(all, 0, codes); i < count; i = codeSeen(all, i + 1, codes)) {
    const start = all[2 * i]!;
    codes[i] = 1 + table.add(data, start + all[2 * i + 1]!, start);
    seenRows[start & (seenRows.length - 1)] = i;
    if (table.count >= entriesMax || table.keys.position > DICTIONARY_BYTES_MAX) return undefined;
  }
  const places = new Int32Array(2 * table.count + 2);
  places[1] = -1;
  for (let code = 1; code <= table.count; code++) {
    places[2 * code] = table.startOf(code - 1);
    places[2 * code + 1] = table.startOf(code) - table.startOf(code - 1);
  }
  return { bytes: table.keys.bytes.subarray(0, table.keys.position), places, codes };
}

/** Codes the rows from `first` on. Returns the first whose place no earlier row is known to have. */
function codeSeen(places: Int32Array, first: number, codes: Int32Array): number {
  let i = first;
  for (; i < codes.length; i++) {
    if (places[2 * i + 1]! < 0) continue;
    const seen = seenRows[places[2 * i]! & (seenRows.length - 1)]!;
    const isSame = seen < i && places[2 * seen] === places[2 * i];
    if (!isSame || places[2 * seen + 1] !== places[2 * i + 1]) break;
    codes[i] = codes[seen]!;
  }
  return i;
}
