/** Finds the format of input files, for `sheaf peek` and `sheaf eval`. */

import type { InputFile } from "../../api/input.ts";
import { SheafError } from "../../base/error.ts";
import { storedHead } from "../../engine/plan/inspect-input.ts";
import { findInputFiles } from "../../files/find/find-input-files.ts";
import { withFingerprints } from "../../files/read/fingerprint.ts";
import { openHead } from "../../files/read/open-head.ts";
import { findCurrentFiles } from "../../formats/tables/current-files.ts";
import { FORMATS, isParquet, isWorkbook } from "./formats.ts";
import type { Findings, PeekedFile } from "./peeked-file.ts";

/** The files that the patterns name, without the empty ones. */
export async function filesToPeek(patterns: readonly string[], cwd: string): Promise<InputFile[]> {
  // The files of a table that a run refuses can still be looked at.
  const found = await findCurrentFiles(patterns, cwd).catch((error: unknown) => {
    if (!(error instanceof SheafError) || error.code !== "INPUT_UNREADABLE") throw error;
    return findInputFiles(patterns, cwd);
  });
  const files = await withFingerprints(found);
  return files.filter(({ sizeBytes, isUnsized }) => sizeBytes > 0 || isUnsized);
}

/** `name` is that of the file or, for an archive, of its first file. */
export async function peekFile(
  file: InputFile,
  { table, given }: Pick<PeekedFile, "table" | "given"> = {},
): Promise<Findings & { readonly name: string }> {
  const peeked = { ...(await open(file)), table, given };
  for (const peek of FORMATS) {
    const findings = await peek(peeked);
    if (findings !== undefined) return { ...findings, name: peeked.name };
  }
  throw new Error("The last format takes any file.");
}

/** Parquet files and workbooks are read as they are stored, although they are no text. */
async function open(file: InputFile): Promise<PeekedFile> {
  try {
    const { file: found, head } = await openHead(file);
    return { file, name: found.name, head };
  } catch (error) {
    const head = await storedHead(file);
    if (isParquet(head) || isWorkbook(file.name, head)) return { file, name: file.name, head };
    throw error;
  }
}
