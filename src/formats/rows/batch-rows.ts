/**
 * Makes single records from the columns of a batch, for a job or for the plain path of a dataset.
 * Many columns repeat a few short texts, such as countries or URLs. A kernel gives each an id, so
 * that its string is made once, and so that a job that emits it as a key needs no lookup.
 *
 *     scratch   [the table of `assembly/intern-texts.ts`][the ids of a batch's texts]
 */

import type { Column, TextColumn } from "../../api/batch.ts";
import { knownField, noteFieldTexts } from "../../api/words/known-field.ts";
import { code } from "../../kernels/generated/intern-texts.ts";
import { INTERNED_TEXTS_SCRATCH as SCRATCH } from "../../kernels/scratch.ts";
import { memoryOf, PerMemory } from "../../kernels/slot-memory.ts";
import { type MakeRowOfColumns, type Row, rowOfColumnsMaker } from "./make-row.ts";

interface Functions {
  intern(places: number, count: number, table: number, ids: number): void;
}

/** As in the kernel. The id 0 stands for no text. */
const TEXTS_MAX = 16 * 1024;
const SLOTS_END = 64 + 128 * 1024;
const IDS = SCRATCH.offset + SLOTS_END + 32 * TEXTS_MAX;
/** After this many rows, a column whose texts rarely repeat is no longer interned. */
const TRIAL_ROWS = 2 * TEXTS_MAX;
const MISSES_SHARE_MAX = 3 / 4;

const tables = new PerMemory((memory) => {
  new Uint8Array(memory.buffer, SCRATCH.offset, SLOTS_END).fill(0);
  const strings = new Array<string | undefined>(TEXTS_MAX).fill(undefined);
  return { strings, intern: memory.kernel<Functions>(code)!.intern };
});

class InternedTexts {
  readonly kind = "values";
  ids!: Uint16Array;
  strings!: (string | undefined)[];
  #texts!: TextColumn;
  #rows = 0;
  #misses = 0;

  /** Writes the ids at this address. False if they are not worth it, or do not fit. */
  enter(texts: TextColumn, address: number): boolean {
    const { bytes, places } = texts;
    const count = places.length / 2;
    const isVaried = this.#rows > TRIAL_ROWS && this.#misses > MISSES_SHARE_MAX * this.#rows;
    if (isVaried || address + 2 * count > SCRATCH.offset + SCRATCH.bytes) return false;
    const { strings, intern } = tables.of(memoryOf(bytes))!;
    intern(places.byteOffset, count, SCRATCH.offset, address);
    this.ids = new Uint16Array(bytes.buffer, address, count);
    this.strings = strings;
    this.#texts = texts;
    this.#rows += count;
    return true;
  }

  at(row: number): string | undefined {
    return this.strings[this.ids[row]!] ?? this.#decode(row);
  }

  #decode(row: number): string | undefined {
    const [id, { bytes, places }] = [this.ids[row]!, this.#texts];
    const [start, length] = [places[2 * row]!, places[2 * row + 1]!];
    if (length > 0) this.#misses++;
    if (id === 0) return this.#texts.at(row);
    // The column's own string is a slice, which would keep its neighbours in memory.
    this.strings[id] = (bytes as Buffer).toString("utf8", start, start + length);
    return this.strings[id];
  }
}

export class BatchRows {
  readonly #names: readonly string[];
  readonly #areWhole: readonly boolean[];
  readonly #interned: readonly InternedTexts[];
  #columns: readonly Column[] = [];
  #make: MakeRowOfColumns | undefined;
  /** The ids of the first interned column, which may be the job's keys. */
  #keyIds: Uint16Array | undefined;

  constructor(fields: readonly { readonly name: string; readonly kind: string }[]) {
    this.#names = fields.map(({ name }) => name);
    this.#areWhole = fields.map(({ kind }) => kind === "int");
    this.#interned = fields.map(() => new InternedTexts());
  }

  /** Starts on a batch. Its texts are in the slot's memory, as `textColumn` has them. */
  enter(given: readonly Column[]): void {
    let address = IDS;
    const columns = given.map((column, index) => {
      const interned = this.#interned[index]!;
      if (column.kind !== "text" || !interned.enter(column, address)) return column;
      address += interned.ids.byteLength;
      return interned;
    });
    const key = columns.find((column) => column instanceof InternedTexts);
    this.#keyIds = key?.ids;
    if (key !== undefined) noteFieldTexts(key.strings);
    if (this.#make === undefined || columns.some((it, i) => it.kind !== this.#columns[i]!.kind)) {
      const kinds = columns.map(({ kind }) => kind);
      this.#make = rowOfColumnsMaker(this.#names, kinds, this.#areWhole);
    }
    this.#columns = columns;
  }

  at(row: number): Row {
    if (this.#keyIds !== undefined) knownField.number = this.#keyIds[row]!;
    return this.#make!(this.#columns, row);
  }
}
