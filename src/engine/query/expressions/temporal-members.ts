/**
 * The part of the allow-list for `Temporal`. Its values never change, so all that they offer is
 * allowed, and only `Temporal.Now` is not.
 */

import { types } from "node:util";
import {
  BIGINT,
  BOOLEAN,
  NUMBER,
  nullable,
  STRING,
  TEMPORAL,
  type ValueType,
} from "./value-type.ts";

export const TEMPORAL_CLASSES = [
  ...["Instant", "ZonedDateTime", "Duration"],
  ...["PlainDate", "PlainTime", "PlainDateTime", "PlainYearMonth", "PlainMonthDay"],
] as readonly TemporalClass[];

export type TemporalClass = Exclude<Extract<keyof typeof Temporal, string>, "Now">;

/** Begins the name of the call for a getter or a method, whose first argument is the receiver. */
export const TEMPORAL_MEMBER = "Temporal#";

const UNITS = "year month day hour minute second millisecond microsecond nanosecond";

function typed(...groups: [names: string, type: ValueType][]): ReadonlyMap<string, ValueType> {
  return new Map(groups.flatMap(([names, type]) => names.split(" ").map((it) => [it, type])));
}

export const TEMPORAL_GETTERS: ReadonlyMap<string, ValueType> = typed(
  [`${UNITS} ${UNITS.replace(/\w+/g, "$&s")} weeks sign`, NUMBER],
  ["dayOfWeek dayOfYear hoursInDay daysInWeek daysInMonth daysInYear monthsInYear", NUMBER],
  ["epochMilliseconds offsetNanoseconds", NUMBER],
  ["weekOfYear yearOfWeek eraYear", nullable(NUMBER)],
  ["epochNanoseconds", BIGINT],
  ["monthCode calendarId timeZoneId offset", STRING],
  ["era", nullable(STRING)],
  ["inLeapYear blank", BOOLEAN],
);

export const TEMPORAL_METHODS: ReadonlyMap<string, ValueType> = typed(
  ["add subtract round negated abs startOfDay until since", TEMPORAL],
  ["with withCalendar withPlainTime withTimeZone", TEMPORAL],
  ["toInstant toZonedDateTime toZonedDateTimeISO", TEMPORAL],
  ["toPlainDate toPlainTime toPlainDateTime toPlainYearMonth toPlainMonthDay", TEMPORAL],
  ["toString toJSON toLocaleString", STRING],
  ["total", NUMBER],
  ["equals", BOOLEAN],
);

type Members = Record<string, (...args: unknown[]) => unknown>;

/** By the names of their calls. */
export const TEMPORAL_FUNCTIONS: Readonly<Record<string, unknown>> = Object.fromEntries([
  ...Array.from(TEMPORAL_GETTERS.keys(), (name) => [
    TEMPORAL_MEMBER + name,
    (of: Members) => of[name],
  ]),
  ...Array.from(TEMPORAL_METHODS.keys(), (name) => [
    TEMPORAL_MEMBER + name,
    (of: Members, ...args: unknown[]) => of[name]!(...args),
  ]),
]);

export function isTemporalClass(name: string): name is TemporalClass {
  return TEMPORAL_CLASSES.includes(name as TemporalClass);
}

/** Undefined unless it is a value of `Temporal` that has nothing of its own. */
export function classOfValue(value: unknown): TemporalClass | undefined {
  if (typeof value !== "object" || value === null || types.isProxy(value)) return undefined;
  const prototype: object | null = Object.getPrototypeOf(value);
  if (prototype === null || types.isProxy(prototype)) return undefined;
  const tag: unknown = Object.getOwnPropertyDescriptor(prototype, Symbol.toStringTag)?.value;
  const name = typeof tag === "string" ? tag.replace("Temporal.", "") : "";
  const isStandard = isTemporalClass(name) && globalThis.Temporal?.[name].prototype === prototype;
  return isStandard && Reflect.ownKeys(value).length === 0 ? name : undefined;
}
