/**
 * Reads a list of plain values or of structs of them, or a map of such values, as a column of its
 * items, and makes a value only when a function asks for it. `nested-column.ts` defines the values,
 * and reads the last row of each page.
 */

import {
  BATCH_ROWS_MAX,
  BATCH_ROWS_USUAL,
  type Column,
  type ValueColumn,
  valueAt,
} from "../../api/batch.ts";
import { isWellFormed } from "../../api/codec/wtf8.ts";
import { bytesOf } from "../../base/bytes/copy-bytes.ts";
import { ownCopy } from "../../base/compiled.ts";
import { noteFastPath } from "../../base/fast-paths.ts";
import { isSwitchedOff } from "../../kernels/slot-memory.ts";
import { columnOfLists, listReader } from "../rows/list-items.ts";
import { rowOfColumnsMaker } from "../rows/make-row.ts";
import { type Piece, ValuePiece } from "./column-piece.ts";
import { type Entries, type LeafCursor, levelsDisagree } from "./leaf-cursor.ts";
import { mapFields } from "./map-fields.ts";
import { countOf } from "./pages/data-page.ts";
import { groupOf, type SchemaNode } from "./parquet-schema.ts";
import { hasPlainNames, withNulls } from "./struct-column.ts";
import { TextPiece } from "./text-piece.ts";

/** Makes a map of its pairs. */
type MakeMap = (pairs: [key: unknown, value: unknown][]) => unknown;

export class PlainLists {
  readonly #cursors: readonly LeafCursor[];
  readonly #list: SchemaNode;
  readonly #item: SchemaNode;
  readonly #makeMap: MakeMap | undefined;
  /** For each row, and for the next: the number of entries before it, and that of items. */
  readonly #starts = new Int32Array(2 * BATCH_ROWS_USUAL + 2);
  readonly #places = new Int32Array(2 * BATCH_ROWS_USUAL);
  readonly #listReader: typeof listReader;
  #present: Int32Array | undefined;
  #items: Column | undefined;
  #mayLack = false;
  /** False if a piece holds objects, and gives the same ones each time. */
  #isFresh = true;

  private constructor(
    list: SchemaNode,
    item: SchemaNode,
    cursors: readonly LeafCursor[],
    makeMap: MakeMap | undefined,
  ) {
    this.#cursors = cursors;
    this.#list = list;
    this.#item = item;
    this.#makeMap = makeMap;
    this.#listReader = ownCopy(list.firstLeaf, listReader);
  }

  /** Undefined for any other column. */
  static of(
    node: SchemaNode,
    cursors: readonly LeafCursor[],
    makeMap: MakeMap,
  ): PlainLists | undefined {
    const group = groupOf(node);
    if ((group.kind !== "list" && group.kind !== "map") || isSwitchedOff()) return undefined;
    const isMap = group.kind === "map";
    const item = (isMap ? undefined : group.item) ?? node.children[0]!;
    const isStruct = !item.type && groupOf(item).kind === "struct" && hasPlainNames(item);
    const leaves = isMap || isStruct ? item.children : [item];
    const isPlain = leaves.every((it) => it.type && it.repetition === 1);
    return isPlain ? new PlainLists(node, item, cursors, isMap ? makeMap : undefined) : undefined;
  }

