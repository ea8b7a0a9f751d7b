/**
 * Writes the records of a dataset as a workbook with one sheet. Strings are inline, so that memory
 * does not grow with the rows, and no string ever becomes a formula.
 *
 * A row is encoded as one line, in which NUL stands for its number. The parts of an output that is
 * one file consist of such lines, after that of the header, because only their join can number
 * them.
 */

import { StringDecoder } from "node:string_decoder";
import { ByteWriter } from "../../base/bytes/bytes.ts";
import { jobInvalid } from "../../base/error.ts";
import { nanosOf } from "../../base/fine-date.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import { readPart } from "../../files/commit/one-file/join-parts.ts";
import type { StoredPart } from "../../files/commit/one-file/output-file.ts";
import { DAY_MS } from "../../types/times.ts";
import type { RecordEncoder } from "../records/record-encoder.ts";
import { kindOf, rowOf, unwritable } from "../records/record-values.ts";
import { plainText } from "../records/text-encoders.ts";
import { rowValues } from "../rows/make-row.ts";
import { STYLES, tooManyRows, WorkbookWriter } from "./workbook-writer.ts";
import {
  CELL_CHARS_MAX,
  columnLetters,
  EPOCH_SERIAL,
  MARCH_1900_SERIAL,
  SHEET_COLUMNS_MAX,
  SHEET_DIGITS,
  SHEET_ROWS_MAX,
} from "./xlsx-settings.ts";

/** What XML reserves or cannot hold, and an underscore that would begin an escape. */
const SPECIAL = /[&<>\p{Cc}\p{Cs}\ufffe\uffff]|_(?=x[\dA-Fa-f]{4})/gu;
const ENTITIES: Readonly<Record<string, string>> = {
  ...{ "&": "&amp;", "<": "&lt;", ">": "&gt;" },
  ...{ "\n": "&#10;", "\r": "&#13;", "\t": "&#9;" },
};
/** The dates of a spreadsheet end here. */
const YEAR_10000_MS = Date.UTC(10_000, 0);

export function xlsxEncoder(names: readonly string[], isOneFile: boolean): RecordEncoder<string> {
  if (names.length > SHEET_COLUMNS_MAX) {
    const most = withCommas(SHEET_COLUMNS_MAX);
    throw jobInvalid(`Cannot write more than ${most} columns to a workbook. Write CSV or Parquet.`);
  }
  const starts = names.map((_, index) => `<c r="${columnLetters(index)}\0"`);
  const valuesOf = rowValues(names);
  const header = names.map((name, i) => `${starts[i]} s="${STYLES.bold}"${textCell(name, name)}`);
  return {
    frame: isOneFile ? { head: `${header.join("")}\n` } : undefined,
    encode(record) {
      const values = valuesOf(rowOf(record));
      let line = "";
      for (const [index, value] of values.entries())
        if (value !== undefined && value !== null)
          line += starts[index] + cellOf(value, names[index]!);
      return line;
    },
    open() {
      if (isOneFile) {
        let rows = 1;
        return {
          append(part, line) {
            if (++rows > SHEET_ROWS_MAX) throw tooManyRows();
            const bytes = Buffer.from(`${line}\n`);
            part.writeBytes(bytes, 0, bytes.length);
          },
        };
      }
      const writer = new WorkbookWriter(header.join(""));
      return { append: (part, line) => writer.add(part, line), finish: (to) => writer.finish(to) };
    },
  };
}

export async function* joinXlsx(parts: readonly StoredPart[]): AsyncGenerator<Uint8Array> {
  if (parts.reduce((sum, { records }) => sum + records, 1) > SHEET_ROWS_MAX) throw tooManyRows();
  const out = new ByteWriter();
  let writer: WorkbookWriter | undefined;
  for (const part of parts) {
    const decoder = new StringDecoder();
    let [rest, isHeader] = ["", true];
    for await (const block of readPart(part, 0, part.bytes)) {
      const lines = (rest + decoder.write(block)).split("\n");
      rest = lines.pop()!;
      for (const line of lines) {
        if (isHeader) writer ??= new WorkbookWriter(line);
        else writer!.add(out, line);
        isHeader = false;
      }
      yield out.written();
      out.position = 0;
    }
  }
  writer!.finish(out);
  yield out.written();
}

/** The rest of a cell's XML. A value that a spreadsheet would change is written as text. */
function cellOf(value: unknown, field: string): string {
  const kind = kindOf(value, field);
  if (kind === "boolean") return ` t="b"><v>${Number(value)}</v></c>`;
  if (kind === "float" && Number.isFinite(value)) return `><v>${value}</v></c>`;
  if (kind === "int" || kind === "bigint" || kind === "decimal") {
    const digits = String(value)
      .replace(/\.(\d*?)0*$/, "$1")
      .replace(/^-?0*/, "");
    if (digits.length <= SHEET_DIGITS) return `><v>${value}</v></c>`;
  } else if (value instanceof Date && nanosOf(value) === 0 && value.getTime() < YEAR_10000_MS) {
    const serial = value.getTime() / DAY_MS + EPOCH_SERIAL;
    const style = Number.isInteger(serial) ? STYLES.day : STYLES.time;
    if (serial >= MARCH_1900_SERIAL) return ` s="${style}"><v>${serial}</v></c>`;
  }
  return textCell(plainText(value, field), field);
}

function textCell(text: string, field: string): string {
  if (text.length > CELL_CHARS_MAX) {
    const most = `a cell of a workbook holds at most ${withCommas(CELL_CHARS_MAX)} characters`;
    throw unwritable(text, field, `${most}. Shorten it with map(), or write CSV or Parquet.`);
  }
  const escaped = text.replace(SPECIAL, (it) => {
    return ENTITIES[it] ?? `_x${it.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0")}_`;
  });
  return ` t="inlineStr"><is><t xml:space="preserve">${escaped}</t></is></c>`;
}
