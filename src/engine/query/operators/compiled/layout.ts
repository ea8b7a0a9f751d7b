/**
 * The layout of a batch: the names and the encodings of its nested columns. A loop is compiled for
 * one layout, and serves all batches that have it, in all tasks of a thread.
 */

import {
  type Batch,
  type Column,
  EACH_ITEM,
  itemsOf,
  type ValueColumn,
} from "../../../../api/batch.ts";
import { withItems } from "../../../../formats/rows/list-items.ts";
import type { Expression, ExpressionOf } from "../../expressions/expression.ts";
import { withoutDefault } from "../../expressions/loops.ts";
import {
  ANY,
  arrayOf,
  BIGINT,
  BOOLEAN,
  DATA,
  nullable,
  orNull,
  STRING,
  TEMPORAL,
  type ValueType,
} from "../../expressions/value-type.ts";
import { childrenOf, has } from "../../expressions/walk.ts";
import { areEqual, asColumn, isData, knownFieldsOf, origins } from "../batches/columns.ts";
import { ENTRIES_MAX } from "../batches/text-dictionary.ts";
import type { LoopedLists } from "./looped-lists.ts";
import type { ParsedTexts } from "./parsed-texts.ts";

export interface Slot {
  /** Its place among the flattened columns. */
  readonly index: number;
  readonly kind:
    | "number"
    | "date"
    | "bigint"
    | "text"
    | "flag"
    | "record"
    | "primitives"
    | "objects";
  readonly type: ValueType;
  readonly fields: ReadonlyMap<string, Slot>;
  /** Set for lists whose items are a column. */
  readonly item?: Slot | undefined;
  /** Set if some values are null: the same values with `undefined` for these. */
  readonly nonNull?: Slot | undefined;
  /** Set if its bigints or dates are `Longs`. */
  readonly isLong?: boolean | undefined;
  /** Set if its objects are `Decimals`. */
  readonly scale?: number | undefined;
  /** Set if its objects are `Moments` of this form. */
  readonly moment?: string | undefined;
  /**
   * For texts with codes. A "small" dictionary has room for a result per entry. So has that of a
   * "joined" table, where it pays only for what needs a string. That of a "large joined" one pays
   * only for what cannot be done on bytes.
   */
  readonly dictionary?: "small" | "joined" | "large joined" | "large" | undefined;
}

const JOINED_ENTRIES_MAX = 2 ** 20;
const LAYOUTS_MAX = 32;
/** Plans are dropped for new ones only after so many rows, which have paid for making them. */
const PAYING_ROWS = LAYOUTS_MAX * 8192;
/** Later plans expect nulls anywhere: in a wide table, each batch has them in other columns. */
const EXACT_LAYOUTS_MAX = 8;
const INDEX = /^(0|[1-9]\d{0,8})$/;

function dictionaryOf(column: Column): Slot["dictionary"] {
  if (column.kind !== "text" || column.codes === undefined) return undefined;
  const entries = column.places.length / 2;
  if (origins.get(column)?.indices === column.codes && entries <= JOINED_ENTRIES_MAX)
    return entries <= ENTRIES_MAX ? "joined" : "large joined";
  return entries <= ENTRIES_MAX ? "small" : "large";
}

interface Planned<Plan> {
  readonly signature: readonly unknown[];
  readonly plan: Plan | undefined;
}

/** The plans of one expression. */
export class Plans<Plan> {
  readonly all: Planned<Plan>[] = [];
  /** Those of all batches since `clear`. */
  rows = 0;

  find(signature: readonly unknown[]): Planned<Plan> | undefined {
    return this.all.findLast((it) => areEqual(it.signature, signature));
  }

  clear(): void {
    this.all.length = this.rows = 0;
  }
}

/** What a loop would have as columns of their own. */
export interface Wanted {
  readonly lists?: LoopedLists | undefined;
  readonly parsed?: ParsedTexts | undefined;
}

