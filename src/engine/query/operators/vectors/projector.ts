/**
 * Applies a projection to records and to columns, with the same result. An object loses its other
 * fields; a tuple keeps its length, and has `undefined` in their place. Other values stay whole.
 */

import type { Column, InnerColumns, SomeFields } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import type { Projection } from "../../physical/projections.ts";
import { columnNamed, columnOf, NO_COLUMN } from "../batches/columns.ts";
import { isRecord } from "./vector.ts";

export class Projector {
  readonly #fields: ReadonlyMap<string, Projector> | undefined;
  /** Set if all fields are indices. */
  readonly #items: (Projector | undefined)[] | undefined;
  #given: readonly string[] = [];
  #kept: readonly string[] = [];

  constructor(projection: Projection) {
    if (projection === "all") return;
    this.#fields = new Map(projection.map(([name, inner]) => [name, new Projector(inner)]));
    if (!projection.every(([name]) => /^(0|[1-9]\d?)$/.test(name))) return;
    this.#items = [];
    for (const [name, inner] of this.#fields) this.#items[Number(name)] = inner;
  }

  value(value: unknown): unknown {
    const fields = this.#fields;
    if (fields === undefined) return value;
    const items = this.#items;
    if (items !== undefined && Array.isArray(value)) {
      const kept: unknown[] = [];
      for (let i = 0; i < value.length; i++) kept.push(items[i]?.value(value[i]));
      return kept;
    }
    if (!isRecord(value)) return value;
    const kept: Record<string, unknown> = {};
    for (const name in value) {
      const field = fields.get(name);
      if (field !== undefined) kept[name] = field.value(value[name]);
    }
    return kept;
  }

  column(column: Column): Column {
    const [fields, items] = [this.#fields, this.#items];
    if (fields === undefined || column.kind !== "values" || column.isPrimitive) return column;
    if (column.decimals || column.longs) return column;
    const inner = column.inner ?? wholeOf(column.at.some, [...fields.keys()]);
    if (!inner) return { kind: "values", at: (row) => this.value(column.at(row)) };
    const { names, columns, isList, present } = inner;
    if (isList) {
      const kept = items && columns.map((each, at) => items[at]?.column(each) ?? NO_COLUMN);
      return kept ? columnOf({ names, columns: kept, isList, present }) : column;
    }
    if (names !== this.#given) this.#kept = names.filter((name) => fields.has(name));
    this.#given = names;
    const kept = this.#kept.map((name) => fields.get(name)!.column(columns[names.indexOf(name)]!));
    return columnOf({ names: this.#kept, columns: kept, isList, present });
  }
}

/** Just these fields, if the records agree on them. */
function wholeOf(
  some: SomeFields | undefined,
  wanted: readonly string[],
): InnerColumns | undefined {
  const names = some?.present ? undefined : some?.orderOf(wanted);
  if (names === undefined) return undefined;
  noteFastPath("projected columns", 1);
  return { names, columns: names.map((name) => columnNamed(some!, name)!) };
}
