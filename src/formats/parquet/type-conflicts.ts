/** Compares a new file with one of the table that it joins. */

import type { InputFile } from "../../api/input.ts";
import { isScalar } from "../../types/data-type.ts";
import { typeName } from "../../types/type-names.ts";
import { parquet } from "./parquet.ts";

/**
 * Says which columns have different types, and how to write them. polars cannot read a table
 * with both. A column that only one file has is no conflict, and neither is a time zone.
 */
export async function typeConflicts(
  kept: InputFile,
  added: InputFile,
): Promise<string | undefined> {
  const [old, own] = [await typesOf(kept), await typesOf(added)];
  const plain = (type: string | undefined) => type?.replace(/, ?UTC\)$/, ")");
  const names = [...old.keys()].filter(
    (it) => own.has(it) && plain(own.get(it)) !== plain(old.get(it)),
  );
  if (names.length === 0) return undefined;
  const listed = (types: ReadonlyMap<string, string>) =>
    `{ ${names.map((it) => `${JSON.stringify(it)}: "${types.get(it)}"`).join(", ")} }`;
  return `it would have the types ${listed(own)}, unlike ${kept.name}. Add columns: ${listed(old)} to write()`;
}

async function typesOf(file: InputFile): Promise<Map<string, string>> {
  // Without its name, a file has no columns from folders.
  const schema = await parquet().schemaOf!([{ ...file, name: "" }]);
  const fields = schema.kind === "struct" ? schema.fields : [];
  return new Map(
    fields.flatMap(({ name, type }) => (isScalar(type) ? [[name, typeName(type)]] : [])),
  );
}
