/**
 * Dates as people write them: `2024-03-15`, `15.03.2024`, `03/15/2024`, `15-Mar-24`, `20240315`,
 * with or without a time. A date without a time zone is in UTC, so it is the same day on every
 * machine.
 */

import { zoneNamed } from "../../../types/time-zones.ts";
import { mayBeWeekday } from "./weekdays.ts";

/**
 * The order of day, month and year in an all-numeric date. "m/d/y" is "mdy" except between points,
 * where the day comes first as usual.
 */
export type DateOrder = "dmy" | "mdy" | "m/d/y" | "ymd";

const ZONE = "(?:UTC|GMT)?[-+]\\d{1,2}(?::?\\d{2})?|[A-Z][\\w/]*";
/** The hours east of UTC. CST, IST, BST and others are missing, because several zones have them. */
const ZONE_HOURS: Readonly<Record<string, number>> = {
  ...{ Z: 0, UT: 0, UTC: 0, GMT: 0, WET: 0, WEST: 1, CET: 1, CEST: 2, MEZ: 1, MESZ: 2 },
  ...{ EET: 2, EEST: 3, SAST: 2, HKT: 8, SGT: 8, JST: 9, KST: 9, NZST: 12, NZDT: 13 },
  ...{ AWST: 8, ACST: 9.5, ACDT: 10.5, AEST: 10, AEDT: 11, HST: -10, AKST: -9, AKDT: -8 },
  ...{ EST: -5, EDT: -4, CDT: -5, MST: -7, MDT: -6, PST: -8, PDT: -7 },
};
const CLOCK = "(\\d{1,2}):(\\d{2})(?::(\\d{2})(?:[.,](\\d+))?)?";
const TIME = new RegExp(`^(?:[T ,:]\\s*${CLOCK}\\s*([AP]\\.?M\\.?)?\\s*(${ZONE})?)?$`, "i");
/** `15.03.2024 14:00-16:00` is a span of time, because no zone is so far west of UTC. */
const TIME_SPAN = /^(?!\d{4}).*[ ,]\d\d?:\d\d-\d\d?:\d\d$/;
const WEST_HOURS_MAX = 12;
const YEAR_FIRST = /^(\d{4})([-/.])(\d{1,2})\2(\d{1,2})(?!\d)/;
const COMPACT = /^(\d{4})(\d{2})(\d{2})(?!\d)/;
const NUMBERS = /^(\d{1,2})([-/.])(\d{1,2})\2(\d{4}|\d{2})(?!\d)/;
/** The day of the week, which may come before a date. */
const DAY = "^(?:(\\p{L}{2,10})\\.?,? )?";
const DAY_MONTH = new RegExp(
  `${DAY}(\\d{1,2})(?:st|nd|rd|th|\\.)?[-/ ]?(\\p{L}{3,9})\\.?,?[-/ ]?(\\d{4}|\\d{2})(?!\\d)`,
  "u",
);
const MONTH_DAY = new RegExp(
  `${DAY}(\\p{L}{3,9})\\.? {1,2}(\\d{1,2})(?:st|nd|rd|th)?,? (\\d{4})(?!\\d)`,
  "u",
);

/** Prefixes of the month names in English, German, French, Spanish and Italian. */
const MONTHS = [
  ["jan", "ene", "gen"],
  ["feb", "fév", "fev"],
  ["mar", "mär", "mrz"],
  ["apr", "avr", "abr"],
  ["may", "mai", "mag"],
  ["jun", "juin", "giu"],
  ["jul", "juil", "lug"],
  ["aug", "aoû", "ago"],
  ["sep", "set"],
  ["oct", "okt", "ott"],
  ["nov"],
  ["dec", "dez", "déc", "dic"],
];

/** Why a text is not a valid date. The words complete a sentence that begins with "it". */
export type NoDate =
  "is no date" | "is ambiguous" | "has an ambiguous year" | "has an unknown zone";

/**
 * The order of day, month and year that a date shows. "either" if two orders give different dates;
 * undefined if the text does not show an order.
 */
