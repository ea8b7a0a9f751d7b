/**
 * Measures: what `aggregate` computes for each group. No result depends on how the input was
 * divided. This file has their types and their descriptions; `engine/query/aggregates/` computes
 * them.
 */

import { show } from "../../base/wording/show.ts";
import type { Decimal } from "../../types/decimal.ts";
import { checkArity } from "../arity.ts";
import { rememberDefinition } from "../defined-in.ts";
import { checkNames } from "../format-options.ts";
import { checkBy, checkFlag, checkFunction, wrongArgument } from "./arguments.ts";
import type { By, Condition, Key, KeyPart, Missing, ValueOf } from "./fields.ts";
import type { FoldNode, MeasureKind, MeasureNode } from "./nodes.ts";

/** One result for each group, as a method of {@link Measures} describes it. R is its type. */
export interface Measure<R> {
  readonly kind: "measure";
  /** Never set; only for type inference. @internal */
  readonly types?: { readonly result: R };
}

export type Results<M> = { [Name in keyof M]: M[Name] extends Measure<infer R> ? R : never };

/** The result is missing if all values may be. */
type OrMissing<V, R> = [Extract<V, Missing>] extends [never] ? R : R | undefined;
/** A numeric field, or a function that gives a number. */
export type Numeric<T> = By<T, number | bigint | Decimal | Missing>;
type Total<V> = V extends Missing ? 0 : V extends bigint ? bigint : V extends number ? number : V;
/** The type of a sum that is `undefined` if all values are missing. */
export type NullableTotal<V> = V extends Missing ? undefined : Total<V>;
/** A missing result is always `undefined`. */
type Present<V> = OrMissing<V, Exclude<V, Missing>>;

/**
 * The aggregate functions. As in SQL, `null` and `undefined` are skipped, except
 * by `first`, `last`, `list` and `fold`. `None` is the result for an empty dataset.
 */
export interface Measures<T, None = never> {
  /** The number of records, or of those for which `where` is truthy. */
  count(where?: (record: T) => Condition): Measure<number>;
  /** The exact number of distinct values. They need not fit in memory. */
  countDistinct(by: By<T, Key>): Measure<number>;
  /** The sum as in SQL: `undefined` instead of 0 if there are no values. */
  sum<const B extends Numeric<T>>(
    by: B,
    options: { readonly nullable: true },
  ): Measure<NullableTotal<ValueOf<T, B> | None>>;
  /** The exact sum of the numbers, rounded once; 0 without any. Decimal columns add as decimals. */
  sum(by: By<T, number | Missing>): Measure<number>;
  /** The exact sum of bigints or of Decimals; the number 0 without any. */
  sum<const B extends Numeric<T>>(by: B): Measure<Total<ValueOf<T, B> | None>>;
  /** The exact sum, divided by the number of values. */
  average<const B extends Numeric<T>>(by: B): Measure<OrMissing<ValueOf<T, B>, number> | None>;
  /** The sample standard deviation; undefined for fewer than two values. */
  standardDeviation(by: Numeric<T>): Measure<number | undefined>;
  /**
   * The exact quantile, interpolated between two values: a `share` of 0.5 gives the median. The
   * values need not fit in memory. NaN counts as the greatest value, with a warning. `error`, an
   * acceptable relative error, has no effect.
   */
  quantile<const B extends Numeric<T>>(
    by: B,
    share: number,
    options?: { readonly error?: number },
  ): Measure<OrMissing<ValueOf<T, B>, number> | None>;
  /** The least value, in the order of `sortBy`. */
  min<const B extends By<T, KeyPart>>(by: B): Measure<Present<ValueOf<T, B>> | None>;
  /** The greatest value, in the order of `sortBy`. */
  max<const B extends By<T, KeyPart>>(by: B): Measure<Present<ValueOf<T, B>> | None>;
  /** The value of the first record, in the order of the dataset. */
  first<const B extends By<T, unknown>>(by: B): Measure<ValueOf<T, B> | None>;
  /** The value of the last record, in the order of the dataset. */
  last<const B extends By<T, unknown>>(by: B): Measure<ValueOf<T, B> | None>;
  /** The values of all records, in the order of the dataset; at most 32 MB for one group. */
  list<const B extends By<T, unknown>>(by: B): Measure<ValueOf<T, B>[]>;
  /** The value of the first record with the least key. Records without a key are skipped. */
  minBy<const B extends By<T, unknown>, const K extends By<T, Key>>(
    value: B,
    key: K,
  ): Measure<OrMissing<ValueOf<T, K>, ValueOf<T, B>> | None>;
  /** The same for the greatest key: `of.maxBy("status", "time")` is the latest status. */
  maxBy<const B extends By<T, unknown>, const K extends By<T, Key>>(
    value: B,
    key: K,
  ): Measure<OrMissing<ValueOf<T, K>, ValueOf<T, B>> | None>;
  /** A user-defined aggregate of these values. */
  fold<const B extends By<T, unknown>, State, R = State>(
    by: B,
    fold: Fold<ValueOf<T, B>, State, R>,
  ): Measure<NoInfer<R>>;
  /** The same for a fold that is defined elsewhere, with the type of its values. */
  fold<V, State, R = State>(by: (record: T) => V, fold: Fold<V, State, R>): Measure<NoInfer<R>>;
}

