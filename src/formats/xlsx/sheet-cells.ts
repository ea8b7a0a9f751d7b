/**
 * The cells of a sheet. A workbook stores dates, times and codes as plain numbers, and only the
 * number format of a cell tells them apart.
 */

import { DAY_MS } from "../../types/times.ts";
import { EPOCH_SERIAL, MARCH_1900_SERIAL, SHEET_DIGITS } from "./xlsx-settings.ts";

export interface Cell {
  /** A "code" has leading zeros. An "error" is such as `#REF!`; "uncomputed" is a bare formula. */
  readonly type: "text" | "number" | "code" | "boolean" | "date" | "time" | "error" | "uncomputed";
  /** A number has the digits that a spreadsheet shows, and a date is in ISO 8601. */
  readonly text: string;
  /** The stored number, unless it is a date. */
  readonly number?: number;
  /** Set in the later rows of a merged range. */
  readonly mergedIn?: string;
}

/** A code is shown in a pattern such as `00000` or `000-00-0000`. */
export type NumberStyle = "number" | "date" | "time" | "duration" | { readonly code: string };

const DAYS_1900_TO_1904 = 1462;
const SERIAL_MAX = 2_958_466;

/** `format` is undefined for the built-in formats, which have only an id (ECMA-376, 18.8.30). */
export function numberStyle(id: number, format: string | undefined): NumberStyle {
  if (format === undefined) {
    const isIn = (...ranges: [number, number][]) => ranges.some(([a, b]) => id >= a && id <= b);
    if (id === 46 || id === 79) return "duration";
    if (isIn([18, 21], [32, 35], [45, 47], [75, 76], [78, 80])) return "time";
    return isIn([14, 22], [27, 36], [50, 58], [71, 81]) ? "date" : "number";
  }
  const code = format.replace(/\\(?=[- ])|"/g, "");
  if (/^0[-0 ]*0$/.test(code) && !format.includes('"')) return { code };
  const bare = format.replace(
    /"[^"]*"|[\\_*].|\[(?!(?:h+|m+|s+)\])[^\]]*\]|general|a(m\/pm|\/p)/gi,
    "",
  );
  if (bare.includes("[")) return "duration";
  if (/[dy]|mmm/i.test(bare)) return "date";
  return /[hs]/i.test(bare) ? "time" : /m/i.test(bare) ? "date" : "number";
}

export function numberCell(number: number, style: NumberStyle, is1904: boolean): Cell {
  if (typeof style === "object" && Number.isSafeInteger(number) && number >= 0)
    return codeCell(number, style.code);
  if (typeof style === "object" || style === "number")
    return { type: "number", text: shownNumber(number), number };
  const ms = Math.round(number * DAY_MS);
  const isTime = number < 1 && (style === "time" || (!is1904 && number > 0));
  if (style === "duration" || isTime) return { type: "time", text: clockText(ms), number };
  const serial = Math.floor(ms / DAY_MS) + (is1904 ? DAYS_1900_TO_1904 : 0);
  if (serial < 1 || serial === MARCH_1900_SERIAL - 1 || serial >= SERIAL_MAX)
    return { type: "error", text: `${number} formatted as a date` };
  const shift = is1904 ? DAYS_1900_TO_1904 : Number(serial < MARCH_1900_SERIAL);
  const date = new Date(ms + (shift - EPOCH_SERIAL) * DAY_MS);
  return { type: "date", text: date.toISOString().replace(/(T00:00:00)?\.000Z$|Z$/, "") };
}

/** A formula may give 3.3000000000000003, which the sheet shows as 3.3. */
function shownNumber(number: number): string {
  const text = String(number);
  const isShort = text.length <= SHEET_DIGITS || Number.isInteger(number);
  return isShort ? text : String(Number(number.toPrecision(SHEET_DIGITS)));
}

function codeCell(number: number, pattern: string): Cell {
  const places = pattern.replace(/\D/g, "").length;
  const digits = String(number).padStart(places, "0");
  let end = digits.length - places;
  const text = digits.slice(0, end) + pattern.replace(/0/g, () => digits[end++]!);
  return { type: "code", text, number };
}

/** A duration may have more than 24 hours, or be negative. */
function clockText(ms: number): string {
  const length = Math.abs(ms);
  const hours = String(Math.floor(length / 3_600_000)).padStart(2, "0");
  const rest = new Date(length % 3_600_000).toISOString().slice(13, -1);
  return `${ms < 0 ? "-" : ""}${hours}${rest.replace(".000", "")}`;
}
