/** Finds the moment of an expression whose value is one of `Temporal`. */

import { DAY_MS } from "../../../../../types/times.ts";
import {
  call,
  constant,
  type Expression,
  type ExpressionOf,
  operator,
  sequence,
} from "../../../expressions/expression.ts";
import {
  isAlwaysMissing,
  temporalClassOf,
  temporalMemberOf,
} from "../../../expressions/temporal-classes.ts";
import type { TemporalClass } from "../../../expressions/temporal-members.ts";
import { has, isSame } from "../../../expressions/walk.ts";
import {
  addMonths,
  instantAt,
  nanosAt,
  ofString,
  plainTimeAt,
  timeOfDate,
  wholeTime,
} from "./arithmetic.ts";
import {
  converted,
  floorTo,
  inZone,
  isOfDays,
  type Moment,
  momentOfValue,
  numberBy,
  numbersOf,
  plus,
  remembered,
  timeOfWall,
  valueAt,
  wallOf,
  ZERO,
} from "./moments.ts";
import { type Amount, amountOf, fieldsOf, ifValid, UNITS_MS, unitOf } from "./operands.ts";

const [INSTANT, PLAIN_TIME, NANOS] = [instantAt, plainTimeAt, nanosAt].map((ofBytes) => ({
  f: ofString(ofBytes),
  ofBytes,
}));
const NO_TIME = constant(Number.NaN);

/** Also has those that no rule finds, as of the states of loops. */
export const moments: WeakMap<Expression, Moment | undefined> = new WeakMap();

export function momentOf(e: Expression): Moment | undefined {
  if (!moments.has(e)) moments.set(e, temporalClassOf(e) && !has(e, "count") ? find(e) : undefined);
  return moments.get(e);
}

/** `Temporal[type].from(e)`, as methods do it with an argument. */
export function momentFrom(type: TemporalClass, e: Expression): Moment | undefined {
  if (e.kind === "constant")
    return momentOfValue(ifValid(() => Temporal[type].from(e.value as never)));
  const known = momentOf(e);
  if (known || temporalClassOf(e)) return known && converted(known, type);
  const { year, month, day } = fieldsOf(e, /^(year|month|day)$/) ?? {};
  if (year && month && day) return converted(dateOf([year, month, day]), type);
  if (type === "Instant") return { type, time: numberBy(INSTANT!, e), nanos: numberBy(NANOS!, e) };
  if (type !== "PlainDate" && type !== "PlainDateTime") return undefined;
  const [time, nanos] = [numberBy(PLAIN_TIME!, e), numberBy(NANOS!, e)];
  return converted({ type: "PlainDateTime", time, nanos }, type);
}

/** The values of these arguments, if all are constants. */
export function valuesOf(args: readonly Expression[]): unknown[] | undefined {
  return args.every((it) => it.kind === "constant") ? args.map((it) => it.value) : undefined;
}

function find(e: Expression): Moment | undefined {
  if (e.kind === "constant") return momentOfValue(e.value);
  if (e.kind === "operator") return e.name === "?:" ? chosen(e) : undefined;
  if (e.kind === "sequence") {
    const last = momentOf(e.args.at(-1)!);
    return last && { ...last, time: sequence(e.args.slice(0, -1), last.time) };
  }
  if (e.kind !== "call" || e.args.length === 0) return undefined;
  const [type, first, rest] = [temporalClassOf(e)!, e.args[0]!, e.args.slice(1)];
  const member = temporalMemberOf(e.name);
  if (member !== undefined) {
    const receiver = momentOf(first);
    return receiver && (moved(receiver, member, rest, type) ?? byDay(receiver, member, rest, type));
  }
  if (e.name === "new Temporal.PlainDate" && rest.length === 2) return dateOf(e.args);
  if (rest.length > 0) return undefined;
  if (e.name.endsWith(".from")) return momentFrom(type, first);
  const time = e.name === "toTemporalInstant" ? call("getTime", first) : first;
  const isOfTime = time !== first || e.name.endsWith("fromEpochMilliseconds");
  return isOfTime ? { type, time: numberBy(wholeTime, time), nanos: ZERO } : undefined;
}

function dateOf(parts: readonly Expression[]): Moment {
  return { type: "PlainDate", time: numberBy(timeOfDate, ...parts), nanos: ZERO };
}