/**
 * A user-defined aggregate, for `of.fold()`. Each task adds its values to a state, and the states
 * are merged in the order of the dataset. Merging two states must equal adding all their values to
 * one; otherwise the result depends on how the input was split, as a sum of fractions does. A state
 * is anything that a record may be. `add` and `merge` may change it, but must have no other effect.
 */
export interface Fold<V, State, R = State> {
  /** Returns a new state of no values. */
  readonly start: () => State;
  readonly add: (state: State, value: V) => State;
  readonly merge: (earlier: State, later: State) => State;
  /** Without it, the state is the result. */
  readonly finish?: (state: State) => R;
}

interface MeasureObject extends Measure<unknown> {
  readonly node: Omit<MeasureNode, "name">;
}

function method(kind: MeasureKind): (...given: unknown[]) => MeasureObject {
  const call = `of.${kind}()`;
  return function measure(by, second, options) {
    checkArity(
      call,
      arguments,
      kind === "quantile" ? 3 : /^(sum|minBy|maxBy|fold)$/.test(kind) ? 2 : 1,
    );
    const site = {};
    rememberDefinition(site, measure);
    if (kind === "count") {
      const where = by === undefined ? undefined : checkFunction(call, by);
      return { kind: "measure", node: { kind, by: where, site } };
    }
    const node = { kind, by: checkBy(call, by), site };
    if (kind === "minBy" || kind === "maxBy")
      return { kind: "measure", node: { ...node, key: checkBy(`The key of ${call}`, second) } };
    if (kind === "fold") return { kind: "measure", node: { ...node, fold: checkFold(second) } };
    if (kind === "sum" && checkFlag(call, "nullable", second))
      return { kind: "measure", node: { ...node, isNullable: true } };
    if (kind !== "quantile") return { kind: "measure", node };
    const share = second;
    if (typeof share !== "number" || !(share >= 0 && share <= 1)) {
      throw wrongArgument(call, "a share from 0 to 1, such as 0.5 for the median", share);
    }
    checkNames(call, options ?? {}, ["error"]);
    return { kind: "measure", node: { ...node, share } };
  };
}

/** A measure that is shown with the line which called `method`. */
export function measureOf(
  method: (...given: never[]) => unknown,
  node: Omit<MeasureNode, "name" | "site">,
): MeasureObject {
  const site = {};
  rememberDefinition(site, method);
  return { kind: "measure", node: { ...node, site } };
}

function checkFold(given: unknown): FoldNode {
  const { start, add, merge, finish = start } = Object(given) as FoldNode;
  if (![start, add, merge, finish].every((f) => typeof f === "function")) {
    const wanted = "a value, and an object with the functions start, add, merge and perhaps finish";
    throw wrongArgument("of.fold()", wanted, given);
  }
  checkNames("of.fold()", given as object, ["start", "add", "merge", "finish"]);
  return given as FoldNode;
}

export const MEASURE_KINDS: readonly MeasureKind[] = [
  ...(["count", "countDistinct", "sum", "average", "standardDeviation", "quantile"] as const),
  ...(["min", "max", "first", "last", "list", "minBy", "maxBy", "fold"] as const),
];
export const OF = Object.freeze(
  Object.fromEntries(MEASURE_KINDS.map((kind) => [kind, method(kind)])),
);
/** The shuffle numbers the measures of a group in one byte. */
export const MEASURES_MAX = 250;

/** Calls the function that describes measures. @throws SheafError `JOB_INVALID`. */
export function measuresOf(
  describe: unknown,
  call = "aggregate()",
  of: object = OF,
): MeasureNode[] {
  const example = "(of) => ({ orders: of.count() })";
  if (typeof describe !== "function") {
    throw wrongArgument(call, `a function such as ${example}`, describe);
  }
  const described: unknown = describe(of);
  if (typeof described !== "object" || described === null || isMeasure(described)) {
    const wanted = `a function that returns an object of measures, such as ${example}`;
    throw wrongArgument(call, wanted, isMeasure(described) ? "one measure" : described);
  }
  const entries = Object.entries(described);
  if (entries.length > MEASURES_MAX) {
    throw wrongArgument(call, `at most ${MEASURES_MAX} measures`, entries.length);
  }
  return entries.map(([name, measure]) => {
    if (isMeasure(measure)) return { name, ...measure.node };
    const wanted =
      `a measure for ${show(name)}, such as of.sum("amount"). To compute with measures, add a ` +
      "map() after it. It was given";
    throw wrongArgument(call, wanted, measure, "");
  });
}

function isMeasure(value: unknown): value is MeasureObject {
  return (value as Partial<MeasureObject> | null | undefined)?.kind === "measure";
}

/** Undefined if the value is not a measure. */
export function measureNodeOf(value: unknown): MeasureObject["node"] | undefined {
  return isMeasure(value) ? value.node : undefined;
}

/** In a window and a pivot, the sum of no values is missing, as in SQL. */
export function withNullableSum(measure: MeasureNode): MeasureNode {
  return measure.kind === "sum" ? { ...measure, isNullable: true } : measure;
}

/** The measures of `count()`. */
export function counting(site: MeasureNode["site"]): MeasureNode[] {
  return [{ name: "count", kind: "count", by: undefined, site }];
}
