/** Finds the tests that types alone decide, such as `count !== ""` for a column of numbers. */

import { type Expression, resultOf } from "./expression.ts";
import type { ValueType } from "./value-type.ts";
import { isMissing } from "./walk.ts";

type TypeOf = (e: Expression) => ValueType | undefined;

/** Undefined if values decide. The test must still be evaluated, as it may fail or count. */
export function truthOf(whole: Expression, typeOf: TypeOf): boolean | undefined {
  const e = resultOf(whole);
  if (e.kind !== "operator") return undefined;
  const [a, b] = e.args as [Expression, Expression];
  if (e.name === "!") return negated(truthOf(a, typeOf));
  if (e.name === "&&" || e.name === "||") {
    const [truths, deciding] = [e.args.map((it) => truthOf(it, typeOf)), e.name === "||"];
    if (truths.includes(deciding)) return deciding;
    return truths.includes(undefined) ? undefined : !deciding;
  }
  if (!/^[=!]==?$/.test(e.name) || !differs(typeOf(a), b, e.name.length === 3)) return undefined;
  return e.name.startsWith("!");
}

function negated(truth: boolean | undefined): boolean | undefined {
  return truth === undefined ? undefined : !truth;
}

/** Whether no value of this type equals `other`. */
function differs(type: ValueType | undefined, other: Expression, isStrict: boolean): boolean {
  if (!type || !/^(number|bigint|string|boolean|date)$/.test(type.kind)) return false;
  if (other.kind !== "constant" || other.source) return false;
  if (isMissing(other)) return !type.isNullable;
  return isStrict && typeof other.value !== "object" && typeof other.value !== type.kind;
}
