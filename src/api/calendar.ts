/** The day, week and month of an instant in a named time zone, as strings to group by. */

import { show } from "../base/wording/show.ts";
import { keep, zoneNamed } from "../types/time-zones.ts";
import { DAY_MS } from "../types/times.ts";
import { checkMethodArity } from "./arity.ts";

const dayTexts = new Map<number, string>();

function localDay(timeZone: string, at: Date): number {
  const ms = at instanceof Date ? at.getTime() : Number.NaN;
  if (Number.isNaN(ms))
    throw new RangeError(`Expected a valid Date after the zone, not ${show(at)}.`);
  return Math.floor((ms + zoneNamed(timeZone).offsetMs(ms)) / DAY_MS);
}

function dayText(day: number): string {
  return dayTexts.get(day) ?? keep(dayTexts, day, new Date(day * DAY_MS).toJSON().slice(0, -14));
}

/**
 * The calendar day of an instant in a time zone, as `2026-01-31`.
 *
 * @throws RangeError for an unknown zone or an invalid Date.
 * @example
 * ```ts
 * import { dayIn } from "sheaf";
 *
 * console.log(dayIn("America/New_York", new Date("2026-02-01T03:00Z"))); // 2026-01-31
 * ```
 */
export function dayIn(timeZone: string, at: Date): string {
  checkMethodArity("dayIn()", arguments, 2);
  return dayText(localDay(timeZone, at));
}

/**
 * The Monday that begins the week of an instant in a time zone, as `2026-01-26`.
 *
 * @example
 * ```ts
 * import { weekIn } from "sheaf";
 *
 * console.log(weekIn("Asia/Tokyo", new Date("2026-01-25T20:00Z"))); // 2026-01-26
 * ```
 */
export function weekIn(timeZone: string, at: Date): string {
  checkMethodArity("weekIn()", arguments, 2);
  // Day 0 was a Thursday.
  return dayText(Math.floor((localDay(timeZone, at) + 3) / 7) * 7 - 3);
}

/**
 * The month of an instant in a time zone, as `2026-01`.
 *
 * @example
 * ```ts
 * import { monthIn } from "sheaf";
 *
 * console.log(monthIn("America/New_York", new Date("2026-02-01T03:00Z"))); // 2026-01
 * ```
 */
export function monthIn(timeZone: string, at: Date): string {
  checkMethodArity("monthIn()", arguments, 2);
  return dayIn(timeZone, at).slice(0, -3);
}
