/**
 * The layout of a batch: the names and the encodings of its nested columns. A loop is compiled for
 * one layout, and serves all batches that have it, in all tasks of a thread.
 */

import type { Batch, Column, Fields } from "../../../../api/batch.ts";
import type { Expression } from "../../expressions/expression.ts";
import {
  ANY,
  BIGINT,
  DATA,
  nullable,
  STRING,
  type ValueType,
} from "../../expressions/value-type.ts";
import { asColumn, innerOf, isData, isWhole, origins } from "../batches/columns.ts";

export interface Slot {
  /** Its place among the flattened columns. */
  readonly index: number;
  readonly kind: "number" | "date" | "bigint" | "text" | "record" | "primitives" | "objects";
  readonly type: ValueType;
  readonly fields: ReadonlyMap<string, Slot>;
  /** Set if its bigints or dates are `Longs`. */
  readonly isLong?: boolean | undefined;
  /** Set if its objects are `Decimals`. */
  readonly scale?: number | undefined;
  /**
   * For texts with codes. A "small" dictionary has room for a result per entry. So has that of a
   * "joined" table, where it pays only for what needs a string.
   */
  readonly dictionary?: "small" | "joined" | "large" | undefined;
}

const ENTRIES_MAX = 65_536;
const JOINED_ENTRIES_MAX = 2 ** 20;
const LAYOUTS_MAX = 32;

function dictionaryOf(column: Column): Slot["dictionary"] {
  if (column.kind !== "text" || column.codes === undefined) return undefined;
  const entries = column.places.length / 2;
  if (origins.get(column)?.indices === column.codes && entries <= JOINED_ENTRIES_MAX)
    return "joined";
  return entries <= ENTRIES_MAX ? "small" : "large";
}

/** The plans of one expression, each with the signature of its layout. */
export type Plans<Plan> = { readonly signature: readonly unknown[]; readonly plan: Plan }[];

export class Layout {
  /** The records themselves, and then all columns, depth first. */
  readonly columns: Column[] = [];
  readonly #batch: Batch;
  /** Primitives that are equal for equal layouts. A string would take long to build and hash. */
  readonly #signature: unknown[];

  /** `variant` is whatever else decides a plan. */
  constructor(batch: Batch, variant = 0) {
    this.#batch = batch;
    this.#signature = [variant];
    this.#add(asColumn(batch));
  }

  /** What `make` has given for an equal layout. */
  planIn<Plan>(plans: Plans<Plan>, make: (root: Slot) => Plan): Plan {
    const signature = this.#signature;
    for (let i = plans.length - 1; i >= 0; i--)
      if (areEqual(plans[i]!.signature, signature)) return plans[i]!.plan;
    if (plans.length === LAYOUTS_MAX) plans.length = 0;
    const plan = make(this.#slot({ next: 0 }));
    plans.push({ signature, plan });
    return plan;
  }

  /** The records of a batch may have more fields than it has columns. */
  #fieldsAt(index: number): Fields | undefined {
    return (
      innerOf(this.columns[index]!) ??
      (index === 0 && this.#batch.names.length > 0 ? this.#batch : undefined)
    );
  }

  #add(column: Column): void {
    const fields = this.#fieldsAt(this.columns.push(column) - 1);
    const signature = this.#signature;
    signature.push(column.kind);
    if (column.kind === "values")
      signature.push(
        column.isPrimitive,
        isData(column),
        column.decimals?.scale,
        column.longs?.kind,
        column.inner && !column.inner.present,
      );
    else if (column.kind === "text") signature.push(dictionaryOf(column));
    else if (column.kind !== "bigint") signature.push(column.mayLack);
    if (fields === undefined) return;
    const { names, columns } = fields;
    signature.push(columns.length, fields.isList === true);
    for (let i = 0; i < columns.length; i++) {
      signature.push(names[i]);
      this.#add(columns[i]!);
    }
  }

  #slot(cursor: { next: number }): Slot {
    const index = cursor.next++;
    const [column, inner] = [this.columns[index]!, this.#fieldsAt(index)];
    const fields = new Map(inner?.names.map((name) => [name, this.#slot(cursor)]));
    if (column.kind === "text")
      return {
        index,
        fields,
        kind: "text",
        type: nullable(STRING),
        dictionary: dictionaryOf(column),
      };
    if (column.kind === "bigint") return { index, fields, kind: "bigint", type: BIGINT };
    if (column.kind !== "values")
      return {
        index,
        fields,
        kind: column.kind,
        type: { kind: column.kind, isNullable: column.mayLack },
      };
    if (column.longs) {
      const { kind } = column.longs;
      return { index, fields, kind, isLong: true, type: { kind, isNullable: true } };
    }
    // Other objects may come from a user's function, and have getters or methods.
    if (inner === undefined)
      return {
        index,
        fields,
        kind: column.isPrimitive ? "primitives" : "objects",
        scale: column.decimals?.scale,
        type: column.isPrimitive || isData(column) ? DATA : ANY,
      };
    const types = new Map(Array.from(fields, ([name, { type }]) => [name, type]));
    const type: ValueType = inner.isList
      ? { kind: "tuple", items: [...types.values()] }
      : { kind: "object", fields: types, isOpen: index === 0 && !isWhole(this.#batch) };
    return {
      index,
      fields,
      kind: "record",
      type: nullable(type, column.inner?.present !== undefined),
    };
  }
}

function areEqual(one: readonly unknown[], other: readonly unknown[]): boolean {
  if (one.length !== other.length) return false;
  for (let i = 0; i < one.length; i++) if (one[i] !== other[i]) return false;
  return true;
}

/** The column that a path of the input stands for. */
export function slotOf(root: Slot, e: Expression): Slot | undefined {
  if (e.kind === "input") return root;
  return e.kind === "field" ? slotOf(root, e.of)?.fields.get(e.name) : undefined;
}

/** Whether it is a field that the columns show the record not to have. */
export function isAbsent(root: Slot, e: Expression): boolean {
  const owner = e.kind === "field" ? slotOf(root, e.of) : undefined;
  if (e.kind !== "field" || owner?.kind !== "record" || owner.fields.has(e.name)) return false;
  return owner.type.kind === "object" ? !owner.type.isOpen && !(e.name in {}) : !(e.name in []);
}
