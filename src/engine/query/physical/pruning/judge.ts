/**
 * Decides a predicate for all rows of a zone at once, by abstract interpretation. It takes the
 * cases of each field apart: missing, NaN, or within the bounds.
 *
 * What always holds: the verdict is "some" if any row could throw, count, or reach opaque code.
 */

import {
  type Bound,
  type ColumnTest,
  isBound,
  type Verdict,
  type Zone,
} from "../../../../api/scan.ts";
import {
  constant,
  type Expression,
  type ExpressionOf,
  INPUT,
} from "../../expressions/expression.ts";
import { interpret } from "../../expressions/interpret.ts";
import { BINARY } from "../../expressions/operations.ts";
import { SELECTS } from "../../expressions/standard.ts";
import { isMovable } from "../../expressions/tree.ts";
import { infer } from "../../expressions/typing.ts";
import { BOOLEAN, DATA, typeOfValue, union, type ValueType } from "../../expressions/value-type.ts";
import { childrenOf, field, has, pathsOf, withChildren } from "../../expressions/walk.ts";
import { INTERVAL_RULES, Interval } from "./intervals.ts";

/** A value of which only the type is known, and perhaps whether it is truthy. */
class Unknown {
  readonly type: ValueType;
  readonly truth: boolean | undefined;

  constructor(type: ValueType, truth?: boolean) {
    this.type = type;
    this.truth = truth;
  }
}

/** As the receiver of `has`, it stands for the keys of a join's other side. It never fails. */
export class KeySet {
  readonly overlaps: (min: Bound, max: Bound) => boolean;
  readonly bitmap: ColumnTest["bitmap"];

  constructor({ overlaps, bitmap }: KeySet) {
    this.bitmap = bitmap;
    this.overlaps = overlaps;
  }
}

const MAY_THROW = Symbol();
const HAS_EFFECT = Symbol();
const ANY_BOOLEAN = new Unknown(BOOLEAN);
const CASES_MAX = 256;

type Zones = ReadonlyMap<string, Zone | undefined>;

/** `record` is what the reader guarantees, for the fields that have no zone. */
export function judge(predicate: Expression, zones: Zones, record: ValueType): Verdict {
  const cases: Map<string, unknown>[] = [new Map()];
  const truths = new Set<boolean | undefined>();
  for (const chosen of cases) {
    const valueOfField = (name: string): unknown => {
      const zone = zones.get(name);
      if (zone === undefined)
        return new Unknown((record.kind === "object" && record.fields.get(name)) || DATA);
      if (!chosen.has(name)) {
        const [first, ...others] = casesOf(zone);
        for (const other of others) cases.push(new Map(chosen).set(name, other));
        chosen.set(name, first);
      }
      return chosen.get(name);
    };
    truths.add(truthOf(new Evaluation(valueOfField).of(predicate)));
    if (truths.has(undefined) || truths.size > 1 || cases.length > CASES_MAX) return "some";
  }
  return truths.has(true) ? "all" : "none";
}

function casesOf({ bounds, mayBeMissing, mayBeNaN }: Zone): unknown[] {
  // The bounds of floats do not tell 0 from -0.
  const isOne = bounds && bounds[0] === bounds[1] && !(mayBeNaN && bounds[0] === 0);
  return [
    ...(bounds ? [isOne ? bounds[0] : new Interval(...bounds)] : []),
    ...(mayBeMissing ? [undefined] : []),
    ...(mayBeNaN ? [Number.NaN] : []),
  ];
}

const isTrouble = (value: unknown) => value === MAY_THROW || value === HAS_EFFECT;
const isExact = (value: unknown) => !(value instanceof Unknown || value instanceof Interval);

function truthOf(value: unknown): boolean | undefined {
  if (value instanceof Unknown) return value.truth;
  if (!(value instanceof Interval)) return isTrouble(value) ? undefined : Boolean(value);
  const { min, max } = value;
  if (typeof min === "string" || typeof min === "object") return min !== "" || undefined;
  return Number(min) > 0 || Number(max) < 0 || undefined;
}

function typeOf(value: unknown): ValueType {
  if (value instanceof Unknown) return value.type;
  return typeOfValue(value instanceof Interval ? value.min : value);
}

function troubleIn(values: readonly unknown[]): unknown {
  return [HAS_EFFECT, MAY_THROW].find((it) => values.includes(it));
}

function either(a: unknown, b: unknown): unknown {
  const truth = truthOf(a) === truthOf(b) ? truthOf(a) : undefined;
  return troubleIn([a, b]) ?? new Unknown(union(typeOf(a), typeOf(b)), truth);
}

