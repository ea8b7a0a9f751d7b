/**
 * Lets a loop compute with numbers where a function uses `Temporal`, each of whose values takes V8
 * about a microsecond. A row whose number is NaN evaluates the real calls, so a rare text, another
 * calendar or an error comes out as it does in the function.
 */

import { noteFastPath } from "../../../../../base/fast-paths.ts";
import { call, constant, type Expression, operator } from "../../../expressions/expression.ts";
import { temporalClassOf } from "../../../expressions/temporal-classes.ts";
import {
  childrenOf,
  isTemporalCall,
  nodesOf,
  sizeOf,
  transform,
  withChildren,
} from "../../../expressions/walk.ts";
import { type Slot, slotOf } from "../layout.ts";
import { answerOf } from "./answers.ts";
import { withDayStates } from "./day-states.ts";
import { momentOf } from "./find-moments.ts";
import { withReadMoments, withStoredMoments } from "./moment-columns.ts";
import { orReal } from "./moments.ts";
import { asksIfPresent, passedBy, seenIn, spells } from "./seen-values.ts";

/** Each number stands beside the real calls, so nested ones multiply the size of the tree. */
const TREE_NODES_MAX = 100_000;
const TRUE = constant(true);

export function withoutTemporal(given: Expression, input: Slot): Expression {
  if (!nodesOf(given).some((it) => isTemporalCall(it) || slotOf(input, it)?.moment)) return given;
  const checked = withReadMoments(given, input);
  const root = withStoredMoments(withDayStates(checked));
  const seen = seenIn(root);
  let answers = 0;
  const result = transform(root, (own, original) => {
    const operands = childrenOf(own).map((it, at) => {
      if (asksIfPresent(original, at)) return presenceOf(it, seen);
      if (!spells(original) || temporalClassOf(it) === undefined) return it;
      return orReal(answerOf(call("Temporal#toString", it)), spelt(it)) ?? it;
    });
    const e = withChildren(own, operands);
    const answered = orReal(answerOf(e), e);
    if (answered) answers++;
    if (seen.has(original)) seen.add(e);
    return answered ?? e;
  });
  if (sizeOf(result) > TREE_NODES_MAX) return checked;
  noteFastPath("temporal numbers", answers);
  return result;
}

function spelt(e: Expression): Expression {
  return operator("`", constant(""), e);
}

/** Stands for a value of which it matters only whether it fails or is missing. */
function presenceOf(e: Expression, seen: ReadonlySet<Expression>): Expression {
  if (seen.has(e)) return e;
  const passed = passedBy(e).map((it) => presenceOf(it, seen));
  if (passed.length > 0)
    return withChildren(e, [...childrenOf(e).slice(0, -passed.length), ...passed]);
  const number = e.kind === "call" && temporalClassOf(e) ? numberOf(e) : undefined;
  return orReal(number && { number, value: TRUE }, e) ?? e;
}

/** One that is NaN if making the value may fail. */
function numberOf(e: Expression): Expression | undefined {
  if (temporalClassOf(e) !== "Duration") return momentOf(e)?.time;
  return (answerOf(call("Temporal#milliseconds", e)) ?? answerOf(call("Temporal#months", e)))
    ?.number;
}
