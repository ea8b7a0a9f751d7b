/**
 * Applies a projection to records and to columns, with the same result. An object loses its other
 * fields; a tuple keeps its length, and has `undefined` in their place. A list may have each item
 * projected. Other values stay whole. What is left is only read by name, so its fields are put in
 * one order.
 */

import {
  type Column,
  EACH_ITEM,
  type InnerColumns,
  type Items,
  NO_COLUMN,
  type Shape,
  type ValueColumn,
} from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { columnOfLists } from "../../../../formats/rows/list-items.ts";
import { asKeys } from "../../../../formats/rows/record-shapes.ts";
import type { Projection } from "../../physical/projections.ts";
import { columnNamed, columnOf, columnOfShapes, sharesObjects } from "../batches/columns.ts";
import { fieldsOfArray } from "../encoding/record-format.ts";
import { isRecord } from "./struct-store.ts";

export class Projector {
  readonly #fields: ReadonlyMap<string, Projector> | undefined;
  readonly #names: Shape = [];
  /** Set if all fields are indices. */
  readonly #items: (Projector | undefined)[] | undefined;
  /** Set, in place of all these, for the items of a list. */
  readonly #each: Projector | undefined;
  readonly #kept = new WeakMap<Shape, Shape>();

  constructor(projection: Projection) {
    if (projection === "all") return;
    if (projection[0]?.[0] === EACH_ITEM) {
      this.#each = new Projector(projection[0][1]);
      return;
    }
    this.#fields = new Map(projection.map(([name, inner]) => [name, new Projector(inner)]));
    this.#names = asKeys([...this.#fields.keys()]);
    if (!projection.every(([name]) => /^(0|[1-9]\d?)$/.test(name))) return;
    this.#items = [];
    for (const [name, inner] of this.#fields) this.#items[Number(name)] = inner;
  }

  value(value: unknown): unknown {
    const fields = this.#fields;
    if (this.#each && Array.isArray(value) && !fieldsOfArray(value))
      return value.map(this.#each.value, this.#each);
    if (fields === undefined) return value;
    const items = this.#items;
    if (items !== undefined && Array.isArray(value)) {
      const kept: unknown[] = [];
      for (let i = 0; i < value.length; i++) kept.push(items[i]?.value(value[i]));
      return kept;
    }
    if (!isRecord(value)) return value;
    const kept: Record<string, unknown> = {};
    for (const name of this.#names) {
      const field = value[name];
      if (field !== undefined || name in value) kept[name] = fields.get(name)!.value(field);
    }
    return kept;
  }

  column(column: Column): Column {
    const [fields, items, each] = [this.#fields, this.#items, this.#each];
    if ((fields ?? each) === undefined || column.kind !== "values" || column.isPrimitive)
      return column;
    if (column.decimals || column.longs) return column;
    if (column.findItems && each) {
      const findItems = (areRead: boolean) => {
        const found = column.findItems!(areRead);
        return found && { ...found, column: each.column(found.column) };
      };
      return { kind: "values", at: (row) => this.value(column.at(row)), isData: true, findItems };
    }
    if (column.items && each) return each.#ofItems(column, column.items);
    if ((column.items ?? column.findItems) && items === undefined) return column;
    if (column.inner === undefined) {
      const at = (row: number) => this.value(column.at(row));
      return (
        (fields && this.#ofShapes(column)) ?? { kind: "values", at, isData: !sharesObjects(column) }
      );
    }
    const { names, columns, isList, present } = column.inner;
    if (!isList) return each ? column : columnOf(this.#fieldsOf(column.inner));
    const kept =
      (each ?? items) && columns.map((it, at) => (each ?? items![at])?.column(it) ?? NO_COLUMN);
    return kept ? columnOf({ names, columns: kept, isList, present }) : column;
  }

  #ofItems(lists: ValueColumn, items: Items): Column {
    const kept = columnOfLists({ ...items, column: this.column(items.column) });
    // Only the given column knows whether a missing list is null.
    return { ...kept, at: (row) => kept.at(row) ?? lists.at(row), isData: !sharesObjects(lists) };
  }

  #ofShapes({ at }: ValueColumn): Column | undefined {
    const { some } = at;
    const hasAll = some?.areAll || this.#names.every((name) => some?.names.includes(name));
    const shapes = hasAll ? some?.shapes() : undefined;
    if (!some || !shapes) return undefined;
    noteFastPath("projected columns", 1);
    const all = shapes.all.map((shape) => this.#keptOf(shape));
    if (!some.present && all.length > 0 && all.every((it) => it.length === this.#names.length))
      return columnOf(this.#fieldsOf(some));
    return columnOfShapes(this.#fieldsOf(some), { all, codes: shapes.codes }, at);
  }

  #fieldsOf(given: InnerColumns): InnerColumns {
    const names = this.#keptOf(given.names);
    const columns = names.map((name) => this.#fields!.get(name)!.column(columnNamed(given, name)!));
    return { names, columns, present: given.present, areBlank: given.areBlank };
  }

  #keptOf(shape: Shape): Shape {
    if (!this.#kept.has(shape))
      this.#kept.set(
        shape,
        this.#names.filter((name) => shape.includes(name)),
      );
    return this.#kept.get(shape)!;
  }
}