export function dateOrderIn(text: string): DateOrder | "either" | undefined {
  const match = NUMBERS.exec(text.trim());
  if (match === null || match[2] === ".") return undefined;
  const [first, second] = [Number(match[1]), Number(match[3])];
  if (first > 12 && match[4]!.length === 2 && match[2] === "-") return undefined;
  if (first === second) return undefined;
  if (first > 12) return second <= 12 ? "dmy" : undefined;
  return second > 12 ? "mdy" : "either";
}

/** The same for a date with points, which `dateOrderIn` leaves out. */
export function dottedOrderIn(text: string): DateOrder | "either" | undefined {
  return NUMBERS.exec(text.trim())?.[2] === "."
    ? dateOrderIn(text.replaceAll(".", "/"))
    : undefined;
}

/** Milliseconds since 1970, or why the text is not a valid date. */
export function timeOf(
  text: string,
  order: DateOrder | undefined,
  timeZone?: string,
): number | NoDate {
  const trimmed = text.trim();
  const day = dayOf(trimmed, order);
  if (typeof day === "string") return day;
  const midnight = midnightOf(day);
  if (typeof midnight === "string") return midnight;
  const time = TIME.exec(trimmed.slice(day.length));
  if (time === null) return "is no date";
  const [, hour = "0", minute = "0", second = "0", fraction = "", amOrPm, zone] = time;
  let hours = Number(hour);
  if (amOrPm !== undefined) {
    if (hours < 1 || hours > 12) return "is no date";
    hours = (hours % 12) + (/^p/i.test(amOrPm) ? 12 : 0);
  }
  const ms = Number(fraction.slice(0, 3).padEnd(3, "0"));
  // 24:00 is the end of the day. 24:30 is in the next day for timetables, and in the same for ICU.
  const isHour = hours < 24 || (hours === 24 && Number(minute + second + fraction) === 0);
  // A second of 60 is a leap second.
  if (!isHour || Number(minute) >= 60 || Number(second) > 60) return "is no date";
  const clockMs = midnight + ((hours * 60 + Number(minute)) * 60 + Number(second)) * 1000 + ms;
  if (zone === undefined) return timeZone ? zoneNamed(timeZone).instantOf(clockMs) : clockMs;
  const offset = offsetOf(zone);
  if (offset === undefined) return "has an unknown zone";
  const [eastHours, eastMinutes] = [Number(offset.slice(1, 3)), Number(offset.slice(3))];
  if (eastHours > 23 || eastMinutes > 59) return "is no date";
  if (eastHours > WEST_HOURS_MAX && TIME_SPAN.test(trimmed)) return "is no date";
  const minutes = eastHours * 60 + eastMinutes;
  return clockMs - (offset[0] === "-" ? -minutes : minutes) * 60_000;
}

export interface IsoText {
  readonly text: string;
  /** If so, the text begins with two zeros. */
  readonly hasShortYear: boolean;
  /** "a" or "p" if the text has the hour of a twelve-hour clock. */
  readonly meridiem: string | undefined;
  readonly hasZone: boolean;
}

/**
 * Moves the digits of a date to their places in ISO 8601, without checking them. Undefined if
 * these places depend on the digits.
 */
export function isoText(text: string, order: DateOrder | undefined): IsoText | undefined {
  const trimmed = text.trim();
  if (order === undefined && (NUMBERS.exec(trimmed)?.[2] ?? ".") !== ".") return undefined;
  const day = dayOf(trimmed, order);
  if (typeof day === "string") return undefined;
  const time = TIME.exec(trimmed.slice(day.length));
  if (time === null || TIME_SPAN.test(trimmed)) return undefined;
  const [, hour, minute, second = "00", fraction, amOrPm, zone] = time;
  const offset = zone === undefined ? "" : offsetOf(zone);
  if (offset === undefined) return undefined;
  const date = `${day.year.padStart(4, "0")}-${twoDigits(day.month)}-${twoDigits(day.dayOfMonth)}`;
  const seconds = fraction === undefined ? second : `${second}.${fraction}`;
  return {
    text: hour === undefined ? date : `${date}T${twoDigits(hour)}:${minute}:${seconds}${offset}`,
    hasShortYear: day.year.length < 4,
    meridiem: amOrPm?.charAt(0).toLowerCase(),
    hasZone: zone !== undefined,
  };
}

function twoDigits(number: string | number): string {
  return String(number).padStart(2, "0");
}

