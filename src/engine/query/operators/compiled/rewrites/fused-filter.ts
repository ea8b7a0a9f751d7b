/**
 * Moves the filters that follow a map into its loop, so that the fields of rejected rows are not
 * computed. Unlike the optimizer, it knows the types of a batch, and what they share runs once.
 */

import {
  constant,
  type Expression,
  type ExpressionOf,
  resultOf,
  sequence,
  stepsOf,
} from "../../../expressions/expression.ts";
import { mayNotEnd } from "../../../expressions/loops.ts";
import { loopsNeedSteps, partOf } from "../../../expressions/tree.ts";
import type { ValueType } from "../../../expressions/value-type.ts";
import {
  childrenOf,
  has,
  isMissing,
  nodesOf,
  pathOf,
  sharedObjects,
  transform,
} from "../../../expressions/walk.ts";
import { allOf, conjunctsOf } from "../../../logical/predicates.ts";
import { outcomesOf, withOutcomes } from "./chosen-records.ts";

const TRUE = constant(true);

/**
 * `[test, record]`, whose test rejects only rows that these predicates
 * reject without an error. Undefined if that would spare no call.
 */
export function fusedFilter(
  record: Expression,
  predicates: readonly Expression[],
  inputType: ValueType,
): Expression | undefined {
  if (has(record, "count") || mayNotEnd(record) || loopsNeedSteps(record)) return undefined;
  const conjuncts = predicates.flatMap(conjunctsOf).filter((it) => !holdsForObjects(it));
  const test = withOutcomes(record, (it) => testOf(it, conjuncts, inputType));
  const isSpared = (e: Expression) => /^(call|loop)$/.test(e.kind) && !nodesOf(test).includes(e);
  if (outcomesOf(test).every((it) => it === TRUE) || !nodesOf(record).some(isSpared))
    return undefined;
  const both: Expression = { kind: "array", args: [test, record] };
  // The test runs before the steps that make such objects.
  return sharedObjects(both).size > 0 ? undefined : both;
}

function testOf(e: Expression, conjuncts: readonly Expression[], type: ValueType): Expression {
  if (e.kind !== "object") return TRUE;
  const tests: Expression[] = [];
  for (const conjunct of conjuncts) {
    let isKnown = true;
    const test = transform(conjunct, (it, original) => {
      // The record may have the same loop.
      if (it.kind === "variable") return { ...it };
      const inner = it.kind === "field" && pathOf(original) && nestedPartOf(it, type);
      if (inner) return inner;
      if (!childrenOf(original).some(({ kind }) => kind === "input")) return it;
      const isPresent = (it.kind === "check" && it.name === "present") || holdsForObjects(it);
      const part = it.kind === "field" ? partOf(e, it.name, type) : isPresent ? TRUE : undefined;
      isKnown &&= part !== undefined;
      return part ?? it;
    });
    if (!isKnown) break;
    tests.push(test);
  }
  return tests.length > 0 ? allOf(tests) : TRUE;
}

/** The loop checks the other fields of the record before its test. */
function nestedPartOf(
  { of, name }: ExpressionOf<"field">,
  type: ValueType,
): Expression | undefined {
  const literal = resultOf(of);
  const part = literal.kind === "object" ? partOf(literal, name, type) : undefined;
  return part && sequence(stepsOf(of), part);
}

/** Whether it only asks if there is a record. */
function holdsForObjects(e: Expression): boolean {
  if (e.kind !== "operator" && e.kind !== "call") return e.kind === "input";
  if (e.args[0]?.kind !== "input") return false;
  return e.name === "Boolean" || (/^!==?$/.test(e.name) && isMissing(e.args[1]!));
}
