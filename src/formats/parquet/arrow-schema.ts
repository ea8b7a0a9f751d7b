/**
 * The Arrow schema that pyarrow, pandas and polars add to a footer. It has what Parquet cannot
 * state: the names of time zones, durations, categories, large strings and fixed-size lists. Sheaf
 * carries each column's entry from the input to the output, and reads only the units of durations.
 */

import * as arrow from "@uwdata/flechette";
import { ARROW_UNITS, type DataType, type Field, hasDuration } from "../../types/data-type.ts";
import { leafOf } from "./parquet-types.ts";

export const EXTENSION = "ARROW:extension:name";

/** Adds their entries to the columns of a file, where these say more than the types. */
export function withArrowTypes(columns: readonly Field[], encoded: string): readonly Field[] {
  const fields = decoded(encoded);
  return columns.map((column, index) => {
    const [{ name, type }, field] = [column, fields[index]];
    const isPlain = field?.name !== name || jsonOf(field) === jsonOf(fieldOf(column));
    return isPlain ? column : { name, type: { ...type, arrow: jsonOf(field) } };
  });
}

/** For each leaf that is a duration, the digits of its seconds after the point. */
export function durationScales(encoded: string): (number | undefined)[] {
  const scalesOf = (type: arrow.DataType): (number | undefined)[] => {
    if (type.typeId === arrow.Type.Dictionary) return scalesOf(type.dictionary);
    if ("children" in type) return type.children.flatMap((it) => scalesOf(it.type));
    return [type.typeId === arrow.Type.Duration ? 3 * type.unit : undefined];
  };
  return decoded(encoded).flatMap((it) => scalesOf(it.type));
}

function decoded(encoded: string): readonly arrow.Field[] {
  try {
    return arrow.tableFromIPC(Buffer.from(encoded, "base64")).schema.fields;
  } catch {
    // The Parquet schema is complete without it.
    return [];
  }
}

export function arrowFields(columns: readonly Field[]): arrow.Field[] {
  let dictionaries = 0;
  const revive = (key: string, value: [string, string][]) => {
    if (key === "id") return dictionaries++;
    return key === "metadata" ? new Map(value) : value;
  };
  const stated = (field: Field): arrow.Field => ({
    ...fieldOf(field, inner),
    ...JSON.parse(field.type.arrow ?? "{}", revive),
  });
  // Of what is stated for a nested field, only a zone and a duration's unit give values a meaning.
  const inner: FieldOf = (it) =>
    it.type.kind === "timestamp" || hasDuration(it.type) ? stated(it) : fieldOf(it, inner);
  return columns.map(stated);
}

export function encodeArrowSchema(columns: readonly Field[]): string {
  const fields = arrowFields(columns);
  const stream = arrow.tableToIPC(new arrow.Table({ fields }, []), { format: "stream" })!;
  // The last 8 bytes mark the end of a stream.
  return Buffer.from(stream.subarray(0, -8)).toString("base64");
}

function jsonOf({ type, metadata }: arrow.Field): string {
  return JSON.stringify({ type, metadata }, (key, value) => {
    if (key === "metadata") return value?.size > 0 ? [...value] : undefined;
    return key === "id" ? 0 : value;
  });
}

type FieldOf = (field: Field) => arrow.Field;

/** Without what its `arrow` trait says. `inner` gives the fields within it. */
export function fieldOf({ name, type }: Field, inner: FieldOf = fieldOf): arrow.Field {
  const isExtension = type.kind === "uuid" || type.kind === "json";
  const metadata = isExtension ? new Map([[EXTENSION, `arrow.${type.kind}`]]) : null;
  return arrow.field(
    name,
    arrowTypeOf(type, inner),
    !type.isRequired,
    metadata as Map<string, string>,
  );
}

/** The type that Arrow's readers derive from the Parquet schema. */
function arrowTypeOf(type: DataType, inner: FieldOf): arrow.DataType {
  switch (type.kind) {
    case "null":
    case "tuple":
    case "unknown":
      return arrow.nullType();
    case "encoded":
      return arrowTypeOf(type.layout, inner);
    case "list":
      return arrow.list(inner({ name: "element", type: type.item }));
    case "map": {
      const key = { ...inner({ name: "key", type: type.key }), nullable: false };
      return arrow.map(key, inner({ name: "value", type: type.item }));
    }
    case "struct":
      return arrow.struct(type.fields.map((it) => inner(it)));
    case "boolean":
      return arrow.bool();
    case "int":
      return arrow.int(type.bits as 8, type.isSigned);
    case "float":
      return arrow.float(Math.log2(type.bits / 16) as 0);
    case "decimal":
      return arrow.decimal(type.precision, type.scale, type.precision > 38 ? 256 : 128);
    case "string":
    case "json":
      return arrow.utf8();
    case "day":
      return arrow.dateDay();
    case "time":
      return arrow.time(ARROW_UNITS[type.unit]);
    case "timestamp":
      return arrow.timestamp(ARROW_UNITS[type.unit], type.isUtc ? "UTC" : null);
    default: {
      const { type_length: length } = leafOf(type);
      return length === undefined ? arrow.binary() : arrow.fixedSizeBinary(length);
    }
  }
}
