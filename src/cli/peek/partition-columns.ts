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
    return { name, kind: (kind ?? "string") + mark, spelt: "folder", folders: all };
  });
}

/** `rows` are those of the first file. Its columns from folders get a type that fits all others. */
export function withAllFolders(
  columns: readonly PeekedColumn[],
  rows: readonly Record<string, string>[],
  files: readonly InputFile[],
): PeekedColumn[] {
  const [folders, found] = [files.map(partitionTexts), partitionColumns(files)];
  return columns.map((column) => {
    const { name, kind } = column;
    const first = folders[0]!.get(name);
    const ofAll = found.find((it) => it.name === name);
    if (!ofAll || !rows.every((row) => (row[name] ?? "") === (first ?? ""))) return column;
    const seen = kind.replace("?", "") as TypeName;
    const texts = folders.flatMap((it) => it.get(name) ?? []).filter((it) => !/^(NULL)?$/.test(it));
    // As numbers, 3.1 and 3.10 would become one.
    const fits =
      first !== undefined &&
      texts.every((it) => typeNamed(seen).parse(it) !== undefined) &&
      !(seen === "number" && new Set(texts.map(Number)).size < new Set(texts).size);
    return { ...column, kind: !fits ? ofAll.kind : ofAll.kind.endsWith("?") ? `${seen}?` : kind };
  });
}

/** A code such as `007` or `1.10` is not the number that it looks like. */
function spells(text: string, kind: TypeName): boolean {
  const value = typeNamed(kind).parse(text);
  return value instanceof Date || (value !== undefined && String(value) === text);
}
