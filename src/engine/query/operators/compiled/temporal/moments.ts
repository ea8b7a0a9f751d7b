/**
 * A *moment* is a value of `Temporal` other than a duration, as expressions of numbers.
 *
 * What always holds: where its `time` is not NaN, the real value is made without an error, has the
 * ISO calendar, and is what the moment says.
 */

import { civilOf, DAY_MS } from "../../../../../types/times.ts";
import { call, constant, type Expression, operator } from "../../../expressions/expression.ts";
import { type Helper, helperOf } from "../../../expressions/own-functions.ts";
import { SELECTS } from "../../../expressions/standard.ts";
import { classOfValue, type TemporalClass } from "../../../expressions/temporal-members.ts";
import { isConstant } from "../../../expressions/walk.ts";
import { NANOS_PER_MS, wholeTime } from "./arithmetic.ts";
import { instantIn, wallTimeIn, zoneNumber } from "./zones.ts";

export interface Moment {
  readonly type: TemporalClass;
  /** Milliseconds since 1970, for a plain value in UTC. For a `PlainTime`, since midnight. */
  readonly time: Expression;
  /** Those after the millisecond. */
  readonly nanos: Expression;
  /** The name of a `ZonedDateTime`'s zone. */
  readonly zone?: Expression | undefined;
  /** Set if it has been rounded, so that many rows may have the same. */
  readonly isRounded?: boolean;
}

/** Where `number` is not NaN, `value` is that of the real call, which does not fail. */
export interface Answer {
  readonly number: Expression;
  readonly value: Expression;
}

export const ZERO: Expression = constant(0);

export function orReal(answer: Answer | undefined, real: Expression): Expression | undefined {
  if (answer === undefined) return undefined;
  const unless = (number: Expression, value: Expression) =>
    operator("?:", call("Number.isNaN", number), real, value);
  const [own, parsed] = [unless(answer.number, answer.value), firstParseIn(answer.number)];
  // Under one test, all answers about a rare text share their real values.
  return parsed && parsed !== answer.number ? unless(parsed, own) : own;
}

/** The first text that is parsed whenever `e` is evaluated. */
function firstParseIn(e: Expression): Expression | undefined {
  if (helperOf(e)?.ofBytes) return e;
  if (e.kind !== "call" && (e.kind !== "operator" || SELECTS.test(e.name))) return undefined;
  return e.args.values().map(firstParseIn).find(Boolean);
}

export function numberBy(helper: Helper | Helper["f"], ...args: Expression[]): Expression {
  return call("numberBy", constant(typeof helper === "function" ? { f: helper } : helper), ...args);
}

export function floorTo(time: Expression, unitMs: number): Expression {
  const unit = constant(unitMs);
  return operator("*", call("Math.floor", operator("/", time, unit)), unit);
}

export function plus(a: Expression, b: Expression): Expression {
  return isConstant(b, 0) ? a : operator("+", a, b);
}

export function isOfDays(type: TemporalClass): boolean {
  return type === "PlainDate" || type === "PlainYearMonth";
}

function numberOfZone(zone: Expression): Expression {
  return zone.kind === "constant" ? constant(zoneNumber(zone.value)) : numberBy(zoneNumber, zone);
}

/** The time that its clock shows. */
export function wallOf({ time, zone }: Moment): Expression {
  return zone && !isConstant(zone, "UTC") ? numberBy(wallTimeIn, time, numberOfZone(zone)) : time;
}

/** The time of a moment in this zone, or in none, whose clock shows `wall`. */
export function timeOfWall(wall: Expression, zone: Expression | undefined): Expression {
  return zone ? numberBy(instantIn, wall, numberOfZone(zone)) : numberBy(wholeTime, wall);
}

/** The same instant in a zone. */
export function inZone({ time, nanos }: Moment, zone: Expression): Moment {
  const number = numberOfZone(zone);
  const isValid = number.kind === "constant" && !Number.isNaN(number.value);
  const checked = isValid ? time : plus(time, operator("*", number, ZERO));
  return { type: "ZonedDateTime", time: checked, nanos, zone };
}

