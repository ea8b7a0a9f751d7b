/**
 * A helper such as `parse(line)` gives one of several literals, or null. This moves the tests of
 * such a record, and the reads of its fields, into the branches of the choice, so that it is not
 * made.
 */

import {
  constant,
  type Expression,
  operator,
  resultOf,
  sequence,
  UNDEFINED,
} from "../../../expressions/expression.ts";
import { partOf } from "../../../expressions/tree.ts";
import { infer } from "../../../expressions/typing.ts";
import { ANY, DATA, isPrimitive, type ValueType } from "../../../expressions/value-type.ts";
import {
  childrenOf,
  has,
  isMissing,
  nodesOf,
  onlyReads,
  sharedObjects,
  transform,
  withChildren,
} from "../../../expressions/walk.ts";

const FAILURE: Expression = { kind: "throw", args: [UNDEFINED] };

export function isChosenRecord(e: Expression): boolean {
  const all = outcomesOf(e).filter((it) => !isMissing(it) && it.kind !== "throw");
  return all.length > 0 && all.every(({ kind }) => kind === "object") && !has(e, "count");
}

export function withoutChosenRecords(root: Expression, inputType: ValueType): Expression {
  const asks = (e: Expression) =>
    /^(field|check|operator)$/.test(e.kind) && isChosenRecord(childrenOf(e)[0]!);
  if (!nodesOf(root).some(asks) || sharedObjects(root).size > 0) return root;
  const { types } = infer(root, inputType, DATA);
  const mayBeCopy = (e: Expression) =>
    isPrimitive(types.get(e) ?? ANY) ||
    (types.get(e)?.kind === "date" &&
      nodesOf(root).every((user) =>
        childrenOf(user).every((it, at) => it !== e || onlyReads(user, at)),
      ));
  return transform(root, (e, original) => {
    if (!asks(e)) return e;
    const [record, ...others] = childrenOf(e) as [Expression, ...Expression[]];
    const each = (change: (outcome: Expression) => Expression) =>
      sequence([record], withOutcomes(record, change));
    if (e.kind === "field") {
      const ofOutcome = (it: Expression) =>
        it.kind === "object" ? partOf(it, e.name, inputType) : e.isOptional ? UNDEFINED : FAILURE;
      return mayBeCopy(original) && outcomesOf(record).every(ofOutcome)
        ? each((it) => ofOutcome(it)!)
        : e;
    }
    const name = "name" in e ? e.name : "";
    // Any truthy value answers these as a record does.
    const withTrue = (it: Expression) => (it.kind === "object" ? constant(true) : it);
    if (/^(!|\?:|present)$/.test(name)) return withChildren(e, [each(withTrue), ...others]);
    if (name === "&&")
      return operator(
        "?:",
        each(withTrue),
        others[0]!,
        each((it) => (isMissing(it) ? it : FAILURE)),
      );
    const asksIfMissing = /^[=!]==?$/.test(name) && isMissing(others[0]!);
    return asksIfMissing ? withChildren(e, [each(withTrue), ...others]) : e;
  });
}

export function outcomesOf(whole: Expression): readonly Expression[] {
  const e = resultOf(whole);
  return e.kind === "operator" && e.name === "?:" ? e.args.slice(1).flatMap(outcomesOf) : [e];
}

/** The same choice among other values, without its steps. */
export function withOutcomes(
  whole: Expression,
  change: (outcome: Expression) => Expression,
): Expression {
  const e = resultOf(whole);
  if (e.kind !== "operator" || e.name !== "?:") return change(e);
  return operator("?:", e.args[0]!, ...e.args.slice(1).map((it) => withOutcomes(it, change)));
}
