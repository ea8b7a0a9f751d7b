/**
 * Converts the text of a cell to a value of its column's kind. `plain-cells.ts` has a faster way
 * for the most common spellings, which gives the same values.
 */

import { FineDate } from "../../../base/fine-date.ts";
import { show } from "../../../base/wording/show.ts";
import { EXACT_DIGITS } from "../../../types/decimal.ts";
import { isInstant, type TypeName, typeNamed } from "../../../types/type-names.ts";
import { parseExactly } from "../../json/exact-integers.ts";
import type { TableFormat } from "../unreadable-csv.ts";
import { type DateOrder, finerNanos, timeOf } from "./date-cells.ts";
import {
  type DecimalSign,
  decimalSignIn,
  type NumberParts,
  numberParts,
  plainDigits,
} from "./number-cells.ts";

/** How a file spells its values. */
export interface Spelling {
  /** The function whose options an error suggests; "csv" by default. */
  readonly format?: TableFormat;
  /** The decimal sign; undefined if no number in the file shows it. */
  readonly decimal: DecimalSign | undefined;
  /** Whether `1.799` has a decimal point if the sign is not known, as between commas. */
  readonly prefersPoint?: boolean;
  /** Whether `decimal` is only the likelier sign, since no number shows it. */
  readonly isSignGuessed?: boolean;
  /** The order of the day and the month; undefined if no date in the file shows it. */
  readonly dates: DateOrder | undefined;
  /** A date such as 01.02.2024, if it has the month first only because other dates have. */
  readonly doubtfulDate?: string;
  /** The zone of timestamps that name none; undefined for UTC. */
  readonly timeZone?: string | undefined;
  /** Whether a "date" keeps its digits after the millisecond. */
  readonly keepsFineTimes?: boolean;
  /** The words for true, in lower case. */
  readonly yes: ReadonlySet<string>;
  /** The words for false, in lower case. */
  readonly no: ReadonlySet<string>;
  /** The texts that stand for an empty cell, if the job names them. */
  readonly empty: ReadonlySet<string> | undefined;
  /** Whether the file quotes all texts, as R does. Then `NA` without quotes is an empty cell. */
  readonly quotesTexts: boolean;
  /** Whether a code (`isCode`) is a bad cell in a column that is not of strings. */
  readonly refusesCodes?: boolean;
  /** The currency of each money column, by column name. */
  readonly currencies?: ReadonlyMap<string, string>;
}

/** Why a cell cannot be converted. In the error message, `why` follows the column name. */
export class BadCell {
  readonly why: string;
  readonly advice: string;

  constructor(why: string, advice: string) {
    this.why = why;
    this.advice = advice;
  }
}

/** True and false in English, German, Dutch, French, Spanish, Italian and Portuguese. */
export const YES: ReadonlySet<string> = new Set(
  "true t yes y 1 on wahr w ja j vrai v oui o verdadero verdadeiro vero sí si sim".split(" "),
);
export const NO: ReadonlySet<string> = new Set(
  "false f no n 0 off falsch nein nee faux non falso não nao".split(" "),
);

/** Common null markers in number, date and boolean columns, in lower case. */
const EMPTY = new Set(["null", "na", "n/a", "#n/a", "nan", "nat", "none", "nil", "<na>", "\\n"]);
/** Common null markers in string columns. `NA` is not one, because it may mean Namibia. */
const EMPTY_TEXTS = new Set(["NULL", "\\N"]);

/** `toExponential` gives at most this many digits, so longer numbers cannot be compared. */
const DIGITS_MAX = 100;
/** Excel writes whole numbers of more than eleven digits as `1.23457E+11`. */
const SHORTENED_EXPONENT_MIN = 11;

/** Whether a text stands for an empty cell. */
export function isEmptyCell(
  text: string,
  isQuoted: boolean,
  kind: TypeName,
  { empty, quotesTexts }: Spelling,
): boolean {
  if (text === "") return true;
  if (kind === "string") {
    if (empty !== undefined) return empty.has(text);
    return !isQuoted && (EMPTY_TEXTS.has(text) || (quotesTexts && text === "NA"));
  }
  return empty === undefined ? isEmptyWord(text) : text.trim() === "" || empty.has(text.trim());
}

/** Whether a text counts as an empty cell in a number, date or boolean column. */
export function isEmptyWord(text: string): boolean {
  const word = text.trim();
  return word === "" || EMPTY.has(word.toLowerCase());
}

/** As a number, a code such as 01067 would lose its zero, and might become equal to another. */
export function isCode(text: string): boolean {
  return /^\s*'?0\d+\s*$/.test(text);
}

export function lostZero(code: string): BadCell {
  const advice = 'Read the column as "string", or remove leadingZeros: false to drop the zero.';
  return new BadCell(`is ${show(code)}, which begins with a zero`, advice);
}

