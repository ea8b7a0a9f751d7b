/** Computes from moments the numbers, texts and tests that a function asks of `Temporal`. */

import { call, constant, type Expression, operator } from "../../../expressions/expression.ts";
import { temporalMemberOf } from "../../../expressions/temporal-classes.ts";
import {
  isTemporalClass,
  TEMPORAL_GETTERS,
  TEMPORAL_METHODS,
} from "../../../expressions/temporal-members.ts";
import { has, isCallOf, isConstant } from "../../../expressions/walk.ts";
import { monthsBetween, NANOS_PER_MS, plainText, totalOf } from "./arithmetic.ts";
import { momentFrom, momentOf, valuesOf } from "./find-moments.ts";
import {
  type Answer,
  converted,
  type Moment,
  numberBy,
  plus,
  remembered,
  ZERO,
} from "./moments.ts";
import { fieldsOf, UNITS_MS, unitOf } from "./operands.ts";

/** How many of each unit the next one has. */
const RANGES: Readonly<Record<string, number>> = {
  hour: 24,
  minute: 60,
  second: 60,
  millisecond: 1000,
};

export function answerOf(e: Expression): Answer | undefined {
  if (e.kind !== "call" || e.args.length === 0 || has(e, "count")) return undefined;
  const [first, ...rest] = e.args as [Expression, ...Expression[]];
  const [, type = ""] = /^Temporal\.(\w+)\.compare$/.exec(e.name) ?? [];
  if (isTemporalClass(type) && rest.length === 1)
    return asNumber(orderOf(momentFrom(type, first), momentFrom(type, rest[0]!)));
  const member = temporalMemberOf(e.name);
  if (member === undefined) return undefined;
  if (isCallOf(first, "Temporal#until", "Temporal#since"))
    return asNumber(ofDuration(first.args, first.name.endsWith("until") ? 1 : -1, member, rest));
  const moment = momentOf(first);
  return moment && ofMoment(moment, member, rest);
}

function asNumber(number: Expression | undefined): Answer | undefined {
  return number && { number, value: number };
}

function ofMoment(of: Moment, member: string, args: readonly Expression[]): Answer | undefined {
  if (member === "epochMilliseconds") return asNumber(of.time);
  if (Object.hasOwn(RANGES, member)) {
    const clock = converted(of, "PlainTime")!.time;
    return asNumber(
      wholeUnits(operator("/", clock, constant(UNITS_MS.get(member))), RANGES[member]),
    );
  }
  if (member === "equals") {
    const number =
      of.zone || args.length !== 1 ? undefined : orderOf(of, momentFrom(of.type, args[0]!));
    return number && { number, value: operator("===", number, ZERO) };
  }
  const isOfDate = TEMPORAL_GETTERS.has(member) && member in Temporal.PlainDate.prototype;
  const source = (isOfDate && converted(of, "PlainDate")) || of;
  return asked(source, member, args) ?? spelt(of, member, args);
}

/** What the real value says, once for each day or rounded time. */
function asked(of: Moment, member: string, args: readonly Expression[]): Answer | undefined {
  const { kind } = TEMPORAL_GETTERS.get(member) ?? TEMPORAL_METHODS.get(member)!;
  const values = valuesOf(args);
  // The ISO calendar has no eras.
  if (!values || !/^(number|boolean|string)$/.test(kind) || member.startsWith("era"))
    return undefined;
  const ask = (value: object): unknown => {
    const found = Reflect.get(value, member);
    return typeof found === "function" ? found.apply(value, values) : found;
  };
  if (kind === "string") {
    const value = remembered(of, "text", ask);
    return value && { number: of.time, value };
  }
  const number = remembered(of, "number", (value) => Number(ask(value)));
  return number && { number, value: kind === "number" ? number : operator("!==", number, ZERO) };
}

function spelt(of: Moment, member: string, args: readonly Expression[]): Answer | undefined {
  const isPlain = /^(toString|toJSON)$/.test(member) && args.length === 0;
  if (!isPlain || (of.type !== "Instant" && of.type !== "PlainDateTime")) return undefined;
  const text = call("textBy", constant({ f: plainText }), of.time, of.nanos);
  return { number: of.time, value: of.type === "Instant" ? plus(text, constant("Z")) : text };
}

function orderOf(a: Moment | undefined, b: Moment | undefined): Expression | undefined {
  if (!a || !b) return undefined;
  const ms = operator("*", operator("-", a.time, b.time), constant(NANOS_PER_MS));
  return call("Math.sign", plus(ms, operator("-", a.nanos, b.nanos)));
}

/** Without the fraction, and without a larger unit that has `range` of them. It is never -0. */
function wholeUnits(total: Expression, range?: number): Expression {
  const whole = call("Math.trunc", total);
  return operator("+", range ? operator("%", whole, constant(range)) : whole, ZERO);
}

/** A member of `from.until(to, options)`, or with -1 of `since`. */
function ofDuration(
  [receiver, operand, options, more]: readonly Expression[],
  sign: 1 | -1,
  member: string,
  args: readonly Expression[],
): Expression | undefined {
  const from = momentOf(receiver!);
  const to = from && operand && momentFrom(from.type, operand);
  const given =
    options && !isConstant(options, undefined) ? fieldsOf(options, /^largestUnit$/) : {};
  if (!to || !given || more) return undefined;
  const [usual, allowed] = LARGEST_UNITS[from.type] ?? ["", /^$/];
  const largest = given.largestUnit ? unitOf(given.largestUnit) : usual;
  if (largest === "" || !allowed.test(largest)) return undefined;
  const [unit, largestMs] = [member.replace(/s$/, ""), UNITS_MS.get(largest)];
  if (largestMs === undefined) {
    const months = operator("*", numberBy(monthsBetween, from.time, to.time), constant(sign));
    if (unit === "month") return wholeUnits(months, largest === "year" ? 12 : undefined);
    const isInYears = unit === "year" && largest === "year";
    return isInYears ? wholeUnits(operator("/", months, constant(12))) : undefined;
  }
  const [early, late] = sign > 0 ? [from, to] : [to, from];
  const totalIn = (unitMs: number) =>
    numberBy(
      totalOf,
      operator("-", late.time, early.time),
      operator("-", late.nanos, early.nanos),
      constant(unitMs),
    );
  if (member === "total" && args.length === 1) {
    const unitMs = UNITS_MS.get(unitOf(fieldsOf(args[0]!, /^unit$/)?.unit ?? args[0]));
    return unitMs === undefined ? undefined : totalIn(unitMs);
  }
  const unitMs = UNITS_MS.get(unit);
  if (unitMs === undefined || unitMs > largestMs) return undefined;
  return wholeUnits(totalIn(unitMs), unitMs < largestMs ? RANGES[unit] : undefined);
}

const CLOCK_UNITS = /^(hour|minute|second|millisecond)$/;

/** That of a difference without options, and those that are computed here. */
const LARGEST_UNITS: Readonly<Record<string, readonly [usual: string, allowed: RegExp]>> = {
  Instant: ["second", CLOCK_UNITS],
  ZonedDateTime: ["hour", CLOCK_UNITS],
  PlainTime: ["hour", CLOCK_UNITS],
  PlainDateTime: ["day", /^(day|hour|minute|second|millisecond)$/],
  PlainDate: ["day", /^(year|month|day)$/],
  PlainYearMonth: ["year", /^(year|month)$/],
};
