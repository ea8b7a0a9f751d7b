/**
 * Lets the input format look at the first file when a job is planned, so that a job that does not
 * fit its input ends before its first task.
 */

import type { InputFile, InputFormat } from "../job/input/input.ts";
import { isBroken } from "../job/input/read/checked-file.ts";
import { HEAD_BYTES, readHeadOf } from "../job/input/read/file-head.ts";
import { openContents } from "../job/input/read/open-contents.ts";
import { openStored } from "../job/input/read/open-source.ts";

const NO_BYTES = new Uint8Array();

/** An input file, or the first file in an archive, and its first bytes after decompression. */
export interface OpenedHead {
  readonly file: InputFile;
  readonly head: Buffer;
}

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
  return (opened && (await format.inspect!(opened.file, opened.head))) || undefined;
}

/**
 * Opens a file, or the first one in an archive, and reads its first bytes. Throws for a file that
 * cannot be read.
 */
export async function openHead(file: InputFile): Promise<OpenedHead> {
  const stored = openStored(file, 0, Math.min(HEAD_BYTES, file.sizeBytes));
  try {
    for await (const { file: found, source } of openContents(file, stored)) {
      return { file: found, head: await readHeadOf(source) };
    }
    return { file, head: Buffer.alloc(0) };
  } finally {
    stored.close();
  }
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