/** Its values are exact ones, an `Interval`, an `Unknown`, or one of the two troubles. */
class Evaluation {
  readonly #field: (name: string) => unknown;
  readonly #values = new Map<Expression, unknown>();

  constructor(valueOfField: (name: string) => unknown) {
    this.#field = valueOfField;
  }

  of(e: Expression): unknown {
    if (!this.#values.has(e)) this.#values.set(e, this.#compute(e));
    return this.#values.get(e);
  }

  #compute(e: Expression): unknown {
    if (e.kind === "constant") return e.value;
    if (e.kind === "input" || e.kind === "scope") return new Unknown({ kind: "data" }, true);
    if (e.kind === "field" && e.of.kind === "input") return this.#field(e.name);
    // A side may be a resource with any methods.
    if (e.kind === "field" && e.of.kind === "scope")
      return e.name === "count" ? new Unknown(DATA) : HAS_EFFECT;
    if (e.kind === "operator" && SELECTS.test(e.name)) return this.#selection(e);
    if (e.kind === "loop") return has(e, "scope", "count", "throw") ? HAS_EFFECT : this.#loop(e);
    if (!/^(field|operator|call|check|array|object|sequence|orTrue)$/.test(e.kind))
      return HAS_EFFECT;
    const args = childrenOf(e).map((it) => this.of(it));
    if (e.kind === "orTrue") return args[0] === MAY_THROW ? new Unknown(DATA) : args[0];
    if (e.kind !== "check" && childrenOf(e).some(({ kind }) => kind === "scope")) return HAS_EFFECT;
    return troubleIn(args) ?? (e.kind === "sequence" ? args.at(-1) : applied(e, args));
  }

  /** It runs if each field that it reads has one value, as the columns of a partition have. */
  #loop(e: Expression): unknown {
    const names = pathsOf(e).map(([name]) => name);
    if (!isMovable(e) || names.includes(undefined)) return MAY_THROW;
    const entries = names.map((name) => [name, this.#field(name!)]);
    try {
      const areExact = entries.every(([, value]) => isExact(value));
      return areExact ? interpret(e, Object.fromEntries(entries)) : MAY_THROW;
    } catch {
      return MAY_THROW;
    }
  }

  #selection({ name, args }: ExpressionOf<"operator">): unknown {
    const first = this.of(args[0]!);
    const arg = (index: number) => this.of(args[index]!);
    if (isTrouble(first)) return troubleIn(args.map((it) => this.of(it)));
    if (name === "??") return first instanceof Unknown ? either(first, arg(1)) : (first ?? arg(1));
    const truth = truthOf(first);
    if (name === "?:") return truth === undefined ? either(arg(1), arg(2)) : arg(truth ? 1 : 2);
    const deciding = name === "||";
    if (truth === undefined) return either(new Unknown(typeOf(first), deciding), arg(1));
    return truth === deciding ? first : arg(1);
  }
}

function applied(e: Expression, args: readonly unknown[]): unknown {
  const [first, second] = args;
  if (first instanceof KeySet) {
    if (second instanceof Unknown) return ANY_BOOLEAN;
    const { min, max } = second instanceof Interval ? second : { min: second, max: second };
    return second !== undefined && first.overlaps(min as Bound, max as Bound) && ANY_BOOLEAN;
  }
  const binary = e.kind === "operator" && args.length === 2 ? BINARY[e.name] : undefined;
  const apply = (...values: unknown[]) =>
    binary
      ? binary(...(values as [number, number]))
      : interpret(withChildren(e, values.map(constant)));
  const name = e.kind === "operator" || e.kind === "call" ? e.name : "";
  try {
    if (args.every(isExact)) return apply(...args);
    if (name === "!" && truthOf(first) !== undefined) return !truthOf(first);
    if (!args.some((it) => it instanceof Unknown)) {
      // Between two strings, a reader may give bytes for one that is not valid UTF-8.
      if (name === "typeof" && typeof (first as Interval).min !== "string")
        return apply((first as Interval).min);
      const result = INTERVAL_RULES.get(name)?.(args, apply);
      if (result !== undefined) return result;
      const isScalar = (it: unknown) => it instanceof Interval || isBound(it);
      if (/^([<>]=?|[=!]==?)$/.test(name) && args.every(isScalar)) return ANY_BOOLEAN;
    }
  } catch {
    return MAY_THROW;
  }
  const typed = withChildren(
    e,
    childrenOf(e).map((it, at) => (it.kind === "constant" ? it : field(INPUT, String(at)))),
  );
  const items = childrenOf(e).map((it, at) => (it.kind === "constant" ? DATA : typeOf(args[at])));
  const { type, failing } = infer(typed, { kind: "tuple", items });
  return failing.has(typed) ? MAY_THROW : new Unknown(type);
}
