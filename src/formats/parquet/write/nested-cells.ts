/**
 * Shreds the lists, maps and structs of a column into its leaves, as in Dremel (VLDB 2010, section
 * 4). Each leaf has the cells of a flat column, and two levels for each cell.
 *
 *     definition   how many optional and repeated nodes on the way to the leaf are present
 *     repetition   the depth of the list in which this cell begins an item; 0 begins a row
 */

import type { SchemaElement } from "hyparquet";
import type { PageMemory } from "../../../kernels/page-memory.ts";
import { cellsFor, type NumberCells, type TextCells } from "./cells.ts";

const FIRST_CELLS = 1024;

/** Appends a value in the form that `storeOf` gives. */
type Shred = (value: unknown, repetition: number) => void;

export type Levels = Readonly<Record<"definition" | "repetition", number>>;

export class NestedLeaf {
  readonly element: SchemaElement;
  readonly path: string[];
  readonly most: Levels;
  readonly cells: NumberCells | TextCells;
  definitions: Uint16Array = new Uint16Array(FIRST_CELLS);
  repetitions: Uint16Array = new Uint16Array(FIRST_CELLS);

  constructor(memory: PageMemory, element: SchemaElement, path: string[], most: Levels) {
    this.element = element;
    this.path = path;
    this.most = most;
    this.cells = cellsFor(memory, element, FIRST_CELLS);
  }

  add(value: unknown, definition: number, repetition: number): void {
    const at = this.cells.rows;
    if (at === this.definitions.length) this.#grow(4 * at);
    this.definitions[at] = definition;
    this.repetitions[at] = repetition;
    this.cells.add(value);
  }

  /** Makes room for so many more cells. */
  reserve(count: number): void {
    const [end, { length }] = [this.cells.rows + count, this.definitions];
    if (end > length) this.#grow(Math.max(end, 4 * length));
  }

  /** Adds reserved cells with these levels. `feed` adds those that have the level `parent`. */
  addAll(
    definitions: Uint16Array,
    repetitions: Uint16Array,
    parent: number,
    feed: () => void,
  ): void {
    const [{ cells }, start] = [this, this.cells.rows];
    const end = start + definitions.length;
    feed();
    const [{ levels }, own, most] = [cells, this.definitions, this.most.definition];
    for (let to = end - 1, from = cells.rows; to >= start; to--) {
      const level = definitions[to - start]!;
      const isThere = level === parent ? levels[--from]! : 0;
      levels[to] = isThere;
      own[to] = isThere === 1 ? most : level;
    }
    this.repetitions.set(repetitions, start);
    cells.rows = end;
  }

  #grow(length: number): void {
    for (const name of ["definitions", "repetitions"] as const) {
      const old = this[name];
      this[name] = new Uint16Array(length);
      this[name].set(old);
    }
    this.cells.grow(length);
  }
}

export class NestedCells {
  readonly leaves: NestedLeaf[] = [];
  readonly #memory: PageMemory;
  readonly #shred: Shred;

  /** `elements` are those of the column's schema, depth first. */
  constructor(memory: PageMemory, elements: readonly SchemaElement[]) {
    this.#memory = memory;
    this.#shred = this.#shredder(elements.toReversed(), [], { definition: 0, repetition: 0 });
  }

  /** Its bytes were counted when it was stored. */
  add(value: unknown): number {
    this.#shred(value, 0);
    return 0;
  }

  clear(): void {
    for (const { cells } of this.leaves) cells.clear();
  }

  /** Takes the elements of one node from the end of `rest`. */
  #shredder(rest: SchemaElement[], above: readonly string[], outer: Levels): Shred {
    const element = rest.pop()!;
    const isRepeated = element.repetition_type === "REPEATED";
    const [path, absent] = [[...above, element.name], outer.definition];
    const definition = absent + Number(element.repetition_type !== "REQUIRED");
    const own = { definition, repetition: outer.repetition + Number(isRepeated) };
    if (element.type !== undefined) {
      const leaf = new NestedLeaf(this.#memory, element, path, own);
      this.leaves.push(leaf);
      return (value, repetition) =>
        leaf.add(value, value === null ? absent : definition, repetition);
    }
    const first = this.leaves.length;
    const length = element.num_children!;
    const children = Array.from({ length }, () => this.#shredder(rest, path, own));
    const leaves = this.leaves.slice(first);
    const addNone = (repetition: number): void => {
      for (let i = 0; i < leaves.length; i++) leaves[i]!.add(null, absent, repetition);
    };
    const addFields: Shred = (fields, repetition) => {
      for (let i = 0; i < length; i++) children[i]!((fields as unknown[])[i], repetition);
    };
    // The groups around the items of a list have no values of their own.
    const isWrapper = isRepeated ? length === 1 : /^(LIST|MAP)$/.test(element.converted_type ?? "");
    const add = isWrapper ? children[0]! : addFields;
    if (!isRepeated)
      return (value, repetition) => (value === null ? addNone(repetition) : add(value, repetition));
    return (value, repetition) => {
      const items = value as unknown[];
      if (items.length === 0) addNone(repetition);
      for (let i = 0; i < items.length; i++) add(items[i], i === 0 ? repetition : own.repetition);
    };
  }
}
