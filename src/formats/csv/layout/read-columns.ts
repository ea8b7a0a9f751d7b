/** The fields that the rows of a CSV file get, and the schema of a table of such files. */

import type { InputFile } from "../../../api/input.ts";
import { SheafError } from "../../../base/error.ts";
import { type DataType, STRING, structOf, UNKNOWN } from "../../../types/data-type.ts";
import { declaredType } from "../../rows/columns.ts";
import { twinOf } from "../../rows/twins.ts";
import type { CsvLayout, CsvSettings } from "./csv-layout.ts";
import type { FoundColumn, TextColumn } from "./find-columns.ts";
import { readFirst } from "./first-file.ts";

type ReadColumn = FoundColumn | TextColumn;

export function readColumns(
  layout: CsvLayout,
  { hasOthers, twins = [], only }: CsvSettings,
): ReadColumn[] {
  const { columns, names, folderColumns } = layout;
  let all: ReadColumn[] = [...columns];
  if (hasOthers) {
    const texts = names.map((name, field): TextColumn => ({ name, field, kind: "text" }));
    const isTaken = ({ name, field }: TextColumn) =>
      columns.some((it) => it.name === name || (it.field === field && field !== -1));
    all = inFileOrder([...all, ...[...texts, ...folderColumns].filter((it) => !isTaken(it))]);
  }
  for (const column of columns.filter(({ name }) => twins.includes(name))) {
    const folder = column.folder && { value: column.folderText };
    all.push({ ...column, name: twinOf(column.name), kind: "string", isOptional: true, folder });
  }
  return only === undefined ? all : all.filter(({ name }) => only.includes(name));
}

/** The columns that the file lacks come last. */
function inFileOrder(columns: ReadColumn[]): ReadColumn[] {
  return columns.sort((a, b) => (a.field >>> 0) - (b.field >>> 0));
}

/** The columns of the first file. `unknown` if the job's declaration says as much. */
export async function csvSchema(
  files: readonly InputFile[],
  settings: CsvSettings,
): Promise<DataType> {
  const { hasOthers, keepsText, columns } = settings;
  // An object has the names that are integers first, so `columns` cannot state their order.
  const hasLostOrder = keepsText && columns.some(({ name }) => /^\d+$/.test(name));
  const file = files.find(({ sizeBytes }) => sizeBytes > 0);
  if (file === undefined || !(hasOthers || hasLostOrder)) return UNKNOWN;
  // The task that reads the file reports what is wrong with it.
  const first = await readFirst(file, settings).catch((error: unknown) => {
    if (!(error instanceof SheafError)) throw error;
  });
  const fields = inFileOrder(first ? readColumns(first.layout, settings) : []).map(
    ({ name, kind }) => {
      return { name, type: kind === "text" ? STRING : declaredType(kind) };
    },
  );
  // Later files may have other columns.
  return fields.length === 0 ? UNKNOWN : structOf(fields, hasOthers);
}
