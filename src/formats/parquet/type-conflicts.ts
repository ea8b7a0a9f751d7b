/** Compares a new file with those of the table that it joins. */

import type { InputFile } from "../../api/input.ts";
import { type DataType, type Field, isScalar } from "../../types/data-type.ts";
import { typeNamed } from "../../types/type-names.ts";
import { storedName } from "../records/table-types.ts";
import { parquet } from "./parquet.ts";

/**
 * Says which columns have different types, and how to write them. polars cannot read a table
 * with both, and DuckDB casts to one of them. A column is compared with the first file that has it.
 */
export async function typeConflicts(
  kept: AsyncIterable<InputFile>,
  added: InputFile,
): Promise<string | undefined> {
  const unseen = new Map((await storedFields(added)).map(({ name, type }) => [name, type]));
  for await (const file of kept) {
    const fields = await storedFields(file);
    const why = differencesOf(file, fields, unseen);
    for (const { name } of fields) unseen.delete(name);
    if (why !== undefined || unseen.size === 0) return why;
  }
  return undefined;
}

function differencesOf(
  kept: InputFile,
  fields: readonly Field[],
  own: ReadonlyMap<string, DataType>,
): string | undefined {
  const differing = fields.filter(
    ({ name, type }) => own.has(name) && storedName(own.get(name)!) !== storedName(type),
  );
  if (differing.length === 0) return undefined;
  const differences = differing.map(
    ({ name, type }) =>
      `the column ${JSON.stringify(name)} would be ${storedName(own.get(name)!)}, but is ${storedName(type)}`,
  );
  const columns = declarationOfFields(differing);
  const fix =
    columns === undefined
      ? "Leave such a column out of the columns of write(), and convert its values with map()"
      : `Add columns: ${columns} to write(), and convert the values with map() if needed`;
  return `${differences.join("; ")} in ${kept.name}. ${fix}`;
}

/** The columns of a file, except those that have no type. */
export async function storedFields(file: InputFile): Promise<Field[]> {
  // Without its name, a file has no columns from folders.
  const schema = await parquet().schemaOf!([{ ...file, name: "" }]);
  const fields = schema.kind === "struct" ? schema.fields : [];
  return fields.filter(({ type }) => type.kind !== "null" && type.kind !== "unknown");
}

/** As `write({ columns })` takes a type; undefined if it has no way to name it. */
function declarationOf(type: DataType): string | undefined {
  if (type.kind === "struct") return declarationOfFields(type.fields);
  if (type.kind === "list") return declarationOf(type.item)?.replace(/^.*$/s, "[$&]");
  return isScalar(type) && typeNamed(storedName(type)) ? `"${storedName(type)}"` : undefined;
}

function declarationOfFields(fields: readonly Field[]): string | undefined {
  const types = fields.map(({ type }) => declarationOf(type));
  if (types.includes(undefined)) return undefined;
  return `{ ${fields.map(({ name }, at) => `${JSON.stringify(name)}: ${types[at]}`).join(", ")} }`;
}
