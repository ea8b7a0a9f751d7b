/**
 * Assembles the lists, maps and structures of a column from its leaves, some rows at a time. The
 * rules for the forms that old writers use are in the section "Nested Types" of
 * https://github.com/apache/parquet-format/blob/master/LogicalTypes.md
 */

import { BATCH_ROWS_USUAL } from "../../../api/batch.ts";
import { rowMaker } from "../../rows/make-row.ts";
import { type GroupColumn, type Piece, ValuePiece } from "../column-piece.ts";
import { groupOf, leavesOf, type SchemaNode } from "../parquet-schema.ts";
import { textOf } from "../values/texts.ts";
import { type StoredVariant, variantOf } from "../values/variant.ts";
import { type LeafCursor, levelsDisagree } from "./leaf-cursor.ts";
import { hasNestedBatches, NestedBatches } from "./nested-batches.ts";

/** A piece ends after this many entries of all leaves, so that long lists take bounded memory. */
const PIECE_ENTRIES = 32 * 1024;

/** Reads the next value of a field, and moves the cursors of its leaves past it. */
type Read = () => unknown;

export class NestedColumn implements GroupColumn {
  readonly #byLeaf: ReadonlyMap<SchemaNode, LeafCursor>;
  readonly #cursors: readonly LeafCursor[];
  readonly #read: Read;
  /** An object would reorder keys that are integers, and a decoded variant loses its types. */
  readonly #isVerbatim: boolean;
  readonly #makeMap: (pairs: readonly Pair[]) => unknown;
  readonly #batches: NestedBatches | undefined;
  /** The values of the rows [#start, #end), unless `#batches` has them. */
  #values: unknown[] | undefined;
  #start = 0;
  #end = 0;

  /** `cursors` has one for each leaf of the column. */
  constructor(node: SchemaNode, cursors: readonly LeafCursor[], isVerbatim: boolean) {
    this.#isVerbatim = isVerbatim;
    this.#makeMap = isVerbatim ? verbatimMapOf : mapOf;
    this.#cursors = cursors;
    this.#byLeaf = new Map(leavesOf(node).map((leaf, at) => [leaf, cursors[at]!]));
    this.#read = this.#field(node);
    if (hasNestedBatches(node))
      this.#batches = new NestedBatches(node, this.#byLeaf, this.#makeMap);
  }

  load(row: number, rowsEnd: number): number | Promise<number> {
    return row < this.#end ? this.#end : this.#assemble(row, rowsEnd);
  }

  take(row: number, end: number): Piece {
    const [first, stop] = [row - this.#start, end - this.#start];
    return this.#values
      ? new ValuePiece(this.#values.slice(first, stop))
      : this.#batches!.take(first, stop);
  }

  async #assemble(row: number, rowsEnd: number): Promise<number> {
    const ends = await Promise.all(this.#cursors.map((cursor) => cursor.load(row)));
    const end = ends.reduce((a, b) => Math.min(a, b), Math.min(rowsEnd, row + BATCH_ROWS_USUAL));
    const passedMax = this.#passedAtRow() + PIECE_ENTRIES;
    this.#start = row;
    this.#end = row + (this.#batches?.load(end - row) ?? 0);
    this.#values = undefined;
    if (this.#end > row) return this.#end;
    const values: unknown[] = [];
    do values.push(this.#read());
    while (this.#passedAtRow() < passedMax && row + values.length < end && !this.#batches);
    this.#values = values;
    this.#end = row + values.length;
    return this.#end;
  }

  /** The entries that all leaves have passed. Throws unless each is at the beginning of a row. */
  #passedAtRow(): number {
    let passed = 0;
    for (const cursor of this.#cursors) {
      if (cursor.repetition !== 0) throw levelsDisagree();
      passed += cursor.passed;
    }
    return passed;
  }

  /** A missing value is null, and a missing list, map or structure is undefined. */
  #field(node: SchemaNode): Read {
    const read = this.#value(node);
    const { repetition_type: times } = node.element;
    if (times === "REPEATED") return this.#repeated(node, read);
    if (times !== "OPTIONAL") return read;
    const isMissing = this.#skipper(node);
    const missing = node.children.length === 0 ? null : undefined;
    return () => (isMissing() ? missing : read());
  }

  #repeated(node: SchemaNode, read: Read): () => unknown[] {
    const isEmpty = this.#skipper(node);
    const cursor = this.#cursorsOf(node)[0]!;
    return () => {
      if (isEmpty()) return [];
      const items = [read()];
      while (cursor.repetition === node.repetition) items.push(read());
      return items;
    };
  }

  /** The function returns whether the field is absent, and then skips its entry in each leaf. */
  #skipper(node: SchemaNode): () => boolean {
    const cursors = this.#cursorsOf(node);
    const first = cursors[0]!;
    return () => {
      if (first.definition >= node.definition) return false;
      for (const cursor of cursors) {
        // For a missing array of fixed size, DuckDB writes an entry for each of its items.
        do cursor.skip();
        while (cursor.repetition > node.repetition && cursor.definition < node.definition);
      }
      return true;
    };
  }

  /** Reads one occurrence of a field that is there. */
  #value(node: SchemaNode): Read {
    const { children } = node;
    const [inner] = children;
    if (inner === undefined) {
      const cursor = this.#cursorsOf(node)[0]!;
      return () => cursor.take();
    }
    const group = groupOf(node);
    if (group.kind === "list")
      return this.#repeated(inner, group.item ? this.#field(group.item) : this.#value(inner));
    if (group.kind === "map") {
      const [key, value] = [this.#field(group.key), this.#field(group.item)];
      const pairs = this.#repeated(inner, () => [key(), value() ?? null]);
      return () => this.#makeMap(pairs() as Pair[]);
    }
    const fields = children.map((child) => this.#field(child));
    const make = rowMaker(children.map((child) => child.element.name));
    const read = () => make(fields.map((field) => field()));
    const isDecoded = group.kind === "variant" && !this.#isVerbatim;
    return isDecoded ? () => variantOf(read() as unknown as StoredVariant) : read;
  }

  #cursorsOf(node: SchemaNode): readonly LeafCursor[] {
    return leavesOf(node).map((leaf) => this.#byLeaf.get(leaf)!);
  }
}

type Pair = readonly [key: unknown, value: unknown];

/** An object; a Map if a key has no text that tells it from the others, as a structure has none. */
export function mapOf(pairs: readonly Pair[]): unknown {
  const object: Record<string, unknown> = {};
  for (let i = 0; i < pairs.length; i++) {
    const key = pairs[i]![0];
    if (typeof key !== "string" || key in Object.prototype) return mapOfAny(pairs);
    object[key] = pairs[i]![1];
  }
  return object;
}

function verbatimMapOf(pairs: readonly Pair[]): unknown {
  return new Map(pairs);
}

function mapOfAny(pairs: readonly Pair[]): unknown {
  const named = pairs.map(([key, value]): Pair => [nameOf(key), value]);
  const haveNames = named.every(([name]) => typeof name === "string");
  return haveNames ? Object.fromEntries(named) : new Map(pairs);
}

function nameOf(key: unknown): unknown {
  if (key instanceof Date) return key.toJSON();
  if (key instanceof Uint8Array) return textOf(Buffer.from(key.buffer, key.byteOffset, key.length));
  return typeof key === "object" && key !== null ? key : String(key);
}