/** Whether a text is a number or a date in any spelling. */
export function isNumberOrDate(text: string): boolean {
  // Each run asks this of thousands of cells before its code is optimised.
  if (/^\d+(\.\d+)?$/.test(text)) return true;
  if (!/[\d\uff10-\uff19]/.test(text)) return false;
  if (numberParts(text, ".") !== undefined || numberParts(text, ",") !== undefined) return true;
  const time = timeOf(text, undefined);
  return typeof time === "number" || time === "is ambiguous" || time === "has an unknown zone";
}

/** Converts a non-empty text to a value of `kind`. Returns a `BadCell` if that fails. */
export function cellValue(text: string, kind: TypeName, spelling: Spelling): unknown {
  switch (kind) {
    case "string":
      return text;
    case "date":
      return dateValue(text, spelling, kind);
    case "boolean":
      return booleanValue(text, spelling);
    case "json":
      return jsonValue(text);
    default:
      if (isNumberKind(kind)) return numberValue(text, kind, spelling);
      return parsed(isDateKind(kind) ? dateValue(text, spelling, kind) : text.trim(), text, kind);
  }
}

/** Converts what a cell spells by the table of types. */
function parsed(value: unknown, text: string, kind: TypeName): unknown {
  if (value instanceof BadCell) return value;
  const { parse, words } = typeNamed(kind);
  const advice = "Correct it, or give the column another type.";
  return parse(value) ?? new BadCell(`is ${show(text)}, but "${kind}" holds ${words}`, advice);
}

export function jsonValue(text: string): unknown {
  try {
    return parseExactly(text, BigInt);
  } catch {
    const advice = 'Correct it, or read the column as "string".';
    return new BadCell(`is ${show(text)}, which is not JSON`, advice);
  }
}

/** Whether the cells of a column are numbers. */
export function isNumberKind(kind: TypeName | "text"): boolean {
  return typeNamed(kind)?.family === "number";
}

export function isDateKind(kind: TypeName | "text"): boolean {
  return typeNamed(kind)?.family === "date";
}

function numberValue(text: string, kind: TypeName, spelling: Spelling): unknown {
  const { type, isGeneral } = typeNamed(kind);
  const plain = plainDigits(text, spelling.decimal);
  if (plain !== undefined && !isGeneral && type.kind !== "float") return parsed(plain, text, kind);
  if (plain !== undefined && plain.length <= EXACT_DIGITS && type.kind === "float" && isGeneral)
    return Number(plain) + 0;
  const shown = spelling.decimal ?? decimalSignIn(text) ?? ".";
  const sign = shown === "either" ? likelySign(text, kind, spelling) : shown;
  if (sign === undefined) return ambiguousNumber(text, spelling);
  const parts = numberParts(text, sign);
  if (parts === undefined) {
    const infinite = /^([-+]?)inf(?:inity)?$/i.exec(text.trim());
    if (infinite === null || type.kind !== "float") return noNumber(text, sign, spelling);
    return infinite[1] === "-" ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
  }
  const value = numberOf(parts);
  if (kind === "float") return value;
  if (kind === "number") return keepsDigits(value, parts) ? value : tooManyDigits(text, kind);
  if (type.kind === "float") return parsed(value, text, kind);
  if (parts.isShortened && parts.exponent >= SHORTENED_EXPONENT_MIN) return shortened(text);
  if (kind !== "int" && kind !== "bigint") {
    const { isNegative, whole, fraction, exponent } = parts;
    return parsed(`${isNegative ? "-" : ""}${whole}.${fraction}e${exponent}`, text, kind);
  }
  const digits = wholeDigits(parts);
  if (digits === undefined) return notWhole(text, spelling);
  if (kind === "bigint") return parts.isNegative ? -BigInt(digits) : BigInt(digits);
  return Number.isSafeInteger(value) ? value : tooManyDigits(text, kind);
}

/**
 * The decimal sign of a number such as `1.799` or `1,234`, which does not show it. In a column of
 * whole numbers, only one of its two readings is possible, unless it ends with three zeros.
 */
export function likelySign(
  text: string,
  kind: TypeName,
  { prefersPoint }: Spelling,
): DecimalSign | undefined {
  const hasPoint = text.includes(".");
  if (hasPoint && prefersPoint === true) return ".";
  if (typeNamed(kind).type.kind !== "int" || /[.,]000/.test(text)) return undefined;
  return hasPoint ? "," : ".";
}

function numberOf({ isNegative, whole, fraction, exponent }: NumberParts): number {
  const value = Number(`${whole}.${fraction}0e${exponent}`);
  return isNegative && value !== 0 ? -value : value;
}

/** Whether the number has kept all digits of its text. */
function keepsDigits(value: number, { whole, fraction }: NumberParts): boolean {
  const digits = (whole + fraction).replace(/^0+|0+$/g, "");
  if (digits.length <= EXACT_DIGITS) return true;
  if (digits.length > DIGITS_MAX) return false;
  const written = Math.abs(value).toExponential(digits.length - 1);
  return written.slice(0, written.indexOf("e")).replace(".", "") === digits;
}