  /** Moves past the next rows, which are complete, and returns their number, which may be 0. */
  load(rowsMax: number): number {
    const ahead = this.#cursors.map((it) => it.ahead(BATCH_ROWS_MAX + 1));
    if (!ahead.every((it) => it !== undefined)) return 0;
    const [first, starts, level] = [ahead[0]!, this.#starts, this.#list.children[0]!.definition];
    const rows = findRows(first, level, rowsMax, starts);
    if (rows === 0) return 0;
    const [entries, items] = [starts[2 * rows]!, starts[2 * rows + 1]!];
    const missing = placeRows(starts, rows, first.definitions, level, this.#places);
    const isLike = (it: Entries) => haveSameItems(first, it, entries, this.#item.definition);
    if (missing < 0 || !ahead.slice(1).every(isLike)) throw levelsDisagree();
    this.#mayLack = missing > 0;
    this.#items = this.#takeItems(ahead, entries, items);
    noteFastPath("lazy lists", rows);
    return rows;
  }

  /** Those of the loaded rows from `first` to `end`. */
  take(first: number, end: number): Piece {
    const [column, mayLack, makeMap] = [this.#items!, this.#mayLack, this.#makeMap];
    const places = this.#places.subarray(2 * first, 2 * end);
    const lists = columnOfLists({ places, mayLack, column }, this.#listReader);
    const isData = this.#isFresh;
    if (makeMap === undefined) return { ...lists, isData, mayLack };
    const at = (row: number) => {
      const pairs = lists.at(row);
      return pairs === undefined ? undefined : makeMap(pairs as Parameters<MakeMap>[0]);
    };
    const [names, [keys, values]] = [this.#list.keys, (column as ValueColumn).inner!.columns];
    const mayFind = names?.every((it) => isWellFormed.call(it)) && keys instanceof TextPiece;
    const some = mayFind ? mapFields(names!, places, keys, values!, mayLack) : undefined;
    return { kind: "values", at: Object.assign(at, { some }), isData, mayLack };
  }

  #takeItems(ahead: readonly Entries[], entries: number, items: number): Column {
    const { type, children } = this.#item;
    const [present, whole] = type ? [undefined, items] : this.#presentOf(ahead[0]!, entries, items);
    const columns = this.#cursors.map((cursor, at) => {
      const count = countOf(
        ahead[at]!.definitions,
        (children[at] ?? this.#item).definition,
        entries,
      );
      const piece = cursor.takeItems(entries, count, items, this.#list.children[0]!.definition);
      if (piece instanceof ValuePiece && !piece.isPrimitive) this.#isFresh = false;
      return count < whole ? withNulls(piece) : piece;
    });
    if (type) return columns[0]!;
    const [keys, values] = columns as [Column, Column];
    if (this.#makeMap) {
      const at = (row: number) => [valueAt(keys, row), valueAt(values, row)];
      return { kind: "values", at, inner: { names: ["0", "1"], columns, isList: true } };
    }
    const names = children.map(({ element }) => element.name);
    const areWhole = children.map((it) => it.type!.words === "integers");
    const kinds = columns.map(({ kind }) => kind);
    const make = rowOfColumnsMaker(names, kinds, areWhole);
    const at = (row: number) => (present && present[row]! < 0 ? undefined : make(columns, row));
    return { kind: "values", at, inner: { names, columns, present } };
  }

  /** See `InnerColumns`, and the number of structs that are there. */
  #presentOf(
    { definitions }: Entries,
    entries: number,
    items: number,
  ): [present: Int32Array | undefined, count: number] {
    const [level, { definition }] = [this.#list.children[0]!.definition, this.#item];
    if (!definitions || definition === level) return [undefined, items];
    const count = items - countOf(definitions, level, entries);
    if (count === items) return [undefined, items];
    this.#present ??= new Int32Array(BATCH_ROWS_MAX + 1);
    for (let entry = 0, at = 0; entry < entries; entry++) {
      this.#present[at] = definitions[entry]! - definition;
      at += Number(definitions[entry]! >= level);
    }
    return [this.#present, count];
  }
}

/** Finds up to `rowsMax` rows after which another begins. An entry of `level` or more is an item. */
function findRows(
  { length, repetitions, definitions }: Entries,
  level: number,
  rowsMax: number,
  starts: Int32Array,
): number {
  let rows = 0;
  for (let entry = 1, items = 0; entry < length && rows < rowsMax; entry++) {
    items += definitions === undefined ? 1 : (level - 1 - definitions[entry - 1]!) >>> 31;
    starts[2 * rows + 2] = entry;
    starts[2 * rows + 3] = items;
    rows += repetitions === undefined ? 1 : (repetitions[entry]! - 1) >>> 31;
  }
  return rows;
}

/** Returns the number of missing lists; -1 if a row has both items and other entries. */
function placeRows(
  starts: Int32Array,
  rows: number,
  definitions: Int32Array | undefined,
  level: number,
  places: Int32Array,
): number {
  let [missing, misfits] = [0, 0];
  for (let at = 0; at < 2 * rows; at += 2) {
    const length = starts[at + 3]! - starts[at + 1]!;
    const lacks = definitions === undefined ? 0 : (definitions[starts[at]!]! - level + 1) >>> 31;
    misfits |= Math.min(length, starts[at + 2]! - starts[at]! - length);
    missing += lacks;
    places[at] = starts[at + 1]!;
    places[at + 1] = length - lacks;
  }
  return misfits === 0 ? missing : -1;
}

/** Whether two fields agree on the lengths of the lists, and on which structs are missing. */
function haveSameItems(one: Entries, other: Entries, entries: number, struct: number): boolean {
  return (
    other.length > entries &&
    agree(one.repetitions, other.repetitions, entries + 1, 0, 1) &&
    agree(one.definitions, other.definitions, entries, struct, struct)
  );
}

/** Whether the first `count` levels are equal up to `most`. Absent ones are all `usual`. */
function agree(
  one: Int32Array | undefined,
  other: Int32Array | undefined,
  count: number,
  usual: number,
  most: number,
): boolean {
  const [a, b] = [one, other].map((it) => it && bytesOf(it.subarray(0, count)));
  if (a && b ? Buffer.compare(a, b) === 0 : a === b) return true;
  let differences = 0;
  for (let at = 0; at < count; at++)
    differences |= Math.min(one?.[at] ?? usual, most) ^ Math.min(other?.[at] ?? usual, most);
  return differences === 0;
}
