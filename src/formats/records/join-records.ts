/**
 * Joins the parts of a dataset's output into one file. The process that joins them has not seen the
 * records, and so does not know the header of a CSV. So each such part begins with the size of its
 * header.
 */

import { joinFramed, readPart } from "../../files/commit/one-file/join-parts.ts";
import type { JoinParts } from "../../files/commit/one-file/output-file.ts";
import { JSON_FRAME } from "../json/json-output.ts";
import type { Destination } from "./destination.ts";

/** The size of a header is written with this many decimal digits. */
export const SIZE_DIGITS = 10;
const TERMINAL_COLUMNS = 120;

/** Whether each part begins with the size of its header. */
export function hasSizedHead({ format, isOneFile }: Destination): boolean {
  return isOneFile && (format === "csv" || format === "tsv" || format === "piped");
}

/** `columns` is the width of the terminal, for a table. */
export function joinRecords(destination: Destination, columns = TERMINAL_COLUMNS): JoinParts {
  const rewrites = /^(table|xlsx|arrows)$/.test(destination.format) || hasSizedHead(destination);
  return Object.assign(joinOf(destination, columns), { rewrites });
}

function joinOf(destination: Destination, columns: number): JoinParts {
  const { format, style } = destination;
  const compression = style?.gzip === true ? "gzip" : "none";
  if (format === "table") {
    return async function* (parts) {
      yield* (await import("./terminal-table.ts")).joinTable(parts, columns);
    };
  }
  if (format === "xlsx") {
    return async function* (parts) {
      yield* (await import("../xlsx/xlsx-records.ts")).joinXlsx(parts);
    };
  }
  if (format === "arrow" || format === "arrows") {
    return async function* (parts) {
      yield* (await import("../arrow/arrow-records.ts")).joinArrow(parts, format === "arrows");
    };
  }
  if (format === "parquet") {
    return async function* (parts) {
      const { joinParquet } = await import("../parquet/write/join-parquet.ts");
      yield* joinParquet(
        parts.map((part) => ({ ...part, read: (start, end) => readPart(part, start, end) })),
      );
    };
  }
  if (!hasSizedHead(destination)) {
    return joinFramed(format === "json" ? JSON_FRAME : undefined, compression);
  }
  return async function* (parts) {
    let digits = "";
    for await (const block of readPart(parts[0]!, 0, SIZE_DIGITS))
      digits += Buffer.from(block).toString();
    for (const [index, { path, bytes, records }] of parts.entries()) {
      if (index > 0 && records === 0) continue;
      yield* readPart({ path, bytes }, SIZE_DIGITS + (index === 0 ? 0 : Number(digits)), bytes);
    }
  };
}
