/** Derives the columns of an output from what all its tasks have noted (`shapes.ts`). */

import { jobInvalid } from "../../base/error.ts";
import { show } from "../../base/wording/show.ts";
import { nearest } from "../../base/wording/suggest.ts";
import {
  ARROW_UNITS,
  type DataType,
  isComplete,
  isProven,
  nullable,
  STRING,
  structOf,
  UNKNOWN,
} from "../../types/data-type.ts";
import { DECIMAL_DIGITS_MAX } from "../../types/decimal.ts";
import { typeNamed } from "../../types/type-names.ts";
import {
  fieldOf,
  givenTypes,
  isTentativeScalar,
  partOf,
  plannedFields,
  type WrittenColumn,
} from "./column-types.ts";
import type { Destination } from "./destination.ts";
import { isNested } from "./record-values.ts";
import { Shape, type Summary, statement } from "./shapes.ts";
import { storedName, withTableType } from "./table-types.ts";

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
    const inPlan = new Map(plannedFields(this.#destination).map(({ name, type }) => [name, type]));
    const fitting = [...inPlan].filter(
      ([name, type]) => isComplete(type) && !this.#misfits.has(name),
    );
    const types = new Map([...fitting, ...givenTypes(this.#destination)]);
    const stated = new Map(this.#destination.columns);
    const { format, tableFields = [] } = this.#destination;
    const inTable = new Map(tableFields.map(({ name, type }) => [name, type]));
    return names.map((name) => {
      const [shape, table] = [this.#root.fields.get(name), inTable.get(name)];
      const planned = types.get(name);
      const inferred = (empty: DataType) =>
        typeOf(shape, { name, format, empty }, name, inPlan.get(name));
      let adopted = table && planned && asTableType(planned, table);
      // The table's type also outranks a tentative one, and holds where no value tells another.
      const mayInfer = !planned || (planned.isTentative && shape?.examples.size);
      if (table && mayInfer) adopted ??= asTableType(inferred({ kind: "null" }), table);
      return {
        name,
        type: adopted ?? planned ?? inferred(STRING),
        isAdopted: adopted !== undefined,
        isStated: stated.has(name),
        isVerbatim: this.#destination.verbatim?.includes(name),
      };
    });
  }
}

/** Undefined if `own` cannot become the table's type. */
function asTableType(own: DataType, table: DataType): DataType | undefined {
  const type = withTableType(own, table);
  return storedName(type) === storedName(table) ? type : undefined;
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

/** The parts of `planned` that are proven, or that all values fit, keep their types. */
function typeOf(
  shape: Shape | undefined,
  field: { name: string; format: string; empty: DataType },
  path: string,
  planned: DataType = UNKNOWN,
): DataType {
  if (isProven(planned)) return planned;
  if (planned.kind === "json") return nullable(planned);
  if (path !== field.name && isTentativeScalar(planned) && shape?.isMisfit === false)
    return nullable(planned);
  const examples = new Map(shape?.examples);
  if (examples.has("float") || examples.has("bigint") || examples.has("decimal"))
    examples.delete("int");
  // Some of the objects that have replaced a map may look like one.
  if (planned.kind === "map" && planned.isTentative && examples.has("object"))
    examples.delete("map");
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
      return timestampLike(planned, shape!.digits[1] > 6 ? "ns" : "us");
    case "bigint":
    case "decimal": {
      const [whole, scale] = shape!.digits;
      if (kind === "bigint" && whole === 0) return typeNamed(kind).type;
      // Most readers take 38 digits at most.
      const precision = whole + scale > 38 ? DECIMAL_DIGITS_MAX : 38;
      return { kind: "decimal", precision, scale: Math.min(scale, precision) };
    }
    case "list":
      return { kind, item: typeOf(shape!.item, field, `${path}[]`, partOf(planned, "item")) };
    case "map": {
      const plannedKey = partOf(planned, "key");
      const key =
        shape!.key === undefined && isComplete(plannedKey)
          ? plannedKey
          : typeOf(shape!.key, field, `${path}.key`, plannedKey);
      const item = typeOf(shape!.item, field, `${path}.value`, partOf(planned, "item"));
      return { kind, key, item };
    }
    case "object": {
      const fields = Array.from(shape!.fields, ([name, inner]) => {
        return { name, type: typeOf(inner, field, `${path}.${name}`, fieldOf(planned, name)) };
      });
      // Parquet has no group without fields.
      return fields.length === 0 ? { kind: "json" } : structOf(fields);
    }
    default:
      return typeNamed(kind).type;
  }
}

/** If only the unit of a planned timestamp does not fit, its zone stays, or its lack of one. */
function timestampLike(planned: DataType, unit: "us" | "ns"): DataType {
  if (planned.kind !== "timestamp" || planned.isInt96)
    return { kind: "timestamp", unit, isUtc: true };
  const stated = JSON.parse(planned.arrow ?? "{}").type;
  const arrow = stated?.timezone
    ? JSON.stringify({ type: { ...stated, unit: ARROW_UNITS[unit] } })
    : undefined;
  return { kind: "timestamp", unit, isUtc: planned.isUtc, arrow };
}
