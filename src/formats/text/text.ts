/**
 * `text()`: one record for each line. The readers of lines are in `lines/`.
 */

import { checkArity } from "../../api/arity.ts";
import { byteCount, checkNames, flag, oneOf, pattern } from "../../api/format-options.ts";
import type { InputFormat, Position } from "../../api/input.ts";
import type { ByteView } from "../../base/bytes/byte-view.ts";
import { LINE_BYTES_MAX } from "../../base/limits.ts";
import { encodingAdvice } from "../../files/encodings/encoding-advice.ts";
import { inspectEncoding } from "../../files/encodings/encoding-mismatch.ts";
import { encodingOption, type TextEncoding } from "../../files/encodings/text-encoding.ts";
import { READING } from "../../files/read/open-source.ts";
import { LineViewReader } from "./lines/line-view-reader.ts";
import { TextReader } from "./lines/text-reader.ts";
import { RecordText, RecordView, TextRecordReader } from "./lines/text-record-reader.ts";
import { recordEnds } from "./record-ends-options.ts";

/** Options of `text()` for lines as strings. */
export interface TextOptions {
  readonly as?: "string";
  /**
   * The encoding of the files. By default they are UTF-8, or UTF-16 if their first bytes show that.
   */
  readonly encoding?: TextEncoding;
  /**
   * What to do with a line that is not valid in its encoding: `"error"` (the default) makes it a
   * bad record, `"replace"` replaces invalid bytes with U+FFFD.
   */
  readonly invalid?: "error" | "replace";
  /**
   * Whether only LF ends a line, so that a CR before it and a byte order mark are part of the line,
   * as for `sort` and `grep`; false by default.
   */
  readonly exact?: boolean;
  /** Read only the lines (or records) in which this pattern is found. See {@link text}. */
  readonly matching?: RegExp;
  /**
   * What ends a record, instead of a line end: `"\n\n"` for paragraphs, `"\0"` for the output of
   * `find -print0`. See {@link text}.
   */
  readonly delimiter?: string;
  /**
   * A record begins with each line in which this pattern is found, and has all lines up to the next
   * one: `/^\d{4}-\d\d-\d\d/` for a log with stack traces. See {@link text}.
   */
  readonly firstLine?: RegExp;
  /**
   * The maximum length of a line (or record) in bytes, without its ending; 16 MB by default, at
   * most 256 MB.
   */
  readonly lineBytesMax?: number;
}

/** Options of `text()` for lines as views of bytes. */
export interface TextBytesOptions {
  readonly as: "bytes";
  /**
   * Whether only LF ends a line, so that a CR before it and a byte order mark are part of the line,
   * as for `sort` and `grep`; false by default.
   */
  readonly exact?: boolean;
  /**
   * Read only the lines (or records) in which this pattern is found, after decoding them as UTF-8.
   * See {@link text}.
   */
  readonly matching?: RegExp;
  /**
   * What ends a record, instead of a line end: `"\n\n"` for paragraphs, `"\0"` for the output of
   * `find -print0`. See {@link text}.
   */
  readonly delimiter?: string;
  /**
   * A record begins with each line in which this pattern is found, and has all lines up to the next
   * one: `/^\d{4}-\d\d-\d\d/` for a log with stack traces. See {@link text}.
   */
  readonly firstLine?: RegExp;
  /**
   * The maximum length of a line (or record) in bytes, without its ending; 16 MB by default, at
   * most 256 MB.
   */
  readonly lineBytesMax?: number;
}

