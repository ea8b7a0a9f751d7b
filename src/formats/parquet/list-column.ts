/**
 * Reads a list of plain values or of structs of them, or a map of such values, as the bounds of its
 * rows, and makes a value only when a function asks for it. `nested-column.ts` defines the values,
 * and reads the last row of each page.
 */

import { BATCH_ROWS_USUAL } from "../../api/batch.ts";
import { compiled } from "../../base/compiled.ts";
import { noteFastPath } from "../../base/fast-paths.ts";
import { isSwitchedOff } from "../../kernels/slot-memory.ts";
import { literal } from "../rows/make-row.ts";
import type { Piece } from "./column-piece.ts";
import { type LeafCursor, type LoadedPage, levelsDisagree } from "./leaf-cursor.ts";
import { groupOf, type SchemaNode } from "./parquet-schema.ts";

/** Some rows of a leaf; see `LeafCursor.findRows`. */
interface LeafRows {
  readonly starts: Int32Array;
  readonly definitions: Int32Array | undefined;
  readonly valueAt: LoadedPage["valueAt"];
}

type MakeList = (leaves: readonly LeafRows[], row: number) => unknown;
/** Makes a map of its pairs. */
type MakeMap = (pairs: [key: unknown, value: unknown][]) => unknown;

export class PlainLists {
  readonly #cursors: readonly LeafCursor[];
  readonly #list: SchemaNode;
  readonly #item: SchemaNode;
  readonly #make: MakeList;
  readonly #starts: readonly Int32Array[];
  #leaves: readonly LeafRows[] = [];

  private constructor(
    list: SchemaNode,
    item: SchemaNode,
    cursors: readonly LeafCursor[],
    make: MakeList,
  ) {
    this.#cursors = cursors;
    this.#list = list;
    this.#item = item;
    this.#make = make;
    this.#starts = cursors.map(() => new Int32Array(2 * BATCH_ROWS_USUAL + 2));
  }

  /** Undefined for any other column. */
  static of(
    node: SchemaNode,
    cursors: readonly LeafCursor[],
    makeMap: MakeMap,
  ): PlainLists | undefined {
    const group = groupOf(node);
    const isMap = group.kind === "map";
    const item =
      group.kind === "list"
        ? (group.item ?? node.children[0])
        : isMap
          ? node.children[0]
          : undefined;
    if (item === undefined || isSwitchedOff()) return undefined;
    const leaves =
      item.type || (!isMap && groupOf(item).kind !== "struct") ? [item] : item.children;
    const isPlain = leaves.length > 0 && leaves.every((it) => it.type && it.repetition === 1);
    const make = isPlain ? listMaker(node, item, leaves, isMap ? makeMap : undefined) : undefined;
    return make && new PlainLists(node, item, cursors, make);
  }

  /** Moves past the next rows, and returns their number, which may be 0. */
  load(rowsMax: number): number {
    const rows = this.#cursors.reduce(
      (most, it, at) => it.findRows(most, this.#starts[at]!),
      rowsMax,
    );
    this.#leaves = this.#starts.map((starts, at) => {
      const { page, valueAt } = this.#cursors[at]!.takeRows(rows, starts);
      return { starts, definitions: page.definitions, valueAt };
    });
    const [first, ...others] = this.#leaves as [LeafRows, ...LeafRows[]];
    if (
      first.definitions &&
      !agree(first.definitions, first.starts, rows, this.#list.children[0]!.definition)
    )
      throw levelsDisagree();
    if (!others.every((it) => haveSameItems(first, it, rows, this.#item.definition)))
      throw levelsDisagree();
    noteFastPath("lazy lists", rows);
    return rows;
  }

  /** Those of the loaded rows from `first` to `end`. */
  take(first: number, end: number): Piece {
    const [leaves, make] = [this.#leaves, this.#make];
    const { definitions, starts } = leaves[0]!;
    const mayLack =
      this.#list.definition > 0 &&
      definitions?.subarray(starts[2 * first], starts[2 * end]).includes(0) === true;
    return { kind: "values", at: (row) => make(leaves, first + row), isData: true, mayLack };
  }
}

/** A page without definition levels has all its values. */
function listMaker(
  list: SchemaNode,
  item: SchemaNode,
  leaves: readonly SchemaNode[],
  makeMap: MakeMap | undefined,
): MakeList | undefined {
  const isBelow = (at: number, { definition }: SchemaNode) =>
    `levels${at} !== undefined && levels${at}[entry${at} + i] < ${definition}`;
  const cursors = leaves.flatMap((_, at) => [
    `const { starts: starts${at}, definitions: levels${at}, valueAt: at${at} } = leaves[${at}];`,
    `let entry${at} = starts${at}[2 * row], value${at} = starts${at}[2 * row + 1];`,
  ]);
  const values = leaves.map((leaf, at) => `${isBelow(at, leaf)} ? null : at${at}(value${at}++)`);
  const names = leaves.map(({ element }) => element.name);
  const struct = `${isBelow(0, item)} ? undefined : ${literal(names, values)}`;
  const value = makeMap ? `[${values}]` : item.type ? values[0] : struct;
  return compiled<(finish: MakeMap) => MakeList>(
    ["finish"],
    `return (leaves, row) => {
      ${cursors.join("\n")}
      let i = 0;
      if (${isBelow(0, list.children[0]!)}) return ${isBelow(0, list)} ? undefined : finish([]);
      const items = new Array(starts0[2 * row + 2] - entry0);
      for (; i < items.length; i++) items[i] = ${value};
      return finish(items);
    };`,
  )?.(makeMap ?? asList);
}

const asList = (items: unknown[]): unknown => items;

/** Whether two fields agree on the lengths of the lists, and on which structs are missing. */
function haveSameItems(one: LeafRows, other: LeafRows, rows: number, struct: number): boolean {
  const [{ starts, definitions }, shift] = [one, other.starts[0]! - one.starts[0]!];
  const { starts: otherStarts, definitions: otherLevels } = other;
  let differences = 0;
  for (let row = 1; row <= rows; row++)
    differences |= (starts[2 * row]! + shift) ^ otherStarts[2 * row]!;
  for (let at = starts[0]!, end = starts[2 * rows]!; at < end; at++)
    differences |=
      (((definitions?.[at] ?? struct) - struct) ^
        ((otherLevels?.[at + shift] ?? struct) - struct)) >>>
      31;
  return differences === 0;
}

/** Whether in each row either all entries are items, or none is. */
function agree(definitions: Int32Array, starts: Int32Array, rows: number, item: number): boolean {
  let differences = 0;
  for (let row = 0; row < rows; row++)
    for (let entry = starts[2 * row]! + 1; entry < starts[2 * row + 2]!; entry++)
      differences |= (definitions[entry]! - item) ^ (definitions[entry - 1]! - item);
  return differences >= 0;
}