/** `Temporal[type].from(moment)`. Undefined for a pair of classes that has no numbers. */
export function converted(given: Moment, type: TemporalClass): Moment | undefined {
  if (given.type === type) return given;
  const { nanos, zone, isRounded = false } = given;
  if (type === "Instant") return zone && { type, time: given.time, nanos, isRounded };
  const hasClock = zone !== undefined || given.type === "PlainDateTime";
  const wall = wallOf(given);
  if (type === "PlainDateTime" && (hasClock || given.type === "PlainDate"))
    return { type, time: wall, nanos, isRounded };
  if (type === "PlainDate" && hasClock) return { type, time: floorTo(wall, DAY_MS), nanos: ZERO };
  if (type !== "PlainTime" || !hasClock) return undefined;
  return { type, time: operator("-", wall, floorTo(wall, DAY_MS)), nanos, isRounded };
}

const civil = new Int32Array(3);

/** The real value. */
export function valueAt(type: TemporalClass, time: number, zone = "UTC", nanos = 0): object {
  if (type === "Instant" || type === "ZonedDateTime") {
    const all = BigInt(time) * BigInt(NANOS_PER_MS) + BigInt(nanos);
    return type === "Instant" ? new Temporal.Instant(all) : new Temporal.ZonedDateTime(all, zone);
  }
  const days = Math.floor(time / DAY_MS);
  civilOf(days, civil);
  const [year, month, day] = [civil[0]!, civil[1]! + 1, civil[2]!];
  if (type === "PlainYearMonth") return new Temporal.PlainYearMonth(year, month);
  if (type === "PlainDate") return new Temporal.PlainDate(year, month, day);
  const all = (time - days * DAY_MS) | 0;
  const [h, m, s] = [(all / 3_600_000) | 0, ((all / 60_000) | 0) % 60, ((all / 1000) | 0) % 60];
  const [ms, us, ns] = [all % 1000, (nanos / 1000) | 0, (nanos | 0) % 1000];
  return type === "PlainTime"
    ? new Temporal.PlainTime(h, m, s, ms, us, ns)
    : new Temporal.PlainDateTime(year, month, day, h, m, s, ms, us, ns);
}

/** The time of a real value, and its nanoseconds. */
export function numbersOf(value: unknown): [time: number, nanos: number] {
  const nanos = epochNanosOf(value);
  if (nanos === undefined) return [Number.NaN, 0];
  const { epochMilliseconds } = Temporal.Instant.fromEpochNanoseconds(nanos);
  const rest = nanos - BigInt(epochMilliseconds) * BigInt(NANOS_PER_MS);
  return [wholeTime(epochMilliseconds), Number(rest)];
}

function epochNanosOf(value: unknown): bigint | undefined {
  if (value instanceof Temporal.Instant) return value.epochNanoseconds;
  if (value instanceof Temporal.PlainTime)
    return epochNanosOf(new Temporal.PlainDate(1970, 1, 1).toPlainDateTime(value));
  const { calendarId, year } = value as Temporal.PlainDate;
  if (!classOfValue(value) || calendarId !== "iso8601" || !(year >= 1 && year <= 9999))
    return undefined;
  if (value instanceof Temporal.ZonedDateTime) return value.epochNanoseconds;
  if (!(value instanceof Temporal.PlainYearMonth))
    return (value as Temporal.PlainDate).toZonedDateTime("UTC").epochNanoseconds;
  // Its constructor takes a day, by which two of one month may differ.
  const first = value.toPlainDate({ day: 1 });
  return first.toPlainYearMonth().equals(value) ? epochNanosOf(first) : undefined;
}

export function momentOfValue(value: unknown): Moment | undefined {
  const type = classOfValue(value);
  const [time, nanos] = type ? numbersOf(value) : [Number.NaN, 0];
  if (type === undefined || Number.isNaN(time)) return undefined;
  const zone = value instanceof Temporal.ZonedDateTime ? constant(value.timeZoneId) : undefined;
  return { type, time: constant(time), nanos: constant(nanos), zone };
}

/**
 * `f` of the real value, which a loop asks once for each day, or for each rounded time. Undefined
 * for any other moment.
 */
export function remembered(
  { type, time, zone, isRounded }: Moment,
  gives: "number" | "text",
  f: (value: object) => unknown,
): Expression | undefined {
  if (!(isOfDays(type) || isRounded) || (zone && zone.kind !== "constant")) return undefined;
  const helper: Helper = {
    periodMs: isOfDays(type) ? DAY_MS : 0,
    f(date: Date) {
      if (Number.isNaN(date.getTime())) return Number.NaN;
      try {
        return f(valueAt(type, date.getTime(), zone?.value as string | undefined));
      } catch (error) {
        if (gives === "text") throw error;
        return Number.NaN;
      }
    },
  };
  return call(`${gives}By`, constant(helper), call("new Date", time));
}
