/**
 * Reads lists, maps and structs of any depth as columns of their items and fields, and makes a
 * value only when a function asks for it. `nested-column.ts` defines the values, and reads the last
 * row of each page.
 */

import { BATCH_ROWS_USUAL, type Column, type ValueColumn, valueAt } from "../../../api/batch.ts";
import { grown } from "../../../base/bytes/key-table.ts";
import { ownCopy } from "../../../base/compiled.ts";
import { noteFastPath } from "../../../base/fast-paths.ts";
import { isSwitchedOff } from "../../../kernels/slot-memory.ts";
import { columnOfLists, listReader } from "../../rows/list-items.ts";
import { rowOfColumnsMaker } from "../../rows/make-row.ts";
import { type Piece, ValuePiece } from "../column-piece.ts";
import { countOf } from "../pages/data-page.ts";
import { groupOf, leavesOf, type SchemaNode } from "../parquet-schema.ts";
import { TextPiece } from "../text-piece.ts";
import { type Entries, type LeafCursor, levelsDisagree } from "./leaf-cursor.ts";
import {
  agree,
  type Depth,
  ENTRIES_MAX,
  findLists,
  findRowLists,
  findRows,
  findStructs,
  type Levels,
  levelsOf,
  placeLists,
} from "./levels.ts";
import { haveDistinctKeys, mapFields } from "./map-fields.ts";
import { hasPlainNames, withNulls } from "./struct-column.ts";

/** Makes a map of its pairs. */
type MakeMap = (pairs: [key: unknown, value: unknown][]) => unknown;

/** Takes a column of so many rows. The struct around it is there in `present` of them. */
type Take<Taken = Column> = (rows: number, present: number) => Taken;
type TakeGroup = Take<ValueColumn & { readonly mayLack: boolean }>;

interface Leaf {
  readonly cursor: LeafCursor;
  /** The first entry of each loaded row. The leaves of one list share it. */
  readonly starts: Int32Array;
  /** Those of the rows that are being taken. */
  entries?: Entries;
}

const ROOT: Depth = { repetition: 0, definition: 0 };

export function hasNestedBatches(node: SchemaNode): boolean {
  if (node.type !== undefined) return !isSwitchedOff();
  const isPlain = groupOf(node).kind !== "variant" && hasPlainNames(node);
  return isPlain && node.children.every(hasNestedBatches);
}

export class NestedBatches {
  readonly #cursors: ReadonlyMap<SchemaNode, LeafCursor>;
  readonly #makeMap: MakeMap;
  readonly #leaves = new Map<SchemaNode, Leaf>();
  /** A leaf for each `starts`. */
  readonly #firsts = new Map<Depth, Leaf>();
  readonly #take: TakeGroup;
  /** False if a piece holds objects, and gives the same ones each time. */
  #isFresh = true;
  /** The first of the loaded rows that are being taken. */
  #first = 0;

  constructor(node: SchemaNode, cursors: ReadonlyMap<SchemaNode, LeafCursor>, makeMap: MakeMap) {
    this.#cursors = cursors;
    this.#makeMap = makeMap;
    this.#take = this.#field(node, ROOT) as TakeGroup;
  }

  /** Finds the next rows that no page ends with, and returns their number, which may be 0. */
  load(rowsMax: number): number {
    let rows = rowsMax;
    for (const cursor of this.#cursors.values())
      rows = Math.min(rows, (cursor.ahead(ENTRIES_MAX)?.length ?? 1) - 1);
    if (rows === 0) return 0;
    for (const { cursor, starts } of this.#firsts.values())
      rows = findRows(levelsOf(cursor.ahead(ENTRIES_MAX)!), rows, starts);
    return rows;
  }

  /** Moves past the loaded rows from `first` to `end`, which must be the next ones. */
  take(first: number, end: number): Piece {
    for (const leaf of this.#leaves.values()) {
      const count = leaf.starts[end]! - leaf.starts[first]!;
      const { length, repetitions } = leaf.cursor.ahead(count + 1)!;
      if (length <= count || repetitions?.[count]) throw levelsDisagree();
      leaf.entries = leaf.cursor.ahead(count)!;
    }
    this.#first = first;
    noteFastPath("lazy lists", end - first);
    return this.#take(end - first, end - first);
  }

  #field(node: SchemaNode, depth: Depth): Take {
    return node.element.repetition_type === "REPEATED"
      ? this.#list(node, depth, this.#value(node, node))
      : this.#value(node, depth);
  }

  /** One occurrence of a field. */
  #value(node: SchemaNode, depth: Depth): Take {
    const [inner] = node.children;
    if (inner === undefined) return this.#leaf(node, depth);
    const group = groupOf(node);
    if (group.kind === "map") return this.#map(node, depth);
    if (group.kind !== "list") return this.#struct(node, depth);
    const items = group.item ? this.#field(group.item, inner) : this.#value(inner, inner);
    return this.#list(inner, depth, items);
  }

