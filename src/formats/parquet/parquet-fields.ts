/**
 * The fields that a job names in `parquet({ columns })`, and where a file has them: in a column, in
 * the name of a folder, or nowhere. Each file is judged alone, so the files of a table may differ.
 */

import type { InputFile } from "../../api/input.ts";
import type { SheafError } from "../../base/error.ts";
import { nearest } from "../../base/wording/suggest.ts";
import { excerptOf } from "../../files/encodings/decode-text.ts";
import { UnreadableContent } from "../../files/input-error.ts";
import type { TypeName } from "../../types/type-names.ts";
import { columnIndexes } from "../rows/columns.ts";
import { namesFor, partitionTexts, partitionValue } from "../rows/partition-values.ts";
import { twinOf } from "../rows/twins.ts";
import type { ParquetField, ParquetFile } from "./parquet-file.ts";
import { projectedNode, type StoredColumn } from "./parquet-schema.ts";
import { typeOfLeaf } from "./parquet-types.ts";
import type { Selection, WantedField } from "./selection.ts";
import { adjusted, durationsOf, rescalesDurations } from "./values/adjusted-leaves.ts";
import type { Convert } from "./values/unfit-value.ts";
import { conversionTo, unmarkedType } from "./values/value-types.ts";

/** The columns of a Parquet file, or of an Arrow file that presents its own as such. */
export type FileColumns = Pick<
  ParquetFile,
  "columns" | "schema" | "hasNoValues" | "usualConversion"
> & {
  /** Undefined if the metadata does not tell. */
  readonly rows?: number;
};

/** The next file mostly has the same columns, and so the same fields in them. */
let last: { columns: object; wanted: object; names: string[]; named: ParquetField[] } | undefined;

/**
 * Finds the fields in a file. With `hasOthers`, they are in the order of the file.
 *
 * @throws SheafError `JOB_INVALID` for a column that is not there, or that holds something else.
 */
export async function fieldsOf(
  file: InputFile,
  parquet: FileColumns,
  selection: Selection,
): Promise<ParquetField[]> {
  const { wanted, hasOthers } = selection;
  const { columns } = parquet;
  const known = last?.columns === columns && last.wanted === wanted ? last : undefined;
  const names = known?.names ?? columns.map(({ name }) => name);
  const named = wanted.map((field, index) => {
    const before = known?.named[index];
    // Whether another spelling counts depends on the folders of each file.
    const isExact = before?.column?.name === field.column;
    return isExact ? before : fieldOf(file, parquet, field, wanted, names);
  });
  last = { columns, wanted, names, named };
  const stored = hasOthers ? await withOthers(file, parquet, named) : named;
  const durations = rescalesDurations(selection) ? await durationsOf(parquet.schema) : [];
  const fields = stored.map((it) => adjusted(withFineTimes(it, selection), selection, durations));
  const twins = fields.filter(({ name }) => selection.twins?.includes(name)).map(twinField);
  return [...fields, ...twins];
}

/** The fields that the rows get. A file without rows may have any columns, as pandas writes it. */
export async function selectedFields(
  file: InputFile,
  parquet: ParquetFile,
  selection: Selection,
): Promise<ParquetField[]> {
  const all = parquet.rows === 0 ? [] : await fieldsOf(file, parquet, selection);
  const selected = all.filter(({ name }) => selection.only?.includes(name) ?? true);
  return selected.map((field) => {
    if (field.column === undefined || !field.column.isNested) return field;
    const node = projectedNode(field.column.node, selection.inner?.get(field.name));
    return { ...field, column: { ...field.column, node } };
  });
}

function twinField(field: ParquetField): ParquetField {
  const convert = field.column?.type.verbatim;
  return { ...field, name: twinOf(field.name), ...(convert && { convert }) };
}

function withFineTimes(field: ParquetField, { fine }: Selection): ParquetField {
  if (!field.column || field.kind !== "date" || !fine?.includes(field.name)) return field;
  const { node, type } = field.column;
  if (typeOfLeaf(node.element).kind !== "timestamp") return field;
  const convert: Convert = (stored) => {
    const date = type.usual(stored);
    return date instanceof Date ? date : field.convert(stored);
  };
  return { ...field, isFine: true, convert };
}

async function withOthers(
  file: InputFile,
  parquet: FileColumns,
  named: readonly ParquetField[],
): Promise<ParquetField[]> {
  const fields = new Map<string, ParquetField>();
  const unnamed = { kind: undefined, isOptional: true };
  for (const column of parquet.columns) {
    const own = named.filter((field) => field.column === column);
    for (const field of own) fields.set(field.name, field);
    if (own.length > 0 || isDeltaBookkeeping(file, parquet, column)) continue;
    // Columns may have the same name. They are numbered, as in DuckDB.
    let { name } = column;
    for (let count = 1; fields.has(name); count++) name = `${column.name}_${count}`;
    const { type } = column;
    const convert = type === unmarkedType ? await parquet.usualConversion(column) : type.usual;
    fields.set(name, { name, ...unnamed, column, convert });
  }
  for (const [name, value] of partitionTexts(file)) {
    if (fields.has(name)) continue;
    fields.set(name, { name, ...unnamed, column: undefined, value, isInFolder: true });
  }
  for (const field of named) fields.set(field.name, field);
  return [...fields.values()];
}

/** Row tracking and the change feed leave columns in a table's files that it does not have. */
function isDeltaBookkeeping(file: InputFile, parquet: FileColumns, column: StoredColumn): boolean {
  if (file.partition === undefined) return false;
  if (column.name === "_change_type") return parquet.hasNoValues(column);
  return /^_row-(id|commit-version)-col-/.test(column.name);
}

function fieldOf(
  file: InputFile,
  parquet: FileColumns,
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
  const indexes = columnIndexes(field.column, namesFor(file, field, names, wanted));
  const [column, ...others] = indexes.map((at) => columns[at]!);
  if (others.length > 0) {
    const count = others.length + 1;
    throw refused(`has ${count} columns that "${field.column}" may mean: use the exact name.`);
  }
  if (column !== undefined) {
    const convert = conversionTo(field.kind, column.type);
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

function wrongKind(file: InputFile, { name, type }: StoredColumn, kind: TypeName): SheafError {
  const kinds = Object.keys(type.kinds).map((each) => `"${each}"`);
  return new UnreadableContent(
    file,
    `Cannot read the column "${name}" of ${file.path} as "${kind}", because it holds ` +
      `${type.words}. Read it as ${kinds.join(" or ")}.`,
    "JOB_INVALID",
  );
}
