/**
 * The table of scalar types: how each is named, parsed, stored, printed and ordered. Readers,
 * writers and the planner ask here. Their fast paths must give the same results.
 *
 * What always holds: a conversion is exact, or returns undefined. Only floats round.
 */

import type { ScalarKind, ScalarType } from "./data-type.ts";
import { Decimal, decimalOf, powerOfTen, unscaledAt, unscaler } from "./decimal.ts";
import {
  clockNanos,
  clockText,
  DATE_MS_MAX,
  DAY_MS,
  dateOf,
  TICKS_PER_MS,
  tickCounter,
  UNIT_NAMES,
} from "./times.ts";

/** Gets a value that is not missing. Returns undefined if the type cannot hold it. */
export type Conversion = (value: unknown) => unknown;

export interface Scalar {
  /** As `explain` and `peek` show the type, and as programs declare it. */
  readonly name: string;
  /** Completes "the column holds ...". */
  readonly words: string;
  /** Keys of different families are never equal. Undefined if the values have several forms. */
  readonly family?: "number" | "string" | "boolean" | "date";
  /** From any form that a reader gives to the physical value: a number, a string or bytes. */
  readonly store: Conversion;
  /** From text or any such form to the value that functions get if the type is declared. */
  readonly parse: Conversion;
  /** The text for CSV and JSON, if it is not that of the JavaScript value. */
  readonly print?: Conversion | undefined;
  /** A key in the type's order, for values that are strings. */
  readonly order?: Conversion;
  /** Whether a function can change a value in place. */
  readonly isMutable?: boolean;
}

const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;
const BASE64 = /^[A-Za-z\d+/]*={0,2}$/;