  #leaf(node: SchemaNode, depth: Depth): Take {
    const cursor = this.#cursors.get(node)!;
    const starts = this.#firsts.get(depth)?.starts ?? cursor.roomForStarts(BATCH_ROWS_USUAL + 1);
    const leaf: Leaf = { cursor, starts };
    this.#leaves.set(node, leaf);
    if (!this.#firsts.has(depth)) this.#firsts.set(depth, leaf);
    return (rows, present) => {
      const { length, definitions } = leaf.entries!;
      const count = countOf(definitions, node.definition, length);
      const piece = leaf.cursor.takeItems(length, count, rows, depth.definition);
      if (piece instanceof ValuePiece && !piece.isPrimitive) this.#isFresh = false;
      return count < present ? withNulls(piece) : piece;
    };
  }

  #list(repeated: SchemaNode, depth: Depth, takeItems: Take): TakeGroup {
    const reader = ownCopy(`${repeated.firstLeaf} ${repeated.repetition}`, listReader);
    const firstLeaf = leavesOf(repeated)[0]!;
    let room = new Int32Array(0);
    return (rows) => {
      room = grown(room, 2 * rows + 2);
      const [levels, { starts }] = [this.#levelsOf(repeated), this.#leaves.get(firstLeaf)!];
      const own = starts.subarray(this.#first, this.#first + rows + 1);
      let items =
        firstLeaf.repetition === 1 ? findRowLists(levels, own, repeated.definition, room) : -1;
      if (items < 0) items = findLists(levels, depth, repeated.definition, room);
      if (items < 0) throw levelsDisagree();
      const mayLack = placeLists(room, rows, items, repeated.definition) > 0;
      const [places, column] = [room.subarray(0, 2 * rows), takeItems(items, items)];
      const lists = columnOfLists({ places, mayLack, column }, reader);
      return { ...lists, isData: this.#isFresh, mayLack };
    };
  }

  #struct(node: SchemaNode, depth: Depth): TakeGroup {
    const takeFields = this.#fields(node, depth);
    const names = node.children.map(({ element }) => element.name);
    const areWhole = node.children.map((it) => it.type?.words === "integers");
    const firstLeaf = leavesOf(node)[0]!;
    let room = new Int32Array(0);
    const countPresent = (rows: number): number => {
      const { length, definitions } = this.#leaves.get(firstLeaf)!.entries!;
      const isFlat = firstLeaf.repetition === depth.repetition;
      if (isFlat && countOf(definitions, firstLeaf.definition, length) === rows) return rows;
      room = grown(room, rows + 1);
      return findStructs(this.#levelsOf(node), depth, node.definition, room);
    };
    return (rows) => {
      const count = countPresent(rows);
      const [present, columns] = [count < rows ? room : undefined, takeFields(rows, count)];
      const kinds = columns.map(({ kind }) => kind);
      const make = rowOfColumnsMaker(names, kinds, areWhole);
      const at = (row: number) => (present && present[row]! < 0 ? undefined : make(columns, row));
      return { kind: "values", at, inner: { names, columns, present }, mayLack: count < rows };
    };
  }

  #map({ children, keys: names }: SchemaNode, depth: Depth): TakeGroup {
    const pair = children[0]!;
    const takeFields = this.#fields(pair, pair);
    const takeLists = this.#list(pair, depth, (rows) => {
      const columns = takeFields(rows, rows);
      const at = (row: number) => [valueAt(columns[0]!, row), valueAt(columns[1]!, row) ?? null];
      return { kind: "values", at, inner: { names: ["0", "1"], columns, isList: true } };
    });
    const isFlat = pair.children.every((it) => it.type && it.repetition === pair.repetition);
    const mayFind = isFlat && depth === ROOT && names?.every((it) => it.isWellFormed());
    return (rows, present) => {
      const lists = takeLists(rows, present);
      const { at: pairsAt, items, isData, mayLack } = lists;
      const at = (row: number) => {
        const pairs = pairsAt(row);
        return pairs === undefined ? undefined : this.#makeMap(pairs as Parameters<MakeMap>[0]);
      };
      const [keys, values] = (items!.column as ValueColumn).inner!.columns;
      const some =
        mayFind && keys instanceof TextPiece
          ? mapFields(names!, items!.places, keys, values!, mayLack)
          : undefined;
      const distinct = () => (haveDistinctKeys(items!.places, keys!) ? lists : undefined);
      const pairs = this.#makeMap([]) instanceof Map ? distinct : undefined;
      return { kind: "values", at: Object.assign(at, { some }), pairs, isData, mayLack };
    };
  }

  #fields(node: SchemaNode, depth: Depth): Take<Column[]> {
    const fields = node.children.map((it) => this.#field(it, depth));
    return (rows, present) => {
      const [first, ...others] = node.children.map((it) => this.#levelsOf(it));
      if (!others.every((it) => agree(first!, it, node))) throw levelsDisagree();
      return fields.map((take) => take(rows, present));
    };
  }

  /** Those of its first leaf. */
  #levelsOf(node: SchemaNode): Levels {
    const [first] = node.children;
    return first ? this.#levelsOf(first) : levelsOf(this.#leaves.get(node)!.entries!);
  }
}
