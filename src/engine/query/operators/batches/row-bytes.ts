/**
 * Writes the rows of a batch as bytes, with the kernel `rows.ts`: keys for a table, records for a
 * shuffle or for a run. The bytes are those that the encoders in `encoding/` would write.
 */

import { BATCH_ROWS_MAX, type Column, longsOf, type TextColumn } from "../../../../api/batch.ts";
import { bytesOf, copyBytes } from "../../../../base/bytes/copy-bytes.ts";
import { code } from "../../../../kernels/generated/rows.ts";
import {
  LIST,
  type List,
  SLICE_ROWS,
  SLOTS,
  SLOTS_BYTES,
  STAGED,
} from "../../../../kernels/row-lists.ts";
import { COLUMNS_SCRATCH, DICTIONARIES_SCRATCH } from "../../../../kernels/scratch.ts";
import { currentSlotMemory, PerMemory, type SlotMemory } from "../../../../kernels/slot-memory.ts";
import { scalarKindOf } from "./columns.ts";
import { copyTexts, gatherPlaces, longestEntry, SPARE_BYTES, type Texts } from "./gather.ts";

/**
 * How a column is written: as a record has it, as a key in either order, or as its own bytes. With
 * `undo`, a row loses as many bytes as its text has.
 */
export const FORM = { value: 0, key: 1, descending: 2, raw: 3, undo: 4 } as const;
export type Form = (typeof FORM)[keyof typeof FORM];

/** A column, bytes that are the same in each row, or the list in which the place is noted. */
export type RowPart = { readonly column: Column; readonly form: Form } | Uint8Array | List;

/** Longer rows take the plain path, which checks the limits. */
export const ROW_BYTES_MAX: number = 32 * 1024;
const NUMBER_BYTES_MAX = { value: 10, nanos: 15, key: 20 };
/** Up to so many bytes are copied whole for the texts among them. */
const SCATTERED_BYTES = 128 * 1024;
/** To copy so many bytes for each row is faster than to find those that the rows have. */
const DENSE_ROW_BYTES = 128;

/** Each row may get room for the longest entry of a dictionary, if that is no longer than this. */
const BOUNDED_BYTES_MAX = 200;

interface Functions {
  begin(count: number, starts: number, ends: number, first: number, stride: number): void;
  putBytes(count: number, ends: number, from: number, length: number): void;
  putNumbers(...numbers: number[]): void;
  putLongs(...numbers: number[]): void;
  putTexts(...numbers: number[]): void;
  longest(count: number, rows: number, places: number, codes: number): number;
  findSpan(count: number, rows: number, places: number, to: number): number;
  endRecords(...numbers: number[]): number;
  sizeOf(count: number, starts: number, ends: number): number;
}

/** Rows whose columns are in the slot's memory, ready to be written. */
export interface RowPlan {
  /** No row takes more bytes. */
  readonly stride: number;
  /** The most rows that `write` takes. */
  readonly rowsMax: number;
  /** For each part, the address of its numbers, or of its dictionary's codes; otherwise 0. */
  readonly columns: readonly number[];
  /** Writes the rows whose indices are at the address `rows`, and fills the lists of borders. */
  write(rows: number, count: number): void;
}

type Addresses = readonly [bytes: number, places: number];

const decodedPlaces = new Int32Array(2 * BATCH_ROWS_MAX);

export class RowBytes {
  readonly memory: SlotMemory;
  readonly functions: Functions;
  readonly bytes: Buffer;
  /** The memory as numbers: that at the address `at` is `words[at >> 2]`. */
  readonly words: Int32Array;
  #columnsEnd = COLUMNS_SCRATCH.offset;
  #dictionariesEnd = DICTIONARIES_SCRATCH.offset;
  /** Where each is, or else how many rows have asked for it. */
  #dictionaries = new WeakMap<object, Addresses | number>();
  readonly #placed = new Map<ArrayBufferView, number | undefined>();
  /** Whether a dictionary has found no room. */
  #isCrowded = false;
  /** The address of the batch's rows, their number, and the rows themselves. */
  rows = 0;
  count = 0;
  given: Int32Array = new Int32Array(0);

  private constructor(memory: SlotMemory, functions: Functions) {
    this.memory = memory;
    this.functions = functions;
    this.bytes = Buffer.from(memory.buffer);
    this.words = new Int32Array(memory.buffer);
  }

  /** That of the running attempt; undefined without kernels. */
  static current(): RowBytes | undefined {
    return RowBytes.#instances.of(currentSlotMemory());
  }

