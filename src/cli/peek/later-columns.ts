/** The columns of a table whose files or sheets have different headers. */

import type { InputFile } from "../../api/input.ts";
import { inParallel } from "../../base/in-parallel.ts";
import { openHead } from "../../files/read/open-head.ts";
import { columnIndexes, looseName, unclaimedNames } from "../../formats/rows/columns.ts";
import { type NamedFindings, peekFile } from "./peek-file.ts";
import { givenOptions, type PeekedColumn, type ReadFlags } from "./peeked-file.ts";

const HEADS_AT_ONCE = 16;
/** So many lines may be a title or comments. */
const HEAD_LINES_MAX = 30;

interface AllColumns {
  readonly all: readonly PeekedColumn[];
  /** The columns that a file lacks although it has new ones, with the first such file. */
  readonly renamed: ReadonlyMap<string, string>;
}

/** Adds the columns that only later tables have. */
export function withLaterColumns(
  columns: readonly PeekedColumn[],
  tables: readonly NamedFindings[],
): AllColumns {
  const [all, renamed] = [[...columns], new Map<string, string>()];
  for (const { name: table, columns: found = [], facts } of tables) {
    const names = all.map(({ name }) => name);
    const own = found.map(({ name }) => ({ column: name }));
    const free = (column: string) => unclaimedNames({ column, isOptional: true }, names, own);
    const added = found.filter(({ name }) => columnIndexes(name, free(name)).length === 0);
    if (added.length === found.length || facts.some((it) => it.endsWith("no header"))) continue;
    all.push(...added.map((it) => ({ ...it, kind: it.kind.replace(/\??$/, "?") })));
    const ownNames = own.map(({ column }) => column);
    for (const name of added.length > 0 ? names : [])
      if (columnIndexes(name, ownNames).length === 0 && !renamed.has(name))
        renamed.set(name, table);
  }
  return { all, renamed };
}

/** A file of CSV for each header that differs from the first. */
export async function otherCsvTables(
  columns: readonly PeekedColumn[],
  files: readonly InputFile[],
): Promise<NamedFindings[]> {
  if (files.length === 1) return [];
  const loose = columns.map(({ name }) => looseName(name));
  // The run reports a file that cannot be read.
  const lines = await inParallel(files, HEADS_AT_ONCE, async (file) => {
    const { head } = await openHead(file).catch(() => ({ head: Buffer.alloc(0) }));
    return likelyHeader(head, loose);
  });
  // A file that has none of the names has no header, or is no part of the table.
  const seen = new Set([lines[0], undefined]);
  const tables: NamedFindings[] = [];
  for (const [index, line] of lines.entries()) {
    const found = seen.has(line) ? undefined : await peekFile(files[index]!).catch(() => undefined);
    seen.add(line);
    if (found?.format === "csv") tables.push(found);
  }
  return tables;
}

/** The same for the sheets that are read of workbooks. */
export async function otherSheets(
  files: readonly InputFile[],
  given: ReadFlags,
): Promise<NamedFindings[]> {
  const hasPattern = givenOptions("xlsx", given).options.sheet instanceof RegExp;
  if (files.length === 1 && !hasPattern) return [];
  const { headersOf } = await import("./sheet-columns.ts");
  const [seen, tables] = [new Set<string>(), [] as NamedFindings[]];
  for (const file of files) {
    for (const [sheet, header] of await headersOf(file, given).catch(() => [])) {
      const isOther = seen.size > 0 && !seen.has(header);
      seen.add(header);
      const found =
        isOther && (await peekFile(file, { given: { ...given, sheet } }).catch(() => {}));
      if (found) tables.push({ ...found, name: `${found.name}, sheet ${sheet}` });
    }
  }
  return tables;
}

/** The first line with over half of these names, or else the one with the most. */
function likelyHeader(head: Buffer, names: readonly string[]): string | undefined {
  let [header, most, start] = [undefined as string | undefined, 0, 0];
  for (let left = HEAD_LINES_MAX; left > 0 && most <= names.length / 2; left--) {
    const end = head.indexOf("\n", start);
    if (end < 0) break;
    const line = head.toString("latin1", start, end);
    const loose = looseName(line);
    const count = names.filter((name) => loose.includes(name)).length;
    if (count > most) [header, most] = [line, count];
    start = end + 1;
  }
  return header;
}
