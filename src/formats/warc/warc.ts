/**
 * `warc()`: web archives, as Common Crawl, wget and browsers' archivers write them.
 */

import { checkArity } from "../../api/arity.ts";
import { byteCount, checkNames } from "../../api/format-options.ts";
import type { InputFormat, Position } from "../../api/input.ts";
import { jobInvalid } from "../../base/error.ts";
import { FILE_BYTES_MAX } from "../../base/limits.ts";
import { show } from "../../base/wording/show.ts";
import { READING } from "../../files/read/open-source.ts";
import { WarcReader } from "./warc-reader.ts";
import type { WarcRecord } from "./warc-record.ts";

/** Options of `warc()`. */
export interface WarcOptions {
  /**
   * Read only records of these types, such as `["response"]`; all types by default. Other records
   * are skipped without being held in memory.
   */
  readonly types?: readonly string[];
  /**
   * The maximum size of a record in bytes, headers included; 64 MB by default, at most 256 MB. It
   * also limits the decompressed content of a page.
   */
  readonly recordBytesMax?: number;
}

/**
 * Reads web archives in WARC format: one record for each record of the archive. The key is the
 * position of the record, and the value a {@link WarcRecord}. Reads the WARC, WET and WAT files of
 * Common Crawl, what `wget --warc-file` writes, and others, compressed or not.
 *
 * An uncompressed file is cut into splits; a compressed one is read by one map task, and a crawl
 * has many files.
 *
 * Bad records: `RECORD_INVALID` for a record without a valid header, for one of any type that is
 * truncated at the end of its file, and for a damaged body whose `bytes` or `text` the job reads;
 * `RECORD_TOO_LARGE` for one longer than `recordBytesMax`.
 *
 * @throws SheafError `JOB_INVALID` for unknown or invalid options.
 * @example
 * ```ts
 * import { defineJob, int, string, sum, warc } from "sheaf";
 *
 * // How many pages of each host are gone.
 * export default defineJob({
 *   input: warc({ types: ["response"] }),
 *   intermediate: { key: string(), value: int() },
 *   map(_position, page, emit) {
 *     if (page.status === 404) emit(new URL(page.url).hostname, 1);
 *   },
 *   combine: sum,
 *   reduce: sum,
 * });
 * ```
 */
export function warc(options: WarcOptions = {}): InputFormat<Position, WarcRecord> {
  checkArity("warc()", arguments, 1);
  checkNames("warc()", options, ["types", "recordBytesMax"]);
  const { types } = options;
  const recordBytesMax = byteCount(
    "warc()",
    "recordBytesMax",
    options.recordBytesMax,
    FILE_BYTES_MAX,
  );
  if (types !== undefined && !isListOfTexts(types)) {
    throw jobInvalid(
      `warc() cannot take types ${show(types)}: it must be an array such as ["response"].`,
    );
  }
  const settings = { types: types && new Set(types), recordBytesMax };
  return {
    name: "warc()",
    splittable: true,
    open: (split) => new WarcReader(split, settings, READING),
  };
}

function isListOfTexts(value: unknown): boolean {
  return (
    Array.isArray(value) && value.length > 0 && value.every((type) => typeof type === "string")
  );
}
