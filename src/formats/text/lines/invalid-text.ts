/** The error for a record that is not valid text. */

import type { Compression, InputFile } from "../../../api/input.ts";
import type { SheafError } from "../../../base/error.ts";
import { invalidUtf8At } from "../../../files/encodings/decode-text.ts";
import { utf16Advice } from "../../../files/encodings/utf16-advice.ts";
import { recordInvalid } from "../../../files/input-error.ts";

interface InvalidRecord {
  readonly file: InputFile;
  /** "line" or "record". */
  readonly what: string;
  readonly text: Buffer;
  /** The offset as the job sees it: 0 for a file's first record. */
  readonly offset: number;
  /** The real offset in the file, which counts a byte order mark. */
  readonly byteOffset: number;
  /** The encoding in which it is not valid. */
  readonly encoding: string;
  readonly advice: string;
}

export function invalidText(invalid: InvalidRecord): SheafError {
  const { file, what, text, offset, byteOffset, encoding, advice } = invalid;
  const format = byteOffset === 0 ? utf16Advice(text) : undefined;
  return recordInvalid(
    file,
    what,
    offset,
    `it is not valid ${encoding === "UTF-8" ? firstInvalid(text, byteOffset) : encoding}`,
    format === undefined ? damageAdvice(file) + advice : `The file looks like ${format}.`,
  );
}

/** "UTF-8 (0xE9 at byte 11)". */
function firstInvalid(text: Buffer, byteOffset: number): string {
  const at = invalidUtf8At(text);
  const byte = `0x${text[at]!.toString(16).toUpperCase().padStart(2, "0")}`;
  return `UTF-8 (${byte} at byte ${byteOffset + at})`;
}

/** Compressions with a command-line program of the same name, which checks a file with `-t`. */
const PROGRAMS: readonly Compression[] = ["gzip", "zstd", "bzip2", "xz", "lz4", "brotli"];

/** A damaged compressed file may give invalid lines long before its checksum is read. */
function damageAdvice({ compression }: InputFile): string {
  if (compression === "none") return "";
  const hasProgram = PROGRAMS.includes(compression);
  return `The file may be damaged${hasProgram ? `: check it with ${compression} -t` : ""}. `;
}