export class Layout {
  /** The records themselves, and then all columns, depth first. */
  readonly columns: Column[] = [];
  /** The same for a loop: repeated strings may have dictionaries that only it may read. */
  readonly loopColumns: Column[] = [];
  /** Primitives that are equal for equal layouts. A string would take long to build and hash. */
  readonly #signature: unknown[];
  /** The places in it that say that a column has no missing number or date. */
  readonly #complete: number[] = [];
  readonly #rows: number;

  /** `variant` has the primitives that also decide a plan. */
  constructor(batch: Batch, wanted: Wanted = {}, ...variant: unknown[]) {
    this.#signature = variant;
    this.#rows = batch.rows.length;
    this.#add(asColumn(batch), batch.rows, wanted);
  }

  /**
   * What `make` has given for this layout, perhaps with more nullable columns. Undefined if layouts
   * change too often, and after a `RangeError`, as of the stack.
   */
  planIn<Plan>(plans: Plans<Plan>, make: (root: Slot) => Plan | undefined): Plan | undefined {
    const signature = this.#signature;
    plans.rows += this.#rows;
    const exact = plans.find(signature);
    const expectsNulls = !exact && plans.all.length >= EXACT_LAYOUTS_MAX;
    if (expectsNulls) for (const at of this.#complete) signature[at] = true;
    const known = expectsNulls ? plans.find(signature) : exact;
    if (known) return known.plan;
    if (plans.all.length === LAYOUTS_MAX) {
      if (plans.rows < PAYING_ROWS) return undefined;
      plans.clear();
    }
    let plan: Plan | undefined;
    try {
      plan = make(this.#slot({ next: 0, expectsNulls }));
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
    }
    plans.all.push({ signature, plan });
    return plan;
  }

  #add(given: Column, rows: Int32Array, { lists, parsed }: Wanted): void {
    const column = lists?.reads ? withItems(given, rows, lists.reads === "items") : given;
    const fields = knownFieldsOf(column);
    const coded = column.kind === "text" && !column.codes && parsed?.texts?.coded(column, rows);
    this.columns.push(column);
    this.loopColumns.push(coded || column);
    const signature = this.#signature;
    signature.push(column.kind);
    if (column.kind === "values")
      signature.push(
        column.isPrimitive,
        column.flags !== undefined,
        isData(column),
        column.decimals?.scale,
        column.longs?.kind ?? column.moments?.form,
        column.inner !== undefined,
        fields && !fields.present,
        column.items?.mayLack,
        column.items?.mayBeNull,
        scalarsOf(column) !== undefined,
      );
    else if (column.kind === "text") signature.push(dictionaryOf(coded || column));
    else if (column.kind !== "bigint") {
      if (!column.mayLack) this.#complete.push(signature.length);
      signature.push(column.mayLack);
    }
    const inner = itemsOf(column)?.column ?? scalarsOf(column);
    const ofInner = itemsOf(column) ? undefined : parsed;
    if (inner) this.#add(inner, rows, { lists: lists?.inner.get(EACH_ITEM), parsed: ofInner });
    if (fields === undefined) return;
    const { names, columns } = fields;
    signature.push(columns.length, fields.isList === true);
    for (let i = 0; i < columns.length; i++) {
      signature.push(names[i]);
      // The rows of missing records may hold anything.
      const ofField = fields.present && !fields.areBlank ? undefined : parsed?.inner.get(names[i]!);
      this.#add(columns[i]!, rows, { lists: lists?.inner.get(names[i]!), parsed: ofField });
    }
  }

  #slot(cursor: { next: number; readonly expectsNulls: boolean }): Slot {
    const index = cursor.next++;
    const column = this.loopColumns[index]!;
    const inner = knownFieldsOf(column);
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
        type: { kind: column.kind, isNullable: column.mayLack || cursor.expectsNulls },
      };
    if (column.longs) {
      const { kind } = column.longs;
      return { index, fields, kind, isLong: true, type: { kind, isNullable: true } };
    }
    const moment = column.moments?.form;
    if (moment) return { index, fields, kind: "objects", moment, type: orNull(TEMPORAL) };
    if (column.flags) return { index, fields, kind: "flag", type: nullable(BOOLEAN) };
    if (column.items) {
      const item = this.#slot(cursor);
      const type = nullable(arrayOf(item.type), column.items.mayLack);
      return {
        index,
        fields,
        kind: "objects",
        item,
        type: { ...type, mayBeNull: column.items.mayBeNull === true },
      };
    }
    if (scalarsOf(column)) {
      const nonNull = this.#slot(cursor);
      const kind = column.isPrimitive ? "primitives" : "objects";
      return { index, fields, kind, nonNull, type: { ...DATA, nonNull: nonNull.type } };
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
    const isOpen = inner !== column.inner;
    const whole: ValueType = inner.isList
      ? { kind: "tuple", items: [...types.values()] }
      : { kind: "object", fields: types, ...(isOpen && { isOpen, others: DATA, mayLack: true }) };
    const type = inner.present === undefined ? whole : isOpen ? orNull(whole) : nullable(whole);
    return { index, fields, kind: "record", type };
  }
}

