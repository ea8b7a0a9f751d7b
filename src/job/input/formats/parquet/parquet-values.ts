/**
 * The types of Parquet columns, and the conversion of stored values to the types that a job asks
 * for.
 */

import { isUtf8 } from "node:buffer";
import { decodeUtf8 } from "../../read/encoding/decode-text.ts";
import type { ParquetKind } from "./parquet-kinds.ts";

/** What a column of a file holds. */
export type Holds =
  | "text"
  | "text or bytes" // some writers do not mark texts as such
  | "bytes"
  | "number"
  | "whole number"
  | "boolean"
  | "date"
  | "other"; // lists, maps and structures

/** A column at the top of the schema. */
export interface StoredColumn {
  readonly name: string;
  readonly holds: Holds;
  /** For decimal numbers, how many digits follow the point. They are stored as whole numbers. */
  readonly scale: number | undefined;
}

/** The kinds in which each column type can be read. The first is the default. */
const KINDS_OF: Readonly<Record<Holds, readonly ParquetKind[]>> = {
  text: ["string", "bytes"],
  "text or bytes": ["string", "bytes"],
  bytes: ["bytes", "string"],
  number: ["number", "float", "string"],
  "whole number": ["int", "bigint", "number", "float", "string"],
  boolean: ["boolean", "string"],
  date: ["date", "string"],
  other: ["json"],
};

/** The kinds in which a column can be read. */
export function kindsOf({ holds }: StoredColumn): readonly ParquetKind[] {
  return KINDS_OF[holds];
}

/** Why a value is not of the kind that the job names. */
export class UnfitValue {
  readonly why: string;
  readonly advice: string;

  constructor(why: string, advice: string) {
    this.why = why;
    this.advice = advice;
  }
}

/** A JavaScript number keeps any decimal with this many significant digits. */
const EXACT_DIGITS = 15;

const TOO_LONG = "has more digits than a JavaScript number";
const MANY_DIGITS = new UnfitValue(
  TOO_LONG,
  'Read the column as "string", or as "float" to round it.',
);
const BIG_INTEGER = new UnfitValue(
  TOO_LONG,
  'Read the column as "bigint" or "string", or as "float" to round it.',
);
const NOT_WHOLE = new UnfitValue("is no whole number", 'Read the column as "number".');
const NOT_TEXT = new UnfitValue("is not valid UTF-8", 'Read the column as "bytes".');

/** Returns a function that converts a column's stored values to `kind`. */
export function converter(
  { holds, scale }: StoredColumn,
  kind: ParquetKind,
): (stored: unknown) => unknown {
  if (scale !== undefined) {
    return (stored) => decimalOf(wholeNumberOf(stored), scale, kind);
  }
  switch (kind) {
    case "string":
      return holds === "date" ? dayOrTime : textOf;
    case "int":
    case "number":
      return (stored) => safeNumber(stored) ?? BIG_INTEGER;
    case "float":
      return Number;
    case "bigint":
      return (stored) => BigInt(stored as number);
    case "bytes":
      return (stored) =>
        typeof stored === "string" ? Buffer.from(stored) : (stored as Uint8Array).slice();
    default:
      return (stored) => stored;
  }
}

/** Whether numbers are read as they are stored. */
export function keepsNumbers({ holds, scale }: StoredColumn, kind: ParquetKind): boolean {
  const isNumber = holds === "number" || holds === "whole number";
  return isNumber && scale === undefined && ["int", "number", "float"].includes(kind);
}

/**
 * Returns the conversion for a column whose kind the job does not name. A number that JavaScript
 * would round becomes a bigint, or the text of its digits if it has a fraction.
 */
export function usualConverter(column: StoredColumn): (stored: unknown) => unknown {
  const kind = kindsOf(column)[0]!;
  const toValue = converter(column, kind);
  if (kind !== "int" && kind !== "number") return toValue;
  const toExact = converter(column, kind === "int" ? "bigint" : "string");
  return (stored) => {
    const value = toValue(stored);
    return value instanceof UnfitValue ? toExact(stored) : value;
  };
}

/** The stored value as a number; undefined if an integer is too large for an exact number. */
function safeNumber(stored: unknown): number | undefined {
  if (typeof stored === "number") return stored;
  const number = Number(stored);
  return Number.isSafeInteger(number) ? number : undefined;
}

function textOf(stored: unknown): string | UnfitValue {
  if (!(stored instanceof Uint8Array)) return String(stored);
  return isUtf8(stored) ? decodeUtf8(Buffer.from(stored)) : NOT_TEXT;
}

function dayOrTime(stored: unknown): string {
  const text = (stored as Date).toISOString();
  return text.endsWith("T00:00:00.000Z") ? text.slice(0, 10) : text;
}

/** Reads the unscaled integer of a decimal. Bytes are big-endian. */
function wholeNumberOf(stored: unknown): bigint {
  if (!(stored instanceof Uint8Array)) return BigInt(stored as number);
  if (stored.length === 0) return 0n;
  return BigInt.asIntN(stored.length * 8, BigInt(`0x${Buffer.from(stored).toString("hex")}`));
}

function decimalOf(unscaled: bigint, scale: number, kind: ParquetKind): unknown {
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, "0");
  const point = digits.length - scale;
  const fraction = scale === 0 ? "" : `.${digits.slice(point)}`;
  const text = `${unscaled < 0n ? "-" : ""}${digits.slice(0, point)}${fraction}`;
  if (kind === "string") return text;
  const isWhole = !/\.\d*[1-9]/.test(text);
  if (kind === "bigint") return isWhole ? BigInt(text.replace(/\..*/, "")) : NOT_WHOLE;
  const number = Number(text);
  if (kind === "float") return number;
  if (isWhole && Number.isSafeInteger(number)) return number;
  if (kind === "int") return isWhole ? BIG_INTEGER : NOT_WHOLE;
  return digits.replace(/^0+|0+$/g, "").length <= EXACT_DIGITS ? number : MANY_DIGITS;
}
