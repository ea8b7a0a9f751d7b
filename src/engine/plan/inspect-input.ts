/**
 * Lets the input format look at the first file when a job is planned, so that a job that does not
 * fit its input ends before its first task.
 */

import type { InputFile, InputFormat } from "../../api/input.ts";
import { isBroken } from "../../files/read/checked-file.ts";
import { HEAD_BYTES, readHeadOf } from "../../files/read/file-head.ts";
import { openHead } from "../../files/read/open-head.ts";
import { openStored } from "../../files/read/open-source.ts";

const NO_BYTES = new Uint8Array();

/**
 * If the run may skip files that the format refuses, this many are tried. If it refuses them all,
 * the job does not fit its input.
 */
const REFUSED_MAX = 20;

/**
 * Returns the format's description of the first non-empty file; undefined if it gives none.
 * `maySkip` says whether the run may skip bad records.
 */
export async function inspectInput(
  format: InputFormat<unknown, unknown> | undefined,
  files: readonly InputFile[],
  maySkip: boolean,
): Promise<string | undefined> {
  if (format?.inspect === undefined) return undefined;
  let refusal: unknown;
  let refused = 0;
  for (const file of files) {
    if (file.sizeBytes === 0) continue;
    try {
      return await inspectFile(format, file);
    } catch (error) {
      if (!maySkip || !isBroken(error)) throw error;
      // The job may fit the other files of the archive.
      if (String(error.data.file).startsWith(`${file.path}/`)) return undefined;
      refusal ??= error;
      if (++refused === REFUSED_MAX) break;
    }
  }
  if (refusal !== undefined) throw refusal;
  return undefined;
}

async function inspectFile(
  format: InputFormat<unknown, unknown>,
  file: InputFile,
): Promise<string | undefined> {
  if (format.takesStored) return await format.inspect!(file, NO_BYTES);
  // A file that cannot be read is no error here. The task that reads it reports the reason, or
  // skips the file.
  const opened = await openHead(file).catch(() => undefined);
  if (opened === undefined) return undefined;
  const readHead = async (bytes: number) => (await openHead(file, bytes)).head;
  return (await format.inspect!(opened.file, opened.head, readHead)) || undefined;
}

/** The first bytes of a file, without decompression. */
export async function storedHead(file: InputFile): Promise<Buffer> {
  const stored = openStored(file, 0, Math.min(HEAD_BYTES, file.sizeBytes));
  try {
    return await readHeadOf(stored);
  } finally {
    stored.close();
  }
}
