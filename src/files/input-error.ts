/**
 * The errors of reading input, in one place so that all formats use the same messages. Each message
 * names the path of the file, and the offset if there is one.
 */

import { getSystemErrorMap } from "node:util";
import { type InputFile, isRemote } from "../api/input.ts";
import { messageOf, SheafError, systemCodeOf, usage } from "../base/error.ts";
import { EXPANSION_MAX, INPUT_FILES_MAX, RECORD_BYTES_LIMIT } from "../base/limits.ts";
import { withCommas } from "../base/wording/numbers.ts";
import { exactSizeInWords, sizeInWords } from "../base/wording/size.ts";
import { splitAtArchive } from "./find/member-pattern.ts";
import type { Unreadable } from "./read/unreadable-kind.ts";

/** The error for a system call on `path` that threw `thrown`. */
export function unreadable(path: string, thrown: unknown): SheafError {
  const code = systemCodeOf(thrown);
  const advice =
    code === "EACCES" || code === "EPERM"
      ? "Give the user who runs the job permission to read it."
      : "Check that it can be opened on this machine, then run the job again.";
  return new SheafError("INPUT_UNREADABLE", `Cannot read ${path}: ${reasonOf(thrown)}. ${advice}`, {
    data: { file: path, systemCode: code },
    cause: thrown,
  });
}

/** The error for an input that is neither a file nor a folder. Opening it could block forever. */
export function notAFile(path: string, kind: string): SheafError {
  return new SheafError(
    "INPUT_UNREADABLE",
    `Cannot read ${path}: it is ${kind}, and a job reads only files. ` +
      "Copy its bytes to a file first.",
    { data: { file: path } },
  );
}

/** The error for a glob that matches nothing. `where` is the folder of a relative one. */
export function noMatch(glob: string, where?: string): SheafError {
  return new SheafError(
    "INPUT_MISSING",
    `Cannot find any input that matches "${glob}"${where === undefined ? "" : ` in ${where}`}. ` +
      'Check the pattern; "*" stays within one folder, "**" is recursive.',
    { data: { file: glob } },
  );
}

/** The error for a folder without input. `pattern` is its name as the user wrote it. */
export function emptyFolder(pattern: string, file = pattern): SheafError {
  return new SheafError(
    "INPUT_MISSING",
    `Cannot find any input in the folder "${pattern}": it holds no files ` +
      '(names that begin with "." or "_" do not count).',
    { data: { file } },
  );
}

/** The error for more files than a job can read. */
export function tooMany(): SheafError {
  return usage(
    `Cannot read more than ${INPUT_FILES_MAX} files in one job. Join small files into larger ones.`,
  );
}

/** The error for a file that was removed after planning. */
export function vanished(file: InputFile): SheafError {
  return new SheafError(
    "INPUT_MISSING",
    `Cannot read ${file.path}: it was there when the job was planned and is gone now. ` +
      "Run the job again when nothing moves its input. On a cluster, every machine must see it there.",
    { data: { file: file.path } },
  );
}

/**
 * How a file has changed. "same" means that the bytes that the job reads have not changed. In all
 * other cases the file cannot be read any more.
 */
export type FileChange = "same" | "cut" | "written" | "replaced";

/** The error for a file whose content has changed since planning. */
export function changed(
  file: InputFile,
  sizeBytes: number,
  change: FileChange = "written",
): SheafError {
  return new SheafError(
    "INPUT_CHANGED",
    `Cannot trust what was read from ${file.path}: ${howChanged(file, sizeBytes, change)}. ${
      isRemote(file)
        ? "Run the job again when nothing changes its input."
        : "Run the job again when nothing changes its input. Appending to its files is allowed."
    }`,
    { data: { file: file.path, plannedBytes: file.sizeBytes, bytes: sizeBytes } },
  );
}

function howChanged(file: InputFile, sizeBytes: number, change: FileChange): string {
  const what = change === "replaced" ? "another file took its place" : "it was written to";
  if (sizeBytes === file.sizeBytes) return what;
  const sizes =
    `it had ${exactSizeInWords(file.sizeBytes)} when the job was planned and has ` +
    `${exactSizeInWords(sizeBytes)} now`;
  if (change === "replaced") return `${what}: ${sizes}`;
  const isOverwritten = sizeBytes > file.sizeBytes && file.fingerprint !== undefined;
  return isOverwritten ? `${sizes}, and its earlier content was overwritten` : sizes;
}

/** The error for a link in an input folder whose target does not exist. */
export function linkToNowhere(path: string, target: string): SheafError {
  return new SheafError(
    "INPUT_UNREADABLE",
    `Cannot read ${path}: it is a link to "${target}", which is not there. ` +
      "Remove the link, or restore its target.",
    { data: { file: path } },
  );
}

/**
 * The error for a binary file that a job tries to read as text. `format` names its format and says
 * what to do.
 */
export function notText(file: InputFile, format: string): UnreadableContent {
  return new UnreadableContent(
    file,
    `Cannot read ${file.path} as text: it looks like ${format}, or leave it out of the input.`,
  );
}

/**
 * The error for a file whose content the job's format cannot read. Reading any piece of the file
 * throws it. Other files of the job may be read.
 */
export class UnreadableContent extends SheafError {
  readonly isOfWholeFile = true;

