/** `date.toISOString()` without V8's formatting, which takes over a microsecond. */

import { DAY_MS } from "../../../../types/times.ts";

const { getTime, toISOString } = Date.prototype;
const PlainDate = Date;
const [COLON, POINT, Z] = [58, 46, 90];
/** So many days are remembered, each in the place that its number gives. That is 90 years. */
export const DAYS = 32_768;
let days: ({ readonly day: number; readonly text: string } | undefined)[] | undefined;

export function isoString(date: Date): string {
  const isUsual = date.toISOString === toISOString || date.toISOString === quickIso.toISOString;
  return isUsual ? textOf(date) : date.toISOString();
}

/** The same as a method. */
export const quickIso: Pick<Date, "toISOString"> = {
  toISOString(this: Date): string {
    return textOf(this);
  },
};

/** The text of a day since 1970, up to its "T". */
export function dayText(day: number): string {
  days ??= new Array(DAYS).fill(undefined);
  let known = days[day & (DAYS - 1)];
  if (known?.day !== day) {
    known = {
      day,
      text: toISOString.call(new PlainDate(day * DAY_MS)).slice(0, -"00:00:00.000Z".length),
    };
    days[day & (DAYS - 1)] = known;
  }
  return known.text;
}

function textOf(date: Date): string {
  return isoText(getTime.call(date));
}

/** The same for a whole number of milliseconds. */
export function isoText(time: number): string {
  const day = Math.floor(time / DAY_MS);
  const ms = (time - day * DAY_MS) | 0;
  const hours = (ms / 3_600_000) | 0;
  // One flat string is cheaper than a rope of ten.
  // biome-ignore format: one line for each part
  return dayText(day) + String.fromCharCode(
    digit(hours, 10, 10), digit(hours, 1, 10), COLON,
    digit(ms, 600_000, 6), digit(ms, 60_000, 10), COLON,
    digit(ms, 10_000, 6), digit(ms, 1000, 10), POINT,
    digit(ms, 100, 10), digit(ms, 10, 10), digit(ms, 1, 10), Z,
  );
}

function digit(number: number, unit: number, range: number): number {
  return 48 + (((number / unit) | 0) % range);
}