  static readonly #instances = new PerMemory((memory) => {
    const functions = memory.kernel<Functions>(code);
    return functions && new RowBytes(memory, functions);
  });

  /** Begins with the rows of another batch. Earlier plans and addresses are no longer valid. */
  enter(rows: Int32Array): void {
    this.#columnsEnd = COLUMNS_SCRATCH.offset;
    if (this.#isCrowded) {
      this.#isCrowded = false;
      this.#dictionariesEnd = DICTIONARIES_SCRATCH.offset;
      this.#dictionaries = new WeakMap();
    }
    if (this.#placed.size > 0) this.#placed.clear();
    this.given = rows;
    this.count = rows.length;
    this.rows = this.place(rows)!;
  }

  /** The address of these numbers, which are copied if need be. Undefined if there is no room. */
  place(view: ArrayBufferView): number | undefined {
    if (view.buffer === this.memory.buffer) return view.byteOffset;
    const at = this.#take(view.byteLength);
    return at && this.#copy(view, at);
  }

  #take(byteLength: number): number | undefined {
    const at = this.#columnsEnd;
    const end = at + roomFor({ byteLength });
    if (end > COLUMNS_SCRATCH.offset + COLUMNS_SCRATCH.bytes) return undefined;
    this.#columnsEnd = end;
    return at;
  }

  /** As `place`, for an array with `size` numbers for each row. Only the batch's are copied. */
  placeRows(all: Float64Array | BigInt64Array | Int32Array, size = 1): number | undefined {
    const first = size * (this.given[0] ?? 0);
    const at = this.place(all.subarray(first, size * ((this.given.at(-1) ?? -1) + 1)));
    return at && at - first * all.BYTES_PER_ELEMENT;
  }

  /** As `placeRows`, for the values or codes of a column. They are copied once for a batch. */
  placeColumn(all: Float64Array | BigInt64Array | Int32Array): number | undefined {
    if (!this.#placed.has(all)) this.#placed.set(all, this.placeRows(all));
    return this.#placed.get(all);
  }

  #copy(view: ArrayBufferView, at: number): number {
    copyBytes(bytesOf(view), 0, view.byteLength, this.bytes, at);
    return at;
  }

  /** The addresses of the bytes, the places and the codes. */
  placeTexts({ bytes, places, codes }: Texts): (number | undefined)[] {
    if (codes !== undefined) {
      const dictionary = this.#placeDictionary(bytes, places);
      if (dictionary !== undefined) return [...dictionary, this.placeColumn(codes)];
      gatherPlaces(places, codes, this.given, decodedPlaces);
      return this.placeTexts({ bytes, places: decodedPlaces, codes: undefined });
    }
    if (bytes.buffer === this.memory.buffer)
      return [bytes.byteOffset, this.placeRows(places, 2), 0];
    const rows = this.given;
    if (bytes.length <= Math.min(DENSE_ROW_BYTES * rows.length, 2 * SCATTERED_BYTES))
      return [this.#placeOnce(bytes), this.placeRows(places, 2), 0];
    const [own, span] = [this.placeRows(places, 2), this.#take(8)];
    if (own === undefined || span === undefined) return [undefined];
    const sum = this.functions.findSpan(this.count, this.rows, own, span);
    const [start, end] = [this.words[span >> 2]!, this.words[(span >> 2) + 1]!];
    // Kernels also load from the place of a missing text, which must not be below address 0.
    if (end - start > Math.max(SCATTERED_BYTES, 2 * sum) || start > COLUMNS_SCRATCH.offset)
      return this.#gatherTexts(bytes, places, sum);
    const at = this.place(bytes.subarray(start, end));
    return [at && at - start, own, 0];
  }

  /** A dictionary is copied once, when enough rows have asked for it. Undefined until then. */
  #placeDictionary(bytes: Uint8Array, places: Int32Array): Addresses | undefined {
    const known = this.#dictionaries.get(places) ?? 0;
    if (typeof known !== "number") return known;
    const [asked, size] = [known + this.count, roomFor(bytes) + roomFor(places)];
    this.#dictionaries.set(places, asked);
    if (size > Math.min(DICTIONARIES_SCRATCH.bytes, SCATTERED_BYTES + DENSE_ROW_BYTES * asked))
      return undefined;
    const at = this.#dictionariesEnd;
    if (at + size > DICTIONARIES_SCRATCH.offset + DICTIONARIES_SCRATCH.bytes) {
      this.#isCrowded = true;
      return undefined;
    }
    const placed = [this.#copy(bytes, at), this.#copy(places, at + roomFor(bytes))] as const;
    this.#dictionaries.set(places, placed);
    this.#dictionariesEnd += size;
    return placed;
  }

  /** Several columns may have their texts in these bytes, and one may be both a key and a value. */
  #placeOnce(bytes: Uint8Array): number | undefined {
    if (!this.#placed.has(bytes)) this.#placed.set(bytes, this.place(bytes));
    return this.#placed.get(bytes);
  }

  /** Copies texts one by one that lie far apart, as those of a join's side do. */
  #gatherTexts(bytes: Uint8Array, places: Int32Array, sum: number): (number | undefined)[] {
    const rows = this.given;
    const [own, start] = [this.#take(8 * (rows.at(-1)! + 1)), this.#take(sum)];
    if (own === undefined || start === undefined) return [undefined];
    copyTexts({ bytes, places, codes: undefined }, rows, this.bytes, start);
    placeInTurn(places, rows, start, this.words.subarray(own >> 2));
    return [0, own, 0];
  }

  #textSteps(column: TextColumn, form: Form, isSparse: boolean) {
    const { functions } = this;
    const bound = column.codes ? longestEntry(column.places) : Number.POSITIVE_INFINITY;
    if (isSparse && column.bytes.length > SCATTERED_BYTES && bound <= BOUNDED_BYTES_MAX) {
      const [codes, own] = [this.placeColumn(column.codes!), this.#take(8 * BATCH_ROWS_MAX)];
      if (codes === undefined || own === undefined) return undefined;
      const places = this.words.subarray(own >> 2);
      const put = (first: number, count: number): void => {
        const rows = this.words.subarray(first >> 2, (first >> 2) + count);
        gatherPlaces(column.places, column.codes!, rows, places);
        copyTexts({ bytes: column.bytes, places, codes: undefined }, rows, this.bytes, STAGED);
        placeInTurn(places, rows, STAGED, places);
        functions.putTexts(count, LIST.ends, first, 0, own, 0, form);
      };
      return { codes, longest: bound, put };
    }
    const place = this.placeTexts(column) as [number, number, number];
    if (place.includes(undefined!)) return undefined;
    const longest =
      bound <= BOUNDED_BYTES_MAX / 4
        ? bound
        : functions.longest(this.count, this.rows, place[1], place[2]);
    const put = (rows: number, count: number) =>
      functions.putTexts(count, LIST.ends, rows, ...place, form);
    return { codes: place[2], longest, put };
  }

  /**
   * Undefined if a column has other values than kernels know, or a row may be too long. With
   * `isSparse`, few rows will be written, so the texts of a large dictionary are copied only then.
   */
  plan(parts: readonly RowPart[], isSparse = false): RowPlan | undefined {
    const { functions, bytes } = this;
    const steps: ((rows: number, count: number) => void)[] = [];
    const columns: number[] = [];
    let stride = SPARE_BYTES;
    for (const part of parts) {
      let address = 0;
      if (typeof part === "number") {
        steps.push((_, count) => bytes.copyWithin(part, LIST.ends, LIST.ends + 4 * count));
      } else if (part instanceof Uint8Array) {
        const from = this.place(part);
        if (from === undefined) return undefined;
        stride += part.length;
        steps.push((_, count) => functions.putBytes(count, LIST.ends, from, part.length));
      } else if (part.column.kind === "text") {
        const texts = this.#textSteps(part.column, part.form, isSparse);
        if (texts === undefined) return undefined;
        const { longest } = texts;
        address = texts.codes;
        stride += 5 + (part.form === FORM.value || part.form === FORM.raw ? longest : 2 * longest);
        steps.push(texts.put);
      } else {
        const { column, form } = part;
        const longs = longsOf(column);
        const all = column.kind === "values" ? longs?.values : column.values;
        const values = all && this.placeColumn(all);
        if (values === undefined) return undefined;
        address = values;
        const isDate = Number(scalarKindOf(column) === "date");
        const mayLack = Number(column.kind !== "bigint");
        stride +=
          NUMBER_BYTES_MAX[form !== FORM.value ? "key" : longs && isDate ? "nanos" : "value"];
        steps.push((rows, count) =>
          longs
            ? functions.putLongs(count, LIST.ends, rows, values, isDate, mayLack, form)
            : functions.putNumbers(count, LIST.ends, rows, values, isDate, form),
        );
      }
      columns.push(address);
    }
    if (stride > ROW_BYTES_MAX) return undefined;
    const write = (rows: number, count: number): void => {
      functions.begin(count, LIST.starts, LIST.ends, SLOTS, stride);
      for (const step of steps) step(rows, count);
    };
    const rowsMax = Math.min(SLICE_ROWS, Math.floor(SLOTS_BYTES / stride));
    return { stride, rowsMax, columns, write };
  }

  /** Calls `take` for each slice of the batch, with the address of its rows and their number. */
  slices(rowsMax: number, take: (rows: number, count: number) => void): void {
    const [first, all] = [this.rows, this.count];
    for (let done = 0; done < all; done += rowsMax)
      take(first + 4 * done, Math.min(rowsMax, all - done));
  }
}

/** The places that these texts have after `copyTexts`. */
function placeInTurn(places: Int32Array, rows: Int32Array, start: number, to: Int32Array): void {
  for (let i = 0, end = start; i < rows.length; i++) {
    const at = 2 * rows[i]!;
    to[at] = end;
    to[at + 1] = places[at + 1]!;
    end += Math.max(0, places[at + 1]!);
  }
}

function roomFor({ byteLength }: Pick<ArrayBufferView, "byteLength">): number {
  return (byteLength + 2 * SPARE_BYTES) & -SPARE_BYTES;
}
