/**
 * The column kinds of `parquetOutput()`: each has a Parquet type, and accepts certain values. The
 * kinds have the same names as in the input format `parquet()`.
 */

import { jsonText } from "../../../api/json/json-text.ts";
import { SheafError } from "../../../base/error.ts";
import { show } from "../../../base/wording/show.ts";

/** The values of each kind of column. */
export interface ParquetCells {
  string: string;
  /** A whole number, up to 2^53 - 1. */
  int: number;
  float: number;
  /** A whole number of 64 bits. */
  bigint: bigint;
  boolean: boolean;
  date: Date;
  bytes: Uint8Array;
  /** Anything that JSON can represent. */
  json: unknown;
}

/** The type of a column of `parquetOutput()`. */
export type ParquetOutputKind = keyof ParquetCells;

/** How a kind is stored. */
interface Storage {
  readonly type: "STRING" | "INT64" | "DOUBLE" | "BOOLEAN" | "TIMESTAMP" | "BYTE_ARRAY" | "JSON";
  readonly words: string;
  /**
   * The value as it is stored; undefined if the column cannot take it. It shares nothing with the
   * given value, which may change before the row group is written.
   */
  readonly store: (value: unknown) => unknown;
}

const INT64_MAX = 2n ** 63n - 1n;

export const STORAGE: Readonly<Record<ParquetOutputKind, Storage>> = {
  string: {
    type: "STRING",
    words: "text",
    store: (value) => storeIf(typeof value === "string", value),
  },
  int: {
    type: "INT64",
    words: "a whole number",
    store: (value) => storeIf(Number.isSafeInteger(value), value, () => BigInt(value as number)),
  },
  float: {
    type: "DOUBLE",
    words: "a number",
    store: (value) => storeIf(typeof value === "number", value),
  },
  bigint: {
    type: "INT64",
    words: "a bigint of 64 bits",
    store: (value) =>
      storeIf(typeof value === "bigint" && value <= INT64_MAX && value >= -INT64_MAX - 1n, value),
  },
  boolean: {
    type: "BOOLEAN",
    words: "true or false",
    store: (value) => storeIf(typeof value === "boolean", value),
  },
  date: {
    type: "TIMESTAMP",
    words: "a valid Date",
    store: (value) =>
      storeIf(value instanceof Date && !Number.isNaN(value.getTime()), value, () =>
        BigInt((value as Date).getTime()),
      ),
  },
  bytes: {
    type: "BYTE_ARRAY",
    words: "a Uint8Array",
    // A Buffer's slice() is no copy.
    store: (value) =>
      storeIf(value instanceof Uint8Array, value, () => new Uint8Array(value as Uint8Array)),
  },
  json: { type: "JSON", words: "a value for JSON", store: (value) => JSON.parse(jsonText(value)) },
};

function storeIf(fits: boolean, value: unknown, convert = (): unknown => value): unknown {
  return fits ? convert() : undefined;
}

/** The value of a cell as it is stored. Throws `VALUE_INVALID`. */
export function storedCell(name: string, kind: ParquetOutputKind, value: unknown): unknown {
  if (value === undefined || value === null) return null;
  const stored = STORAGE[kind].store(value);
  if (stored !== undefined) return stored;
  throw new SheafError(
    "VALUE_INVALID",
    `parquetOutput() cannot write ${show(value)} into the column "${name}", which holds ` +
      `${STORAGE[kind].words}.`,
  );
}

/** The column kind for each codec name. All other codecs are written as JSON. */
const KINDS_OF_CODECS: Readonly<Record<string, ParquetOutputKind>> = {
  string: "string",
  int: "int",
  float: "float",
  bigint: "bigint",
  boolean: "boolean",
  date: "date",
  bytes: "bytes",
};

/** Derives the column kinds from a codec's name: `tuple(string(), int())` gives two columns. */
export function kindsOfCodec(name: string): ParquetOutputKind[] {
  const [, combinator = "", inner = ""] = /^(\w+)\((.*)\)$/s.exec(name) ?? [];
  if (combinator === "tuple" || combinator === "grouped") return partsOf(inner).flatMap(kindOf);
  return [kindOf(name)];
}

function kindOf(name: string): ParquetOutputKind {
  const [, combinator = "", inner = ""] = /^(\w+)\((.*)\)$/s.exec(name) ?? [];
  return combinator === "optional" ? kindOf(inner) : (KINDS_OF_CODECS[combinator] ?? "json");
}

/** Splits an argument list at the commas that are outside parentheses. */
function partsOf(text: string): string[] {
  const parts: string[] = [];
  let [start, depth] = [0, 0];
  for (const [index, character] of [...text].entries()) {
    if (character === "(") depth++;
    if (character === ")") depth--;
    if (character !== "," || depth > 0) continue;
    parts.push(text.slice(start, index).trim());
    start = index + 1;
  }
  const last = text.slice(start).trim();
  return last === "" ? parts : [...parts, last];
}
