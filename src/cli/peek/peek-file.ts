/** Finds the format of input files, for `sheaf peek` and `sheaf eval`. */

import type { InputFile } from "../../api/input.ts";
import { jsonText } from "../../api/json/json-text.ts";
import { SheafError } from "../../base/error.ts";
import { storedHead } from "../../engine/plan/inspect-input.ts";
import { findInputFiles } from "../../files/find/find-input-files.ts";
import { withFingerprints } from "../../files/read/fingerprint.ts";
import { openHead } from "../../files/read/open-head.ts";
import { findCurrentFiles } from "../../formats/tables/current-files.ts";
import { ROWS_TRIED } from "./column-kinds.ts";
import { FORMATS, isParquet, isWorkbook } from "./formats.ts";
import type { Findings, PeekedFile, ReadFlags } from "./peeked-file.ts";

/** The records from which `sheaf peek` infers types take about this much as JSON. */
const SAMPLE_CHARS_MAX: Readonly<Record<string, number>> = { csv: 8e6, ndjson: 8e6, xlsx: 2e6 };
export const SAMPLE_ROWS_MAX = 100_000;

export interface NamedFindings extends Findings {
  /** The name of the file or, for an archive, of its first file. */
  readonly name: string;
  /** Set if the types rest on this many records, and the file may have more. */
  readonly sampled?: number;
}

/** The files that the patterns name, without the empty ones. */
export async function filesToPeek(
  patterns: readonly string[],
  cwd: string,
  onRefused?: (message: string) => void,
): Promise<InputFile[]> {
  // The files of a table that a run refuses can still be looked at.
  const found = await findCurrentFiles(patterns, cwd).catch((error: unknown) => {
    if (!(error instanceof SheafError) || error.code !== "INPUT_UNREADABLE") throw error;
    onRefused?.(error.message);
    return findInputFiles(patterns, cwd);
  });
  const files = await withFingerprints(found);
  return files.filter(({ sizeBytes, isUnsized }) => sizeBytes > 0 || isUnsized);
}

export async function peekFile(
  file: InputFile,
  options: Partial<Pick<PeekedFile, "table" | "given" | "rowsTried">> = {},
): Promise<NamedFindings> {
  const peeked = { ...(await open(file)), rowsTried: ROWS_TRIED, ...options };
  for (const peek of FORMATS) {
    const findings = await peek(peeked);
    if (findings !== undefined) return { ...findings, name: peeked.name };
  }
  throw new Error("The last format takes any file.");
}

/**
 * As `peekFile`, with types that fit many more records. `sheaf eval` needs only a few, because it
 * restarts if a later one has another type.
 */
export async function peekFurther(file: InputFile, given: ReadFlags): Promise<NamedFindings> {
  const first = await peekFile(file, { given });
  const charsMax = SAMPLE_CHARS_MAX[first.format];
  if (charsMax === undefined || first.records.length < ROWS_TRIED) return first;
  const share = charsMax / jsonText(first.records).length;
  const rowsTried = Math.min(SAMPLE_ROWS_MAX, ROWS_TRIED * Math.ceil(share));
  const further = await peekFile(file, { given, rowsTried }).catch(() => undefined);
  // A later record may be one that a run refuses.
  if (further?.format !== first.format || further.records.length < ROWS_TRIED)
    return { ...first, question: first.question ?? further?.question, sampled: ROWS_TRIED };
  return further.records.length < rowsTried ? further : { ...further, sampled: rowsTried };
}

/** Parquet files and workbooks are read as they are stored, although they are no text. */
async function open(file: InputFile): Promise<Pick<PeekedFile, "file" | "name" | "head">> {
  try {
    const { file: found, head } = await openHead(file);
    return { file, name: found.name, head };
  } catch (error) {
    const head = await storedHead(file);
    if (isParquet(head) || isWorkbook(file.name, head)) return { file, name: file.name, head };
    throw error;
  }
}
