/**
 * The methods that take a locale and options, such as `toLocaleDateString`. V8 makes a new formatter
 * for each call with options, which takes up to 100 µs. With constant ones, one serves all.
 */

import { DAY_MS } from "../../../../types/times.ts";

type Options = Intl.DateTimeFormatOptions & Intl.NumberFormatOptions & Intl.CollatorOptions;
type Locale = string | undefined;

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
  const takesDates = isLikeIntl(name, given[1]);
  const method = name as "toLocaleString";
  return (value: Date | number) => {
    if (typeof value === "number" && name === "toLocaleString") {
      ofNumbers ??= new Intl.NumberFormat(...given);
      return ofNumbers.format(value);
    }
    const isDate = value instanceof Date && value[method] === Date.prototype[method];
    if (!takesDates || !isDate || Number.isNaN(value.getTime())) return value[method](...given);
    ofDates ??= new Intl.DateTimeFormat(...given);
    return ofDates.format(value);
  };
}

/** The period, on the clocks of its zone, within which the method gives one text; 0 for none. */
export function periodOfFormat(name: string, options: Options | undefined): number {
  const finer = ["second", "fractionalSecondDigits", "timeStyle", "timeZoneName", "dayPeriod"];
  if (!isLikeIntl(name, options) || hasAny(options, finer)) return 0;
  if (hasAny(options, ["minute"])) return 60_000;
  return hasAny(options, ["hour"]) ? 3_600_000 : DAY_MS;
}
