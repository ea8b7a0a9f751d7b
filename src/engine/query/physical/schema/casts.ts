/**
 * Makes operators treat values by their logical types. A reader may give a decimal as a number or a
 * string, and a timestamp as a string. The user's functions get these as they are, but keys must
 * compare, and sums must add, what they stand for.
 */

import { isOrderedJoin } from "../../../../api/dataset/nodes.ts";
import { errorAt } from "../../../../api/defined-in.ts";
import { jobInvalid } from "../../../../base/error.ts";
import { cut } from "../../../../base/wording/cut.ts";
import { show } from "../../../../base/wording/show.ts";
import {
  type DataType,
  isScalar,
  isWideDecimal,
  memberOf,
  type ScalarType,
  someType,
  UNKNOWN,
} from "../../../../types/data-type.ts";
import { Decimal, decimalOf, EXACT_DIGITS, unscaler } from "../../../../types/decimal.ts";
import { scalarOf } from "../../../../types/scalars.ts";
import { typeName } from "../../../../types/type-names.ts";
import { AGGREGATES } from "../../aggregates/registry.ts";
import type { Cast, Getter, Operator, OperatorOf, Picked, Typing } from "../operators.ts";
import type { Schemas } from "./schemas.ts";

/** Plain data. Null stands for no cast. */
export interface Casts {
  /** For each picked value, on each side of a join. */
  readonly values: readonly (Cast | null)[];
  readonly measures?: readonly Typing[];
  /** Those of the records of a `distinct`, or of the objects that an aggregate is grouped by. */
  readonly names?: readonly string[];
}

/**
 * Undefined if the operator needs none. `isFinal` says that no function gets its results. `stray` is
 * for the orders that have no type (`strayCast`).
 *
 * @throws SheafError `JOB_INVALID` for a join whose keys can never be equal.
 */
export function castsOf(
  operator: Operator,
  schemas: Schemas,
  isFinal: boolean,
  stray: Cast | null,
): Casts | undefined {
  if (!("picked" in operator)) return undefined;
  if (operator.kind === "distinct") {
    const { values, record } = operator.picked;
    const names = values[0] === record ? expectedNames(schemas.of(operator)) : undefined;
    return names && { values: [], names };
  }
  const [types = [], others = []] = [operator.picked].flat().map(({ fields }, port) => {
    const row = schemas.of(operator.parents[port]!);
    return fields.map((name) => (name === undefined ? UNKNOWN : memberOf(row, name)));
  });
  if (operator.kind === "aggregate") {
    const names = operator.grouping && !operator.grouping.names && expectedNames(types[0]!);
    return { ...measureCasts(operator, types, isFinal, stray), ...(names && { names }) };
  }
  if (operator.kind === "window") return measureCasts(operator, types, false, stray);
  const values =
    operator.kind === "join"
      ? joinCasts(operator, types[0]!, others)
      : types.map((type, at) =>
          at < types.length - operator.descending.length ? null : orderCast(type, stray),
        );
  return values.some(Boolean) ? { values } : undefined;
}

function expectedNames(type: DataType): string[] | undefined {
  const isKnown =
    type.kind === "struct" && !type.isOpen && !type.isTentative && type.fields.length > 0;
  return isKnown ? type.fields.map(({ name }) => name).sort() : undefined;
}

/** The last part of the key is compared with both bounds of a range, so they are cast alike. */
function joinCasts(
  join: OperatorOf<"join">,
  key: DataType,
  [other = UNKNOWN, high]: readonly DataType[],
): (Cast | null)[] {
  const cast = joinCast(join, key, other);
  if (high === undefined) return [cast];
  const last = key.kind === "tuple" ? (key.items.at(-1) ?? UNKNOWN) : key;
  const own = joinCast(join, last, high, true);
  const ofLow = cast?.to === "tuple" ? cast.items.at(-1)! : cast;
  return [cast, isKnownWide(high) ? own : ofLow && (own ?? ofLow)];
}

function isKnownWide(type: DataType): type is ScalarType<"decimal"> {
  return isWideDecimal(type) && !type.isWeak;
}

function tupleCast(items: readonly (Cast | null)[]): Cast | null {
  return items.some(Boolean) ? { to: "tuple", items } : null;
}

/**
 * A function may pass on a wide decimal in a way that loses its type. `types` are those of the
 * columns that the program has not declared as numbers. Null if none has such a decimal.
 */
export function strayCast(types: readonly DataType[]): Cast | null {
  const scales = new Set<number>();
  const note = (it: DataType): boolean => {
    if (isWideDecimal(it) && it.scale > 0) scales.add(it.scale);
    return false;
  };
  for (const type of types) someType(type, note);
  return scales.size === 0 ? null : { to: "stray", scales: [...scales] };
}

function orderCast(given: DataType, stray: Cast | null = null): Cast | null {
  if (given.isWeak) return stray;
  if (given.kind === "tuple") return tupleCast(given.items.map((it) => orderCast(it, stray)));
  if (given.kind === "unknown") return given.partly ? orderCast(given.partly, stray) : stray;
  if (given.kind === "struct") return given.isTentative ? stray : null;
  const stored = given.kind === "string" && !given.isTentative ? given.storedAs : undefined;
  const type: DataType =
    stored?.kind === "int" || stored?.kind === "float"
      ? { kind: "decimal", precision: 20, scale: 0 }
      : (stored ?? ((given.kind === "string" && given.spells) || given));
  if (!isScalar(type) || !scalarOf(type).order) return null;
  return { to: "order", type, ...(given.kind === "string" && { isOfStrings: true }) };
}

