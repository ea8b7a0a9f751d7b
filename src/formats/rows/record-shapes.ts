/**
 * The *shape* of a record is the names of its fields, in their order. Records of several shapes
 * still have columns: one for each name, which is `undefined` where a record lacks it.
 */

import {
  BATCH_ROWS_MAX,
  type Column,
  type InnerColumns,
  type RecordShapes,
  type Shape,
  type SomeFields,
} from "../../api/batch.ts";

/** A code takes one byte in a chunk. */
export const SHAPES_MAX = 256;

/** The codes of records that have one shape. */
export const FIRST_SHAPES: Int32Array = new Int32Array(BATCH_ROWS_MAX);

/** Each column costs each record some bytes, so records that share few fields get none. */
export function areDense(names: number, largestShape: number): boolean {
  return names <= 3 * largestShape + 8;
}

/** Each chunk lists all shapes. */
const LISTED_NAMES_MAX = 8192;

/**
 * If so, the first of them may too, so it does not matter how many come at once. A record that
 * lacks a field such as `constructor` still has a value for it, which no column shows.
 */
export function mayShareColumns(shapes: readonly Shape[]): boolean {
  const names = new Set<string>();
  let [listed, largest] = [0, 0];
  for (const shape of shapes) {
    for (const name of shape) names.add(name);
    listed += shape.length;
    largest = Math.max(largest, shape.length);
    if (!areDense(names.size, largest)) return false;
  }
  if (shapes.length > SHAPES_MAX || listed > LISTED_NAMES_MAX) return false;
  return ![...names].some((name) => name in {});
}

/** In the order of an object's keys, which has integers first, and each name once. */
export function asKeys(names: readonly string[]): string[] {
  return Object.keys(Object.fromEntries(names.map((name) => [name, 0])));
}

interface Prefix {
  code: number;
  readonly longer: Map<string, Prefix>;
}

/** Numbers shapes in the order in which they come. */
export class ShapeTable {
  readonly all: Shape[] = [];
  readonly #root: Prefix = { code: -1, longer: new Map() };

  /** -1 if it is new. */
  find(shape: Shape): number {
    let prefix: Prefix | undefined = this.#root;
    for (let at = 0; prefix && at < shape.length; at++) prefix = prefix.longer.get(shape[at]!);
    return prefix?.code ?? -1;
  }

  add(shape: Shape): number {
    let prefix = this.#root;
    for (const name of shape) {
      if (!prefix.longer.has(name)) prefix.longer.set(name, { code: -1, longer: new Map() });
      prefix = prefix.longer.get(name)!;
    }
    if (prefix.code < 0) prefix.code = this.all.push(shape) - 1;
    return prefix.code;
  }
}

/** The codes that these rows have, in the order of their first rows. */
export function codesIn({ all, codes }: RecordShapes, rows: Int32Array, present?: Int32Array) {
  const [found, isFound] = [[] as number[], new Uint8Array(all.length)];
  for (let i = 0; i < rows.length && found.length < all.length; i++) {
    const code = codes[rows[i]!]!;
    if ((present !== undefined && present[rows[i]!]! < 0) || isFound[code] === 1) continue;
    isFound[code] = 1;
    found.push(code);
  }
  return found as readonly number[];
}

/** All their names, in an order that each shape follows. Undefined if there is none. */
export function commonOrder(shapes: readonly Shape[]): readonly string[] | undefined {
  const before = new Map<string, Set<string>>();
  for (const shape of shapes)
    for (const [at, name] of shape.entries()) {
      if (!before.has(name)) before.set(name, new Set());
      if (at > 0) before.get(name)!.add(shape[at - 1]!);
    }
  const [order, begun] = [new Set<string>(), new Set<string>()];
  const place = (name: string): boolean => {
    if (order.has(name) || begun.has(name)) return order.has(name);
    begun.add(name);
    return [...before.get(name)!].every(place) && order.add(name).size > 0;
  };
  return [...before.keys()].every(place) ? [...order] : undefined;
}

/** By code: 1 if the shape lacks this field. */
export function lacking(shapes: readonly Shape[], name: string): Uint8Array {
  return Uint8Array.from(shapes, (shape) => Number(!shape.includes(name)));
}

/** Those of these rows that have this field. */
export function rowsWith({ all, codes }: RecordShapes, name: string, rows: Int32Array): Int32Array {
  const [lacks, kept] = [lacking(all, name), new Int32Array(rows.length)];
  let count = 0;
  for (let i = 0; i < rows.length; i++) {
    kept[count] = rows[i]!;
    count += 1 - lacks[codes[rows[i]!]!]!;
  }
  return kept.subarray(0, count);
}

/** The shapes of records whose columns are all that they have. */
export function wholeShapes(some: SomeFields | undefined): RecordShapes | undefined {
  return some?.areAll && !some.present ? some.shapes() : undefined;
}

/** The columns of all fields of a column's records, whether these have one shape or several. */
export function allFieldsOf(column: Column): InnerColumns | undefined {
  if (column.kind !== "values") return undefined;
  return column.inner ?? (column.at.some?.areAll ? column.at.some : undefined);
}
