/**
 * The schema of `ndjson({ columns })`. A "date" keeps all digits of its string, but its type has
 * microseconds. So a column gets nanoseconds if the first records or the folders show that it has
 * them. A writer refuses those that come only later, and names the type to state.
 */

import type { InputFile } from "../../api/input.ts";
import { needsNanos } from "../../base/fine-date.ts";
import { openHead } from "../../files/read/open-head.ts";
import type { StructType } from "../../types/data-type.ts";
import { declaredSchema, typesOf } from "../rows/columns.ts";
import { certainValue, partitionValue } from "../rows/partition-values.ts";
import type { JsonColumns } from "./json-columns.ts";
import { unitsOf } from "./units.ts";

/** A property at any depth whose value is a time with digits after the microsecond. */
const FINE_TIME = /"([^"\\]{0,200})"\s*:\s*"[^"]{0,30}:\d\d\.\d{6}0{0,2}[1-9]/g;

export function hasDates({ wanted }: JsonColumns): boolean {
  return wanted.some(({ kind }) => kind === "date");
}

export async function jsonSchema(
  files: readonly InputFile[],
  columns: JsonColumns,
): Promise<StructType> {
  const types = typesOf(columns.wanted);
  const fine = hasDates(columns) ? await fineNames(files) : [];
  for (const [index, property] of columns.wanted.entries()) {
    if (property.kind !== "date") continue;
    let isFine = fine.some((it) => it === property.column || columns.looseIndexOf(it) === index);
    for (const file of files)
      isFine ||= needsNanos(
        (await certainValue(file, async () => partitionValue(file, property)))?.value,
      );
    if (isFine) types[property.name] = "timestamp(ns,UTC)";
  }
  const schema = declaredSchema(types) as StructType;
  return columns.hasOthers ? { ...schema, isOpen: true, isPartial: true } : schema;
}

async function fineNames(files: readonly InputFile[]): Promise<string[]> {
  const file = files.find(({ sizeBytes }) => sizeBytes > 0);
  // The task that reads the file reports what is wrong with it.
  const opened = file && (await openHead(file).catch(() => undefined));
  const text = opened ? unitsOf(opened.head).decode(opened.head) : "";
  return Array.from(text.matchAll(FINE_TIME), ([, name]) => name!);
}
