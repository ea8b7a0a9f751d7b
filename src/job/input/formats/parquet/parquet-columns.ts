/** Derives the column types of a Parquet file from its schema. */

import { type FileMetaData, parquetSchema, type SchemaTree } from "hyparquet";
import type { Holds, StoredColumn } from "./parquet-values.ts";

/**
 * The columns of a file. This removes the DECIMAL type from the metadata, because hyparquet would
 * round decimals. Without the type, hyparquet returns the unscaled integers.
 */
export function columnsOf(metadata: FileMetaData): StoredColumn[] {
  return parquetSchema(metadata).children.map((node) => {
    const { element } = node;
    const { name, converted_type, logical_type, scale } = element;
    const isNested = node.children.length > 0 || element.repetition_type === "REPEATED";
    const isDecimal = converted_type === "DECIMAL" || logical_type?.type === "DECIMAL";
    if (isNested || !isDecimal) return { name, holds: holdsOf(node, isNested), scale: undefined };
    delete element.converted_type;
    delete element.logical_type;
    return { name, holds: scale === 0 ? "whole number" : "number", scale: scale ?? 0 };
  });
}

function holdsOf({ element }: SchemaTree, isNested: boolean): Holds {
  const { type, converted_type = "", logical_type } = element;
  if (isNested || converted_type === "JSON") return "other";
  if (/^(UTF8|ENUM)$/.test(converted_type) || logical_type?.type === "UUID") return "text";
  if (/^(DATE|TIMESTAMP)/.test(logical_type?.type ?? converted_type)) return "date";
  if (logical_type?.type === "FLOAT16") return "number";
  if (/^(GEO|VARIANT)/.test(logical_type?.type ?? "")) return "other";
  switch (type) {
    case "BOOLEAN":
      return "boolean";
    case "INT32":
    case "INT64":
      return "whole number";
    case "INT96":
      return "date";
    case "FLOAT":
    case "DOUBLE":
      return "number";
    case "BYTE_ARRAY":
      return "text or bytes";
    default:
      return "bytes";
  }
}
