/**
 * For `new Date(date.toLocaleString("en-US", { timeZone }))`, which gives a date whose local getters
 * show the clock of that zone. To format and parse takes over 2 µs, so each hour's shift is kept.
 */

import { withFormatter } from "./locales.ts";

const HOUR_MS = 3_600_000;
const HOURS_MAX = 100_000;

/** The time of that date. */
export function wallTime(date: Date, timeZone: string): number {
  return new Date(date.toLocaleString("en-US", { timeZone })).getTime();
}

/** Stands for it in one compiled function, since a later run may have another local zone. */
export function quickWallTime(timeZone: string): (date: Date) => number {
  const format = withFormatter("toLocaleString", ["en-US", { timeZone }]) as (date: Date) => string;
  const exact = (date: Date) => new Date(format(date)).getTime();
  /** NaN for an hour in which either zone changes its offset. */
  const shifts = new Map<number, number>();
  return (date) => {
    const isPlain = date instanceof Date && date.toLocaleString === Date.prototype.toLocaleString;
    const time = isPlain ? date.getTime() : Number.NaN;
    if (!(time >= 0 && time < 2 ** 47)) return exact(date);
    const hour = Math.floor(time / HOUR_MS);
    let shift = shifts.get(hour);
    if (shift === undefined) {
      const at = (ms: number) => exact(new Date(ms)) - ms;
      shift = at(hour * HOUR_MS);
      if (shift !== at((hour + 1) * HOUR_MS - 1000)) shift = Number.NaN;
      if (shifts.size === HOURS_MAX) shifts.clear();
      shifts.set(hour, shift);
    }
    return Number.isNaN(shift) ? exact(date) : time - (time % 1000) + shift;
  };
}
