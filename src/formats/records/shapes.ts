/**
 * Notes the fields and types of a task's records, so that all parts of an output get one schema.
 *
 * What always holds: the columns depend on the records and their order, not on how tasks divide
 * them. So a field with mixed types is refused only when all summaries are together.
 */

import { jobInvalid } from "../../base/error.ts";
import { nanosOf } from "../../base/fine-date.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import { show } from "../../base/wording/show.ts";
import { nearest } from "../../base/wording/suggest.ts";
import { type DataType, isComplete, STRING, someType, structOf } from "../../types/data-type.ts";
import { DECIMAL_DIGITS_MAX, type Decimal } from "../../types/decimal.ts";
import { typeNamed } from "../../types/type-names.ts";
import type { Row } from "../rows/make-row.ts";
import { isTwin } from "../rows/twins.ts";
import { fitTest, givenTypes, plannedFields, type WrittenColumn } from "./column-types.ts";
import { type Destination, isTyped } from "./destination.ts";
import { isNested, kindOf, rowOf, unwritable, type ValueKind } from "./record-values.ts";
import { storedName, withTableType } from "./table-types.ts";

/** More fields than this are data, such as the words of a text. */
const FIELDS_MAX = 10_000;
const DEPTH_MAX = 32;
const EXAMPLE_CHARS_MAX = 40;

/** The most digits of decimals before and after the point, and of times after the second. */
type Digits = readonly [whole: number, fraction: number];

interface Summary {
  readonly examples: readonly (readonly [ValueKind, string])[];
  readonly fields: readonly (readonly [string, Summary])[];
  readonly key?: Summary;
  readonly item?: Summary;
  readonly digits?: Digits;
  /** At the top: the fields in which a value did not fit the planned type. */
  readonly misfits?: readonly string[];
}

/** The values that were seen in one place of the records. */
class Shape {
  /** The first value of each kind. */
  readonly examples = new Map<ValueKind, string>();
  readonly fields = new Map<string, Shape>();
  key: Shape | undefined;
  item: Shape | undefined;
  digits: Digits = [0, 0];
  #lastKind: ValueKind = "null";
  /** The number of fields in the whole tree. */
  readonly #all: { fields: number };

  constructor(all = { fields: 0 }) {
    this.#all = all;
  }

  note(kind: ValueKind, value: unknown): void {
    if (kind === "decimal") {
      const { unscaled, scale } = value as Decimal;
      this.#widen([String(unscaled).replace("-", "").length - scale, scale]);
    } else if (kind === "date" && nanosOf(value as Date) % 1000 !== 0) this.#widen([0, 9]);
    if (kind === this.#lastKind || kind === "null") return;
    this.#lastKind = kind;
    if (!this.examples.has(kind)) this.examples.set(kind, show(value, EXAMPLE_CHARS_MAX));
  }

  #widen([whole, fraction]: Digits): void {
    this.digits = [Math.max(whole, this.digits[0]), Math.max(fraction, this.digits[1])];
  }

