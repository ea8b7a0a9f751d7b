/**
 * `Intl.DateTimeFormat` takes microseconds for each date. Most formats show only the day, the hour
 * or the minute on the clocks of their zone, so one text serves all dates of such a period.
 */

import { type TimeZone, zoneNamed } from "../../../../types/time-zones.ts";
import { DATE_MS_MAX, DAY_MS } from "../../../../types/times.ts";
import { periodOfFormat } from "./locales.ts";

type Formatter = Intl.DateTimeFormat;
type Format<T> = (date?: Date | number) => T;
type Parts = Intl.DateTimeFormatPart[];

/** A program may make a formatter for each date, and to ask for its options is slow too. */
const CALLS_BEFORE = 32;
/** With more, dates rarely share one. */
const PERIODS_MAX = 50_000;
/** With `TZ=GMT+5` or `TZ=JST-9`, the zone of the process has no name that `Intl` takes. */
const ZONE_NAME = /^(UTC$|(?!Etc\/Unknown)\w+\/)/;

interface Periods {
  readonly zone: TimeZone;
  readonly lengthMs: number;
  /** After so many, the texts repeat. Infinite if they have a date. */
  readonly cycle: number;
}

function periodsOf(formatter: Formatter): Periods | undefined {
  const options = formatter.resolvedOptions();
  const { calendar, timeZone, weekday, era, year, month, day, dateStyle } = options;
  const lengthMs = periodOfFormat("toLocaleString", options as Intl.DateTimeFormatOptions);
  if (lengthMs === 0 || calendar !== "gregory" || !ZONE_NAME.test(timeZone)) return undefined;
  const hasDate = (era ?? year ?? month ?? day ?? dateStyle) !== undefined;
  const cycleMs = hasDate ? Number.POSITIVE_INFINITY : (weekday ? 7 : 1) * DAY_MS;
  return { zone: zoneNamed(timeZone), lengthMs, cycle: cycleMs / lengthMs };
}

/** Gives what `standard` does, but may give the same result again. */
function byPeriod<T>(formatter: Formatter, standard: Format<T>): Format<T> {
  const known = new Map<number, T>();
  let [calls, periods]: [number, Periods | undefined] = [0, undefined];
  return (date) => {
    if (calls++ === CALLS_BEFORE) periods = periodsOf(formatter);
    if (periods === undefined) return standard(date);
    const time = date instanceof Date ? +date : date;
    if (typeof time !== "number" || !(time >= 0 && time < DATE_MS_MAX)) return standard(time);
    const { zone, lengthMs, cycle } = periods;
    const ms = Math.floor(time);
    const period = Math.floor((ms + zone.offsetMs(ms)) / lengthMs) % cycle;
    let result = known.get(period);
    if (result === undefined) {
      result = standard(ms);
      if (known.set(period, result).size === PERIODS_MAX) periods = undefined;
    }
    return result;
  };
}

/** Stands for the getter of `format`, which gives one function for each formatter. */
export function quickFormat(standard: (this: Formatter) => Format<string>): () => Format<string> {
  const formats = new WeakMap<Formatter, Format<string>>();
  return function format(this: Formatter) {
    if (!formats.has(this)) formats.set(this, byPeriod(this, standard.call(this)));
    return formats.get(this)!;
  };
}

export function quickFormatToParts(standard: Format<Parts>): Format<Parts> {
  const formats = new WeakMap<Formatter, Format<Parts>>();
  return function formatToParts(this: Formatter, date?: Date | number) {
    if (!(this instanceof Intl.DateTimeFormat)) return standard.call(this, date);
    if (!formats.has(this)) formats.set(this, byPeriod(this, standard.bind(this)));
    return formats.get(this)!(date).map(({ type, value }) => ({ type, value }));
  };
}
