/**
 * What the writers of a dataset see in a record: its fields, and the kind of each value. A record
 * that is a single value, such as a text, is a row with the one column `value`.
 */

import { hidesData } from "../../api/json/json-loss.ts";
import { SheafError } from "../../base/error.ts";
import { show } from "../../base/wording/show.ts";
import { isTemporal, TEMPORAL_ADVICE } from "../../base/wording/temporal.ts";
import { Decimal } from "../../types/decimal.ts";
import type { Row } from "../rows/make-row.ts";

export type ValueKind =
  | "null"
  | "string"
  | "int"
  | "float"
  | "bigint"
  | "decimal"
  | "boolean"
  | "date"
  | "bytes"
  | "list"
  | "map"
  | "object";

/** The error for a value that an output cannot hold. `field` is empty for a whole record. */
export function unwritable(value: unknown, field: string, why: string): SheafError {
  const place = field === "" ? "" : ` in the field ${show(field)}`;
  return new SheafError("VALUE_INVALID", `Cannot write ${show(value, 100)}${place}: ${why}`);
}

/** Sets and typed arrays are lists. Throws `VALUE_INVALID` for what no format can hold. */
export function kindOf(value: unknown, field: string): ValueKind {
  switch (typeof value) {
    case "string":
      return "string";
    case "number":
      return Number.isSafeInteger(value) ? "int" : "float";
    case "boolean":
      return "boolean";
    case "bigint":
      return "bigint";
    case "undefined":
      return "null";
    case "object":
      return value === null ? "null" : kindOfObject(value, field);
    default:
      throw unwritable(value, field, "it is not serializable. Remove it with map().");
  }
}

function kindOfObject(value: object, field: string): ValueKind {
  if (Object.getPrototypeOf(value) === Object.prototype) return "object";
  if (Array.isArray(value)) return "list";
  if (value instanceof Date) {
    if (!Number.isNaN(value.getTime())) return "date";
    throw unwritable(
      value,
      field,
      "it is an invalid date. Correct it, or make it undefined, with map().",
    );
  }
  if (value instanceof Decimal) return "decimal";
  if (value instanceof Uint8Array) return "bytes";
  if (value instanceof Map) return "map";
  if (value instanceof Set || (ArrayBuffer.isView(value) && "length" in value)) return "list";
  if (JSON.isRawJSON(value))
    throw unwritable(
      value,
      field,
      "it is raw JSON. For an exact number, use a bigint or a Decimal.",
    );
  if (!hidesData(value)) return "object";
  const advice = isTemporal(value) ? TEMPORAL_ADVICE : "Convert it with map().";
  throw unwritable(value, field, `its data is not in public fields. ${advice}`);
}

/** Whether a value of this kind holds other values. */
export function isNested(kind: ValueKind): boolean {
  return kind === "list" || kind === "map" || kind === "object";
}

/** The record as a row of a table. Throws `VALUE_INVALID` for a list, such as a pair of a join. */
export function rowOf(record: unknown): Row {
  const kind = kindOf(record, "");
  if (kind === "object") return record as Row;
  if (!isNested(kind)) return { value: record };
  const isPair = Array.isArray(record) && record.length === 2;
  const map = isPair ? "([a, b]) => ({ id: a.id, name: b.name })" : "(values) => ({ values })";
  throw unwritable(
    record,
    "",
    `a row needs names for its columns. Give them with .map(${map}), or write NDJSON.`,
  );
}
