/**
 * Reads columns of numbers and times. Kernels read the standard spellings, and others by their
 * templates. The row decoder reads the first cells of each shape, and all that a kernel refuses.
 */

import type { Column } from "../../../api/batch.ts";
import { noteFastPath } from "../../../base/fast-paths.ts";
import { code } from "../../../kernels/generated/cell-templates.ts";
import { CELL_TEMPLATES_SCRATCH } from "../../../kernels/scratch.ts";
import { currentSlotMemory } from "../../../kernels/slot-memory.ts";
import { type TimeZone, zoneNamed } from "../../../types/time-zones.ts";
import { isInstant } from "../../../types/type-names.ts";
import { plainValue } from "../../rows/exact-columns.ts";
import { isDigit } from "../../rows/plain-cells.ts";
import { TEMPLATE_KINDS, type Template } from "../cells/cell-templates.ts";
import { cellValue, isDateKind } from "../cells/cell-values.ts";
import { withoutCurrency } from "../cells/currencies.ts";
import type { FoundColumn } from "../layout/find-columns.ts";
import { BAD, CONSTANTS, type PieceCells } from "./piece-cells.ts";

/** Those of the kernel `cell-templates.ts`, which draws its table. */
interface TemplateFunctions {
  readCells(...numbers: number[]): number;
  readonly vacancy: { readonly value: number };
}

const TABLE = CELL_TEMPLATES_SCRATCH.offset;
const ENTRIES = 1024;
const ENTRY_BYTES = 112;
const SHAPE_BYTES = 48;
/** A template costs as much as several cells, so a column with only a few odd ones gets none. */
const DECODED_CELLS_MIN = 8;
/** In a small file with many shapes, most would be used once. So each waits for more cells. */
const WAITING_CELLS_MAX = 32;

/** Reads one column of all pieces of a file. */
export class NumberColumnReader {
  readonly #cells: PieceCells;
  readonly #column: FoundColumn;
  /** Its place among the columns that are read. */
  readonly #index: number;
  readonly #kind: "number" | "date";
  readonly #zone: TimeZone | undefined;
  /** What kernels make of the words of the option `empty`, such as `-999`. */
  readonly #emptyValues: readonly number[];
  /** Once a value was missing it stays set, because loops are compiled for it. */
  #mayLack = false;
  /** How many of the quick kernels have met a cell that they refuse. */
  #refused = 0;
  #decodedCells = 0;
  #templates = 0;
  /** The number of decoded cells from which the next template is made. */
  #nextTemplate = 0;

  constructor(cells: PieceCells, column: FoundColumn, index: number) {
    const [{ spelling }, { name, kind }] = [cells.layout, column];
    const { timeZone, empty = [], currencies } = spelling;
    this.#cells = cells;
    this.#column = column;
    this.#index = index;
    this.#kind = isDateKind(kind) ? "date" : "number";
    this.#zone = timeZone !== undefined && isInstant(kind) ? zoneNamed(timeZone) : undefined;
    this.#emptyValues = [...empty]
      .map((word) => withoutCurrency(word, currencies?.get(name)))
      .map((word) => plainValue(cellValue(word, isDateKind(kind) ? kind : "float", spelling)))
      .filter((value) => !Number.isNaN(value));
  }

  /** Another file may mean something else by the same shapes. */
  static forgetTemplates({ whole }: PieceCells): void {
    whole.fill(0, TABLE, TABLE + ENTRIES);
  }

