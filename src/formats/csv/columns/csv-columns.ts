/** Reads the rows of a piece as columns, each in the quickest way that its type and cells allow. */

import { type Column, columnOfBigints } from "../../../api/batch.ts";
import { copyDate } from "../../../base/fine-date.ts";
import { exactColumn, plainKindOf } from "../../rows/exact-columns.ts";
import { BadCell, jsonValue } from "../cells/cell-values.ts";
import type { CsvLayout } from "../layout/csv-layout.ts";
import type { FoundColumn } from "../layout/find-columns.ts";
import { ROWS_NUMBERS } from "../rows/csv-kernel.ts";
import type { RowDecoder } from "../rows/row-decoder.ts";
import type { RowFinder } from "../rows/row-finder.ts";
import { flagCells } from "./flag-cells.ts";
import { NumberColumnReader } from "./number-columns.ts";
import { BAD, COLUMNS, PieceCells, type ReadColumn } from "./piece-cells.ts";
import { TextColumns } from "./text-columns.ts";

const LONG_END = 2n ** 63n;

export class CsvColumns {
  readonly names: readonly string[];
  columns: Column[] = [];
  readonly #read: readonly ReadColumn[];
  readonly #cells: PieceCells;
  readonly #texts: TextColumns;
  readonly #numbers: (NumberColumnReader | undefined)[] = [];
  /** The columns in which a value did not fit `exactColumn`. */
  readonly #unfit = new Set<ReadColumn>();
  /** The columns of JSON as columns of text, whose quotes a kernel removes. */
  readonly #jsonTexts = new Map<ReadColumn, ReadColumn>();
  /** Whether the option `empty` names an integer. */
  readonly #hasEmptyInteger: boolean;

  /** For a file whose rows a kernel finds. */
  constructor(read: readonly ReadColumn[], layout: CsvLayout, decoder: RowDecoder) {
    this.names = read.map(({ name }) => name);
    this.#read = read;
    for (const it of layout.spelling.empty ? [] : read)
      if (it.kind === "json")
        this.#jsonTexts.set(it, { name: it.name, field: it.field, kind: "text" });
    this.#cells = new PieceCells([...read, ...this.#jsonTexts.values()], layout, decoder);
    this.#texts = new TextColumns(this.#cells);
    this.#hasEmptyInteger = [...(layout.spelling.empty ?? [])].some((it) => /^-?\d+$/.test(it));
    NumberColumnReader.forgetTemplates(this.#cells);
  }

  /** Reads the rows that a kernel has found, which end at `end`. False if it cannot. */
  read(found: RowFinder, end: number): boolean {
    if (found.count * this.#read.length > ROWS_NUMBERS) return false;
    this.#cells.enter(found);
    if (this.#cells.leavesMany) return false;
    this.#texts.enter(this.#cells.block.subarray(found.start, end));
    this.columns = this.#read.map((column, index) => {
      const address = COLUMNS + 8 * found.count * index;
      if (column.field === -1 || column.folder !== undefined) return this.#constant(column);
      if (column.kind === "text" || column.kind === "string")
        return this.#texts.read(column, address);
      return this.#exact(column, index, address) ?? this.#values(column, address);
    });
    return !this.#cells.leavesMany;
  }

  has(row: number): boolean {
    return this.#cells.has(row);
  }

  firstLeft(start: number, end: number): number {
    return this.#cells.firstLeft(start, end);
  }

  #exact(column: FoundColumn, index: number, address: number): Column | undefined {
    const kind = plainKindOf(column.kind);
    if (kind === undefined || this.#unfit.has(column)) return undefined;
    if (kind !== "text")
      this.#numbers[index] ??= new NumberColumnReader(this.#cells, column, index);
    const plain =
      kind === "text" ? this.#texts.read(column, address) : this.#numbers[index]!.read(address);
    const exact = plain && exactColumn(plain, column.kind);
    if (exact === undefined) this.#unfit.add(column);
    return exact;
  }

  #values(column: ReadColumn, address: number): Column {
    const isBigint = /^(bigint|int64)$/.test(column.kind) && !this.#hasEmptyInteger;
    const bigints = isBigint ? this.#bigints(column, address) : undefined;
    if (bigints) return bigints;
    const decode = (row: number): unknown => {
      const value = this.#cells.cell(column, row);
      if (value === BAD) this.#cells.leave(row);
      return value;
    };
    if (column.kind === "boolean")
      return flagCells(this.#cells.block, this.#cells.found, column.field, decode);
    const values: unknown[] = [];
    const texts = this.#jsonTexts.get(column);
    const json = texts && this.#texts.read(texts, address);
    for (let row = 0; row < this.#cells.found.count; row++)
      values.push(nestedValue(json?.at(row)) ?? decode(row));
    const isPrimitive = values.every((value) => typeof value !== "object");
    return { kind: "values", at: (row) => values[row], isPrimitive };
  }

  #bigints(column: ReadColumn, address: number): Column | undefined {
    const cells = this.#cells;
    const { readBigints, lacks } = cells.functions;
    const bigints = new BigInt64Array(cells.whole.buffer, address, cells.found.count);
    lacks.value = 0;
    const odd = cells.call(readBigints, column, 0, address);
    let mayLack = lacks.value === 1;
    for (const row of cells.odd.subarray(0, odd)) {
      const value = cells.cell(column, row);
      if (value === BAD) cells.leave(row);
      if (typeof value !== "bigint") mayLack = true;
      else if (value > -LONG_END && value < LONG_END) bigints[row] = value;
      else return undefined;
    }
    return columnOfBigints(bigints, mayLack);
  }

  #constant({ folder }: ReadColumn): Column {
    const value = folder?.value;
    return { kind: "values", at: value instanceof Date ? () => copyDate(value) : () => value };
  }
}

/** Undefined unless it is a valid object or list. */
function nestedValue(text = ""): unknown {
  const value = text[0] === "{" || text[0] === "[" ? jsonValue(text) : undefined;
  return value instanceof BadCell ? undefined : value;
}