/** The nanoseconds after the millisecond in a valid date. */
export function finerNanos(text: string): number {
  return Number((/:\d\d[.,]\d{3}(\d{1,6})/.exec(text)?.[1] ?? "").padEnd(6, "0"));
}

interface Day {
  readonly year: string;
  readonly month: string;
  readonly dayOfMonth: string;
  /** How many characters of the text are the date. */
  readonly length: number;
}

function dayOf(text: string, order: DateOrder | undefined): Day | NoDate {
  const whole = YEAR_FIRST.exec(text);
  if (whole !== null) return day(whole[0], whole[1]!, whole[3]!, whole[4]!);
  const compact = COMPACT.exec(text);
  if (compact !== null) return day(compact[0], compact[1]!, compact[2]!, compact[3]!);
  const numbers = NUMBERS.exec(text);
  if (numbers !== null) return dayOfNumbers(numbers, order);
  const named = DAY_MONTH.exec(text);
  if (named !== null) return dayOfNames(named, named[3]!, named[2]!);
  const american = MONTH_DAY.exec(text);
  return american === null ? "is no date" : dayOfNames(american, american[2]!, american[3]!);
}

/** A word that is no weekday is part of the value, as in `before 3 Mar 1850`. */
function dayOfNames(match: RegExpExecArray, name: string, dayOfMonth: string): Day | NoDate {
  const [word, month] = [match[1], monthOf(name)];
  if (word !== undefined && (month === "0" || !mayBeWeekday(word))) return "is no date";
  return day(match[0], match[4]!, month, dayOfMonth);
}

function dayOfNumbers(match: RegExpExecArray, order: DateOrder | undefined): Day | NoDate {
  const [whole, first = "", sign, second = "", third = ""] = match;
  const known = order ?? (sign === "." ? "dmy" : dateOrderIn(whole));
  // 24-03-15 may be a day of 2024 or of 2015.
  if (order === undefined && sign === "-" && third.length === 2) return "is ambiguous";
  if (known === "either") return "is ambiguous";
  if (known === "ymd" && third.length === 2) return day(whole, first, second, third);
  if (known === "mdy" || (known === "m/d/y" && sign !== "."))
    return day(whole, third, first, second);
  return day(whole, third, second, first);
}

function day(matched: string, year: string, month: string, dayOfMonth: string): Day {
  return { year, month, dayOfMonth, length: matched.length };
}

/** In UTC. */
function midnightOf({ year, month, dayOfMonth }: Day): number | NoDate {
  const years = fullYear(year);
  if (years === undefined) return "has an ambiguous year";
  const ms = Date.UTC(years, Number(month) - 1, Number(dayOfMonth));
  const date = new Date(ms);
  // February 30 would be a day in March.
  const isDay =
    date.getUTCMonth() === Number(month) - 1 && date.getUTCDate() === Number(dayOfMonth);
  if (!isDay) return "is no date";
  // `Date.UTC` takes the years 0 to 99 for 1900 to 1999.
  return years < 100 ? date.setUTCFullYear(years) : ms;
}

/** Undefined for years from 30 to 68, because programs disagree about their century. */
function fullYear(year: string): number | undefined {
  const number = Number(year);
  if (year.length === 4) return number;
  if (number < 30) return 2000 + number;
  return number > 68 ? 1900 + number : undefined;
}

/** Returns the month's number, from 1; "0" for an unknown name. */
function monthOf(name: string): string {
  const wanted = name.toLowerCase();
  return String(MONTHS.findIndex((names) => names.some((start) => wanted.startsWith(start))) + 1);
}

/** As in `+0530`. Undefined for a name that is not known. */
function offsetOf(zone: string): string | undefined {
  const match = /([-+])(\d{1,2}?):?(\d{2})?$/.exec(zone);
  if (match !== null) return `${match[1]}${twoDigits(match[2]!)}${match[3] ?? "00"}`;
  const hours = ZONE_HOURS[zone.toUpperCase()];
  if (hours === undefined) return undefined;
  const size = Math.abs(hours);
  return `${hours < 0 ? "-" : "+"}${twoDigits(Math.floor(size))}${twoDigits((size % 1) * 60)}`;
}
