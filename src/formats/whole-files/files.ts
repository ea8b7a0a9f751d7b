/**
 * `files()`: whole files, one record for each, keyed by its name.
 */

import { checkArity } from "../../api/arity.ts";
import { byteCount, checkNames, flag, oneOf } from "../../api/format-options.ts";
import type { InputFormat } from "../../api/input.ts";
import { FILE_BYTES_MAX } from "../../base/limits.ts";
import { inspectEncoding } from "../../files/encodings/encoding-mismatch.ts";
import { encodingOption, type TextEncoding } from "../../files/encodings/text-encoding.ts";
import { READING } from "../../files/read/open-source.ts";
import { TextOfFile } from "./file-text.ts";
import { BytesOfFile, WholeFileReader } from "./whole-file-reader.ts";

/** Options of `files()` for files as text. */
export interface FilesOptions {
  readonly as?: "string";
  /**
   * The encoding of the files. The default is UTF-8, unless a file declares another encoding; see
   * {@link files}.
   */
  readonly encoding?: TextEncoding;
  /**
   * What to do with a file that is not valid in its encoding: `"error"` (the default) makes it a
   * bad record, `"replace"` replaces invalid bytes with U+FFFD.
   */
  readonly invalid?: "error" | "replace";
  /** The maximum size of a file in bytes, after decompression; 64 MB by default, at most 256 MB. */
  readonly fileBytesMax?: number;
}

/** Options of `files()` for files as bytes. */
export interface FilesBytesOptions {
  readonly as: "bytes";
  /**
   * Whether all compressed files are decompressed, and archives are read as the files in them;
   * false by default. See {@link files}.
   */
  readonly unpack?: boolean;
  /** The maximum size of a file in bytes, after decompression; 64 MB by default, at most 256 MB. */
  readonly fileBytesMax?: number;
}

/**
 * Reads whole files: one record for each file, empty ones included. The key is the file's path
 * relative to the input folder, with forward slashes, or its base name if the input is the file
 * itself; see `Position.path`.
 *
 * The value is the content of the file: by default a string, without a UTF-8 byte order mark at its
 * start, unless the encoding is latin1; with `as: "bytes"` a new `Uint8Array`, which the job may
 * keep.
 *
 * Without `encoding`, a file in UTF-16 is recognized, and an HTML or XML page that is not valid
 * UTF-8 is read in its declared encoding, which is found as browsers do: by `<meta charset>`,
 * `<meta http-equiv>` or the XML declaration.
 *
 * Compressed files are decompressed, whatever their names, and a tar or zip archive is read as the
 * files in it. With `as: "bytes"` only files named `.gz` or `.zst` are decompressed, and the job
 * gets all others as they are stored, unless `unpack` is true. A map task may read several small
 * files.
 *
 * Bad records: `RECORD_INVALID` for a file that is not valid UTF-8, `RECORD_TOO_LARGE` for one
 * larger than `fileBytesMax`.
 *
 * @throws SheafError `JOB_INVALID` for unknown or invalid options, and for mutually exclusive
 * options.
 * @example
 * ```ts
 * import { defineJob, files, identity, string } from "sheaf";
 *
 * // For each link target, the HTML files that link to it.
 * export default defineJob({
 *   input: files(),
 *   intermediate: { key: string(), value: string() },
 *   map(path, html, emit) {
 *     for (const [, href = ""] of html.matchAll(/href="(.*?)"/g)) emit(href, path);
 *   },
 *   reduce: identity,
 * });
 * ```
 */
export function files(options?: FilesOptions): InputFormat<string, string>;
export function files(options: FilesBytesOptions): InputFormat<string, Uint8Array>;
export function files(
  options: FilesOptions | FilesBytesOptions = {},
): InputFormat<string, string> | InputFormat<string, Uint8Array> {
  checkArity("files()", arguments, 1);
  const bytesMax = byteCount("files()", "fileBytesMax", options.fileBytesMax, FILE_BYTES_MAX);
  if (oneOf("files()", "as", options.as, ["string", "bytes"]) === "bytes") {
    checkNames('files({ as: "bytes" })', options, ["as", "unpack", "fileBytesMax"]);
    const unpacks = flag("files()", "unpack", (options as FilesBytesOptions).unpack);
    return {
      name: 'files({ as: "bytes" })',
      splittable: false,
      wholeFiles: true,
      ...(unpacks ? { takesAny: true } : { takesStored: true }),
      open: (split) => new WholeFileReader(split, new BytesOfFile(), bytesMax, READING),
    };
  }
  checkNames("files()", options, ["as", "encoding", "invalid", "fileBytesMax"]);
  const { encoding, invalid } = options as FilesOptions;
  const named = encodingOption("files()", encoding);
  const onInvalid = oneOf("files()", "invalid", invalid, ["error", "replace"]);
  return {
    ...inspectEncoding(named),
    name: "files()",
    splittable: false,
    wholeFiles: true,
    open: (split) =>
      new WholeFileReader(split, new TextOfFile(named, onInvalid), bytesMax, READING),
  };
}
