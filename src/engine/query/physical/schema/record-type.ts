/** What the reader of a table guarantees about the JavaScript values of its records. */

import type { InputFormat } from "../../../../api/input.ts";
import { type DataType, memberOf } from "../../../../types/data-type.ts";
import { EXACT_DIGITS } from "../../../../types/decimal.ts";
import { parseColumnType, typeNamed } from "../../../../types/type-names.ts";
import { ANY, DATA, nullable, STRING, type ValueType } from "../../expressions/value-type.ts";

/** `schema` is the table's, or a tuple of the key and that. */
export function recordTypeOf(format: InputFormat<unknown, unknown>, schema: DataType): ValueType {
  if (schema.kind === "tuple")
    return { kind: "tuple", items: [ANY, recordTypeOf(format, schema.items[1]!)] };
  const { guarantee } = format;
  if (guarantee === undefined) return ANY;
  if (typeof guarantee === "string") return guarantee === "data" ? DATA : { kind: guarantee };
  const { columns, others } = guarantee;
  const stored = others === "stored" && schema.kind === "struct" ? schema.fields : undefined;
  const fields = new Map<string, ValueType>();
  for (const { name, type, mayBeAbsent } of stored ?? [])
    if (!mayBeAbsent) fields.set(name, storedType(type));
  for (const [name, declared] of Object.entries(columns))
    fields.set(name, declaredValueType(declared, memberOf(schema, name)));
  const isOpen = stored?.some(({ mayBeAbsent }) => mayBeAbsent) ?? others !== undefined;
  const other = others === "texts" ? nullable(STRING) : DATA;
  return { kind: "object", fields, isOpen, ...(isOpen && { others: other }) };
}

function declaredValueType(declared: string, stored: DataType): ValueType {
  const { kind: name, isOptional: isNullable } = parseColumnType(declared)!;
  const { family, type } = typeNamed(name);
  if (name === "json") return DATA;
  // The keys of a wide decimal that is read as a string get casts.
  const isDecimal = type.kind === "decimal" || (stored.kind === "decimal" && family === "string");
  if (isDecimal) return { kind: "data", isNullable };
  if (/^(bigint|u?int64)$/.test(name)) return { kind: "bigint", isNullable };
  return { kind: type.kind === "time" ? "string" : (family ?? "data"), isNullable };
}

/** Undeclared, a large integer is a bigint, invalid text is bytes, and infinity is a string. */
function storedType(type: DataType): ValueType {
  const isNullable = !type.isRequired;
  if (type.isTentative || /^(json|encoded|unknown|null)$/.test(type.kind)) return DATA;
  const isNumber =
    type.kind === "float" ||
    (type.kind === "int" && type.bits <= 32) ||
    (type.kind === "decimal" && type.precision <= EXACT_DIGITS);
  if (isNumber || type.kind === "boolean")
    return { kind: isNumber ? "number" : "boolean", isNullable };
  if (type.kind === "int") return { kind: "data", usually: "number", isNullable };
  if (type.kind === "day" || type.kind === "timestamp")
    return { kind: "data", usually: "date", isCoercible: true, isNullable };
  // Bytes are no key of a join or a sort.
  return { kind: "data", isCoercible: type.kind === "string" && !type.storedAs, isNullable };
}
