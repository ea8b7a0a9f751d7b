/**
 * Notes the fields and types of a task's records, so that all parts of an output get one schema.
 *
 * What always holds: the columns depend on the records and their order, not on how tasks divide
 * them. So a field with mixed types is refused only when all summaries are together.
 */

import { jobInvalid } from "../../base/error.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import { show } from "../../base/wording/show.ts";
import { nearest } from "../../base/wording/suggest.ts";
import type { Row } from "../rows/make-row.ts";
import { type Column, type ColumnType, givenTypes } from "./column-types.ts";
import type { Destination } from "./destination.ts";
import { isNested, kindOf, rowOf, unwritable, type ValueKind } from "./record-values.ts";

/** More fields than this are data, such as the words of a text. */
const FIELDS_MAX = 10_000;
const DEPTH_MAX = 32;
const EXAMPLE_CHARS_MAX = 40;

interface Summary {
  readonly examples: readonly (readonly [ValueKind, string])[];
  readonly fields: readonly (readonly [string, Summary])[];
  readonly key?: Summary;
  readonly item?: Summary;
}

/** The values that were seen in one place of the records. */
class Shape {
  /** The first value of each kind. */
  readonly examples = new Map<ValueKind, string>();
  readonly fields = new Map<string, Shape>();
  key: Shape | undefined;
  item: Shape | undefined;
  #lastKind: ValueKind = "null";
  /** The number of fields in the whole tree. */
  readonly #all: { fields: number };

  constructor(all = { fields: 0 }) {
    this.#all = all;
  }

