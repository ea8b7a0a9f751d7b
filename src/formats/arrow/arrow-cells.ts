/**
 * Collects the values of a column for one record batch. The usual flat types take the cells of the
 * Parquet writer, which kernels fill from batches. Flechette builds all others from their values.
 */

import * as arrow from "@uwdata/flechette";
import { copyBytes } from "../../base/bytes/copy-bytes.ts";
import { wordsOf } from "../../base/longs.ts";
import type { PageMemory } from "../../kernels/page-memory.ts";
import type { DataType } from "../../types/data-type.ts";
import { type ColumnCells, LENGTH_BYTES, NumberCells, TextCells } from "../parquet/write/cells.ts";
import { bitsOf } from "./arrow-columns.ts";
import { mapField } from "./arrow-types.ts";

const { Type } = arrow;
/** A cell has 64 bits. */
const DECIMAL_DIGITS_MAX = 18;

export type CellKind = "numbers" | "texts" | "values";

export function cellKindOf(type: arrow.DataType, logical: DataType): CellKind {
  if (type.typeId === Type.Utf8 || type.typeId === Type.LargeUtf8) return "texts";
  if (logical.kind === "decimal" && logical.precision > DECIMAL_DIGITS_MAX) return "values";
  if (logical.kind === "timestamp" && logical.isInt96) return "values";
  return type.typeId === Type.Bool || bitsOf(type) !== undefined ? "numbers" : "values";
}

export function arrowCells(
  kind: CellKind,
  type: arrow.DataType,
  memory: PageMemory,
  rowsMax: number,
): ColumnCells {
  if (kind === "numbers") return new NumberCells(memory, rowsMax, type.typeId !== Type.Float);
  return kind === "texts" ? new TextCells(memory, rowsMax) : new ValueCells();
}

class ValueCells implements ColumnCells {
  values: unknown[] = [];

  /** Its bytes were counted when it was stored. */
  add(value: unknown): number {
    this.values.push(value);
    return 0;
  }

  clear(): void {
    this.values = [];
  }
}

export function columnOfCells(cells: ColumnCells, type: arrow.DataType): arrow.Column<unknown> {
  if (!(cells instanceof NumberCells || cells instanceof TextCells)) {
    // Flechette cannot build a nested null type. Null strings give the same counts.
    const built = mapField(arrow.field("", type), (it) =>
      it.type.typeId === Type.Null ? { ...it, type: arrow.utf8() } : it,
    );
    const { data } = arrow.columnFromValues((cells as ValueCells).values, built.type);
    for (const batch of data) mendFixedLists(batch as unknown as Built);
    return new arrow.Column([...data], type);
  }
  const { rows: length, count, levels } = cells;
  const validity = packedBits(levels.subarray(0, count < length ? length : 0));
  const buffers =
    cells instanceof TextCells ? textsOf(cells, type) : { values: numbersOf(cells, type) };
  const batch = new arrow.Batch({ length, nullCount: length - count, type, validity, ...buffers });
  return new arrow.Column([batch], type);
}

/** A batch that Flechette has built. */
interface Built {
  readonly type: arrow.DataType;
  readonly children?: readonly Built[];
  length: number;
  nullCount: number;
  validity: Uint8Array;
  values: Uint8Array;
}

/** Flechette skips the items of a null list of a fixed size, and neither counts nor stores them. */
function mendFixedLists({ type, length, nullCount, children = [] }: Built): void {
  children.forEach(mendFixedLists);
  if (type.typeId !== Type.FixedSizeList || nullCount === 0) return;
  const items = children[0]!;
  const { values, validity } = items;
  items.length = length * type.stride;
  items.values = new (values.constructor as Uint8ArrayConstructor)(items.length);
  items.values.set(values.subarray(0, items.length));
  if (items.nullCount === 0) return;
  const flags = new Uint8Array(items.length).map((_, at) => (validity[at >> 3]! >> (at & 7)) & 1);
  items.validity = packedBits(flags);
  items.nullCount = flags.reduce((nulls, flag) => nulls - flag, items.length);
}

function packedBits(flags: ArrayLike<number>): Uint8Array {
  const bits = new Uint8Array(Math.ceil(flags.length / 8));
  for (let row = 0; row < flags.length; row++) bits[row >> 3]! |= flags[row]! << (row & 7);
  return bits;
}

function numbersOf(cells: NumberCells, type: arrow.DataType) {
  const bits = bitsOf(type) ?? 1;
  if (type.typeId === Type.Float && bits === 32)
    return new Float32Array(new Float64Array(spreadWords(cells, 2).buffer));
  const words = spreadWords(cells, Math.ceil(bits / 32));
  if (bits === 1) return packedBits(words);
  return bits === 8 ? new Int8Array(words) : bits === 16 ? new Int16Array(words) : words;
}

/** So many words for each row, which are zero for a null. Those after the second hold the sign. */
function spreadWords({ values, levels, rows }: NumberCells, stride: number): Int32Array {
  const [from, to] = [wordsOf(values), new Int32Array(stride * rows)];
  for (let row = 0, cell = 0; row < rows; cell += 2 * levels[row++]!) {
    for (let at = 0; at < stride * levels[row]!; at++)
      to[stride * row + at] = at < 2 ? from[cell + at]! : from[cell + 1]! >> 31;
  }
  return to;
}

function textsOf({ values: cells, levels, rows, count }: TextCells, { typeId }: arrow.DataType) {
  const stride = typeId === Type.LargeUtf8 ? 2 : 1;
  const values = Buffer.allocUnsafeSlow(cells.length - LENGTH_BYTES * count);
  const offsets = new Int32Array(stride * (rows + 1));
  for (let row = 0, from = 0, to = 0; row < rows; row++) {
    if (levels[row] === 1) {
      const start = from + LENGTH_BYTES;
      from = start + cells.readInt32LE(from);
      to = copyBytes(cells, start, from, values, to);
    }
    offsets[stride * (row + 1)] = to;
  }
  return { offsets, values };
}