/** All digits of a whole number; undefined if it has a fraction. */
function wholeDigits({ whole, fraction, exponent }: NumberParts): string | undefined {
  const digits = (whole + fraction).replace(/0+$/, "");
  const places = whole.length + exponent;
  if (digits === "") return "0";
  return digits.length > places || places > DIGITS_MAX ? undefined : digits.padEnd(places, "0");
}

function dateValue(text: string, spelling: Spelling, kind: TypeName): Date | BadCell {
  const { dates: order, timeZone, format = "csv" } = spelling;
  const time = timeOf(text, order, isInstant(kind) ? timeZone : undefined);
  if (typeof time === "number") {
    const nanos = kind === "date" && !spelling.keepsFineTimes ? 0 : finerNanos(text);
    // The type "date" has microseconds.
    const kept = kind === "date" ? nanos - (nanos % 1000) : nanos;
    return kept === 0 ? new Date(time) : new FineDate(time, kept);
  }
  const orders = ["dd/mm/yyyy", "mm/dd/yyyy"].map((dates) => `${format}({ dates: "${dates}" })`);
  switch (time) {
    case "is no date":
      if (/^\d{5}$/.test(text.trim())) {
        return new BadCell(
          `is ${show(text)}, which may be a spreadsheet date serial number`,
          "Format the column as dates in the spreadsheet, and save the file again.",
        );
      }
      return new BadCell(
        `is ${show(text)}, which is not a ` +
          `date${order === undefined ? "" : ` as ${DATE_ORDER_NAMES[order]}`}`,
        'Correct it, or read the column as "string".',
      );
    case "is ambiguous":
      return new BadCell(
        `is ${show(text)}, and the day or the month may come first`,
        `Say which: ${orders.join(" or ")}.`,
      );
    case "has an unknown zone":
      return new BadCell(
        `is ${show(text)}, and its time zone name has no definite UTC offset`,
        'Write the zone as in +01:00, or read the column as "string" and convert it in map.',
      );
    case "has an ambiguous year":
      return new BadCell(
        `is ${show(text)}, whose year may be in this century or the last`,
        'Write years with four digits, or read the column as "string".',
      );
  }
}

/** Each date order in the notation of the `dates` option. */
export const DATE_ORDER_NAMES = {
  dmy: "dd/mm/yyyy",
  mdy: "mm/dd/yyyy",
  "m/d/y": "mm/dd/yyyy or dd.mm.yyyy",
  ymd: "yy/mm/dd",
} as const;

function booleanValue(text: string, { yes, no, format = "csv" }: Spelling): boolean | BadCell {
  const word = text.trim().toLowerCase();
  if (yes.has(word)) return true;
  if (no.has(word)) return false;
  return new BadCell(
    `is ${show(text)}, which is neither true nor false`,
    `Specify the file's values, as in ${format}({ booleans: ["open", "closed"] }).`,
  );
}

function ambiguousNumber(text: string, { format = "csv" }: Spelling): BadCell {
  const digits = text.trim();
  return new BadCell(
    `is ${show(text)}, which may be ${digits.replace(/[.,]/, "")} or ${digits.replace(",", ".")}`,
    `Say what comes before a fraction: ${format}({ decimal: "." }) or ${format}({ decimal: "," }).`,
  );
}

function noNumber(text: string, sign: DecimalSign, { format = "csv" }: Spelling): BadCell {
  const other = sign === "." ? "," : ".";
  if (numberParts(text, other) === undefined) {
    return new BadCell(
      `is ${show(text)}, which is not a number`,
      'Correct it, or read the column as "string" and parse it in map.',
    );
  }
  return new BadCell(
    `is ${show(text)}, which is not a number with a decimal ${sign === "." ? "point" : "comma"}`,
    `Correct it, or specify the decimal separator: ${format}({ decimal: "${other}" }).`,
  );
}

function notWhole(text: string, { format = "csv" }: Spelling): BadCell {
  const advice =
    decimalSignIn(text) === "either"
      ? `Read the column as "number", or use ${format}({ decimal: ` +
        `"${text.includes(".") ? "," : "."}" }).`
      : 'Correct it, or read the column as "number".';
  return new BadCell(`is ${show(text)}, which is not an integer`, advice);
}

function tooManyDigits(text: string, kind: "int" | "number"): BadCell {
  const others =
    kind === "int"
      ? '"bigint" or "string"'
      : '"decimal(p,s)" or "string", or as "float" to round it';
  return new BadCell(
    `is ${show(text)}, which has more digits than a JavaScript number`,
    `Read the column as ${others}.`,
  );
}

function shortened(text: string): BadCell {
  return new BadCell(
    `is ${show(text)}: a spreadsheet has shortened it, and its last digits are lost`,
    "Format the column as integers in the spreadsheet, and save the file again.",
  );
}
