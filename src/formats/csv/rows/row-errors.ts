/** The errors for bad rows, with the line and the byte at which an editor shows them. */

import { SheafError } from "../../../base/error.ts";
import { exactSizeInWords } from "../../../base/wording/size.ts";
import type { BlockReader } from "../../../files/read/block-reader.ts";
import type { CsvLayout } from "../layout/csv-layout.ts";
import { escapeAdvice, type RowFault } from "./row-fault.ts";

export interface BadRow {
  readonly bytes: BlockReader;
  readonly layout: CsvLayout;
  /** The row is at [start, end) in the block. */
  readonly start: number;
  readonly end: number;
  /** Its `Position.offset`. */
  readonly offset: number;
  /** Its first line, from 1; undefined if counting would take too long. */
  readonly line: number | undefined;
}

export function invalidRow(row: BadRow, { why, advice }: RowFault): SheafError {
  const { path } = row.bytes.segment!.file;
  const message = `Cannot read the row ${placeOf(row, row.start)} of ${path}: ${why}. ${advice}`;
  return new SheafError("RECORD_INVALID", message, { data: { file: path, offset: row.offset } });
}

/** The error for a row with a quote that is not closed; `quote` is its index in the block. */
export function unclosedQuote(row: BadRow, quote: number): SheafError {
  const { buffer, atFileEnd } = row.bytes;
  const { grammar } = row.layout;
  const where = atFileEnd
    ? "before the file ends"
    : `within ${exactSizeInWords(grammar.rowBytesMax)}`;
  return invalidRow(row, {
    why: `the quote that opens ${placeOf(row, quote)} is not closed ${where}`,
    advice:
      escapeAdvice(buffer.toString("latin1", quote, Math.max(quote, row.end)), grammar) ??
      "Close it, double any quote inside quotes, or disable quoting: " + "csv({ quote: false }).",
  });
}

/** `in line 8 (byte 147)`, for an index in the block. */
function placeOf({ bytes, layout, start, line }: BadRow, index: number): string {
  const byte = bytes.offset + index - bytes.start;
  if (line === undefined) return `at byte ${byte}`;
  let lines = 0;
  for (let at = start; at < index; at++) if (bytes.buffer[at] === layout.grammar.lineEnd) lines++;
  // In a converted file, offsets are not those of the stored bytes.
  return `in line ${line + lines}${layout.encoding.isConverted ? "" : ` (byte ${byte})`}`;
}
