/**
 * Describes the keys of a batch as small numbers, for `key-codes.ts`. Each column is a *digit*: an
 * integer or a day within a range, an entry of a dictionary, or a row of a join's table, which
 * stands for all columns from there.
 *
 * What always holds: until the digits change, equal codes mean keys with equal bytes.
 */

import type { Column, NumberColumn, TextColumn } from "../../../../api/batch.ts";
import { clearBytes } from "../../../../base/bytes/copy-bytes.ts";
import { KeyTable } from "../../../../base/bytes/key-table.ts";
import { code } from "../../../../kernels/generated/codes.ts";
import { RESTS } from "../../../../kernels/row-lists.ts";
import { DAY_MS } from "../../../../types/times.ts";
import { origins } from "./columns.ts";
import type { RowBytes, RowPart } from "./row-bytes.ts";

interface Digit {
  /** How many values it has. */
  readonly size: number;
  /** What they refer to: a table, a dictionary, or the kind of a column of numbers. */
  readonly source: unknown;
  /** Of numbers: the one that has the value 1. A missing one has 0. */
  readonly least?: number;
  /** Of a table: its column. */
  readonly path?: string;
}

/** Adds `factor` times the digit of each row at the address `rows` to its code. */
type Add = (count: number, rows: number, factor: number, codes: number) => void;

type Functions = Record<"rangeOf" | "addNumbers" | "addIndices", (...numbers: number[]) => number>;

/** The entries of such small dictionaries are numbered, so that codes outlive a row group. */
const NUMBERED_ENTRIES_MAX = 1024;
const NUMBERED_BYTES_MAX = 256 * 1024;

export class KeyDigits {
  /** The number of codes. */
  size = 0;
  /** Whether the codes of the batch before have lost their meaning. */
  hasChanged = true;
  /** False if the next row group will change them. */
  isLasting = true;
  readonly #rows: RowBytes;
  readonly #functions: Functions;
  readonly #sizeMax: number;
  #digits: readonly Digit[] = [];
  #adders: readonly Add[] = [];
  #shape = "";
  readonly #numbered: EntryNumbers[] = [];
  /** By part: set once a number was no digit. Most later ones would be none either. */
  readonly #isRefused: boolean[] = [];

  constructor(rows: RowBytes, sizeMax: number) {
    this.#rows = rows;
    this.#functions = rows.memory.kernel<Functions>(code)!;
    this.#sizeMax = sizeMax;
  }

