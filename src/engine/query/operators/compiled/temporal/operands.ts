/** Reads the arguments of `Temporal`'s methods: units, options and durations. */

import { DAY_MS } from "../../../../../types/times.ts";
import { constant, type Expression, isObject, operator } from "../../../expressions/expression.ts";
import { wholeNumber } from "./arithmetic.ts";
import { numberBy, ZERO } from "./moments.ts";

/** Those whose length is fixed, from the largest. */
export const UNITS_MS: ReadonlyMap<string, number> = new Map([
  ["day", DAY_MS],
  ["hour", 3_600_000],
  ["minute", 60_000],
  ["second", 1000],
  ["millisecond", 1],
]);

/** The singular of a constant. */
export function unitOf(e: Expression | undefined): string {
  return e?.kind === "constant" && typeof e.value === "string" ? e.value.replace(/s$/, "") : "";
}

/** Those of a literal or of a constant record, if it has no others than `names`. */
export function fieldsOf(e: Expression, names: RegExp): Record<string, Expression> | undefined {
  const isRecord = e.kind === "constant" && isObject(e.value) && e.value.constructor === Object;
  const parts = isRecord
    ? Object.entries(e.value as object).map(([name, value]) => ({ name, value: constant(value) }))
    : e.kind === "object"
      ? e.parts
      : undefined;
  if (!parts?.every(({ name }) => name !== undefined && names.test(name))) return undefined;
  const fields = Object.fromEntries(parts.map(({ name, value }) => [name, value]));
  // A value that a later one replaces may fail.
  return Object.keys(fields).length === parts.length ? fields : undefined;
}

/** A duration as it is added: first its months, then its days, then the rest. */
export interface Amount {
  readonly months: Expression;
  readonly days: Expression;
  readonly ms: Expression;
}

const FACTORS: Readonly<Record<string, readonly [part: keyof Amount, factor: number]>> = {
  years: ["months", 12],
  months: ["months", 1],
  weeks: ["days", 7],
  days: ["days", 1],
  hours: ["ms", 3_600_000],
  minutes: ["ms", 60_000],
  seconds: ["ms", 1000],
  milliseconds: ["ms", 1],
};

/** For a constant, or for a literal with one unit. A part that it lacks is `ZERO`. */
export function amountOf(e: Expression, sign: 1 | -1): Amount | undefined {
  if (e.kind === "constant") return constantAmount(e.value, sign);
  const [[name = "", value] = [], other] = Object.entries(fieldsOf(e, /s$/) ?? {});
  if (value === undefined || other || !Object.hasOwn(FACTORS, name)) return undefined;
  const [part, factor] = FACTORS[name]!;
  const scaled = operator("*", numberBy(wholeNumber, value), constant(sign * factor));
  return { months: ZERO, days: ZERO, ms: ZERO, [part]: scaled };
}

function constantAmount(value: unknown, sign: number): Amount | undefined {
  const duration = ifValid(() => Temporal.Duration.from(value as Temporal.DurationLike));
  if (duration?.microseconds !== 0 || duration.nanoseconds !== 0) return undefined;
  const sums = { months: 0, days: 0, ms: 0 };
  for (const [name, [part, factor]] of Object.entries(FACTORS))
    sums[part] += sign * factor * Reflect.get(duration, name);
  const of = (sum: number) => (sum === 0 ? ZERO : constant(sum));
  return { months: of(sums.months), days: of(sums.days), ms: of(sums.ms) };
}

/** Undefined if it throws, which the function then does for each record. */
export function ifValid<T>(compute: () => T): T | undefined {
  try {
    return compute();
  } catch {
    return undefined;
  }
}