function joinCast(
  join: OperatorOf<"join">,
  left: DataType,
  right: DataType,
  isHigh = false,
): Cast | null {
  if (left.kind === "tuple" && right.kind === "tuple")
    return tupleCast(
      left.items.map((it, at) => joinCast(join, it, right.items[at] ?? UNKNOWN, isHigh)),
    );
  const wide = [left, right].find(isKnownWide);
  if (wide !== undefined) {
    const hasTexts = [left, right].some((it) => it.kind === "string" && !it.storedAs);
    // A runtime filter must not be stricter than its join, which may not know the key as a string.
    const keepsCodes = hasTexts && !isOrderedJoin(join.how) && !join.isRuntimeFilter;
    return { to: "order", type: wide, keepsCodes };
  }
  if (isOrderedJoin(join.how) && orderCast(left) && orderCast(right)) return orderCast(left);
  const [one, other] = [left, right].map(
    (it) => isScalar(it) && !it.isTentative && scalarOf(it).family,
  );
  const hasTwoUnits = left.kind === "time" && right.kind === "time" && left.unit !== right.unit;
  const differs = hasTwoUnits
    ? !left.isTentative && !right.isTentative
    : one && other && one !== other;
  if (!differs || join.isRuntimeFilter) return null;
  const example = hasTwoUnits ? 'at: "time(ns)"' : 'id: "int"';
  const [first, second] = keyNames(join, isHigh);
  const message =
    `${join.how}() can find no match: ${first} has the type ${typeName(left)}, and ${second} has the type ${typeName(right)}. ` +
    `Give both the same type, as with columns: { ${example} }, or convert one in a key function.`;
  throw errorAt(join.site, jobInvalid(message));
}

/** The two keys of a join, for a message. With `isHigh`, the second is the upper bound. */
export function keyNames({ keys, high }: OperatorOf<"join">, isHigh = false): string[] {
  return (isHigh ? [keys[0], high] : keys).map((by, port) => {
    const name = typeof by === "string" ? show(by) : cut(String(by).replace(/\s+/g, " "), 60);
    return `the ${port === 0 ? "left key" : isHigh ? "upper bound" : "right key"} ${name}`;
  });
}

function measureCasts(
  operator: OperatorOf<"aggregate" | "window">,
  types: readonly DataType[],
  isFinal: boolean,
  stray: Cast | null,
): Casts {
  const first = types.length - operator.measures.length;
  let nextKey = first - operator.measures.filter(({ key }) => key !== undefined).length;
  const isOrder = (at: number) => at < nextKey && at >= nextKey - operator.descending.length;
  const values = types.map((type, at) => (isOrder(at) ? orderCast(type, stray) : null));
  const measures = operator.measures.map(({ kind, key }, index): Typing => {
    const type = types[first + index]!;
    const { takes } = AGGREGATES[kind];
    if (key !== undefined) return { order: orderCast(types[nextKey++]!, stray) };
    if (takes === "keys") return { order: orderCast(type, stray) };
    if (kind === "sum" && type.kind === "decimal" && type.scale > 0) {
      values[first + index] = { to: "unscaled", scale: type.scale };
      return { scale: type.scale, mayWiden: isFinal };
    }
    if (takes === "numbers" && isWideDecimal(type)) values[first + index] = { to: "order", type };
    return kind === "sum" && /^(int|decimal)$/.test(type.kind) ? { mayWiden: isFinal } : {};
  });
  return { values, measures };
}

export function withCasts(operator: Operator, { values: casts, measures, names }: Casts): Operator {
  if (operator.kind === "distinct") return { ...operator, names };
  const cast = (picked: Picked): Picked => {
    const values = picked.values.map((get, index): Getter => {
      const convert = casts[index] && converterOf(casts[index]);
      return convert ? (row) => convert(get(row)) : get;
    });
    return { ...picked, values, casts };
  };
  if (operator.kind === "join")
    return { ...operator, picked: [cast(operator.picked[0]), cast(operator.picked[1])] };
  if (!("measures" in operator))
    return "picked" in operator ? { ...operator, picked: cast(operator.picked) } : operator;
  const typed = operator.measures.map((measure, index) => ({ ...measure, ...measures?.[index] }));
  const grouping = names ? { ...operator.grouping!, expected: new Set(names) } : operator.grouping;
  return { ...operator, picked: cast(operator.picked), grouping, measures: typed };
}

/** A value of another type passes unchanged, since a cast may rest on a tentative type. */
export function converterOf(cast: Cast): Getter {
  switch (cast.to) {
    case "order": {
      const order = scalarOf(cast.type).order!;
      const isCode = (text: string) => cast.keepsCodes && /^0\d+$/.test(text);
      return (value) =>
        typeof value === "string" && !isCode(value) ? (order(value) ?? value) : value;
    }
    case "stray": {
      const form = new RegExp(`^-?\\d+\\.(${cast.scales.map((it) => `\\d{${it}}`).join("|")})$`);
      return (value) =>
        typeof value === "string" && value.length > EXACT_DIGITS && form.test(value)
          ? decimalOf(value)
          : value;
    }
    case "tuple": {
      const items = cast.items.map((item) => item && converterOf(item));
      return (value) =>
        Array.isArray(value) ? value.map((it, at) => items[at]?.(it) ?? it) : value;
    }
    case "unscaled": {
      const [unscale, factor] = [unscaler(cast.scale), Number(`1e${cast.scale}`)];
      return (value) => {
        if (value instanceof Decimal) return value;
        return unscale(value) ?? (typeof value === "number" ? value * factor : value);
      };
    }
  }
}
