/**
 * The types of the columns that a dataset writes to Parquet. A type is stated by `write()`, or
 * declared by the input, or else follows from the values of all records (`shapes.ts`).
 */

import type { OutputColumnKind, OutputColumnType } from "../../api/dataset/write-options.ts";
import type { Destination } from "./destination.ts";

export type ColumnType =
  | { readonly kind: Exclude<OutputColumnKind, "number" | "bigint"> }
  | { readonly kind: "list"; readonly item: ColumnType }
  | { readonly kind: "map"; readonly key: ColumnType; readonly item: ColumnType }
  | { readonly kind: "object"; readonly fields: readonly Column[] };

export interface Column {
  readonly name: string;
  readonly type: ColumnType;
}

/** The types that are known before any record is seen, by field. */
export function givenTypes({
  fields = [],
  columns = [],
}: Pick<Destination, "fields" | "columns">): Map<string, ColumnType> {
  const types = new Map<string, ColumnType>();
  for (const { name, type } of fields) {
    // An input's "json" is any value, such as a list, for which Parquet has a type of its own.
    if (type === undefined || type.startsWith("json")) continue;
    types.set(name, statedType(type as OutputColumnType));
  }
  for (const [name, type] of columns) types.set(name, statedType(type));
  return types;
}

function statedType(type: OutputColumnType): ColumnType {
  if (Array.isArray(type)) return { kind: "list", item: statedType(type[0] as OutputColumnType) };
  if (typeof type === "object") {
    const entries = Object.entries(type) as [string, OutputColumnType][];
    return {
      kind: "object",
      fields: entries.map(([name, of]) => ({ name, type: statedType(of) })),
    };
  }
  const kind = type.replace("?", "") as OutputColumnKind;
  return { kind: kind === "number" ? "float" : kind === "bigint" ? "int" : kind };
}