  /** Takes the batch that was entered. False if its keys have no codes. */
  take(parts: readonly RowPart[]): boolean {
    const columns = parts.flatMap((it) =>
      typeof it === "object" && "column" in it ? it.column : [],
    );
    const shape = parts
      .map((it) => (typeof it === "object" && "column" in it ? `:${it.form}` : it))
      .join(" ");
    const found = columns.map((column, index) => this.#digitOf(column, index));
    // The columns of a join's table count as its row, unless they have fewer values together.
    const all = columns.map((it) => origins.get(it));
    for (const indices of new Set(all.map((it) => it?.indices))) {
      if (indices === undefined) continue;
      const own = all.flatMap((it, index) => (it?.indices === indices ? index : []));
      const { table } = all[own[0]!]!;
      if (sizeOf(own.map((index) => found[index]?.[0])) < table.length) continue;
      for (const index of own) {
        const digit = { size: 1, source: table, path: all[index]!.path };
        this.#isRefused[index] = true;
        found[index] =
          index === own[0]
            ? this.#ofIndices({ ...digit, size: table.length }, indices)
            : [digit, () => undefined];
      }
    }
    this.size = sizeOf(found.map((it) => it?.[0]));
    if (this.size > this.#sizeMax) return false;
    const digits = found.map((it) => it![0]);
    this.hasChanged =
      shape !== this.#shape || digits.some((it, at) => !isSame(it, this.#digits[at]));
    this.isLasting = !digits.some(({ source }) => source instanceof Int32Array);
    [this.#shape, this.#digits, this.#adders] = [shape, digits, found.map((it) => it![1])];
    return true;
  }

  /** Writes the codes of the rows at the address `rows` to the address `codes`. */
  write(count: number, rows: number, codes: number): void {
    clearBytes(this.#rows.bytes, codes, codes + 4 * count);
    for (let at = 0, factor = 1; at < this.#digits.length; factor *= this.#digits[at++]!.size)
      this.#adders[at]!(count, rows, factor, codes);
  }

  #digitOf(column: Column, index: number): [Digit, Add] | undefined {
    if (this.#isRefused[index]) return undefined;
    if (column.kind === "number" || column.kind === "date") return this.#ofNumbers(column, index);
    if (column.kind !== "text" || column.codes === undefined) return undefined;
    this.#numbered[index] ??= new EntryNumbers();
    const [{ places, codes }, source] = [column, this.#numbered[index]];
    const numbers = source.of(column);
    const digit = numbers
      ? { size: source.size, source }
      : { size: places.length / 2, source: places };
    return this.#ofIndices(digit, codes!, numbers);
  }

  #ofIndices(digit: Digit, indices: Int32Array, numbers?: Int32Array): [Digit, Add] | undefined {
    const [at, by] = [this.#rows.placeColumn(indices), numbers ? this.#rows.place(numbers) : 0];
    if (at === undefined || by === undefined) return undefined;
    return [digit, (...given) => this.#functions.addIndices(...given, at, by)];
  }

  #ofNumbers({ kind, values }: NumberColumn, index: number): [Digit, Add] | undefined {
    const [rows, unit] = [this.#rows, kind === "date" ? DAY_MS : 1];
    const at = rows.placeColumn(values);
    const areWhole =
      at !== undefined && this.#functions.rangeOf(rows.count, rows.rows, at, unit, RESTS);
    const before = this.#digits[index]?.source === kind ? this.#digits[index] : undefined;
    const digit = widened(before, kind, rows.words[RESTS / 4]!, rows.words[RESTS / 4 + 1]!);
    this.#isRefused[index] = !areWhole || digit.size > this.#sizeMax;
    if (this.#isRefused[index]) return undefined;
    return [digit, (...given) => this.#functions.addNumbers(...given, at!, unit, digit.least!)];
  }
}

function sizeOf(digits: readonly (Digit | undefined)[]): number {
  return digits.reduce((all, it) => all * (it?.size ?? Number.POSITIVE_INFINITY), 1);
}

function isSame(one: Digit, other: Digit | undefined): boolean {
  return (["source", "size", "least", "path"] as const).every(
    (name) => one[name] === other?.[name],
  );
}

/** A digit that also has the integers from `low` to `high`, and room to spare where it has grown. */
function widened(before: Digit | undefined, source: string, low: number, high: number): Digit {
  if (low > high) return before ?? { source, size: 1, least: 0 };
  if (before === undefined || before.size === 1) {
    const spare = Math.floor((high - low) / 128);
    return { source, least: low - spare, size: high - low + 2 * spare + 2 };
  }
  const [first, last] = [before.least!, before.least! + before.size - 2];
  const least = low < first ? low - before.size : first;
  return { source, least, size: (high > last ? high + before.size : last) - least + 2 };
}

/** Gives equal texts of all small dictionaries of a column one number. A missing one has 0. */
class EntryNumbers {
  /** Above all numbers. It grows in steps, since codes change with it. */
  size = 0;
  readonly #texts = new KeyTable();
  #latest: { readonly places: Int32Array; readonly numbers: Int32Array } | undefined;

  /** By entry. Undefined if there are too many. */
  of({ bytes, places }: TextColumn): Int32Array | undefined {
    if (this.#latest?.places === places) return this.#latest.numbers;
    const texts = this.#texts;
    const isLarge = Math.max(places.length / 2, texts.count) > NUMBERED_ENTRIES_MAX;
    if (isLarge || bytes.length + texts.sizeBytes > NUMBERED_BYTES_MAX) return undefined;
    const numbers = new Int32Array(places.length / 2);
    for (let at = 0; at < places.length; at += 2)
      if (places[at + 1]! >= 0)
        numbers[at >> 1] = 1 + texts.add(bytes, places[at]! + places[at + 1]!, places[at]);
    if (texts.count >= this.size) this.size = Math.max(texts.count + 1, 2 * this.size);
    this.#latest = { places, numbers };
    return numbers;
  }
}
