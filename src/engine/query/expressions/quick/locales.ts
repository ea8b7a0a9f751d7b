/**
 * The methods that take a locale and options, such as `toLocaleDateString`. V8 makes a new formatter
 * for each call on a number or with options, which takes up to 100 µs. Here one serves all calls
 * with equal arguments.
 */

import { types } from "node:util";
import { contentsOf } from "../../../../base/contents.ts";
import { DAY_MS } from "../../../../types/times.ts";
import { isObject } from "../expression.ts";

type Options = Intl.DateTimeFormatOptions & Intl.NumberFormatOptions & Intl.CollatorOptions;
type Locale = string | undefined;

const { getTime } = Date.prototype;
const OF_DAY = ["weekday", "year", "month", "day", "dateStyle"] as const;
const OF_TIME = ["dayPeriod", "hour", "minute", "second", "fractionalSecondDigits", "timeStyle"];

const hasAny = (options: Options | undefined, names: readonly string[]) =>
  names.some((name) => Reflect.get(Object(options), name) !== undefined);

/** Whether the method formats a date as `Intl.DateTimeFormat` does, whose defaults are others. */
function isLikeIntl(name: string, options: Options | undefined): boolean {
  const [ofDay, ofTime] = [hasAny(options, OF_DAY), hasAny(options, OF_TIME)];
  if (name === "toLocaleDateString") return (ofDay || !ofTime) && !hasAny(options, ["timeStyle"]);
  if (name === "toLocaleTimeString") return ofTime && !hasAny(options, ["dateStyle"]);
  return name === "toLocaleString" && (ofDay || ofTime);
}

const DAY = { year: "numeric", month: "numeric", day: "numeric" } as const;
const TIME = { hour: "numeric", minute: "numeric", second: "numeric" } as const;

/** Spells out what the method shows of a date if its options, such as `{ timeZone }`, do not say. */
function withDefaults(name: string, options: Options): Options {
  const isPlain = isObject(options) && Object.getPrototypeOf(options) === Object.prototype;
  if (!isPlain || hasAny(options, OF_DAY) || hasAny(options, OF_TIME)) return options;
  if (name === "toLocaleDateString") return options;
  return Object.assign({}, options, TIME, name === "toLocaleString" && DAY);
}

/** What stands for a call with these last arguments. It takes the receiver, and the arguments. */
export function withFormatter(name: string, [locale, options]: readonly unknown[]): unknown {
  const given = [locale as Locale, options as Options] as const;
  let collator: Intl.Collator | undefined;
  let ofDates: Intl.DateTimeFormat | undefined;
  let ofNumbers: Intl.NumberFormat | undefined;
  if (name === "localeCompare")
    return (text: string, other: string) => {
      if (typeof text !== "string") return (text as string).localeCompare(other, ...given);
      collator ??= new Intl.Collator(...given);
      return collator.compare(text, other);
    };
  const shown = withDefaults(name, given[1]);
  const takesDates = isLikeIntl(name, shown);
  const method = name as "toLocaleString";
  return (value: Date | number) => {
    if (typeof value === "number" && name === "toLocaleString") {
      ofNumbers ??= new Intl.NumberFormat(...given);
      return ofNumbers.format(value);
    }
    const isDate = value instanceof Date && value[method] === Date.prototype[method];
    if (!takesDates || !isDate || Number.isNaN(value.getTime())) return value[method](...given);
    ofDates ??= new Intl.DateTimeFormat(given[0], shown);
    return ofDates.format(value);
  };
}

/** What stands for a call whose locale or options differ between records. */
export function withFormatters(name: string): unknown {
  const of = remembering((...given) => withFormatter(name, given) as (...all: unknown[]) => string);
  if (name === "localeCompare")
    return (text: unknown, other: unknown, locale: unknown, options: unknown) =>
      of(locale, options)(text, other);
  return (value: unknown, locale: unknown, options: unknown) => of(locale, options)(value);
}

/** Stands for such a method of dates or of numbers. Unusual calls go to the standard one. */
export function quickLocaleMethod(prototype: object, name: string): object {
  const standard = Reflect.get(prototype, name) as (...given: unknown[]) => string;
  const isOfDates = prototype === Date.prototype;
  const formatterOf = sharedFormatters(isOfDates ? "Intl.DateTimeFormat" : "Intl.NumberFormat");
  /** For dates without options, V8 is quicker, but keeps the formatter of only one locale. */
  let ownLocale: Locale;
  return {
    [name](this: unknown, ...given: [Locale?, Options?]): string {
      if (given.length === 1) ownLocale ??= given[0];
      const isKept = isOfDates && (given[0] === undefined || given[0] === ownLocale);
      const [locale, options = isKept ? undefined : {}] = given;
      const value = isOfDates ? types.isDate(this) && getTime.call(this) : this;
      const isUsual =
        typeof value === (prototype === BigInt.prototype ? "bigint" : "number") &&
        !Number.isNaN(value) &&
        isObject(options) &&
        contentsOf(options) !== undefined;
      const shown = isUsual && isOfDates ? withDefaults(name, options) : options;
      if (!isUsual || (isOfDates && !isLikeIntl(name, shown))) return standard.apply(this, given);
      return formatterOf(locale, shown).format(value as number);
    },
  }[name]!;
}

