/**
 * The columns in the names of a file's folders, as Hive, Spark, DuckDB and pandas write them:
 * `sales/day=2026-01-31/part-0.csv`. The formats of tables add them to each row of the file. A
 * column that the file has itself wins over a folder of the same name, so a reader asks here only
 * for the others. Of two folders with the same name, the inner one wins.
 */

import type { InputFile } from "../../api/input.ts";
import { pathText } from "../../base/paths/path-bytes.ts";
import { withSlashes } from "../../base/paths/slashes.ts";
import { show } from "../../base/wording/show.ts";
import { UnreadableContent } from "../../files/input-error.ts";
import { webFoldersOf } from "../../files/stores/web-folders.ts";
import { type TypeName, typeNamed } from "../../types/type-names.ts";
import { type ClaimingColumn, columnIndexes, unclaimedNames } from "./columns.ts";

/** The name of the folder that holds the rows without a value. */
export const HIVE_NULL = "__HIVE_DEFAULT_PARTITION__";

/** The texts of columns, by their names, from the outermost folder on; undefined for a null. */
export type PartitionTexts = ReadonlyMap<string, string | undefined>;

/**
 * The columns that the rows of a file get if the job names no columns: those of the folders below
 * the input (the folders in `Position.path`), as in Spark. So a file in `runs/seed=1/` gets no
 * column `seed` if that folder, or the file, is the input. A Delta table's log has the last word.
 */
export function partitionTexts(file: InputFile): PartitionTexts {
  const { partition } = file;
  if (partition !== undefined) return partitionTextsOf(partition.split("//").at(-1)!.split("/"));
  // The name may have escapes for bytes that are not UTF-8, so only its depth is used.
  const depth = file.name.split("/").length - 1;
  return partitionTextsOf(depth === 0 ? [] : foldersOf(file).slice(-depth));
}

/** A column that a job names. */
export interface NamedColumn {
  readonly column: string;
  readonly kind: TypeName;
  readonly isOptional: boolean;
}

/** As `unclaimedNames`: beside a column `Kind` that the job reads too, `kind` is that of a folder. */
export function namesFor(
  file: InputFile,
  field: ClaimingColumn,
  names: readonly string[],
  wanted: readonly ClaimingColumn[],
): readonly string[] {
  const isInFolder = () => partitionTextsOf(foldersOf(file)).has(String(field.column));
  return unclaimedNames(field, names, wanted, isInFolder);
}

/**
 * The value of a column that the job names and the file lacks; undefined if no folder has it. Every
 * folder of the path counts, so that the job also reads one partition or one file of its table.
 *
 * @throws UnreadableContent `JOB_INVALID` if the folder's value is not of the column's type.
 */
export function partitionValue(
  file: InputFile,
  { column, kind, isOptional }: NamedColumn,
): { readonly value: unknown } | undefined {
  const texts = partitionTextsOf(foldersOf(file));
  const names = [...texts.keys()];
  const index = columnIndexes(column, names).at(-1);
  if (index === undefined) return undefined;
  const text = texts.get(names[index]!);
  // DuckDB writes NULL, which may also be a text.
  const isNull = text === undefined || (kind !== "string" && (text === "" || text === "NULL"));
  const parse = kind === "bytes" ? (it: string) => Buffer.from(it) : typeNamed(kind).parse;
  const value = isNull ? undefined : parse(text);
  if (value !== undefined || (isNull && isOptional)) return { value };
  const why = isNull
    ? `its folder says that it has no value. If that is right, read the column as "${kind}?"`
    : `its folder says ${show(text)}. Read the column as "string"`;
  const message = `Cannot read the column "${column}" of ${file.path} as "${kind}": ${why}.`;
  throw new UnreadableContent(file, message, "JOB_INVALID");
}

/**
 * For `InputFormat.folderValue`: runs `find` only for a file in a partition's folder. If it fails,
 * the value is not certain, and the task that reads the file reports why.
 */
export async function certainValue(
  file: InputFile,
  find: () => Promise<{ readonly value: unknown } | undefined>,
): Promise<{ readonly value: unknown } | undefined> {
  if (partitionTextsOf(foldersOf(file)).size === 0) return undefined;
  return await find().catch(() => undefined);
}

function foldersOf(file: InputFile): string[] {
  if (file.partition !== undefined) return file.partition.split("/");
  return webFoldersOf(file) ?? withSlashes(pathText(file.path)).split("/").slice(0, -1);
}

/**
 * The `InputFile.partition` of a file whose table has these columns, and whose log states these
 * values. Folders still give other columns, as if several tables are in `region=eu` and the like.
 */
export function loggedPartition(
  file: InputFile,
  logged: PartitionTexts,
  columns: readonly string[],
): string {
  const others = (texts: PartitionTexts) =>
    [...texts].filter(([name]) => !logged.has(name) && columnIndexes(name, columns).length === 0);
  const escaped = (text: string) => text.replace(/[%/=]/g, encodeURIComponent);
  return [others(partitionTextsOf(foldersOf(file))), [...others(partitionTexts(file)), ...logged]]
    .map((all) =>
      all.map(([name, text = HIVE_NULL]) => `${escaped(name)}=${escaped(text)}`).join("/"),
    )
    .join("//");
}

/** The columns in these names of folders. */
export function partitionTextsOf(folders: readonly string[]): PartitionTexts {
  const texts = new Map<string, string | undefined>();
  for (const folder of folders) {
    const [, name, text] = /^([^=]+)=(.*)$/s.exec(folder) ?? [];
    if (name === undefined || text === undefined) continue;
    texts.set(unescaped(name), text === HIVE_NULL ? undefined : unescaped(text));
  }
  return texts;
}

/** Decodes `%2F`. A percent sign that begins no escape of UTF-8 stays, and so does a plus sign. */
function unescaped(text: string): string {
  return text.replace(/(?:%[\da-f]{2})+/gi, (escapes) => {
    try {
      return decodeURIComponent(escapes);
    } catch {
      return escapes;
    }
  });
}
