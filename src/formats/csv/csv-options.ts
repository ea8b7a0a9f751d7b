/**
 * Checks the options of `csv()`. Options that are not given are detected from the head of each
 * file.
 */

import { isRegExp } from "node:util/types";
import { byteCount, checkNames, oneOf, timeZoneOption } from "../../api/format-options.ts";
import { jobInvalid, type SheafError } from "../../base/error.ts";
import { show } from "../../base/wording/show.ts";
import { encodingOption } from "../../files/encodings/text-encoding.ts";
import { NO, type Spelling, YES } from "./cells/cell-values.ts";
import { BLANK, CR, LF } from "./csv-grammar.ts";
import type { CsvOptions } from "./csv-types.ts";
import { wantedColumns } from "./layout/csv-columns.ts";
import type { CsvSettings } from "./layout/csv-layout.ts";
import type { RowSchema } from "./rows/schema-rows.ts";
import type { TableFormat } from "./unreadable-csv.ts";

/**
 * The default maximum length of a row. Longer rows are rare. A higher limit costs time, because the
 * reader may have to look ahead by this many bytes where a split begins.
 */
const ROW_BYTES_MAX = 2 * 1024 * 1024;
const OPTIONS = [
  "columns",
  "separator",
  "quote",
  "escape",
  "header",
  "rowNames",
  "ragged",
  "comment",
  "totals",
  "skip",
  "encoding",
  "decimal",
  "leadingZeros",
  "dates",
  "timeZone",
  "booleans",
  "empty",
  "rowBytesMax",
  "others",
  "keepText",
];
const DATE_ORDERS = { "dd/mm/yyyy": "dmy", "mm/dd/yyyy": "mdy", "yy/mm/dd": "ymd" } as const;

/** Checks the options. Throws `JOB_INVALID`. */
export function csvSettings(
  options: CsvOptions & { readonly columns?: unknown },
  schema?: RowSchema,
  format: TableFormat = "csv",
): CsvSettings {
  const [call, line] = [`${format}()`, format === "csv" ? "line" : "row"];
  checkNames(call, options, OPTIONS);
  const { columns, separator, quote, header, comment, skip, totals } = options;
  if (
    header !== undefined &&
    header !== "first" &&
    typeof header !== "boolean" &&
    !(Number.isInteger(header) && header > 0)
  ) {
    throw refused(
      call,
      "header",
      header,
      `it must be true, false, "first", or a 1-based ${line} number`,
    );
  }
  if (comment !== undefined && comment !== false && (typeof comment !== "string" || !comment)) {
    throw refused(call, "comment", comment, 'it must be a comment prefix, such as "#", or false');
  }
  if (skip !== undefined && skip !== false && !isRegExp(skip)) {
    throw refused(
      call,
      "skip",
      skip,
      "it must be a regular expression, such as /^Source:/, or false",
    );
  }
  const grammar = {
    separator: separator === "blanks" ? BLANK : characterOf(call, "separator", separator),
    isAligned: separator === "blanks",
    quote: quote === false ? -1 : characterOf(call, "quote", quote),
    escaping: options.escape === false ? -1 : characterOf(call, "escape", options.escape),
    rowBytesMax: byteCount(call, "rowBytesMax", options.rowBytesMax, ROW_BYTES_MAX),
  };
  if (grammar.separator !== undefined && grammar.separator === grammar.quote) {
    throw refused(call, "separator", separator, "it is the quote, too");
  }
  return {
    columns: columns === undefined ? [] : wantedColumns(columns, call),
    hasOthers: flagOf(call, "others", options.others) === true || columns === undefined,
    keepsText: flagOf(call, "keepText", options.keepText) === true,
    schema,
    grammar,
    header,
    rowNames: flagOf(call, "rowNames", options.rowNames),
    isRagged: flagOf(call, "ragged", options.ragged) === true,
    comment,
    totals: totals === undefined ? undefined : oneOf(call, "totals", totals, ["skip", "keep"]),
    // With these flags, a test would depend on the one before.
    skip: skip && new RegExp(skip.source, skip.flags.replace(/[gy]/g, "")),
    encoding: encodingOf(call, options.encoding),
    spelling: {
      ...spellingOf(call, options),
      timeZone: timeZoneOption(call, options.timeZone),
      format,
    },
  };
}

function flagOf(call: string, name: string, value: boolean | undefined): boolean | undefined {
  if (value === undefined || typeof value === "boolean") return value;
  throw refused(call, name, value, "it must be true or false");
}

function spellingOf(
  call: string,
  { decimal, leadingZeros, dates, booleans, empty }: CsvOptions,
): Spelling {
  const [yes, no] = booleans ?? [];
  const areWords = [yes, no].every((word) => typeof word === "string" && word.trim() !== "");
  if (booleans !== undefined && (!areWords || booleans.length !== 2)) {
    throw refused(
      call,
      "booleans",
      booleans,
      'it must list the words for true and false, such as ["yes", "no"]',
    );
  }
  if (
    empty !== undefined &&
    !(Array.isArray(empty) && empty.every((text) => typeof text === "string"))
  ) {
    throw refused(call, "empty", empty, 'it must be an array of strings, such as ["-", "n/a"]');
  }
  return {
    decimal: decimal && oneOf(call, "decimal", decimal, [".", ","]),
    refusesCodes: flagOf(call, "leadingZeros", leadingZeros) === false,
    dates:
      dates && DATE_ORDERS[oneOf(call, "dates", dates, ["dd/mm/yyyy", "mm/dd/yyyy", "yy/mm/dd"])],
    yes: yes === undefined ? YES : new Set([yes.trim().toLowerCase()]),
    no: no === undefined ? NO : new Set([no.trim().toLowerCase()]),
    empty: empty && new Set(empty),
    quotesTexts: false,
  };
}

/**
 * The code of an ASCII character. It is the same byte in every encoding that is read without
 * conversion.
 */
function characterOf(call: string, name: string, value: string | undefined): number | undefined {
  if (value === undefined) return undefined;
  const code = typeof value === "string" && value.length === 1 ? value.charCodeAt(0) : -1;
  if (code >= 0 && code < 0x80 && code !== LF && code !== CR) return code;
  throw refused(call, name, value, 'it must be one ASCII character, such as ";" or "\\t"');
}

/** `csv()` reads "latin1" as browsers do, not byte for byte as `text()` does. */
function encodingOf(call: string, label: string | undefined): string | undefined {
  const encoding = encodingOption(call, label);
  return encoding === "latin1" ? "windows-1252" : encoding;
}

function refused(call: string, name: string, value: unknown, what: string): SheafError {
  return jobInvalid(`${call} cannot take ${name} ${show(value)}: ${what}.`);
}