/** Stands for `localeCompare`, for which V8 keeps a collator only if it has no options. */
export function quickLocaleCompare(): object {
  const standard = String.prototype.localeCompare;
  const collatorOf = remembering((...given) => new Intl.Collator(...given));
  return {
    localeCompare(this: string, other: string, ...given: [Locale?, Options?]): number {
      // V8 has a fast path for this call.
      if (given.length === 0) return standard.call(this, other);
      const [locale, options] = given;
      const isUsual = typeof this === "string" && typeof other === "string" && isObject(options);
      if (!isUsual || !contentsOf(options)) return standard.call(this, other, locale, options);
      return collatorOf(locale, options).compare(this, other);
    },
  }.localeCompare;
}

const REMEMBERED_MAX = 1024;

/** A level for each word of a call, since to join them into one key takes most of a microsecond. */
interface Calls<T> {
  readonly next: Map<unknown, Calls<T>>;
  result?: T;
}

/** Gives the same result for a locale and options that are spelt alike. */
function remembering<T>(
  make: (locale: Locale, options: Options) => T,
): (locale?: unknown, options?: unknown) => T {
  const all: Calls<T> = { next: new Map() };
  let count = 0;
  return (locale, options) => {
    const words = wordsOf(locale, options);
    if (words === undefined) return make(locale as Locale, options as Options);
    let calls = all;
    for (const word of words)
      calls = calls.next.get(word) ?? calls.next.set(word, { next: new Map() }).get(word)!;
    if (calls.result === undefined && ++count % REMEMBERED_MAX === 0) all.next.clear();
    calls.result ??= make(locale as Locale, options as Options);
    return calls.result;
  };
}

/** Undefined unless all values are primitives. */
function wordsOf(locale: unknown, options: unknown): unknown[] | undefined {
  if (typeof options !== "object" || options === null) return undefined;
  const words: unknown[] = Array.isArray(locale) ? [locale.length, ...locale] : [-1, locale];
  for (const name of Object.keys(options)) words.push(name, Reflect.get(options, name));
  return words.some(isObject) ? undefined : words;
}

/** The constructors of formatters, which cannot change. */
export const FORMATTERS = /^(new )?Intl\.(DateTime|Number)Format$/;
type Formatter = Intl.DateTimeFormat | Intl.NumberFormat;

export function isFormatter(value: unknown): value is Formatter {
  const prototype: unknown =
    isObject(value) && !types.isProxy(value) && Object.getPrototypeOf(value);
  const isOwn =
    prototype === Intl.DateTimeFormat.prototype || prototype === Intl.NumberFormat.prototype;
  return isOwn && Reflect.ownKeys(value as object).length === 0;
}

/** What stands for such a constructor. */
export function sharedFormatters(name: string): (locale?: unknown, options?: unknown) => Formatter {
  return remembering((...given) =>
    name.includes("Date") ? new Intl.DateTimeFormat(...given) : new Intl.NumberFormat(...given),
  );
}

export function formatted(formatter: Formatter, value: number): string {
  return formatter.format(checked(formatter, value));
}

export function formattedParts(formatter: Formatter, value: number): readonly object[] {
  return (formatter as Intl.NumberFormat).formatToParts(checked(formatter, value));
}

/** It fails where a formatter would read the clock, so that the user's function runs and does that. */
function checked(formatter: Formatter, value: number): number {
  if (value === undefined && formatter instanceof Intl.DateTimeFormat)
    throw new TypeError("There is no date to format.");
  return value;
}

/** The period, on the clocks of its zone, within which the method gives one text; 0 for none. */
export function periodOfFormat(name: string, options: Options | undefined): number {
  const finer = ["second", "fractionalSecondDigits", "timeStyle", "timeZoneName", "dayPeriod"];
  if (!isLikeIntl(name, options) || hasAny(options, finer)) return 0;
  if (hasAny(options, ["minute"])) return 60_000;
  return hasAny(options, ["hour"]) ? 3_600_000 : DAY_MS;
}