function chosen({ args: [test, ...sides] }: ExpressionOf<"operator">): Moment | undefined {
  const [yes, no] = sides.map(momentOf);
  const lacksNumbers = (side: Expression) => !momentOf(side) && !isAlwaysMissing(side);
  const either = (a: Expression, b: Expression) => (a === b ? a : operator("?:", test!, a, b));
  if (sides.some(lacksNumbers) || (yes?.zone && no?.zone && !isSame(yes.zone, no.zone)))
    return undefined;
  // The zone of one side may fail where the other is chosen.
  const { type, zone } = (yes ?? no)!;
  if (zone && zone.kind !== "constant") return undefined;
  const time = either(yes?.time ?? NO_TIME, no?.time ?? NO_TIME);
  return { type, time, nanos: either(yes?.nanos ?? ZERO, no?.nanos ?? ZERO), zone };
}

/** The result of a method that is arithmetic. */
function moved(
  of: Moment,
  method: string,
  [first, second]: readonly Expression[],
  type: TemporalClass,
): Moment | undefined {
  if (second) return undefined;
  if (method === "startOfDay" && !first) return rounded(of, DAY_MS, 0);
  if (first === undefined) return method.startsWith("to") ? converted(of, type) : undefined;
  if (method === "toZonedDateTimeISO" || method === "withTimeZone") return inZone(of, first);
  if (method === "toZonedDateTime")
    return { type, time: timeOfWall(of.time, first), nanos: of.nanos, zone: first };
  if (method === "round") return roundedBy(of, first);
  const amount = /^(add|subtract)$/.test(method) && amountOf(first, method === "add" ? 1 : -1);
  return amount ? added(of, amount) : undefined;
}

function added(of: Moment, { months, days, ms }: Amount): Moment | undefined {
  const { type, nanos, zone } = of;
  const hasDate = months !== ZERO || days !== ZERO;
  const refuses = type === "Instant" ? hasDate : type === "PlainDate" && ms !== ZERO;
  if (refuses || type === "PlainTime" || type === "PlainYearMonth") return undefined;
  let { time } = of;
  if (hasDate) {
    const wall = months === ZERO ? wallOf(of) : numberBy(addMonths, wallOf(of), months);
    time = timeOfWall(plus(wall, operator("*", days, constant(DAY_MS))), zone);
  }
  return { type, time: ms === ZERO ? time : numberBy(wholeTime, plus(time, ms)), nanos, zone };
}

function roundedBy(of: Moment, options: Expression): Moment | undefined {
  if (options.kind !== "constant" || of.type === "PlainTime") return undefined;
  const sample = valueAt(of.type, 0) as Temporal.Instant;
  const given = fieldsOf(options, /^(smallestUnit|roundingMode|roundingIncrement)$/);
  const { smallestUnit = options, roundingMode, roundingIncrement = constant(1) } = given ?? {};
  const [increment, mode = "halfExpand"] = valuesOf(
    [roundingIncrement, roundingMode ?? []].flat(),
  )!;
  const size = (UNITS_MS.get(unitOf(smallestUnit)) ?? 0) * (increment as number);
  const isKnown = Number.isInteger(increment) && /^(floor|trunc|halfExpand)$/.test(String(mode));
  if (!isKnown || size < 1000 || !ifValid(() => sample.round(options.value as never)))
    return undefined;
  // The middle of a zone's day is not always noon.
  if (of.zone && size === DAY_MS && mode === "halfExpand") return undefined;
  return rounded(of, size, mode === "halfExpand" ? size / 2 : 0);
}

function rounded(of: Moment, sizeMs: number, aheadMs: number): Moment {
  const { type, zone } = of;
  const wall = floorTo(plus(wallOf(of), constant(aheadMs)), sizeMs);
  return { type, time: timeOfWall(wall, zone), nanos: ZERO, zone, isRounded: true };
}

/** The result of any method that turns a day into a day or a month. */
function byDay(
  of: Moment,
  method: string,
  args: readonly Expression[],
  type: TemporalClass,
): Moment | undefined {
  const values = valuesOf(args);
  if (!values || !isOfDays(of.type) || !isOfDays(type)) return undefined;
  const f = (value: object) => numbersOf(Reflect.get(value, method).apply(value, values))[0];
  return { type, time: remembered(of, "number", f)!, nanos: ZERO };
}
