/**
 * Writes the rows of a batch as lines of CSV or NDJSON, with the kernel `lines.ts`. No record and
 * no string is made. The bytes are those that the records would give.
 */

import {
  BATCH_ROWS_MAX,
  type Column,
  FLAGS,
  type TextColumn,
  type ValueColumn,
  valueAt,
  withoutNull,
} from "../../api/batch.ts";
import { ByteWriter } from "../../base/bytes/bytes.ts";
import { noteFastPath } from "../../base/fast-paths.ts";
import { code } from "../../kernels/generated/lines.ts";
import { WRITTEN_LINES_SCRATCH as SCRATCH } from "../../kernels/scratch.ts";
import { encodedColumn } from "../rows/encoded-column.ts";
import { splitNumbers } from "../rows/odd-rows.ts";
import type { BatchRoom, PlacedColumns } from "./record-encoder.ts";

export interface LineStyle {
  /** The fields in their order, each with the text that stands before its value. */
  readonly fields: readonly (readonly [name: string, before: string])[];
  readonly end: string;
  /** The byte between the cells of a CSV; -1 for JSON. */
  readonly separator: number;
  readonly decimalComma?: boolean;
  /** What stands for no value: up to four bytes. */
  readonly missing: string;
  /** Writes any value that the kernel leaves. */
  readonly write: (part: ByteWriter, value: unknown, name: string) => void;
}

/** It stands before a field that some records lack, and has no value of its own. */
export interface Skip {
  readonly kind: "skip";
  /** For each row its shape, and for each shape 1 if it lacks the field. */
  readonly codes: Int32Array;
  readonly lacks: Uint8Array;
}

/** Values that are already written as the lines have them. */
export interface Written {
  readonly kind: "written";
  readonly texts: TextColumn;
}

export type LineCell = Column | Skip | Written;

interface Functions {
  write(...numbers: number[]): number;
  readAhead(cell: number, rows: number, rowsEnd: number): void;
  readonly stoppedRow: { readonly value: number };
  readonly stoppedCell: { readonly value: number };
}

const KINDS = {
  number: 1,
  text: 2,
  date: 3,
  bigint: 4,
  json: 5,
  boolean: 6,
  decimal: 7,
  optionalBigint: 8,
  nanos: 9,
  day: 10,
  values: 11,
  skip: 12,
  raw: 13,
} as const;
const CELL_NUMBERS = 6;
/** Lines are moved to the part when they have this size, so they stay in the processor's caches. */
const MOVED_BYTES = 64 * 1024;
/** The texts of a larger dictionary, such as a join's table, are read ahead for so many rows. */
const [CACHED_TEXTS_MAX, AHEAD_ROWS] = [8192, 256];
/** The latest time that a `Date` can have. */
const TIME_MAX = 8.64e15;

export class BatchLines {
  readonly #style: LineStyle;
  readonly #befores: Buffer;
  readonly #beforeBytes: readonly number[];
  readonly #plan: Int32Array;
  readonly #missing: readonly [bytes: number, length: number];
  /** The indices of the batch's cells that are read ahead. */
  readonly #scattered: number[] = [];
  readonly #lines = new ByteWriter(0);

  constructor(style: LineStyle) {
    const befores = [...style.fields.map(([, before]) => before), style.end];
    this.#style = style;
    this.#befores = Buffer.from(befores.join(""));
    this.#beforeBytes = befores.map((before) => Buffer.byteLength(before));
    this.#plan = new Int32Array(CELL_NUMBERS * befores.length);
    this.#missing = [Buffer.from(style.missing.padEnd(4)).readInt32LE(), style.missing.length];
  }