  constructor(
    file: InputFile,
    message: string,
    code: "INPUT_UNREADABLE" | "INPUT_CORRUPT" | "JOB_INVALID" = "INPUT_UNREADABLE",
    cause?: unknown,
  ) {
    super(code, message + howToLeaveOut(file, message), { data: { file: file.path }, cause });
  }
}

/** A file in an archive cannot be moved away, so a message that advises leaving it out says how. */
function howToLeaveOut({ name }: InputFile, message: string): string {
  const archive = splitAtArchive(name)?.archive;
  if (archive === undefined || !message.includes("leave it out")) return "";
  return ` An input may name files in an archive, as in '${archive}/*.csv'.`;
}

/** Recognizes an `UnreadableContent`, even one from another copy of Sheaf in the process. */
export function isUnreadableContent(error: SheafError): boolean {
  return (error as Partial<UnreadableContent>).isOfWholeFile === true;
}

/** The error for a file of a format that no job can read. */
export function unreadableFormat(
  file: InputFile,
  { format, advice }: Pick<Unreadable, "format" | "advice">,
): UnreadableContent {
  return new UnreadableContent(
    file,
    `Cannot read ${file.path}: it is ${format}. ${advice}, or leave it out of the input.`,
  );
}

/** The error for a file in an archive that cannot be read from there. */
export function memberRefused(file: InputFile, why: string): UnreadableContent {
  return new UnreadableContent(
    file,
    `Cannot read ${file.path}: ${why}. Unpack the archive first, and give the job its files.`,
  );
}

/** The error for a pattern that matches no file in its archive. */
export function noMembers(file: InputFile): UnreadableContent {
  return new UnreadableContent(
    file,
    `Cannot find any input that matches "${file.members}" in ${file.path}. ` +
      'Check the pattern; "*" stays within one folder, "**" is recursive.',
  );
}

/** The error for a file that unpacks to far more than its size. */
export function expandsTooMuch(file: InputFile): UnreadableContent {
  return new UnreadableContent(
    file,
    `Cannot read ${file.path}: it unpacks to more than ${withCommas(EXPANSION_MAX)} times its ` +
      "size. If that is expected, unpack it first.",
  );
}

/** The error for a file with too many nested layers of compression or archives. */
export function tooManyLayers(file: InputFile, layersMax: number): SheafError {
  return new SheafError(
    "INPUT_CORRUPT",
    `Cannot read ${file.path}: it is packed more than ${layersMax} times. Unpack it first.`,
    { data: { file: file.path } },
  );
}

/** The error for a compressed file that ends too early or fails its checksum. */
export function corrupt(
  file: InputFile,
  why: string,
  cause?: unknown,
  advice = "It is truncated or damaged, or was still being written when the job began: fetch or write " +
    "it again.",
): SheafError {
  const { path, compression } = file;
  // An archive, and a file in one, are not compressed themselves.
  const action = compression === "none" ? `read ${path}` : `decompress ${path} as ${compression}`;
  // A library's message may end with a period.
  const reason = why.replace(/\.$/, "");
  return new SheafError("INPUT_CORRUPT", `Cannot ${action}: ${reason}. ${advice}`, {
    data: { file: file.path },
    cause,
  });
}

/**
 * The error for a bad record, which cannot be decoded. `what` names it ("line"), `why` completes
 * the sentence, and `advice` is a sentence of its own.
 */
export function recordInvalid(
  file: InputFile,
  what: string,
  offset: number,
  why: string,
  advice: string,
): SheafError {
  return new SheafError(
    "RECORD_INVALID",
    `Cannot read the ${what} at byte ${offset} of ${file.path}: ${why}. ${advice}`,
    { data: { file: file.path, offset } },
  );
}

/**
 * The error for a record above the size limit. `option` is the option of the format that raises the
 * limit.
 */
export function recordTooLarge(
  file: InputFile,
  what: string,
  offset: number,
  bytesMax: number,
  option: string,
): SheafError {
  const canBeRaised = bytesMax < RECORD_BYTES_LIMIT;
  const most = sizeInWords(RECORD_BYTES_LIMIT);
  const advice = canBeRaised
    ? `. If that is expected, raise the limit with ${option}, to ${most} at the most.`
    : ", the maximum record size.";
  // A binary file may look like one long line.
  const check = `${canBeRaised ? "If not, check" : "Check"} that the file is text whose lines end with LF.`;
  const more: Readonly<Record<string, string>> = {
    line: ` ${check}`,
    file: " Larger files are read in pieces, with text(), ndjson() or fixedRecords().",
  };
  return new SheafError(
    "RECORD_TOO_LARGE",
    `Cannot read the ${what} at byte ${offset} of ${file.path}: it is longer than ` +
      `${exactSizeInWords(bytesMax)}${advice}${more[what] ?? ""}`,
    { data: { file: file.path, offset, bytesMax } },
  );
}

/** "permission denied (EACCES)". */
function reasonOf(thrown: unknown): string {
  const code = systemCodeOf(thrown);
  if (code === undefined) return messageOf(thrown);
  const errno = (thrown as NodeJS.ErrnoException).errno;
  const words = errno === undefined ? undefined : getSystemErrorMap().get(errno)?.[1];
  return `${words ?? messageOf(thrown)} (${code})`;
}
