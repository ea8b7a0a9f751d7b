/**
 * The store of strings. For as long as few of them differ, it holds a dictionary and a code for
 * each. A chunk has one of these forms:
 *
 *     [u16 0][the strings, as any bytes are written]
 *     [u16 entries][the entries, written likewise][u16 code of each row]
 */

import type { Buffer } from "node:buffer";
import { BATCH_ROWS_MAX, type Column, rowRange } from "../../../../api/batch.ts";
import { writeWtf8 } from "../../../../api/codec/wtf8.ts";
import { viewOf } from "../../../../base/bytes/byte-views.ts";
import { type ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { sharedCopy } from "../../../../base/bytes/cross-thread.ts";
import { grown, type KeyTable } from "../../../../base/bytes/key-table.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { textAt } from "../batches/columns.ts";
import { gatherInts, gatherPlaces, gatherShorts, type Texts } from "../batches/gather.ts";
import { SHORT_BYTES_MAX, ShortTexts } from "../batches/short-texts.ts";
import { withDictionary } from "../batches/text-dictionary.ts";
import { ByteStore, type SharedBytes, writeValues } from "./byte-stores.ts";
import {
  type Budget,
  CACHED_VALUES_MAX,
  readArray,
  type Store,
  scatterInts,
  writeArray,
} from "./store.ts";

const ENTRIES_MAX = 2048;
/** A small chunk would never fill a dictionary, so it is judged when it has so many. */
const TRIAL_ENTRIES = 512;
/** With fewer, to build the dictionary of each chunk costs more than its codes save. */
const ROWS_PER_ENTRY_MIN = 4;
const DICTIONARY_BYTES_MAX = 64 * 1024;
/** The entries of a larger dictionary of a batch are looked up for each row. */
const TRANSLATED_ENTRIES_MAX = 65_536;
/** A batch with so many rows, and so many for each known entry, first gets its own dictionary. */
const [CODED_ROWS_MIN, CODED_ROWS_PER_ENTRY] = [512, 4];
/** Fewer rows do not repay clearing the cache of short strings. */
const SHORT_ROWS_MIN = 64;
/** That cache has two places for each entry. */
const SHORT_BITS = Math.log2(2 * ENTRIES_MAX);

const shortTexts = new ShortTexts(SHORT_BITS);
const shortCodes = new Uint16Array(BATCH_ROWS_MAX);
/** For a chunk: the code of each of the store's entries, plus 1, and the places of its own. */
const chunkCodes = new Int32Array(ENTRIES_MAX);
const chunkPlaces = new Int32Array(2 * ENTRIES_MAX);
const added = new ByteWriter();
/** The length of the strings that the latest rows have got codes for. */
const repeated = { bytes: 0 };

export class TextStore extends ByteStore implements Store {
  readonly layout = "text";
  /** Set while `data` and `places` are a dictionary. The code 0 stands for a missing string. */
  #codes: Int32Array | undefined;
  readonly #path: string;
  #table: KeyTable | undefined;
  #entryCount = 1;
  /** The dictionary of the latest batch, and the code of each of its entries here, plus 1. */
  #source: { readonly places: Int32Array; readonly codes: Int32Array } | undefined;
  /** What columns get as their dictionary. Without codes, all strings are its entries. */
  #entries: Int32Array | undefined;
  /** The strings that were made of the entries. */
  #texts: (string | undefined)[] = [];
  /** For `gather`, which has fewer cache misses with them. */
  #narrowed: Uint16Array | undefined;
  #gathered: Int32Array | undefined;

  /** `path` names its vector among those of the budget. */
  constructor(budget: Budget, path: string) {
    super(budget);
    this.#path = path;
    this.#codes = budget.takeInts(budget.capacity);
    this.end(0, 0, true);
    if (budget.varied.has(path)) this.#expand(0);
  }

  add(value: unknown, length: number): boolean {
    if (value === undefined) return this.addBytes(added.bytes, 0, -1, length);
    if (typeof value !== "string") return false;
    if (value.length > DICTIONARY_BYTES_MAX) this.#expand(length);
    const to = this.#codes ? added : this.data;
    added.position = 0;
    const start = to.position;
    writeWtf8(to, value);
    if (to.position - start !== value.length && !value.isWellFormed()) return false;
    if (this.#codes) return this.addBytes(to.bytes, 0, to.position, length);
    this.end(length, start, false);
    return true;
  }

  /** As `add`, for a text of a column, which has `size` bytes, or -1 if it is missing. */
  addBytes(bytes: Uint8Array, start: number, size: number, length: number): true {
    const code = this.#codes ? this.#codeOf(bytes, start, size, length) : -1;
    if (code < 0) {
      const { position } = this.#expand(length).data;
      if (size > 0) this.data.writeBytes(bytes, start, start + size);
      this.end(length, position, size < 0);
    } else {
      this.#codes = grown(this.#codes!, length + 1);
      this.#codes[length] = code;
      this.#spendRepeated(Math.max(0, size));
    }
    return true;
  }

  append(column: Column, rows: Int32Array, length: number): boolean {
    if (column.kind !== "text") return false;
    let coded = this.#codes && !column.codes ? this.#appendShort(column, rows, length) : 0;
    if (this.#codes && coded < rows.length)
      coded += this.#appendCodes(column, rows.subarray(coded), length + coded);
    if (coded < rows.length)
      this.#expand(length + coded).copy(column, rows.subarray(coded), length + coded);
    return true;
  }

  /** As `#appendCodes`, up to the first long string of a column without codes. */
  #appendShort({ bytes, places }: Texts, rows: Int32Array, length: number): number {
    if (rows.length < SHORT_ROWS_MIN) return 0;
    this.#codes = grown(this.#codes!, length + rows.length);
    const [view, to] = [viewOf(bytes), this.#codes];
    let [i, total] = [0, 0];
    shortTexts.clear();
    for (; i < rows.length; i++) {
      const start = places[2 * rows[i]!]!;
      const size = places[2 * rows[i]! + 1]!;
      if (size > SHORT_BYTES_MAX) break;
      let code = size > 0 ? shortTexts.find(view, start, size) : -1;
      if (code < 0) {
        code = this.#codeOf(bytes, start, size, length + i);
        if (code < 0) break;
        if (size > 0) shortTexts.note(code);
      }
      to[length + i] = code;
      total += Math.max(0, size);
    }
    noteFastPath("short texts", i);
    this.#spendRepeated(total);
    return i;
  }

  /** Returns for how many rows the dictionary had room. */
  #appendCodes(texts: Texts, rows: Int32Array, length: number): number {
    const repeats = rows.length >= CODED_ROWS_MIN + CODED_ROWS_PER_ENTRY * this.#entryCount;
    const coded = length > 0 && repeats && !texts.codes ? withDictionary(texts, rows) : undefined;
    const { bytes, places, codes } = coded ?? texts;
    this.#codes = grown(this.#codes!, length + rows.length);
    if (this.#source?.places !== places)
      this.#source =
        codes && places.length <= 2 * TRANSLATED_ENTRIES_MAX
          ? { places, codes: new Int32Array(places.length / 2) }
          : undefined;
    const [known, to] = [this.#source?.codes, this.#codes.subarray(length)];
    let i = 0;
    repeated.bytes = 0;
    for (; i < rows.length; i++) {
      if (known) i = translate(codes!, known, this.places, rows, i, to);
      if (i === rows.length) break;
      const at = codes ? codes[rows[i]!]! : rows[i]!;
      const code = this.#codeOf(bytes, places[2 * at]!, places[2 * at + 1]!, length + i);
      if (code < 0) break;
      to[i] = code;
      if (known) known[at] = code + 1;
      repeated.bytes += Math.max(0, places[2 * at + 1]!);
    }
    this.#spendRepeated(repeated.bytes);
    return i;
  }

  /** -1 if the dictionary has no room for this string, which will have this index. */
  #codeOf(bytes: Uint8Array, start: number, length: number, index: number): number {
    if (length < 0) return 0;
    if (length > DICTIONARY_BYTES_MAX) return -1;
    this.#table ??= this.budget.takeDictionary();
    const code = 1 + this.#table.add(bytes, start + length, start);
    if (code < this.#entryCount) return code;
    const { data } = this;
    if (code === ENTRIES_MAX || data.position + length > DICTIONARY_BYTES_MAX) return -1;
    if (code === TRIAL_ENTRIES && hasFewRepeats(this.#codes!.subarray(0, index))) return -1;
    const { capacity } = this.budget;
    if (code >= TRIAL_ENTRIES && capacity > 0 && ROWS_PER_ENTRY_MIN * code > capacity) return -1;
    this.places = grown(this.places, 2 * code + 2);
    this.places[2 * code] = data.position;
    this.places[2 * code + 1] = length;
    if (data.position + length > data.bytes.length) this.grow(4 * (data.position + length));
    data.writeBytes(bytes, start, start + length);
    this.#entries = undefined;
    return this.#entryCount++;
  }

  #spendRepeated(bytes: number): void {
    this.budget.repeatedBytes += bytes;
    this.budget.spend(bytes);
  }

  /** Gives up the dictionary. The first `length` strings keep sharing its bytes. */
  #expand(length: number): this {
    const [codes, entries] = [this.#codes, this.places];
    if (codes === undefined) return this;
    this.budget.varied.add(this.#path);
    this.places = this.budget.takeInts(2 * Math.max(length, this.budget.capacity) + 2);
    for (let first = 0; first < length; first += BATCH_ROWS_MAX) {
      const rows = rowRange(0, Math.min(BATCH_ROWS_MAX, length - first));
      gatherPlaces(entries, codes.subarray(first), rows, this.places.subarray(2 * first));
    }
    this.#codes = this.#entries = this.#source = undefined;
    return this;
  }

  at(index: number): unknown {
    const code = this.#codes?.[index];
    return code === undefined ? textAt(this.data.bytes, this.places, index) : this.#entryAt(code);
  }

  #entryAt(code: number): string | undefined {
    const texts = this.#texts;
    while (texts.length <= code) texts.push(undefined);
    texts[code] ??= textAt(this.data.bytes, this.places, code);
    return texts[code];
  }

  override scatter(targets: Int32Array): void {
    if (this.#codes) scatterInts(this.#codes, targets);
    else super.scatter(targets);
  }

  override share(length: number): SharedBytes {
    if (this.#codes === undefined) return super.share(this.#allAsEntries(length).length / 2);
    return { ...super.share(this.#entryCount), codes: sharedCopy(this.#codes.subarray(0, length)) };
  }

  override adopt(shared: SharedBytes): void {
    super.adopt(shared);
    this.#codes = shared.codes;
    this.#entries = shared.places;
    this.#gathered = new Int32Array(BATCH_ROWS_MAX);
  }

  override encode(start: number, end: number, to: ByteWriter): void {
    const codes = this.#codes?.subarray(start, end);
    const used = codes ? renumber(this.places, codes, this.#entryCount) : 0;
    const entries = used <= 8 + (end - start) / 2 ? used : 0;
    to.writeByte(entries >> 8);
    to.writeByte(entries & 0xff);
    if (codes === undefined) return super.encode(start, end, to);
    if (entries === 0) return writeValues(this.data.bytes, this.places, end - start, to, codes);
    writeValues(this.data.bytes, chunkPlaces, entries, to);
    writeArray(to, shortCodes, 2 * (end - start));
  }

  override decode(from: ByteReader, count: number): void {
    const entries = from.bytes.readUInt16BE(from.position);
    from.position += 2;
    super.decode(from, entries || count);
    this.#entryCount = entries;
    this.#entries = this.#narrowed = undefined;
    this.#codes = entries === 0 ? undefined : grown(this.#codes ?? new Int32Array(0), count);
    if (this.#codes === undefined) return;
    readArray(from, shortCodes, 2 * count);
    this.#codes.set(shortCodes.subarray(0, count));
    this.#texts = [];
  }

  slice(start: number, end: number): Column {
    if (this.#codes) return this.#codedColumn(this.#codes.subarray(start, end));
    const [bytes, places] = [this.#bytes, this.places.subarray(2 * start, 2 * end)];
    const at = (row: number) => textAt(bytes, places, row);
    return { kind: "text", bytes, places, codes: undefined, at };
  }

  gather(indices: Int32Array, rows: Int32Array, length: number): Column {
    const [codes, { budget }] = [this.#codes, this];
    if (codes === undefined) {
      this.#entries ??= this.#allAsEntries(length);
      const [bytes, places] = [this.#bytes, this.#entries];
      const at = (row: number) => textAt(bytes, places, indices[row]!);
      return { kind: "text", bytes, places, codes: indices, at };
    }
    if (this.#gathered === undefined && length > CACHED_VALUES_MAX) {
      this.#narrowed = new Uint16Array(budget.takeBuffer(2 * length));
      this.#narrowed.set(codes.subarray(0, length));
    }
    this.#gathered ??= budget.takeInts(BATCH_ROWS_MAX);
    if (this.#narrowed) gatherShorts(this.#narrowed, indices, rows, this.#gathered);
    else gatherInts(codes, indices, rows, this.#gathered);
    return this.#codedColumn(this.#gathered);
  }

  /** A last, missing one follows, for `blanked`. */
  #allAsEntries(length: number): Int32Array {
    this.places = grown(this.places, 2 * length + 2);
    this.places.set([0, -1], 2 * length);
    return this.places.subarray(0, 2 * length + 2);
  }

  get #bytes(): Buffer {
    return this.data.bytes.subarray(0, this.data.position);
  }

  #codedColumn(codes: Int32Array): Column {
    this.#entries ??= this.places.subarray(0, 2 * this.#entryCount);
    const at = (row: number) => this.#entryAt(codes[row]!);
    return { kind: "text", bytes: this.#bytes, places: this.#entries, codes, at };
  }
}

/** Codes the rows from the index `first` on. Returns the index of the first with a new entry. */
function translate(
  codes: Int32Array,
  known: Int32Array,
  places: Int32Array,
  rows: Int32Array,
  first: number,
  to: Int32Array,
): number {
  let i = first;
  let bytes = 0;
  for (; i < rows.length; i++) {
    const code = known[codes[rows[i]!]!]!;
    if (code === 0) break;
    to[i] = code - 1;
    bytes += Math.max(0, places[2 * code - 1]!);
  }
  repeated.bytes += bytes;
  return i;
}

/** Fills `shortCodes` and `chunkPlaces` with the entries that occur, and returns their number. */
function renumber(places: Int32Array, codes: Int32Array, entryCount: number): number {
  let count = 0;
  chunkCodes.fill(0, 0, entryCount);
  for (let i = 0; i < codes.length; i++) {
    const code = codes[i]!;
    if (chunkCodes[code] === 0) {
      chunkPlaces[2 * count] = places[2 * code]!;
      chunkPlaces[2 * count + 1] = places[2 * code + 1]!;
      chunkCodes[code] = ++count;
    }
    shortCodes[i] = chunkCodes[code]! - 1;
  }
  return count;
}

function hasFewRepeats(codes: Int32Array): boolean {
  return codes.reduce((count, code) => count + Math.sign(code), 0) < 1.07 * TRIAL_ENTRIES;
}