  note(kind: ValueKind, value: unknown): void {
    if (kind === this.#lastKind || kind === "null") return;
    this.#lastKind = kind;
    if (!this.examples.has(kind)) this.examples.set(kind, show(value, EXAMPLE_CHARS_MAX));
  }

  field(name: string): Shape {
    let shape = this.fields.get(name);
    if (shape !== undefined) return shape;
    if (++this.#all.fields > FIELDS_MAX) {
      throw jobInvalid(
        `Cannot write records with more than ${withCommas(FIELDS_MAX)} different fields, such as ` +
          `${show(name)}, as columns. Keep names that are data in a Map, or write NDJSON.`,
      );
    }
    shape = new Shape(this.#all);
    this.fields.set(name, shape);
    return shape;
  }

  inner(place: "key" | "item"): Shape {
    this[place] ??= new Shape(this.#all);
    return this[place];
  }

  summary(): Summary {
    return {
      examples: [...this.examples],
      fields: Array.from(this.fields, ([name, shape]) => [name, shape.summary()]),
      ...(this.key && { key: this.key.summary() }),
      ...(this.item && { item: this.item.summary() }),
    };
  }

  merge({ examples, fields, key, item }: Summary): void {
    for (const [kind, text] of examples)
      if (!this.examples.has(kind)) this.examples.set(kind, text);
    for (const [name, summary] of fields) this.field(name).merge(summary);
    if (key !== undefined) this.inner("key").merge(key);
    if (item !== undefined) this.inner("item").merge(item);
  }
}

export class Shapes {
  readonly #root = new Shape();
  readonly #format: Destination["format"];
  /** The fields whose values need no look. */
  readonly #settled: ReadonlySet<string>;
  #isFlat = true;

  constructor(destination: Destination) {
    this.#format = destination.format;
    this.#settled = new Set([...givenTypes(destination).keys(), ...destination.partitionBy]);
  }

  /** Throws `VALUE_INVALID` if `add` would, and changes nothing. */
  check(record: unknown): void {
    this.#visit(record, undefined);
  }

  /** Throws `VALUE_INVALID` for a record that the destination's format cannot hold. */
  add(record: unknown): void {
    this.#visit(record, this.#root);
  }

  /** What was seen, as a small record: plain objects, arrays, texts and numbers. */
  summary(): unknown {
    // Records that are not flat are written as NDJSON, which needs no columns.
    return this.#isFlat ? this.#root.summary() : { examples: [["list", ""]], fields: [] };
  }

  #visit(record: unknown, root: Shape | undefined): void {
    if (this.#format === "piped") {
      if (root !== undefined && this.#isFlat) this.#isFlat = isFlat(record);
      if (root === undefined || !this.#isFlat) return;
    }
    const row = rowOf(record);
    for (const name in row) {
      const shape = root?.field(name);
      if (this.#format !== "parquet") kindOf(row[name], name);
      else if (!this.#settled.has(name)) visit(row[name], shape, name, 0);
    }
  }
}

function isFlat(record: unknown): boolean {
  const kind = kindOf(record, "");
  if (kind !== "object") return !isNested(kind);
  for (const name in record as Row) if (isNested(kindOf((record as Row)[name], name))) return false;
  return true;
}

function visit(value: unknown, shape: Shape | undefined, field: string, depth: number): void {
  const kind = kindOf(value, field);
  shape?.note(kind, value);
  if (!isNested(kind)) return;
  if (depth === DEPTH_MAX) {
    const advice = `Write it as JSON: ${statement(field, "json")}.`;
    throw unwritable(value, field, `it is more than ${DEPTH_MAX} levels deep. ${advice}`);
  }
  if (kind === "object") {
    for (const name in value as Row)
      visit((value as Row)[name], shape?.field(name), field, depth + 1);
  } else if (kind === "map") {
    for (const [key, item] of value as Map<unknown, unknown>) {
      visit(key, shape?.inner("key"), field, depth + 1);
      visit(item, shape?.inner("item"), field, depth + 1);
    }
  } else if (value instanceof Float32Array || value instanceof Float64Array) {
    shape?.inner("item").note("float", value[0] ?? 0);
  } else {
    const items = shape?.inner("item");
    for (const item of value as Iterable<unknown>) visit(item, items, field, depth + 1);
  }
}

/** The call that states the type of a column, for advice. */
export function statement(field: string, type: string): string {
  const key = /^[A-Za-z_$][\w$]*$/.test(field) ? field : JSON.stringify(field);
  return `write({ format: "parquet", columns: { ${key}: "${type}" } })`;
}

/** What all tasks have seen together. */
export class AllShapes {
  readonly #root = new Shape();
  readonly #destination: Destination;

  constructor(destination: Destination, summaries: readonly unknown[]) {
    this.#destination = destination;
    for (const summary of summaries) this.#root.merge(summary as Summary);
  }

  /** For the format "piped": whether no record holds a list or an object. */
  get isFlat(): boolean {
    return this.#root.examples.size === 0;
  }

  get hasFields(): boolean {
    return this.#root.fields.size > 0;
  }

  /** The fields in the order of their first appearance. @throws SheafError `JOB_INVALID`. */
  names(): string[] {
    const { fields = [], columns = [], partitionBy } = this.#destination;
    const seen = [...new Set([...fields.map(({ name }) => name), ...this.#root.fields.keys()])];
    const missing = partitionBy.find((name) => seen.length > 0 && !seen.includes(name));
    if (missing !== undefined) throw noSuchField("partitionBy", missing, seen);
    return [...new Set([...seen, ...columns.map(([name]) => name), ...partitionBy])];
  }

  /** @throws SheafError `JOB_INVALID` for a field with mixed types. */
  columns(names: readonly string[]): Column[] {
    const given = givenTypes(this.#destination);
    return names.map((name) => {
      return { name, type: given.get(name) ?? typeOf(this.#root.fields.get(name), name, name) };
    });
  }
}

export function noSuchField(option: string, name: string, names: readonly string[]): Error {
  const meant = nearest(name, names);
  return jobInvalid(
    `write() cannot take ${show(name)} in ${option}: the records have no such field. ` +
      (meant === undefined ? `They have ${show(names)}.` : `Did you mean ${show(meant)}?`),
  );
}

export function nothingLeft(): Error {
  return jobInvalid(
    "write() cannot partition by all fields: they are in the names of folders, and the files " +
      "would have no columns. Leave one out of partitionBy.",
  );
}

function typeOf(shape: Shape | undefined, field: string, path: string): ColumnType {
  const examples = new Map(shape?.examples);
  if (examples.has("float") || examples.has("bigint")) examples.delete("int");
  const [kind = "null", other] = examples.keys();
  if (other !== undefined) {
    const way = isNested(kind) || isNested(other) || path !== field ? "json" : "string";
    throw jobInvalid(
      `Cannot write the field ${show(path)} to Parquet, where a column has one type: it holds ` +
        `both ${examples.get(kind)} and ${examples.get(other)}. Convert its values with map(), ` +
        `or state its type: ${statement(field, way)}.`,
    );
  }
  switch (kind) {
    case "null":
      return { kind: "string" };
    case "bigint":
      return { kind: "int" };
    case "list":
      return { kind, item: typeOf(shape!.item, field, `${path}[]`) };
    case "map": {
      const key = typeOf(shape!.key, field, `${path}.key`);
      return { kind, key, item: typeOf(shape!.item, field, `${path}.value`) };
    }
    case "object": {
      const fields = Array.from(shape!.fields, ([name, inner]) => {
        return { name, type: typeOf(inner, field, `${path}.${name}`) };
      });
      // Parquet has no group without fields.
      return fields.length === 0 ? { kind: "json" } : { kind, fields };
    }
    default:
      return { kind };
  }
}
