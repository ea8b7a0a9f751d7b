/**
 * Shreds a column of lists, maps or structs whose items and fields are columns too, without making
 * a value. Each leaf is fed like a flat column, and its cells are then spread among the empty ones.
 *
 * What always holds: the cells, their levels and their size are those that `nested-cells.ts` and
 * `storeOf` give for the same values.
 */

import {
  BATCH_ROWS_MAX,
  type Column,
  type InnerColumns,
  NO_COLUMN,
  type ValueColumn,
  valueAt,
  withoutNull,
} from "../../../api/batch.ts";
import { type PageMemory, Room } from "../../../kernels/page-memory.ts";
import { type DataType, isScalar, required } from "../../../types/data-type.ts";
import type { WrittenColumn } from "../../records/column-types.ts";
import { isAscending, placeItems, withItems } from "../../rows/list-items.ts";
import { allFieldsOf } from "../../rows/record-shapes.ts";
import type { Feeding } from "./cell-groups.ts";
import { ColumnFeed, type Sizes } from "./column-feed.ts";
import { storeOf, VALUE_BYTES } from "./column-stores.ts";
import type { Levels, NestedCells, NestedLeaf } from "./nested-cells.ts";

/**
 * The cells that each leaf below a node gets. Those with the node's own level have a value there.
 */
interface Cells {
  readonly definitions: Uint16Array;
  readonly repetitions: Uint16Array;
}

/** A node's values in one batch. `first` and `end` are indices of the rows that it was given. */
interface Values {
  bytesOf(first: number, end: number): number;
  add(first: number, end: number, cells: Cells): void;
}

/**
 * `rows` are ascending, and in the memory of the cells. The node has at most `cellsMax` cells.
 * Undefined if a value may be refused.
 */
type Prepare = (source: Column, rows: Int32Array, cellsMax: number) => Values | undefined;

export class NestedFeed {
  readonly #memory: PageMemory;
  readonly #column: WrittenColumn;
  readonly #leaves: NestedLeaf[];
  readonly #size: Sizes;
  readonly #prepare: Prepare | undefined;

  constructor(memory: PageMemory, column: WrittenColumn, cells: NestedCells, size: Sizes) {
    this.#memory = memory;
    this.#column = column;
    this.#leaves = cells.leaves.toReversed();
    this.#size = size;
    this.#prepare = this.#node(column.type, { definition: 0, repetition: 0 });
  }

  /** As that of a `ColumnFeed`. */
  prepare(source: Column | undefined, all: Int32Array): Feeding | undefined {
    const values = this.#prepare?.(source ?? NO_COLUMN, all, all.length);
    if (values === undefined) return undefined;
    const firstOf = (rows: Int32Array) => (rows.byteOffset - all.byteOffset) / 4;
    return {
      bytesOf: (rows) => values.bytesOf(firstOf(rows), firstOf(rows) + rows.length),
      add: (rows) =>
        values.add(firstOf(rows), firstOf(rows) + rows.length, emptyCells(rows.length)),
    };
  }