/**
 * Reads text: one record for each line. The key is the position of the line, and the value its
 * text.
 *
 * A line ends with LF or CRLF, which are not part of the value; the last line may have no line
 * ending. If the first 64 KiB of a file have CRs and no LF, as old Macs and Excel for Mac write
 * text, each CR ends a line too. A UTF-8 byte order mark at the start of a file is not part of the
 * first line, unless the encoding is latin1. Lines in UTF-16 are returned as UTF-8. With `exact`,
 * only LF ends a line, and all other bytes are part of it.
 *
 * The content of a file decides how it is read, not its name. Compressed files are decompressed
 * (gzip, zstd, bzip2, xz, lz4, snappy, brotli), and a tar or zip archive is read as the files in
 * it. Such a file is one map task; others may be cut into splits of any size. The job fails on a
 * file that holds no text, such as a PDF document, because its lines would be meaningless.
 *
 * With `as: "bytes"` the value is a {@link ByteView} of the line's bytes, which saves the time to
 * decode them. Any byte is allowed. The view is valid only during the call of `map`.
 *
 * With `matching`, `map` gets only the lines for which `matching.test(line)` is true. Each line is
 * searched from its beginning. With the flag `y`, a match must begin there. The option is several
 * times faster than a test in `map` if every match contains a literal string, as for
 * `/ERROR|FATAL/` and `/status=5\d\d/`. Lines that cannot be decoded are bad records, because it is
 * unknown whether they match.
 *
 * Records need not be lines. With `delimiter`, a record ends where this text is; an LF in it stands
 * for CRLF too. With `firstLine`, a record begins with each line in which the pattern is found, and
 * has all lines up to the next one: a log entry with its stack trace, a message in an mbox file
 * (`/^From /`), a sequence in FASTA (`/^>/`). The lines before the first match are a record, too.
 * Line ends within a record are returned as LF, unless it is read as bytes. `matching` and
 * `lineBytesMax` then apply to whole records. With `exact`, nothing is left out or changed but the
 * delimiter.
 *
 * The lines of a WARC file are cut into splits between its records, so that a job may remember the
 * header of a record while it reads the content.
 *
 * If your function keeps a line after its call, up to 64 KiB of the text around the line may stay
 * in memory too.
 *
 * Bad records: `RECORD_INVALID` for a line that is not valid in its encoding, `RECORD_TOO_LARGE`
 * for a line longer than `lineBytesMax`.
 *
 * @throws SheafError `JOB_INVALID` for unknown or invalid options, and for mutually exclusive
 * options.
 * @example
 * ```ts
 * import { defineJob, int, string, sum, text } from "sheaf";
 *
 * export default defineJob({
 *   input: text({ encoding: "latin1" }),
 *   intermediate: { key: string(), value: int() },
 *   map(_position, line, emit) {
 *     for (const word of line.split(" ")) emit(word, 1);
 *   },
 *   reduce: sum,
 * });
 * ```
 */
export function text(options?: TextOptions): InputFormat<Position, string>;
export function text(options: TextBytesOptions): InputFormat<Position, ByteView>;
export function text(
  options: TextOptions | TextBytesOptions = {},
): InputFormat<Position, string> | InputFormat<Position, ByteView> {
  checkArity("text()", arguments, 1);
  const lineBytesMax = byteCount("text()", "lineBytesMax", options.lineBytesMax, LINE_BYTES_MAX);
  const exact = flag("text()", "exact", options.exact);
  const matching = pattern("text()", "matching", options.matching);
  const common = { exact, matching, lineBytesMax, limitOption: "text({ lineBytesMax })" };
  const names = ["as", "exact", "matching", "delimiter", "firstLine", "lineBytesMax"];
  const format = { splittable: true, picks: matching !== undefined };
  if (oneOf("text()", "as", options.as, ["string", "bytes"]) === "bytes") {
    checkNames('text({ as: "bytes" })', options, names);
    const settings = { ...common, invalid: "replace", invalidAdvice: "" } as const;
    const ends = recordEnds("text()", options, exact, undefined);
    return {
      ...format,
      name: 'text({ as: "bytes" })',
      mayGrow: () => true,
      open: (split) =>
        ends === undefined
          ? new LineViewReader(split, settings, READING)
          : new TextRecordReader(split, settings, ends(), new RecordView(), READING),
    };
  }
  checkNames("text()", options, [...names, "encoding", "invalid"]);
  const { encoding, invalid } = options as TextOptions;
  const settings = {
    ...common,
    encoding: encodingOption("text()", encoding),
    invalid: oneOf("text()", "invalid", invalid, ["error", "replace"]),
    invalidAdvice: (lines: Buffer) => encodingAdvice("text", lines),
  };
  const ends = recordEnds("text()", options, exact, settings.encoding);
  return {
    ...format,
    ...inspectEncoding(settings.encoding),
    name: "text()",
    guarantee: "string",
    mayGrow: () => true,
    open: (split) =>
      ends === undefined
        ? new TextReader(split, settings, READING)
        : new TextRecordReader(split, settings, ends(), new RecordText(), READING),
  };
}
