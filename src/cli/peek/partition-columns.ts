/** The types of the columns in the names of a table's folders, such as `day=2026-01-31`. */

import type { InputFile } from "../../api/input.ts";
import { partitionTexts } from "../../formats/rows/partition-values.ts";
import { type TypeName, typeNamed } from "../../types/type-names.ts";
import type { PeekedColumn } from "./peeked-file.ts";

const GUESSES: readonly TypeName[] = ["int", "bigint", "number", "boolean", "day", "date"];

/** A type is `stated` by the table's log, or is the first that fits the names of all folders. */
export function partitionColumns(
  files: readonly InputFile[],
  stated: ReadonlyMap<string, TypeName> = new Map(),
): PeekedColumn[] {
  const folders = files.map(partitionTexts);
  const names = new Set(folders.flatMap((texts) => [...texts.keys()]));
  return Array.from(names, (name) => {
    const texts = new Set(folders.map((each) => each.get(name)));
    const mark = texts.delete(undefined) ? "?" : "";
    const [all, known] = [[...texts] as string[], stated.get(name)];
    const isStated = known && all.every((text) => typeNamed(known).parse(text) !== undefined);
    const kind = isStated
      ? known
      : GUESSES.find((it) => all.length > 0 && all.every((text) => spells(text, it)));
    return { name, kind: (kind ?? "string") + mark, spelt: "folder" };
  });
}

/** A code such as `007` or `1.10` is not the number that it looks like. */
function spells(text: string, kind: TypeName): boolean {
  const value = typeNamed(kind).parse(text);
  return value instanceof Date || (value !== undefined && String(value) === text);
}
