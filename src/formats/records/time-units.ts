/**
 * A time of day that is not declared is a count in the unit of its input. If `write()` or an
 * existing table states another unit, the writer gets the time as text, which it converts exactly.
 */

import { type DataType, memberOf } from "../../types/data-type.ts";
import { type Conversion, scalarOf } from "../../types/scalars.ts";
import type { Row } from "../rows/make-row.ts";
import { entriesReader, givenTypes, plannedFields } from "./column-types.ts";
import type { Destination } from "./destination.ts";
import { kindOf } from "./record-values.ts";

/** For each field that holds such a time, at any depth. */
export function clockPrinters(destination: Destination): [string, Conversion][] {
  const { columns, tableFields = [] } = destination;
  const [given, stated] = [givenTypes(destination), new Map(columns)];
  const inTable = new Map(tableFields.map(({ name, type }) => [name, type]));
  return plannedFields(destination).flatMap(({ name, type }) => {
    const written = stated.has(name) ? given.get(name) : inTable.get(name);
    const print = written && printerOf(type, written);
    return print ? [[name, print]] : [];
  });
}

/** A value of another form passes unchanged, since `own` may be tentative. */
function printerOf(own: DataType, written: DataType): Conversion | undefined {
  if (own.kind === "time" && written.kind === "time" && own.unit !== written.unit) {
    const { parse } = scalarOf(own);
    return (value) => (value == null ? value : (parse(value) ?? value));
  }
  if (own.kind === "list" && written.kind === "list") {
    const print = printerOf(own.item, written.item);
    return print && ((value) => (Array.isArray(value) ? value.map(print) : value));
  }
  if (own.kind === "map" && written.kind === "map") {
    const [key, item] = [printerOf(own.key, written.key), printerOf(own.item, written.item)];
    if (key === undefined && item === undefined) return undefined;
    const entriesOf = entriesReader(own.key);
    return (value) => {
      const entries = entriesOf(value);
      return entries ? new Map(entries.map(([k, v]) => [key?.(k) ?? k, item?.(v) ?? v])) : value;
    };
  }
  if (own.kind !== "struct" || written.kind !== "struct") return undefined;
  const printers = own.fields.flatMap(({ name, type }) => {
    const print = printerOf(type, memberOf(written, name));
    return print ? [[name, print] as const] : [];
  });
  if (printers.length === 0) return undefined;
  return (value) => {
    if (kindOf(value, "") !== "object") return value;
    const copy: Record<string, unknown> = { ...(value as Row) };
    for (const [name, print] of printers) copy[name] = print(copy[name]);
    return copy;
  };
}