  field(name: string): Shape {
    let shape = this.fields.get(name);
    if (shape !== undefined) return shape;
    if (++this.#all.fields > FIELDS_MAX) {
      throw jobInvalid(
        `Cannot write records with more than ${withCommas(FIELDS_MAX)} different fields, such as ` +
          `${show(name)}, as columns. Store dynamic keys in a Map, or write NDJSON.`,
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
      digits: this.digits,
      fields: Array.from(this.fields, ([name, shape]) => [name, shape.summary()]),
      ...(this.key && { key: this.key.summary() }),
      ...(this.item && { item: this.item.summary() }),
    };
  }

  merge({ examples, fields, key, item, digits }: Summary): void {
    if (digits !== undefined) this.#widen(digits);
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
  readonly #settled: Set<string>;
  /** The fields whose planned types hold only if all values fit them. */
  readonly #tentative: { name: string; fits: (value: unknown) => boolean; isOpaque: boolean }[] =
    [];
  readonly #misfits = new Set<string>();
  readonly #hasTwins: boolean;
  #isFlat = true;

  constructor(destination: Destination) {
    this.#format = destination.format;
    this.#hasTwins = (destination.verbatim?.length ?? 0) > 0;
    this.#settled = new Set([...givenTypes(destination).keys(), ...destination.partitionBy]);
    for (const { name, type } of isTyped(this.#format) ? plannedFields(destination) : []) {
      if (this.#settled.has(name) || !isComplete(type)) continue;
      // The keys of maps and of JSON are data, and may be too many to note as fields.
      const isOpaque = someType(type, ({ kind }) => kind === "map" || kind === "json");
      this.#tentative.push({ name, fits: fitTest(type), isOpaque });
      if (isOpaque) this.#settled.add(name);
    }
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
    if (!this.#isFlat) return { examples: [["list", ""]], fields: [] };
    return { ...this.#root.summary(), misfits: [...this.#misfits] };
  }

  #visit(record: unknown, root: Shape | undefined): void {
    if (this.#format === "piped") {
      if (root !== undefined && this.#isFlat) this.#isFlat = isFlat(record);
      if (root === undefined || !this.#isFlat) return;
    }
    const row = rowOf(record);
    for (const name in row) {
      if (this.#hasTwins && isTwin(name)) continue;
      const shape = root?.field(name);
      if (!isTyped(this.#format)) kindOf(row[name], name);
      else if (!this.#settled.has(name)) visit(row[name], shape, name, 0);
    }
    for (const { name, fits, isOpaque } of this.#tentative) {
      const value = Object.hasOwn(row, name) ? row[name] : undefined;
      if (fits(value)) continue;
      if (root !== undefined) this.#misfits.add(name);
      if (isOpaque && value !== undefined) visit(value, root?.field(name), name, 0);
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
export function statement(field: string, type: string, format = "parquet"): string {
  const key = /^[A-Za-z_$][\w$]*$/.test(field) ? field : JSON.stringify(field);
  return `write({ format: "${format}", columns: { ${key}: "${type}" } })`;
}

/** What all tasks have seen together. */
export class AllShapes {
  readonly #root = new Shape();
  readonly #destination: Destination;
  readonly #misfits: ReadonlySet<string>;

  constructor(destination: Destination, summaries: readonly unknown[]) {
    this.#destination = destination;
    this.#misfits = new Set((summaries as Summary[]).flatMap(({ misfits = [] }) => misfits));
    for (const summary of summaries) this.#root.merge(summary as Summary);
  }

  /** For the format "piped": whether no record holds a list or an object. */
  get isFlat(): boolean {
    return this.#root.examples.size === 0;
  }

  get hasFields(): boolean {
    return this.#root.fields.size > 0;
  }

  /** The planned fields, if the records do not show their order. */
  #leading(): string[] {
    const [{ schema }, found] = [this.#destination, this.#root.fields];
    const planned = plannedFields(this.#destination).map(({ name }) => name);
    if (schema.kind !== "struct" || schema.isPartial) return [];
    if (!schema.isOpen || found.size === 0) return planned;
    // An object has the names that are integers first.
    return planned.some((name) => /^\d+$/.test(name)) ? planned.filter((it) => found.has(it)) : [];
  }

  /** The columns of the output, in their order. @throws SheafError `JOB_INVALID`. */
  names(): string[] {
    const { columns = [], partitionBy } = this.#destination;
    const seen = [...new Set([...this.#leading(), ...this.#root.fields.keys()])];
    const missing = partitionBy.find((name) => seen.length > 0 && !seen.includes(name));
    if (missing !== undefined) throw noSuchField("partitionBy", missing, seen);
    return [...new Set([...seen, ...columns.map(([name]) => name), ...partitionBy])];
  }

  /** @throws SheafError `JOB_INVALID` for a field with mixed types. */
  columns(names: readonly string[]): WrittenColumn[] {
    const fitting = plannedFields(this.#destination)
      .filter(({ name, type }) => isComplete(type) && !this.#misfits.has(name))
      .map(({ name, type }) => [name, type] as const);
    const types = new Map([...fitting, ...givenTypes(this.#destination)]);
    const stated = new Map(this.#destination.columns);
    const { format, tableFields = [] } = this.#destination;
    const inTable = new Map(tableFields.map(({ name, type }) => [name, type]));
    return names.map((name) => {
      const [shape, table] = [this.#root.fields.get(name), inTable.get(name)];
      const found = (empty: DataType) =>
        types.get(name) ?? typeOf(shape, { name, format, empty }, name);
      // Where the records have no value to tell a type, the table's holds.
      const adopted = table && withTableType(found({ kind: "null" }), table);
      const isAdopted = table !== undefined && storedName(adopted!) === storedName(table);
      return {
        name,
        type: isAdopted ? adopted! : found(STRING),
        isAdopted,
        isStated: stated.has(name),
        isVerbatim: this.#destination.verbatim?.includes(name),
      };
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

function typeOf(
  shape: Shape | undefined,
  field: { name: string; format: string; empty: DataType },
  path: string,
): DataType {
  const examples = new Map(shape?.examples);
  if (examples.has("float") || examples.has("bigint") || examples.has("decimal"))
    examples.delete("int");
  const [kind = "null", other] = examples.keys();
  if (other !== undefined) {
    const way = isNested(kind) || isNested(other) || path !== field.name ? "json" : "string";
    throw jobInvalid(
      `Cannot write the field ${show(path)} to ${field.format === "parquet" ? "Parquet" : "Arrow"}, where a column has one type: it holds ` +
        `both ${examples.get(kind)} and ${examples.get(other)}. Convert its values with map(), ` +
        `or state its type: ${statement(field.name, way, field.format)}.`,
    );
  }
  switch (kind) {
    case "null":
      return field.empty;
    case "date":
      return { kind: "timestamp", unit: shape!.digits[1] > 6 ? "ns" : "us", isUtc: true };
    case "decimal": {
      const [whole, scale] = shape!.digits;
      // Most readers take 38 digits at most.
      const precision = whole + scale > 38 ? DECIMAL_DIGITS_MAX : 38;
      return { kind, precision, scale: Math.min(scale, precision) };
    }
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
      return fields.length === 0 ? { kind: "json" } : structOf(fields);
    }
    default:
      return typeNamed(kind).type;
  }
}
