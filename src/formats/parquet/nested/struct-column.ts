/**
 * Reads a struct without lists or maps as a column for each field, so that a function of its fields
 * makes no object. `nested-column.ts` defines the values.
 */

import { BATCH_ROWS_MAX, type Column, valueAt } from "../../../api/batch.ts";
import { type MakeRow, rowMaker } from "../../rows/make-row.ts";
import { asKeys } from "../../rows/record-shapes.ts";
import { CodedNumbers, type GroupColumn, type Piece } from "../column-piece.ts";
import type { FlatColumn } from "../flat-column.ts";
import type { Conversion } from "../page-values.ts";
import { groupOf, type SchemaNode } from "../parquet-schema.ts";
import { levelsDisagree } from "./leaf-cursor.ts";

export function isPlainStruct(node: SchemaNode): boolean {
  return (
    node.repetition === 0 &&
    hasPlainNames(node) &&
    groupOf(node).kind === "struct" &&
    node.children.every((it) => (it.type ? it.repetition === 0 : isPlainStruct(it)))
  );
}

/** An object has each name once, and integers first. */
export function hasPlainNames({ children }: SchemaNode): boolean {
  const names = children.map(({ element }) => element.name);
  const keys = asKeys(names);
  return names.length > 0 && names.every((name, index) => name === keys[index]);
}

/** A nested 64-bit integer is a bigint, also where a number would be exact. */
export function nestedConversion(
  { element, type, readAs, zone }: SchemaNode,
  isVerbatim = false,
): Conversion {
  const isLong = element.type === "INT64" && /signed$/.test(type!.meaning?.name ?? "");
  const { usual, nested = usual, verbatim = nested } = type!;
  return {
    convert: isVerbatim ? verbatim : nested,
    kind: isLong ? "bigint" : undefined,
    readAs,
    zone,
  };
}

export class StructColumn implements GroupColumn {
  readonly #node: SchemaNode;
  readonly #names: readonly string[];
  readonly #fields: readonly (FlatColumn | StructColumn)[];
  readonly #make: MakeRow;
  #present: Int32Array | undefined;

  /** `open` is called for each leaf, in order. */
  constructor(node: SchemaNode, open: (leaf: SchemaNode) => FlatColumn) {
    this.#node = node;
    this.#names = node.children.map(({ element }) => element.name);
    this.#fields = node.children.map((it) => (it.type ? open(it) : new StructColumn(it, open)));
    this.#make = rowMaker(this.#names);
  }

  load(row: number): number | Promise<number> {
    const ends = this.#fields.map((field) => field.load(row));
    if (ends.every((end) => typeof end === "number")) return Math.min(...ends);
    return Promise.all(ends).then((all) => Math.min(...all));
  }

  /** See `FlatColumn`. */
  definitionsOf(row: number, end: number): Int32Array | undefined {
    return this.#fields[0]!.definitionsOf(row, end);
  }

  take(row: number, end: number): Piece {
    const [rows, { definition, children }] = [end - row, this.#node];
    const levels = this.definitionsOf(row, end);
    const count = countFrom(levels, definition, rows);
    const columns = this.#fields.map((field, index) => {
      const own = field.definitionsOf(row, end);
      if (index > 0 && countFrom(own, definition, rows) !== count) throw levelsDisagree();
      const piece = field.take(row, end);
      if (piece instanceof CodedNumbers) piece.decode();
      const { type, definition: whole } = children[index]!;
      return type && countFrom(own, whole, rows) < count ? withNulls(piece) : piece;
    });
    const present = count === rows ? undefined : this.#presentOf(levels!);
    const at = (index: number) =>
      present && present[index]! < 0
        ? undefined
        : this.#make(columns.map((it) => valueAt(it, index)));
    const inner = { names: this.#names, columns, present };
    return { kind: "values", at, inner, mayLack: present !== undefined };
  }

  #presentOf(levels: Int32Array): Int32Array {
    this.#present ??= new Int32Array(BATCH_ROWS_MAX);
    subtract(levels, this.#node.definition, this.#present);
    return this.#present;
  }
}

/** A missing value in a struct or a list is null. */
export function withNulls(column: Column): Column {
  const isPrimitive = column.kind === "values" ? column.isPrimitive : column.kind !== "date";
  const at = (row: number) => valueAt(column, row) ?? null;
  return { kind: "values", at, isPrimitive, nonNull: column };
}

/** How many levels are at least `least`; all if the page stores none. */
function countFrom(levels: Int32Array | undefined, least: number, rows: number): number {
  if (levels === undefined) return rows;
  let count = 0;
  for (let i = 0; i < rows; i++) count += (least - 1 - levels[i]!) >>> 31;
  return count;
}

function subtract(levels: Int32Array, amount: number, to: Int32Array): void {
  for (let i = 0; i < levels.length; i++) to[i] = levels[i]! - amount;
}
