/** Reads texts with `csv()`, for its tests. */

import type { Schema } from "../../src/api/params.ts";
import { zeroTaskCounters } from "../../src/api/results/counters.ts";
import { SheafError } from "../../src/base/error.ts";
import { csvSettings } from "../../src/formats/csv/csv-options.ts";
import type { CsvOptions } from "../../src/formats/csv/csv-types.ts";
import { describeCsv } from "../../src/formats/csv/layout/describe-csv.ts";
import { CsvReader } from "../../src/formats/csv/rows/csv-reader.ts";
import { rowSchema } from "../../src/formats/csv/rows/schema-rows.ts";
import { inputFile, readingOf, splitOf } from "./input-bytes.ts";

/** Options that the compiler has not checked. */
export type AnyCsvOptions = CsvOptions & { readonly columns?: unknown };

export interface CsvContent {
  /** The properties of the file that `csv()` has found. */
  readonly facts: string;
  readonly rows: readonly unknown[];
  /** The messages of bad records. */
  readonly errors: readonly string[];
  /** The counters of lines that are not 0; absent if all are. */
  readonly counts?: Readonly<Record<string, number>>;
}

/** `csv()` remembers the first lines of files by path, so each test file needs its own path. */
let files = 0;

/** Reads a file with this content, called `a.csv`, in one piece. */
export async function readCsv(
  content: string | Uint8Array,
  options: AnyCsvOptions = {},
  schema?: Schema<unknown, unknown>,
): Promise<CsvContent> {
  const bytes = Buffer.from(content);
  files++;
  const file = inputFile(bytes.length, { path: `/data/${files}/a.csv`, name: "a.csv" });
  const reading = readingOf(bytes, 1024 * 1024);
  const settings = csvSettings(options, schema && rowSchema(schema));
  const facts = (await describeCsv(file, () => bytes, settings)).slice("a.csv: ".length);
  const counters = zeroTaskCounters();
  const reader = new CsvReader(splitOf(file), settings, reading, counters);
  const rows: unknown[] = [];
  const errors: string[] = [];
  do {
    for (;;) {
      try {
        if (!reader.next()) break;
        rows.push(reader.value);
      } catch (error) {
        if (!(error instanceof SheafError)) throw error;
        errors.push(error.message.replace(/\/data\/\d+\//, ""));
      }
    }
  } while (await reader.fill());
  reader.close();
  const counts = Object.entries(counters).filter(([, count]) => count > 0);
  return { facts, rows, errors, ...(counts.length > 0 && { counts: Object.fromEntries(counts) }) };
}

/** The message of the error for a refused file. */
export async function refusalOf(
  content: string | Uint8Array,
  options: AnyCsvOptions = {},
): Promise<string> {
  try {
    const { facts, rows } = await readCsv(content, options);
    throw new Error(`The file was read: ${facts}; ${JSON.stringify(rows)}`);
  } catch (error) {
    if (!(error instanceof SheafError)) throw error;
    return error.message.replace(/\/data\/\d+\//, "");
  }
}