  /** Undefined for a type that is not complete. */
  #node(type: DataType, outer: Levels): Prepare | undefined {
    if (isScalar(type)) return this.#leaf(type, outer);
    const own = { ...outer, definition: outer.definition + Number(!type.isRequired) };
    if (type.kind === "struct") {
      const fields = type.fields.map((it) => this.#node(it.type, own));
      const names = type.fields.map(({ name }) => name);
      if (!fields.every((it) => it !== undefined)) return undefined;
      return structNode(new Room(this.#memory), names, fields, outer.definition, own.definition);
    }
    const inner = { definition: own.definition + 1, repetition: own.repetition + 1 };
    if (type.kind === "map") {
      const [key, item] = [this.#node(required(type.key), inner), this.#node(type.item, inner)];
      const lists =
        key &&
        item &&
        listNode(new Room(this.#memory), pairNode(key, item), outer.definition, inner);
      return (
        lists &&
        ((source, ...rest) => lists((source as ValueColumn).pairs?.() ?? NO_COLUMN, ...rest))
      );
    }
    if (type.kind !== "list") return undefined;
    const item = this.#node(type.item, inner);
    return item && listNode(new Room(this.#memory), item, outer.definition, inner);
  }

  #leaf(type: DataType, outer: Levels): Prepare {
    const leaf = this.#leaves.pop()!;
    const store = storeOf(this.#column, { bytes: 0 }, type);
    const feed = new ColumnFeed(this.#memory, type, leaf.cells, store, this.#size);
    return (source, rows, cellsMax) => {
      if (type.isRequired && lacksAny(source, rows)) return undefined;
      leaf.reserve(cellsMax);
      const feeding = feed.prepare(
        rows.length === 0 || source === NO_COLUMN ? undefined : source,
        rows,
      );
      const textBytes = (some: Int32Array) => (some.length && feeding!.bytesOf?.(some)) || 0;
      const part = (first: number, end: number) =>
        end - first === rows.length ? rows : rows.subarray(first, end);
      return (
        feeding && {
          bytesOf: (first, end) => VALUE_BYTES * (end - first) + textBytes(part(first, end)),
          add(first, end, { definitions, repetitions }) {
            const some = part(first, end);
            leaf.addAll(definitions, repetitions, outer.definition, () => {
              if (some.length > 0) feeding.add(some, textBytes(some));
            });
          },
        }
      );
    };
  }
}

function emptyCells(length: number): Cells {
  return { definitions: new Uint16Array(length), repetitions: new Uint16Array(length) };
}

function lacksAny(column: Column, rows: Int32Array): boolean {
  if (column.kind === "bigint" || ("mayLack" in column && !column.mayLack)) return false;
  if (column.kind !== "text") return rows.some((row) => valueAt(column, row) == null);
  return rows.some((row) => column.places[2 * (column.codes?.[row] ?? row) + 1]! < 0);
}

/** A struct that is there has the level `own`, and one that is not has `absent`. */
function structNode(
  room: Room,
  names: readonly string[],
  fields: readonly Prepare[],
  absent: number,
  own: number,
): Prepare {
  return (source, rows, cellsMax) => {
    const given = source === NO_COLUMN ? NO_STRUCTS : allFieldsOf(withoutNull(source));
    if (!given || given.isList || given.names.some((it) => !names.includes(it))) return undefined;
    const [{ present }, starts] = [given, new Int32Array(rows.length + 1)];
    const kept = room.int32s(rows.length + 1);
    for (let i = 0; i < rows.length; i++) {
      kept[starts[i]!] = rows[i]!;
      starts[i + 1] = starts[i]! + (present ? ~present[rows[i]!]! >>> 31 : 1);
    }
    const there = kept.subarray(0, starts[rows.length]);
    if (own === absent && there.length < rows.length) return undefined;
    const all = fields.map((prepare, at) =>
      prepare(given.columns[given.names.indexOf(names[at]!)] ?? NO_COLUMN, there, cellsMax),
    );
    if (!all.every((it) => it !== undefined)) return undefined;
    return {
      bytesOf: (first, end) =>
        all.reduce(
          (sum, it) => sum + it.bytesOf(starts[first]!, starts[end]!),
          VALUE_BYTES * (end - first),
        ),
      add(first, end, { definitions: outer, repetitions }) {
        const definitions = outer.slice();
        for (let cell = 0, at = first; cell < outer.length; cell++)
          if (outer[cell] === absent && starts[at]! < starts[++at]!) definitions[cell] = own;
        for (const it of all) it.add(starts[first]!, starts[end]!, { definitions, repetitions });
      },
    };
  };
}

function pairNode(...parts: readonly Prepare[]): Prepare {
  return (source, rows, cellsMax) => {
    const { columns } = (source as ValueColumn).inner!;
    const [keys, items] = parts.map((prepare, at) => prepare(columns[at]!, rows, cellsMax));
    if (keys === undefined || items === undefined) return undefined;
    return {
      bytesOf: (...range) => keys.bytesOf(...range) + items.bytesOf(...range),
      add(...cells) {
        keys.add(...cells);
        items.add(...cells);
      },
    };
  };
}

const NO_STRUCTS: InnerColumns = {
  names: [],
  columns: [],
  present: new Int32Array(BATCH_ROWS_MAX).fill(-1),
};

/** `inner` are the levels of an item. A list that is not there has the level `absent`. */
function listNode(room: Room, item: Prepare, absent: number, inner: Levels): Prepare {
  const empty = inner.definition - 1;
  return (source, rows, cellsMax) => {
    const lists = withItems(withoutNull(source), rows);
    if (lists.kind !== "values" || lists.items === undefined) return undefined;
    const { places, column } = lists.items;
    const [count, itemRows] = placeItems(places, rows, room.int32s(BATCH_ROWS_MAX));
    if (count < rows.length || !isAscending(itemRows)) return undefined;
    const starts = new Int32Array(rows.length + 1);
    for (let i = 0; i < rows.length; i++) {
      const length = places[2 * rows[i]! + 1]!;
      if (length < 0 && empty === absent) return undefined;
      starts[i + 1] = starts[i]! + Math.max(0, length);
    }
    const items = item(column, itemRows, cellsMax + itemRows.length);
    return (
      items && {
        bytesOf: (first, end) =>
          VALUE_BYTES * (end - first) + items.bytesOf(starts[first]!, starts[end]!),
        add(first, end, outer) {
          const cells = emptyCells(outer.definitions.length + starts[end]! - starts[first]!);
          const length = expand(outer, places, rows.subarray(first), absent, inner, cells);
          items.add(starts[first]!, starts[end]!, {
            definitions: cells.definitions.subarray(0, length),
            repetitions: cells.repetitions.subarray(0, length),
          });
        },
      }
    );
  };
}

/** Gives a cell to each item of these lists, and one to each row that has no item. */
function expand(
  outer: Cells,
  places: Int32Array,
  rows: Int32Array,
  absent: number,
  { definition, repetition }: Levels,
  { definitions, repetitions }: Cells,
): number {
  let to = 0;
  for (let cell = 0, at = 0; cell < outer.definitions.length; cell++) {
    const level = outer.definitions[cell]!;
    const length = level === absent ? places[2 * rows[at++]! + 1]! : -1;
    definitions[to] = length < 0 ? level : length === 0 ? definition - 1 : definition;
    repetitions[to++] = outer.repetitions[cell]!;
    for (let left = length - 1; left > 0; left--) {
      definitions[to] = definition;
      repetitions[to++] = repetition;
    }
  }
  return to;
}