  /**
   * `cells` has one for each field of the style. False, and nothing written, if a value might be
   * refused.
   */
  append(part: ByteWriter, cells: readonly LineCell[], rows: Int32Array, room: BatchRoom): boolean {
    const [{ fields, separator, decimalComma, write }, { placed, blocks }] = [this.#style, room];
    if (placed === undefined) return false;
    placed.enter(rows);
    const plan = this.#place(placed, cells, rows);
    if (plan === undefined) return false;
    if (this.#scattered.length > 0) noteFastPath("scattered texts", rows.length);
    const kernel = placed.memory.kernel<Functions>(code)!;
    const scratch = Buffer.from(placed.memory.buffer, SCRATCH.offset, SCRATCH.bytes);
    const lines = this.#lines;
    const [missing, missingBytes] = this.#missing;
    const rowsEnd = placed.rows + 4 * rows.length;
    const limit = SCRATCH.offset + SCRATCH.bytes;
    lines.bytes = scratch;
    lines.position = 0;
    for (let row = placed.rows, cell = plan, ahead = row; row < rowsEnd;) {
      if (row >= ahead) {
        ahead = this.#scattered.length === 0 ? rowsEnd : Math.min(rowsEnd, row + 4 * AHEAD_ROWS);
        for (const at of this.#scattered)
          kernel.readAhead(plan + 4 * CELL_NUMBERS * at, row, ahead);
      }
      const full = Math.min(MOVED_BYTES, blocks.blockBytes - part.position);
      const [out, stop] = [SCRATCH.offset + lines.position, SCRATCH.offset + full];
      const end = kernel.write(
        plan,
        cell,
        row,
        ahead,
        out,
        stop,
        limit,
        separator,
        missing,
        missingBytes,
        Number(decimalComma === true),
      );
      const hasEndedLine = end > out && end >= stop;
      lines.position = end - SCRATCH.offset;
      row = kernel.stoppedRow.value;
      cell = kernel.stoppedCell.value;
      const isBetweenLines = row === ahead || (cell === plan && hasEndedLine);
      if (!isBetweenLines) {
        const index = (cell - plan) / (4 * CELL_NUMBERS);
        const field = fields[index]!;
        lines.writeText(field[1]);
        const [own, at] = [cells[index] as Column | Written, rows[(row - placed.rows) / 4]!];
        if (own.kind === "written") copyText(own.texts, at, lines);
        else write(lines, valueAt(own, at), field[0]);
        cell += 4 * CELL_NUMBERS;
        if (lines.position < 2 * MOVED_BYTES && lines.bytes === scratch) continue;
      }
      part.writeBytes(lines.bytes, 0, lines.position);
      lines.bytes = scratch;
      lines.position = 0;
      if (isBetweenLines) blocks.flushIfLarge();
    }
    return true;
  }

  /** Puts the columns and the kernel's plan into the slot's memory. Returns the plan's address. */
  #place(placed: PlacedColumns, cells: readonly LineCell[], rows: Int32Array): number | undefined {
    let before = placed.place(this.#befores);
    this.#scattered.length = 0;
    if (before === undefined) return undefined;
    for (const [index, bytes] of this.#beforeBytes.entries()) {
      const cell = cells[index];
      const isKnown =
        !cell || cell.kind === "skip" || cell.kind === "written" || isData(cell, rows);
      // A whole record gains nothing from being written ahead.
      if (!isKnown && (cell.kind !== "values" || cells.length === 1)) return undefined;
      const own = isKnown ? this.#cellOf(placed, cell, rows, index) : [KINDS.values];
      const [kind = 0, ...addresses] =
        own[0] === KINDS.values
          ? this.#writtenAhead(placed, cell as ValueColumn, rows, index)
          : own;
      if (kind >= KINDS.skip && addresses.includes(undefined)) return undefined;
      const known = addresses.includes(undefined) ? KINDS.values : kind;
      this.#plan.set([known, before, bytes, ...(addresses as number[])], CELL_NUMBERS * index);
      before += bytes;
    }
    return placed.place(this.#plan);
  }

  #writtenAhead(placed: PlacedColumns, column: ValueColumn, rows: Int32Array, index: number) {
    const texts = this.#written(column, rows, index);
    return texts ? [KINDS.raw, ...placed.placeTexts(texts)] : [KINDS.raw, undefined];
  }

  /** Undefined if a value is refused. */
  #written(column: ValueColumn, rows: Int32Array, index: number): TextColumn | undefined {
    const { fields, write } = this.#style;
    return encodedColumn(rows, (to, row) => write(to, column.at(row), fields[index]![0]));
  }

  /** The kind of a cell of the plan, and its addresses. */
  #cellOf(
    placed: PlacedColumns,
    cell: LineCell | undefined,
    rows: Int32Array,
    index: number,
  ): (number | undefined)[] {
    if (cell === undefined) return [];
    if (cell.kind === "skip")
      return [KINDS.skip, placed.placeColumn(cell.codes), placed.place(cell.lacks)];
    if (cell.kind === "written") return [KINDS.raw, ...placed.placeTexts(cell.texts)];
    const column = withoutNull(cell);
    if (column.kind === "text") {
      const [bytes, places, codes] = placed.placeTexts(column);
      if (codes && column.places.length > 2 * CACHED_TEXTS_MAX) this.#scattered.push(index);
      return [KINDS.text, bytes, places, codes];
    }
    if (column.kind !== "values") return [KINDS[column.kind], placed.placeRows(column.values), 0];
    const { decimals, longs, days, flags } = column;
    if (flags) return [KINDS.boolean, placed.placeRows(flags)];
    if (days) return [KINDS.day, placed.placeRows(days)];
    if (longs)
      return [
        longs.kind === "date" ? KINDS.nanos : KINDS.optionalBigint,
        placed.placeRows(longs.values),
      ];
    if (decimals)
      return [KINDS.decimal, placed.placeRows(decimals.unscaled.values), decimals.scale];
    const split = splitNumbers(column, rows);
    // An odd value is written when the kernel stops at it, and then it is too late to refuse it.
    if (split && this.#written(column, split.odd, index))
      return [KINDS.number, placed.placeRows(split.numbers.values), split.odd.length];
    const { json } = column.at;
    if (json && this.#style.separator === -1) return [KINDS.json, json.first, json.stride];
    for (let i = 0; i < rows.length && column.isPrimitive; i++) {
      const value = column.at(rows[i]!);
      if (typeof value !== "boolean" && value !== undefined && value !== null) break;
      truths[rows[i]!] = FLAGS.indexOf(value ?? undefined);
      if (i === rows.length - 1) return [KINDS.boolean, placed.placeRows(truths)];
    }
    return [KINDS.values];
  }
}

function copyText({ bytes, places }: TextColumn, row: number, to: ByteWriter): void {
  to.writeBytes(bytes, places[2 * row]!, places[2 * row]! + places[2 * row + 1]!);
}

const truths = new Int32Array(BATCH_ROWS_MAX);

function isData(column: Column, rows: Int32Array): boolean {
  if (column.kind === "values" && column.nonNull && isData(column.nonNull, rows)) return true;
  if (column.kind === "values")
    return Boolean(column.isPrimitive || column.decimals || column.longs || column.at.json);
  for (let i = 0; column.kind === "date" && i < rows.length; i++)
    if (Math.abs(column.values[rows[i]!]!) > TIME_MAX) return false;
  return true;
}
