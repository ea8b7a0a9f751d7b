/**
 * The types of a file that joins an existing table. Readers such as polars need one type for a
 * column in all files, so a column takes the table's type where a value cannot change by that:
 * each such conversion is exact, or the writer refuses the value.
 */

import {
  type DataType,
  DURATION_UNIT,
  isScalar,
  isWideDecimal,
  type ScalarType,
  someType,
} from "../../types/data-type.ts";
import { scalarOf } from "../../types/scalars.ts";
import { typeName } from "../../types/type-names.ts";

/** Differs for any two types that a reader tells apart. */
export function storedName(type: DataType): string {
  const hasInt96 = someType(type, (it) => it.kind === "timestamp" && it.isInt96 === true);
  return `${typeName(type)}${hasInt96 ? " as INT96" : ""}`;
}

/** Returns `own` itself if nothing changes. */
export function withTableType(own: DataType, table: DataType | undefined): DataType {
  if (table === undefined) return own;
  // Arrow's type has the name of the zone.
  const hasOtherZone = table.kind === "timestamp" && own.arrow !== table.arrow;
  if (storedName(own) === storedName(table) && !hasOtherZone) return own;
  // Durations are not converted, so each keeps the unit that its own type states.
  const arrow = isScalar(own) || hasSameDurations(own, table) ? table.arrow : undefined;
  const adopted = { ...adoptedType(own, table), isRequired: own.isRequired, arrow };
  return storedName(adopted) === storedName(table) ? adopted : own;
}

function hasSameDurations(own: DataType, table: DataType): boolean {
  const units = new Set<string>();
  for (const type of [own, table])
    someType(type, ({ arrow }) => {
      for (const unit of arrow?.match(DURATION_UNIT) ?? []) units.add(unit);
      return false;
    });
  return units.size <= 1;
}

function adoptedType(own: DataType, table: DataType): DataType {
  if (own.kind === "null" && !someType(table, ({ kind }) => kind === "encoded")) return table;
  if (own.kind === "list" && table.kind === "list")
    return { ...own, item: withTableType(own.item, table.item) };
  if (own.kind === "map" && table.kind === "map") {
    const [key, item] = [withTableType(own.key, table.key), withTableType(own.item, table.item)];
    return { ...own, key, item };
  }
  if (own.kind === "struct" && table.kind === "struct") {
    const types = new Map(own.fields.map(({ name, type }) => [name, type]));
    const fields = table.fields
      .filter(({ name }) => types.has(name))
      .map(({ name, type }) => ({ name, type: withTableType(types.get(name)!, type) }));
    // A tentative struct is written only if no value has further fields.
    return fields.length === types.size ? { ...own, fields, isOpen: undefined } : own;
  }
  return isScalar(own) && isScalar(table) && isExact(own, table) ? table : own;
}

function isExact(own: ScalarType, table: ScalarType): boolean {
  // A double gives back the digits of a narrow decimal.
  if (table.kind === "float")
    return table.bits === 64 && scalarOf(own).family === "number" && !isWideDecimal(own);
  if (scalarOf(table).family === "string") return scalarOf(own).family === "string";
  if (table.kind === "time") return own.kind === "time";
  const { family } = scalarOf(table);
  return (family === "number" || family === "date") && family === scalarOf(own).family;
}
