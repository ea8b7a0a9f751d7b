/**
 * A job's `reduce` and `combine` may be an aggregate, or a built-in such as `first`. This file
 * turns them into the functions and codecs that the engine runs.
 */

import { jobInvalid } from "../../base/error.ts";
import type { AnyCodec } from "../codec/codec.ts";
import type { NumberFold } from "../functions.ts";
import type { Aggregate, AggregateParts, PartsFor } from "./aggregate.ts";
import { FRACTION_SUM, fractionFold } from "./fraction-sum.ts";

/** The fields of a job definition that an aggregate can affect. */
interface GivenFunctions {
  readonly intermediate: { readonly value: AnyCodec };
  readonly result?: AnyCodec;
  readonly combine?: unknown;
  readonly reduce: unknown;
}

/** The same fields in the form that the engine runs; see `ErasedDefinition`. */
interface Functions {
  readonly value: AnyCodec;
  readonly start: AggregateParts["start"];
  readonly combine: AggregateParts["combine"] | undefined;
  readonly fold: AggregateParts["fold"];
  readonly reduce: AggregateParts["reduce"];
  readonly result: AnyCodec;
}

/** The functions of a job, and the codecs of the values between them. */
export function functionsOf(definition: GivenFunctions): Functions {
  const { combine, reduce } = definition;
  const { value } = definition.intermediate;
  checkPair(combine, reduce);
  if (value.numeric !== "int" && (isSum(combine) || isSum(reduce))) {
    return fractionsOf(definition);
  }
  const reducing = partsOf(reduce, value);
  const combining = partsOf(combine, value);
  return {
    value: reducing?.state ?? value,
    start: reducing?.start,
    combine: (combining?.combine ?? combine ?? reducing?.combine) as Functions["combine"],
    fold: combine === undefined ? reducing?.fold : combining?.fold,
    reduce: (reducing?.reduce ?? reduce) as Functions["reduce"],
    result: definition.result ?? reducing?.result ?? value,
  };
}

/**
 * Returns the functions for a job that uses `sum` on values that may be fractions. The combiner
 * emits several numbers, which only the reducer adds up exactly. With another `reduce`, the last
 * digits of the result would depend on which values were combined, so `sum` is then not run as a
 * combiner.
 */
function fractionsOf({ combine, reduce, intermediate, result }: GivenFunctions): Functions {
  const { value } = intermediate;
  const combiner = isSum(reduce) ? FRACTION_SUM.combine : undefined;
  return {
    value,
    start: undefined,
    combine: isSum(combine) ? combiner : (combine as Functions["combine"]),
    fold: isSum(combine) && isSum(reduce) ? fractionFold(value) : undefined,
    reduce: isSum(reduce) ? FRACTION_SUM.reduce : (reduce as Functions["reduce"]),
    result: result ?? value,
  };
}

function isSum(given: unknown): boolean {
  return (given as Partial<NumberFold> | undefined)?.builtin === "sum";
}

function partsOf(given: unknown, values: AnyCodec): AggregateParts | undefined {
  return (given as { partsFor?: PartsFor } | undefined)?.partsFor?.(values);
}

/**
 * Throws if `combine` and `reduce` do not match. As a combiner, an aggregate emits states that only
 * the same aggregate can reduce. As a reducer, it accepts only its own states.
 */
function checkPair(combine: unknown, reduce: unknown): void {
  if (combine === undefined || combine === reduce) return;
  const combining = nameOf(combine);
  const reducing = nameOf(reduce);
  if (combining === reducing && !combining?.startsWith("aggregate(")) return;
  if (reducing !== undefined) {
    throw jobInvalid(`"reduce" is ${reducing}, which has its own combiner. Leave out "combine".`);
  }
  throw jobInvalid(
    `"combine" is ${combining}, which works only together with the same "reduce". Use it for ` +
      '"reduce", and leave out "combine".',
  );
}

function nameOf(given: unknown): string | undefined {
  return (given as Partial<Aggregate<unknown, unknown>> | undefined)?.aggregate;
}
