/**
 * What operators and standard functions make of values that are only known to lie in an interval.
 * Each rule evaluates the real operation at the bounds, where it is monotonic between them.
 */

import type { Bound } from "../../../../api/scan.ts";
import { DAY_MS } from "../../../../types/times.ts";

/** All values have the type of the bounds. None is NaN, or an invalid date. */
export class Interval {
  readonly min: Bound;
  readonly max: Bound;

  constructor(min: Bound, max: Bound) {
    this.min = min;
    this.max = max;
  }
}

type Apply = (...args: unknown[]) => unknown;
/** Gets values and at least one interval. Undefined if it cannot tell. */
type Rule = (args: readonly unknown[], apply: Apply) => Interval | boolean | undefined;

const endsOf = (it: unknown) =>
  (it instanceof Interval ? [it.min, it.max] : [it, it]) as [Bound, Bound];

function typeOf(it: unknown): string {
  const [value] = endsOf(it) as unknown[];
  return value instanceof Date ? "date" : value === null ? "undefined" : typeof value;
}

/** `<` converts a string to a number unless both are strings, which does not keep their order. */
const comparison: Rule = (args, apply) => {
  const types = args.map(typeOf);
  if (types.some((type) => /^(object|function|symbol)$/.test(type))) return undefined;
  if (types[0] !== types[1] && args[types.indexOf("string")] instanceof Interval) return undefined;
  const [a, b] = [endsOf(args[0]), endsOf(args[1])];
  const result = apply(a[0], b[1]) as boolean;
  return result === apply(a[1], b[0]) ? result : undefined;
};

/** Dates are objects, which are compared by identity. */
function areEqual(one: unknown, other: unknown): boolean | undefined {
  if (typeOf(one) !== typeOf(other)) return false;
  const [a, b] = [endsOf(one), endsOf(other)];
  if (!(a[0] <= b[1] && b[0] <= a[1])) return false;
  return (a[0] === b[1] && a[1] === b[0]) || undefined;
}

const equality =
  (isLoose: boolean, isNegated: boolean): Rule =>
  (args) => {
    const types = args.map(typeOf);
    if (isLoose && types[0] !== types[1] && !types.includes("undefined")) return undefined;
    const result = areEqual(args[0], args[1]);
    return result === undefined ? undefined : result !== isNegated;
  };

const membership: Rule = ([all, value, ...more]) => {
  const items = all instanceof Set || all instanceof Map ? all.keys() : Array.isArray(all) && all;
  if (!items || more.length > 0) return undefined;
  for (const item of items) if (areEqual(item, value) !== false) return areEqual(item, value);
  return false;
};

const startsWith: Rule = ([text, prefix, ...more]) => {
  if (typeOf(text) !== "string" || typeof prefix !== "string" || more.length > 0) return undefined;
  const [min, max] = endsOf(text).map((it) => String(it).slice(0, prefix.length));
  return areEqual(new Interval(min!, max!), prefix);
};

function between(results: readonly unknown[]): Interval | undefined {
  const [a, b] = results as [Bound, Bound];
  return a <= b ? new Interval(a, b) : b <= a ? new Interval(b, a) : undefined;
}

/** A function of one argument of these types, which is monotonic wherever `holds`. */
const monotonic =
  (types: string, holds = (_min: Date, _max: Date) => true): Rule =>
  ([value, ...more], apply) => {
    const ends = endsOf(value);
    const applies = more.length === 0 && types.includes(typeOf(value));
    return applies && holds(ends[0] as Date, ends[1] as Date)
      ? between(ends.map((it) => apply(it)))
      : undefined;
  };

const numeric = monotonic("number date");

/** An operation with a finite constant. To divide by an interval is not monotonic. */
const arithmetic =
  (name: string): Rule =>
  (args, apply) => {
    if (args.length === 1) return numeric(args, apply);
    const other = args.find((it) => !(it instanceof Interval));
    const areNumbers = args.every(
      (it) => typeOf(it) === "number" || (name === "-" && typeOf(it) === "date"),
    );
    if (!areNumbers || !Number.isFinite(Number(other))) return undefined;
    if (name === "/" && (other === 0 || other === args[0])) return undefined;
    return between([0, 1].map((end) => apply(...args.map((it) => endsOf(it)[end]))));
  };

const prefix: Rule = ([text, start, end], apply) =>
  start === 0 && typeof end === "number" && end >= 0
    ? monotonic("string")([text], (it) => apply(it, start, end))
    : undefined;

/** A clock may be set back across the turn of a year. */
const localYear: Rule = ([date], apply) =>
  typeOf(date) === "date"
    ? between(endsOf(date).map((it, end) => apply(new Date(Number(it) + (end ? DAY_MS : -DAY_MS)))))
    : undefined;

const inOneYear = (a: Date, b: Date) => a.getUTCFullYear() === b.getUTCFullYear();

const named = (names: string, rule: Rule) => names.split(" ").map((it) => [it, rule] as const);

export const INTERVAL_RULES: ReadonlyMap<string, Rule> = new Map([
  ...named("< <= > >=", comparison),
  ...["===", "!==", "==", "!="].map(
    (it) => [it, equality(it.length === 2, it[0] === "!")] as const,
  ),
  ...["+", "-", "*", "/"].map((it) => [it, arithmetic(it)] as const),
  ...named("includes has", membership),
  ...named("slice substring substr", prefix),
  ...named("Math.floor Math.ceil Math.round Math.trunc", numeric),
  ...named("getTime valueOf getUTCFullYear", monotonic("date")),
  ["startsWith", startsWith],
  ["new Date", numeric],
  ["Number", monotonic("number bigint date")],
  ["getFullYear", localYear],
  ["getUTCMonth", monotonic("date", inOneYear)],
  [
    "getUTCDate",
    monotonic("date", (a, b) => inOneYear(a, b) && a.getUTCMonth() === b.getUTCMonth()),
  ],
  [
    "toISOString",
    monotonic("date", (a, b) => a.getUTCFullYear() >= 0 && b.getUTCFullYear() <= 9999),
  ],
]);
