/** The columns of a table of CSV files whose headers differ. */

import type { InputFile } from "../../api/input.ts";
import { inParallel } from "../../base/in-parallel.ts";
import { openHead } from "../../files/read/open-head.ts";
import { columnIndexes, looseName, unclaimedNames } from "../../formats/rows/columns.ts";
import { peekFile } from "./peek-file.ts";
import type { PeekedColumn } from "./peeked-file.ts";

const HEADS_AT_ONCE = 16;

/** Adds the columns that only later files of CSV have. Each different first line is inspected. */
export async function withLaterColumns(
  columns: readonly PeekedColumn[],
  files: readonly InputFile[],
): Promise<readonly PeekedColumn[]> {
  if (files.length === 1) return columns;
  // The run reports a file that cannot be read.
  const lines = await inParallel(files, HEADS_AT_ONCE, async (file) => {
    const { head } = await openHead(file).catch(() => ({ head: Buffer.alloc(0) }));
    return head.toString("latin1", 0, head.indexOf("\n"));
  });
  const [all, seen] = [[...columns], new Set([lines[0]])];
  for (const [index, line] of lines.entries()) {
    // A file whose first line has none of the names has no header, or is no part of the table.
    const isHeader =
      !seen.has(line) && columns.some(({ name }) => looseName(line).includes(looseName(name)));
    seen.add(line);
    const found = isHeader ? await peekFile(files[index]!).catch(() => undefined) : undefined;
    if (found?.format !== "csv" || found.columns === undefined) continue;
    const names = all.map(({ name }) => name);
    const own = found.columns.map(({ name }) => ({ column: name }));
    const free = (column: string) => unclaimedNames({ column, isOptional: true }, names, own);
    const added = found.columns.filter(({ name }) => columnIndexes(name, free(name)).length === 0);
    if (added.length === found.columns.length || found.facts.includes("no header")) continue;
    all.push(...added.map((it) => ({ ...it, kind: it.kind.replace(/\??$/, "?") })));
  }
  return all;
}