const SCALARS: { readonly [Kind in ScalarKind]: (type: ScalarType<Kind>) => Scalar } = {
  null: () => ({ name: "null", words: "only nulls", store: () => {}, parse: () => {} }),

  boolean: () => ({
    name: "boolean",
    words: "true or false",
    family: "boolean",
    store: (value) => (typeof value === "boolean" ? value : undefined),
    parse: (value) => (/^(true|false)$/i.test(`${value}`) ? /^t/i.test(`${value}`) : undefined),
  }),

  int({ bits, isSigned }) {
    const [least, end] = isSigned ? [-(2 ** (bits - 1)), 2 ** (bits - 1)] : [0, 2 ** bits];
    const store = (value: unknown) => {
      const whole = (value instanceof Decimal ? unscaledAt(value, 0) : value) as number | bigint;
      const isWhole = Number.isSafeInteger(whole) || typeof whole === "bigint";
      return isWhole && whole >= least && whole < end ? whole : undefined;
    };
    return {
      name: `${isSigned ? "" : "u"}int${bits}`,
      words: `${isSigned ? "" : "unsigned "}integers of ${bits} bits`,
      family: "number",
      store,
      parse: chain(
        (it) => store(typeof it === "string" ? decimalOf(it) : it),
        (it) => (bits > 32 ? BigInt(it) : Number(it)),
      ),
    };
  },

  float({ bits }) {
    const store = (value: unknown) => {
      const number = value instanceof Decimal ? value.toNumber() : value;
      if (typeof number !== "number" && typeof number !== "bigint") return undefined;
      return bits === 64 ? Number(number) : Math.fround(Number(number));
    };
    const parse = (value: unknown) => store(typeof value === "string" ? floatOf(value) : value);
    return { name: `float${bits}`, words: "numbers", family: "number", store, parse };
  },

  decimal({ precision, scale }) {
    const [end, nearEnd] = [powerOfTen(precision), 10 ** precision];
    const store = chain(unscaler(scale), (it) =>
      (typeof it === "number" ? Math.abs(it) < nearEnd : it < end && it > -end) ? it : undefined,
    );
    return {
      name: `decimal(${precision},${scale})`,
      words: `decimals with at most ${precision - scale} digits before the point and ${scale} after it`,
      family: "number",
      store,
      parse: chain(store, (unscaled) => new Decimal(BigInt(unscaled), scale)),
      order: decimalOf,
    };
  },

  string: () => ({
    name: "string",
    words: "text",
    family: "string",
    // A reader gives bytes for a string that is not valid UTF-8.
    store: (value) => (typeof value === "string" ? value : bytesOf(value)),
    parse: (value) => (typeof value === "string" ? value : undefined),
  }),

  uuid() {
    const parse = (value: unknown) =>
      typeof value === "string" && UUID.test(value) ? value.toLowerCase() : undefined;
    const store = chain(parse, (text) => Buffer.from(text.replaceAll("-", ""), "hex"));
    return { name: "uuid", words: "UUIDs", family: "string", store, parse };
  },

  bytes({ length }) {
    // A reader gives strings for unannotated bytes that are valid UTF-8.
    const store = (value: unknown) => {
      const bytes = typeof value === "string" ? Buffer.from(value) : bytesOf(value);
      return length === undefined || bytes?.length === length ? bytes : undefined;
    };
    const decode = (text: string) => (BASE64.test(text) ? Buffer.from(text, "base64") : undefined);
    return {
      name: length === undefined ? "bytes" : `bytes(${length})`,
      words: length === undefined ? "Uint8Arrays" : `Uint8Arrays of ${length} bytes`,
      store,
      isMutable: true,
      parse: (value) => store(typeof value === "string" ? decode(value) : value),
    };
  },

  day({ isDeclared }) {
    const store = tickCounter(DAY_MS * 1e6, 32);
    const print = (value: unknown) =>
      value instanceof Date ? value.toJSON()?.replace("T00:00:00.000Z", "") : undefined;
    const words = "Dates at midnight in UTC";
    return { name: "day", words, ...dates(store), print: isDeclared ? print : undefined };
  },

  time({ unit, isUtc }) {
    const store = (value: unknown) => {
      const ticks =
        typeof value === "string" ? Number(clockNanos(value)) / (1e6 / TICKS_PER_MS[unit]) : value;
      const count = typeof ticks === "bigint" ? Number(ticks) : (ticks as number);
      const isInDay = Number.isInteger(count) && count >= 0 && count <= DAY_MS * TICKS_PER_MS[unit];
      return isInDay ? count : undefined;
    };
    return {
      name: `time(${unit}${isUtc ? ",UTC" : ""})`,
      words: `times of day, with ${UNIT_NAMES[unit]} at most`,
      store,
      parse: chain(store, (ticks) => clockText(ticks, unit)),
    };
  },

  timestamp: ({ unit, isUtc, isInt96 }) => ({
    name: `timestamp(${unit}${isUtc ? ",UTC" : ""})`,
    words:
      unit === "ns" && !isInt96
        ? "valid Dates from 1677-09-21 to 2262-04-11, the range of timestamps in nanoseconds"
        : `valid Dates, with ${UNIT_NAMES[unit]} at most`,
    ...dates(tickCounter(1e6 / TICKS_PER_MS[unit], isInt96 ? 76 : 64)),
  }),

  interval() {
    const store = (value: unknown) => {
      const { months, days, milliseconds } = value as Record<string, unknown>;
      const parts = [months, days, milliseconds] as number[];
      const fits = parts.every((part) => typeof part === "number" && part >>> 0 === part);
      const isPart = (name: string) => /^(months|days|milliseconds)$/.test(name);
      if (!fits || !Object.keys(value as object).every(isPart)) return undefined;
      const bytes = new Uint8Array(12);
      for (let at = 0; at < 12; at++) bytes[at] = parts[at >> 2]! >> (8 * (at & 3));
      return bytes;
    };
    const [words, parse] = ["{ months, days, milliseconds }", (it: unknown) => store(it) && it];
    return { name: "interval", words, store, parse, isMutable: true };
  },

  json: () => ({
    name: "json",
    words: "JSON",
    store: (it) => it,
    parse: (it) => it,
    isMutable: true,
  }),
};

export function scalarOf<Kind extends ScalarKind>(type: ScalarType<Kind>): Scalar {
  return SCALARS[type.kind as Kind](type);
}

function chain<Between, Result>(
  first: (value: unknown) => Between | undefined,
  second: (value: Between) => Result,
): (value: unknown) => Result | undefined {
  return (value) => {
    const between = first(value);
    return between === undefined ? undefined : second(between);
  };
}

function dates(store: Conversion): Omit<Scalar, "name" | "words"> {
  return {
    family: "date",
    isMutable: true,
    store,
    parse: chain(dateOf, (date) => (store(date) === undefined ? undefined : date)),
    // Infinity, and years beyond those of a Date, come first or last.
    order: (text) =>
      dateOf(text) ?? (store(text) && new Date(Math.sign(Number(store(text))) * DATE_MS_MAX)),
  };
}

/** A copy, since the caller may reuse its array. */
function bytesOf(value: unknown): Uint8Array | undefined {
  return value instanceof Uint8Array ? new Uint8Array(value) : undefined;
}

function floatOf(text: string): number | undefined {
  if (/^nan$/i.test(text)) return Number.NaN;
  const number = text.replace(/^(-?)inf(inity)?$/i, "$1Infinity");
  return /^-?(?:\d+(?:\.\d*)?(?:e[+-]?\d+)?|Infinity)$/i.test(number) ? Number(number) : undefined;
}