/** The numbers, dates or texts of a column with nulls. */
function scalarsOf(column: Column): Column | undefined {
  const { nonNull, flags, items } = column as ValueColumn;
  return !flags && !items && nonNull?.kind !== "values" && nonNull?.kind !== "bigint"
    ? nonNull
    : undefined;
}

/** The column of a path of the input, also through an item of a list. */
export function slotOf(root: Slot, e: Expression): Slot | undefined {
  if (e.kind === "input") return root;
  if (e.kind === "field") {
    const owner = slotOf(root, e.of);
    const slot = owner?.item && isItem(e) ? owner.item : owner?.fields.get(e.name);
    return e.ignoresNull ? slot!.nonNull : slot;
  }
  return isItem(e) ? slotOf(root, ownerOf(e))?.item : undefined;
}

/** Whether it is an item, if its owner is a list. */
export function isItem(e: Expression): boolean {
  if (e.kind === "field") return INDEX.test(e.name);
  if (e.kind === "variable") return e.name === "item";
  if (e.kind === "loop") return e.name === "find" && !has(e, "count");
  return isIndexed(e) || indexAt(e) !== undefined;
}

/** The record or the list that has the value of a slot. A loop takes a missing list as empty. */
export function ownerOf(e: Expression): Expression {
  const owner = childrenOf(e)[0]!;
  return e.kind === "loop" || e.kind === "variable" ? withoutDefault(owner) : owner;
}

/** Whether it is `list[index]`, with a number that is computed. */
export function isIndexed(e: Expression): e is ExpressionOf<"operator"> & { hasIndex: true } {
  return e.kind === "operator" && e.hasIndex === true;
}

/** The index of `list.at(index)`, if it is a constant. */
export function indexAt(e: Expression): number | undefined {
  const index = e.kind === "call" && e.name === "at" && e.args.length === 2 ? e.args[1] : undefined;
  const value = index?.kind === "constant" ? index.value : undefined;
  return typeof value === "number" && value === (value | 0) ? value : undefined;
}

/** Whether the column of this slot has one value for each row of the batch. */
export function isOfRow(root: Slot, e: Expression): boolean {
  if (e.kind !== "field") return e.kind === "input";
  return slotOf(root, e.of)?.item === undefined && isOfRow(root, e.of);
}

/** Whether it is a field that the columns show the record not to have. */
export function isAbsent(root: Slot, e: Expression): boolean {
  const owner = e.kind === "field" ? slotOf(root, e.of) : undefined;
  if (e.kind !== "field" || owner?.kind !== "record" || owner.fields.has(e.name)) return false;
  return owner.type.kind === "object" ? !owner.type.isOpen && !(e.name in {}) : !(e.name in []);
}
