/**
 * The JavaScript types that the records of a table have in all likelihood: those that its schema
 * suggests, and no other fields. They are not proven, so only warnings may rest on them.
 */

import { otherFieldsOf } from "../../../../api/scan.ts";
import { type DataType, isWideDecimal } from "../../../../types/data-type.ts";
import { arrayOf, DATA, type ValueType } from "../../../query/expressions/value-type.ts";
import { recordTypeOf } from "../../../query/physical/schema/record-type.ts";
import type { Table } from "../../dataset/optimize-plan.ts";

export function likelyTypeOf({ source: { format }, schema }: Table): ValueType {
  const proven = recordTypeOf(format, schema);
  if (proven.kind !== "object" || schema.kind !== "struct") return proven;
  const [{ guarantee }, fields] = [format, new Map(proven.fields)];
  const declared = typeof guarantee === "object" ? guarantee.columns : {};
  for (const { name, type } of schema.fields) {
    if (!Object.hasOwn(declared, name) && otherFieldsOf(format) === "texts")
      fields.set(name, { kind: "string", isNullable: true });
    else if (!Object.hasOwn(declared, name) || declared[name]!.startsWith("json"))
      fields.set(name, valueTypeOf(type, false));
  }
  return { kind: "object", fields };
}

function valueTypeOf(type: DataType, isNested: boolean): ValueType {
  if (type.kind === "list") return { ...arrayOf(valueTypeOf(type.item, true)), isNullable: true };
  if (type.kind === "struct") {
    const fields = new Map(type.fields.map((it) => [it.name, valueTypeOf(it.type, true)]));
    return { kind: "object", fields, isNullable: true };
  }
  const kind = kindOf(type, isNested);
  return kind ? { kind, isNullable: true } : DATA;
}

function kindOf(type: DataType, isNested: boolean) {
  switch (type.kind) {
    case "int":
      return isNested && type.bits === 64 ? "bigint" : "number";
    case "float":
    case "decimal":
      return isWideDecimal(type) ? undefined : "number";
    case "day":
    case "timestamp":
      return "date";
    case "string":
    case "uuid":
      return "string";
    default:
      return type.kind === "boolean" ? "boolean" : undefined;
  }
}