  /** Undefined if no number stands for one of the values. */
  read(address: number): Column | undefined {
    const { whole, found, layout } = this.#cells;
    const values = new Float64Array(whole.buffer, address, found.count);
    const odd = this.#readStandard(address);
    if (odd > 0 && !this.#readOdd(odd, values)) return undefined;
    if (this.#column.kind === "date" && !layout.spelling.keepsFineTimes)
      for (let row = 0; row < values.length; row++) values[row] = Math.floor(values[row]!);
    for (const value of this.#emptyValues)
      for (let row = values.indexOf(value); row !== -1; row = values.indexOf(value, row + 1))
        if (!this.#decode(row, values)) return undefined;
    return { kind: this.#kind, values, mayLack: this.#mayLack };
  }

  /** Returns the number of odd cells. */
  #readStandard(address: number): number {
    const [cells, column] = [this.#cells, this.#column];
    if (this.#zone !== undefined) {
      for (let row = 0; row < cells.found.count; row++) cells.odd[row] = row;
      return cells.found.count;
    }
    const { setDecimal, readDigits, readDecimals, readNumbers, readTimes, lacks } = cells.functions;
    setDecimal(CONSTANTS, cells.decimalOf(column));
    for (; this.#kind === "number" && this.#refused < 2; this.#refused++) {
      const quick = this.#refused === 0 ? readDigits : readDecimals;
      if (cells.call(quick, column, CONSTANTS, address) === 1) return 0;
      // The cells of a row that is left say nothing about their column.
      if (cells.leftRows > 0) break;
    }
    lacks.value = 0;
    const kernel = this.#kind === "date" ? readTimes : readNumbers;
    const odd = cells.call(kernel, column, CONSTANTS, address);
    this.#mayLack ||= lacks.value === 1;
    return odd;
  }

  #readOdd(count: number, values: Float64Array): boolean {
    const { odd } = this.#cells;
    let at = 0;
    for (; at < count && this.#decodedCells < DECODED_CELLS_MIN; at++)
      if (!this.#decode(odd[at]!, values)) return false;
    if (at === count) return true;
    const { readCells, vacancy } = currentSlotMemory()!.kernel<TemplateFunctions>(code)!;
    const place = this.#cells.placeOf(this.#column);
    const args = [...place, TABLE, this.#index, values.byteOffset, odd.byteOffset];
    const readFrom = readCells.bind(undefined, ...args);
    const decodedBefore = this.#decodedCells - at;
    for (at = readFrom(at, count); at < count; at = readFrom(at + 1, count)) {
      if (!this.#decode(odd[at]!, values)) return false;
      if (vacancy.value !== -1) this.#learn(odd[at]!, values, vacancy.value);
    }
    noteFastPath("templated cells", count - (this.#decodedCells - decodedBefore));
    return this.#zone === undefined || this.#place(this.#zone, count, values);
  }

  /** Turns the local times among the odd cells into instants. */
  #place(zone: TimeZone, count: number, values: Float64Array): boolean {
    for (let at = 0; at < count; at++) {
      const row = ~this.#cells.odd[at]!;
      if (row < 0) continue;
      values[row] = zone.placeValue(values[row]!);
      if (Number.isNaN(values[row]) && !this.#decode(row, values)) return false;
    }
    return true;
  }

  #decode(row: number, values: Float64Array): boolean {
    const value = this.#cells.cell(this.#column, row);
    this.#decodedCells++;
    values[row] = plainValue(value);
    if (value === undefined) this.#mayLack = true;
    else if (value === BAD) this.#cells.leave(row);
    else return !Number.isNaN(values[row]);
    return true;
  }

  /** Fills an entry for the shape of a decoded cell. */
  #learn(row: number, values: Float64Array, entry: number): void {
    const [cells, column] = [this.#cells, this.#column];
    if (this.#decodedCells < this.#nextTemplate || !cells.has(row)) return;
    const [start, end] = [cells.startOf(row, column.field), cells.endOf(row, column.field)];
    const isMissing = Number.isNaN(values[row]);
    // Other digits than those of `-999` make a value.
    for (let at = start; isMissing && at < end; at++) if (isDigit(cells.block[at])) return;
    const { kind, bytes }: Template = isMissing
      ? { kind: "missing", bytes: [] }
      : cells.decoder.template(column, cells.block, start, end);
    this.#nextTemplate = this.#decodedCells + Math.min(3 * this.#templates++, WAITING_CELLS_MAX);
    cells.whole[TABLE + entry] = TEMPLATE_KINDS[kind];
    cells.whole.set(bytes, TABLE + ENTRIES + entry * ENTRY_BYTES + SHAPE_BYTES);
  }
}
