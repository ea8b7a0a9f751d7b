/** Chooses how to declare the columns of Arrow files, which have a schema but no statistics. */

import { arrow } from "../../formats/arrow/arrow.ts";
import type { Row } from "../../formats/rows/make-row.ts";
import type { DataType } from "../../types/data-type.ts";
import { EXACT_DIGITS } from "../../types/decimal.ts";
import { columnsCall, ROWS_TRIED } from "./column-kinds.ts";
import { partitionColumns } from "./partition-columns.ts";
import { type Findings, firstRecords, type PeekedColumn, type PeekedFile } from "./peeked-file.ts";

export async function arrowFindings(peeked: PeekedFile): Promise<Findings> {
  const { file, name, table = [file] } = peeked;
  const format = arrow();
  const facts = [(await format.inspect!(file, peeked.head)).slice(name.length + 2)];
  const [schema, partitions] = [await format.schemaOf!(table), partitionColumns(table)];
  const fields = schema.kind === "struct" ? schema.fields : [];
  // A union counts as null, and only a job that reads it is refused.
  const readable = fields.filter(({ type }) => type.kind !== "null").map((it) => it.name);
  const records = (await firstRecords(format.only!(readable), peeked, ROWS_TRIED)) as Row[];
  const columns = fields.map(({ name, type, mayBeAbsent }): PeekedColumn => {
    const partition = partitions.find((it) => it.name === name);
    if (partition && type.kind === "string") return partition;
    const kind = kindOf(
      type,
      records.map((record) => record[name]),
    );
    const mark = type.isRequired && !mayBeAbsent ? "" : "?";
    // Later rows may hold what the kind does not, such as an integer beyond 2^53.
    const isUnsure = /^(int|bigint|number|date)$/.test(kind) && !isNarrow(type);
    return { name, type, kind: kind + mark, isUnsure: isUnsure || /null|unknown/.test(type.kind) };
  });
  return { format: "arrow", facts, columns, records, call: columnsCall("arrow", columns) };
}

function isNarrow(type: DataType): boolean {
  if (type.kind === "int") return type.bits < 64;
  return type.kind === "decimal" ? type.precision <= EXACT_DIGITS : type.kind === "float";
}

/** `values` are those that the first rows have without a declaration. */
function kindOf(type: DataType, values: readonly unknown[]): string {
  const has = (name: string) => values.some((value) => typeof value === name);
  switch (type.kind) {
    case "int":
    case "decimal":
      if (has("string") || has("bigint")) return has("string") ? "string" : "bigint";
      return type.kind === "int" || type.scale === 0 ? "int" : "number";
    case "float":
      return "number";
    case "day":
    case "timestamp":
      return has("string") ? "string" : "date";
    case "time":
      return "int";
    case "null":
    case "uuid":
      return "string";
    case "string":
    case "boolean":
    case "bytes":
      return type.kind;
    default:
      return "json";
  }
}
