/**
 * The fields that a job names in `parquet({ columns })`, and where a file has them: in a column, in
 * the name of a folder, or nowhere. Each file is judged alone, so the files of a table may differ.
 */

import type { InputFile } from "../../api/input.ts";
import { jobInvalid, type SheafError } from "../../base/error.ts";
import { show } from "../../base/wording/show.ts";
import { nearest } from "../../base/wording/suggest.ts";
import { excerptOf } from "../../files/encodings/decode-text.ts";
import { UnreadableContent } from "../../files/input-error.ts";
import { columnIndexes, columnTypeAdvice, parseColumnType } from "../rows/columns.ts";
import { partitionTexts, partitionValue } from "../rows/partition-values.ts";
import type { ParquetField, ParquetFile } from "./parquet-file.ts";
import { PARQUET_KINDS, type ParquetKind } from "./parquet-kinds.ts";
import type { StoredColumn } from "./parquet-schema.ts";

/** A field that a job names. */
export interface WantedField {
  /** The name of the field in the rows that `map` gets. */
  readonly name: string;
  /** The name of the column in the file. */
  readonly column: string;
  readonly kind: ParquetKind;
  readonly isOptional: boolean;
}

/** Checks the type that a job gives to a column. */
export function wantedField(name: string, given: unknown): WantedField {
  const isObject = typeof given === "object" && given !== null;
  const { column = name, type } = isObject
    ? (given as { readonly column?: string; readonly type?: unknown })
    : { type: given };
  const parsed = parseColumnType(type, PARQUET_KINDS);
  if (parsed !== undefined) return { name, column, ...parsed };
  throw jobInvalid(
    `parquet() cannot read the column "${name}" as ${show(type)}. ` +
      columnTypeAdvice(type, PARQUET_KINDS, "values may be missing"),
  );
}

/**
 * Finds the fields in a file; all columns if the job names none.
 *
 * @throws SheafError `JOB_INVALID` for a column that is not there, or that holds something else.
 */
export async function fieldsOf(
  file: InputFile,
  parquet: ParquetFile,
  wanted: readonly WantedField[] | undefined,
): Promise<ParquetField[]> {
  const names = parquet.columns.map(({ name }) => name);
  if (wanted) return wanted.map((field) => fieldOf(file, parquet, field, wanted, names));
  const fields = new Map<string, ParquetField>();
  const unnamed = { kind: undefined, isOptional: true };
  for (const column of parquet.columns) {
    // Columns may have the same name. They are numbered, as in DuckDB.
    let { name } = column;
    for (let count = 1; fields.has(name); count++) name = `${column.name}_${count}`;
    fields.set(name, { name, ...unnamed, column, convert: await parquet.usualConversion(column) });
  }
  for (const [name, value] of partitionTexts(file)) {
    if (fields.has(name)) continue;
    fields.set(name, { name, ...unnamed, column: undefined, value, isInFolder: true });
  }
  return [...fields.values()];
}

function fieldOf(
  file: InputFile,
  parquet: ParquetFile,
  field: WantedField,
  wanted: readonly WantedField[],
  names: readonly string[],
): ParquetField {
  const { columns } = parquet;
  const absent = { ...field, column: undefined, value: undefined, isInFolder: false };
  const refused = (problem: string): SheafError => {
    const message = `${file.path} ${problem} It has ${excerptOf(names.join(", "), 300)}.`;
    return new UnreadableContent(file, message, "JOB_INVALID");
  };
  const [column, ...others] = columnIndexes(field.column, names).map((index) => columns[index]!);
  if (others.length > 0) {
    const count = others.length + 1;
    throw refused(
      `has ${count} columns that "${field.column}" may mean: write the name as it stands there.`,
    );
  }
  if (column !== undefined) {
    const convert = column.type.kinds[field.kind];
    if (convert !== undefined) return { ...field, column, convert };
    if (field.isOptional && parquet.hasNoValues(column)) return absent;
    throw wrongKind(file, column, field.kind);
  }
  const inFolder = partitionValue(file, field);
  if (inFolder !== undefined) return { ...absent, ...inFolder, isInFolder: true };
  // A column that is misspelt must not pass for one that this file lacks.
  const taken = new Set(wanted.flatMap((other) => columnIndexes(other.column, names)));
  const free = [...names.filter((_, index) => !taken.has(index)), ...partitionTexts(file).keys()];
  const meant = nearest(
    field.column,
    free.filter((name) => !wanted.some((other) => other.column === name)),
  );
  if (field.isOptional && meant === undefined) return absent;
  const advice = field.isOptional
    ? ` If not, name "${meant}" in the columns too.`
    : meant === undefined
      ? ` If only some files have it, read it as "${field.kind}?".`
      : "";
  const hint = meant === undefined ? "" : ` Did you mean "${meant}"?`;
  throw refused(`has no column "${field.column}".${hint}${advice}`);
}

function wrongKind(file: InputFile, { name, type }: StoredColumn, kind: ParquetKind): SheafError {
  const kinds = Object.keys(type.kinds).map((each) => `"${each}"`);
  return new UnreadableContent(
    file,
    `Cannot read the column "${name}" of ${file.path} as "${kind}", because it holds ` +
      `${type.words}. Read it as ${kinds.join(" or ")}.`,
    "JOB_INVALID",
  );
}
