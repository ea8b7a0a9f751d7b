/**
 * Collects the records that an attempt has skipped, and writes them to an NDJSON file in `_bad/` of
 * the output: one line per record, with its origin and its error. Up to a total size limit, the
 * records are stored whole, so that the user can correct them and run them again.
 */

import { isUtf8 } from "node:buffer";
import { writeFileSync } from "node:fs";
import { jsonText } from "../../api/json/json-text.ts";
import type { BadRecord, RecordOrigin } from "../../api/results/failure.ts";
import { BAD_RECORDS_BYTES_MAX } from "../../base/limits.ts";
import { outputError } from "./output-error.ts";

/** Collects the bad records of an attempt. */
export class BadRecords {
  readonly list: BadRecord[] = [];
  readonly #task: Pick<BadRecord, "phase" | "task">;
  #roomBytes = BAD_RECORDS_BYTES_MAX;

  constructor({ phase, task }: Pick<BadRecord, "phase" | "task">) {
    this.#task = { phase, task };
  }

  /**
   * Adds a record. `contentOf` returns its bytes, or undefined if there are more than `bytesMax`.
   */
  add(
    { ordinal, file, offset, excerpt }: RecordOrigin,
    error: string,
    contentOf: (bytesMax: number) => Uint8Array | undefined,
  ): void {
    const content = undefinedOnError(() => contentOf(this.#roomBytes));
    this.#roomBytes -= content?.length ?? 0;
    this.list.push({ ...this.#task, ordinal, file, offset, excerpt, content, error });
  }
}

/** The job's code may have produced a value that cannot be written as JSON. */
function undefinedOnError<T>(call: () => T): T | undefined {
  try {
    return call();
  } catch {
    return undefined;
  }
}

/**
 * Writes the bad records of an attempt; if there are none, it writes no file. The job limits their
 * number, and `BAD_RECORDS_BYTES_MAX` limits their size.
 *
 * @throws SheafError `OUTPUT_FAILED` or `NO_SPACE`.
 */
export function writeBadRecords(path: string, records: readonly BadRecord[]): void {
  if (records.length === 0) return;
  const lines = records.map(({ phase, task, file, offset, error, ...what }) =>
    jsonText({ phase, task, file, offset, ...recordFields(what), error }),
  );
  try {
    writeFileSync(path, `${lines.join("\n")}\n`);
  } catch (error) {
    throw outputError("write", path, error);
  }
}

/**
 * A record in UTF-8 is written as `record`. Any other record is written as `base64` and `excerpt`.
 * A record whose content was not stored has only `excerpt`.
 */
function recordFields({ content, excerpt }: Pick<BadRecord, "content" | "excerpt">): object {
  if (content === undefined) return { excerpt };
  const bytes = Buffer.from(content.buffer, content.byteOffset, content.byteLength);
  return isUtf8(bytes)
    ? { record: bytes.toString("utf8") }
    : { excerpt, base64: bytes.toString("base64") };
}
